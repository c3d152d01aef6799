import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { deleteStacks, deploy, stackResources } from '../../../src/features/index.ts';
import { runRetain } from '../../../src/features/migrate/commands/retain.ts';
import {
  COPILOT_CAPABILITIES,
  COPILOT_ENV_STACK,
  createCopilotAddons,
  createCopilotEnvironment,
  createCopilotService,
} from '../../support/copilot.ts';
import { createStackFolder } from '../../support/stack-folder.ts';

const API = 'shop-test-api';

/** Deploys a service with every feature, and a stack that relies on it without declaring that. */
async function setUp(t: TestContext) {
  const { folder, write } = createStackFolder(t);
  const stateDir = join(folder, 'state');
  const deployFile = async (stackName: string, target: string) => {
    const options = { stateDir, capabilities: COPILOT_CAPABILITIES, predict: false };
    const { result } = await deploy({ ...options, stackName, target, runtime: 'simulation' });
    assert.equal(result.verdict, 'stable', JSON.stringify(result.diagnosis));
  };
  const getId = (stack: string, id: string) =>
    stackResources({ stateDir }, stack).items.find((item) => item['LogicalResourceId'] === id)?.[
      'PhysicalResourceId'
    ];
  write('addons.json', createCopilotAddons());
  const features = {
    alias: 'api.example.com',
    isPrivate: true,
    addons: 'addons.json',
    topic: true,
  };
  const template = write('api.json', createCopilotService(features));
  await deployFile(COPILOT_ENV_STACK, write('env.json', createCopilotEnvironment()));
  await deployFile(API, template);
  const subscription = { Protocol: 'email', Endpoint: 'a@example.com' };
  const Resources = {
    Orders: {
      Type: 'AWS::SNS::Subscription',
      Properties: { TopicArn: getId(API, 'OrdersSNSTopic'), ...subscription },
    },
    Connector: {
      Type: 'AWS::AppRunner::VpcConnector',
      Properties: { Subnets: [getId(COPILOT_ENV_STACK, 'PrivateSubnet1')] },
    },
  };
  await deployFile('worker', write('worker.json', { Resources }));
  const preview = async () => {
    const { result, deletion } = await deleteStacks({ stateDir, stackNames: [API], dryRun: true });
    assert.equal(result.verdict, 'stable', JSON.stringify(result.diagnosis));
    assert.ok(deletion);
    return deletion;
  };
  return { folder, write, template, deployFile, preview };
}

test("the deletion of Copilot's service, before and after migrate retain", async (t) => {
  const { folder, template, deployFile, preview } = await setUp(t);
  const { resources, handlers, unmanaged, dependents, stacks } = await preview();
  const find = (id: string) => resources.find(({ logicalId }) => logicalId === id);
  const assertDestroyed = (stackName: string | undefined, ...ids: string[]) => {
    for (const id of ids)
      assert.deepEqual([find(id)?.stackName, find(id)?.action], [stackName, 'destroy'], id);
  };
  const affected = dependents.map(({ logicalId, effect }) => `${logicalId}: ${effect}`).join('\n');

  await t.test('the service and its URL are gone', () => {
    assertDestroyed(API, 'Service', 'VpcConnector', 'AccessRole', 'InstanceRole');
    assert.match(find('Service')?.lostEndpoint ?? '', /\.awsapprunner\.com$/);
  });
  await t.test('both handlers run', () => {
    assert.deepEqual(
      handlers.map(({ logicalId, knowledge }) => `${logicalId} ${knowledge}`),
      ['CustomDomainAction simulated', 'EnvControllerAction simulated'],
    );
  });
  await t.test('the domain is disassociated and its records are deleted', () => {
    const names = unmanaged.map(({ kind, name }) => `${kind} ${name}`);
    assert.ok(names.includes('custom-domain api.example.com'));
    assert.ok(names.includes('dns-record api.example.com'));
    assert.equal(names.filter((name) => name.startsWith('dns-record _')).length, 3);
  });
  await t.test('the last private workload takes the NAT gateways and the endpoint with it', () => {
    assert.deepEqual(stacks.find(({ role }) => role === 'other')?.changedParameters, [
      { name: 'NATWorkloads', before: 'api', after: '' },
      { name: 'AppRunnerPrivateWorkloads', before: 'api', after: '' },
    ]);
    assertDestroyed(
      COPILOT_ENV_STACK,
      'NatGateway1',
      'NatGateway2',
      'PrivateRoute1',
      'AppRunnerVpcEndpoint',
    );
    assert.match(affected, /^Connector: Loses outbound internet access/m);
  });
  await t.test("the environment's security group loses a rule", () => {
    assertDestroyed(API, 'ServiceSecurityGroup');
    assert.match(affected, /^EnvironmentSecurityGroup: Loses an inbound rule/m);
  });
  await t.test('subscriptions to its topic break, and nothing else is affected', () => {
    assertDestroyed(API, 'OrdersSNSTopic');
    assert.match(affected, /^Orders: Stops delivering/m);
    assert.equal(dependents.length, 3, affected);
  });
  await t.test('the addons lose their data', () => {
    assertDestroyed(stacks.find(({ role }) => role === 'nested')?.stackName, 'Table', 'Secret');
    assert.equal(find('Database')?.action, 'snapshot');
  });
  await t.test('after migrate retain, nothing is destroyed and no handler runs', async () => {
    const out = join(folder, 'retained');
    const options = { stack: undefined, nested: {}, notDeployed: [], uploadUrl: undefined };
    assert.deepEqual((await runRetain({ ...options, target: template, out })).blockers, []);
    await deployFile(API, join(out, 'api.json'));
    const after = await preview();
    assert.deepEqual(
      after.resources.map(({ logicalId, action }) => `${logicalId} ${action}`).sort(),
      resources
        .filter(({ stackName }) => stackName !== COPILOT_ENV_STACK)
        .map(({ logicalId }) => `${logicalId} retain`)
        .sort(),
    );
    assert.deepEqual([after.handlers, after.unmanaged, after.hasWarnings], [[], [], false]);
  });
});

test('the NAT gateways stay while another private workload is listed', async (t) => {
  const { write, deployFile, preview } = await setUp(t);
  const other = createCopilotService({ name: 'admin', isPrivate: true });
  await deployFile('shop-test-admin', write('admin.json', other));
  const { resources, stacks } = await preview();
  assert.deepEqual(
    resources.filter(({ stackName }) => stackName === COPILOT_ENV_STACK),
    [],
  );
  assert.equal(stacks.at(-1)?.changedParameters[0]?.after, 'admin');
});
