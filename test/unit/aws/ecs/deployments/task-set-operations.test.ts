import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  computeDesiredCount,
  type TaskSet,
} from '../../../../../src/aws/ecs/deployments/task-set.ts';
import { extractName, type JsonObject } from '../../../../../src/base/common/index.ts';
import type { World } from '../../../../../src/runtime/world/index.ts';
import {
  advanceTime,
  createEcsWorld,
  createWeb,
  getEcs,
  getEcsState,
  getServiceState,
  type Images,
  listEventTexts,
  listServiceTasks,
  putAttachedTargetGroup,
  register,
  update,
  webRequest,
} from '../../../../support/ecs-world.ts';
import { createSession, deployText } from '../../../../support/world.ts';

const FARGATE = {
  launchType: 'FARGATE',
  networkConfiguration: { awsvpcConfiguration: { subnets: ['subnet-0aa1'] } },
};

function createExternalService(desiredCount: number, images: Images = {}) {
  const world = createEcsWorld(images);
  register(world, 'web:1');
  register(world, 'web:2');
  const { service } = getEcs(world).createService({
    serviceName: 'web',
    desiredCount,
    deploymentController: { type: 'EXTERNAL' },
  });
  return { world, service };
}

function createCodeDeployService() {
  const world = createEcsWorld();
  const containerDefinitions = [
    { name: 'app', image: 'web:1', portMappings: [{ containerPort: 80 }] },
  ];
  register(world, 'web:1', { containerDefinitions });
  putAttachedTargetGroup(world, 'arn:one', {
    HealthCheckIntervalSeconds: 5,
    HealthyThresholdCount: 2,
  });
  const loadBalancers = [{ targetGroupArn: 'arn:one', containerName: 'app', containerPort: 80 }];
  const deploymentController = { type: 'CODE_DEPLOY' };
  const service = createWeb(world, { loadBalancers, deploymentController });
  return { world, service };
}

function addTaskSet(world: World, value: number, more: JsonObject = {}): string {
  const scale = { unit: 'PERCENT', value };
  const request = { service: 'web', taskDefinition: 'web:1', ...FARGATE, scale, ...more };
  const { taskSet } = getEcs(world).api.createTaskSet(request);
  return String((taskSet as JsonObject)['id']);
}

function describeTaskSets(world: World): readonly JsonObject[] {
  return getEcs(world).api.describeTaskSets({ service: 'web' })['taskSets'] as JsonObject[];
}

/** `ACTIVE STEADY_STATE web:1 2/2` (running of computed), newest first. */
function summarizeTaskSets(world: World): readonly string[] {
  return describeTaskSets(world).map((set) => {
    const { status, stabilityStatus, runningCount, computedDesiredCount: desired } = set;
    const definition = extractName(String(set['taskDefinition']));
    return `${status} ${stabilityStatus} ${definition} ${runningCount}/${desired}`;
  });
}

const shares: readonly [desired: number, percent: number, computed: number][] = [
  [10, 0, 0],
  [10, 5, 1],
  [10, 50, 5],
  [3, 50, 2],
  [3, 100, 3],
  [100, 7, 7], // 100 · 0.07 is more than 7 in floating point
  [0, 100, 0],
];
for (const [desiredCount, scalePercent, computed] of shares) {
  test(`3.14: ${scalePercent}% of ${desiredCount} gives a computedDesiredCount of ${computed}`, () => {
    const set = { status: 'ACTIVE', taskSet: { scalePercent } } as unknown as TaskSet;
    assert.equal(computeDesiredCount({ desiredCount }, set), computed);
  });
}

test('2.1: an EXTERNAL service has no task set until CreateTaskSet, and runs nothing', () => {
  const { world, service } = createExternalService(2);
  advanceTime(world, 60_000);
  assert.deepEqual(summarizeTaskSets(world), []);
  assert.deepEqual(listEventTexts(world, service), []);
});

test('8.33: a task set is STABILIZING until its tasks are healthy, then STEADY_STATE', () => {
  const { world } = createExternalService(3);
  addTaskSet(world, 50);
  assert.deepEqual(summarizeTaskSets(world), ['ACTIVE STABILIZING web:1 0/2']);
  advanceTime(world, 2_999);
  assert.deepEqual(summarizeTaskSets(world), ['ACTIVE STABILIZING web:1 2/2']);
  advanceTime(world, 1);
  assert.deepEqual(summarizeTaskSets(world), ['ACTIVE STEADY_STATE web:1 2/2']);
});

