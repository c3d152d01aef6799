import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import {
  continueRollback,
  type DeployRequest,
  deleteStacks,
  deploy,
  executeChangeSet,
  explain,
  listServices,
  listStacks,
} from '../../../../src/features/index.ts';
import { createTempDir } from '../../../support/command.ts';

const TEMPLATE = `Resources:
  Task: { Type: AWS::ECS::TaskDefinition, Properties: { ContainerDefinitions: [{ Name: web, Image: web, Memory: 128 }] } }
  Service: { Type: AWS::ECS::Service, Properties: { DesiredCount: 0, TaskDefinition: !Ref Task } }
`;

/** Deploys the stack `shop` in each region. */
async function shopIn(t: TestContext, ...regions: readonly string[]) {
  const folder = createTempDir(t);
  const common = { stateDir: join(folder, 'state'), predict: false };
  const target = join(folder, 'shop.yml');
  writeFileSync(target, TEMPLATE);
  for (const region of regions) {
    const scenario = join(folder, `${region}.yml`);
    writeFileSync(scenario, `region: ${region}`);
    const { result } = await deploy({ ...common, target, scenario });
    assert.equal(result.verdict, 'stable');
  }
  return { common, target };
}

test('commands find a stack in the region that its scenario selected', async (t) => {
  const { common, target } = await shopIn(t, 'eu-west-1');
  assert.equal(listStacks(common).items.length, 1);
  assert.equal((await listServices(common, 'shop')).items.length, 1);
  assert.equal(listStacks({ ...common, region: 'us-east-1' }).items.length, 0);
  assert.equal((await explain({ ...common, stack: 'shop' })).result.stacks[0]?.stackName, 'shop');
  const stackName = 'shop';
  const { result } = await continueRollback({ ...common, stackName });
  assert.match(JSON.stringify(result), /is in CREATE_COMPLETE/);
  const planned = { ...common, target, changeSet: 'next', region: 'eu-west-1', execute: false };
  await deploy({ ...planned, tags: { team: 'web' } });
  const updated = await executeChangeSet({ ...common, stackName, changeSet: 'next' });
  assert.equal(updated.result.stacks[0]?.status, 'UPDATE_COMPLETE');
  const deleted = await deleteStacks({ ...common, stackNames: [stackName] });
  assert.equal(deleted.result.stacks[0]?.status, 'DELETE_COMPLETE');
});

test('an ambiguous stack name selects the default region, or else requires a region', async (t) => {
  const { common } = await shopIn(t, 'eu-west-1', 'us-east-1', 'eu-west-2');
  const deleteShop = async (region?: string) => {
    const given = { ...common, stackNames: ['shop'], ...(region && { region }) };
    const [stack] = (await deleteStacks(given)).result.stacks;
    return stack?.stackId?.split(':')[3];
  };
  assert.equal(await deleteShop(), 'us-east-1');
  await assert.rejects(
    explain({ ...common, stack: 'shop' }),
    /shop exists in several environments: 000000000000/,
  );
  await assert.rejects(
    deleteShop(),
    /shop exists in several environments: 000000000000\/eu-west-1, 000000000000\/eu-west-2/,
  );
  assert.equal(await deleteShop('eu-west-2'), 'eu-west-2');
  assert.equal(await deleteShop(), 'eu-west-1');
});

const MAPPED = `Mappings: { Sizes: { eu-west-1: { Days: 3 }, eu-west-2: { Days: 5 } } }
Resources:
  Logs: { Type: AWS::Logs::LogGroup, Properties: { RetentionInDays: !FindInMap [Sizes, !Ref AWS::Region, Days] } }
`;

const REPEATED: readonly {
  readonly when: string;
  readonly first: Partial<DeployRequest>;
  readonly then: Partial<DeployRequest>;
  readonly regions: readonly string[];
}[] = [
  {
    when: 'no region is specified',
    first: { region: 'eu-west-2' },
    then: {},
    regions: ['eu-west-2'],
  },
  {
    when: '--invent could pick a region',
    first: { region: 'eu-west-2' },
    then: { invent: true },
    regions: ['eu-west-2'],
  },
  {
    when: 'another region is named',
    first: { region: 'eu-west-2' },
    then: { region: 'eu-west-1' },
    regions: ['eu-west-1', 'eu-west-2'],
  },
  {
    when: 'only another account is named',
    first: { region: 'eu-west-2' },
    then: { account: '111122223333', invent: true },
    regions: ['eu-west-1', 'eu-west-2'],
  },
];

for (const { when, first, then, regions } of REPEATED) {
  const behavior = regions.length === 1 ? 'updates the existing stack' : 'creates a second stack';
  test(`a second deploy ${behavior} when ${when}`, async (t) => {
    const folder = createTempDir(t);
    const target = join(folder, 'logs.yml');
    writeFileSync(target, MAPPED);
    const common = { stateDir: join(folder, 'state'), predict: false, target };
    await deploy({ ...common, ...first });
    const notes: string[] = [];
    const again = await deploy({ ...common, ...then, note: (text) => notes.push(text) });
    assert.equal(again.result.verdict, 'stable');
    const { items } = listStacks(common);
    assert.deepEqual(items.map(({ StackId }) => String(StackId).split(':')[3]).sort(), regions);
    const hasNote = notes.some((text) =>
      text.startsWith('Stack logs is in 000000000000/eu-west-2;'),
    );
    assert.equal(hasNote, regions.length === 1);
  });
}

test("a new environment-agnostic stack deploys to the environment of its assembly's existing stacks", async (t) => {
  const folder = createTempDir(t);
  const target = join(folder, 'cdk.out');
  mkdirSync(target);
  const artifact = (name: string, environment: string) => {
    const text = JSON.stringify({ Resources: { Topic: { Type: 'AWS::SNS::Topic' } } });
    writeFileSync(join(target, `${name}.json`), text);
    const properties = { templateFile: `${name}.json` };
    return { type: 'aws:cloudformation:stack', environment, properties };
  };
  const unknown = 'aws://unknown-account/unknown-region';
  const old = artifact('old', unknown);
  const own = artifact('own', 'aws://000000000000/eu-west-3');
  const common = { stateDir: join(folder, 'state'), predict: false, target };
  const run = (artifacts: object, region?: string) => {
    writeFileSync(join(target, 'manifest.json'), JSON.stringify({ version: '36.0.0', artifacts }));
    return deploy({ ...common, ...(region && { region }) });
  };
  await run({ old }, 'eu-west-1');
  await run({ added: artifact('added', unknown), old, own });
  const stackRegions = listStacks(common).items.map(({ StackName, StackId }) => [
    StackName,
    String(StackId).split(':')[3],
  ]);
  assert.deepEqual(Object.fromEntries(stackRegions), {
    added: 'eu-west-1',
    old: 'eu-west-1',
    own: 'eu-west-3',
  });
  assert.equal(stackRegions.length, 3);
});
