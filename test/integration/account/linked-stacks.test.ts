// @slow
// Sources: `Fn::GetStackOutput` in the CloudFormation Template Reference, and SetAlias in its API Reference.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkSetup, createSetup } from './scenarios.ts';

for (const [OutputName, verdict] of [
  ['Mode', 'stable'],
  ['Mood', 'failed'],
] as const)
  test(`the account decides about the output ${OutputName} of an outside stack`, async (t) => {
    const setup = createSetup();
    const Outputs = [{ OutputKey: 'Mode', OutputValue: 'fast' }];
    setup.account.stacks['settings'] = { template: { Resources: {} }, description: { Outputs } };
    const Value = { 'Fn::GetStackOutput': { StackName: 'settings', OutputName } };
    setup.container.Environment = [{ Name: 'MODE', Value }];
    const result = await checkSetup(t, setup);
    assert.equal(result.verdict, verdict, JSON.stringify(result.diagnosis));
    assert.deepEqual(result.inventions, []);
  });

test('under an alias, a stack has its own name', async (t) => {
  const setup = createSetup();
  const description = { StackName: 'legacy', AliasName: 'web' };
  setup.account.stacks['web'] = { template: structuredClone(setup.template), description };
  setup.template.Outputs = { Name: { Value: { Ref: 'AWS::StackName' } } };
  assert.equal((await checkSetup(t, setup)).stacks[0]?.outputs['Name'], 'legacy');
});
