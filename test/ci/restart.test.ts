import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { createTempDir } from '../support/command.ts';
import { ROOT } from '../support/root.ts';

const HELPER = join(ROOT, 'scripts/shell/restart.sh');

/** Supervises a shell function. It can end the supervisor with `stop`, as stopping the cluster does. */
async function supervise(t: TestContext, body: string) {
  const cwd = createTempDir(t);
  const script = `set -euo pipefail
    source "$1"
    stop() { kill "$BASHPID"; }
    component() { echo >>starts; local count; count=$(wc -l <starts); ${body}; }
    keep_running kubelet.log component &
    wait $! || echo $?`;
  const { stdout } = await promisify(execFile)('bash', ['-c', script, 'test', HELPER], { cwd });
  const read = (name: string) => readFileSync(join(cwd, name), 'utf8');
  return {
    code: Number(stdout),
    starts: read('starts').length,
    log: read('kubelet.log'),
    exits: existsSync(join(cwd, 'exits.txt')) ? read('exits.txt') : undefined,
  };
}

describe('a component of the test cluster', { concurrency: true }, () => {
  test('is restarted after a crash, and the report has the cause instead of the last stack', async (t) => {
    const { code, starts, log, exits } = await supervise(
      t,
      `((count == 1)) || { echo ready; stop; }
      echo starting; echo 'fatal error: concurrent map writes' >&2
      seq -f 'goroutine %g' 3000; return 2`,
    );
    assert.deepEqual([code, starts], [143, 2]);
    assert.match(log, /^starting\n.*\nready\n$/s);
    assert.match(
      exits ?? '',
      /^kubelet exited with code 2 \(start 1 of 3\):\nfatal error: concurrent map writes\ngoroutine 1\n.*goroutine 20\n$/s,
    );
  });

  test('fails after three exits, and each has the output of its own start', async (t) => {
    const { code, starts, exits } = await supervise(
      t,
      `((count > 1)) || { echo 'panic: first'; return 2; }
      echo "invalid flag $count"; return 1`,
    );
    assert.deepEqual([code, starts], [1, 3]);
    assert.deepEqual(exits?.trimEnd().split('\n'), [
      'kubelet exited with code 2 (start 1 of 3):',
      'panic: first',
      'kubelet exited with code 1 (start 2 of 3):',
      'invalid flag 2',
      'kubelet exited with code 1 (start 3 of 3):',
      'invalid flag 3',
    ]);
  });

  test('is neither restarted nor reported when the cluster stops', async (t) => {
    const { starts, exits } = await supervise(t, 'stop');
    assert.deepEqual([starts, exits], [1, undefined]);
  });
});
