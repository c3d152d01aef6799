import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../../../../src/base/common/index.ts';
import type { World } from '../../../../../src/runtime/world/index.ts';
import {
  advanceTime,
  catchEcsError,
  createEcsWorld,
  createWeb,
  getEcs,
  getServiceState,
  listServiceTasks,
  register,
  update,
} from '../../../../support/ecs-world.ts';

const GROUP = 'arn:aws:elasticloadbalancing:us-east-1:000000000000:targetgroup/web/0a1b';
const LOAD_BALANCERS = [{ targetGroupArn: GROUP, containerName: 'app', containerPort: 80 }];

type Controller = 'ECS' | 'CODE_DEPLOY' | 'EXTERNAL';

function withController(controller: Controller) {
  return { deploymentController: { type: controller } };
}

/** Creates a steady one-task service with the given deployment controller. */
function createSteadyService(controller: Controller) {
  const world = createEcsWorld();
  const app = { name: 'app', image: 'web:1', portMappings: [{ containerPort: 80 }] };
  register(world, 'web:1', { containerDefinitions: [app] });
  const isExternal = controller === 'EXTERNAL';
  const service = isExternal
    ? getEcs(world).createService({
        serviceName: 'web',
        desiredCount: 1,
        ...withController(controller),
      }).service
    : createWeb(world, { loadBalancers: LOAD_BALANCERS, ...withController(controller) });
  if (isExternal) setPrimaryTaskSet(world, addTaskSet(world));
  advanceTime(world, 300_000);
  assert.equal(getServiceState(world, service).steady, true);
  return { world, service };
}

function addTaskSet(world: World): string {
  const { taskSet } = getEcs(world).api.createTaskSet({
    service: 'web',
    taskDefinition: 'web:1',
    launchType: 'FARGATE',
    networkConfiguration: { awsvpcConfiguration: { subnets: ['subnet-0aa1'] } },
    scale: { unit: 'PERCENT', value: 100 },
  });
  return String((taskSet as JsonObject)['id']);
}

function setPrimaryTaskSet(world: World, primaryTaskSet: string): void {
  getEcs(world).api.updateServicePrimaryTaskSet({ service: 'web', primaryTaskSet });
}

const changes: readonly [from: Controller, to: Controller][] = [
  ['ECS', 'CODE_DEPLOY'],
  ['ECS', 'EXTERNAL'],
  ['CODE_DEPLOY', 'ECS'],
  ['CODE_DEPLOY', 'EXTERNAL'],
  ['EXTERNAL', 'ECS'],
];
for (const [from, to] of changes) {
  test(`8.13: changing the controller from ${from} to ${to} keeps the running tasks`, () => {
    const { world, service } = createSteadyService(from);
    const [task] = listServiceTasks(world, service);
    const rollout = getEcs(world).updateService({ service, ...withController(to) });
    assert.equal(getEcs(world).getRolloutStatus(rollout).state, 'steady');
    advanceTime(world, 300_000);
    assert.deepEqual(
      listServiceTasks(world, service).map(({ id }) => id),
      [task?.id],
    );
    const described = getEcs(world).api.describeServices({ services: ['web'] });
    const [web] = described['services'] as JsonObject[];
    assert.deepEqual(web?.['deploymentController'], { type: to });
    const lists = [web?.['deployments'], web?.['taskSets']].map((list) =>
      Array.isArray(list) ? list.length : 0,
    );
    assert.deepEqual(lists, to === 'ECS' ? [1, 0] : [0, 1]);
  });
}

test('8.13: the deployment after a controller change uses the new controller', () => {
  const { world, service } = createSteadyService('CODE_DEPLOY');
  const configuration = { strategy: 'BLUE_GREEN', bakeTimeInMinutes: 0 };
  const loadBalancer = {
    ...LOAD_BALANCERS[0],
    advancedConfiguration: { alternateTargetGroupArn: GROUP },
  };
  update(world, service, {
    ...withController('ECS'),
    deploymentConfiguration: configuration,
    loadBalancers: [loadBalancer],
  });
  advanceTime(world, 600_000);
  register(world, 'web:2', {
    containerDefinitions: [{ name: 'app', image: 'web:2', portMappings: [{ containerPort: 80 }] }],
  });
  update(world, service, { taskDefinition: 'web:2' });
  advanceTime(world, 600_000);
  const { deployments, serviceDeployments } = getServiceState(world, service);
  assert.deepEqual(
    deployments.map(({ rolloutState, revision }) => [rolloutState, revision.taskDefinition.at(-1)]),
    [['COMPLETED', '2']],
  );
  assert.deepEqual(
    serviceDeployments.map(({ status }) => status),
    ['SUCCESSFUL', 'SUCCESSFUL'],
  );
});

test('1.54: the controller cannot be changed while the service has multiple task sets', () => {
  const { world, service } = createSteadyService('EXTERNAL');
  addTaskSet(world);
  assert.equal(
    catchEcsError(() => update(world, service, withController('ECS'))),
    'InvalidParameterException: Updating the deployment controller is not supported when there are multiple tasksets in the service. Please ensure your service has only one taskset and try again.',
  );
});

test('1.55: the controller cannot be changed without a PRIMARY task set', () => {
  const world = createEcsWorld();
  const request = { serviceName: 'web', desiredCount: 1, ...withController('EXTERNAL') };
  const { service } = getEcs(world).createService(request);
  assert.equal(
    catchEcsError(() => update(world, service, withController('ECS'))),
    'InvalidParameterException: Updating the deployment controller requires a primary taskset in the service. Please ensure your service has a primary taskset and try again.',
  );
});
