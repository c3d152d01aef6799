import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../../../src/base/common/index.ts';
import type { TaskView } from '../../../../src/base/events/index.ts';
import {
  advanceTime,
  createEcsWorld,
  createWeb,
  getEcs,
  type Images,
  register,
} from '../../../support/ecs-world.ts';

type Condition = 'START' | 'COMPLETE' | 'SUCCESS' | 'HEALTHY';

interface Row {
  readonly rule: string;
  readonly condition: Condition;
  /** The behavior of `dep:1`, which `app` depends on. By default it keeps running. */
  readonly dep?: Images[string];
  readonly startTimeout?: number;
  readonly healthCheck?: true;
  /** By default, `app` is essential. */
  readonly isAppNonessential?: true;
  readonly afterSeconds: number;
  /** The newest task and its containers: `RUNNING app:RUNNING dep:STOPPED(0)`. */
  readonly expected: string;
}

const rows: readonly Row[] = [
  {
    rule: '6.25',
    condition: 'START',
    afterSeconds: 0,
    expected: 'RUNNING app:RUNNING dep:RUNNING',
  },
  {
    rule: '6.25 a dependency that has already exited satisfies START',
    condition: 'START',
    dep: { exits: { afterMs: 0, code: 1 } },
    afterSeconds: 0,
    expected: 'RUNNING app:RUNNING dep:STOPPED(1)',
  },
  {
    rule: '6.26',
    condition: 'COMPLETE',
    afterSeconds: 600,
    expected: 'PENDING app:PENDING dep:RUNNING',
  },
  {
    rule: '6.26',
    condition: 'COMPLETE',
    dep: { exits: { afterMs: 5_000, code: 3 } },
    afterSeconds: 5,
    expected: 'RUNNING app:RUNNING dep:STOPPED(3)',
  },
  {
    rule: '6.27',
    condition: 'SUCCESS',
    dep: { exits: { afterMs: 5_000, code: 0 } },
    afterSeconds: 4,
    expected: 'PENDING app:PENDING dep:RUNNING',
  },
  {
    rule: '6.27',
    condition: 'SUCCESS',
    dep: { exits: { afterMs: 5_000, code: 0 } },
    afterSeconds: 5,
    expected: 'RUNNING app:RUNNING dep:STOPPED(0)',
  },
  {
    rule: '6.27, 6.23 a nonzero exit of the dependency fails the dependent container immediately',
    condition: 'SUCCESS',
    dep: { exits: { afterMs: 5_000, code: 1 } },
    afterSeconds: 5,
    expected: 'STOPPED app:STOPPED dep:STOPPED(1)',
  },
  {
    rule: '6.23 the task keeps running if the dependent container is not essential',
    condition: 'SUCCESS',
    dep: { exits: { afterMs: 5_000, code: 1 } },
    isAppNonessential: true,
    afterSeconds: 5,
    expected: 'RUNNING app:STOPPED dep:STOPPED(1)',
  },
  {
    rule: '6.28',
    condition: 'HEALTHY',
    healthCheck: true,
    afterSeconds: 29,
    expected: 'PENDING app:PENDING dep:RUNNING',
  },
  {
    rule: '6.28',
    condition: 'HEALTHY',
    healthCheck: true,
    afterSeconds: 30,
    expected: 'RUNNING app:RUNNING dep:RUNNING',
  },
  {
    rule: '6.28 a dependency that fails its health check blocks the task indefinitely',
    condition: 'HEALTHY',
    healthCheck: true,
    dep: { healthcheck: 'fail' },
    afterSeconds: 86_400,
    expected: 'PENDING app:PENDING dep:RUNNING',
  },
  {
    rule: "6.20 the task stops when the dependency's startTimeout expires",
    condition: 'HEALTHY',
    healthCheck: true,
    dep: { healthcheck: 'fail' },
    startTimeout: 60,
    afterSeconds: 60,
    expected: 'STOPPED app:STOPPED dep:STOPPED(143)',
  },
  {
    rule: '6.20 the task waits until startTimeout expires',
    condition: 'COMPLETE',
    startTimeout: 60,
    afterSeconds: 59,
    expected: 'PENDING app:PENDING dep:RUNNING',
  },
  {
    rule: '6.20 startTimeout does not apply to START',
    condition: 'START',
    startTimeout: 2,
    afterSeconds: 60,
    expected: 'RUNNING app:RUNNING dep:RUNNING',
  },
  {
    rule: '6.20 startTimeout does not apply after the dependency exits',
    condition: 'COMPLETE',
    dep: { exits: { afterMs: 5_000, code: 0 } },
    startTimeout: 10,
    afterSeconds: 60,
    expected: 'RUNNING app:RUNNING dep:STOPPED(0)',
  },
];

for (const row of rows) {
  const { rule, condition, afterSeconds, expected } = row;
  test(`${rule}: ${condition}, after ${afterSeconds} s: ${expected}`, () => {
    assert.equal(formatStatuses(getNewestTask(row)), expected);
  });
}

