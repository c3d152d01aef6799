/** How the handler of AWS::ECS::Service makes updates. The sources are in the rules' rows. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { JsonObject } from '../../../src/base/common/index.ts';
import { createWorkspace } from '../../../src/deploy/workspace/workspace.ts';
import { runDeploy } from '../../../src/features/stacks/deploy.ts';
import { createTempDir } from '../../support/command.ts';
import { assertMembers, openServiceAccount } from '../../support/service-account.ts';

const ELB = 'arn:aws:elasticloadbalancing:us-east-1:000000000000';
const BALANCERS = [
  {
    TargetGroupArn: `${ELB}:targetgroup/web/0123456789abcdef`,
    ContainerName: 'app',
    ContainerPort: 80,
  },
];
const CODE_DEPLOY = { DeploymentController: { Type: 'CODE_DEPLOY' }, LoadBalancers: BALANCERS };
const SPREAD = { PlacementStrategies: [{ Type: 'spread', Field: 'instanceId' }] };
const TO_FARGATE = { CapacityProviderStrategy: [{ CapacityProvider: 'FARGATE', Weight: 1 }] };
const toAlarms = (Enable: boolean) => ({
  DeploymentConfiguration: {
    Alarms: { AlarmNames: Enable ? ['errors'] : [], Enable, Rollback: false },
  },
});

function toTemplate(service: JsonObject, container = 'app') {
  const Task = {
    Family: 'api',
    NetworkMode: 'awsvpc',
    Cpu: '256',
    Memory: '512',
    ContainerDefinitions: [
      { Name: container, Image: 'web:1', PortMappings: [{ ContainerPort: 80 }] },
    ],
  };
  const Service = {
    Cluster: 'shop',
    ServiceName: 'web',
    TaskDefinition: { Ref: 'Task' },
    NetworkConfiguration: { AwsvpcConfiguration: { Subnets: ['subnet-0a1b2c3d'] } },
    DesiredCount: 0,
    ...service,
  };
  return {
    Resources: {
      Task: { Type: 'AWS::ECS::TaskDefinition', Properties: Task },
      Service: { Type: 'AWS::ECS::Service', Properties: Service },
    },
  };
}

/** Deploys the templates in turn, and returns the last result as text. */
async function deployAll(t: TestContext, ...templates: object[]) {
  const [workspace, target] = [createWorkspace(), join(createTempDir(t), 'app.json')];
  let result = '';
  for (const template of templates) {
    writeFileSync(target, JSON.stringify(template));
    result = JSON.stringify(await runDeploy(workspace, { target, stackName: 'app' }));
  }
  return result;
}

const UPDATES: [title: string, before: JsonObject, after: JsonObject, refusal?: RegExp][] = [
  [
    '1.56 a move to CodeDeploy cannot also name the task definition by family',
    { LoadBalancers: BALANCERS },
    { ...CODE_DEPLOY, TaskDefinition: 'api' },
    /Unable to update task definition on services with a CODE_DEPLOY/,
  ],
  ['1.56 a move to CodeDeploy alone succeeds', { LoadBalancers: BALANCERS }, CODE_DEPLOY],
  [
    '1.56 a CodeDeploy service that names a family can change its count',
    { ...CODE_DEPLOY, TaskDefinition: 'web' },
    { ...CODE_DEPLOY, TaskDefinition: 'web', DesiredCount: 1, LaunchType: 'FARGATE' },
  ],
  [
    '2.31 a CodeDeploy service cannot lose its load balancer port',
    CODE_DEPLOY,
    { ...CODE_DEPLOY, LoadBalancers: [{ ...BALANCERS[0], ContainerPort: 81 }] },
    /Unable to update load balancers on services with a CODE_DEPLOY/,
  ],
  [
    '2.35 an omitted placement strategy blocks a move to Fargate',
    { LaunchType: 'EC2', ...SPREAD },
    TO_FARGATE,
    /Placement strategies are not supported with FARGATE/,
  ],
  [
    '2.35 an empty placement strategy allows a move to Fargate',
    { LaunchType: 'EC2', ...SPREAD },
    { ...TO_FARGATE, PlacementStrategies: [] },
  ],
];

for (const [title, before, after, refusal] of UPDATES) {
  test(title, async () => {
    const { createStack, updateStack } = await openServiceAccount();
    const launch = 'CapacityProviderStrategy' in after ? {} : { LaunchType: 'FARGATE' };
    assert.equal((await createStack(toTemplate({ ...launch, ...before }))).reason, '');
    const { status, reason } = await updateStack(toTemplate({ ...launch, ...after }));
    assert.match(reason, refusal ?? /^$/);
    assert.equal(status, refusal ? 'UPDATE_ROLLBACK_COMPLETE' : 'UPDATE_COMPLETE');
  });
}

test('1.50 a CodeDeploy service cannot be created with disabled alarms', async () => {
  const { createStack } = await openServiceAccount();
  const { reason } = await createStack(toTemplate({ ...CODE_DEPLOY, ...toAlarms(false) }));
  assert.match(reason, /Alarm based rollback feature is only supported with ECS deployment/);
});

test('2.30 an empty list that replaces nothing starts no deployment', async () => {
  const { createStack, updateStack, listDeployments } = await openServiceAccount();
  await createStack(toTemplate({}));
  await updateStack(toTemplate({ LoadBalancers: [], ServiceRegistries: [] }));
  assert.equal((await listDeployments()).length, 1);
});

test('2.34 a template resets the circuit breaker settings that it drops, and the API keeps them', async () => {
  const { createStack, updateStack, update, describe } = await openServiceAccount();
  const withBreaker = (more: JsonObject) => {
    const DeploymentCircuitBreaker = { Enable: true, Rollback: false, ...more };
    return toTemplate({ DeploymentConfiguration: { DeploymentCircuitBreaker } });
  };
  const read = async () => (await describe()).deploymentConfiguration.deploymentCircuitBreaker;
  await createStack(withBreaker({ ResetOnHealthyTask: false }));
  const deploymentCircuitBreaker = { enable: true, rollback: true };
  await update({ deploymentConfiguration: { deploymentCircuitBreaker } });
  assertMembers(await read(), { rollback: true, resetOnHealthyTask: false });
  await updateStack(withBreaker({}));
  assertMembers(await read(), { rollback: false, resetOnHealthyTask: true });
});

test('2.34 a dropped property that is in effect gets a warning', async (t) => {
  const before = toTemplate({
    LoadBalancers: BALANCERS,
    PlacementConstraints: [],
    ...toAlarms(true),
  });
  const result = await deployAll(t, before, toTemplate({}));
  const kept = new Set(result.match(/(?<=Service keeps its )\w+/g));
  assert.deepEqual([...kept].sort(), ['Alarms', 'LoadBalancers']);
  const explicit = toTemplate({ LoadBalancers: [], ...toAlarms(false) });
  assert.doesNotMatch(await deployAll(t, before, explicit), /PROPERTY-KEPT/);
});

test('2.34 an update that a kept load balancer fails is fixed with an empty list', async (t) => {
  const result = await deployAll(
    t,
    toTemplate({ LoadBalancers: BALANCERS }),
    toTemplate({}, 'worker'),
  );
  assert.match(result, /UPDATE_ROLLBACK_COMPLETE/);
  assert.match(result, /To remove it, set LoadBalancers to \[\]/);
  assert.match(result, /Set LoadBalancers to an empty list/);
});
