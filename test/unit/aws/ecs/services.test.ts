import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LOCAL_RULES, stepScheduler } from '../../../../src/aws/ecs/index.ts';
import type { JsonObject, ServiceArn } from '../../../../src/base/common/index.ts';
import type { World } from '../../../../src/runtime/world/index.ts';
import {
  advanceTime,
  catchEcsError,
  createEcsWorld,
  createWeb,
  getEcs,
  getEcsContext,
  getEcsState,
  getServiceState,
  listEventTexts,
  listServiceTasks,
  NO_TARGETS,
  register,
  update,
  webRequest,
} from '../../../support/ecs-world.ts';

function withWeb(more: JsonObject = {}): { world: World; service: ServiceArn } {
  const world = createEcsWorld();
  register(world, 'web:1');
  return { world, service: createWeb(world, more) };
}

test('1.1, 1.2: a new service is ACTIVE immediately, and its tasks are placed asynchronously', () => {
  const { world, service } = withWeb({ desiredCount: 2 });
  assert.equal(getServiceState(world, service).status, 'ACTIVE');
  assert.equal(listServiceTasks(world, service).length, 0);
  advanceTime(world, 0);
  assert.equal(listServiceTasks(world, service).length, 2);
});

test('1.1, 1.3: a deleted service is DRAINING and unlisted, but can be described', () => {
  const { world, service } = withWeb();
  advanceTime(world, 10_000);
  getEcs(world).deleteService({ service, force: true });
  assert.equal(getServiceState(world, service).status, 'DRAINING');
  assert.deepEqual(getEcs(world).listServices(), []);
  assert.equal(getEcs(world).describeService(service)?.runningCount, 1);
});

/** Runs one scheduler step with a runtime in which no task has finished stopping. */
function stepWithSlowRuntime(world: World): void {
  const runtime = {
    isOutcomeRepeatable: () => false,
    start: () => undefined,
    stop: () => undefined,
    isStillUp: () => true,
    observations: () => [],
  };
  stepScheduler({
    ...getEcsContext(world),
    runtime,
    targets: NO_TARGETS,
    getRules: () => LOCAL_RULES,
  });
}

test('1.1, 1.4: a deleted service is INACTIVE once all of its tasks are stopping', () => {
  const { world, service } = withWeb({ desiredCount: 2 });
  advanceTime(world, 10_000);
  getEcs(world).deleteService({ service, force: true });
  stepWithSlowRuntime(world);
  assert.deepEqual(
    listServiceTasks(world, service).map(({ phase }) => phase),
    ['stopping', 'stopping'],
  );
  assert.equal(getServiceState(world, service).status, 'INACTIVE');
  assert.equal(getEcs(world).describeService(service), undefined);
});

test('1.7: the name of an INACTIVE service can be reused while its last tasks stop', () => {
  const { world, service } = withWeb({ desiredCount: 2 });
  advanceTime(world, 10_000);
  getEcs(world).deleteService({ service, force: true });
  stepWithSlowRuntime(world);
  const again = createWeb(world, { desiredCount: 1 });
  assert.equal(again, service);
  const [task] = listServiceTasks(world, service);
  const because = { kind: 'asked-to-stop' } as const;
  const stopObservations = [
    { type: 'stopped', task: task?.id ?? assert.fail(), because, containers: [] },
  ] as const;
  const runtime = {
    isOutcomeRepeatable: () => false,
    start: () => undefined,
    stop: () => undefined,
    isStillUp: () => true,
    observations: () => stopObservations,
  };
  stepScheduler({
    ...getEcsContext(world),
    runtime,
    targets: NO_TARGETS,
    getRules: () => LOCAL_RULES,
  });
  assert.deepEqual(getServiceState(world, service).deployments[0]?.counts, {
    starting: 1,
    running: 0,
    counting: 0,
    unhealthy: 0,
    stopping: 0,
  });
});

test('1.8: describeService returns undefined for an unknown service', () => {
  const arn = 'arn:aws:ecs:us-east-1:000000000000:service/default/none' as ServiceArn;
  assert.equal(getEcs(createEcsWorld()).describeService(arn), undefined);
});

test('1.9: a service without a cluster is in `default`', () => {
  const { service } = withWeb();
  assert.match(service, /:service\/default\/web$/);
});

