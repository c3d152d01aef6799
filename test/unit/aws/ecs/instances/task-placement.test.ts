import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEcs, registerInstances, type Timing } from '../../../../../src/aws/ecs/index.ts';
import type { JsonObject, ServiceArn } from '../../../../../src/base/common/index.ts';
import type { World } from '../../../../../src/runtime/world/index.ts';
import {
  advanceTime,
  createEcsWorld,
  createWeb,
  getEcsContext,
  getEcsState,
  getPrimary,
  getServiceState,
  listEventTexts,
  listServiceTasks,
  register,
  update,
  webRequest,
} from '../../../../support/ecs-world.ts';

// How the scheduler applies placement decisions to a service's tasks on known container instances.

interface InstanceOptions {
  readonly memory?: number; // MiB; a task takes 256
  readonly zone?: string;
  readonly group?: string;
}

function addInstances(world: World, instances: readonly InstanceOptions[]): void {
  registerInstances(
    getEcsContext(world),
    'default',
    instances.map(({ memory = 1024, zone = 'a', group }) => ({
      cpuUnits: 4096,
      memoryMebibytes: memory,
      attributes: { 'ecs.availability-zone': zone },
      ...(group === undefined ? {} : { group }),
    })),
  );
}

const ON_EC2: JsonObject = { serviceName: 'web', taskDefinition: 'web', launchType: 'EC2' };

interface ServiceOptions {
  readonly on: readonly InstanceOptions[];
  readonly service?: JsonObject;
  readonly hostPort?: number;
  readonly timing?: Timing;
}

/** Creates the service `web` on EC2 and runs the scheduler without advancing time. */
function createEc2Service({ on, service, hostPort, timing = 'local' }: ServiceOptions) {
  const world = createEcsWorld();
  addInstances(world, on);
  getEcsState(world).assumesInstances = false;
  const ports = hostPort === undefined ? [] : [{ containerPort: 80, hostPort }];
  const app = { name: 'app', image: 'web:1', memory: 256, portMappings: ports };
  const request = { family: 'web', networkMode: 'bridge', containerDefinitions: [app] };
  const ecs = createEcs(getEcsContext(world, timing));
  ecs.registerTaskDefinition(request);
  const { service: arn } = ecs.createService({ ...ON_EC2, desiredCount: 1, ...service });
  advanceTime(world, 0);
  return { world, service: arn };
}

/** Tasks by instance, in order of registration: `2 1 0`. */
function formatTaskCounts(world: World, service: ServiceArn): string {
  const tasks = listServiceTasks(world, service).filter(({ phase }) => phase !== 'stopping');
  const on = (id: string) => tasks.filter(({ placement }) => placement.instance === id).length;
  return (getEcsState(world).instances['default'] ?? []).map(({ id }) => on(id)).join(' ');
}

/** The placement failure events, with instance IDs masked. */
function listPlacementFailures(world: World, service: ServiceArn): readonly string[] {
  return listEventTexts(world, service)
    .filter((text) => text.includes('unable to place'))
    .map((text) => text.replace(/[0-9a-f]{32}/, '#'));
}

const NO_INSTANCE =
  '(service web) was unable to place a task because no container instance met all of its requirements.';
const MORE =
  'For more information, see the Troubleshooting section of the Amazon ECS Developer Guide.';

test('5.15, 5.55: a task without capacity is reported once, is not a failed task, and is placed when capacity appears', () => {
  const { world, service } = createEc2Service({
    on: [{ memory: 600 }],
    service: { desiredCount: 3 },
  });
  advanceTime(world, 3_600_000);
  assert.equal(formatTaskCounts(world, service), '2');
  assert.equal(getPrimary(world, service).failedTasks, 0);
  const why = 'The closest matching (container-instance #) has insufficient memory available.';
  assert.deepEqual(listPlacementFailures(world, service), [`0 ${NO_INSTANCE} ${why} ${MORE}`]);
  addInstances(world, [{}]);
  advanceTime(world, 0);
  assert.equal(formatTaskCounts(world, service), '2 1');
  advanceTime(world, 10_000);
  assert.equal(getPrimary(world, service).rolloutState, 'COMPLETED');
});

