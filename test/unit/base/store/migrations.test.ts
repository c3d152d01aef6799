import assert from 'node:assert/strict';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join, normalize } from 'node:path';
import { test } from 'node:test';
import { CURRENT_FORMAT } from '../../../../src/base/store/migrations/index.ts';
import { deleteStacks, listStacks } from '../../../../src/index.ts';
import { restoreFixture } from '../../../compatibility/state-fixtures.ts';
import { createTempDir } from '../../../support/command.ts';
import { spawnCli } from '../../../support/spawn-cli.ts';
import { runUntilKilled } from './support.ts';

function readTree(dir: string) {
  const names = readdirSync(dir, { recursive: true, encoding: 'utf8' });
  const files = names.filter((name) => statSync(join(dir, name)).isFile());
  return Object.fromEntries(files.map((name) => [name, readFileSync(join(dir, name), 'utf8')]));
}

test('reading an old format changes nothing, and the first write creates one backup', async (t) => {
  const stateDir = restoreFixture('format-10/nested', createTempDir(t));
  const original = readTree(stateDir);
  assert.equal(listStacks({ stateDir }).items.length, 2);
  assert.deepEqual(readTree(stateDir), original);

  for (let run = 0; run < 2; run += 1) await deleteStacks({ stateDir, stackNames: ['app'] });
  assert.equal(JSON.parse(readTree(stateDir)['world.json'] ?? '').formatVersion, CURRENT_FORMAT);
  const backups = readdirSync(join(stateDir, 'backups'));
  assert.match(backups.join(), /^format-10-\d{8}T\d+Z$/);
  assert.deepEqual(readTree(join(stateDir, 'backups', ...backups)), original);
});

for (const target of ['incomplete/world.json', 'backups/format-10', 'cfn/world.json']) {
  test(`a migration killed before writing ${target} loses nothing`, async (t) => {
    const stateDir = restoreFixture('format-10/failed', createTempDir(t));
    const original = readTree(stateDir);
    const source = `
      import fs from 'node:fs';
      import { syncBuiltinESMExports } from 'node:module';
      const rename = fs.renameSync;
      fs.renameSync = (from, to) =>
        to.includes(${JSON.stringify(normalize(target))}) ? process.kill(process.pid, 'SIGKILL') : rename(from, to);
      syncBuiltinESMExports();
      const store = (await import(STORE)).openFileStore(DIR);
      await store.lock({ command: 'deploy', timeoutMs: 0 });
      store.commit('simulation', store.readWorld('simulation'), {});`;
    runUntilKilled(source, stateDir);

    const { result } = await deleteStacks({ stateDir, stackNames: ['app'] });
    assert.equal(result.stacks[0]?.status, 'DELETE_COMPLETE');
    const backups = readdirSync(join(stateDir, 'backups'));
    assert(backups.length > 0);
    for (const name of backups)
      assert.deepEqual(readTree(join(stateDir, 'backups', name)), original);
  });
}

test('a newer format is rejected and left unchanged', (t) => {
  const project = createTempDir(t);
  const stateDir = restoreFixture('format-10/stable', project);
  writeFileSync(
    join(stateDir, 'docker.json'),
    JSON.stringify({ formatVersion: CURRENT_FORMAT + 1 }),
  );
  const original = readTree(stateDir);
  for (const command of ['list', 'deploy service.yml', 'delete app']) {
    const { code, stdout, stderr } = spawnCli(command.split(' '), project);
    assert.equal(code, 2);
    assert.match(stdout + stderr, /Upgrade overcast-cfn/);
    assert.deepEqual(readTree(stateDir), original);
  }
});
