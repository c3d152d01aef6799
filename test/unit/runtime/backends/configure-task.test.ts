import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ContainerEntries } from '../../../../src/base/common/index.ts';
import { parseConfig } from '../../../../src/input/discovery/config-format.ts';
import { configureTask } from '../../../../src/runtime/backends/containers/configure-task.ts';
import { resolveContainerValues } from '../../../../src/runtime/containers/index.ts';

const SERVICE = 'arn:aws:ecs:us-east-1:000000000000:service/shop/api';
const STACK = {
  stackId: 'id',
  stackName: 'shop',
  deletedAtMs: null,
  update: null,
  resources: { Api: { logicalId: 'Api', physicalId: SERVICE } },
};
const DEFINITION = {
  name: 'api',
  image: 'api:1',
  entryPoint: [],
  command: [],
  environment: [
    { name: 'WORKERS', value: 'placeholder-workers' },
    { name: 'SEARCH_URL', value: 'https://search.corp' },
  ],
  secrets: [
    { name: 'SIGNING_KEY', valueFrom: 'prod/key' },
    { name: 'DB_USER', valueFrom: 'own:absent-key' },
  ],
  unread: [],
};

function configure(yaml: string, overrides: object = {}, options: object = {}) {
  const entries = parseConfig(yaml, 'overcast-cfn.yml').containers as ContainerEntries;
  const world = { accounts: {}, engine: { active: [], stacks: { id: STACK } } } as never;
  const values = {
    secret: (_: unknown, unknown: string) => ({ unknown, isMade: unknown.startsWith('own:') }),
  };
  const spec = { owner: SERVICE, containers: [{ ...DEFINITION, ...overrides }] } as never;
  const owner = { images: {}, ...options } as never;
  const task = configureTask({ world, entries, values }, spec, owner);
  const resolved = resolveContainerValues(
    { ...task, owner } as never,
    task.spec.containers[0] as never,
    { reveal: (_, text) => text, secret: (_, valueFrom) => `secret ${valueFrom}` },
  );
  assert.ok('image' in resolved);
  return { ...resolved, local: task.local['api'], assumed: task.assumed.join('\n') };
}

test('a test value replaces a variable or a secret, and the assumptions name only the variable', () => {
  const { environment, assumed } = configure(
    'containers: { api: { environment: { WORKERS: 4711, SIGNING_KEY: sesame } } }',
  );
  assert.deepEqual(
    environment.filter((one) => /^(WORKERS|SIGNING_KEY)=/.test(one)),
    ['WORKERS=4711', 'SIGNING_KEY=sesame'],
  );
  assert.match(assumed, /WORKERS, SIGNING_KEY/);
  assert.doesNotMatch(assumed, /4711|sesame/);
});

test('a test value supplies nothing that the container would lack on AWS', () => {
  const yaml = 'containers: { api: { environment: { REDIS_HOST: test, DB_USER: test } } }';
  const { environment, assumed } = configure(yaml);
  assert.doesNotMatch(environment.join(), /=test/);
  assert.match(assumed, /no test value for REDIS_HOST, DB_USER/);
  const withFiles = configure(yaml, { unread: ['environmentFiles'] });
  assert.deepEqual(withFiles.local?.testVariables, ['REDIS_HOST']);
});

test('the most specific key wins, and the key of another service has no effect', () => {
  const { environment } = configure(`containers:
  shop/Api/api: { environment: { WORKERS: 3 } }
  api: { environment: { WORKERS: 1, SEARCH_URL: general } }
  Jobs/api: { environment: { SEARCH_URL: other } }`);
  assert.deepEqual(environment.slice(0, 2), ['WORKERS=3', 'SEARCH_URL=general']);
});

test('a configured image replaces neither a build nor the image of --image', () => {
  const yaml = 'containers: { api: { image: stub } }';
  assert.equal(configure(yaml, {}, { built: { 'api:1': 'built' } }).image, 'built');
  assert.equal(configure(yaml, {}, { images: { 'api:1': 'given' } }).image, 'given');
});
