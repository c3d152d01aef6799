import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { parse } from 'yaml';
import { writeFiles } from '../../integration/check/sample-project.ts';
import { git } from '../../integration/check/sample-repository.ts';
import { writeProjectFolder } from '../../support/project-folder.ts';
import { ROOT } from '../../support/root.ts';
import { enterDirectory, importScript } from './scripts.ts';

const read = (path: string) => readFileSync(join(ROOT, path), 'utf8');
const runScript = (name: string, args: string[], cwd = ROOT) =>
  execFileSync(process.execPath, [join(ROOT, 'scripts/ci', name), ...args], {
    cwd,
    encoding: 'utf8',
  });
const listStages = (...args: string[]) => runScript('list-stages.mjs', args);

/** Lists the test files that the commands of `.ci/run` select. */
async function listTests(...args: string[]): Promise<string[]> {
  const { selectFiles } = await importScript('test-parts.mjs');
  const { scripts } = JSON.parse(read('package.json'));
  const commands = listStages(...args).replace(
    /npm (?:run )?(test\S*)/g,
    (_, name) => scripts[name],
  );
  const files = (commands.match(/scripts\/test\.mjs.*/g) ?? []).flatMap((command) =>
    selectFiles({
      part: /--part=(\w+)/.exec(command)?.[1],
      paths: command.match(/(?<= )test\/\S+/g) ?? [],
    }),
  );
  return [...new Set<string>(files)].sort();
}

describe('the gate and the suites', () => {
  test('every test file runs in the gate or in a suite that it makes due, and with --all', async (t) => {
    const { SUITES } = await importScript('ci/suites.mjs');
    enterDirectory(t, () => ROOT);
    const all = readdirSync('test', { recursive: true, encoding: 'utf8' })
      .filter((name) => name.endsWith('.test.ts'))
      .map((name) => `test/${name.replaceAll('\\', '/')}`)
      .sort();
    const run = new Set(await listTests());
    for (const [name, { paths, nodeTests = [] }] of Object.entries<Record<string, string[]>>(
      SUITES,
    )) {
      const own = [...(paths ?? []), ...nodeTests];
      for (const file of await listTests(name))
        if (own.some((path) => file.startsWith(path))) run.add(file);
    }
    assert.deepEqual([...run].sort(), all);
    assert.deepEqual(await listTests('--all'), all);
  });

  test('--all runs the code checks, the check of the rules and every test command, but no audit', () => {
    const stages = listStages('--all');
    const names = Object.keys(JSON.parse(read('package.json')).scripts);
    for (const name of ['check:code', ...names.filter((one) => one.startsWith('test:'))])
      assert.match(stages, new RegExp(`npm run ${name}$`, 'm'));
    assert.match(stages, /without-root.sh npm run test:full\n.*check-rules/);
    assert.match(stages, /check-python\.sh$/m);
    assert.doesNotMatch(stages, / audit/);
  });

  test("the gate has the README's test command, the code checks, the tarball and Docker", () => {
    assert.match(read('README.md'), /^npm ci && npm test$/m);
    assert.match(listStages(), /npm ci .*check:code\n.* npm test\n.*-- tarball\n.*with-docker/s);
  });

  test('the gate has the safety tests, and its slow tests fit their time', async (t) => {
    const { GATE_TEST_SECONDS_MAX, SAFETY_TESTS } = await importScript('ci/suites.mjs');
    const { selectFiles } = await importScript('test-parts.mjs');
    const { findSeconds, readTimes, RECORDED_TIMES } = await importScript('test-shards.mjs');
    enterDirectory(t, () => ROOT);
    const gate: string[] = selectFiles({ part: 'gate' });
    for (const file of selectFiles({ part: 'full', paths: SAFETY_TESTS }))
      assert(gate.includes(file), file);
    const times = readTimes(RECORDED_TIMES);
    const seconds = gate.reduce((sum, file) => sum + findSeconds(file, times), 0);
    assert(
      seconds <= GATE_TEST_SECONDS_MAX,
      `They take ${seconds} s. Move files to the nodeTests of a suite`,
    );
  });

  test('each path of the table matches a file', async () => {
    const { SAFETY_TESTS, SUITES } = await importScript('ci/suites.mjs');
    const ofSuites = Object.values<Record<string, string[]>>(SUITES).flatMap(
      ({ paths = [], nodeTests = [] }) => [...paths, ...nodeTests],
    );
    for (const path of [
      ...SAFETY_TESTS,
      ...ofSuites,
      ...(listStages().match(/test\/\S+/g) ?? []),
    ]) {
      const split = path.lastIndexOf('/') + 1;
      const names = readdirSync(join(ROOT, path.slice(0, split)));
      assert(
        names.some((name) => name.startsWith(path.slice(split))),
        path,
      );
    }
  });

  test('the workflow has a job for the gate and for each suite, and the manual has a row', async () => {
    const names = Object.keys((await importScript('ci/suites.mjs')).SUITES);
    const { strategy } = parse(read('.github/workflows/tests.yml')).jobs.test;
    assert.deepEqual(strategy.matrix.suite, ['', ...names]);
    assert.deepEqual(
      read('docs/contributing/testing.md').match(/(?<=^\| `)[a-z-]+(?=` )/gm),
      names,
    );
  });

  test("the last release is the changelog's second", async () => {
    const { LAST_RELEASE } = await importScript('ci/suites.mjs');
    assert.equal(read('CHANGELOG.md').match(/(?<=^## ).*/gm)?.[1], LAST_RELEASE.version);
  });

  test('a suite is due after one of its files is edited, added or moved away', (t) => {
    const cwd = writeProjectFolder(t, { 'src/cli/lsp/a.ts': 'a', 'test/sam/a.ts': 'b' });
    const listDue = () => runScript('list-due-suites.mjs', ['HEAD'], cwd).trim();
    git(cwd, 'init');
    assert.match(listDue(), /cannot compare.*--all$/);
    git(cwd, 'add', '.');
    git(cwd, 'commit', '-m', 'Release');
    writeFiles(cwd, { 'README.md': '' });
    assert.match(listDue(), /^No suite/);
    writeFiles(cwd, { 'src/cli/lsp/a.ts': '', 'test/integration/migrate/a.ts': '' });
    git(cwd, 'mv', 'test/sam/a.ts', 'a.ts');
    assert.match(listDue(), /run node terraform sam editors$/);
  });
});