test('1.20: DeleteCluster throws ClusterNotFoundException for an unknown cluster', () => {
  const message = catchEcsError(() => getEcs(createEcsWorld()).deleteCluster('none'));
  assert.equal(message, 'ClusterNotFoundException: Cluster not found.');
});

test('a cluster with services or stopping tasks cannot be deleted', () => {
  const { world, service } = withWeb();
  advanceTime(world, 10_000);
  const remove = () => catchEcsError(() => getEcs(world).deleteCluster('default'));
  assert.match(remove(), /^ClusterContainsServicesException: /);
  getEcs(world).deleteService({ service, force: true });
  assert.match(remove(), /^ClusterContainsServicesException: /);
  stepWithSlowRuntime(world);
  assert.match(remove(), /^ClusterContainsTasksException: /);
});

test('an empty cluster can be deleted', () => {
  const world = createEcsWorld();
  getEcs(world).createCluster({ clusterName: 'main' });
  getEcs(world).deleteCluster('main');
  assert.equal(getEcs(world).describeCluster('main'), undefined);
});

test('1.21, 1.22: updating or deleting an unknown service fails, as does updating a DRAINING one', () => {
  const { world, service } = withWeb();
  const unknown = { service: 'none' };
  const notFound = 'ServiceNotFoundException: Service not found.';
  assert.equal(
    catchEcsError(() => getEcs(world).updateService(unknown)),
    notFound,
  );
  assert.equal(
    catchEcsError(() => getEcs(world).deleteService(unknown)),
    'ServiceNotFoundException: ',
  );
  getEcs(world).deleteService({ service, force: true });
  const notActive = 'ServiceNotActiveException: Service was not ACTIVE.';
  assert.equal(
    catchEcsError(() => update(world, service)),
    notActive,
  );
});

test('1.23, 1.24, 1.25: CreateService with an existing name depends on the client token and the service status', () => {
  const { world, service } = withWeb({ clientToken: 'a' });
  const create = (clientToken: string) =>
    catchEcsError(() => getEcs(world).createService({ ...webRequest(), clientToken }));
  assert.equal(create('a'), 'ok');
  assert.equal(Object.keys(getEcsState(world).services).length, 1);
  assert.equal(create('b'), 'InvalidParameterException: Creation of service was not idempotent.');
  getEcs(world).deleteService({ service, force: true });
  const draining = 'InvalidParameterException: Unable to Start a service that is still Draining.';
  assert.equal(create('b'), draining);
  advanceTime(world, 0);
  assert.equal(create('b'), 'ok');
});

test('1.6, 1.26: DeleteService requires a desired count of 0 or force', () => {
  const { world, service } = withWeb();
  const remove = (more: JsonObject) =>
    catchEcsError(() => getEcs(world).deleteService({ service, ...more }));
  const scaled =
    'InvalidParameterException: The service cannot be stopped while it is scaled above 0.';
  assert.equal(remove({}), scaled);
  update(world, service, { desiredCount: 0 });
  assert.equal(remove({}), 'ok');
});

const NETWORK = 'Network Configuration';
const requests: readonly {
  readonly rule: string;
  readonly definition?: JsonObject;
  readonly request?: JsonObject;
  readonly omit?: string;
  readonly message: string;
}[] = [
  {
    rule: 'no service name',
    request: { serviceName: '' },
    omit: 'serviceName',
    message: 'Service name cannot be empty.',
  },
  {
    rule: 'no task definition',
    omit: 'taskDefinition',
    message: 'TaskDefinition can not be blank.',
  },
  {
    rule: '1.27',
    omit: 'networkConfiguration',
    message: `${NETWORK} must be provided when networkMode 'awsvpc' is specified.`,
  },
  {
    rule: '1.28',
    request: { launchType: 'EC2' },
    definition: { networkMode: 'bridge', requiresCompatibilities: ['EC2'] },
    message: `${NETWORK} is not valid for the given networkMode of this task definition.`,
  },
  {
    rule: '1.31',
    request: { loadBalancers: [{ containerName: 'nginx', containerPort: 80 }] },
    message: 'The container nginx does not exist in the task definition.',
  },
  {
    rule: '1.32',
    request: { loadBalancers: [{ containerName: 'app', containerPort: 81 }] },
    message: 'The container app did not have a container port 81 defined.',
  },
  {
    rule: '1.37',
    request: { deploymentConfiguration: { minimumHealthyPercent: 150 } },
    message: 'minimumHealthyPercent must be at most 100',
  },
];

