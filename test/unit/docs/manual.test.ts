import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { assertGoldenFile } from '../../support/golden.ts';
import { ROOT } from '../../support/root.ts';
import { findCode, findLinks, listPages, listUserPages, readPage } from './pages.ts';

test('no page lets npx download a package named overcast-cfn', () => {
  const commands = listPages()
    .flatMap(findCode)
    .filter((code) => /\bnpx (?:-\S+ )*overcast-cfn/.test(code));
  assert(commands.length > 0);
  assert.deepEqual(
    commands.filter((code) => !/npx --no (-- )?overcast-cfn/.test(code)),
    [],
  );
});

test('no user page links to the design decisions', () => {
  const linking = listUserPages().filter((page) =>
    findLinks(page).some(({ path }) => path.endsWith('decisions.md')),
  );
  assert.deepEqual(
    linking.map(({ path }) => path),
    [],
  );
});

test('docs/concepts/accuracy.md has the totals of the conformance table', () => {
  const [totals = ''] =
    /^\| Total \|.*/m.exec(readPage('docs/contributing/conformance.md').text) ?? [];
  const figures = [...totals.matchAll(/(\d+) \/ (\d+) \/ (\d+)/g)].map(
    ([, match, differ, notPorted]) =>
      `${match} of ${Number(match) + Number(differ) + Number(notPorted)}`,
  );
  const { path, text } = readPage('docs/concepts/accuracy.md');
  const cell = /\d+ of \d+(?= \| \| This version)/g;
  assert.equal(text.match(cell)?.length, 2);
  assertGoldenFile(
    join(ROOT, path),
    text,
    text.replace(cell, () => figures.shift() ?? ''),
  );
});
