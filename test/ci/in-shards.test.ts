import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { describe, type TestContext, test } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { createTempDir } from '../support/command.ts';
import { ROOT } from '../support/root.ts';

/** Runs the script in two shards. In it, `$shard` is 1 or 2. */
function startShards(t: TestContext, script: string, count = '2') {
  const cwd = createTempDir(t);
  const args = [count, 'bash', '-c', `shard=$(dirname "$OVERCAST_TEST_SHARD"); ${script}`];
  const child = spawn(join(ROOT, 'scripts/in-shards.sh'), args, { cwd, signal: t.signal });
  const ended = Promise.all([text(child.stdout), once(child, 'exit')]).then(([output, [code]]) => ({
    output,
    code,
  }));
  return { child, ended, exists: (name: string) => existsSync(join(cwd, name)) };
}

describe('in-shards.sh', { concurrency: true, timeout: 120_000 }, () => {
  test('runs the shards at once, and prints their output in order', async (t) => {
    const script = `echo "$OVERCAST_TEST_SHARD"; touch $shard; until [[ -e 1 && -e 2 ]]; do sleep 0.1; done; echo end >&2`;
    assert.deepEqual(await startShards(t, script).ended, {
      code: 0,
      output: '# Shard 1 of 2\n1/2\nend\n# Shard 2 of 2\n2/2\nend\n',
    });
  });

  for (const failing of [1, 2]) {
    test(`finishes the other shard and then fails if shard ${failing} fails`, async (t) => {
      const script = `((shard != ${failing})) || exit 3; sleep 0.5; echo finished`;
      const { code, output } = await startShards(t, script).ended;
      assert.equal(code, 3);
      assert.match(output, /^finished$/m);
    });
  }

  test('after a signal, waits for the clean-up of each shard, prints it, and fails', async (t) => {
    const script = `trap 'sleep 0.3; echo "clean $shard"; exit 0' TERM; touch $shard; while :; do sleep 0.1; done`;
    const { child, ended, exists } = startShards(t, script);
    while (!exists('1') || !exists('2')) await setTimeout(20, undefined, { signal: t.signal });
    child.kill('SIGTERM');
    assert.deepEqual(await ended, {
      code: 143,
      output: '# Shard 1 of 2\nclean 1\n# Shard 2 of 2\nclean 2\n',
    });
  });

  test('rejects a count that would run nothing', async (t) => {
    assert.deepEqual(await startShards(t, 'echo ran', '0').ended, { code: 2, output: '' });
  });

  test('the test runner runs only the files of its shard', async (t) => {
    const files = ['licenses', 'line-endings'].map((name) => `test/unit/build/${name}.test.ts`);
    const script = `unset NODE_TEST_CONTEXT; node '${ROOT}/scripts/test.mjs' ${files.join(' ')}`;
    const { code, output } = await startShards(t, script).ended;
    assert.equal(code, 0, output);
    assert.equal(output.match(/^# Running 1 of 2 files$/gm)?.length, 2);
    const titles = output.match(/(?<=^ok \d+ - ).*/gm) ?? assert.fail(output);
    assert.deepEqual(titles, [...new Set(titles)]);
  });
});
