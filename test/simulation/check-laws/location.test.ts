// @slow
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, renameSync } from 'node:fs';
import { basename, join, sep } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import { main } from '../../../src/cli/main.ts';
import { createApp, createRepository } from '../../integration/check/sample-repository.ts';
import { createTempDir } from '../../support/command.ts';
import { withEnvironment } from '../../support/environment.ts';
import { FAULTS } from '../../support/generated-application.ts';
import { createChooser, type Files, generateProject } from '../../support/generated-project.ts';
import { linkDirectory } from '../../support/links.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';
import { fakeTerminal } from '../../unit/cli/fakes.ts';

const FORMATS = ['json', 'sarif', 'junit', 'markdown', 'html'];

function moveTo(folder: string, files: Files): Files {
  return Object.fromEntries(
    Object.entries(files).map(([path, text]) => [`${folder}/${path}`, text]),
  );
}

/** Returns the lines of all output. */
async function run(t: TestContext, cwd: string, temporary: string, args: readonly string[]) {
  const out = createTempDir(t);
  const reports = ['github', ...FORMATS.map((format) => `${format}=${join(out, format)}`)];
  const terminal = fakeTerminal({ env: { GITHUB_WORKSPACE: cwd } });
  const previous = process.cwd();
  process.chdir(cwd);
  await withEnvironment({ TMPDIR: temporary, TEMP: temporary }, () =>
    main([...args, ...reports.flatMap((one) => ['--report', one])], terminal),
  ).finally(() => process.chdir(previous));
  const files = FORMATS.map((format) => readFileSync(join(out, format), 'utf8'));
  // A suggested command repeats the arguments as they were typed.
  return [terminal.written.stdout, terminal.written.stderr, ...files]
    .join('\n')
    .replace(/overcast-cfn (check|deploy) [^\n]*/g, 'overcast-cfn')
    .replace(/ in [\d.]+ s\b|"wallSeconds".*/g, '')
    .split('\n');
}

/** Checks `infra` in a plain directory, and again behind links and in a path with spaces. */
async function compareLocations(t: TestContext, base: Files, head: Files, options: string[]) {
  const plain = createRepository(t, moveTo('infra', base), moveTo('infra', head));
  const parent = createTempDir(t);
  const expected = await run(t, plain, parent, ['check', 'infra', ...options]);
  const [real, link] = [join(parent, 'my files (1)'), join(parent, 'link')];
  mkdirSync(join(real, 'tmp'), { recursive: true });
  renameSync(plain, join(real, 'shop'));
  linkDirectory(real, link);
  const cwd = join(link, 'shop');
  const actual = await run(t, cwd, join(link, 'tmp'), ['check', join(cwd, 'infra'), ...options]);
  assert.deepEqual(actual, expected);
  assert.deepEqual(
    actual.filter((line) => line.includes(basename(parent)) || /infra\\+\w\w/.test(line)),
    [],
  );
  return actual.join('\n');
}

describe('no report depends on where the project and the temporary directory are', () => {
  for (const seed of listSeeds(SEEDS / 50)) {
    test(`SEED=${seed}`, async (t) => {
      const { one, anyLayout } = createChooser(seed);
      const part = { name: 'shop', layout: anyLayout() };
      const sound = generateProject(part);
      const faulty = generateProject({ ...part, edits: [one(FAULTS).apply] });
      const options = seed % 2 === 0 ? ['--base', 'HEAD'] : [];
      const text = await compareLocations(t, seed % 4 === 0 ? faulty : sound, faulty, options);
      assert.match(text, /"uri": "infra\/shop\//);
    });
  }

  test('an app that fails in the base is quoted with the name of the revision', async (t) => {
    const failure = "throw new Error(__filename + ' ' + process.env.CDK_OUTDIR)";
    const head = createApp("'id'");
    const text = await compareLocations(t, { ...head, 'app.js': failure }, head, [
      '--base',
      'HEAD',
    ]);
    assert.match(text, /HEAD:\/infra\/app\.js HEAD:\/infra\/cdk\.out/);
  });

  test('deploy --base names the assembly of an app after its directory', async (t) => {
    const app = { ...createApp("'id'"), 'cdk.out/cdk.out': '' };
    const old = { ...app, 'web.in': 'Resources: {' };
    const cwd = createRepository(t, { ...moveTo('old', old), ...moveTo('new', app) });
    const temporary = createTempDir(t);
    const args = ['deploy', 'new', '--base', `.${sep}old`, '--invent'];
    const text = (await run(t, cwd, temporary, args)).join('\n');
    assert.match(text, /old\/cdk\.out\/web\.yml/);
    assert.match(text, /"target": "\.\/old"/);
    assert.equal(text.includes(basename(temporary)), false);
  });
});
