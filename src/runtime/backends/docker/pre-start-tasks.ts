// Runs the task definition of a `preStart` entry as a one-off task, while a container waits for it.

import {
  createEcs,
  EcsException,
  runLocalTask,
  type TaskDefinition,
  type TaskState,
} from '../../../aws/ecs/index.ts';
import {
  addMs,
  type EpochMs,
  extractName,
  type JsonObject,
  type PreStartCommand,
  SECOND_MS,
  type TaskId,
} from '../../../base/common/index.ts';
import { describeEmptyDatabase } from '../../containers/empty-databases.ts';
import type { ContainerExit, TrackedTask } from '../../containers/index.ts';
import type { DockerContext } from '../../docker/index.ts';
import type { Controller } from '../../loop/loop.ts';
import { findPreStartDefinition, toPreStartStarter } from '../../loop/pre-start-tasks.ts';
import { createEcsContext } from '../../world/index.ts';
import type { ConnectOptions } from '../backend.ts';

type TaskRunner = DockerContext['runPreStartTask'];
type TaskEnd = Awaited<ReturnType<TaskRunner>>;

interface Run {
  readonly tracked: TrackedTask;
  readonly preStart: PreStartCommand;
  end(outcome: TaskEnd): void;
  started?: {
    readonly id: TaskId;
    readonly untilMs: EpochMs;
    readonly essential: readonly string[];
  };
}

const POLL_MS = 200;
const SIGNALED = 128;

/** The world changes only in the event loop, so a controller starts and follows the tasks. */
export function createPreStartTasks({ world, known, progress }: ConnectOptions): {
  readonly run: TaskRunner;
  readonly controller: Controller;
} {
  const runs = new Set<Run>();
  const begin = (run: Run): TaskEnd | undefined => {
    const { tracked, preStart } = run;
    const { task: name = '', command, timeoutMs } = preStart;
    const context = createEcsContext(world, tracked.env);
    const found = findPreStartDefinition(world, tracked.env, name, known.local);
    if (found === undefined)
      return toObstacle(
        `The task definition ${name} does not exist when the service starts`,
        'Correct its name. If it depends on the service, give preStart a command instead.',
      );
    const { owner } = tracked.task.spec;
    const service = owner ? context.state.services[owner] : undefined;
    const { networkConfiguration } = service?.deployments[0]?.revision.settings ?? {};
    try {
      const id = runLocalTask(context, {
        cluster: service?.cluster ?? Object.keys(context.state.clusters)[0] ?? '',
        taskDefinition: found.definition.arn,
        startedBy: toPreStartStarter(found.stack, found.logicalId),
        ...(networkConfiguration &&
          found.definition.networkMode === 'awsvpc' && { networkConfiguration }),
        ...(command.length > 0 && { overrides: toOverrides(found.definition, command) }),
      });
      const essential = found.definition.containerDefinitions.flatMap((one) =>
        one.essential ? one.name : [],
      );
      run.started = { id, essential, untilMs: addMs(world.nowMs, timeoutMs) };
    } catch (error) {
      if (!(error instanceof EcsException)) throw error;
      return toObstacle(
        `The task ${name} cannot start: ${error.message}`,
        'Correct its definition.',
      );
    }
    progress.note?.(
      `Running ${name} before ${extractName(service?.arn ?? 'the service')} starts`,
      'setting',
    );
    return undefined;
  };
  const follow = (
    { tracked, preStart }: Run,
    { id, untilMs, essential }: Required<Run>['started'],
  ): TaskEnd | undefined => {
    const context = createEcsContext(world, tracked.env);
    const stopped = context.state.stoppedTasks[id];
    // A sidecar can take long to stop after the migration has ended.
    const hasEnded = context.state.tasks[id]?.containers.some(
      ({ name, exitCode }) => essential.includes(name) && typeof exitCode === 'number',
    );
    const isLate = world.nowMs >= untilMs && !hasEnded;
    const isCanceled = tracked.ending.signal.aborted;
    if (stopped === undefined) {
      const running = world.docker[tracked.env]?.tasks[id];
      if (running && isCanceled && !hasEnded) running.isCanceled = true;
      if ((isLate || isCanceled) && context.state.tasks[id]?.stop === null)
        createEcs(context).stopTask({ task: id, reason: 'Its service no longer waits for it' });
      return undefined;
    }
    if (stopped.stop?.code !== 'UserInitiated') {
      // A signal ends the sidecars.
      for (const { name, exitCode } of stopped.containers)
        if (exitCode && exitCode < SIGNALED && !essential.includes(name))
          progress.note?.(
            `Container ${name} of ${preStart.task} exited with code ${exitCode}. It is not essential, so that does not fail the task`,
          );
      const { oneOffProblems = [] } = world.docker[tracked.env] ?? {};
      return readEnd(stopped, oneOffProblems.find(({ task }) => task === id)?.onlyHere);
    }
    if (isCanceled) return 'canceled';
    return toObstacle(
      `The task ${preStart.task} did not finish within ${preStart.timeoutMs / SECOND_MS} s`,
      'Raise its timeout, or correct what it waits for.',
      stopped.containers.flatMap(({ logTail }) => logTail),
    );
  };
  return {
    run: (tracked, preStart) =>
      new Promise((end) => {
        runs.add({ tracked, preStart, end });
        tracked.closing.addEventListener('abort', () => end('canceled'), { once: true });
      }),
    controller: {
      step() {
        for (const run of runs) {
          const outcome = run.started ? follow(run, run.started) : begin(run);
          if (outcome === undefined) continue;
          runs.delete(run);
          run.end(outcome);
        }
      },
      nextDueMs: () => (runs.size > 0 ? addMs(world.nowMs, POLL_MS) : undefined),
    },
  };
}

/** As with `aws ecs run-task`, the command goes to the entry point of the essential container. */
function toOverrides(
  { containerDefinitions }: TaskDefinition,
  command: readonly string[],
): JsonObject {
  const { name = '' } = containerDefinitions.find(({ essential }) => essential) ?? {};
  return { containerOverrides: [{ name, command: [...command] }] };
}

function readEnd({ stop, containers }: TaskState, problem: ContainerExit['onlyHere']): TaskEnd {
  const ended = containers.find(({ name }) => name === stop?.essentialExit?.container);
  if (ended?.exitCode === 0) return 'succeeded';
  // A migration is what fills an empty database.
  const onlyHere = problem?.text === describeEmptyDatabase(ended?.name ?? '') ? undefined : problem;
  const logTail = ended?.logTail ?? [
    ...containers.flatMap((one) => one.logTail),
    stop?.reason ?? '',
  ];
  return {
    exitCode: ended?.exitCode ?? 1,
    outOfMemory: false,
    logTail,
    ...(onlyHere && { onlyHere }),
  };
}

function toObstacle(text: string, hint: string, logTail: readonly string[] = []): ContainerExit {
  return { exitCode: 1, outOfMemory: false, logTail, onlyHere: { text, hint, isDoubt: true } };
}
