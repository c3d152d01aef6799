import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { brotliDecompressSync } from 'node:zlib';
import {
  FIXTURES,
  listFixtures,
  readFixtureFile,
  restoreFixture,
} from '../compatibility/state-fixtures.ts';
import { createDockerCli } from '../docker/docker-cli.ts';
import { callDaemon } from '../docker/images.ts';
import { connectToEmulator } from '../docker/restarts.ts';
import {
  buildServerImages,
  callPool,
  DEPLOY_SERVERS,
  PAGE,
  toMongoCommand,
  USER,
  writeBucketFiles,
} from './released-data.ts';

await buildServerImages();

for (const fixture of listFixtures('servers', 'servers-stopped')) {
  test(`${fixture}: the stack resumes with its URLs, users, documents and objects`, async (t) => {
    const cli = createDockerCli(t);
    const stateDir = restoreFixture(fixture, cli.folder);
    writeBucketFiles(cli.folder);
    for (const { Name, Labels } of readFixtureFile(fixture, 'volumes.json')) {
      const { json } = await callDaemon('POST', '/volumes/create', {
        Name,
        Labels: { ...Labels, 'overcast-cfn.state-folder': stateDir },
      });
      const input = brotliDecompressSync(readFileSync(join(FIXTURES, fixture, `${Name}.tar.br`)));
      execFileSync('tar', ['--extract', '--numeric-owner', '-C', String(json['Mountpoint'])], {
        input,
      });
    }
    const run = async (command: string) => {
      const { code, stdout, stderr } = await cli.run(command);
      assert.equal(code, 0, stdout + stderr);
      return stdout + stderr;
    };
    const readNote = async () => (await run(toMongoCommand('db.notes.findOne().text'))).trim();

    const printed = await run(`${DEPLOY_SERVERS} --verbose`);
    assert.doesNotMatch(printed, /EMULATOR-DATA-LOST/);
    const [{ LocalUrl }] = readFixtureFile(fixture, 'listings.json').outputs;
    assert.equal((await fetch(`${LocalUrl}busybox`)).status, 200);
    const { url, ClientId } = readFixtureFile(fixture, 'pool.json');
    const answer = await callPool(url, 'InitiateAuth', {
      ClientId,
      AuthFlow: 'USER_PASSWORD_AUTH',
      AuthParameters: { USERNAME: USER.Username, PASSWORD: USER.Password },
    });
    assert.ok(answer.AuthenticationResult, JSON.stringify(answer));
    const emulator = connectToEmulator(printed);
    await emulator.assertHas(['first']);
    assert.equal(await emulator.read('index.html'), PAGE);
    assert.equal(await readNote(), 'current');
    if (!fixture.endsWith('stopped')) return;

    // Release 0.10.0 has given this volume to the subnet group.
    const [command = ''] = /restore-data [\w-]+/.exec(await run('doctor')) ?? [];
    assert.equal((await cli.run(`${command} Subnets`)).code, 2);
    await run(command);
    await run(DEPLOY_SERVERS);
    assert.equal(await readNote(), 'replaced');
  });
}
