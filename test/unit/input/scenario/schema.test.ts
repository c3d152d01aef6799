import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';
import { SCENARIO_SCHEMA } from '../../../../src/input/scenario/parse-scenario.ts';
import { parseArchive } from '../../../support/archive.ts';
import { assertGoldenFile } from '../../../support/golden.ts';
import { ROOT } from '../../../support/root.ts';
import { matchesScenarioSchema, SCHEMA_FILE } from '../../../support/scenario-schema.ts';
import { findCodeBlocks, readPage } from '../../docs/pages.ts';

test('data/scenario.schema.json matches the parser', () => {
  const now = `${JSON.stringify(SCENARIO_SCHEMA, null, 2)}\n`;
  assertGoldenFile(SCHEMA_FILE, readFileSync(SCHEMA_FILE, 'utf8'), now);
});

const listFiles = (folder: string, ending: string) =>
  readdirSync(join(ROOT, folder), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith(ending))
    .map((name) => join(folder, name));

/** All scenarios in the documentation, sample templates and stories. */
const SCENARIOS: readonly (readonly [name: string, text: string])[] = [
  ...findCodeBlocks(readPage('docs/reference/scenario.md')).flatMap(({ language, body, from }) =>
    language === 'yaml' ? [[`docs/reference/scenario.md, at ${from}`, body] as const] : [],
  ),
  ...listFiles('templates', '.scenario.yml').map(
    (name) => [name, readFileSync(join(ROOT, name), 'utf8')] as const,
  ),
  ...listFiles('test/stories', '.txtar').flatMap((name) => {
    const { files } = parseArchive(readFileSync(join(ROOT, name), 'utf8'));
    return files.flatMap(([file, text]) =>
      file === 'scenario.yml' ? [[name, text] as const] : [],
    );
  }),
];

for (const [name, text] of SCENARIOS) {
  test(`the scenario of ${name} fits the schema for editors`, () => {
    assert(matchesScenarioSchema(parse(text) ?? {}), JSON.stringify(matchesScenarioSchema.errors));
  });
}
