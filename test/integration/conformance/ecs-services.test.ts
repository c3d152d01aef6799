/** Each title cites the tests of aws/aws-emulator-evaluation-suite that verify the behavior. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../../src/base/common/index.ts';
import {
  assertApiError,
  assertMembers,
  ECS_ARN,
  INVALID,
  NO_CLUSTER,
  ON_FARGATE,
  openServiceAccount,
  pluck,
} from '../../support/service-account.ts';

const ON_HOSTS = { taskDefinition: 'host', launchType: 'EC2', desiredCount: 0 };
const GROUP =
  'arn:aws:elasticloadbalancing:us-east-1:123456789012:targetgroup/web/0123456789abcdef';
const toBalancer = (containerPort: number) => ({
  loadBalancers: [{ targetGroupArn: GROUP, containerName: 'app', containerPort }],
});

for (const [source, invalid, message, valid] of [
  [
    'ecs/create_service_invalid_name_characters_rejected',
    { serviceName: 'my web' },
    'ServiceName must match ^[a-zA-Z0-9\\-_]{1,255}$, but was my web',
    { serviceName: 'my_web' },
  ],
  [
    'ecs/create_service_load_balancer_target_group_port_mismatch_rejected',
    toBalancer(81),
    'The container app did not have a container port 81 defined.',
    toBalancer(80),
  ],
  [
    'ecs/create_service_mismatched_launch_type_capacity_provider_rejected',
    { capacityProviderStrategy: [{ capacityProvider: 'FARGATE', weight: 1 }] },
    'Specifying both a launch type and capacity provider strategy is not supported. Remove one and try again.',
    {},
  ],
] as const) {
  test(`CreateService rejects the request and creates nothing (${source})`, async () => {
    const { create, ecs } = await openServiceAccount();
    await assertApiError(create({ ...ON_HOSTS, ...structuredClone(invalid) } as never), [
      INVALID,
      message,
    ]);
    assert.deepEqual((await ecs('ListServices')).serviceArns, []);
    assert.equal((await create({ ...ON_HOSTS, ...valid })).service.status, 'ACTIVE');
  });
}

for (const [source, service, invalid, message] of [
  [
    'ecs/update_service_deployment_controller_change_rejected',
    { deploymentController: { type: 'EXTERNAL' } },
    { deploymentController: { type: 'ECS' } },
    'Updating the deployment controller requires a primary taskset in the service. Please ensure your service has a primary taskset and try again.',
  ],
  [
    'ecs/update_service_invalid_deployment_percent_bounds_rejected',
    ON_HOSTS,
    { deploymentConfiguration: { minimumHealthyPercent: 120, maximumPercent: 100 } },
    'minimumHealthyPercent must be at most 100',
  ],
  [
    'ecs/update_service_network_configuration_wrong_network_mode_rejected',
    ON_HOSTS,
    { networkConfiguration: ON_FARGATE.networkConfiguration },
    'Network Configuration is not valid for the given networkMode of this task definition.',
  ],
] as const) {
  test(`UpdateService rejects the request and changes nothing (${source})`, async () => {
    const { create, update, describe } = await openServiceAccount();
    await create(service);
    const before = await describe();
    await assertApiError(update(invalid), [INVALID, message]);
    assert.deepEqual(await describe(), before);
    await update({ healthCheckGracePeriodSeconds: 30, desiredCount: 1 });
    assertMembers(await describe(), { healthCheckGracePeriodSeconds: 30, desiredCount: 1 });
  });
}

test('1.20, 1.21 a missing cluster or service is rejected (ecs/service_ops_on_missing_cluster_not_found, ecs/service_create_requires_valid_cluster)', async () => {
  const { ecs } = await openServiceAccount();
  const input = { service: 'web', services: ['web'], serviceName: 'web', taskDefinition: 'host' };
  for (const operation of ['CreateService', 'DescribeServices', 'UpdateService', 'DeleteService'])
    await assertApiError(ecs(operation, { ...input, cluster: 'other' }), NO_CLUSTER);
  const code = 'ServiceNotFoundException';
  await assertApiError(ecs('UpdateService', { service: 'web' }), [code, 'Service not found.']);
  await assertApiError(ecs('DeleteService', { service: 'web' }), [code, '']);
});

test('1.20 a deleted cluster accepts no service (ecs/e2e_service_deploy_scale_drain_teardown, ecs/service_update_desired_count)', async () => {
  const { ecs, create, update, describe, wait } = await openServiceAccount();
  await create();
  for (const desiredCount of [1, 3, 0]) {
    await update({ desiredCount });
    await wait();
    assertMembers(await describe(), { desiredCount, runningCount: desiredCount, pendingCount: 0 });
  }
  await ecs('DeleteService', { service: 'web' });
  await wait();
  await ecs('DeleteCluster');
  await assertApiError(create(), [NO_CLUSTER[0] ?? '', 'The referenced cluster was inactive.']);
});

test('services are described and listed by cluster (ecs/op_contract_describe_services, ecs/op_contract_list_services)', async () => {
  const { ecs, create } = await openServiceAccount();
  await create(ON_HOSTS);
  await ecs('CreateCluster', { clusterName: 'empty' });
  const { services, failures } = await ecs('DescribeServices', { services: ['web', 'other'] });
  const taskDefinition = `${ECS_ARN}:task-definition/host:1`;
  assertMembers(services[0], { status: 'ACTIVE', desiredCount: 0, taskDefinition });
  assert.deepEqual(pluck(failures, 'reason'), ['MISSING']);
  assert.deepEqual((await ecs('ListServices')).serviceArns, [`${ECS_ARN}:service/shop/web`]);
  assert.deepEqual((await ecs('ListServices', { cluster: 'empty' })).serviceArns, []);
  await assertApiError(ecs('ListServices', { cluster: 'other' }), NO_CLUSTER);
});

test('a service without instances is ACTIVE, and cannot be described twice in one request (ecs/service_create_active_state, ecs/describe_services_duplicate_name_in_list_rejected)', async () => {
  const { ecs, create, describe } = await openServiceAccount();
  await create({ taskDefinition: 'host', desiredCount: 2 });
  const taskDefinition = `${ECS_ARN}:task-definition/host:1`;
  assertMembers(await describe(), { status: 'ACTIVE', desiredCount: 2, taskDefinition });
  await assertApiError(ecs('DescribeServices', { services: ['web', 'web'] }), [
    INVALID,
    'Malformed request with duplicate service names.',
  ]);
});

test('1.22, 1.26 deletion needs force, and is final (ecs/op_contract_delete_service, ecs/update_inactive_service_rejected)', async () => {
  const { ecs, create, update, describe, wait } = await openServiceAccount();
  await create({ ...ON_HOSTS, desiredCount: 1 });
  const scaled = 'The service cannot be stopped while it is scaled above 0.';
  await assertApiError(ecs('DeleteService', { service: 'web' }), [INVALID, scaled]);
  assertMembers(await describe(), { status: 'ACTIVE', desiredCount: 1 });
  const { service } = await ecs('DeleteService', { service: 'web', force: true });
  assert.equal(service.status, 'DRAINING');
  await wait(1);
  const inactive = ['ServiceNotActiveException', 'Service was not ACTIVE.'];
  await assertApiError(update({ desiredCount: 2 }), inactive);
  assertMembers(await describe(), { status: 'INACTIVE', desiredCount: 0 });
});

test('1.23 only one request for a name succeeds (ecs/concurrent_create_service_duplicate_name)', async () => {
  const { create, describe } = await openServiceAccount();
  const [first, second] = [create(ON_HOSTS), create(ON_HOSTS)];
  await assertApiError(second, [INVALID, 'Creation of service was not idempotent.']);
  assert.equal((await first).service.serviceArn, (await describe()).serviceArn);
});

test('an empty tag value is kept (ecs/service_tag_empty_string_vs_absent_key_preserved)', async () => {
  const { ecs, create } = await openServiceAccount();
  const resourceArn = (await create(ON_HOSTS)).service.serviceArn;
  const tags = [
    { key: 'note', value: '' },
    { key: 'team', value: 'a' },
  ];
  await ecs('TagResource', { resourceArn, tags });
  assert.deepEqual((await ecs('ListTagsForResource', { resourceArn })).tags, tags);
});

test('services are listed by Service Connect namespace (ecs/list_services_by_namespace_filters_and_validates)', async () => {
  const { ecs, create, createStack } = await openServiceAccount();
  const toNamespace = (Name: string) => ({
    Type: 'AWS::ServiceDiscovery::HttpNamespace',
    Properties: { Name },
  });
  await createStack({ Resources: { Mesh: toNamespace('mesh'), Spare: toNamespace('spare') } });
  await create({ serviceConnectConfiguration: { enabled: true, namespace: 'mesh' } });
  await create({ serviceName: 'plain' });
  const list = (namespace: string) => ecs('ListServicesByNamespace', { namespace });
  assert.deepEqual((await list('mesh')).serviceArns, [`${ECS_ARN}:service/shop/web`]);
  assert.deepEqual((await list('spare')).serviceArns, []);
  const missing = ['NamespaceNotFoundException', 'Failed to retrieve namespace for other'];
  await assertApiError(list('other'), missing);
  // ecs/invalid_parameter_daemon_taskdef_and_namespace
  const malformed = 'Namespace (a b) must match ^[!-~&&[^<>/"]]{1,1024}$.';
  await assertApiError(list('a b'), [INVALID, malformed]);
});

const EXPRESS = {
  serviceName: 'site',
  executionRoleArn: 'arn:aws:iam::123456789012:role/execution',
  infrastructureRoleArn: 'arn:aws:iam::123456789012:role/infrastructure',
  primaryContainer: { image: 'web:1', containerPort: 80 },
};

test('Express operations check the cluster first (ecs/express_gateway_ops_on_missing_cluster_not_found)', async () => {
  const { call } = await openServiceAccount();
  const express = (verb: string, input: JsonObject) =>
    call('ecs', `${verb}ExpressGatewayService`, input);
  await assertApiError(express('Create', { ...EXPRESS, cluster: 'other' }), NO_CLUSTER);
  const serviceArn = `${ECS_ARN}:service/shop/site`;
  for (const [verb, ...error] of [
    ['Delete', 'ServiceNotFoundException', 'Service not found'],
    ['Describe', 'ResourceNotFoundException', 'Service not found'],
    ['Update', INVALID, `Resource not found: ${serviceArn}`],
  ] as const) {
    await assertApiError(
      express(verb, { serviceArn: `${ECS_ARN}:service/other/site` }),
      NO_CLUSTER,
    );
    await assertApiError(express(verb, { serviceArn }), error);
  }
});

for (const [source, cluster] of [
  ['ecs/express_gateway_service_full_lifecycle, ecs/express_gateway_service_lifecycle', 'shop'],
  ['ecs/express_gateway_service_delete_then_describe_404', undefined],
] as const) {
  test(`an Express service can be updated until it is deleted (${source})`, async () => {
    const { call, wait } = await openServiceAccount();
    const input = { ...EXPRESS, ...(cluster && { cluster }) };
    const { serviceArn } = (await call('ecs', 'CreateExpressGatewayService', input)).service;
    const express = (verb: string, more = {}) =>
      call('ecs', `${verb}ExpressGatewayService`, { serviceArn, ...more });
    const getStatus = async () => (await express('Describe')).service.status.statusCode;
    await wait();
    assert.equal(await getStatus(), 'ACTIVE');
    await express('Update', { healthCheckPath: '/ready' });
    await wait(5);
    const { service } = await express('Describe');
    const expected = { serviceName: 'site', cluster: `${ECS_ARN}:cluster/${cluster ?? 'default'}` };
    assertMembers(service, expected);
    assert(pluck(service.activeConfigurations, 'healthCheckPath').includes('/ready'));
    await express('Delete');
    assert.equal(await getStatus(), 'DRAINING');
    await wait(5);
    assert.equal(await getStatus(), 'INACTIVE');
    const gone = [INVALID, `Resource not found: ${serviceArn}`];
    await assertApiError(express('Update', { healthCheckPath: '/' }), gone);
  });
}
