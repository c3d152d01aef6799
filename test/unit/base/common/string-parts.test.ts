import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { escapeSub, flattenText } from '../../../../src/base/common/index.ts';

test('every spelling of an expression has the same text', async () => {
  const literal = fc.constantFrom('', 'a', ':host::', '$ ', `\${x}`, '{}');
  const part = fc.oneof(literal, fc.constantFrom({ Ref: 'Secret' }, { Ref: 'AWS::Region' }));
  const property = fc.property(fc.array(part), (parts) => {
    const expected = parts.map((one) => (typeof one === 'string' ? one : `<${one.Ref}>`)).join('');
    const direct = parts.map((one) =>
      typeof one === 'string' ? escapeSub(one) : `\${${one.Ref}}`,
    );
    const variables = Object.fromEntries(parts.map((one, index) => [`V${index}`, one]));
    const mapped = { 'Fn::Sub': [parts.map((_, index) => `\${V${index}}`).join(''), variables] };
    for (const written of [
      { 'Fn::Join': ['', parts] },
      { 'Fn::Sub': direct.join('') },
      mapped,
      { 'Fn::Join': ['-', [mapped]] },
    ])
      assert.equal(
        flattenText(written, ({ Ref }) => `<${Ref}>`),
        expected,
      );
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
});
