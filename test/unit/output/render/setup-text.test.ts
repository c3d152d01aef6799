import assert from 'node:assert/strict';
import { test } from 'node:test';
import { renderSetupStep } from '../../../../src/output/render/setup-text.ts';

const STEP = {
  obstacles: [{ text: 'Container web has no image here', isGuess: false }],
  file: 'overcast-cfn.yml',
  options: [],
  command: 'overcast-cfn deploy web.yml',
};

test('a step prints its command only if a setting or an option changes the outcome', () => {
  assert.equal(renderSetupStep(STEP).at(-1), 'Then run the command again.');
  for (const change of [{ options: ['--invent'] }, { block: 'secrets: {}' }])
    assert.equal(renderSetupStep({ ...STEP, ...change }).at(-1), STEP.command);
});
