import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  observeDeployments,
  selectRepresentativeTasks,
} from '../../../../src/app/reporting/observed-images.ts';
import type { EpochMs } from '../../../../src/base/index.ts';
import type {
  DeploymentView,
  EventRecord,
  ServiceView,
  TaskView,
} from '../../../../src/events/index.ts';

/** From the second of its start to that of its end; one without an end runs. */
type Life = readonly [from: number, to?: number, why?: 'replaced'];

const taskOf = ([from, to, why]: Life): TaskView =>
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
  lives: readonly Life[];
  seenAt: number;
  tell: readonly number[];
}[] = [
  { when: 'all run', lives: [[0], [1]], seenAt: 1, tell: [0, 1] },
  {
    when: 'one failed at first and its successor runs on',
    lives: [[0, 1], [2], [9]],
    seenAt: 9,
    tell: [2, 9],
  },
  {
    when: 'one lived longer than what has taken its place',
    lives: [[0, 15], [16]],
    seenAt: 17,
    tell: [0],
  },
  {
    when: 'what has taken its place has outlived it since',
    lives: [[0, 15], [16]],
    seenAt: 56,
    tell: [16],
  },
  {
    when: 'one of two ended, and the other runs on',
    lives: [[0, 15], [1], [16]],
    seenAt: 31,
    tell: [1, 16],
  },
  {
    when: 'one of two has ended, and its successor has yet to outlive it',
    lives: [[0, 15], [1], [16]],
    seenAt: 30,
    tell: [0],
  },
  {
    when: 'the successors of one of two keep ending, and the other runs on',
    lives: [[0, 15], [1], [16, 31], [32]],
    seenAt: 40,
    tell: [0, 16],
  },
  {
    when: 'others have taken their place since',
    lives: [
      [0, 1],
      [2, 20, 'replaced'],
    ],
    seenAt: 30,
    tell: [2],
  },
  { when: 'nothing runs', lives: [[0, 15]], seenAt: 15, tell: [0] },
];

for (const { when, lives, seenAt, tell } of rows) {
  test(`what has come up tells how images behave when ${when}`, () => {
    const deployment = { rolloutState: 'COMPLETED' } as DeploymentView;
    const told = selectRepresentativeTasks(
      lives.map(taskOf),
      deployment,
      (seenAt * 1000) as EpochMs,
    );
    assert.deepEqual(
      told.map(({ startedAtMs }) => Number(startedAtMs) / 1000),
      tell,
    );
  });
}

test("a task that another service's local problem stopped before it started is no evidence", () => {
  const task = { deployment: 'd', startedAtMs: null, stopCode: 'ServiceSchedulerInitiated' };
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
