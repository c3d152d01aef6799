import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../../../../src/base/common/index.ts';
import {
  advanceTime,
  catchEcsError,
  createEcsWorld,
  getEcsApi,
  getEcsState,
} from '../../../../support/ecs-world.ts';

const DOCUMENT = JSON.stringify({
  instanceId: 'i-0a1',
  availabilityZone: 'us-east-1b',
  instanceType: 'm5.large',
});
const REGISTRATION: JsonObject = {
  cluster: 'main',
  instanceIdentityDocument: DOCUMENT,
  instanceIdentityDocumentSignature: 's',
  totalResources: [
    { name: 'CPU', type: 'INTEGER', integerValue: 2_048 },
    { name: 'MEMORY', type: 'INTEGER', integerValue: 7_600 },
  ],
  attributes: [{ name: 'rack', value: 'a' }],
  versionInfo: { agentVersion: '1.86.0' },
  tags: [{ key: 'team', value: 'web' }],
};

function cluster() {
  const world = createEcsWorld();
  const api = getEcsApi(world);
  api.createCluster({ clusterName: 'main' });
  const register = (more: JsonObject = {}) =>
    api.registerContainerInstance({ ...REGISTRATION, ...more })['containerInstance'] as JsonObject;
  return { world, api, register };
}

test('7.18: tasks that wait for capacity start when a container instance registers', () => {
  const { world, api, register } = cluster();
  getEcsState(world).assumesInstances = false;
  const app = { name: 'app', image: 'web:1', memory: 256 };
  api.registerTaskDefinition({ family: 'web', containerDefinitions: [app] });
  const request = { cluster: 'main', serviceName: 'web', taskDefinition: 'web', desiredCount: 1 };
  api.createService(request);
  advanceTime(world, 60_000);
  const instance = register();
  assert.equal(instance['ec2InstanceId'], 'i-0a1');
  assert.deepEqual(instance['tags'], REGISTRATION['tags']);
  const attributes = instance['attributes'] as JsonObject[];
  const getAttribute = (wanted: string) =>
    attributes.find(({ name }) => name === wanted)?.['value'];
  assert.deepEqual(
    [getAttribute('ecs.availability-zone'), getAttribute('rack')],
    ['us-east-1b', 'a'],
  );
  advanceTime(world, 60_000);
  const [service] = Object.values(getEcsState(world).services);
  assert.equal(service?.steady, true);
});

test('an instance that registers again keeps its ARN and reconnects its agent', () => {
  const { world, api, register } = cluster();
  const { containerInstanceArn = '' } = register();
  const [instance] = getEcsState(world).instances['main'] ?? [];
  if (instance !== undefined) instance.agentConnected = false;
  assert.equal(register({ containerInstanceArn })['agentConnected'], true);
  const { containerInstanceArns } = api.listContainerInstances({ cluster: 'main' });
  assert.deepEqual(containerInstanceArns, [containerInstanceArn]);
});

test('RegisterContainerInstance rejects an invalid identity document or an unknown cluster', () => {
  const { register } = cluster();
  const invalid =
    'InvalidParameterException: The identity document and identity document signature were not valid.';
  assert.equal(
    catchEcsError(() => register({ instanceIdentityDocument: null })),
    invalid,
  );
  assert.equal(
    catchEcsError(() => register({ instanceIdentityDocument: 'no json' })),
    'InvalidParameterException: An identity document was provided, but not valid.',
  );
  assert.equal(
    catchEcsError(() => register({ cluster: 'nope' })),
    'ClientException: Cluster not found.',
  );
});

test('7.6: attributes can be put, listed and deleted, and placement constraints use them', () => {
  const { world, api, register } = cluster();
  const { containerInstanceArn: targetId = '' } = register();
  const app = { name: 'app', image: 'web:1', memory: 256 };
  api.registerTaskDefinition({ family: 'web', containerDefinitions: [app] });
  const { services } = getEcsState(world);
  api.createService({
    cluster: 'main',
    serviceName: 'web',
    taskDefinition: 'web',
    desiredCount: 1,
    placementConstraints: [{ type: 'memberOf', expression: 'attribute:stack == prod' }],
  });
  advanceTime(world, 60_000);
  const [service] = Object.values(services);
  assert.equal(service?.awaitsRoom, true);
  const stack = { name: 'stack', value: 'prod', targetId };
  api.putAttributes({ cluster: 'main', attributes: [stack] });
  advanceTime(world, 60_000);
  assert.equal(service?.steady, true);
  const listed = () =>
    api.listAttributes({
      cluster: 'main',
      targetType: 'container-instance',
      attributeName: 'stack',
    });
  assert.deepEqual(listed(), { attributes: [stack] });
  const filtered = api.listContainerInstances({
    cluster: 'main',
    filter: 'attribute:stack != prod',
  });
  assert.deepEqual(filtered, { containerInstanceArns: [] });
  api.deleteAttributes({ cluster: 'main', attributes: [{ name: 'stack', targetId }] });
  assert.deepEqual(listed(), { attributes: [] });
});

test('PutAttributes rejects an unknown instance and more than ten attributes', () => {
  const { api, register } = cluster();
  const { containerInstanceArn: targetId = '' } = register();
  const put = (count: number, target = targetId) =>
    catchEcsError(() => {
      const attributes = Array.from({ length: count }, (_, at) => ({
        name: `a${at}`,
        value: 'x',
        targetId: target,
      }));
      api.putAttributes({ cluster: 'main', attributes });
    });
  assert.match(put(1, 'nope'), /^TargetNotFoundException/);
  assert.equal(put(9), 'ok'); // with `rack` there are ten
  assert.match(put(10), /^AttributeLimitExceededException/);
});

test('9.5: TagResource adds tags to a container instance', () => {
  const { api, register } = cluster();
  const { containerInstanceArn: resourceArn = '' } = register();
  api.tagResource({ resourceArn, tags: [{ key: 'rack', value: 'b' }] });
  const { tags } = api.listTagsForResource({ resourceArn });
  assert.equal((tags as JsonObject[]).length, 2);
});
