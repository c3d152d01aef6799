import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../../../src/base/common/index.ts';
import type { PullResult } from '../../../../src/input/scenario/index.ts';
import {
  advanceTime,
  createEcsWorld,
  createWeb,
  getEcs,
  type Images,
  listServiceTasks,
  register,
  update,
} from '../../../support/ecs-world.ts';

/** Runs a one-task service with the given containers for `seconds`. */
function runService(
  images: Images,
  containers: readonly JsonObject[],
  seconds: number,
  more: JsonObject = {},
) {
  const world = createEcsWorld(images);
  register(world, '', { containerDefinitions: [...containers], ...more });
  const service = createWeb(world);
  advanceTime(world, seconds * 1_000);
  const view = getEcs(world).describeService(service);
  const stopped = (view?.tasks ?? []).filter(({ lastStatus }) => lastStatus === 'STOPPED');
  return { world, service, view, stopped };
}

const APP = { name: 'app', image: 'app:1' };
const SIDE = { name: 'side', image: 'side:1', essential: false };

test('6.7, 6.16: an essential container stops its task even when it exits with 0', () => {
  const { stopped } = runService({ 'app:1': { exits: { afterMs: 1_000, code: 0 } } }, [APP], 1);
  const [task] = stopped;
  assert.deepEqual(
    [task?.stopCode, task?.stoppedReason],
    ['EssentialContainerExited', 'Essential container in task exited'],
  );
  assert.equal(task?.containers[0]?.exitCode, 0);
});

test('6.8: a task keeps running when a nonessential container exits', () => {
  const { view } = runService(
    { 'side:1': { exits: { afterMs: 1_000, code: 1 } } },
    [APP, SIDE],
    10,
  );
  assert.deepEqual([view?.runningCount, view?.deployments[0]?.failedTasks], [1, 0]);
});

test('6.14, 6.15, 6.61: after a failed pull, only that container has a reason, and none has an exit code', () => {
  const { stopped } = runService({ 'side:1': { pull: ['not-found'] } }, [APP, SIDE], 0);
  const [task] = stopped;
  assert.equal(task?.stopCode, 'TaskFailedToStart');
  assert.match(task?.stoppedReason ?? '', /^CannotPullContainerError: .+ not found$/);
  assert.equal(task?.startedAtMs, null);
  assert.deepEqual(
    task?.containers.map(({ name, reason, exitCode, lastStatus }) => [
      name,
      reason,
      exitCode,
      lastStatus,
    ]),
    [
      ['app', null, null, 'STOPPED'],
      ['side', task?.stoppedReason, null, 'STOPPED'],
    ],
  );
});

test('6.15: a plain exit has an exit code and no reason', () => {
  const { stopped } = runService({ 'app:1': { exits: { afterMs: 0, code: 3 } } }, [APP], 0);
  const [container] = stopped[0]?.containers ?? [];
  assert.deepEqual([container?.exitCode, container?.reason], [3, null]);
});

test('6.15, 6.87: running out of memory sets both the exit code and the reason', () => {
  const memory = { mebibytes: 300, afterMs: 2_000 };
  const { stopped } = runService({ 'app:1': { memory } }, [{ ...APP, memory: 256 }], 2);
  const [container] = stopped[0]?.containers ?? [];
  const reason = 'OutOfMemoryError: Container killed due to memory usage';
  assert.deepEqual([container?.exitCode, container?.reason], [137, reason]);
  assert.equal(stopped[0]?.stopCode, 'EssentialContainerExited');
});

test("6.15: the task's memory limit applies to a container without its own limit", () => {
  const memory = { mebibytes: 600, afterMs: 2_000 };
  assert.equal(runService({ 'app:1': { memory } }, [APP], 2).stopped.length, 1);
  const largerTask = { memory: '1024' };
  assert.equal(runService({ 'app:1': { memory } }, [APP], 2, largerTask).stopped.length, 0);
});

test('an immediate exit is EssentialContainerExited, not TaskFailedToStart', () => {
  const { stopped } = runService({ 'app:1': { exits: { afterMs: 0, code: 1 } } }, [APP], 0);
  assert.equal(stopped[0]?.stopCode, 'EssentialContainerExited');
  assert.notEqual(stopped[0]?.startedAtMs, null);
});

