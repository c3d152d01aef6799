// A value of the command reaches both versions, so its refusal must not count as a fault of the base.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { overcast } from '../../support/command.ts';
import { createServiceResources } from '../../support/stack-folder.ts';
import { createRepository } from './sample-repository.ts';

const Rules = {
  Allowed: { Assertions: [{ Assert: { 'Fn::Not': [{ 'Fn::Equals': [{ Ref: 'Value' }, '7'] }] } }] },
};
const CASES = [
  { declaration: { AllowedValues: ['small', 'large'] }, good: 'large', bad: 'huge' },
  { declaration: { AllowedPattern: '[a-z]+' }, good: 'web', bad: 'Web' },
  { declaration: { Type: 'Number', MaxValue: 9 }, good: '2', bad: '10' },
  { declaration: { Type: 'Number' }, good: '2', bad: 'two' },
  { declaration: { NoEcho: true, MinLength: 8 }, good: 'long-enough-1', bad: 'zq1' },
  { declaration: {}, sections: { Rules }, good: '2', bad: '7' },
];

/** The change adds a topic. */
function createChange(t, Parameters, sections = {}, files = {}) {
  const toText = (more) =>
    JSON.stringify({
      Parameters,
      ...sections,
      Resources: { ...createServiceResources(), ...more },
    });
  const directory = createRepository(
    t,
    { 'web.json': toText({}), ...files },
    { 'web.json': toText({ Topic: { Type: 'AWS::SNS::Topic' } }) },
  );
  return (command, ...options) =>
    overcast([command, 'web.json', '--base', 'HEAD', '--only-new', ...options], directory);
}

test('--only-new fails on a value of the command that both versions refuse, and passes a valid one', async (t) => {
  const property = fc.property(
    fc.constantFrom(...CASES),
    fc.constantFrom('check', 'deploy'),
    ({ declaration, sections, good, bad }, command) => {
      const run = createChange(t, { Value: { Type: 'String', ...declaration } }, sections);
      const refused = run(command, '--parameter-overrides', `Value=${bad}`);
      assert.equal(refused.code, sections ? 1 : 2, refused.stdout);
      assert.doesNotMatch(refused.stdout, /also in the base/i);
      assert.equal(run(command, '--parameter-overrides', `Value=${good}`).code, 0);
    },
  );
  const examples = CASES.map((one, index) => [one, index % 2 ? 'check' : 'deploy']);
  await fc.assert(property, { seed: 1, numRuns: 12, examples, endOnFailure: true });
});

test('deploy --only-new fails on a parameter without a value, and passes with the printed option', (t) => {
  const run = createChange(t, { Value: { Type: 'String' } });
  const { code, stdout } = run('deploy');
  assert.equal(code, 2, stdout);
  assert.match(stdout, /To use placeholders: .* --invent\n/);
  assert.equal(run('deploy', '--invent').code, 0);
});

test("a refused value of the project's own files stays old beside a valid one of the command", (t) => {
  const Other = { Type: 'String' };
  const Size = { Type: 'String', AllowedValues: ['small', 'large'] };
  const file = { 'values.json': '{ "Size": "huge" }' };
  for (const [run, ...options] of [
    [createChange(t, { Other, Size: { ...Size, Default: 'huge' } })],
    [createChange(t, { Other, Size }, {}, file), '--parameters-file', 'values.json'],
  ]) {
    const { code, stdout } = run('check', ...options, '--parameter-overrides', 'Other=a');
    assert.equal(code, 0, stdout);
    assert.match(stdout, /Also in the base\n.*TEMPLATE-REFUSED/);
  }
});
