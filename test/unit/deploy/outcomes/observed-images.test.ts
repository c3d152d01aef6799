import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { EpochMs } from '../../../../src/base/common/index.ts';
import type {
  DeploymentView,
  EventRecord,
  ServiceView,
  TaskView,
} from '../../../../src/base/events/index.ts';
import {
  inferImages,
  observeDeployments,
  selectRepresentativeTasks,
} from '../../../../src/deploy/outcomes/observed-images.ts';

/** A task's start and stop times in seconds. A task without a stop time is running. */
type Lifetime = readonly [from: number, to?: number, why?: 'replaced'];

const taskOf = ([from, to, why]: Lifetime): TaskView =>
  ({
    taskId: `${from}`,
    lastStatus: to === undefined ? 'RUNNING' : 'STOPPED',
    stopCode: to === undefined || why ? null : 'EssentialContainerExited',
    stoppedReason: why ? 'Scaling activity initiated by (deployment ecs-svc/1)' : null,
    startedAtMs: (from * 1000) as EpochMs,
    stoppingAtMs: to === undefined ? null : ((to * 1000) as EpochMs),
    stoppedAtMs: null,
  }) as unknown as TaskView;

const rows: readonly {
  when: string;
  lifetimes: readonly Lifetime[];
  seenAt: number;
  expected: readonly number[];
}[] = [
  { when: 'all tasks run', lifetimes: [[0], [1]], seenAt: 1, expected: [0, 1] },
  {
    when: 'the first task failed and its replacement keeps running',
    lifetimes: [[0, 1], [2], [9]],
    seenAt: 9,
    expected: [2, 9],
  },
  {
    when: 'a stopped task ran longer than its replacement has so far',
    lifetimes: [[0, 15], [16]],
    seenAt: 17,
    expected: [0],
  },
  {
    when: 'the replacement has outlived the stopped task',
    lifetimes: [[0, 15], [16]],
    seenAt: 56,
    expected: [16],
  },
  {
    when: 'one of two tasks exited and its replacement has run as long',
    lifetimes: [[0, 15], [1], [16]],
    seenAt: 31,
    expected: [1, 16],
  },
  {
    when: 'one of two tasks exited and its replacement has not yet run as long',
    lifetimes: [[0, 15], [1], [16]],
    seenAt: 30,
    expected: [0],
  },
  {
    when: 'the replacements of one of two tasks keep exiting',
    lifetimes: [[0, 15], [1], [16, 31], [32]],
    seenAt: 40,
    expected: [0, 16],
  },
  {
    when: 'a later deployment has replaced the tasks',
    lifetimes: [
      [0, 1],
      [2, 20, 'replaced'],
    ],
    seenAt: 30,
    expected: [2],
  },
  { when: 'nothing runs', lifetimes: [[0, 15]], seenAt: 15, expected: [0] },
];

for (const { when, lifetimes, seenAt, expected } of rows) {
  test(`the representative tasks of a completed deployment are those started at ${expected.join(' and ')} s when ${when}`, () => {
    const deployment = { rolloutState: 'COMPLETED' } as DeploymentView;
    const selected = selectRepresentativeTasks(
      lifetimes.map(taskOf),
      deployment,
      (seenAt * 1000) as EpochMs,
    );
    assert.deepEqual(
      selected.map(({ startedAtMs }) => Number(startedAtMs) / 1000),
      expected,
    );
  });
}

test("a task that another service's local problem stopped before it started is not evidence", () => {
  const task = {
    deployment: 'd',
    startedAtMs: null,
    stopCode: 'ServiceSchedulerInitiated',
    containers: [],
  };
  const view = {
    serviceArn: 'api',
    deployments: [],
    definitions: { d: { containers: [] } },
    tasks: [task],
  } as unknown as ServiceView;
  const observe = (entries: readonly object[]) =>
    observeDeployments(view, { entries, folds: {} } as unknown as EventRecord, [])[0]?.tasks;
  assert.deepEqual(observe([]), [task]);
  assert.deepEqual(observe([{ type: 'only-here', service: 'worker' }]), []);
});

test('the time that a task lost to this machine is no part of its run time', () => {
  const container = { name: 'app', image: 'app:1', essential: true, command: [], ports: [] };
  for (const lostMs of [0, 27_000, 200_000]) {
    const observe = (afterMs: number) => {
      const containers = [{ name: 'app', exitCode: 1, reason: null, logTail: [] }];
      const task = taskOf([0, (afterMs + lostMs) / 1000]);
      const tasks = [{ ...task, deployment: 'd', createdAtMs: 0, lostMs, containers }];
      const run = { containers: [container], tasks, findEssentialExit: () => 'app' };
      const { exits } = inferImages([run as never])['app:1'] ?? {};
      return exits?.afterMs;
    };
    assert.equal(observe(28_000), 28_000);
    assert.equal(observe(55_000), 55_000);
  }
});
