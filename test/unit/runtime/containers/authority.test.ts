import assert from 'node:assert/strict';
import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { loadAuthority } from '../../../../src/runtime/containers/index.ts';
import { createTempDir } from '../../../support/command.ts';

test('an authority that is still being generated does not recreate a discarded account', async (t) => {
  const folder = createTempDir(t);
  const stateDir = join(folder, 'account');
  const pending = loadAuthority(stateDir);
  rmSync(stateDir, { recursive: true, force: true });
  await assert.rejects(pending, { code: 'ENOENT' });
  assert.deepEqual(readdirSync(folder), []);
});
