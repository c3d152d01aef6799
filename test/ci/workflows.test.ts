import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { parse } from 'yaml';
import { createTempDir } from '../support/command.ts';
import { ROOT } from '../support/root.ts';

const WORKFLOWS = join(ROOT, '.github/workflows');

interface Step {
  readonly name?: string;
  readonly run?: string;
}

const readJobs = (file: string) => parse(readFileSync(join(WORKFLOWS, file), 'utf8')).jobs;

/** Runs a step of the release workflow for a tag, after the shell code in `setup`. */
function runReleaseStep(name: string, cwd: string, tag: string, setup = '') {
  const { build, publish } = readJobs('release.yml');
  const { run } = [...build.steps, ...publish.steps].find((step: Step) => step.name === name);
  const env = { PATH: process.env['PATH'], GITHUB_REF_NAME: tag };
  return spawnSync('bash', ['-ec', `${setup}\n${run}`], { cwd, env, encoding: 'utf8' });
}

describe('the workflows', () => {
  test('pass actionlint', () => {
    const { error, status, stdout } = spawnSync('actionlint', readdirSync(WORKFLOWS), {
      cwd: WORKFLOWS,
      encoding: 'utf8',
    });
    assert.ifError(error);
    assert.equal(status, 0, stdout);
  });

  test("run the README's commands on Linux, macOS and Windows", () => {
    const { steps, strategy } = readJobs('platforms.yml').readme;
    assert.deepEqual(
      steps.flatMap(({ run }: Step) => run ?? []),
      [
        ...(readFileSync(join(ROOT, 'README.md'), 'utf8').match(/^npm ci\b.*/gm) ?? []),
        'npm run test:full',
      ],
    );
    assert.match(strategy.matrix.os.join(), /ubuntu.*macos.*windows/);
  });

  test("release only the tag of the package's version", (t) => {
    const cwd = createTempDir(t);
    writeFileSync(join(cwd, 'package.json'), '{ "version": "1.2.3", "type": "module" }');
    assert.equal(runReleaseStep('Check the tag', cwd, 'v1.2.3').status, 0);
    assert.equal(runReleaseStep('Check the tag', cwd, 'v1.2.4').status, 1);
  });

  test('attach both files to a new or an existing release', (t) => {
    const cwd = createTempDir(t);
    for (const file of ['a.tgz', 'a.vsix']) writeFileSync(join(cwd, file), '');
    for (const verb of ['create', 'upload']) {
      const gh = `gh() { echo "$*"; [ "$2" != view ] || ${verb === 'upload'}; }`;
      const { status, stdout } = runReleaseStep('Attach the files', cwd, 'v1.2.3', gh);
      assert.equal(status, 0);
      assert(stdout.startsWith(`release ${verb} v1.2.3 ./a.tgz ./a.vsix`), stdout);
    }
  });
});
