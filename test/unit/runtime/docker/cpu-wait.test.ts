import assert from 'node:assert/strict';
import { test } from 'node:test';
import { judgeFailingStart } from '../../../../src/aws/ecs/tasks/failing-starts.ts';
import { hasTimeLeft } from '../../../../src/aws/ecs/tasks/starved-tasks.ts';
import { getWatchedAgeMs, MAX_CPU_WAIT_MS } from '../../../../src/aws/task-runtime/index.ts';
import { computeLostMs, findCpuShortage } from '../../../../src/runtime/containers/cpu-wait.ts';
import { describeCpuWait } from '../../../../src/runtime/containers/state.ts';
import { createChooser } from '../../../support/generated-project.ts';
import { forEachSeed, SEEDS } from '../../../support/seeds.ts';
import { createTask } from './tasks.ts';

const ALLOWED_MS = 60_000;

interface Start {
  /** How long it computes and then sleeps on AWS, before it listens. */
  readonly busyMs: number;
  readonly sleepMs: number;
  readonly share: number;
  /** The part of its share that the machine gives it. */
  readonly speed: number;
}

/** Follows a target that becomes unhealthy after a minute, in steps of a second. */
function runStart({ busyMs, sleepMs, share, speed }: Start) {
  const listensAtMs = busyMs / speed + sleepMs;
  const read = (atMs: number) => ({
    atMs,
    cpuMs: Math.min(atMs * speed, busyMs) * share,
    runnable: Number(atMs * speed < busyMs),
  });
  const task = {
    id: 't',
    deployment: 'd',
    startedAtMs: 0,
    unhealthyAfterMs: ALLOWED_MS,
    health: { targets: { group: { status: 'UNHEALTHY' } } },
    lateStart: undefined as { passedAfterMs: number | null } | undefined,
  };
  const deployment = { id: 'd', status: 'PRIMARY', rolloutState: 'IN_PROGRESS', failedTasks: 0 };
  const service = { deployments: [{ ...deployment, counts: { counting: 0 } }] };
  let lostMs = 0;
  for (let nowMs = 1000; ; nowMs += 1000) {
    lostMs += computeLostMs(read(nowMs - 1000), read(nowMs), share, false);
    const passingSinceMs = nowMs >= listensAtMs ? listensAtMs : null;
    if (nowMs < ALLOWED_MS && passingSinceMs !== null) return { outcome: 'healthy' };
    if (nowMs < ALLOWED_MS) continue;
    if (nowMs > listensAtMs + 120_000) return { outcome: 'healthy' }; // Five checks have passed.
    const running = { ...createTask({}), cpuWait: { lostMs, isWaiting: true } };
    const context = {
      nowMs,
      state: { tasks: {} },
      runtime: { describeFailure: () => describeCpuWait(running) },
      targets: { describeNewTarget: () => ({ passingSinceMs }) },
      getRules: () => ({ checksTargetsEarly: true }),
    } as never;
    if (hasTimeLeft(context, task as never, 0)) continue;
    if (judgeFailingStart(context, service as never, task as never, '') === 'wait') continue;
    const isLocal = findCpuShortage(running);
    return { outcome: isLocal ? 'local' : 'failed', measuredMs: task.lateStart?.passedAfterMs };
  }
}

test('the load of the machine changes neither the outcome of a start nor its measured time', () => {
  forEachSeed(SEEDS, (seed) => {
    const { one: pick } = createChooser(seed);
    const start = {
      busyMs: pick([0, 10_000, 30_000, 80_000]),
      sleepMs: pick([0, 15_000, 70_000, Infinity]),
      share: pick([0.25, 0.5, 1]),
      speed: pick([1, 0.5, 0.25, 0.1, 0.02]),
    };
    const { outcome, measuredMs } = runStart(start);
    const onAwsMs = start.busyMs + start.sleepMs;
    const lostMs = start.busyMs / start.speed - start.busyMs;
    if (outcome === 'local') return assert.ok(lostMs >= MAX_CPU_WAIT_MS);
    assert.equal(outcome, onAwsMs < ALLOWED_MS ? 'healthy' : 'failed');
    if (measuredMs) assert.ok(Math.abs(measuredMs - onAwsMs) <= 2000, `measured ${measuredMs} ms`);
  });
});

test('a container loses time to emulation, but not to its own CPU limit', () => {
  const from = { atMs: 0, cpuMs: 0, runnable: 8 };
  const to = { atMs: 1000, cpuMs: 250, runnable: 8 };
  assert.equal(computeLostMs(from, to, 0.25, false), 0);
  assert.equal(computeLostMs(from, to, 0.25, true), 900);
  assert.equal(computeLostMs(from, { ...to, runnable: 0 }, 0.25, true), 0);
});

test('a starved container that goes to sleep has lost time only for the work that it did', () => {
  const from = { atMs: 0, cpuMs: 0, runnable: 1, slowdown: 10 };
  assert.equal(computeLostMs(from, { atMs: 1000, cpuMs: 50, runnable: 0 }, 1, false), 450);
  assert.equal(computeLostMs(from, { atMs: 1000, cpuMs: 0, runnable: 0 }, 1, false), 0);
});

test('the watch is longer only by lost time, or for a task that has not rested', () => {
  assert.equal(getWatchedAgeMs(40_000, 0, 30_000), 40_000);
  assert.equal(getWatchedAgeMs(40_000, 200_000, 210_000), 240_000);
  assert.equal(getWatchedAgeMs(40_000, 0, 55_000), 65_000);
  assert.equal(getWatchedAgeMs(40_000, 30_000, Infinity), 150_000);
});

test('starvation explains an exit only if the program reports a timeout', () => {
  const task = { ...createTask({}), cpuWait: { lostMs: 20_000, isWaiting: true } };
  assert.ok(findCpuShortage(task, ['[CRITICAL] WORKER TIMEOUT (pid:8)']));
  assert.equal(findCpuShortage(task, ["KeyError: 'REQUEST_TIMEOUT'"]), undefined);
  assert.equal(findCpuShortage(createTask({}), ['timed out']), undefined);
});
