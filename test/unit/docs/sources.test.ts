import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listPages } from './pages.ts';

const PAGES = /^docs.contributing.specification./;
/** On these pages, rows without a number use the same notation. */
const STRICT_PAGES = /specification.(ecs.|express|app-runner)/;
const RULE_NUMBER = /^(\d+\.\d+|[A-Z]\d+[a-z]?)$/;
const SOURCE = /^([VFBSDM]|\d+\.\d+|[A-Z]\d+|`local`|arithmetic|\[Decision\]\(.*\))$/;
const NO_VERDICT = /^no\b|warning|assumption|decides no verdict/;

const toCells = (line: string) =>
  line
    .split(/(?<!\\)\|/)
    .slice(1, -1)
    .map((cell) => cell.trim());

/** The numbered rules, and the rows of other tables that have a Source column on the strict pages. */
const rules = listPages()
  .filter(({ path }) => PAGES.test(path))
  .flatMap(({ path, text }) => (text.match(/(^\|.*\n)+/gm) ?? []).map((table) => ({ path, table })))
  .flatMap(({ path, table }) => {
    const [header = [], , ...rows] = table.trimEnd().split('\n').map(toCells);
    const hasSources = header.at(-2) === 'Source';
    return rows
      .filter(([name = '']) => (hasSources && STRICT_PAGES.test(path)) || RULE_NUMBER.test(name))
      .map((cells) => ({
        name: cells[0],
        sources: hasSources ? (cells.at(-2) ?? '').split(', ') : [''],
        status: cells.at(-1) ?? '',
      }));
  });

test('every rule gives its kinds of source', () => {
  assert(rules.length > 650);
  assert.deepEqual(
    rules.filter(({ sources }) => !sources.every((source) => SOURCE.test(source))),
    [],
  );
});

test('a rule that rests on memory alone is marked as deciding no verdict', () => {
  const remembered = rules.filter(({ sources }) => sources.join() === 'M');
  assert.deepEqual(
    remembered.filter(({ status }) => !NO_VERDICT.test(status)),
    [],
  );
});
