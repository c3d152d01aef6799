// A container engine on a virtual clock. Its containers act out the program that their image names.

import assert from 'node:assert/strict';
import type { EpochMs } from '../../src/base/common/index.ts';
import { virtualClock } from '../../src/base/common/index.ts';
import { createWorkspace } from '../../src/deploy/workspace/workspace.ts';
import type { Backend } from '../../src/runtime/backends/backend.ts';
import {
  createDriverContext,
  resumeWorld,
} from '../../src/runtime/backends/containers/connection.ts';
import { createContainerTraits } from '../../src/runtime/backends/containers/traits.ts';
import { simulationBackend } from '../../src/runtime/backends/simulation/backend.ts';
import {
  type ContainerDriver,
  type ContainerTask,
  resolveContainerValues,
} from '../../src/runtime/containers/index.ts';
import { selectImage } from '../../src/runtime/containers/task-plan.ts';

/** What one container does. The times are seconds from its start. */
export interface Run {
  readonly healthyAfter?: number;
  readonly breaksAfter?: number;
  readonly exitsAfter?: number;
  readonly exitCode?: number;
  /** Whether something that is missing on this machine explains the exit. */
  readonly isExcused?: boolean;
  /** The last line that it prints. */
  readonly error?: string;
}

/** The application of a task. */
export interface Container {
  readonly task: string;
  readonly image: string;
  /** Its variables, as `NAME=value`, and its command. */
  readonly inputs: readonly string[];
  readonly startedAtMs: number;
  readonly healthyAtMs: number;
  brokenAtMs: number;
  exitAtMs: number;
  exitCode: number;
  readonly isExcused: boolean;
  readonly error: string;
  isRemoved: boolean;
  /** The target group, once it has been checked. */
  group?: string;
}

const SIDECAR_STOP_MS = 25_000;
/** The interval times the retries of the container's health check. */
const UNHEALTHY_MS = 15_000;
const ROUNDS_MAX = 20_000;
const NEVER = Number.POSITIVE_INFINITY;
const FAILURE = { summary: 'the check fails', isDefinite: false };

/**
 * @param plan - Gets the number of containers that the image has had before
 * @param server - Says which images are available, and builds others
 */
