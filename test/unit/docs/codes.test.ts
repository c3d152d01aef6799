import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { diffLines } from 'diff';
import { FINDING_CODES, loadFindingExplanations } from '../../../src/base/findings/index.ts';
import { NOT_SIMULATED } from '../../../src/cloudformation/resources/index.ts';
import { CASES, formatSample } from '../../integration/finding-samples/cases.ts';
import { assertGoldenFile } from '../../support/golden.ts';
import { ROOT } from '../../support/root.ts';
import { readPage, splitSections } from './pages.ts';

test('docs/reference/errors.md explains exactly the error codes that exist', () => {
  const source = readFileSync(join(ROOT, 'src/base/common/user-error.ts'), 'utf8');
  const [, union = ''] = /export type UserErrorCode =([^;]+);/.exec(source) ?? [];
  const codes = [...union.matchAll(/'(\w+)'/g)].map(([, code]) => code);
  const sections = splitSections(readPage('docs/reference/errors.md'), 2);
  assert.deepEqual([...sections.keys()], codes);
  for (const [code, text] of sections) assert(text.length > 80, `${code} is explained`);
});

const HOMES = readdirSync(join(ROOT, 'src/rules'))
  .filter((name) => !name.endsWith('.ts'))
  .sort();

test('each finding code has a folder of its name, and an explanation', () => {
  assert.deepEqual(HOMES, FINDING_CODES.map((code) => code.toLowerCase()).sort());
  for (const [code, text] of loadFindingExplanations())
    assert(text.length > 80, `${code} is explained`);
});

const SAMPLES = Object.fromEntries(
  Object.entries(CASES)
    .filter(([, { reason }]) => reason === undefined)
    .map(([code, sample]) => [code, formatSample(sample)]),
);

test('data/finding-samples.json is generated from the tested cases', () => {
  const path = join(ROOT, 'data/finding-samples.json');
  assertGoldenFile(path, readFileSync(path, 'utf8'), `${JSON.stringify(SAMPLES, null, 2)}\n`);
  for (const [code, paragraphs] of Object.entries(SAMPLES))
    assert(paragraphs.includes('Failing:') && paragraphs.includes('Corrected:'), code);
});

/** Shows a correction as a diff for each file that differs, if both versions have the same files. */
function mergeVersions(paragraphs: readonly string[]): readonly string[] {
  const [at, end] = [paragraphs.indexOf('Failing:'), paragraphs.indexOf('Corrected:')];
  const [failing, corrected] = [paragraphs.slice(at + 1, end), paragraphs.slice(end + 1)];
  if (at < 0 || failing.length !== corrected.length) return paragraphs;
  const blocks = failing.map((block, index) => {
    if (block === corrected[index]) return block;
    const lines = diffLines(removeFences(block), removeFences(corrected[index])).map(
      ({ added, removed, value }) => value.replace(/^(?=.)/gm, added ? '+' : removed ? '-' : ' '),
    );
    return `\`\`\`diff\n${lines.join('')}\`\`\``;
  });
  return [...paragraphs.slice(0, at), ...(at > 0 ? ['Correction:'] : []), ...blocks];
}

const removeFences = (block = '') => block.replace(/^```.*\n?/gm, '');

test('the findings page is generated from the catalog', () => {
  const page = 'docs/reference/findings.md';
  const { text } = readPage(page);
  const introduction = text.slice(0, text.indexOf('\n## '));
  const sections = [...loadFindingExplanations()].map(
    ([code, body]) =>
      `\n## ${code}\n\n${[body, ...mergeVersions(SAMPLES[code] ?? [])].join('\n\n')}\n`,
  );
  assertGoldenFile(join(ROOT, page), text, introduction + sections.join(''));
});

test('docs/reference/behaviour/not-simulated.md is generated from the list in the code', () => {
  const { text } = readPage('docs/reference/behaviour/not-simulated.md');
  const table = /^(?:\|.*\n)+/m;
  const rows = Object.entries(NOT_SIMULATED).map(([type, what]) => `| \`${type}\` | ${what} |\n`);
  assert.match(text, table);
  const now = text.replace(table, `| Type | Limitation |\n| --- | --- |\n${rows.join('')}`);
  assertGoldenFile(join(ROOT, 'docs/reference/behaviour/not-simulated.md'), text, now);
});
