// Runs the preStart command of a container, once for each service.

import { setTimeout as sleep } from 'node:timers/promises';
import { type PreStartCommand, SECOND_MS } from '../../../base/common/index.ts';
import {
  type ContainerExit,
  findLocalCause,
  LABEL,
  readExitLog,
  type TrackedTask,
} from '../../containers/index.ts';
import { inspectContainer, removeContainer } from '../client/containers.ts';
import type { DockerDaemon } from '../client/daemon.ts';
import { readLogTail } from '../client/output.ts';
import type { DockerContext } from '../context.ts';
import type { CreateContainerRequest } from './create-request.ts';

const POLL_INTERVAL_MS = 200;
/** As with the `timeout` program. */
const TIMEOUT_EXIT_CODE = 124;

/** `canceled` means that the task stopped first. */
type PreStartOutcome = ContainerExit | 'succeeded' | 'canceled';

interface PreStartRuns {
  /** By service and container. A failure is kept too, because a second run can hide it. */
  readonly outcomes: Map<string, PreStartOutcome>;
  /** Commands run one at a time, because several services can migrate the same database. */
  latest: Promise<unknown>;
}

const runsByDaemon = new WeakMap<DockerDaemon, PreStartRuns>();

/**
 * @param request - Creates the container that the command precedes
 * @param start - Creates and starts a container
 */
export function runPreStart(
  context: DockerContext,
  tracked: TrackedTask,
  container: string,
  request: CreateContainerRequest,
  start: (request: CreateContainerRequest) => Promise<void>,
): Promise<PreStartOutcome> {
  const { local, spec } = tracked.task;
  const preStart = local?.[container]?.preStart;
  if (preStart === undefined || spec.owner === null) return Promise.resolve('succeeded');
  const runs = runsByDaemon.get(context.daemon) ?? {
    outcomes: new Map(),
    latest: Promise.resolve(),
  };
  runsByDaemon.set(context.daemon, runs);
  const key = `${spec.owner} ${spec.taskDefinition} ${container} ${request.Image}`;
  const run = async (): Promise<PreStartOutcome> => {
    const known = runs.outcomes.get(key);
    if (known !== undefined) return known;
    if (tracked.ending.signal.aborted) return 'canceled';
    const own = toPreStartRequest(request, preStart);
    try {
      await start(own);
      const outcome = await waitForOutcome(context, tracked, own.name, container, preStart);
      if (outcome !== 'canceled') runs.outcomes.set(key, outcome);
      return outcome;
    } finally {
      await removeContainer(context.daemon, own.name, tracked.closing);
    }
  };
  const result = runs.latest.then(run);
  runs.latest = Promise.allSettled([result]);
  return result;
}

/** The command replaces the entry point, and gets no ports, names or health check. */
function toPreStartRequest(
  { name, Labels, HostConfig, NetworkingConfig, ExposedPorts, ...request }: CreateContainerRequest,
  { command }: PreStartCommand,
): CreateContainerRequest {
  return {
    ...request,
    name: `${name}.pre-start`,
    // Without the name of a container, its exit is not taken for one of the task.
    Labels: { ...Labels, [LABEL.container]: '' },
    Entrypoint: command.slice(0, 1),
    Cmd: command.slice(1),
    Healthcheck: { Test: ['NONE'] },
    HostConfig: { ...HostConfig, PortBindings: {} },
  };
}

async function waitForOutcome(
  { daemon }: DockerContext,
  { task, ending, closing }: TrackedTask,
  name: string,
  container: string,
  { timeoutMs }: PreStartCommand,
): Promise<PreStartOutcome> {
  const untilMs = performance.now() + timeoutMs;
  let inspected = await inspectContainer(daemon, name);
  while (inspected?.isRunning && performance.now() < untilMs) {
    await sleep(POLL_INTERVAL_MS);
    if (ending.signal.aborted || closing.aborted) return 'canceled';
    inspected = await inspectContainer(daemon, name);
  }
  if (inspected?.isRunning === false && inspected.exitCode === 0) return 'succeeded';
  const logTail = await readExitLog((lines) => readLogTail(daemon, name, lines));
  const common = { logTail, isFinal: true, isPreStart: true } as const;
  if (inspected?.isRunning === false) {
    const exit = { ...common, exitCode: inspected.exitCode, outOfMemory: inspected.outOfMemory };
    const cause = findLocalCause(container, exit, task, true);
    const onlyHere = cause && { ...cause, text: `A preStart command failed. ${cause.text}` };
    return { ...exit, ...(onlyHere && { onlyHere }) };
  }
  const onlyHere = {
    text: `The preStart command of container ${container} did not finish within ${timeoutMs / SECOND_MS} s`,
    hint: 'Raise its timeout in overcast-cfn.yml, or correct what it waits for.',
    isDoubt: true,
  } as const;
  return { ...common, exitCode: TIMEOUT_EXIT_CODE, outOfMemory: false, onlyHere };
}
