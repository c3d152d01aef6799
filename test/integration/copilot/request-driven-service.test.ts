import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { listResourcesOfType } from '../../../src/aws/resources/index.ts';
import { loadWorlds } from '../../../src/deploy/workspace/transaction.ts';
import {
  COPILOT_ENV_STACK,
  type CopilotServiceOptions,
  createCopilotAddons,
  createCopilotEnvironment,
  createCopilotService,
} from '../../support/copilot.ts';
import { summarizeResult } from '../../support/stack-folder.ts';
import { openAccount } from './support.ts';

const alias = 'api.example.com';

async function openEnvironment(t: TestContext) {
  const account = openAccount(t);
  await account.deploy(COPILOT_ENV_STACK, createCopilotEnvironment());
  const listRecords = () =>
    loadWorlds(account.workspace.store)
      .flatMap(({ accounts }) => Object.values(accounts))
      .flatMap(({ other }) => listResourcesOfType(other, 'AWS::Route53::RecordSet'))
      .map(([, { Name }]) => maskTokens(String(Name)));
  return { ...account, listRecords };
}

function maskTokens(text: string): string {
  return text.replace(/[0-9a-f]{32}/g, '#');
}

const VARIANTS: { readonly [name: string]: CopilotServiceOptions } = {
  plain: {},
  alias: { alias },
  private: { isPrivate: true },
  tracing: { tracing: true },
  addons: { addons: 'addons.json', topic: true },
};

for (const [name, options] of Object.entries(VARIANTS)) {
  test(`the ${name} variant deploys and deletes`, async (t) => {
    const { deploy, remove, write, hasResource } = await openEnvironment(t);
    const listShared = () => ['NatGateway1', 'AppRunnerVpcEndpoint'].map(hasResource);
    write('addons.json', createCopilotAddons());
    const result = await deploy('api', createCopilotService(options));
    // The addons have a table, but no policy for the instance role.
    const warnings = name === 'addons' ? ['warning RESOURCE-NOT-GRANTED'] : [];
    assert.deepEqual(summarizeResult(result), ['stable', ...warnings]);
    assert.deepEqual(listShared(), [name === 'private', name === 'private']);
    assert.equal((await remove('api')).stacks[0]?.status, 'DELETE_COMPLETE');
    assert.deepEqual(listShared(), [false, false]);
  });
}

test('an alias writes its records, and a delete removes them with the domain', async (t) => {
  const { deploy, remove, listRecords, takeEffects } = await openEnvironment(t);
  await deploy('api', createCopilotService({ alias }));
  const validation = [`_#.${alias}`, `_#.#.${alias}`, `_#.www.${alias}`];
  assert.deepEqual(listRecords(), [alias, ...validation]);
  assert.equal(takeEffects()[0], `associates the custom domain ${alias}`);
  await remove('api');
  assert.deepEqual(listRecords(), []);
  assert.deepEqual(takeEffects().map(maskTokens), [
    `disassociates the custom domain ${alias}`,
    `deletes the CNAME record ${alias}`,
    ...validation.map((name) => `deletes the certificate validation CNAME record ${name}`),
  ]);
});

test('a new alias replaces the previous one', async (t) => {
  const { deploy, listRecords } = await openEnvironment(t);
  await deploy('api', createCopilotService({ alias }));
  await deploy('api', createCopilotService({ alias: 'shop.example.com' }));
  assert.deepEqual(
    listRecords().map((name) => name.endsWith('shop.example.com')),
    [true, true, true, true],
  );
});

test('an alias outside the zone fails', async (t) => {
  const { deploy } = await openEnvironment(t);
  const result = await deploy('api', createCopilotService({ alias: 'api.example.org' }));
  assert.equal(result.stacks[0]?.status, 'ROLLBACK_COMPLETE');
  assert.match(JSON.stringify(result.diagnosis), /not permitted in zone example\.com/);
});

test('a zone that no stack creates is assumed to exist', async (t) => {
  const result = await openAccount(t).deploy('api', createCopilotService({ alias }));
  assert.equal(result.verdict, 'stable');
  assert.match(JSON.stringify(result.assumptions), /Hosted zone example\.com exists/);
});

test('the alias of another service fails, and its changed record then fails a delete once', async (t) => {
  const { deploy, remove, listRecords } = await openEnvironment(t);
  await deploy('api', createCopilotService({ alias }));
  const second = await deploy('web', createCopilotService({ name: 'web', alias }));
  assert.match(JSON.stringify(second.diagnosis), /domain api\.example\.com is not associated/);
  assert.equal((await remove('api')).stacks[0]?.status, 'DELETE_FAILED');
  assert.deepEqual(listRecords(), [alias]);
  assert.equal((await remove('api')).stacks[0]?.status, 'DELETE_COMPLETE');
});

test('another handler of the same type name is assumed to succeed', async (t) => {
  const { deploy, takeEffects } = openAccount(t);
  const ServiceToken = 'arn:aws:lambda:us-east-1:000000000000:function:aliases';
  const Properties = { ServiceToken, Aliases: [alias], AppDNSName: 'example.com' };
  const Resources = { Aliases: { Type: 'Custom::CustomDomainFunction', Properties } };
  const { verdict, assumptions } = await deploy('env', { Resources });
  assert.deepEqual([verdict, takeEffects()], ['stable', []]);
  assert.match(JSON.stringify(assumptions), /Custom resource Aliases succeeds/);
});

test('retained custom resources receive no delete request', async (t) => {
  const { deploy, remove, takeEffects, hasResource, listRecords } = await openEnvironment(t);
  const { Resources, ...sections } = createCopilotService({ alias, isPrivate: true });
  for (const id of ['EnvControllerAction', 'CustomDomainAction']) {
    Resources[id] = { ...Resources[id], DeletionPolicy: 'Retain' };
  }
  await deploy('api', { ...sections, Resources });
  takeEffects();
  await remove('api');
  assert.deepEqual(
    [takeEffects(), hasResource('NatGateway1'), listRecords().length],
    [[], true, 4],
  );
});
