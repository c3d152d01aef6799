import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../../../src/base/common/index.ts';
import {
  advanceTime,
  catchEcsError,
  createEcsWorld,
  createWeb,
  getEcsApi,
  getEcsState,
  register,
} from '../../../support/ecs-world.ts';

const ARN = 'arn:aws:ecs:us-east-1:000000000000';
const A = { key: 'a', value: '1' };
const B = { key: 'b', value: '2' };

/** Creates one resource of each taggable type and returns their ARNs. */
function createTaggedResources() {
  const world = createEcsWorld();
  const api = getEcsApi(world);
  const autoScalingGroupProvider = { autoScalingGroupArn: 'group' };
  api.createCapacityProvider({ name: 'big', autoScalingGroupProvider, tags: [A] });
  api.createCluster({ clusterName: 'default', tags: [A] });
  const definition = register(world, 'web:1', { tags: [A] });
  const service = createWeb(world, { tags: [A], propagateTags: 'SERVICE' });
  advanceTime(world, 60_000);
  const [task = ''] = api.listTasks({})['taskArns'] as string[];
  const cluster = `${ARN}:cluster/default`;
  const provider = `${ARN}:capacity-provider/big`;
  return { world, api, arns: { cluster, provider, definition, service, task } };
}

for (const kind of ['cluster', 'provider', 'definition', 'service', 'task'] as const) {
  test(`the tags of a ${kind} can be listed, added, overwritten and removed`, () => {
    const { api, arns } = createTaggedResources();
    const resourceArn = arns[kind];
    const tags = () => api.listTagsForResource({ resourceArn })['tags'];
    assert.deepEqual(tags(), [A]);
    api.tagResource({ resourceArn, tags: [B] });
    assert.deepEqual(tags(), [A, B]);
    api.tagResource({ resourceArn, tags: [{ key: 'a', value: '3' }] });
    assert.deepEqual(tags(), [B, { key: 'a', value: '3' }]);
    api.untagResource({ resourceArn, tagKeys: ['b', 'none'] });
    assert.deepEqual(tags(), [{ key: 'a', value: '3' }]);
  });
}

const unknown = [
  [`${ARN}:cluster/none`, 'ClusterNotFoundException'],
  [`${ARN}:service/default/none`, 'ServiceNotFoundException'],
  [`${ARN}:task/default/none`, 'ResourceNotFoundException'],
  [`${ARN}:task-definition/none:1`, 'ClientException'],
  ['web', 'InvalidParameterException'],
] as const;

for (const [resourceArn, code] of unknown) {
  test(`ListTagsForResource throws ${code} for ${resourceArn}`, () => {
    const error = catchEcsError(() =>
      createTaggedResources().api.listTagsForResource({ resourceArn }),
    );
    assert.equal(error.split(':')[0], code);
  });
}

const createTags = (count: number) =>
  Array.from({ length: count }, (_, n) => ({ key: `k${n}`, value: '' }));
const limits: readonly {
  readonly what: string;
  readonly tags: JsonObject[];
  readonly expectedMessage: string;
}[] = [
  { what: '50 tags', tags: createTags(50), expectedMessage: 'ok' },
  {
    what: '51 tags',
    tags: createTags(51),
    expectedMessage: 'A resource can have at most 50 tags.',
  },
  {
    what: 'a key of 128 characters',
    tags: [{ key: 'k'.repeat(128), value: '' }],
    expectedMessage: 'ok',
  },
  {
    what: 'a key of 129 characters',
    tags: [{ key: 'k'.repeat(129), value: '' }],
    expectedMessage: 'Tag keys must have',
  },
  { what: 'an empty key', tags: [{ key: '', value: '' }], expectedMessage: 'Tag keys must have' },
  {
    what: 'a value of 256 characters',
    tags: [{ key: 'k', value: 'v'.repeat(256) }],
    expectedMessage: 'ok',
  },
  {
    what: 'a value of 257 characters',
    tags: [{ key: 'k', value: 'v'.repeat(257) }],
    expectedMessage: 'Tag values must',
  },
  {
    what: 'a key with the aws: prefix',
    tags: [{ key: 'AWS:x', value: '' }],
    expectedMessage: 'Tag key must not start with',
  },
];

for (const { what, tags, expectedMessage } of limits) {
  test(`9.5: ${what}: ${expectedMessage}`, () => {
    const error = catchEcsError(() => getEcsApi(createEcsWorld()).createCluster({ tags }));
    assert(error.includes(expectedMessage), error);
  });
}

test('9.5: TagResource counts existing tags toward the limit', () => {
  const { api, arns } = createTaggedResources();
  const error = catchEcsError(() =>
    api.tagResource({ resourceArn: arns.cluster, tags: createTags(50) }),
  );
  assert.match(error, /Tag Limit Exceeded/);
});

const MANAGED = [
  { key: 'aws:ecs:clusterName', value: 'default' },
  { key: 'aws:ecs:serviceName', value: 'web' },
];
const propagations: readonly {
  readonly more: JsonObject;
  readonly expected: readonly JsonObject[];
}[] = [
  { more: {}, expected: [] },
  { more: { propagateTags: 'SERVICE' }, expected: [B] },
  { more: { propagateTags: 'TASK_DEFINITION' }, expected: [A] },
  { more: { propagateTags: 'NONE', enableECSManagedTags: true }, expected: MANAGED },
  { more: { propagateTags: 'SERVICE', enableECSManagedTags: true }, expected: [B, ...MANAGED] },
];

for (const { more, expected } of propagations) {
  test(`tasks of a service with ${JSON.stringify(more)} have the tags ${JSON.stringify(expected)}`, () => {
    const world = createEcsWorld();
    register(world, 'web:1', { tags: [A] });
    createWeb(world, { tags: [B], ...more });
    advanceTime(world, 0);
    const [task] = Object.values(getEcsState(world).tasks);
    assert.deepEqual(task?.tags ?? [], expected);
  });
}

test('a standalone task has its own tags, propagated task definition tags, and the cluster name tag', () => {
  const world = createEcsWorld();
  const api = getEcsApi(world);
  api.createCluster({});
  register(world, 'job:1', { family: 'job', tags: [A] });
  const { tasks } = api.runTask({
    taskDefinition: 'job',
    launchType: 'FARGATE',
    tags: [B],
    networkConfiguration: { awsvpcConfiguration: { subnets: ['subnet-0aa1'] } },
    propagateTags: 'TASK_DEFINITION',
    enableECSManagedTags: true,
  });
  assert.deepEqual((tasks as JsonObject[])[0]?.['tags'], [A, B, MANAGED[0]]);
});
