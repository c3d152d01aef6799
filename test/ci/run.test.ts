import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { describe, type TestContext, test } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { createTempDir } from '../support/command.ts';
import { ROOT } from '../support/root.ts';

/** Starts a copy of the script whose gate has the given stages, and then one that writes `last`. */
function startGate(t: TestContext, stages: unknown[][], build = 'true') {
  const root = createTempDir(t);
  for (const path of ['.ci', 'scripts/ci'])
    cpSync(join(ROOT, path), join(root, path), { recursive: true });
  const table = {
    BUILD: ['build', 1, build],
    CODE: [],
    PYTHON: [],
    GATE: [...stages, ['last', 1, 'touch last']],
    SUITES: {},
    LAST_RELEASE: { version: '1.0.0', commit: 'abcdef12' },
  };
  const lines = Object.entries(table).map(
    ([name, value]) => `export const ${name} = ${JSON.stringify(value)};`,
  );
  writeFileSync(join(root, 'scripts/ci/suites.mjs'), lines.join('\n'));
  const child = spawn('bash', [join(root, '.ci/run')], { signal: t.signal });
  const ended = Promise.all([text(child.stdout), once(child, 'exit')]).then(([output, [code]]) => ({
    output,
    code,
  }));
  const exists = (name: string) => existsSync(join(root, name));
  const awaitChildExit = async () => {
    const pid = readFileSync(join(root, 'pid'), 'utf8').trim();
    while (existsSync(`/proc/${pid}/exe`)) await setTimeout(20, undefined, { signal: t.signal });
  };
  return { child, ended, exists, awaitChildExit };
}

const START_CHILD = 'sleep 600 & echo $! >pid';

describe('.ci/run', { concurrency: true, timeout: 120_000 }, () => {
  test('prints the output of each stage, a summary, and the suites that are due', async (t) => {
    const { code, output } = await startGate(t, [['count', 1, 'cat; seq 2']]).ended;
    assert.equal(code, 0, output);
    assert.match(output, /=== count: .*\n1\n2\n=== last/);
    assert.match(output, /Summary.*\n(.* passed\n){3}.* release 1\.0\.0.*\n$/);
  });

  for (const [command, status] of [
    ['exit 3', 3],
    ['no-such-program', 127],
    ['false | cat', 1],
    ['kill -KILL $$', 137],
  ]) {
    test(`continues and then fails after: ${command}`, async (t) => {
      const { ended, exists } = startGate(t, [['bad', 1, command]]);
      const { code, output } = await ended;
      assert.deepEqual([code, exists('last')], [1, true]);
      assert.match(output, new RegExp(`^bad .*FAILED \\(exit code ${status}\\)`, 'm'));
    });
  }

  test('repeats the failures before the summary', async (t) => {
    const { output } = await startGate(t, [
      ['tests', 1, 'echo "not ok 1 - starts"; seq 100; exit 1'],
      ['lint', 1, 'seq 100; echo unused; exit 1'],
    ]).ended;
    assert.match(output, /Failure of tests\nnot ok 1 - starts\n.*unused\n=== Summary/s);
  });

  test('ends a hung stage with its children, and fails', async (t) => {
    const { ended, exists, awaitChildExit } = startGate(t, [
      ['hung', 0.05, `${START_CHILD}; wait`],
    ]);
    const { code, output } = await ended;
    assert.deepEqual([code, exists('last')], [1, true]);
    assert.match(output, /^hung .*FAILED \(still running/m);
    await awaitChildExit();
  });

  test('ends a process that a stage leaves behind', async (t) => {
    const { ended, awaitChildExit } = startGate(t, [['leak', 1, START_CHILD]]);
    assert.equal((await ended).code, 0);
    await awaitChildExit();
  });

  test('runs nothing after a failed build', async (t) => {
    const { ended, exists } = startGate(t, [], 'false');
    assert.deepEqual([(await ended).code, exists('last')], [1, false]);
  });

  test('passes a signal to the stage, and waits for its clean-up', async (t) => {
    const command = `trap 'trap "" TERM; sleep 0.3; touch clean; exit' TERM; ${START_CHILD}; touch ready; wait`;
    const { child, ended, exists, awaitChildExit } = startGate(t, [['main', 1, command]]);
    while (!exists('ready')) await setTimeout(20, undefined, { signal: t.signal });
    child.kill('SIGINT');
    assert.deepEqual([(await ended).code, exists('clean'), exists('last')], [130, true, false]);
    await awaitChildExit();
  });

  test('rejects an unknown argument before it starts a stage', () => {
    for (const args of [['dockr'], ['--all', 'docker'], ['toString']]) {
      const { status, stdout, stderr } = spawnSync('bash', ['.ci/run', ...args], {
        cwd: ROOT,
        encoding: 'utf8',
      });
      assert.deepEqual([status, stdout], [2, '']);
      assert.match(stderr, /^Usage: .*\nSuites: .*docker/);
    }
  });

  test('passes shellcheck', () => {
    const files = [
      '.ci/run',
      'scripts/in-shards.sh',
      'scripts/with-chromium.sh',
      'scripts/with-wine.sh',
      'scripts/without-root.sh',
    ];
    const { status, stdout } = spawnSync('shellcheck', ['--external-sources', ...files], {
      cwd: ROOT,
    });
    assert.equal(status, 0, String(stdout));
  });
});
