import assert from 'node:assert/strict';
import { test } from 'node:test';
import { validateCapacityStrategy } from '../../../../../src/aws/ecs/requests/service-rules-capacity.ts';
import type { JsonObject } from '../../../../../src/base/common/index.ts';
import {
  catchEcsError,
  createEcsWorld,
  createWeb,
  getEcs,
  getEcsApi,
  register,
} from '../../../../support/ecs-world.ts';

const GROUP =
  'arn:aws:autoscaling:us-east-1:000000000000:autoScalingGroup:1:autoScalingGroupName/a';

function providerRequest(name: string, autoScalingGroupArn = `${GROUP}-${name}`): JsonObject {
  return { name, autoScalingGroupProvider: { autoScalingGroupArn } };
}

function describeProvider(api: ReturnType<typeof getEcsApi>, name: string): JsonObject {
  const { capacityProviders } = api.describeCapacityProviders({ capacityProviders: [name] });
  assert(Array.isArray(capacityProviders));
  return capacityProviders[0] as JsonObject;
}

test('FARGATE and FARGATE_SPOT always exist and cannot be deleted', () => {
  const api = getEcsApi(createEcsWorld());
  const { capacityProviders } = api.describeCapacityProviders({});
  assert.deepEqual(
    (capacityProviders as JsonObject[]).map(({ name, status }) => [name, status]),
    [
      ['FARGATE', 'ACTIVE'],
      ['FARGATE_SPOT', 'ACTIVE'],
    ],
  );
  const result = catchEcsError(() => api.deleteCapacityProvider({ capacityProvider: 'FARGATE' }));
  assert.match(result, /^ClientException: .* is reserved/);
});

test('CreateCapacityProvider returns the default managed scaling settings', () => {
  const { capacityProvider } = getEcsApi(createEcsWorld()).createCapacityProvider(
    providerRequest('big'),
  );
  assert.deepEqual(capacityProvider, {
    capacityProviderArn: 'arn:aws:ecs:us-east-1:000000000000:capacity-provider/big',
    name: 'big',
    status: 'ACTIVE',
    updateStatus: 'CREATE_COMPLETE',
    type: 'EC2_AUTOSCALING',
    autoScalingGroupProvider: {
      managedTerminationProtection: 'DISABLED',
      managedDraining: 'ENABLED',
      autoScalingGroupArn: `${GROUP}-big`,
      managedScaling: {
        status: 'DISABLED',
        targetCapacity: 100,
        minimumScalingStepSize: 1,
        maximumScalingStepSize: 10_000,
        instanceWarmupPeriod: 300,
      },
    },
    tags: [],
  });
});

const CREATE_CASES: readonly { readonly request: JsonObject; readonly expected: RegExp }[] = [
  {
    request: providerRequest('aws-big'),
    expected: /^ClientException: The specified capacity provider name is invalid/,
  },
  {
    request: providerRequest('fargate2'),
    expected: /^ClientException: The specified capacity provider name is invalid/,
  },
  { request: { name: 'big2' }, expected: /^InvalidParameterException: An Auto Scaling group must/ },
  { request: providerRequest('big'), expected: /^ok$/ },
  {
    request: providerRequest('big', GROUP),
    expected: /^ClientException: The specified capacity provider already exists/,
  },
  {
    request: providerRequest('other', `${GROUP}-big`),
    expected: /^ClientException: The specified Auto Scaling group ARN is already being used/,
  },
];

for (const { request, expected } of CREATE_CASES) {
  test(`CreateCapacityProvider when "big" exists: ${JSON.stringify(request)}: ${String(expected)}`, () => {
    const api = getEcsApi(createEcsWorld());
    api.createCapacityProvider(providerRequest('big'));
    assert.match(
      catchEcsError(() => api.createCapacityProvider(request)),
      expected,
    );
  });
}

test('UpdateCapacityProvider changes managed scaling and keeps the Auto Scaling group', () => {
  const api = getEcsApi(createEcsWorld());
  api.createCapacityProvider(providerRequest('big'));
  const autoScalingGroupProvider = { managedScaling: { status: 'ENABLED', targetCapacity: 80 } };
  api.updateCapacityProvider({ name: 'big', autoScalingGroupProvider });
  const { updateStatus, autoScalingGroupProvider: after } = describeProvider(api, 'big');
  const { autoScalingGroupArn, managedScaling } = after as JsonObject;
  assert.deepEqual([updateStatus, autoScalingGroupArn], ['UPDATE_COMPLETE', `${GROUP}-big`]);
  const { targetCapacity, minimumScalingStepSize } = managedScaling as JsonObject;
  assert.deepEqual([targetCapacity, minimumScalingStepSize], [80, 1]);
});

