import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { joinHelp } from '../../../../src/base/common/index.ts';

const line = fc.stringMatching(/^[ -~]{1,20}$/);

test('joined advice adds nothing to the lines that a user pastes', async () => {
  const advice = fc.array(fc.array(line, { minLength: 1, maxLength: 3 }), { maxLength: 4 });
  const property = fc.property(advice, (parts) => {
    const joined = joinHelp(...parts.map((lines) => lines.join('\n'))).hint.split('\n');
    for (const pasted of parts.flatMap((lines) => lines.slice(1)))
      assert.ok(joined.includes(pasted), pasted);
  });
  await fc.assert(property, { seed: 1 });
});

test('joined sentences form one paragraph', () => {
  assert.equal(joinHelp('Set it.', undefined, '', 'Or omit it.').hint, 'Set it. Or omit it.');
});