for (const { rule, definition, request, omit, message } of requests) {
  test(`${rule}: CreateService creates nothing and fails with: ${message}`, () => {
    const world = createEcsWorld();
    const app = { name: 'app', image: 'web:1', portMappings: [{ containerPort: 80 }] };
    register(world, 'web:1', { containerDefinitions: [app], ...definition });
    const entries = Object.entries({ ...webRequest(), ...request });
    const input = Object.fromEntries(entries.filter(([key]) => key !== omit));
    const error = catchEcsError(() => getEcs(world).createService(input));
    assert.equal(error, `InvalidParameterException: ${message}`);
    assert.deepEqual(getEcsState(world).services, {});
  });
}

test('UpdateService is validated like CreateService, and a rejected update changes nothing', () => {
  const { world, service } = withWeb({ desiredCount: 2 });
  advanceTime(world, 10_000);
  const invalid = {
    desiredCount: 5,
    loadBalancers: [{ containerName: 'nginx', containerPort: 80 }],
  };
  assert.match(
    catchEcsError(() => update(world, service, invalid)),
    /container nginx does not exist/,
  );
  const { desiredCount, deployments } = getServiceState(world, service);
  assert.deepEqual([desiredCount, deployments.length], [2, 1]);
});

test('1.75: an INACTIVE task definition cannot be deployed, but a service that uses it can scale', () => {
  const { world, service } = withWeb();
  const second = register(world, 'web:2');
  const [first] = getEcs(world).listTaskDefinitions();
  getEcs(world).deregisterTaskDefinition(first?.arn ?? '');
  getEcs(world).deregisterTaskDefinition(second);
  assert.equal(
    catchEcsError(() => update(world, service, { desiredCount: 3 })),
    'ok',
  );
  const inactive = 'ClientException: TaskDefinition is inactive';
  assert.equal(
    catchEcsError(() => update(world, service, { taskDefinition: second })),
    inactive,
  );
  assert.equal(
    catchEcsError(() => createWeb(world, { serviceName: 'other', taskDefinition: second })),
    inactive,
  );
});

test('a cluster and task definition outside the template are reported as assumptions', () => {
  const world = createEcsWorld();
  const input = { cluster: 'main', serviceName: 'web', taskDefinition: 'other:3', desiredCount: 1 };
  const { service } = getEcs(world).createService(input);
  advanceTime(world, 10_000);
  const message = world.record.entries.flatMap((event) =>
    event.type === 'assumption' ? [event.text] : [],
  );
  assert(message.some((text) => text.startsWith('ECS cluster main exists')));
  assert(message.some((text) => text.startsWith('Task definition other:3 exists')));
  assert.equal(getServiceState(world, service).steady, true);
  assert.deepEqual(getEcs(world).listClusters(), []);
  assert.deepEqual(getEcs(world).listTaskDefinitions(), []);
});

test('5.40, 1.10, 9.1: a service keeps its 100 most recent events', () => {
  const world = createEcsWorld({ 'web:1': { exits: { afterMs: 1_000, code: 1 } } });
  register(world, 'web:1');
  const service = createWeb(world);
  advanceTime(world, 2 * 3_600_000);
  const texts = listEventTexts(world, service);
  assert.equal(texts.length, 100);
  assert.match(texts.at(-1) ?? '', /^71\d\d(\.\d+)? /);
});

test('1.12, 3.5, 3.6: the default percentages are 200/100 for REPLICA and 100/0 for DAEMON', () => {
  const { world, service } = withWeb();
  const { desiredCount: _, launchType: __, ...input } = webRequest();
  const daemon = getEcs(world).createService({
    ...input,
    serviceName: 'agent',
    schedulingStrategy: 'DAEMON',
  }).service;
  const { maximumPercent, minimumHealthyPercent } = getServiceState(world, service).configuration;
  assert.deepEqual([maximumPercent, minimumHealthyPercent], [200, 100]);
  const { configuration } = getServiceState(world, daemon);
  assert.deepEqual([configuration.maximumPercent, configuration.minimumHealthyPercent], [100, 0]);
});
