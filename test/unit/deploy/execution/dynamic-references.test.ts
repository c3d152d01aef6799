import assert from 'node:assert/strict';
import { test } from 'node:test';
import { putResource } from '../../../../src/aws/resources/index.ts';
import type { JsonObject } from '../../../../src/base/common/index.ts';
import { resolveAccountReference } from '../../../../src/deploy/seeding/dynamic-references.ts';
import { seedWorld } from '../../../../src/deploy/seeding/seed-world.ts';
import { ensureEnvironment } from '../../../../src/deploy/workspace/environments.ts';
import { parseScenario } from '../../../../src/input/scenario/index.ts';
import { createWorld } from '../../../../src/runtime/world/index.ts';
import { ENV_KEY } from '../../../support/world.ts';

const SCENARIO = `world:
  secrets:
    shop/db: { username: shop }
    shop/json: '{"token": "hunter2"}'
    shop/text: hunter2
  ssm:
    /app/image: web:2
    /app/password: { type: SecureString, value: hunter2, versions: [hunter1] }
`;
const ARN = 'arn:aws:secretsmanager:us-east-1:000000000000:secret:made-AbCdEf';

function accountWith(scenario: string) {
  const world = createWorld();
  seedWorld(world, ENV_KEY, parseScenario(scenario, 'scenario.yml'));
  const account = ensureEnvironment(world, ENV_KEY);
  const addSecret = (arn: string, model: JsonObject) =>
    putResource(account.other, 'AWS::SecretsManager::Secret', arn, model);
  addSecret(ARN, { Name: 'made', SecretString: '{"key": 1}' });
  addSecret(`${ARN}2`, { Name: 'empty' });
  addSecret(`${ARN}3`, { Name: 'drawn', GenerateSecretString: {} });
  putResource(account.other, 'AWS::SSM::Parameter', '/made', { Name: '/made', Value: 'x' });
  return account;
}

const missing = "Secrets Manager can't find the specified secret.";
const noKey = 'Could not find a value associated with JSONKey in SecretString';
const secrets: readonly { id: string; key?: string; expected: string }[] = [
  { id: 'shop/db', expected: 'kept' },
  { id: 'shop/db', key: 'username', expected: 'kept' },
  { id: 'shop/db', key: 'password', expected: noKey },
  { id: 'shop/json', key: 'token', expected: 'kept' },
  { id: 'shop/text', expected: 'kept' },
  { id: 'shop/text', key: 'token', expected: 'Could not parse SecretString JSON' },
  { id: 'nowhere', expected: missing },
  { id: ARN, key: 'key', expected: 'kept' },
  { id: ARN.slice(0, -7), key: 'key', expected: 'kept' },
  { id: 'made', key: 'other', expected: noKey },
  { id: 'drawn', expected: 'kept' },
  {
    id: 'empty',
    expected: "Secrets Manager can't find the specified secret value for staging label: AWSCURRENT",
  },
];

for (const { id, key, expected } of secrets) {
  test(`D6: the secret ${id}${key === undefined ? '' : `, key ${key}`}: ${expected}`, () => {
    const reference = { service: 'secretsmanager', secretId: id } as const;
    const resolution = resolveAccountReference(accountWith(SCENARIO), {
      ...reference,
      ...(key === undefined ? {} : { jsonKey: key }),
    });
    assert.equal(resolution.type === 'refused' ? resolution.message : resolution.type, expected);
  });
}

const parameters = [
  { service: 'ssm', name: '/app/image', expected: 'web:2' },
  { service: 'ssm', name: '/made', expected: 'x' },
  { service: 'ssm-secure', name: '/app/password', expected: 'kept' },
  {
    service: 'ssm',
    name: '/app/password',
    expected: 'Non-secure ssm prefix was used for secure parameter /app/password',
  },
  {
    service: 'ssm',
    name: 'nowhere',
    expected: 'Unable to fetch parameters [nowhere] from parameter store for this account.',
  },
  { service: 'ssm', name: '/made', version: '1', expected: 'x' },
  {
    service: 'ssm',
    name: '/made',
    version: '2',
    expected: 'Unable to fetch parameters [/made] from parameter store for this account.',
  },
  {
    service: 'ssm',
    name: 'constructor',
    expected: 'Unable to fetch parameters [constructor] from parameter store for this account.',
  },
] as const;

for (const { expected, ...reference } of parameters) {
  test(`D5: ${Object.values(reference).join(':')}: ${expected}`, () => {
    const resolution = resolveAccountReference(accountWith(SCENARIO), reference);
    const fields = { refused: 'message', value: 'value', kept: 'type', assumed: 'text' } as const;
    assert.equal(
      Object.entries(resolution).find(([key]) => key === fields[resolution.type])?.[1],
      expected,
    );
  });
}

test('secrets and parameters are assumed to exist if the scenario lists none', () => {
  const account = accountWith('{}');
  const secret = resolveAccountReference(account, { service: 'secretsmanager', secretId: 'a' });
  assert.equal(secret.type, 'assumed');
  assert.equal(resolveAccountReference(account, { service: 'ssm', name: 'a' }).type, 'assumed');
});

test('a parsed scenario contains no secret values', () => {
  assert.doesNotMatch(JSON.stringify(parseScenario(SCENARIO, 'scenario.yml')), /hunter/);
});
