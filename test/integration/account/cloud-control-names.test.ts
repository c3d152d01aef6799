import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { readDataFile } from '../../../src/base/data/index.ts';
import { openAccountReader } from '../../../src/base/sdk/index.ts';
import { listNamedItems } from '../../../src/cloudformation/resources/index.ts';
import { getRegistry } from '../../../src/deploy/workspace/transaction.ts';
import {
  COMMON_TYPES,
  type NameRead,
} from '../../../src/features/account/facts/cloud-control-names.ts';
import { isolateAwsEnvironment } from '../../support/stub-account.ts';
import { ACCOUNT, type Item, REGION, toArn } from './account-state.ts';
import { checkSetup, createSetup, summarize } from './scenarios.ts';

const { entries } = readDataFile<{ entries: Record<string, NameRead> }>('name-reads.json');

test('each common type is read by the property that the simulation takes as its name', () => {
  for (const type of COMMON_TYPES) {
    const { property = '' } = entries[type] ?? {};
    const facts = getRegistry().facts(type);
    const [item] = facts ? listNamedItems(facts, { [property]: 'orders' }) : [];
    assert.equal(item?.parts.at(-1), property, type);
  }
});

test('each identifier ends with the name, and each action only reads', () => {
  assert.ok(Object.keys(entries).length > 200);
  for (const [type, { identifier, actions }] of Object.entries(entries)) {
    const rest = identifier.replace(/\$\{(Partition|Region|Account|URLSuffix)\}/g, '');
    assert.match(rest, /^[^$]*\$\{Name\}$/, type);
    assert.notEqual(actions.length, 0, type);
    for (const action of actions) {
      assert.doesNotMatch(action, /:(Create|Put|Update|Delete|Tag|Untag|PassRole)/, type);
      assert.doesNotMatch(
        action,
        /Decrypt|GetSecretValue|GetParameter|GetFunction|s3:GetObject/,
        type,
      );
    }
  }
});

test('no type whose read can return a secret value is listed', () => {
  const types = `Lambda::Function SSM::Parameter SecretsManager::Secret CodeBuild::Project
    CodePipeline::Pipeline Events::Connection Glue::Connection Glue::Job Batch::JobDefinition
    AutoScaling::LaunchConfiguration ElasticBeanstalk::Environment Location::APIKey`.split(/\s+/);
  assert.deepEqual(
    types.filter((type) => `AWS::${type}` in entries),
    [],
  );
});

/** Checks a new resource. Cloud Control is a server that answers the SDK with this error, if any. */
async function check(t: TestContext, resource: Item, error?: string) {
  const requests: unknown[] = [];
  const server = createServer(async (request, response) => {
    requests.push(await json(request));
    const found = { ResourceDescription: { Properties: '{"Description":"private text"}' } };
    response.writeHead(error ? 400 : 200, { 'content-type': 'application/x-amz-json-1.0' });
    response.end(JSON.stringify(error ? { __type: error, Message: 'Refused' } : found));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  isolateAwsEnvironment(t);
  const endpointUrl = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const reader = await openAccountReader({ region: REGION, endpointUrl });
  t.after(() => {
    reader.close();
    server.close();
  });
  const setup = createSetup();
  setup.template.Resources.Named = resource;
  setup.account.handlers['cloudcontrol:GetResource'] = ({ TypeName, Identifier }) =>
    reader.read('cloudcontrol', 'GetResource', { TypeName, Identifier });
  const result = await checkSetup(t, setup);
  assert.doesNotMatch(JSON.stringify(result), /private text/);
  const unchecked = (result.uncheckedFacts ?? []).filter(({ subject }) => /is taken/.test(subject));
  return { ...summarize(result), requests, unchecked };
}

const TOPIC = { Type: 'AWS::SNS::Topic', Properties: { TopicName: 'orders' } };
const VAULT = { Type: 'AWS::Backup::BackupVault', Properties: { BackupVaultName: 'orders' } };
const toRule = (others: Item = {}) => ({
  Type: 'AWS::Events::Rule',
  Properties: { Name: 'orders', EventPattern: { source: ['shop'] }, ...others },
});
const QUEUE = { Type: 'AWS::SQS::Queue', Properties: { QueueName: 'orders' } };

for (const [resource, Identifier] of [
  [TOPIC, toArn('sns', 'orders')],
  [toRule(), toArn('events', 'rule/orders')],
  [QUEUE, `https://sqs.${REGION}.amazonaws.com/${ACCOUNT}/orders`],
  [VAULT, 'orders'],
] as const) {
  test(`the name of an ${resource.Type} that is found is taken`, async (t) => {
    const { findings, requests } = await check(t, resource);
    assert.deepEqual(requests, [{ TypeName: resource.Type, Identifier }]);
    assert.match(findings.join(), /NAME-TAKEN/);
  });
}

test('a name that is not found is free', async (t) => {
  const { verdict, unchecked } = await check(t, TOPIC, 'ResourceNotFoundException');
  assert.deepEqual([verdict, unchecked], ['stable', []]);
});

for (const error of ['AccessDeniedException', 'TypeNotFoundException', 'GeneralServiceException']) {
  test(`a name is not checked after ${error}`, async (t) => {
    const { verdict, unchecked } = await check(t, TOPIC, error);
    assert.deepEqual([verdict, unchecked.length], ['stable', 1]);
  });
}

test('a denial outside the documented policy lists the actions to grant', async (t) => {
  const { verdict, unchecked } = await check(t, VAULT, 'AccessDeniedException');
  assert.equal(verdict, 'stable');
  assert.match(
    unchecked[0]?.action ?? '',
    /^cloudformation:GetResource, .*backup:DescribeBackupVault/,
  );
});

test('a rule on the default bus does not take the name on another bus', async (t) => {
  const { verdict, requests, unchecked } = await check(t, toRule({ EventBusName: 'shop' }));
  assert.deepEqual([verdict, requests, unchecked.length], ['stable', [], 1]);
});