test('CreateTaskSet returns the task set, with a default scale of 0', () => {
  const { world } = createExternalService(2);
  const request = { service: 'web', taskDefinition: 'web:1', ...FARGATE, externalId: 'blue' };
  const { taskSet } = getEcs(world).api.createTaskSet(request);
  const { id, ...set } = taskSet as JsonObject;
  assert.match(String(id), /^ecs-svc\/\d{19}$/);
  assert.deepEqual(set, {
    taskSetArn: `arn:aws:ecs:us-east-1:000000000000:task-set/default/web/${id}`,
    serviceArn: 'arn:aws:ecs:us-east-1:000000000000:service/default/web',
    clusterArn: 'arn:aws:ecs:us-east-1:000000000000:cluster/default',
    externalId: 'blue',
    status: 'ACTIVE',
    taskDefinition: 'arn:aws:ecs:us-east-1:000000000000:task-definition/web:1',
    computedDesiredCount: 0,
    pendingCount: 0,
    runningCount: 0,
    createdAt: 946_684_800,
    updatedAt: 946_684_800,
    ...FARGATE,
    loadBalancers: [],
    serviceRegistries: [],
    scale: { value: 0, unit: 'PERCENT' },
    stabilityStatus: 'STABILIZING',
    stabilityStatusAt: 946_684_800,
  });
});

test('3.14: each task set keeps its percentage when the desired count changes', () => {
  const { world, service } = createExternalService(4);
  addTaskSet(world, 100);
  addTaskSet(world, 25, { taskDefinition: 'web:2' });
  advanceTime(world, 10_000);
  assert.deepEqual(summarizeTaskSets(world), [
    'ACTIVE STEADY_STATE web:2 1/1',
    'ACTIVE STEADY_STATE web:1 4/4',
  ]);
  update(world, service, { desiredCount: 8 });
  advanceTime(world, 10_000);
  assert.deepEqual(summarizeTaskSets(world), [
    'ACTIVE STEADY_STATE web:2 2/2',
    'ACTIVE STEADY_STATE web:1 8/8',
  ]);
});

test("2.32: updating an EXTERNAL service's desired count scales its PRIMARY task set", () => {
  const { world, service } = createExternalService(1);
  const primaryTaskSet = addTaskSet(world, 100);
  getEcs(world).api.updateServicePrimaryTaskSet({ service, primaryTaskSet });
  advanceTime(world, 10_000);
  const rollout = getEcs(world).updateService({ service, desiredCount: 3 });
  assert.equal(getEcs(world).getRolloutStatus(rollout).state, 'in-progress');
  advanceTime(world, 10_000);
  assert.equal(getEcs(world).getRolloutStatus(rollout).state, 'steady');
  assert.deepEqual(summarizeTaskSets(world), ['PRIMARY STEADY_STATE web:1 3/3']);
  assert.equal(getServiceState(world, service).request['taskDefinition'], undefined);
});

test('UpdateTaskSet scales a task set, and a scale of 0 does not remove it', () => {
  const { world, service } = createExternalService(4);
  const taskSet = addTaskSet(world, 100);
  advanceTime(world, 10_000);
  for (const [value, count] of [
    [50, 2],
    [0, 0],
    [75, 3],
  ]) {
    getEcs(world).api.updateTaskSet({ service, taskSet, scale: { value: value ?? 0 } });
    advanceTime(world, 10_000);
    assert.deepEqual(summarizeTaskSets(world), [`ACTIVE STEADY_STATE web:1 ${count}/${count}`]);
  }
});

test('UpdateServicePrimaryTaskSet makes one PRIMARY, and the other ACTIVE', () => {
  const { world, service } = createExternalService(2);
  const blue = addTaskSet(world, 100);
  const green = addTaskSet(world, 100, { taskDefinition: 'web:2' });
  getEcs(world).api.updateServicePrimaryTaskSet({ service, primaryTaskSet: blue });
  advanceTime(world, 10_000);
  getEcs(world).api.updateServicePrimaryTaskSet({ service, primaryTaskSet: green });
  advanceTime(world, 10_000);
  assert.deepEqual(summarizeTaskSets(world), [
    'PRIMARY STEADY_STATE web:2 2/2',
    'ACTIVE STEADY_STATE web:1 2/2',
  ]);
});

