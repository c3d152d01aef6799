import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { parseEnvironmentFile } from '../../../../src/runtime/backends/containers/environment-files.ts';

test('an environment file keeps each value as written, with either line ending', async () => {
  const variables = fc.dictionary(
    fc.stringMatching(/^[A-Z]\w{0,8}$/),
    fc.stringMatching(/^[ -~]{2,20}$/),
  );
  await fc.assert(
    fc.property(variables, fc.constantFrom('\n', '\r\n'), (given, ending) => {
      const lines = Object.entries(given).flatMap(([name, value]) => [
        `${name}=${value}`,
        `#${name}=old`,
        '',
        'empty=',
        'c2VjcmV0cw==',
      ]);
      assert.deepEqual([...parseEnvironmentFile(lines.join(ending))], Object.entries(given));
    }),
    { seed: 1 },
  );
});
