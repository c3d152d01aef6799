import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { describe, type TestContext, test } from 'node:test';
import { createTempDir } from '../support/command.ts';
import { ROOT } from '../support/root.ts';

// Stages synchronize through files, so that the tests do not depend on timing.
const PRELUDE = `set -euo pipefail
source "$1"
await_file() { until [[ -s $1 ]]; do sleep 0.05; done; }
serve() { echo "$BASHPID" >"$1"; exec sleep 600; }
`;

async function runStages(t: TestContext, script: string) {
  const cwd = createTempDir(t);
  const child = spawn('bash', ['-c', PRELUDE + script, 'run', join(ROOT, '.ci/stages.sh')], {
    cwd,
    stdio: ['ignore', 'pipe', 'ignore'],
    signal: t.signal,
  });
  // A stage that survives would hold the pipe, and keep this process alive.
  t.signal.addEventListener('abort', () => child.stdout.destroy());
  const [output, [code]] = await Promise.all([text(child.stdout), once(child, 'exit')]);
  const read = (name: string) => readFileSync(join(cwd, name), 'utf8').trim();
  return { code, output, read, exists: (name: string) => existsSync(join(cwd, name)) };
}

function assertEnded(pid: string): void {
  assert.throws(() => process.kill(Number(pid), 0), { code: 'ESRCH' });
}

describe('the stages of .ci/run', { concurrency: true, timeout: 300_000 }, () => {
  test('the queue runs in order during a stage, and its output follows', async (t) => {
    const { code, output, read } = await runStages(
      t,
      `first() { echo early; await_file started; echo first >>order; }
      main() { echo 1 >started; await_file priority; echo late; }
      download first first
      overlap second sh -c 'echo second >>order; nice >priority'
      run main main
      finish`,
    );
    assert.equal(code, 0, output);
    assert.deepEqual([read('order'), read('priority')], ['first\nsecond', '19']);
    assert.match(output, /=== main\nlate\n.*=== first \(background\)\nearly\n/s);
    assert.equal(output.split('=== Summary')[1]?.match(/ passed$/gm)?.length, 3);
  });

  test('the failure of a background stage is repeated before the summary', async (t) => {
    const { output } = await runStages(
      t,
      `beside suite sh -c 'echo "not ok 1 - starts"; seq 100; exit 1'
      beside script sh -c 'seq 100; echo timeout; exit 1'
      beside last echo fine
      finish`,
    );
    assert.match(output, /fine\n.*Failure of suite\nnot ok 1 - starts\n.*timeout\n\n=== Summary/s);
  });

  test('a stage runs beside the queue, and wait_for waits for only the named stage', async (t) => {
    const { code, output } = await runStages(
      t,
      `side() { await_file started; echo aside; }
      download slow await_file released
      beside side side
      run start sh -c 'echo 1 >started'
      wait_for side
      run release sh -c 'echo 1 >released'
      wait_for slow
      download last true
      finish`,
    );
    assert.equal(code, 0, output);
    assert.match(output, /=== side \(background\)\naside\n.*=== release\n/s);
    assert.equal(output.split('=== Summary')[1]?.match(/ passed$/gm)?.length, 5);
  });

  test('the summary has the CPU time of a stage and its children, and the idle time', async (t) => {
    const { output } = await runStages(
      t,
      `run busy bash -c '(ulimit -S -t 2; trap exit XCPU; while :; do :; done); true'; finish`,
    );
    assert.match(output, /Summary.*\nbusy +\d+ s {2}CPU +[1-9] s {2}idle +\d+ s {2}passed\n/);
  });

  test('wait_for rejects an unknown name', async (t) => {
    assert.equal((await runStages(t, 'wait_for typo; finish')).code, 2);
  });

  for (const [stage, outcome] of [
    ['run bad sh -c "exit 3"', '3'],
    ['overlap bad sh -c "exit 3"', '3'],
    ['beside bad sh -c "exit 3"', '3'],
    ['download bad no-such-program', '127'],
    ['steps() { false; true; }; run bad steps', '1'],
    ['download bad kill -KILL 0', 'killed'],
  ]) {
    test(`the run continues and then fails after: ${stage}`, async (t) => {
      const { code, output, exists } = await runStages(
        t,
        `${stage}; overlap queued touch queued; run next touch next; finish`,
      );
      assert.equal(code, 1);
      assert.match(output, new RegExp(`Summary.*\\nbad [^\\n]*FAILED \\(${outcome}\\)`, 's'));
      assert(exists('queued') && exists('next'));
    });
  }

  test('a process that a stage leaves behind is stopped', async (t) => {
    const { code, read } = await runStages(
      t,
      'leak() { serve pid & await_file pid; }; run leak leak; finish',
    );
    assert.equal(code, 0);
    assertEnded(read('pid'));
  });

  test('exit_if_failed stops the queue', async (t) => {
    const { code, read, exists } = await runStages(
      t,
      `download slow serve pid; download queued touch queued
      run wait await_file pid; run bad false; exit_if_failed; run next touch next`,
    );
    assert.equal(code, 1);
    assertEnded(read('pid'));
    assert(!exists('queued') && !exists('next'));
  });

  test('a signal stops every stage and waits for its cleanup', async (t) => {
    const { code, output, read } = await runStages(
      t,
      `main() {
        trap 'sleep 0.3; echo done >cleanup; exit' TERM
        await_file pid; kill -TERM $$
        while :; do sleep 0.05 || true; done
      }
      download slow serve pid; run main main; finish`,
    );
    assert.equal(code, 143);
    assert.match(output, /=== slow \(stopped\)/);
    assert.equal(read('cleanup'), 'done');
    assertEnded(read('pid'));
  });

  test('a signal stops a stage whose process group is not yet recorded', async (t) => {
    const { code, read } = await runStages(
      t,
      `signal_early() { [[ $1 != 'stage_groups[index]=$!' ]] || { await_file pid; kill -TERM $$; }; }
      set -T; trap 'signal_early "$BASH_COMMAND"' DEBUG
      download slow serve pid; finish`,
    );
    assert.equal(code, 143);
    assertEnded(read('pid'));
  });
});