test('DeleteCapacityProvider fails while a cluster uses the provider, and otherwise makes it INACTIVE', () => {
  const api = getEcsApi(createEcsWorld());
  api.createCapacityProvider(providerRequest('big'));
  api.createCluster({ clusterName: 'main', capacityProviders: ['big'] });
  const remove = () => catchEcsError(() => api.deleteCapacityProvider({ capacityProvider: 'big' }));
  assert.match(remove(), /^ClientException: .* is associated with cluster: main\./);
  const none = { capacityProviders: [], defaultCapacityProviderStrategy: [] };
  api.putClusterCapacityProviders({ cluster: 'main', ...none });
  assert.equal(remove(), 'ok');
  assert.equal(describeProvider(api, 'big')['status'], 'INACTIVE');
  assert.match(remove(), /The specified capacity provider does not exist\./);
});

test('PutClusterCapacityProviders cannot remove a provider that a service uses', () => {
  const world = createEcsWorld();
  const api = getEcsApi(world);
  const strategy = [{ capacityProvider: 'FARGATE_SPOT', weight: 1 }];
  const both = ['FARGATE', 'FARGATE_SPOT'];
  api.createCluster({ clusterName: 'main', capacityProviders: both });
  register(world, 'web:1');
  const request = {
    cluster: 'main',
    serviceName: 'web',
    taskDefinition: 'web',
    desiredCount: 1,
    networkConfiguration: { awsvpcConfiguration: { subnets: ['subnet-1'] } },
  };
  api.createService({ ...request, capacityProviderStrategy: strategy });
  const put = (capacityProviders: string[]) =>
    catchEcsError(() =>
      api.putClusterCapacityProviders({
        cluster: 'main',
        capacityProviders,
        defaultCapacityProviderStrategy: [],
      }),
    );
  const result = 'The specified capacity provider is in use and cannot be removed.';
  assert.equal(put(['FARGATE']), `ResourceInUseException: ${result}`);
  assert.equal(put(['FARGATE_SPOT']), 'ok');
});

test('1.89: a default strategy must use capacity providers of the cluster', () => {
  const defaultCapacityProviderStrategy = [{ capacityProvider: 'FARGATE', weight: 1 }];
  const result = catchEcsError(() =>
    getEcsApi(createEcsWorld()).createCluster({ defaultCapacityProviderStrategy }),
  );
  assert.match(result, /^InvalidParameterException: .* not associated with the cluster\. /);
});

test('an unknown capacity provider is assumed to exist, and can still be created', () => {
  const world = createEcsWorld();
  getEcsApi(world).createCluster({ capacityProviders: ['theirs'] });
  assert.match(JSON.stringify(world.record.entries), /Capacity provider theirs exists/);
  assert.equal(describeProvider(getEcsApi(world), 'theirs')['status'], 'ACTIVE');
  assert.equal(
    catchEcsError(() => getEcsApi(world).createCapacityProvider(providerRequest('theirs'))),
    'ok',
  );
  assert.notEqual(getEcs(world).describeCluster('default'), undefined);
  createWeb(world);
});

const item = (capacityProvider: string, weight = 0, base = 0): JsonObject => ({
  capacityProvider,
  weight,
  base,
});

const invalidStrategies: readonly {
  readonly rule: string;
  readonly items: JsonObject[];
  readonly expected: RegExp;
}[] = [
  { rule: '7.12', items: [item('a', 1_001)], expected: /weight must be between 0 and 1000/ },
  { rule: '7.12', items: [item('a', 1, 100_001)], expected: /base value '100001' is invalid/ },
  {
    rule: '1.61',
    items: [item('a', 1, 1), item('b', 1, 1)],
    expected: /^There are multiple capacity/,
  },
  { rule: '1.62', items: [item('a'), item('b')], expected: /^There are no capacity providers/ },
  {
    rule: '7.14',
    items: [item('FARGATE', 1), item('a', 1)],
    expected: /cannot contain both Fargate/,
  },
];

for (const { rule, items, expected } of invalidStrategies) {
  test(`${rule}: ${String(expected)}`, () => {
    const result = validateCapacityStrategy({ capacityProviderStrategy: items });
    assert.equal(result.length, 1);
    assert.match(result[0]?.message ?? '', expected);
  });
}

const scaling = (managedScaling: JsonObject): JsonObject => ({
  name: 'big',
  autoScalingGroupProvider: { autoScalingGroupArn: GROUP, managedScaling },
});

test('1.109: minimumScalingStepSize cannot exceed maximumScalingStepSize', () => {
  const api = getEcsApi(createEcsWorld());
  const steps = { minimumScalingStepSize: 20, maximumScalingStepSize: 10 };
  const error = catchEcsError(() => api.createCapacityProvider(scaling(steps)));
  assert.match(error, /^ClientException: The minimum or maximum scaling step size value/);
  assert.equal(
    catchEcsError(() => api.createCapacityProvider(scaling({ status: 'ENABLED' }))),
    'ok',
  );
});
