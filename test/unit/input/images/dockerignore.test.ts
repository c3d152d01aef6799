import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { parseDockerignore } from '../../../../src/input/images/index.ts';

for (const [rules, path, expected] of [
  ['**/log', 'src/log/a.txt', true],
  ['**/log', 'src/catalog/a.txt', false],
  ['**.md', 'README.md', true],
  ['**.md', 'docs/guide/a.md', true],
  ['**.md', 'docs/a.mdx', false],
  ['*\n!**.js', 'src/a.js', false],
  ['docs/**.md', 'docs/a.md', false],
  ['**.m?', 'a.md', false],
  ['[Bb]in/', 'Bin/app.dll', true],
  ['bin', 'Bin/app.dll', false],
  ['*.md\r\n!README.md\r\n', 'README.md', false],
  ['\uFEFFdist', 'dist/a.js', true],
  ['c++', 'c++/a.h', true],
  ['# dist', 'dist/a.js', false],
] as const)
  test(`${JSON.stringify(rules)} ${expected ? 'excludes' : 'keeps'} ${path}`, () => {
    assert.equal(parseDockerignore(rules)(path, true), expected);
  });

test('a final exception keeps its file and its directory, whatever precedes it', async () => {
  const rules = fc.string({ unit: fc.constantFrom(...'ab/*?![]\\^$.(-\n ') });
  const property = fc.property(rules, (text) => {
    const isExcluded = parseDockerignore(`${text}\n!a/b`);
    assert.deepEqual([isExcluded('a/b', true), isExcluded('a', false)], [false, false]);
  });
  await fc.assert(property, { seed: 1, numRuns: 1000 });
});
