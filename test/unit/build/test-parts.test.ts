import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { writeProjectFolder } from '../../support/project-folder.ts';
import { ROOT } from '../../support/root.ts';
import { enterDirectory, importScript } from './scripts.ts';

describe('the parts of the tests', () => {
  test('each file runs in npm test, in test:full or in its own suite, and in only one', async (t) => {
    const { QUICK_PATHS, selectFiles } = await importScript('test-parts.mjs');
    enterDirectory(t, () => ROOT);
    const { scripts } = JSON.parse(readFileSync('package.json', 'utf8'));
    assert.equal(scripts.test, 'node scripts/test.mjs');
    assert.equal(scripts['test:full'], 'node scripts/test.mjs --part=full');
    const suites = readdirSync('test').filter((name) => `test:${name}` in scripts);
    const selected = [{}, { part: 'full' }, { paths: suites.map((name) => `test/${name}/`) }];
    const all = readdirSync('test', { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.test.ts'))
      .map((name) => `test/${name.replaceAll('\\', '/')}`);
    assert.deepEqual(selected.flatMap((one) => selectFiles(one)).sort(), all.sort());
    for (const path of QUICK_PATHS) assert(existsSync(path), `QUICK_PATHS has a stale ${path}`);
  });

  test('the directory and the slow mark decide the part, and a path selects every part', async (t) => {
    const { selectFiles } = await importScript('test-parts.mjs');
    const [quick, marked, other] = ['unit/new/a', 'unit/new/b', 'new/c'].map(
      (name) => `test/${name}.test.ts`,
    ) as [string, string, string];
    const files = { [quick]: '', [marked]: '// @slow\n', [other]: '', 'test/docker/d.test.ts': '' };
    enterDirectory(t, () => writeProjectFolder(t, files));
    assert.deepEqual(selectFiles({}), [quick]);
    assert.deepEqual(selectFiles({ part: 'full' }), [other, marked]);
    assert.deepEqual(selectFiles({ paths: ['test\\unit'] }), [quick, marked]);
    assert.deepEqual(selectFiles({ part: 'full', paths: ['test/unit/'] }), [marked]);
    assert.deepEqual(selectFiles({ part: 'full', excluded: ['test/unit/'] }), [other]);
  });

  test("shards follow recorded times, ignore a stale row, and give a new file its directory's mean", async () => {
    const { divideIntoShards } = await importScript('test-shards.mjs');
    const times = new Map(Object.entries({ 'a/gone': 9, 'b/1': 3, 'b/2': 3, 'b/3': 3 }));
    assert.deepEqual(divideIntoShards(['a/deep/new', 'b/1', 'b/2', 'b/3'], 2, times), [
      ['a/deep/new'],
      ['b/1', 'b/2', 'b/3'],
    ]);
    assert.deepEqual(divideIntoShards(['c/1', 'c/2'], 3, new Map()), [['c/1'], ['c/2']]);
  });

  test('the commands for shards 1/n to n/n together select each file exactly once', async () => {
    const { selectShard } = await importScript('test-shards.mjs');
    const files = Array.from({ length: 11 }, (_, index) => `a/${index}`);
    for (const times of [new Map(), new Map(files.map((file, index) => [file, 10 + index]))])
      for (const count of [1, 2, 3, 4]) {
        const shards = Array.from({ length: count }, (_, index) => `${index + 1}/${count}`);
        assert.deepEqual(
          shards.flatMap((shard) => selectShard(files, shard, times)),
          files,
        );
      }
  });

  test('a malformed or empty shard is an error, and not a run that passes', async () => {
    const { selectShard } = await importScript('test-shards.mjs');
    for (const shard of ['0/2', '3/2', '1', '1/0', 'a/b'])
      assert.throws(() => selectShard(['a/1', 'a/2'], shard, new Map()), /such as 1\/2/);
    assert.throws(() => selectShard(['a/1'], '2/2', new Map()), /No test file is left/);
  });

  test('a rule counts as tested if a title in any of the parts cites it', (t) => {
    const cwd = writeProjectFolder(t, { quick: 'F12: one\n', full: 'F23: another\n' });
    const listMissing = (...parts: string[]) => {
      const args = [join(ROOT, 'scripts/check-rules.mjs'), ...parts];
      const { status, stdout } = spawnSync(process.execPath, args, { cwd, encoding: 'utf8' });
      assert.equal(status, 1);
      return /^Missing a test: .*/m.exec(stdout)?.[0].match(/\bF(12|23)\b/g) ?? [];
    };
    assert.deepEqual([listMissing('quick'), listMissing('quick', 'full')], [['F23'], []]);
  });
});