export function createVirtualEngine(
  plan: (image: string, position: number) => Run,
  server?: Partial<Backend['server']>,
) {
  const containers: Container[] = [];
  const clock = { nowMs: Date.UTC(2030, 0, 1) };
  /** What happens while the current command runs. */
  let timers: { readonly atMs: number; act(): void }[] = [];
  const at = (atMs: number, act: () => void) => void timers.push({ atMs, act });
  const passes = (one: Container) => clock.nowMs >= one.healthyAtMs && clock.nowMs < one.brokenAtMs;

  const open: Backend['open'] = (options) => {
    const { emit, values } = createDriverContext(options);
    const find = ({ spec }: ContainerTask) => containers.findLast(({ task }) => task === spec.task);
    const connect = (env: Parameters<typeof emit>[0], { spec }: ContainerTask) => ({
      send: (event: object) => emit(env, { task: spec.task, ...event } as never),
      isChecked: spec.containers.some(({ healthCheck }) => healthCheck),
      app: spec.containers[0]?.name ?? '',
    });
    const toExit = (one: Container) => ({
      exitCode: one.exitCode,
      outOfMemory: false,
      logTail: [one.error],
      ranMs: one.exitAtMs - one.startedAtMs,
      ...(one.isExcused && {
        onlyHere: { text: 'It lacks a host', hint: 'Add it.', isDoubt: true },
      }),
    });
    const follow = (env: Parameters<typeof emit>[0], task: ContainerTask, one: Container) => {
      const { send, isChecked, app } = connect(env, task);
      const whileUp = (atMs: number, event: () => object) =>
        atMs < one.exitAtMs && at(atMs, () => one.isRemoved || send(event()));
      const ended = { type: 'container-ended', container: app, ...toExit(one) };
      if (one.exitAtMs <= clock.nowMs) return send({ ...ended, wasMissed: true });
      at(one.exitAtMs, () => one.isRemoved || send(ended));
      // The runtime repeats a check that has passed every second.
      const check = () => (isChecked ? app : one.group);
      if (one.brokenAtMs > clock.nowMs)
        whileUp(one.brokenAtMs + 1_000, () =>
          check()
            ? { type: 'probed', check: check(), failure: FAILURE }
            : { type: 'activity', activity: 'idle' },
        );
      if (!isChecked) return;
      const health = (status: string) => ({
        type: 'container-health',
        container: app,
        status,
        output: '',
      });
      const passesAtMs = Math.max(one.healthyAtMs, clock.nowMs);
      if (passesAtMs < one.brokenAtMs && task.containers[app]?.healthStatus !== 'HEALTHY') {
        whileUp(passesAtMs, () => ({ type: 'probed', check: app, failure: undefined }));
        whileUp(passesAtMs, () => health('HEALTHY'));
      }
      const failsAtMs = one.healthyAtMs === NEVER ? one.startedAtMs : one.brokenAtMs;
      whileUp(failsAtMs + UNHEALTHY_MS, () => health('UNHEALTHY'));
    };
    const perform: ContainerDriver['perform'] = (env, effect, task) => {
      const { send, app } = connect(env, task);
      const one = find(task);
      const { nowMs } = clock;
      if (effect.type === 'prepare') {
        if (one) one.isRemoved = true;
        at(nowMs + 200, () => send({ type: 'prepared', assumed: [] }));
      } else if (effect.type === 'look') at(nowMs, () => send({ type: 'liveness-checked' }));
      else if (effect.type === 'check-target' && one) {
        const { targetGroup, early } = effect.check;
        const answer = passes(one) ? { type: 'answers' } : { type: 'code', code: 500 };
        one.group = targetGroup;
        send({ type: 'probed', check: targetGroup, failure: passes(one) ? undefined : FAILURE });
        send({
          type: 'target-answered',
          targetGroup,
          answer,
          askedAtMs: nowMs,
          ...(early && { early: true }),
        });
      } else if (effect.type === 'start-container') {
        const bindings = [{ bindIP: '127.0.0.1', containerPort: 80, hostPort: 9, protocol: 'tcp' }];
        send({ type: 'container-started', container: effect.container, bindings });
        const [definition] = task.spec.containers;
        if (definition?.name !== effect.container) return;
        const { environment = [], command = [] } = resolveContainerValues(task, definition, values);
        const { name } = selectImage(task, definition);
        follow(env, task, start(task, name, [...environment, ...command]));
      } else if (effect.type === 'end') {
        const hadExited =
          one && one.exitAtMs <= nowMs && task.containers[app]?.status === 'running';
        const stopped = hadExited ? { [app]: { ...toExit(one), hadExited } } : {};
        if (one) one.isRemoved = true;
        at(nowMs + (task.spec.containers.length > 1 ? SIDECAR_STOP_MS : 100), () =>
          send({ type: 'task-gone', stopped }),
        );
      }
    };
    const done = async () => undefined;
    const driver = {
      backing: { sync: done, removeUnneeded: async () => [] },
      perform,
      async adopt(env: Parameters<typeof emit>[0], tasks: readonly ContainerTask[]) {
        for (const task of tasks) {
          const one = find(task);
          if (one) follow(env, task, one);
        }
      },
      async probe(env: Parameters<typeof emit>[0], task: ContainerTask) {
        const [one, { send, isChecked, app }] = [find(task), connect(env, task)];
        if (one && isChecked && one.exitAtMs > clock.nowMs)
          send({ type: 'probed', check: app, failure: passes(one) ? undefined : FAILURE });
      },
      removeUnknown: done,
      fail: (error: unknown) =>
        at(clock.nowMs, () => {
          throw error;
        }),
      isBusy: () => false,
      close() {
        timers = [];
      },
    };
    [inbox, rounds] = [options.inbox, 0];
    return resumeWorld(options, driver, () => undefined);
  };
  let rounds = 0;
  let inbox: { readonly isEmpty: boolean } | undefined;

  function start({ spec }: ContainerTask, image: string, inputs: readonly string[]): Container {
    const position = containers.filter((one) => one.image === image).length;
    const {
      healthyAfter = 1,
      breaksAfter = NEVER,
      exitsAfter = NEVER,
      exitCode = 1,
      isExcused = false,
      error = `Error in ${image}`,
    } = plan(image, position);
    const after = (seconds: number) => clock.nowMs + seconds * 1_000;
    const container = {
      task: spec.task,
      image,
      inputs,
      startedAtMs: clock.nowMs,
      healthyAtMs: after(healthyAfter),
      brokenAtMs: after(breaksAfter),
      exitAtMs: after(exitsAfter),
      exitCode,
      isExcused,
      error,
      isRemoved: false,
    };
    containers.push(container);
    return container;
  }

  const workspace = createWorkspace({
    backends: [simulationBackend, { ...createContainerTraits('docker'), open, server }],
    clock: {
      now: () => clock.nowMs as EpochMs,
      simulated: virtualClock,
      realTime: {
        async advance({ dueMs = NEVER }) {
          const nextMs = Math.min(dueMs, ...timers.map(({ atMs }) => atMs));
          rounds += 1;
          assert.ok(rounds < ROUNDS_MAX, `The command does not end: ${clock.nowMs} ${nextMs}`);
          if (inbox?.isEmpty !== false) clock.nowMs = Math.max(clock.nowMs, nextMs);
          const due = timers.filter(({ atMs }) => atMs <= clock.nowMs);
          timers = timers.filter((one) => !due.includes(one));
          for (const { act } of due) act();
          return clock.nowMs as EpochMs;
        },
      },
    },
  });
  return { workspace, clock, containers, at };
}
