// Law: a revision whose files are deferred reads like one that is written out, whatever the work tree has.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  readdirSync,
  readFileSync,
  runWithDeferredFiles,
  statSync,
} from '../../src/base/host/index.ts';
import { exportRevision, resolveRevision } from '../../src/input/discovery/git-revision.ts';
import { createRepository, git, hashTree } from '../integration/check/sample-repository.ts';
import { createTempDir } from '../support/command.ts';
import { createChooser } from '../support/generated-project.ts';
import { listSeeds } from '../support/seeds.ts';

const PATHS = ['a.yml', 'b.txt', 'app/c.js', 'app/d.js', 'app/deep/e.json', 'docs/f.md'];

const EDITS = {
  none: () => undefined,
  sameSize: (file) => fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replace('one', 'two')),
  longer: (file) => fs.appendFileSync(file, 'more\n'),
  removed: (file) => fs.rmSync(file),
  crlf: (file) => fs.writeFileSync(file, fs.readFileSync(file, 'utf8').replaceAll('\n', '\r\n')),
};

function readTree(directory: string): unknown {
  return readdirSync(directory)
    .filter((name) => name !== '.git')
    .map((name) => {
      const path = join(directory, name);
      const stats = statSync(path);
      return [name, stats.isFile() ? [stats.size, readFileSync(path, 'utf8')] : readTree(path)];
    });
}

const hashFiles = (root: string) =>
  hashTree(root)
    .map((line) => line.slice(root.length + 1))
    .filter((line) => !/^\.git\b/.test(line));

for (const seed of listSeeds(4))
  test(`a deferred revision has the files of its commit (SEED=${seed})`, async (t) => {
    const choose = createChooser(seed);
    const files = Object.fromEntries(PATHS.map((path) => [path, `${path}\none\n`]));
    const directory = createRepository(t, { ...files, '.gitattributes': '*.js text\n' });
    fs.appendFileSync(join(directory, choose.one(PATHS)), 'later\n');
    git(directory, 'commit', '--quiet', '--all', '--message', 'Edit a file');
    for (const path of PATHS) EDITS[choose.one(Object.keys(EDITS))](join(directory, path));
    const revision = resolveRevision(directory, 'HEAD^');
    const [whole, deferred] = [createTempDir(t), createTempDir(t)];
    exportRevision(revision, whole);
    await runWithDeferredFiles(async () => {
      const { complete } = exportRevision(revision, deferred);
      assert.equal(PATHS.filter((path) => fs.existsSync(join(deferred, path))).length, 1);
      assert.deepEqual(readTree(deferred), readTree(whole));
      complete();
    });
    assert.deepEqual(hashFiles(deferred), hashFiles(whole));
  });

test('the target of a link is on disk', async (t) => {
  const directory = createRepository(t, { 'shared/a.yml': 'a', 'b.yml': 'b' });
  fs.writeFileSync(join(directory, 'link'), 'shared');
  const id = execFileSync('git', ['hash-object', '-w', 'link'], { cwd: directory })
    .toString()
    .trim();
  git(directory, 'update-index', '--add', '--cacheinfo', `120000,${id},link`);
  git(directory, 'commit', '--quiet', '--message', 'Add a link');
  const target = createTempDir(t);
  await runWithDeferredFiles(async () =>
    exportRevision(resolveRevision(directory, 'HEAD'), target),
  );
  assert.deepEqual(
    ['shared/a.yml', 'b.yml'].map((path) => fs.existsSync(join(target, path))),
    [process.platform !== 'win32', false],
  );
});
