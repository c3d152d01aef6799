import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  findTaskConnections,
  omitUnattempted,
  snapshotTasks,
} from '../../../../src/aws/ecs/index.ts';
import { putResource } from '../../../../src/aws/resources/index.ts';
import { assertDefined, type JsonObject } from '../../../../src/base/common/index.ts';
import type { BlockedConnection } from '../../../../src/base/events/index.ts';
import {
  advanceTime,
  createEcsWorld,
  createWeb,
  getEcsContext,
  getTestAccount,
  register,
} from '../../../support/ecs-world.ts';

const SSM = 'arn:aws:ssm:us-east-1:000000000000:parameter';
const SECRET = 'arn:aws:secretsmanager:us-east-1:000000000000:secret';
const toHost = (name: string) => `${name}.c0ffee.us-east-1.rds.amazonaws.com`;

/** Each database is named after the only place that leads to it. */
function listDatabases(role: JsonObject, value = 'none'): readonly string[] {
  const world = createEcsWorld();
  const put = (type: string, id: string, model: JsonObject) =>
    putResource(getTestAccount(world).other, `AWS::${type}`, id, model);
  for (const name of ['parameter', 'attached', 'managed', 'unrelated']) {
    put('RDS::DBInstance', name, {
      Engine: 'postgres',
      Endpoint: { Address: toHost(name), Port: '5432' },
      ...(name === 'managed' && { MasterUserSecret: { SecretArn: `${SECRET}:rds!db-1-AbC123` } }),
    });
  }
  const Value = `postgres://${toHost('parameter')}:5432/shop`;
  put('SSM::Parameter', '/shop/db/url', { Name: '/shop/db/url', Value });
  put('SecretsManager::Secret', `${SECRET}:rds!db-1-AbC123`, { SecretString: '{}' });
  put('SecretsManager::Secret', `${SECRET}:shop-XyZ789`, { Name: 'shop', SecretString: '{}' });
  put('SecretsManager::SecretTargetAttachment', 'a', {
    SecretId: `${SECRET}:shop-XyZ789`,
    TargetType: 'AWS::RDS::DBInstance',
    TargetId: 'attached',
  });
  const Principal = { Service: 'ecs-tasks.amazonaws.com' };
  const Statement = [{ Effect: 'Allow', Principal, Action: 'sts:AssumeRole' }];
  put('IAM::Role', 'app', { ...role, AssumeRolePolicyDocument: { Statement } });
  register(world, 'web:1', {
    containerDefinitions: [{ name: 'app', image: 'web:1', environment: [{ name: 'DB', value }] }],
    taskRoleArn: 'arn:aws:iam::000000000000:role/app',
  });
  createWeb(world);
  advanceTime(world, 0);
  const ecs = getEcsContext(world);
  const { spec } = assertDefined(snapshotTasks(ecs)[0], 'the service has a task');
  return findTaskConnections(ecs, spec.task)
    .map(({ endpoint }) => endpoint.resource.id)
    .sort();
}

const allow = (Action: string, Resource: string, ...more: JsonObject[]) => ({
  Policies: [{ PolicyDocument: { Statement: [{ Effect: 'Allow', Action, Resource }, ...more] } }],
});
const managed = (name: string) => ({ ManagedPolicyArns: [`arn:aws:iam::aws:policy/${name}`] });
const DENY = { Effect: 'Deny', Action: '*', Resource: `${SECRET}:rds!*` };

for (const [what, role, expected] of [
  ['a parameter', allow('ssm:GetParameter', `${SSM}/shop/db/url`), ['parameter']],
  ['a wildcard', allow('ssm:Get*', `${SSM}/shop/*`), ['parameter']],
  ['a path', allow('ssm:GetParametersByPath', `${SSM}/shop`), ['parameter']],
  ['a path with a slash', allow('ssm:GetParametersByPath', `${SSM}/shop/db/`), ['parameter']],
  ['another path', allow('ssm:GetParametersByPath', `${SSM}/sho`), []],
  ['writing a parameter', allow('ssm:PutParameter', '*'), []],
  ['an attached secret', allow('secretsmanager:Get*', `${SECRET}:shop-??????`), ['attached']],
  ['all secrets', allow('secretsmanager:GetSecretValue', '*'), ['attached', 'managed']],
  ['all secrets but one', allow('secretsmanager:*', '*', DENY), ['attached']],
  ['SecretsManagerReadWrite', managed('SecretsManagerReadWrite'), ['attached', 'managed']],
  ['AmazonSESFullAccess', managed('AmazonSESFullAccess'), []],
] as const) {
  test(`a task role with access to ${what} leads to ${expected.length} databases`, () => {
    assert.deepEqual(listDatabases(role), expected);
  });
}

test('a variable with the name or ARN of a secret or parameter leads to its database', () => {
  const names = ['shop', `${SECRET}:shop`, '/shop/db/url', `${SSM}/shop/db/url`];
  assert.deepEqual(
    [...names, `${SECRET}:rds!db-1-AbC123`].flatMap((name) => listDatabases({}, name)),
    ['attached', 'attached', 'parameter', 'parameter', 'managed'],
  );
});

for (const [line, hasOtherEndpoints, isAttempted] of [
  [`connection to server at "${toHost('a')}", port 5432 failed: Connection refused`, true, true],
  [`connection to server at "${toHost('b')}", port 5432 failed: Connection refused`, false, false],
  ['Error: connect ECONNREFUSED 172.18.0.4:5432', true, true],
  ['Error: connect ECONNREFUSED 172.18.0.4:6379', false, false],
  ['Error: connect ECONNREFUSED 127.0.0.1:5432', false, false],
  ['PDOException: SQLSTATE[HY000] [2002] Connection refused', false, true],
  ['PDOException: SQLSTATE[HY000] [2002] Connection refused', true, false],
  ["KeyError: 'PORT'", false, false],
] as const) {
  test(`a blocked stored address ${isAttempted ? 'explains' : 'does not explain'} ${line}`, () => {
    const blocked = { container: 'app', host: toHost('a'), port: 5432, storedIn: 'secret shop' };
    const containers = [{ name: 'app', logTail: [line] }];
    const kept = omitUnattempted([blocked as BlockedConnection], containers, hasOtherEndpoints);
    assert.equal(kept.length === 1, isAttempted);
  });
}