test('5.15: a waiting service uses capacity that another service releases', () => {
  const { world, service } = createEc2Service({
    on: [{ memory: 600 }],
    service: { desiredCount: 2 },
  });
  const other = { ...ON_EC2, serviceName: 'other', desiredCount: 1 };
  const { service: waiting } = createEcs(getEcsContext(world)).createService(other);
  advanceTime(world, 60_000);
  assert.deepEqual(
    [formatTaskCounts(world, service), formatTaskCounts(world, waiting)],
    ['2', '0'],
  );
  update(world, service, { desiredCount: 1 });
  advanceTime(world, 0);
  assert.deepEqual(
    [formatTaskCounts(world, service), formatTaskCounts(world, waiting)],
    ['1', '1'],
  );
});

test('5.15: a cluster without instances reports "No Container Instances were found"', () => {
  const { world, service } = createEc2Service({ on: [] });
  const why = 'Reason: No Container Instances were found in your cluster.';
  assert.deepEqual(listPlacementFailures(world, service), [`0 ${NO_INSTANCE} ${why} ${MORE}`]);
});

test('7.11, 10.14, 5.56: with AWS timing, a host port conflict prevents placement and is not a failed task', () => {
  const { world, service } = createEc2Service({
    on: [{}],
    hostPort: 8080,
    timing: 'aws',
    service: { desiredCount: 2 },
  });
  advanceTime(world, 600_000);
  assert.equal(formatTaskCounts(world, service), '1');
  assert.equal(getPrimary(world, service).failedTasks, 0);
  assert.match(
    listPlacementFailures(world, service)[0] ?? '',
    /is already using a port required by your task/,
  );
});

test('7.11, 10.14: with local timing, a host port conflict is a failed start', () => {
  const { world, service } = createEc2Service({
    on: [{}],
    hostPort: 8080,
    service: { desiredCount: 2 },
  });
  advanceTime(world, 600);
  assert.equal(getPrimary(world, service).failedTasks, 2);
  assert.match(listPlacementFailures(world, service)[0] ?? '', /port is already allocated/);
});

const scaledIn: readonly {
  when: string;
  on: readonly InstanceOptions[];
  strategy?: JsonObject[];
  from: string;
  to: string;
}[] = [
  {
    when: 'zones stay balanced even if the oldest task is in the smaller zone',
    on: [{ zone: 'b' }, { zone: 'a' }, { zone: 'a' }],
    from: '1 1 1',
    to: '1 0 1',
  },
  {
    when: 'binpack empties the instance with the most free memory',
    on: [{ memory: 600 }, { memory: 1024 }],
    strategy: [{ type: 'binpack', field: 'memory' }],
    from: '2 1',
    to: '2 0',
  },
];

for (const { when, on, strategy, from, to } of scaledIn) {
  test(`7.8 scale-in: ${when}`, () => {
    const input = strategy === undefined ? {} : { placementStrategy: strategy };
    const { world, service } = createEc2Service({ on, service: { desiredCount: 3, ...input } });
    assert.equal(formatTaskCounts(world, service), from);
    update(world, service, { desiredCount: 2 });
    advanceTime(world, 0);
    assert.equal(formatTaskCounts(world, service), to);
  });
}

test('3.6, 7.6 DAEMON: runs one task per instance as instances register and drain', () => {
  const { desiredCount: _, ...daemon } = { ...ON_EC2, desiredCount: 1 };
  const world = createEcsWorld();
  addInstances(world, [{}, {}]);
  const app = { name: 'app', image: 'web:1', memory: 256 };
  const ecs = createEcs(getEcsContext(world));
  ecs.registerTaskDefinition({ family: 'web', networkMode: 'bridge', containerDefinitions: [app] });
  const input = { ...daemon, schedulingStrategy: 'DAEMON' };
  const { service } = ecs.createService(input);
  advanceTime(world, 10_000);
  assert.equal(formatTaskCounts(world, service), '1 1');
  assert.equal(getServiceState(world, service).desiredCount, 2);
  addInstances(world, [{}]);
  advanceTime(world, 10_000);
  assert.equal(formatTaskCounts(world, service), '1 1 1');
  const [first] = getEcsState(world).instances['default'] ?? [];
  if (first !== undefined) first.status = 'DRAINING';
  update(world, service);
  advanceTime(world, 10_000);
  assert.equal(formatTaskCounts(world, service), '0 1 1');
  const { configuration, desiredCount, steady } = getServiceState(world, service);
  assert.deepEqual([desiredCount, steady], [2, true]);
  assert.deepEqual([configuration.maximumPercent, configuration.minimumHealthyPercent], [100, 0]);
});

