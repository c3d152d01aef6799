import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assertDefined, HOUR_MS, type JsonObject } from '../../src/base/common/index.ts';
import { createPrimaryTaskSetProvider } from '../../src/cloudformation/resources/ecs/primary-task-set.ts';
import type { StabilizationOptions } from '../../src/cloudformation/resources/ecs/stabilization.ts';
import { createTaskSetProvider } from '../../src/cloudformation/resources/ecs/task-set.ts';
import {
  advanceTime,
  createEcsWorld,
  getEcs,
  type Images,
  register,
} from '../support/ecs-world.ts';
import {
  assertSuccess,
  createProviderDriver,
  errorCode,
  type ProviderSubject,
  testProviderContract,
} from '../support/provider-contract.ts';
import { REGISTRY, TEST_ENV } from '../support/world.ts';

const WAITING: StabilizationOptions = {
  limitMs: HOUR_MS,
  isSet: false,
  giveUpOn: 'nothing',
  reportsServiceReason: true,
  pollIntervalSeconds: 5,
};
const WEB_SERVICE = { Cluster: 'default', Service: 'web' };
const TASK_SET: JsonObject = {
  ...WEB_SERVICE,
  TaskDefinition: 'web:1',
  LaunchType: 'FARGATE',
  Scale: { Unit: 'PERCENT', Value: 50 },
  NetworkConfiguration: { AwsVpcConfiguration: { Subnets: ['subnet-0aa1'] } },
};

/** Creates a world with a three-task EXTERNAL service and a task definition. */
function externalWorld(images: Images = {}) {
  const world = createEcsWorld(images);
  register(world, 'web:1');
  const deploymentController = { type: 'EXTERNAL' };
  getEcs(world).createService({ serviceName: 'web', desiredCount: 3, deploymentController });
  return world;
}

function taskSets(world = externalWorld()): ProviderSubject {
  const facts = assertDefined(REGISTRY.facts('AWS::ECS::TaskSet'), 'the type is known');
  const provider = createTaskSetProvider(getEcs(world), TEST_ENV, WAITING);
  return { facts, provider, pass: (ms) => advanceTime(world, ms) };
}

testProviderContract('AWS::ECS::TaskSet', TASK_SET, () => taskSets());
testProviderContract('AWS::ECS::TaskSet', { ...TASK_SET, ExternalId: 'blue' }, () => taskSets());

test('8.33: creating a task set waits for its steady state', () => {
  const events = createProviderDriver(taskSets(), TASK_SET).all('create');
  assert.deepEqual(
    events.map(({ status }) => status),
    ['IN_PROGRESS', 'SUCCESS'],
  );
});

test('a task set that times out reports the cause', () => {
  const world = externalWorld({ 'web:1': { exits: { afterMs: 1_000, code: 1 } } });
  const event = createProviderDriver(taskSets(world), TASK_SET).last('create');
  assert(event.status === 'FAILED');
  assert.match(event.message, /^task set ecs-svc\/\d+ of service web did not stabilize: /);
  const because =
    '238 consecutive tasks failed in the same way, and no circuit breaker stops the deployment, so this repeats until the timeout';
  assert.deepEqual(event.cause, {
    reason: '(service web) is unable to consistently start tasks successfully.',
    source: 'service-event',
    limit: 'default',
    hang: { kind: 'fails-alike', certainty: 'proven', because },
  });
});

test('3.14: an update waits for the new scale', () => {
  const world = externalWorld();
  const { last } = createProviderDriver(taskSets(world), TASK_SET);
  const previous = assertSuccess(last('create'));
  const desired = { ...TASK_SET, Scale: { Unit: 'PERCENT', Value: 100 } };
  const after = assertSuccess(last('update', { desired, previous }));
  assert.equal(after['Id'], previous['Id']);
  const [set] = getEcs(world).api.describeTaskSets({ service: 'web' })['taskSets'] as JsonObject[];
  assert.deepEqual([set?.['computedDesiredCount'], set?.['runningCount']], [3, 3]);
});

test('R7: any task set change other than scale requires replacement', () => {
  const { last } = createProviderDriver(taskSets(), TASK_SET);
  const previous = assertSuccess(last('create'));
  const desired = { ...TASK_SET, ExternalId: 'other' };
  assert.equal(errorCode(last('update', { desired, previous })), 'NotUpdatable');
});

test('deleting a task set waits for its last task', () => {
  const world = externalWorld();
  const { last } = createProviderDriver(taskSets(world), TASK_SET);
  const previous = assertSuccess(last('create'));
  assert.equal(last('delete', { previous }).status, 'SUCCESS');
  assert.deepEqual(getEcs(world).api.describeTaskSets({ service: 'web' })['taskSets'], []);
});

test('a task set stays PRIMARY after the PrimaryTaskSet resource is deleted', () => {
  const world = externalWorld();
  const { Id: id } = assertSuccess(createProviderDriver(taskSets(world), TASK_SET).last('create'));
  const facts = assertDefined(REGISTRY.facts('AWS::ECS::PrimaryTaskSet'), 'the type is known');
  const subject = { facts, provider: createPrimaryTaskSetProvider(getEcs(world)) };
  const { last, provider, request } = createProviderDriver(subject, {
    ...WEB_SERVICE,
    TaskSetId: id ?? '',
  });
  const previous = assertSuccess(last('create'));
  assert.deepEqual(provider.list(), ['default|web']);
  assert.deepEqual(provider.read(request({ previous })), { status: 'SUCCESS', model: previous });
  assert.equal(last('delete', { previous }).status, 'SUCCESS');
  const [set] = getEcs(world).api.describeTaskSets({ service: 'web' })['taskSets'] as JsonObject[];
  assert.equal(set?.['status'], 'PRIMARY');
});

test('a missing task set cannot become primary', () => {
  const facts = assertDefined(REGISTRY.facts('AWS::ECS::PrimaryTaskSet'), 'the type is known');
  const subject = { facts, provider: createPrimaryTaskSetProvider(getEcs(externalWorld())) };
  const { last } = createProviderDriver(subject, { ...WEB_SERVICE, TaskSetId: 'ecs-svc/1' });
  assert.equal(errorCode(last('create')), 'NotFound');
});
