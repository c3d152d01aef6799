import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import { createTempDir } from '../support/command.ts';
import { ROOT } from '../support/root.ts';

// Prints each stage in place of running it. stages.test.ts tests the real functions.
const STAGES = `node() { echo "node $*"; }
run() { if [[ $(type -t "$2") == function ]]; then echo "$1: $("\${@:2}")"; else download "$@"; fi; }
download() { echo "$1: \${*:2}"; }
overlap() { download "$@"; }
beside() { download "$@"; }
wait_for() { echo "wait_for $1"; }
exit_if_failed() { :; }
finish() { echo finish; }
`;

function listStages(t: TestContext, ...args: string[]) {
  const root = createTempDir(t);
  cpSync(join(ROOT, '.ci'), join(root, '.ci'), { recursive: true });
  writeFileSync(join(root, '.ci/stages.sh'), STAGES);
  const { status, stdout, stderr } = spawnSync('bash', [join(root, '.ci/run'), ...args], {
    encoding: 'utf8',
  });
  return { status, stdout, stderr, lines: stdout.trimEnd().split('\n') };
}

describe('.ci/run', () => {
  const { scripts } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));

  test("runs the README's test command, the code checks and every suite, but no audit", (t) => {
    const { status, stdout, lines } = listStages(t);
    assert.deepEqual([status, lines.at(-1)], [0, 'finish']);
    assert.match(readFileSync(join(ROOT, 'README.md'), 'utf8'), /^npm ci && npm test$/m);
    assert.match(
      stdout,
      /^install: npm ci --no-audit.*^unit: scripts\/without-root.sh npm test$/ms,
    );
    const suites = Object.keys(scripts).filter((name) => name.startsWith('test:'));
    for (const name of ['check:code', ...suites]) {
      assert.match(stdout, new RegExp(`npm run ${name}( -- --except=.*)?$`, 'm'));
    }
    assert.doesNotMatch(stdout, /typecheck:all| audit/);
  });

  test('runs the files that a suite omits in other stages with the same tools', (t) => {
    const { lines } = listStages(t);
    const divided = lines.filter((line) => line.includes('--except='));
    assert.notDeepEqual(divided, []);
    for (const line of divided) {
      const [name, wrapper] = line.split(/:? /);
      const omitted = line.match(/(?<=--except=)\S+/g) ?? [];
      const others = lines
        .filter((one) => one.startsWith(`${name}-`))
        .flatMap((one) => one.split(`: ${wrapper} npm test -- `)[1]?.split(' ') ?? []);
      assert.deepEqual(others, omitted);
      for (const file of omitted) assert(existsSync(join(ROOT, file)), file);
    }
  });

  test('runs test:full without root, and then checks the rules of both parts', (t) => {
    const { lines } = listStages(t);
    const full = lines.indexOf('full: scripts/without-root.sh npm run test:full');
    assert.equal(
      lines[full + 1],
      'rules: node scripts/check-rules.mjs dist/test-titles/quick.txt dist/test-titles/full.txt',
    );
  });

  test('--quick omits only the Docker, Podman, Kubernetes and Terraform suites and their setup', (t) => {
    const expected = listStages(t).lines.filter(
      (line) => !/docker|podman|kubernetes|terraform/.test(line),
    );
    const { status, lines } = listStages(t, '--quick');
    assert.deepEqual([status, lines], [0, expected]);
  });

  test('waits only for stages that it has started', (t) => {
    for (const { lines } of [listStages(t), listStages(t, '--quick')]) {
      for (const [index, line] of lines.entries()) {
        const name = /^wait_for (.*)/.exec(line)?.[1];
        if (name) assert.match(lines.slice(0, index).join('\n'), new RegExp(`^${name}:`, 'm'));
      }
    }
  });

  test('rejects an unknown argument before it starts a stage', (t) => {
    for (const args of [['--quik'], ['--quick', 'docker']]) {
      const { status, stdout, stderr } = listStages(t, ...args);
      assert.deepEqual([status, stdout, stderr], [2, '', 'Usage: .ci/run [--quick]\n']);
    }
  });

  test('passes shellcheck', () => {
    // SC2329 reports the functions that are passed to a stage as unused.
    const files = ['.ci/run', 'scripts/with-wine.sh', 'scripts/without-root.sh'];
    const args = ['--external-sources', '--exclude=SC2329', ...files];
    const { status, stdout } = spawnSync('shellcheck', args, { cwd: ROOT });
    assert.equal(status, 0, String(stdout));
  });
});