test('3.6 DAEMON: an update stops the old task of an instance before the new one starts', () => {
  const { desiredCount: _, ...daemon } = { ...ON_EC2, desiredCount: 1 };
  const world = createEcsWorld();
  addInstances(world, [{}, {}]);
  const app = { name: 'app', image: 'web:1', memory: 600 }; // two of them do not fit
  const ecs = createEcs(getEcsContext(world));
  const definition = { family: 'web', networkMode: 'bridge', containerDefinitions: [app] };
  ecs.registerTaskDefinition(definition);
  const { service } = ecs.createService({ ...daemon, schedulingStrategy: 'DAEMON' });
  advanceTime(world, 10_000);
  const { arn } = createEcs(getEcsContext(world)).registerTaskDefinition(definition);
  update(world, service, { taskDefinition: arn });
  advanceTime(world, 10_000);
  assert.equal(formatTaskCounts(world, service), '1 1');
  assert.equal(getPrimary(world, service).rolloutState, 'COMPLETED');
  assert.equal(getPrimary(world, service).revision.taskDefinition, arn);
});

/** Counts the service's tasks by subnet or capacity provider. */
function countTasksBy(
  world: World,
  service: ServiceArn,
  key: 'subnet' | 'capacityProvider',
): { [value: string]: number } {
  const counts: { [value: string]: number } = {};
  for (const { placement } of listServiceTasks(world, service)) {
    const value = String(placement[key]);
    counts[value] = (counts[value] ?? 0) + 1;
  }
  return counts;
}

test('7.7: Fargate tasks are spread evenly over the subnets, including after scaling', () => {
  const world = createEcsWorld();
  register(world, 'web:1');
  const networkConfiguration = {
    awsvpcConfiguration: { subnets: ['subnet-a', 'subnet-b', 'subnet-c'] },
  };
  const service = createWeb(world, { desiredCount: 5, networkConfiguration });
  advanceTime(world, 10_000);
  assert.deepEqual(countTasksBy(world, service, 'subnet'), {
    'subnet-a': 2,
    'subnet-b': 2,
    'subnet-c': 1,
  });
  update(world, service, { desiredCount: 3 }); // the oldest tasks stop
  advanceTime(world, 10_000);
  update(world, service, { desiredCount: 6 });
  advanceTime(world, 10_000);
  assert.deepEqual(countTasksBy(world, service, 'subnet'), {
    'subnet-a': 2,
    'subnet-b': 2,
    'subnet-c': 2,
  });
});

test('7.12, 7.13: a growing service fills the base first, then distributes tasks by weight', () => {
  const world = createEcsWorld();
  register(world, 'web:1');
  const { launchType: _, ...request } = webRequest();
  const capacityProviderStrategy = [
    { capacityProvider: 'FARGATE', base: 2, weight: 1 },
    { capacityProvider: 'FARGATE_SPOT', weight: 4 },
  ];
  const input = { ...request, desiredCount: 2, capacityProviderStrategy };
  const { service } = createEcs(getEcsContext(world)).createService(input);
  advanceTime(world, 10_000);
  assert.deepEqual(countTasksBy(world, service, 'capacityProvider'), { FARGATE: 2 });
  update(world, service, { desiredCount: 7 });
  advanceTime(world, 10_000);
  assert.deepEqual(countTasksBy(world, service, 'capacityProvider'), {
    FARGATE: 3,
    FARGATE_SPOT: 4,
  });
});

test('7.12: a capacity provider with known instances places tasks only on those instances', () => {
  const { launchType: _, ...request } = ON_EC2;
  const { world, service } = createEc2Service({
    on: [{ group: 'small' }, { group: 'large' }],
    service: {
      ...request,
      launchType: null,
      desiredCount: 2,
      capacityProviderStrategy: [{ capacityProvider: 'large', weight: 1 }],
    },
  });
  assert.equal(formatTaskCounts(world, service), '0 2');
});
