// What goes wrong with the data of buckets and tables, and what the user is told.

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync, renameSync, symlinkSync, unlinkSync } from 'node:fs';
import { join } from 'node:path';
import { before, describe, type TestContext, test } from 'node:test';
import { MOTO_IMAGE } from '../../src/runtime/backing/aws/moto.ts';
import { createDockerCli, removeLabeled } from './docker-cli.ts';
import { ensureStandIn } from './stand-ins.ts';
import { listRestoreCommands, openStoreProject } from './store-project.ts';

const WRITE = 'write("one", ["binary", "sets", "tagged", "accent"])';
const DATA = '/overcast-cfn/data';
const docker = (...args: string[]) => execFileSync('docker', args, { encoding: 'utf8' }).trim();

function createProject(t: TestContext) {
  const { folder } = createDockerCli(t);
  const label = `label=overcast-cfn.state-folder=${join(folder, '.overcast-cfn')}`;
  const findEmulator = () => docker('ps', '-f', label, '-f', 'name=-aws-', '--format={{.Names}}');
  return { ...openStoreProject(folder), label, findEmulator };
}

describe('buckets and tables', { concurrency: 2 }, () => {
  before(() => ensureStandIn('moto', MOTO_IMAGE));

  test('a save that fails is an error of stop, which can be tried again', async (t) => {
    const { cli, deploy, read, run, findEmulator } = createProject(t);
    await deploy('web');
    const records = await read('web', WRITE);
    docker('exec', findEmulator(), 'touch', `${DATA}/stores`);
    const { code, stderr } = await cli.run('stop');
    assert.equal(code, 2);
    assert.match(stderr, /did not save its data: bucket web-files-1 \(File exists\); table web-i/);
    docker('exec', findEmulator(), 'rm', `${DATA}/stores`);
    await run('stop');
    assert.equal(findEmulator(), '');
    await deploy('web');
    assert.deepEqual(await read('web'), records);
  });

  test('a damaged record is named, and costs no other', async (t) => {
    const { deploy, read, run, python, findEmulator } = createProject(t);
    await deploy('web');
    const records = await read('web', WRITE);
    await python('web', 's3.put_object(Bucket=BUCKET, Key="a.txt", Body=b"DAMAGED-SOON")');
    const volume = findEmulator();
    await run('stop');
    const stores = join(docker('volume', 'inspect', '-f{{.Mountpoint}}', volume), 'stores');
    execFileSync('sh', ['-c', 'sed -i s/DAMAGED-SOON/DAMAGED-HERE/ "$0"/*', stores]);
    assert.match(await deploy('web'), /lost object "a.txt" of bucket web-files-1.*unrestored-/);
    assert.deepEqual(await read('web'), records);
    await run('stop');
    assert.doesNotMatch(await deploy('web'), /EMULATOR-DATA-LOST/);
  });

  test('items that do not fit a new key are named, and their volume still has them', async (t) => {
    const { deploy, read, run } = createProject(t);
    await deploy('web');
    const records = await read('web', WRITE);
    const changed = { generation: 2, keyName: 'pk' };
    const commands = listRestoreCommands(await deploy('web', changed));
    for (const command of commands) await run(command);
    assert.match(await deploy('web', changed), /lost item "one-binary" of table web-items-2/);
    await deploy('web', { generation: 3 });
    for (const command of commands) await run(command);
    await deploy('web', { generation: 3 });
    assert.deepEqual(await read('web'), records);
  });

  test('what was deleted stays deleted after a kill, and after the removal of its volume', async (t) => {
    const { deploy, read, run, findEmulator } = createProject(t);
    const retained = { policy: 'Retain' } as const;
    await deploy('other');
    await deploy('web');
    await read('web', WRITE);
    await run('stop');
    await deploy('other');
    await run('delete web');
    docker('kill', findEmulator());
    await deploy('web', retained);
    assert.deepEqual(await read('web'), {});

    await read('web', WRITE);
    const volumes = [...(await run('delete web')).matchAll(/volume rm ([\w-]+)/g)];
    assert.equal(volumes.length, 2);
    docker('volume', 'rm', ...volumes.map(([, name = '']) => name));
    await deploy('other');
    await deploy('web', retained, '--import-existing-resources');
    assert.deepEqual(await read('web'), {});
  });

  test('a stack that is created after a killed deletion starts empty', async (t) => {
    const { cli, deploy, read } = createProject(t);
    await deploy('web');
    await read('web', WRITE);
    const { child, ended, waitFor } = cli.begin('delete web');
    await waitFor(/DELETE_IN_PROGRESS +Web/);
    child.kill('SIGKILL');
    await ended;
    await deploy('web');
    assert.deepEqual(await read('web'), {});
  });

  test('the data of a removed table goes to its neighbor only on request', async (t) => {
    const { cli, deploy, read, run } = createProject(t);
    await deploy('web');
    const template = readFileSync(join(cli.folder, 'web.yml'), 'utf8');
    const [table = ''] = / {2}Items: .*\n.*\n?/.exec(template) ?? [];
    const other = table.replace('Items', 'Other').replace('web-items-1', 'other');
    cli.write('web.yml', template.replace(table, `${other.trimEnd()}\n${table}`));
    await run('deploy web.yml');
    await read(
      'web',
      'boto3.client("dynamodb").put_item(TableName="other", Item={"id": {"S": "a"}})',
    );
    const [command = ''] = listRestoreCommands(await deploy('web'));
    const { code, stderr } = await cli.run(command);
    assert.equal(code, 2);
    assert.match(stderr, /Add Other to the template again/);
    await run(`${command} Items`);
  });

  test('a copy of a folder that has moved leaves its data, and no other folder calls it an orphan', async (t) => {
    const { folder } = createDockerCli(t);
    const [first, moved, copied] = ['first', 'moved', 'copied'].map((name) => join(folder, name));
    for (const one of [first, moved, copied])
      t.after(() => removeLabeled(`overcast-cfn.state-folder=${one}/.overcast-cfn`));
    const original = openStoreProject(first);
    await original.deploy('web');
    const records = await original.read('web', WRITE);
    renameSync(first, moved);
    symlinkSync(moved, first);
    const project = openStoreProject(moved);
    await project.run('stop');
    unlinkSync(first);
    for (const copy of [copied, first]) {
      cpSync(moved, copy, { recursive: true });
      assert.match(
        await openStoreProject(copy).run('delete web --volumes'),
        /is a copy of .*moved/,
      );
    }
    assert.doesNotMatch((await createDockerCli(t).run('doctor')).stdout, /first/);
    await project.deploy('web');
    assert.deepEqual(await project.read('web'), records);
    await project.run('delete web');
  });
});