test('DeleteTaskSet needs no force, and the task set drains before it is removed', () => {
  const { world, service } = createExternalService(2);
  const taskSet = addTaskSet(world, 100);
  advanceTime(world, 10_000);
  getEcs(world).api.deleteTaskSet({ service, taskSet });
  assert.deepEqual(summarizeTaskSets(world), ['DRAINING STEADY_STATE web:1 2/0']);
  advanceTime(world, 1_000);
  assert.deepEqual(summarizeTaskSets(world), []);
  assert.equal(listServiceTasks(world, service).length, 0);
});

test('8.34: a task set replaces failed tasks with backoff and has no circuit breaker', () => {
  const { world, service } = createExternalService(1, {
    'web:1': { exits: { afterMs: 1_000, code: 1 } },
  });
  addTaskSet(world, 100);
  advanceTime(world, 120_000);
  const starts = listEventTexts(world, service).filter((text) => text.includes('has started'));
  assert.deepEqual(
    starts.map((text) => Number(text.split(' ')[0])),
    [0, 1.5, 3.5, 6.5, 11.5, 20.5, 37.5, 68.5, 99.5],
  );
  assert.deepEqual(summarizeTaskSets(world), ['ACTIVE STABILIZING web:1 0/1']);
  assert(listEventTexts(world, service).length > 0);
  assert(listEventTexts(world, service).every((text) => !text.includes('deployment failed')));
});

test('a failing task set does not block another one', () => {
  const { world } = createExternalService(1, { 'web:2': { pull: ['not-found'] } });
  addTaskSet(world, 100, { taskDefinition: 'web:2' });
  addTaskSet(world, 100);
  advanceTime(world, 30_000);
  assert.deepEqual(summarizeTaskSets(world), [
    'ACTIVE STEADY_STATE web:1 1/1',
    'ACTIVE STABILIZING web:2 0/1',
  ]);
});

test('2.1, 2.6, 8.14: a CODE_DEPLOY service has one PRIMARY task set and is steady when its counts match', () => {
  const { world, service } = createCodeDeployService();
  const rollout = getEcs(world).getCurrentRollout(service);
  assert(rollout !== undefined);
  assert.equal(getEcs(world).getRolloutStatus(rollout).state, 'in-progress');
  advanceTime(world, 60_000);
  assert.deepEqual(summarizeTaskSets(world), ['PRIMARY STEADY_STATE web:1 1/1']);
  assert.equal(getEcs(world).getRolloutStatus(rollout).state, 'steady');
  assert.deepEqual(getEcs(world).describeService(service)?.deployments, []);
  assert.deepEqual(getServiceState(world, service).serviceDeployments, []);
});

const network = { awsvpcConfiguration: { subnets: ['subnet-0bb2'] } };
const rejectedUpdates: readonly [rule: string, request: JsonObject, message: RegExp][] = [
  ['1.56', { taskDefinition: 'web:2' }, /^Unable to update task definition on services with a/],
  ['1.57', { networkConfiguration: network }, /^Unable to update network parameters on services/],
  ['1.58', { forceNewDeployment: true }, /^Cannot force a new deployment on services with a/],
];
for (const [rule, request, message] of rejectedUpdates) {
  test(`${rule}: a CODE_DEPLOY service rejects an update of ${Object.keys(request)}`, () => {
    const { world, service } = createCodeDeployService();
    register(world, 'web:2');
    assert.throws(() => update(world, service, request), { message });
    assert.equal(describeTaskSets(world).length, 1);
  });
}

test('2.31: a CODE_DEPLOY service accepts a new desired count along with unchanged settings', () => {
  const { world, service } = createCodeDeployService();
  const { taskDefinition, networkConfiguration } = webRequest();
  const same = { taskDefinition: `${taskDefinition}:1`, networkConfiguration };
  update(world, service, { desiredCount: 2, ...(same as JsonObject) });
  advanceTime(world, 60_000);
  assert.deepEqual(summarizeTaskSets(world), ['PRIMARY STEADY_STATE web:1 2/2']);
});

