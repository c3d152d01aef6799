import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findServiceWarnings } from '../../../../../src/aws/ecs/index.ts';
import type { JsonObject } from '../../../../../src/base/common/index.ts';

const BREAKER = { deploymentCircuitBreaker: { enable: true, rollback: true } };

function service(desiredCount: number, maximumPercent: number, minimumHealthyPercent: number) {
  const deploymentConfiguration = { ...BREAKER, maximumPercent, minimumHealthyPercent };
  return { desiredCount, deploymentConfiguration };
}

/** The examples of 3.20: the desired counts up to 10 at which a deployment is blocked. */
const BLOCKED_COUNTS: readonly [maximum: number, minimum: number, blockedAt: readonly number[]][] =
  [
    [200, 100, []],
    [100, 0, []],
    [100, 100, [1, 2, 3, 4, 5, 6, 7, 8, 9, 10]],
    [150, 50, [1]],
    [200, 50, []],
    [120, 80, [1, 2, 3, 4]],
    [150, 100, [1]],
    [110, 100, [1, 2, 3, 4, 5, 6, 7, 8, 9]],
    [125, 75, [1, 2, 3]],
  ];
for (const [maximum, minimum, blockedAt] of BLOCKED_COUNTS) {
  test(`3.10, 3.20: ${maximum}/${minimum} percent blocks deployments at these desired counts: ${blockedAt.join(', ') || 'none'}`, () => {
    const counts = [0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10].filter(
      (count) => findServiceWarnings(service(count, maximum, minimum)).length > 0,
    );
    assert.deepEqual(counts, blockedAt);
  });
}

test('3.10: the hint shows the task limits and the nearest percentages that unblock deployments', () => {
  const [warning] = findServiceWarnings(service(2, 100, 100));
  assert.match(warning?.message ?? '', /^maximumPercent 100 and minimumHealthyPercent 100 block/);
  assert.match(warning?.hint ?? '', /count of 2, ECS can run at most 2 and must keep 2 running/);
  assert.match(
    warning?.hint ?? '',
    /MaximumPercent to 150 or more, or MinimumHealthyPercent to 50/,
  );
  const [single] = findServiceWarnings(service(1, 150, 50));
  assert.equal(
    single?.hint,
    'With a desired count of 1, ECS can run at most 1 and must keep 1 running, so it cannot replace a task. Set MaximumPercent to 200 or more, or MinimumHealthyPercent to 0.',
  );
  for (const count of [2, 3, 7, 9]) {
    const [one] = findServiceWarnings(service(count, 100, 100));
    const [maximum = 0, minimum = 0] = (one?.hint.match(/(?<=Percent to )\d+/g) ?? []).map(Number);
    assert.deepEqual(findServiceWarnings(service(count, maximum, 100)), []);
    assert.deepEqual(findServiceWarnings(service(count, 100, minimum)), []);
  }
});

const WARNING_CASES: readonly [what: string, request: JsonObject, about: readonly string[]][] = [
  ['uses the defaults', {}, ['no-breaker']],
  ['has a circuit breaker', { deploymentConfiguration: BREAKER }, []],
  ['is a DAEMON', { schedulingStrategy: 'DAEMON' }, []],
  ['uses the CODE_DEPLOY controller', { deploymentController: { type: 'CODE_DEPLOY' } }, []],
  ['shifts traffic', { deploymentConfiguration: { strategy: 'BLUE_GREEN' } }, []],
  [
    'has an unresolved desired count',
    {
      desiredCount: { 'Fn::GetAtt': ['A', 'B'] },
      deploymentConfiguration: { ...BREAKER, maximumPercent: 100 },
    },
    [],
  ],
];
for (const [what, request, about] of WARNING_CASES) {
  test(`a service that ${what}: ${about.join() || 'no warning'}`, () => {
    assert.deepEqual(
      findServiceWarnings(request).map((one) => one.about),
      about,
    );
  });
}
