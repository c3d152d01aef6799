import assert from 'node:assert/strict';
import {
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { locateKey, openFileStore } from '../../../../src/base/store/index.ts';
import { loadAuthority } from '../../../../src/runtime/containers/index.ts';
import { createTempDir } from '../../../support/command.ts';
import { supports } from '../../../support/platform.ts';

test('an authority that is still being generated does not recreate a discarded account', async (t) => {
  const folder = createTempDir(t);
  const stateDir = join(folder, 'account');
  const pending = loadAuthority({ stateDir, isEphemeral: true });
  rmSync(stateDir, { recursive: true, force: true });
  await assert.rejects(pending, { code: 'ENOENT' });
  assert.deepEqual(readdirSync(folder), []);
});

test('the key is outside the state directory, follows its move, and is replaced if it is gone', async (t) => {
  const [first, stateDir] = ['first', 'moved'].map((name) => join(createTempDir(t), name));
  const authority = await loadAuthority({ stateDir: first, isEphemeral: false });
  renameSync(first, stateDir);
  assert.deepEqual(readdirSync(join(stateDir, 'tls')), ['ca.pem']);
  assert.deepEqual(await loadAuthority({ stateDir, isEphemeral: false }), authority);
  const path = locateKey(authority.certificate);
  if (supports('fileModes')) assert.equal(statSync(path).mode & 0o077, 0);
  rmSync(path);
  const { certificate } = await loadAuthority({ stateDir, isEphemeral: false });
  assert.notEqual(certificate, authority.certificate);
  assert.equal(readFileSync(join(stateDir, 'tls/ca.pem'), 'utf8'), certificate);
});

test("a command moves the key of an earlier release, and leaves the user's own", async (t) => {
  const [stateDir, other] = [createTempDir(t), createTempDir(t)];
  const authority = await loadAuthority({ stateDir, isEphemeral: true });
  mkdirSync(join(other, 'tls'));
  for (const name of ['ca.key', 'ca.pem']) writeFileSync(join(other, 'tls', name), 'mine');
  for (const directory of [stateDir, other])
    (await openFileStore(directory).lock({ command: 'deploy', timeoutMs: 0 }))();
  assert.deepEqual(readdirSync(join(stateDir, 'tls')), ['ca.pem']);
  assert.deepEqual(await loadAuthority({ stateDir, isEphemeral: false }), authority);
  assert.deepEqual(readdirSync(join(other, 'tls')).sort(), ['ca.key', 'ca.pem']);
});
