import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  extendFailureStreak,
  type FailureStreak,
  findFailureEvidence,
  isSteadyFailure,
} from '../../../../src/runtime/containers/steady-failure.ts';

/** Checks once per second and returns the second at which the failure is steady. */
function findSteadySecond(
  evidenceAt: (s: number) => string,
  cpuMsAt: (s: number) => number | undefined,
) {
  let streak: FailureStreak | undefined;
  for (let second = 0; second < 60; second += 1) {
    const atMs = second * 1000;
    streak = extendFailureStreak(streak, evidenceAt(second), { atMs, cpuMs: cpuMsAt(second) });
    if (isSteadyFailure(streak, atMs)) return second;
  }
  return undefined;
}

test('a failure is steady after 12 s without another response or CPU use', () => {
  const idle = (second: number) => second * 10;
  assert.equal(
    findSteadySecond(
      () => '404',
      () => undefined,
    ),
    undefined,
  );
  assert.equal(
    findSteadySecond(() => '404', idle),
    12,
  );
  assert.equal(
    findSteadySecond((second) => (second < 10 ? '403' : '404'), idle),
    22,
  );
  assert.equal(
    findSteadySecond(
      () => '404',
      (second) => Math.min(second, 30) * 250,
    ),
    42,
  );
  assert.equal(
    findSteadySecond(
      () => '404',
      (second) => second * 250,
    ),
    undefined,
  );
});

test('only a loopback socket or a definite code is evidence', () => {
  assert.equal(findFailureEvidence({ type: 'refuses' }, [404], true), 'loopback');
  assert.equal(findFailureEvidence({ type: 'code', code: 404 }, [404], false), '404');
  assert.equal(findFailureEvidence({ type: 'refuses' }, [404], false), undefined);
  assert.equal(findFailureEvidence({ type: 'timeout' }, [404], true), undefined);
  assert.equal(findFailureEvidence({ type: 'code', code: 503 }, [404], false), undefined);
});
