// @slow
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { registerInstances } from '../../../../../src/aws/ecs/index.ts';
import type { JsonObject } from '../../../../../src/base/common/index.ts';
import {
  catchEcsError,
  createEcsWorld,
  createWeb,
  getEcsApi,
  getEcsContext,
  getEcsState,
  register,
  update,
} from '../../../../support/ecs-world.ts';

const createNames = (count: number, name: string) =>
  Array.from({ length: count }, (_, at) => name + at);
const network = (subnets: number, securityGroups: number) => ({
  networkConfiguration: {
    awsvpcConfiguration: {
      subnets: createNames(subnets, 'subnet-'),
      securityGroups: createNames(securityGroups, 'sg-'),
    },
  },
});
const groups = (count: number) =>
  createNames(count, 'arn:group/').map((targetGroupArn) => ({
    targetGroupArn,
    containerName: 'app',
    containerPort: 80,
  }));

interface Row {
  readonly rule: string;
  readonly service?: JsonObject;
  readonly task?: JsonObject;
  /** The first assumption that mentions a quota, if any. */
  readonly assumption?: string;
}

const rows: readonly Row[] = [
  { rule: '9.2', service: network(16, 5) },
  {
    rule: '9.15',
    service: { desiredCount: 5_001 },
    assumption: 'The AWS quota of 5000 tasks is not enforced (service web requests 5001)',
  },
  {
    rule: '9.9',
    service: {
      desiredCount: 1_001,
      serviceRegistries: [
        { registryArn: 'arn:aws:servicediscovery:us-east-1:000000000000:service/srv-0aa1' },
      ],
    },
    assumption:
      'The AWS quota of 1000 tasks with service discovery is not enforced (service web requests 1001)',
  },
  { rule: '9.23', service: { desiredCount: 500 } },
  {
    rule: '9.23',
    service: { desiredCount: 501 },
    assumption:
      'The AWS quota of 500 task launches per minute is not enforced (service web requests 501)',
  },
  {
    rule: '9.21',
    task: {
      containerDefinitions: [{ name: 'app', image: 'web:1', command: ['x'.repeat(65_536)] }],
    },
    assumption:
      'The AWS quota of 65536 bytes per task definition is not enforced (task definition web requests 65711)',
  },
];

function listQuotaAssumptions(world: ReturnType<typeof createEcsWorld>): readonly string[] {
  return world.record.entries.flatMap((event) =>
    event.type === 'assumption' && event.text.includes('quota') ? [event.text] : [],
  );
}

for (const { rule, service = {}, task = {}, assumption } of rows) {
  test(`${rule}: ${assumption ?? 'a request within the quota adds no assumption'}`, () => {
    const world = createEcsWorld();
    register(world, 'web:1', {
      containerDefinitions: [
        { name: 'app', image: 'web:1', portMappings: [{ containerPort: 80 }] },
      ],
      ...task,
    });
    createWeb(world, service);
    assert.equal(listQuotaAssumptions(world)[0], assumption);
  });
}

test('9.15: an update that exceeds a quota is reported as an assumption', () => {
  const world = createEcsWorld();
  register(world, 'web:1');
  const service = createWeb(world);
  update(world, service, { desiredCount: 6_000 });
  assert.equal(
    listQuotaAssumptions(world)[0],
    'The AWS quota of 5000 tasks is not enforced (service web requests 6000)',
  );
});

const enforcedQuotas: readonly { rule: string; service: JsonObject; expected: RegExp }[] = [
  { rule: '9.2', service: network(17, 5), expected: /subnets can have at most 16/ },
  { rule: '9.2', service: network(16, 6), expected: /security groups can have at most 5/ },
  {
    rule: '9.19',
    service: { loadBalancers: groups(6) },
    expected: /load balancers can have at most 5/,
  },
  {
    rule: '9.20',
    expected: /load balancers can have at most 1/,
    service: {
      launchType: 'EC2',
      loadBalancers: createNames(2, 'old-').map((loadBalancerName) => ({
        loadBalancerName,
        containerName: 'app',
      })),
    },
  },
  {
    rule: '9.4',
    expected: /capacity providers can have at most 20/,
    service: {
      launchType: null,
      capacityProviderStrategy: createNames(21, '').map(() => ({
        capacityProvider: 'FARGATE',
        weight: 1,
      })),
    },
  },
  {
    rule: '9.3',
    expected: /Maximum number of strategies is 5/,
    service: {
      launchType: 'EC2',
      placementStrategy: createNames(6, 'r').map(() => ({ type: 'random' })),
    },
  },
  {
    rule: '9.3',
    expected: /Maximum number of constraints is 10/,
    service: {
      launchType: 'EC2',
      placementConstraints: createNames(11, 'd').map(() => ({ type: 'distinctInstance' })),
    },
  },
  { rule: '9.6', service: { serviceName: 'x'.repeat(256) }, expected: /255/ },
  {
    rule: '9.7',
    expected: /at most 1 items/,
    service: { serviceRegistries: createNames(2, 'arn:').map((registryArn) => ({ registryArn })) },
  },
  {
    rule: '9.8',
    expected: /exceeds the max limit of 1/,
    service: {
      serviceConnectConfiguration: {
        enabled: true,
        namespace: 'local',
        services: [{ portName: 'http', clientAliases: [{ port: 80 }, { port: 81 }] }],
      },
    },
  },
];

for (const { rule, service, expected } of enforcedQuotas) {
  test(`${rule}: CreateService enforces the quota: ${expected.source}`, () => {
    const world = createEcsWorld();
    register(world, 'web:1');
    assert.match(
      catchEcsError(() => createWeb(world, service)),
      expected,
    );
  });
}

test('9.12: more than 5,000 container instances in a cluster is reported as an assumption', () => {
  const world = createEcsWorld();
  const one = { cpuUnits: 1_024, memoryMebibytes: 900 };
  const instances = Array.from({ length: 5_000 }, () => one);
  registerInstances(getEcsContext(world), 'main', instances);
  assert.deepEqual(listQuotaAssumptions(world), []);
  registerInstances(getEcsContext(world), 'main', [one]);
  assert.deepEqual(listQuotaAssumptions(world), [
    'The AWS quota of 5000 container instances is not enforced (cluster main requests 5001)',
  ]);
});

/** Adds copies of the first item under new names until there are `count` items. */
function fill<Item>(items: { [name: string]: Item }, count: number): void {
  const [first] = Object.values(items);
  if (first === undefined) return;
  for (const name of createNames(count - Object.keys(items).length, 'copy')) items[name] = first;
}

test('9.16, 9.17, 9.22: exceeding the service, cluster or revision quota is reported as an assumption', () => {
  const world = createEcsWorld();
  const { clusters, families, services } = getEcsState(world);
  register(world, 'web:1');
  createWeb(world);
  fill(services, 5_000);
  getEcsApi(world).createCluster({ clusterName: 'main' });
  fill(clusters, 10_000);
  families['web'] = 1_000_000;
  assert.deepEqual(listQuotaAssumptions(world), []);
  createWeb(world, { serviceName: 'other' });
  getEcsApi(world).createCluster({ clusterName: 'next' });
  register(world, 'web:1');
  assert.deepEqual(listQuotaAssumptions(world), [
    'The AWS quota of 5000 services is not enforced (cluster default requests 5001)',
    'The AWS quota of 10000 clusters is not enforced (the account requests 10001)',
    'The AWS quota of 1000000 revisions is not enforced (task definition web requests 1000001)',
  ]);
});
