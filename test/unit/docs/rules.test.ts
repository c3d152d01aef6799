import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ROOT } from '../../support/root.ts';

const RULE_ROW = /^\| (\d+\.\d+|[A-Z]\d+) +\|.*$/gm;
const ECS_CITATION = /(?<![\w.])(?:[1-9]|10)\.\d{1,3}(?![\w.]*\d)/g;
/** Excludes V8, the JavaScript engine. */
const CLOUDFORMATION_CITATION = /\b(?!V8\b)[CDEFIKLPRTV][1-9]\d?\b/g;

function readFiles(folder: string, extension: string): readonly string[] {
  return readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith(extension))
    .map((name) => readFileSync(join(ROOT, folder, name), 'utf8'));
}

/** Finds the rule numbers cited in the comments of a source folder. */
function findCitations(folder: string, pattern: RegExp): readonly string[] {
  return readFiles(folder, '.ts')
    .flatMap((source) => source.match(/\/\*[\s\S]*?\*\/|\/\/ .*/g) ?? [])
    .flatMap((comment) => comment.match(pattern) ?? []);
}

const rules = readFiles('docs/contributing/specification', '.md')
  .flatMap((page) => [...page.matchAll(RULE_ROW)])
  .map(([row, number = '']) => ({ number, status: row.split(/(?<!\\)\|/).at(-2) ?? '' }));
const numbers = rules.map(({ number }) => number);

function assertDocumented(citations: readonly string[]): void {
  const undocumented = [...new Set(citations)].filter((number) => !numbers.includes(number));
  assert.deepEqual(undocumented, []);
}

test('the specification contains the ECS, template and stack rules', () => {
  for (const prefix of [/^[1-9]/, /^[ADFPTV]/, /^[CEIKLR]/]) {
    const count = numbers.filter((number) => prefix.test(number)).length;
    assert(count > 100, `Only ${count} rules match ${prefix}`);
  }
});

test('every rule states whether it is simulated', () => {
  const invalid = rules.filter(({ status }) => !/^ *(yes|no|partly)\b/.test(status));
  assert.deepEqual(invalid, []);
});

test('rule numbers are unique across pages', () => {
  const duplicates = numbers.filter((number, index) => numbers.indexOf(number) !== index);
  assert.deepEqual(duplicates, []);
});

for (const folder of [
  'src/aws/ecs',
  'src/runtime/simulated',
  'src/cloudformation/resources/ecs',
  'src/base/events',
]) {
  test(`ECS rules cited in ${folder} are documented`, () => {
    assertDocumented(findCitations(folder, ECS_CITATION));
  });
}

test('CloudFormation rules cited in src are documented', () => {
  const citations = findCitations('src', CLOUDFORMATION_CITATION);
  assert(citations.length > 100);
  assertDocumented(citations);
});