const ON_FAILURE = { enabled: true, restartAttemptPeriod: 60, ignoredExitCodes: [3] };
const exits = (seconds: number, code: number) => ({ exits: { afterMs: seconds * 1_000, code } });
const policies: readonly {
  rule: string;
  policy: JsonObject;
  behavior: Images[string];
  expected: 'restarts' | 'stops';
}[] = [
  {
    rule: '6.41 an exit after restartAttemptPeriod',
    policy: ON_FAILURE,
    behavior: exits(60, 1),
    expected: 'restarts',
  },
  {
    rule: '6.41 an exit within restartAttemptPeriod',
    policy: ON_FAILURE,
    behavior: exits(59, 1),
    expected: 'stops',
  },
  {
    rule: '6.41 an exit code in ignoredExitCodes',
    policy: ON_FAILURE,
    behavior: exits(90, 3),
    expected: 'stops',
  },
  { rule: '6.41 exit code 0', policy: ON_FAILURE, behavior: exits(90, 0), expected: 'restarts' },
  {
    rule: '6.40 a disabled restart policy',
    policy: { ...ON_FAILURE, enabled: false },
    behavior: exits(90, 1),
    expected: 'stops',
  },
  {
    rule: '6.40 an exit within the default period of 300 s',
    policy: { enabled: true },
    behavior: exits(299, 1),
    expected: 'stops',
  },
  {
    rule: '6.40 an exit after the default period of 300 s',
    policy: { enabled: true },
    behavior: exits(300, 1),
    expected: 'restarts',
  },
];

for (const { rule, policy, behavior, expected } of policies) {
  test(`${rule}: the container ${expected}`, () => {
    const app = { ...APP, restartPolicy: policy };
    const { view } = runService(
      { 'app:1': behavior },
      [app],
      (behavior?.exits?.afterMs ?? 0) / 1_000,
    );
    const running = view?.tasks.filter(({ lastStatus }) => lastStatus === 'RUNNING') ?? [];
    assert.equal(running.length === 1 ? 'restarts' : 'stops', expected);
    assert.equal(view?.tasks.length, 1, 'no replacement task has started yet');
  });
}

test('6.41: a restart policy does not apply to a task that is being stopped', () => {
  const app = { ...APP, restartPolicy: ON_FAILURE };
  const { world, service } = runService({}, [app], 90);
  update(world, service, { desiredCount: 0 });
  advanceTime(world, 60_000);
  assert.deepEqual(listServiceTasks(world, service), []);
});

test('6.9, 6.52: StopTask sets UserInitiated and the given or default reason', () => {
  const { world, service } = runService({}, [APP], 5);
  const [first] = listServiceTasks(world, service);
  getEcs(world).stopTask({ task: first?.id ?? '' });
  advanceTime(world, 0);
  update(world, service);
  advanceTime(world, 0);
  const [second] = listServiceTasks(world, service);
  getEcs(world).stopTask({ task: second?.id ?? '', reason: 'to see what happens' });
  advanceTime(world, 0);
  const stopped = getEcs(world).describeService(service)?.tasks ?? [];
  const message = new Set(
    stopped.map(({ stopCode, stoppedReason }) => `${stopCode}: ${stoppedReason}`),
  );
  assert.deepEqual(
    message,
    new Set(['UserInitiated: Task stopped by user', 'UserInitiated: to see what happens']),
  );
  assert.equal(stopped[0]?.containers[0]?.exitCode, 143);
});

test('6.53, 10.25: the stoppedReason of a task that the scheduler stops names its deployment', () => {
  const { world, service } = runService({}, [APP], 5);
  const before = getEcs(world).describeService(service)?.deployments[0]?.id;
  update(world, service, { forceNewDeployment: true });
  advanceTime(world, 10_000);
  const stopped = (getEcs(world).describeService(service)?.tasks ?? []).filter(
    ({ stopCode }) => stopCode !== null,
  );
  assert.deepEqual(
    stopped.map(({ stopCode, stoppedReason }) => `${stopCode}: ${stoppedReason}`),
    [`ServiceSchedulerInitiated: Scaling activity initiated by (deployment ${before})`],
  );
});

test('StopTask rejects an unknown task', () => {
  const { world } = runService({}, [APP], 5);
  assert.throws(
    () => getEcs(world).stopTask({ task: 'none' }),
    /The referenced task was not found/,
  );
});

