import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ECS_FAILURES, ecsFailures } from '../../../../src/aws/ecs/index.ts';
import type { FailureDetail, FailureFormat } from '../../../../src/base/common/index.ts';
import { catchEcsException } from '../../../../src/cloudformation/resources/ecs/exceptions.ts';
import {
  advanceTime,
  createEcsWorld,
  createWeb,
  getEcs,
  putAttachedTargetGroup,
  putTargetGroup,
  register,
  setReachability,
  webRequest,
} from '../../../support/ecs-world.ts';

const targetGroup = 'arn:aws:elasticloadbalancing:us-east-1:000000000000:targetgroup/web/0a1b';
const loadBalancers = [{ targetGroupArn: targetGroup, containerName: 'app', containerPort: 80 }];
const containerDefinitions = [
  { name: 'app', image: 'web:1', portMappings: [{ containerPort: 80 }] },
];

function getHandlerDetail(call: () => unknown): FailureDetail | undefined {
  const event = catchEcsException('Create', () => {
    call();
    return { status: 'SUCCESS' };
  });
  assert(event.status === 'FAILED');
  return event.detail;
}

for (const failure of Object.values(ecsFailures) as FailureFormat<string>[]) {
  test(`the ${failure.kind} message parses back to its detail`, () => {
    const values = [...failure.template.matchAll(/\{(\w+)\}/g)].map(([, name]) => [
      name,
      `my_${name}`,
    ]);
    const { message, detail } = failure.create(Object.fromEntries(values));
    const text = `Invalid request provided: Create Service: ${message}`;
    assert.deepEqual(ECS_FAILURES.flatMap((parser) => parser.parse(text) ?? [])[0], detail);
  });
}

test('a failed handler carries the detail of the ECS exception', () => {
  const world = createEcsWorld();
  register(world, 'web:1', { containerDefinitions });
  putTargetGroup(world, targetGroup);
  const detail = getHandlerDetail(() => createWeb(world, { loadBalancers }));
  assert.equal(detail?.kind, 'target-group-not-attached');
  assert.deepEqual(detail.values, { targetGroup });
});

test('a request validation error includes its hint and the template property path', () => {
  const detail = getHandlerDetail(() => register(createEcsWorld(), 'web:1', { memory: '8192' }));
  assert.equal(detail?.kind, 'invalid-request');
  assert.deepEqual(detail.path, ['Memory']);
  assert.match(detail.hint ?? '', /2048/);
});

test('an unhealthy target event and the failure reason carry the same detail', () => {
  const world = createEcsWorld();
  register(world, 'web:1', { containerDefinitions });
  putAttachedTargetGroup(world, targetGroup, { HealthCheckIntervalSeconds: 10 });
  setReachability(world, () => false);
  const rollout = getEcs(world).createService({ ...webRequest(), loadBalancers });
  advanceTime(world, 20_000);
  const expected = {
    kind: 'unhealthy-target',
    values: { port: '80', targetGroup, reason: 'Request timed out' },
  };
  const details = world.record.entries.flatMap((event) =>
    event.type === 'ecs-service' ? (event.detail ?? []) : [],
  );
  assert.deepEqual(details, [expected]);
  assert.deepEqual(getEcs(world).getRolloutStatus(rollout).reason().detail, expected);
});