const stoppedReasons: readonly (Omit<Row, 'expected' | 'rule'> & {
  readonly reasonSuffix: string;
})[] = [
  {
    condition: 'SUCCESS',
    dep: { exits: { afterMs: 5_000, code: 1 } },
    afterSeconds: 5,
    reasonSuffix:
      'failed to resolve container ordering dependency [dep] for target [app] as dependency did not exit successfully.',
  },
  {
    condition: 'COMPLETE',
    startTimeout: 60,
    afterSeconds: 60,
    reasonSuffix: 'container ordering dependency [dep] for target [app] has timed out.',
  },
];

for (const { reasonSuffix, ...row } of stoppedReasons) {
  test(`6.24, 6.50: the task stops with the reason "${reasonSuffix}"`, () => {
    const task = getNewestTask({ ...row, rule: '', expected: '' });
    const reason = `CannotStartContainerError: dependency graph: ${reasonSuffix}`;
    assert.deepEqual([task?.stopCode, task?.stoppedReason], ['TaskFailedToStart', reason]);
    const reasons = task?.containers.map((container) => container.reason);
    assert.deepEqual(reasons, [null, reason], '6.14: only the dependent container has the reason');
  });
}

test('6.24: a container does not start if its dependency will never start', () => {
  const world = createEcsWorld({ 'dep:1': { exits: { afterMs: 1_000, code: 1 } } });
  const nonessential = { essential: false };
  register(world, '', {
    containerDefinitions: [
      { name: 'dep', image: 'dep:1', ...nonessential },
      {
        name: 'mid',
        image: 'mid:1',
        ...nonessential,
        dependsOn: [{ containerName: 'dep', condition: 'SUCCESS' }],
      },
      { name: 'app', image: 'app:1', dependsOn: [{ containerName: 'mid', condition: 'START' }] },
    ],
  });
  const service = createWeb(world);
  advanceTime(world, 1_000);
  const [task] = getEcs(world).describeService(service)?.tasks ?? [];
  const reasonSuffix =
    'failed to resolve container ordering dependency [mid] for target [app] because dependency will never start';
  assert.equal(task?.stoppedReason, `CannotStartContainerError: dependency graph: ${reasonSuffix}`);
});

test('6.20: the startTimeout of a started dependency is ignored while waiting for another one', () => {
  const world = createEcsWorld({ 'other:1': { exits: { afterMs: 30_000, code: 0 } } });
  const nonessential = { essential: false };
  const dependsOn = [
    { containerName: 'dep', condition: 'START' },
    { containerName: 'other', condition: 'COMPLETE' },
  ];
  register(world, '', {
    containerDefinitions: [
      { name: 'dep', image: 'dep:1', ...nonessential, startTimeout: 2 },
      { name: 'other', image: 'other:1', ...nonessential },
      { name: 'app', image: 'app:1', dependsOn },
    ],
  });
  const service = createWeb(world);
  advanceTime(world, 30_000);
  const [task] = getEcs(world).describeService(service)?.tasks ?? [];
  assert.equal(task?.lastStatus, 'RUNNING');
});

test('6.28: a task that waits for a dependency does not count as failed', () => {
  const { world, service } = runService({
    rule: '',
    condition: 'HEALTHY',
    healthCheck: true,
    dep: { healthcheck: 'fail' },
    afterSeconds: 86_400,
    expected: '',
  });
  const view = getEcs(world).describeService(service);
  assert.deepEqual([view?.pendingCount, view?.deployments[0]?.failedTasks], [1, 0]);
});

function getNewestTask(row: Row): TaskView | undefined {
  const { world, service } = runService(row);
  return getEcs(world).describeService(service)?.tasks[0];
}

function runService({
  condition,
  dep,
  startTimeout,
  healthCheck,
  isAppNonessential,
  afterSeconds,
}: Row) {
  const world = createEcsWorld({ 'dep:1': dep ?? {} });
  const dependency: JsonObject = {
    name: 'dep',
    image: 'dep:1',
    essential: false,
    ...(startTimeout === undefined ? {} : { startTimeout }),
    ...(healthCheck === undefined ? {} : { healthCheck: { command: ['CMD', 'true'] } }),
  };
  const app: JsonObject = {
    name: 'app',
    image: 'app:1',
    dependsOn: [{ containerName: 'dep', condition }],
    ...(isAppNonessential === undefined ? {} : { essential: false }),
  };
  const main = isAppNonessential === undefined ? [] : [{ name: 'main', image: 'main:1' }];
  register(world, '', { containerDefinitions: [dependency, app, ...main] });
  const service = createWeb(world);
  advanceTime(world, afterSeconds * 1_000);
  return { world, service };
}

function formatStatuses(task: TaskView | undefined): string {
  const containers = (task?.containers ?? [])
    .filter(({ name }) => name !== 'main')
    .map(
      ({ name, lastStatus, exitCode }) =>
        `${name}:${lastStatus}${exitCode === null ? '' : `(${exitCode})`}`,
    )
    .sort((a, b) => a.localeCompare(b));
  return [task?.lastStatus, ...containers].join(' ');
}
