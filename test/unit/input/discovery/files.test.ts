// @slow
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { nextInt, seedRandom } from '../../../../src/base/common/index.ts';
import { listProjectFiles } from '../../../../src/input/discovery/index.ts';
import { linkDirectory } from '../../../support/links.ts';
import { supports } from '../../../support/platform.ts';
import { writeProjectFolder } from '../../../support/project-folder.ts';
import { forEachSeed } from '../../../support/seeds.ts';

const createEmpty = (...paths: string[]) => Object.fromEntries(paths.map((path) => [path, '']));

function git(cwd: string, ...args: string[]) {
  const env = { PATH: process.env['PATH'], GIT_CONFIG_NOSYSTEM: '1' };
  return execFileSync('git', args, { cwd, env, encoding: 'utf8', stdio: 'pipe' });
}

function commit(cwd: string, ...paths: string[]) {
  git(cwd, 'init');
  git(cwd, 'add', '-f', ...paths);
  git(cwd, '-c', 'user.name=Test', '-c', 'user.email=test@example.com', 'commit', '-m', 'Add');
}

describe('listProjectFiles', () => {
  it('omits dependencies and build output without Git, but lists the manifest of an assembly', (t) => {
    const directory = writeProjectFolder(t, {
      '.gitignore': 'cdk.out\r\n*.log\r\n',
      ...createEmpty('a.yml', 'a.log', 'node_modules/b.yml', '.aws-sam/build/template.yaml'),
      ...createEmpty('py/pyvenv.cfg', 'py/c.yml', 'cdk.out/manifest.json', 'cdk.out/asset.1/d.yml'),
    });
    const expected = ['.gitignore', 'a.yml', 'cdk.out/manifest.json'];
    assert.deepEqual(listProjectFiles(directory).paths, expected);
  });

  it('applies the rules of parents and info/exclude, unless they ignore the whole directory', (t) => {
    const root = writeProjectFolder(t, {
      '.git/info/exclude': 'mine.yml',
      '.gitignore': '/infra/out\n/build/\n',
      ...createEmpty('infra/a.yml', 'infra/mine.yml', 'infra/out/b.yml', 'build/c.yml'),
    });
    assert.deepEqual(listProjectFiles(join(root, 'infra')).paths, ['a.yml']);
    assert.deepEqual(listProjectFiles(join(root, 'build')).paths, ['c.yml']);
  });

  it('omits and reports other work trees and nested repositories', (t) => {
    const root = writeProjectFolder(
      t,
      createEmpty('a.yml', 'clone/b.yml', 'own/c.yml', 'd/.git/x'),
    );
    commit(root, 'a.yml', 'own');
    git(root, 'worktree', 'add', 'branches/next');
    for (const folder of ['clone', 'own']) git(join(root, folder), 'init');
    writeFileSync(join(root, 'd/e.yml'), '');
    const { paths, unread } = listProjectFiles(root);
    assert.deepEqual(paths, ['a.yml', 'd/e.yml', 'own/c.yml']);
    assert.deepEqual([...unread.keys()].sort(), ['branches/next/', 'clone/']);
    assert.deepEqual(listProjectFiles(join(root, 'branches/next')).paths, ['a.yml', 'own/c.yml']);
    assert.deepEqual(listProjectFiles(join(root, 'clone')).paths, ['b.yml']);
  });

  for (const pattern of ['*.yml', 'part', 'modules/']) {
    it(`lists a submodule by its own rules and index if the parent ignores ${pattern}`, (t) => {
      const root = writeProjectFolder(t, {
        '.gitignore': pattern,
        'modules/part/.gitignore': '*.json',
        ...createEmpty('modules/part/a.yml', 'modules/part/b.json', 'modules/part/c.json'),
      });
      commit(join(root, 'modules/part'), 'b.json');
      commit(root, 'modules/part');
      const inner = ['.gitignore', 'a.yml', 'b.json'].map((name) => `modules/part/${name}`);
      assert.deepEqual(listProjectFiles(root).paths, ['.gitignore', ...inner]);
    });
  }

  it('lists sibling clones without their work trees, also below a repository that tracks none of them', (t) => {
    const home = writeProjectFolder(t, createEmpty('profile', 'code/a/a.yml', 'code/b/b.yml'));
    commit(join(home, 'code/a'), 'a.yml');
    commit(join(home, 'code/b'), 'b.yml');
    git(join(home, 'code/a'), 'worktree', 'add', '../a-next');
    assert.deepEqual(listProjectFiles(join(home, 'code')).paths, ['a/a.yml', 'b/b.yml']);
    commit(home, 'profile');
    assert.deepEqual(listProjectFiles(join(home, 'code')).paths, ['a/a.yml', 'b/b.yml']);
  });

  for (const version of ['2', '4']) {
    it(`agrees with Git on a split index of version ${version}`, (t) => {
      const names = Array.from({ length: 400 }, (_, index) => `out/${1000 + index}.yml`);
      const root = writeProjectFolder(t, { '.gitignore': 'out', ...createEmpty(...names) });
      git(root, 'init');
      git(root, 'config', 'splitIndex.maxPercentChange', '100');
      git(root, 'add', '-f', '.gitignore', ...names.slice(1));
      git(root, 'update-index', `--index-version=${version}`, '--split-index');
      git(root, 'rm', '--cached', ...names.slice(5, 7), ...names.slice(190, 350));
      writeFileSync(join(root, 'out/1002.yml'), 'changed');
      git(root, 'add', '-f', 'out/1000.yml', 'out/1002.yml');
      assert.deepEqual(listProjectFiles(root).paths, git(root, 'ls-files').trim().split('\n'));
    });
  }

  for (const value of ['true', 'false']) {
    it(`agrees with Git if core.ignorecase is ${value}`, (t) => {
      const root = writeProjectFolder(t, {
        '.gitignore': 'build/\n*.OUT.yml\n!keep.out.yml\nlogs/*\n',
        ...createEmpty('Build/a.yml', 'Build/B.yml', 'c.out.yml', 'Keep.OUT.yml', 'LOGS/d.yml'),
      });
      commit(root, 'Build/B.yml');
      git(root, 'config', 'core.ignoreCase', value);
      const listed = git(root, 'ls-files', '--cached', '--others', '--exclude-standard');
      assert.deepEqual(listProjectFiles(root).paths, listed.trim().split('\n').sort());
    });
  }

  it('reads no .env file, also through a link', (t) => {
    const root = writeProjectFolder(t, { '.env': 'A=1', 'app/.env.prod.json': '{}' });
    if (supports('fileLinks')) symlinkSync('.env', join(root, 'params.txt'));
    const { paths, read } = listProjectFiles(root);
    assert.deepEqual(paths.map(read), [undefined, undefined]);
  });

  for (const [format, version] of [
    ['sha1', '2'],
    ['sha1', '4'],
    ['sha256', '3'],
  ]) {
    it(`lists tracked files that a pattern matches (${format}, index version ${version})`, (t) => {
      const root = writeProjectFolder(t, {
        '.gitignore': 'out/\n*.json\n',
        ...createEmpty('out/deep/é.yml', 'out/deep/new.yml', 'out/gone.yml', 'a.json', 'b.json'),
      });
      git(root, 'init', `--object-format=${format}`);
      git(root, 'add', '-f', 'out/deep/é.yml', 'out/gone.yml');
      git(root, 'add', '-f', '--intent-to-add', 'a.json');
      git(root, 'update-index', `--index-version=${version}`);
      rmSync(join(root, 'out/gone.yml'));
      const expected = ['.gitignore', 'a.json', 'out/deep/é.yml'];
      assert.deepEqual(listProjectFiles(root).paths, expected);

      const file = join(root, '.git/index');
      const index = readFileSync(file);
      for (let length = 0; length < index.length; length += 7) {
        writeFileSync(file, index.subarray(0, length));
        assert.ok(listProjectFiles(root).paths.every((path) => expected.includes(path)));
      }
    });
  }

  it('agrees with Git on random nested patterns', (t) => {
    const names = ['a', 'ab', 'b.c', 'B'];
    const paths = names.flatMap((a) => names.flatMap((b) => names.map((c) => `${a}/${b}/${c}`)));
    const root = writeProjectFolder(t, createEmpty(...paths));
    git(root, 'init');
    const segments = [...names, '*', '**', 'a*', '*.c', '?', '[ab]', '*b*'];
    forEachSeed(60, (seed) => {
      const random = seedRandom(String(seed));
      const pick = (items: string[]) => items[nextInt(random, items.length)];
      const createPattern = () =>
        `${pick(['', '', '!'])}${pick(['', '/', `${pick(segments)}/`])}${pick(segments)}${pick(['', '/'])}`;
      for (const folder of ['', 'a', 'a/ab']) {
        const text = Array.from({ length: 3 }, createPattern).join('\n');
        writeFileSync(join(root, folder, '.gitignore'), text);
      }
      const listed = git(root, 'ls-files', '--others', '--exclude-standard').split('\n');
      assert.deepEqual(listProjectFiles(root).paths, listed.filter(Boolean).sort());
    });
  });

  it('skips link loops and links that leave the project, and reads no huge or binary file', (t) => {
    const outside = writeProjectFolder(t, { 'other.yml': 'a: 1' });
    const binary = Buffer.from([1, 2, 0, 3]);
    const root = writeProjectFolder(t, { 'a.yml': 'a: 1', 'huge.json': '{', 'binary.yml': binary });
    truncateSync(join(root, 'huge.json'), 6_000_000);
    linkDirectory(root, join(root, 'loop'));
    const { paths, read } = listProjectFiles(root);
    assert.deepEqual(paths, ['a.yml', 'binary.yml', 'huge.json']);
    assert.deepEqual(paths.map(read), ['a: 1', undefined, undefined]);
    if (!supports('fileLinks')) return;
    const links = {
      self: 'self',
      'b.yml': 'a.yml',
      'c.yml': join(outside, 'other.yml'),
    };
    for (const [name, target] of Object.entries(links)) symlinkSync(target, join(root, name));
    const files = listProjectFiles(root);
    assert.deepEqual(files.paths, ['a.yml', 'b.yml', 'binary.yml', 'huge.json']);
    assert.deepEqual(files.paths.map(files.read), ['a: 1', 'a: 1', undefined, undefined]);
  });

  it('rejects a path that is not a directory', (t) => {
    const root = writeProjectFolder(t, createEmpty('a.yml'));
    assert.throws(() => listProjectFiles(join(root, 'a.yml')), /Cannot read the directory/);
  });
});