test('5.24: the unhealthy target event of a task set includes the task set ID', () => {
  const world = createEcsWorld({ 'web:1': { listens: { port: 81, afterMs: 0 } } });
  const containerDefinitions = [
    { name: 'app', image: 'web:1', portMappings: [{ containerPort: 80 }] },
  ];
  register(world, 'web:1', { containerDefinitions });
  putAttachedTargetGroup(world, 'arn:one', {
    HealthCheckIntervalSeconds: 5,
    UnhealthyThresholdCount: 2,
  });
  const { service } = getEcs(world).createService({
    serviceName: 'web',
    desiredCount: 1,
    deploymentController: { type: 'EXTERNAL' },
  });
  const loadBalancers = [{ targetGroupArn: 'arn:one', containerName: 'app', containerPort: 80 }];
  addTaskSet(world, 100, { loadBalancers });
  advanceTime(world, 60_000);
  const event = listEventTexts(world, service).find((text) => text.includes('is unhealthy in'));
  assert.match(event ?? 'nothing', /\(service web, taskSet ecs-svc\/#\) \(task\) \(port 80\) is /);
});

test('task set operations reject unknown resources, an invalid scale and the ECS controller', () => {
  const { world, service } = createExternalService(1);
  const ecs = getEcs(world);
  const unknown = { code: 'TaskSetNotFoundException' };
  assert.throws(() => ecs.api.updateTaskSet({ service, taskSet: 'ecs-svc/1', scale: {} }), unknown);
  assert.throws(() => ecs.api.deleteTaskSet({ service, taskSet: 'ecs-svc/1' }), unknown);
  assert.throws(() => ecs.api.createTaskSet({ service: 'nobody' }), {
    code: 'ServiceNotFoundException',
  });
  assert.throws(() => addTaskSet(world, 101), /can not be greater than 100/);
  assert.deepEqual(ecs.api.describeTaskSets({ service, taskSets: ['ecs-svc/1'] }), {
    taskSets: [],
    failures: [{ arn: 'ecs-svc/1', reason: 'MISSING' }],
  });
  const other = createEcsWorld();
  register(other, 'web:1');
  createWeb(other);
  assert.throws(() => addTaskSet(other, 100), { code: 'InvalidParameterException' });
});

test('CreateTaskSet with the same client token returns the same task set', () => {
  const { world } = createExternalService(1);
  const one = addTaskSet(world, 100, { clientToken: 'a' });
  assert.equal(addTaskSet(world, 100, { clientToken: 'a' }), one);
  assert.notEqual(addTaskSet(world, 100, { clientToken: 'b' }), one);
});

test('deleting a service deletes its task sets', () => {
  const { world, service } = createExternalService(2);
  addTaskSet(world, 100);
  advanceTime(world, 10_000);
  getEcs(world).deleteService({ service, force: true });
  advanceTime(world, 10_000);
  assert.equal(getEcs(world).isGone(service), true);
  assert.equal(Object.keys(getEcsState(world).tasks).length, 0);
});

test('task set state is serializable, and a copy continues identically', () => {
  const { world } = createExternalService(3, { 'web:1': { exits: { afterMs: 7_000, code: 1 } } });
  addTaskSet(world, 50);
  advanceTime(world, 20_000);
  assert.deepEqual(JSON.parse(JSON.stringify(getEcsState(world))), getEcsState(world));
  const copy = structuredClone(world);
  for (const one of [world, copy]) advanceTime(one, 60_000);
  assert.equal(JSON.stringify(copy), JSON.stringify(world));
});

const TEMPLATE = `
Resources:
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      RequiresCompatibilities: [FARGATE]
      NetworkMode: awsvpc
      Cpu: '256'
      Memory: '512'
      ContainerDefinitions: [{ Name: app, Image: 'web:1' }]
  Web:
    Type: AWS::ECS::Service
    Properties: { DeploymentController: { Type: EXTERNAL } }
  Blue:
    Type: AWS::ECS::TaskSet
    Properties:
      Cluster: default
      Service: !Ref Web
      TaskDefinition: !Ref Task
      LaunchType: FARGATE
      Scale: { Unit: PERCENT, Value: 100 }
      NetworkConfiguration: { AwsVpcConfiguration: { Subnets: [subnet-0aa1] } }
`;

test("failed tasks of a task set appear in the findings and in the result's services", async () => {
  const scenario = `images: { 'web:1': { exits: { after: 2s, code: 9 }, output: 'no database' } }`;
  const { result, findings } = await deployText(createSession(), TEMPLATE, { scenario });
  const [finding] = findings;
  assert.deepEqual([finding?.code, finding?.logicalId], ['CONTAINER-EXITED', 'Task']);
  const evidence = finding?.evidence.map(({ text }) => text).join('\n') ?? '';
  assert.match(finding?.title ?? '', /Container app stops with exit code 9 after/);
  assert.match(evidence, /no database/);
  assert(result.services.some(({ tasks }) => tasks.some(({ stopCode }) => stopCode !== null)));
});
