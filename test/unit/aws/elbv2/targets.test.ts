import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  deregisterTarget,
  recheckIdleTargets,
  registerTarget,
} from '../../../../src/aws/elbv2/index.ts';
import { putResource, removeResource } from '../../../../src/aws/resources/index.ts';
import type { JsonObject } from '../../../../src/base/common/index.ts';
import {
  createTargetGroupFixture,
  GROUP,
  passSeconds,
  type ResponseSchedule,
  registerAndWatch,
  TASK,
} from '../../../support/load-balancing.ts';

// Target health over time, in seconds since registration.

const HTTP = { Protocol: 'HTTP', HealthCheckIntervalSeconds: 10 };
const CODE = (code: number) => ({ type: 'code', code }) as const;
const RESPONDS = { type: 'answers' } as const;
const REFUSES = { type: 'refuses' } as const;

const rows: readonly [
  when: string,
  group: JsonObject | null,
  responses: ResponseSchedule,
  expected: string[],
][] = [
  ['healthy after its first check', null, [[0, RESPONDS]], ['30 HEALTHY']],
  ['unhealthy after two failures', null, [[0, REFUSES]], ['60 UNHEALTHY Health checks failed']],
  ['a custom interval', HTTP, [[0, CODE(200)]], ['10 HEALTHY']],
  [
    'HealthyThresholdCount does not delay a new target',
    { ...HTTP, HealthyThresholdCount: 9 },
    [[0, RESPONDS]],
    ['10 HEALTHY'],
  ],
  [
    'Target.ResponseCodeMismatch',
    HTTP,
    [[0, CODE(404)]],
    ['20 UNHEALTHY Health checks failed with these codes: [404]'],
  ],
  ['Target.Timeout', HTTP, [[0, { type: 'timeout' }]], ['20 UNHEALTHY Request timed out']],
  [
    'a single failure resets the count of a recovery',
    HTTP,
    [
      [0, REFUSES],
      [25, RESPONDS],
      [35, REFUSES],
      [45, RESPONDS],
    ],
    ['20 UNHEALTHY Health checks failed', '90 HEALTHY'],
  ],
  [
    'a slow start is unhealthy, then healthy',
    { ...HTTP, HealthyThresholdCount: 2 },
    [
      [0, REFUSES],
      [41, RESPONDS],
    ],
    ['20 UNHEALTHY Health checks failed', '60 HEALTHY'],
  ],
  [
    'stops responding after becoming healthy',
    HTTP,
    [
      [0, RESPONDS],
      [3600, REFUSES],
    ],
    ['10 HEALTHY', '3610 UNHEALTHY Health checks failed'],
  ],
  [
    '5.51: reports the latest failure reason',
    HTTP,
    [
      [0, REFUSES],
      [25, CODE(503)],
    ],
    [
      '20 UNHEALTHY Health checks failed',
      '30 UNHEALTHY Health checks failed with these codes: [503]',
    ],
  ],
];

for (const [when, group, responses, expected] of rows) {
  test(`a target: ${when}`, () => {
    const { turn } = createTargetGroupFixture(group, responses);
    assert.deepEqual(registerAndWatch(turn, 36 * 3600), expected);
  });
}

test('checks with a predictable result are skipped', () => {
  const { turn, asked } = createTargetGroupFixture(HTTP, [[0, RESPONDS]]);
  registerAndWatch(turn, 36 * 3600);
  assert.equal(asked.length, 1);
});

test('an unreachable target times out without being probed', () => {
  const { turn, asked } = createTargetGroupFixture(HTTP, [[0, RESPONDS]]);
  const paths: unknown[] = [];
  turn.reaches = (...path) => {
    paths.push(path);
    return false;
  };
  assert.deepEqual(registerAndWatch(turn, 600), ['20 UNHEALTHY Request timed out']);
  assert.deepEqual(asked, []);
  assert.deepEqual(paths[0], [['arn:balancer'], { task: TASK, targetGroup: GROUP, port: 80 }]);
});

test('Target.NotInUse: a group that no listener forwards to is not checked until one does', () => {
  const { turn, asked } = createTargetGroupFixture(HTTP, [[0, RESPONDS]]);
  const type = 'AWS::ElasticLoadBalancingV2::Listener';
  const listener = structuredClone(turn.store.resources[type]?.['arn:listener'] ?? assert.fail());
  removeResource(turn.store, type, 'arn:listener');
  assert.deepEqual(
    registerAndWatch(turn, 100),
    ['10 HEALTHY'],
    'an unused target is not reported as unhealthy',
  );
  assert.deepEqual(asked, []);
  putResource(turn.store, type, 'arn:listener', listener);
  recheckIdleTargets(turn.state, turn.nowMs);
  assert.deepEqual(passSeconds(turn, 100), ['100 HEALTHY']);
});

test('a target group that ECS attaches to a rule is in use', () => {
  const { turn } = createTargetGroupFixture(HTTP, [[0, RESPONDS]]);
  removeResource(turn.store, 'AWS::ElasticLoadBalancingV2::Listener', 'arn:listener');
  const target = { task: TASK, targetGroup: GROUP, container: 'app', port: 80 };
  registerTarget(turn, { ...target, rule: 'arn:rule' });
  assert.deepEqual(passSeconds(turn, 100), ['10 HEALTHY']);
});

test('a changed health check applies to existing targets', () => {
  const { turn } = createTargetGroupFixture(HTTP, [[0, CODE(200)]]);
  assert.deepEqual(registerAndWatch(turn, 100), ['10 HEALTHY']);
  const matcher = { ...HTTP, Matcher: { HttpCode: '204' } };
  putResource(turn.store, 'AWS::ElasticLoadBalancingV2::TargetGroup', GROUP, matcher);
  recheckIdleTargets(turn.state, turn.nowMs);
  const why = 'Health checks failed with these codes: [200]';
  assert.deepEqual(passSeconds(turn, 100), [`110 UNHEALTHY ${why}`]);
});

test('a deregistered target reports no changes', () => {
  const { turn } = createTargetGroupFixture(HTTP, [[0, RESPONDS]]);
  assert.deepEqual(registerAndWatch(turn, 5), []);
  deregisterTarget(turn.state, { task: TASK, targetGroup: GROUP });
  assert.deepEqual(passSeconds(turn, 600), []);
});

test('delayed responses count from the time of the request', () => {
  const { turn } = createTargetGroupFixture(HTTP, []);
  const late: { atMs: number; askedAtMs: typeof turn.nowMs }[] = [];
  turn.probe = {
    send() {
      late.push({ atMs: turn.nowMs, askedAtMs: turn.nowMs });
      return undefined;
    },
    takeResults: () =>
      late.splice(0).map(({ askedAtMs }) => {
        return { task: TASK, targetGroup: GROUP, answer: RESPONDS, askedAtMs };
      }),
  };
  assert.deepEqual(registerAndWatch(turn, 15).length, 0, 'no step has applied the response yet');
  const changes: string[] = [];
  for (let second = 0; second < 60; second += 1) changes.push(...passSeconds(turn, 1));
  assert.equal(changes.length, 1);
  assert.match(changes[0] ?? '', /HEALTHY$/);
});
