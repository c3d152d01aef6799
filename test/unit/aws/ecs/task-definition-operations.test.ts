import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../../../src/base/common/index.ts';
import {
  catchEcsError,
  createEcsWorld,
  createWeb,
  getEcsApi,
  register,
} from '../../../support/ecs-world.ts';

const ARN = 'arn:aws:ecs:us-east-1:000000000000:task-definition';

function withRevisions(...families: string[]) {
  const world = createEcsWorld();
  for (const family of families) register(world, `${family}:1`, { family });
  return { world, api: getEcsApi(world) };
}

function describeDefinition(api: ReturnType<typeof getEcsApi>, taskDefinition: string): JsonObject {
  return api.describeTaskDefinition({ taskDefinition })['taskDefinition'] as JsonObject;
}

for (const name of ['web', 'web:2', `${ARN}/web:2`]) {
  test(`DescribeTaskDefinition resolves ${name} to the latest revision`, () => {
    const { api } = withRevisions('web', 'web');
    const { taskDefinitionArn, revision, status } = describeDefinition(api, name);
    assert.deepEqual([taskDefinitionArn, revision, status], [`${ARN}/web:2`, 2, 'ACTIVE']);
  });
}

test('DescribeTaskDefinition returns the registered definition with defaults applied', () => {
  const { api } = withRevisions();
  const { taskDefinition, tags } = api.registerTaskDefinition({
    family: 'web',
    requiresCompatibilities: ['FARGATE'],
    networkMode: 'awsvpc',
    cpu: '256',
    memory: '512',
    tags: [{ key: 'a', value: '1' }],
    containerDefinitions: [{ name: 'app', image: 'web:1', portMappings: [{ containerPort: 80 }] }],
  });
  assert.deepEqual(taskDefinition, {
    taskDefinitionArn: `${ARN}/web:1`,
    family: 'web',
    revision: 1,
    status: 'ACTIVE',
    requiresCompatibilities: ['FARGATE'],
    networkMode: 'awsvpc',
    cpu: '256',
    memory: '512',
    containerDefinitions: [
      {
        cpu: 0,
        essential: true,
        environment: [],
        mountPoints: [],
        volumesFrom: [],
        name: 'app',
        image: 'web:1',
        portMappings: [{ protocol: 'tcp', containerPort: 80 }],
      },
    ],
    volumes: [],
    placementConstraints: [],
    compatibilities: ['EC2', 'FARGATE'],
    registeredAt: 946_684_800,
  });
  assert.deepEqual(tags, [{ key: 'a', value: '1' }]);
  const include = ['TAGS'];
  assert.deepEqual(api.describeTaskDefinition({ taskDefinition: 'web', include })['tags'], tags);
  assert.deepEqual(api.describeTaskDefinition({ taskDefinition: 'web' })['tags'], []);
});

test('DescribeTaskDefinition fails for an unknown family or revision, or a family with no ACTIVE revision', () => {
  const { api } = withRevisions('web');
  const error = 'ClientException: Unable to describe task definition.';
  assert.equal(
    catchEcsError(() => describeDefinition(api, 'none')),
    error,
  );
  assert.equal(
    catchEcsError(() => describeDefinition(api, 'web:2')),
    error,
  );
  api.deregisterTaskDefinition({ taskDefinition: 'web:1' });
  assert.equal(
    catchEcsError(() => describeDefinition(api, 'web')),
    error,
  );
  assert.equal(describeDefinition(api, 'web:1')['status'], 'INACTIVE');
});

const lists: readonly { readonly request: JsonObject; readonly expected: string }[] = [
  { request: {}, expected: 'job:1 web:2 web:10 web-admin:1' },
  { request: { sort: 'DESC' }, expected: 'web-admin:1 web:10 web:2 job:1' },
  { request: { familyPrefix: 'web' }, expected: 'web:2 web:10' },
  { request: { status: 'INACTIVE' }, expected: 'web:1' },
  { request: { maxResults: 2 }, expected: 'job:1 web:2 …2' },
  { request: { maxResults: 2, nextToken: '2' }, expected: 'web:10 web-admin:1' },
];

for (const { request, expected } of lists) {
  test(`ListTaskDefinitions ${JSON.stringify(request)} returns ${expected}`, () => {
    const { api } = withRevisions('web-admin', 'job', ...Array<string>(10).fill('web'));
    api.deregisterTaskDefinition({ taskDefinition: 'web:1' });
    for (const revision of [3, 4, 5, 6, 7, 8, 9]) {
      const taskDefinition = `web:${revision}`;
      api.deregisterTaskDefinition({ taskDefinition });
      api.deleteTaskDefinitions({ taskDefinitions: [taskDefinition] });
    }
    const { taskDefinitionArns, nextToken } = api.listTaskDefinitions(request);
    const names = (taskDefinitionArns as string[]).map((arn) => arn.split('/')[1]);
    const more = typeof nextToken === 'string' ? [`…${nextToken}`] : [];
    assert.equal([...names, ...more].join(' '), expected);
  });
}

test('ListTaskDefinitionFamilies treats a family as ACTIVE only if it has an ACTIVE revision', () => {
  const { api } = withRevisions('web', 'web', 'job');
  api.deregisterTaskDefinition({ taskDefinition: 'web:2' });
  api.deregisterTaskDefinition({ taskDefinition: 'job:1' });
  const families = (request: JsonObject) => api.listTaskDefinitionFamilies(request)['families'];
  assert.deepEqual(families({}), ['job', 'web']);
  assert.deepEqual(families({ status: 'ACTIVE' }), ['web']);
  assert.deepEqual(families({ status: 'INACTIVE' }), ['job']);
  assert.deepEqual(families({ familyPrefix: 'w' }), ['web']);
});

test('DeregisterTaskDefinition requires a revision', () => {
  const { api } = withRevisions('web');
  const error = catchEcsError(() => api.deregisterTaskDefinition({ taskDefinition: 'web' }));
  assert.match(error, /^InvalidParameterException: /);
});

test('DeleteTaskDefinitions deletes INACTIVE revisions and lists the others as failures', () => {
  const { world, api } = withRevisions('web', 'web');
  api.deregisterTaskDefinition({ taskDefinition: 'web:1' });
  const { taskDefinitions, failures } = api.deleteTaskDefinitions({
    taskDefinitions: ['web:1', 'web:2', 'web:3'],
  });
  assert.match(JSON.stringify(taskDefinitions), /web:1.*DELETE_IN_PROGRESS/);
  assert.deepEqual(
    (failures as JsonObject[]).map(({ arn }) => arn),
    [`${ARN}/web:2`, 'web:3'],
  );
  const error = catchEcsError(() => createWeb(world, { taskDefinition: 'web:1' }));
  assert.equal(error, 'ClientException: TaskDefinition is inactive'); // 1.75
});
