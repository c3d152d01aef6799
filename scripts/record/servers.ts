/** Records a stack with a user pool, a DocumentDB cluster and a filled bucket. Needs scripts/with-servers.sh. */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliCompressSync, constants } from 'node:zlib';
import { connectToEmulator } from '../../test/docker/restarts.ts';
import { inspectVolumes, listContainers, MACHINE, runDocker } from './containers.ts';
import type { Recording } from './recording.ts';

/** Private keys, and files that a server creates again. */
const OMITTED = ['*.pem', '*.key', 'keyfile', 'WiredTigerPreplog*', 'diagnostic.data'];

/** The state of a running stack, with the volumes that a shutdown of its machine leaves. */
export async function recordServers(recording: Recording): Promise<void> {
  await deployAndFill(recording);
  await saveState(recording);
  runDocker('stop', '--time', '60', ...listContainers(recording));
  saveVolumes(recording);
}

/** It has the kept volume of a renamed cluster. Release 0.10.0 gives that to the subnet group. */
export async function recordStoppedServers(recording: Recording): Promise<void> {
  const file = join(recording.project, 'servers.yml');
  const template = readFileSync(file, 'utf8');
  writeFileSync(file, template.replaceAll('Documents', 'Former'));
  const { DEPLOY_SERVERS, toMongoCommand } = await deployAndFill(recording, 'Former', 'replaced');
  const kept = inspectVolumes(recording).find(({ Mountpoint }) =>
    existsSync(join(Mountpoint, 'mongo')),
  );
  writeFileSync(file, template);
  await recording.run(DEPLOY_SERVERS);
  await recording.run(toMongoCommand("db.notes.insertOne({text:'current'})"));
  assert(kept, 'The cluster has a volume');
  await recording.start(`restore-data ${kept.Name} Subnets`).ended;
  await recording.run('stop');
  await saveState(recording);
  saveVolumes(recording);
}

async function deployAndFill(recording: Recording, cluster = 'Documents', note = 'current') {
  await import('../../test/docker/docker-cli.ts'); // This builds the image of the metadata server.
  const data = await import('../../test/servers/released-data.ts');
  await data.buildServerImages();
  data.writeBucketFiles(recording.project);
  const { stacks } = JSON.parse(await recording.run(`${data.DEPLOY_SERVERS} --output json`));
  const [{ url, clients }] = stacks[0].signIn;
  const user = { ClientId: clients[0].clientId, ...data.USER };
  assert((await data.callPool(url, 'SignUp', user)).UserSub, 'The user has signed up');
  await data.callPool(url, 'ConfirmSignUp', { ...user, ConfirmationCode: '123456' });
  recording.saveJson('pool.json', { url, ClientId: user.ClientId });
  await recording.run(data.toMongoCommand(`db.notes.insertOne({text:'${note}'})`, cluster));
  const state = readFileSync(join(recording.project, '.overcast-cfn/docker.json'), 'utf8');
  const [, emulator] = /"local":"(.*?)"/.exec(state) ?? [];
  await connectToEmulator(`AWS calls from containers go to ${emulator}`).write('first');
  return data;
}

function saveState(recording: Recording): Promise<void> {
  rmSync(join(recording.project, '.overcast-cfn/tls'), { recursive: true }); // It has a private key.
  return recording.saveState();
}

function saveVolumes(recording: Recording): void {
  // The certificates are those of this machine, and a deployment writes them again.
  const volumes = inspectVolumes(recording).filter(({ Name }) => !Name.endsWith('-certificates'));
  recording.saveJson(
    'volumes.json',
    volumes.map(({ Name, Labels }) => ({ Name, Labels: { ...Labels, ...MACHINE } })),
  );
  const options = ['--create', '--numeric-owner', ...OMITTED.map((one) => `--exclude=${one}`)];
  const params = { [constants.BROTLI_PARAM_QUALITY]: 9 };
  for (const { Name, Mountpoint } of volumes) {
    const archive = execFileSync('tar', [...options, '-C', Mountpoint, '.'], {
      maxBuffer: 2 ** 29,
    });
    assert(!archive.includes('PRIVATE KEY'), `${Name} has a private key`);
    recording.saveFile(`${Name}.tar.br`, brotliCompressSync(archive, { params }));
  }
}
