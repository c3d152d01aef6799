import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { exportRevision, resolveRevision } from '../../../src/input/discovery/git-revision.ts';
import { createTempDir, overcast } from '../../support/command.ts';
import { PROJECT, WEB, writeFiles } from './sample-project.ts';
import { check, createRepository, git } from './sample-repository.ts';

const REKEYED = { 'infra/web.yml': WEB.replaceAll(': id', ': sku') };

describe('the line endings of the base', () => {
  const FILES = { same: 'a\nb\n', edited: 'a\n', removed: 'a\n', binary: '\0\n' };
  const readAll = (directory: string) =>
    Object.keys(FILES).map((name) => readFileSync(join(directory, name), 'utf8'));

  for (const [autocrlf, eol, attributes] of [
    ['true', 'native', ''],
    ['true', 'native', '-text'],
    ['true', 'native', 'text=auto eol=lf'],
    ['input', 'native', ''],
    ['false', 'native', 'text=auto eol=crlf'],
    ['false', 'crlf', 'text=auto'],
    ['false', 'crlf', ''],
  ] as const) {
    test(`are those of a checkout with autocrlf ${autocrlf}, eol ${eol} and "${attributes}"`, (t) => {
      const files = { ...FILES, '.gitattributes': `[a-z]* filter=mark ${attributes}` };
      const directory = createRepository(t, files);
      git(directory, 'config', 'core.autocrlf', autocrlf);
      git(directory, 'config', 'core.eol', eol);
      for (const name of Object.keys(FILES)) rmSync(join(directory, name));
      git(directory, 'checkout', '.');
      const expected = readAll(directory);
      writeFiles(directory, { edited: `${expected[1]}more` });
      for (const name of ['removed', 'binary']) rmSync(join(directory, name));
      for (const step of ['smudge', 'clean'])
        git(directory, 'config', `filter.mark.${step}`, 'touch ran; cat');
      const copy = createTempDir(t);
      exportRevision(resolveRevision(directory, 'HEAD'), copy);
      assert.deepEqual([readAll(copy), existsSync(join(directory, 'ran'))], [expected, false]);
    });
  }

  test("follow an editor's only if Git sees no change in them", (t) => {
    const directory = createRepository(t, FILES, { same: 'a\r\nb\n' });
    const contents = ['false', 'input'].map((autocrlf) => {
      git(directory, 'config', 'core.autocrlf', autocrlf);
      const copy = createTempDir(t);
      exportRevision(resolveRevision(directory, 'HEAD'), copy);
      return readAll(copy)[0];
    });
    assert.deepEqual(contents, ['a\nb\n', 'a\r\nb\n']);
  });
});

describe('the objects of the base', () => {
  function removeObject(cwd: string, path: string): void {
    const id = execFileSync('git', ['rev-parse', `HEAD:${path}`], { cwd })
      .toString()
      .trim();
    rmSync(join(cwd, '.git/objects', id.slice(0, 2), id.slice(2)));
  }

  test('can be missing for a file that is unchanged, or could not be checked out', (t) => {
    const files = { ...PROJECT, 'data/large.json': '[]' };
    const directory = createRepository(t, files, { 'data/large.json': null });
    for (const path of ['data/large.json', 'infra/web.yml']) removeObject(directory, path);
    const { base, changes } = check(directory);
    assert.deepEqual([base, changes.at(-1)], [{ target: 'HEAD', deployed: true }, 'web UPDATE 0']);
  });

  test('can be missing for a changed video, but not for a changed template', (t) => {
    const files = { ...PROJECT, 'tour.mp4': 'old' };
    const directory = createRepository(t, files, { ...REKEYED, 'tour.mp4': 'new' });
    removeObject(directory, 'tour.mp4');
    const { base, losesData } = check(directory);
    assert.equal(losesData, true);
    assert.match(base?.unreproduced?.join() ?? '', /tour\.mp4/);
    removeObject(directory, 'infra/web.yml');
    assert.match(overcast(['check', '--base=HEAD'], directory).stderr, /web\.yml is missing/);
  });

  test('can have SHA-256 names, also for a tracked file that Git would ignore', (t) => {
    const directory = writeFiles(createTempDir(t), { ...PROJECT, '.gitignore': '*.yml' });
    git(directory, 'init', '--object-format=sha256');
    git(directory, 'add', '--force', '.');
    git(directory, 'commit', '--message', 'Add the project');
    assert.equal(check(writeFiles(directory, REKEYED)).losesData, true);
  });
});
