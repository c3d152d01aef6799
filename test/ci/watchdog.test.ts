import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { ROOT } from '../support/root.ts';

test('the watchdog ends a suite whose test hangs, and names that test', () => {
  const suite = `import '${pathToFileURL(join(ROOT, 'scripts/test-watchdog.mjs'))}';
    import { describe, test } from 'node:test';
    describe('pods', () => {
      test('ends', () => {});
      test('waits', () => new Promise(() => setInterval(() => {}, 100)));
    });`;
  const { status, stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', suite], {
    env: { OVERCAST_TEST_LIMIT_SECONDS: '5' },
    encoding: 'utf8',
    timeout: 120_000,
  });
  assert.equal(status, 1);
  assert.match(stderr, /Still running: waits$/m);
});
