import assert from 'node:assert/strict';
import { test } from 'node:test';
import { removeResource } from '../../../../../src/aws/resources/index.ts';
import type { JsonObject } from '../../../../../src/base/common/index.ts';
import type { World } from '../../../../../src/runtime/world/index.ts';
import {
  advanceTime,
  catchEcsError,
  createEcsWorld,
  createWeb,
  getEcs,
  getTestAccount,
  type Images,
  listEventTexts,
  listServiceTasks,
  putAttachedTargetGroup,
  putListener,
  putTargetGroup,
  register,
  setReachability,
  update,
} from '../../../../support/ecs-world.ts';

const GROUP = 'arn:aws:elasticloadbalancing:us-east-1:000000000000:targetgroup/web/0a1b';
const OTHER = GROUP.replace('/web/', '/other/');
const notAttachedError = (arn: string) =>
  `InvalidParameterException: The target group with targetGroupArn ${arn} does not have an associated load balancer.`;

function withTargetGroup(targetGroupArn: string): JsonObject {
  return { loadBalancers: [{ targetGroupArn, containerName: 'app', containerPort: 80 }] };
}

function worldWith(image: Images[string] = {}, more: JsonObject = {}): World {
  const world = createEcsWorld({ 'web:1': image });
  const app = { name: 'app', image: 'web:1', portMappings: [{ containerPort: 80, hostPort: 80 }] };
  register(world, 'web:1', { containerDefinitions: [app], ...more });
  return world;
}

test('1.33: CreateService fails until a listener forwards to the target group', () => {
  const world = worldWith();
  putTargetGroup(world, GROUP);
  assert.equal(
    catchEcsError(() => createWeb(world, withTargetGroup(GROUP))),
    notAttachedError(GROUP),
  );
  assert.deepEqual(getEcs(world).listServices(), [], 'a rejected request creates nothing');
  putListener(world, GROUP);
  assert.equal(
    catchEcsError(() => createWeb(world, withTargetGroup(GROUP))),
    'ok',
  );
});

test('1.33: a target group outside the template is assumed to have a load balancer', () => {
  const world = worldWith();
  createWeb(world, withTargetGroup(GROUP));
  const messages = world.record.entries.flatMap((one) =>
    one.type === 'assumption' ? one.text : [],
  );
  assert(messages.includes('Target group web has a load balancer (defined outside the template)'));
});

test('1.33: UpdateService checks only the target groups that are new to the service', () => {
  const world = worldWith();
  putAttachedTargetGroup(world, GROUP, {});
  putTargetGroup(world, OTHER);
  const service = createWeb(world, withTargetGroup(GROUP));
  removeResource(
    getTestAccount(world).other,
    'AWS::ElasticLoadBalancingV2::Listener',
    `arn:listener/${GROUP}`,
  );
  assert.equal(
    catchEcsError(() => update(world, service, { ...withTargetGroup(GROUP), desiredCount: 2 })),
    'ok',
  );
  assert.equal(
    catchEcsError(() => update(world, service, withTargetGroup(OTHER))),
    notAttachedError(OTHER),
  );
});

test('a task set can stabilize before a listener forwards to its target group', () => {
  const world = worldWith();
  putTargetGroup(world, GROUP);
  const deploymentController = { type: 'EXTERNAL' };
  getEcs(world).createService({ serviceName: 'web', desiredCount: 1, deploymentController });
  getEcs(world).api.createTaskSet({
    service: 'web',
    taskDefinition: 'web',
    launchType: 'FARGATE',
    ...withTargetGroup(GROUP),
    networkConfiguration: { awsvpcConfiguration: { subnets: ['subnet-0aa1'] } },
    scale: { unit: 'PERCENT', value: 100 },
  });
  advanceTime(world, 60_000);
  const { taskSets } = getEcs(world).api.describeTaskSets({ service: 'web' });
  assert.equal((taskSets as JsonObject[])[0]?.['stabilityStatus'], 'STEADY_STATE');
});

test('a container of a task definition outside the template passes target health checks', () => {
  const world = createEcsWorld();
  const service = createWeb(world, { ...withTargetGroup(GROUP), taskDefinition: 'elsewhere' });
  advanceTime(world, 150_000);
  assert.equal(listServiceTasks(world, service)[0]?.phase, 'counting');
});

test('5.52: a target that its load balancer cannot reach is unhealthy with "Request timed out"', () => {
  const world = worldWith();
  putAttachedTargetGroup(world, GROUP, { HealthCheckIntervalSeconds: 10 });
  setReachability(world, () => false);
  const service = createWeb(world, withTargetGroup(GROUP));
  advanceTime(world, 20_000);
  const messages = listEventTexts(world, service).find((text) => text.includes('is unhealthy in'));
  assert.match(messages ?? 'nothing', /^20 .* due to \(reason Request timed out\)\.$/);
});

test('5.5, 5.6, 5.25, 6.54: a Classic Load Balancer checks the instance port and has its own event messages', () => {
  const world = worldWith(
    { listens: { port: 8080, afterMs: 0 } },
    { requiresCompatibilities: ['EC2'], networkMode: 'bridge' },
  );
  const loadBalancers = [{ loadBalancerName: 'old', containerName: 'app', containerPort: 80 }];
  const service = getEcs(world).createService({
    serviceName: 'web',
    taskDefinition: 'web',
    launchType: 'EC2',
    desiredCount: 1,
    loadBalancers,
  }).service;
  advanceTime(world, 60_000);
  const [task] = listServiceTasks(world, service);
  assert.equal(task?.phase === 'counting', false);
  const messages = listEventTexts(world, service);
  assert.deepEqual(messages.slice(1, 5), [
    '0 (service web) registered 1 instances in (elb old)',
    '60 (service web) (task) is unhealthy in (elb old) due to (reason Instance has failed at least the UnhealthyThreshold number of health checks consecutively.)',
    '60 (service web) has stopped 1 running tasks: (task).',
    '60 (service web) deregistered 1 instances in (elb old)',
  ]);
});

const side = { name: 'side', image: 'side:1', portMappings: [{ containerPort: 9000 }] };

test('a health check on another port goes to the container that maps that port', () => {
  for (const [sidecarPort, phase] of [
    [9000, 'counting'],
    [9001, 'running'],
  ] as const) {
    const world = createEcsWorld({
      'web:1': { listens: { port: 80, afterMs: 0 } },
      'side:1': { listens: { port: sidecarPort, afterMs: 0 } },
    });
    const app = { name: 'app', image: 'web:1', portMappings: [{ containerPort: 80 }] };
    register(world, 'web:1', { containerDefinitions: [app, side] });
    putAttachedTargetGroup(world, GROUP, {
      HealthCheckPort: '9000',
      HealthCheckIntervalSeconds: 10,
      HealthyThresholdCount: 2,
      UnhealthyThresholdCount: 10,
    });
    const service = createWeb(world, withTargetGroup(GROUP));
    advanceTime(world, 50_000);
    assert.equal(
      listServiceTasks(world, service)[0]?.phase,
      phase,
      `side listens at ${sidecarPort}`,
    );
  }
});
