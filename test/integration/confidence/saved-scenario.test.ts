import assert from 'node:assert/strict';
import { test } from 'node:test';
import { getAtPath } from '../../../src/base/common/index.ts';
import { parseScenario, SCENARIO_SCHEMA } from '../../../src/input/scenario/parse-scenario.ts';
import {
  createServiceResources,
  createStackFolder,
  summarizeResult,
} from '../../support/stack-folder.ts';

const TEMPLATE = { Resources: createServiceResources() };
const CRASH = "images: { 'example.com/api:1': { exits: { after: 1s, code: 7 } } }";

test('every list or mapping of the world can be left empty in three ways', () => {
  const keys = Object.keys(getAtPath(SCENARIO_SCHEMA, ['properties', 'world', 'properties']) ?? {});
  assert.ok(keys.includes('secrets'));
  for (const key of keys.filter((name) => name !== 'vpc_cidr')) {
    const [first, ...others] = ['', '{}', '[]'].map(
      (empty) => parseScenario(`world:\n  ${key}: ${empty}`, 'scenario.yml').world,
    );
    assert.match(JSON.stringify(first?.[key]), /^(\{\}|\[\])$/);
    for (const other of others) assert.deepEqual(other, first);
  }
});

test('an empty signals key means that no signal arrives', async (t) => {
  const { deploy, write } = createStackFolder(t);
  const Resources = {
    Handle: { Type: 'AWS::CloudFormation::WaitConditionHandle' },
    Wait: {
      Type: 'AWS::CloudFormation::WaitCondition',
      Properties: { Handle: { Ref: 'Handle' }, Timeout: '60' },
    },
  };
  const result = await deploy(
    { Resources },
    { scenario: write('scenario.yml', 'world: { signals: }') },
  );
  assert.equal(result.verdict, 'failed');
});

test('a changed scenario is reported until a deployment tries it', async (t) => {
  const { deploy, write } = createStackFolder(t);
  await deploy(TEMPLATE);
  const options = { scenario: write('scenario.yml', CRASH) };
  for (const result of [await deploy(TEMPLATE, options), await deploy(TEMPLATE, options)]) {
    assert.deepEqual(summarizeResult(result), ['stable', 'warning SCENARIO-NOT-APPLIED']);
  }
  const updated = await deploy({ Resources: createServiceResources({ task: { Memory: '1024' } }) });
  assert.ok(!summarizeResult(updated).includes('warning SCENARIO-NOT-APPLIED'));
  assert.match(updated.diagnosis[0]?.hint ?? '', /scenario of an earlier command \(images\)/);
});

test('the scenario that a stack was created with is not reported', async (t) => {
  const { deploy, write } = createStackFolder(t);
  const options = {
    scenario: write('scenario.yml', "images: { 'example.com/*': { output: ready } }"),
  };
  await deploy(TEMPLATE, options);
  assert.deepEqual(summarizeResult(await deploy(TEMPLATE, options)), ['stable']);
  const failed = await deploy({ Resources: createServiceResources({ task: { Memory: '1' } }) });
  assert.equal(failed.verdict, 'failed');
  assert.doesNotMatch(JSON.stringify(failed.diagnosis), /earlier command/);
});

test("a finding does not call the command's own scenario an earlier one", async (t) => {
  const { deploy, write } = createStackFolder(t);
  const own = await deploy(TEMPLATE, { scenario: write('scenario.yml', CRASH) });
  assert.doesNotMatch(own.diagnosis[0]?.hint ?? 'earlier command', /earlier command/);
  assert.match((await deploy(TEMPLATE)).diagnosis[0]?.hint ?? '', /earlier command/);
});