test('6.17: an image for another architecture exits immediately with code 1', () => {
  const { stopped } = runService({ 'app:1': { platforms: ['linux/arm64'] } }, [APP], 0);
  const [container] = stopped[0]?.containers ?? [];
  assert.deepEqual([container?.exitCode, container?.logTail], [1, ['exec format error']]);
});

test('6.13, 6.83: an executable that is missing from the image is TaskFailedToStart', () => {
  const { stopped } = runService(
    { 'app:1': { executables: ['node'] } },
    [{ ...APP, command: ['npm', 'start'] }],
    0,
  );
  assert.equal(stopped[0]?.stopCode, 'TaskFailedToStart');
  assert.match(
    stopped[0]?.stoppedReason ?? '',
    /^CannotStartContainerError: .+exec: "npm": executable file not found/,
  );
});

const PULL = 'CannotPullContainerError: pull image manifest has been retried 1 time(s): failed to';
const pullFailures: readonly { rule: string; pull: PullResult; image: string; message: string }[] =
  [
    {
      rule: '6.110',
      pull: 'not-found',
      image: 'app:1',
      message: 'resolve ref docker.io/library/app:1: docker.io/library/app:1: not found',
    },
    {
      rule: '6.111',
      pull: 'denied',
      image: 'example.com/app',
      message:
        'resolve ref example.com/app:latest: pull access denied, repository does not exist or may require authorization: server message: insufficient_scope: authorization failed',
    },
    {
      rule: '6.113',
      pull: 'timeout',
      image: 'example.com/shop/app:1',
      message:
        'resolve ref example.com/shop/app:1: failed to do request: Head "https://example.com/v2/shop/app/manifests/1": dial tcp 192.0.2.1:443: i/o timeout',
    },
  ];

for (const { rule, pull, image, message } of pullFailures) {
  test(`6.80, ${rule}: the pull result ${pull} sets the matching stoppedReason`, () => {
    const { stopped } = runService({ [image]: { pull: [pull] } }, [{ name: 'app', image }], 0);
    assert.equal(stopped[0]?.stoppedReason, `${PULL} ${message}`);
  });
}

test('6.6: only a task that ran has startedAt, and every stopped task has stoppedAt', () => {
  const neverStarted = runService({ 'app:1': { pull: ['not-found'] } }, [APP], 0).stopped[0];
  assert.equal(neverStarted?.startedAtMs, null);
  assert.notEqual(neverStarted?.stoppedAtMs, null);
  const { stopped } = runService({ 'app:1': { exits: { afterMs: 2_000, code: 1 } } }, [APP], 2);
  const [ran] = stopped;
  assert.equal((ran?.stoppedAtMs ?? 0) - (ran?.startedAtMs ?? 0), 2_000);
});

test('every task start pulls the image again', () => {
  const { view } = runService(
    { 'app:1': { pull: ['not-found', 'denied', 'ok'], output: [] } },
    [APP],
    60,
  );
  const reasons = (view?.tasks ?? []).map(({ stoppedReason }) => stoppedReason ?? 'runs');
  assert.equal(reasons.filter((reason) => reason.endsWith('not found')).length, 1);
  assert.equal(reasons.filter((reason) => reason.includes('pull access denied')).length, 1);
  assert.equal(view?.runningCount, 1);
});

test('6.5: of identically stopped tasks, the first three and last three are kept, with a total count', () => {
  const { view } = runService({ 'app:1': { exits: { afterMs: 0, code: 1 } } }, [APP], 600);
  const stopped = (view?.tasks ?? []).filter(({ lastStatus }) => lastStatus === 'STOPPED');
  assert.equal(stopped.length, 6);
  assert.equal(new Set(stopped.map(({ alike }) => alike)).size, 1);
  assert.equal(stopped[0]?.alike, view?.deployments[0]?.failedTasks);
});

test('6.12: reasons are truncated to 1,024 characters', () => {
  const program = `/opt/${'x'.repeat(2_000)}`;
  const { stopped } = runService(
    { 'app:1': { executables: [] } },
    [{ ...APP, command: [program] }],
    0,
  );
  const [task] = stopped;
  assert.equal(task?.stoppedReason?.length, 1_024);
  assert.equal(task?.containers[0]?.reason?.length, 1_024);
});
