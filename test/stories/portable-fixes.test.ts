import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';
import { parseArchive } from '../support/archive.ts';
import { checkFixesElsewhere } from '../support/portable-fixes.ts';
import { ROOT } from '../support/root.ts';
import { listSeeds, SEEDS } from '../support/seeds.ts';

const STORIES = join(ROOT, 'test/stories');
/** A line of an ending that starts with a finding's code. */
const FINDING = /^[A-Z]+(-[A-Z]+)+ /m;

test('every verified fix of a story also works with another seed, stack name and account', async (t) => {
  const paths = readdirSync(STORIES, { recursive: true, encoding: 'utf8' });
  const seeds = listSeeds(Math.ceil(SEEDS / 200));
  const verified = [];
  for (const path of paths.filter((file) => file.endsWith('.txtar'))) {
    const { files } = parseArchive(readFileSync(join(STORIES, path), 'utf8'));
    if (!files.some(([name, text]) => name.startsWith('ending') && FINDING.test(text))) continue;
    const inputs = Object.fromEntries(files.filter(([name]) => name.endsWith('.yml')));
    const options = parse(inputs['options.yml'] ?? '{}');
    verified.push(...(await checkFixesElsewhere(t, inputs, seeds, options)));
  }
  assert.ok(verified.length >= 6, `the stories have verified fixes: ${verified.join(', ')}`);
});
