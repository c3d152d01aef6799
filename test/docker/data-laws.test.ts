// Law: a row, file, object or item that was written can be read, at once or after the printed step, until the user deletes it.

import assert from 'node:assert/strict';
import { mkdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { before, describe, type TestContext, test } from 'node:test';
import * as fc from 'fast-check';
import { MOTO_IMAGE } from '../../src/runtime/backing/aws/moto.ts';
import { listSeeds } from '../support/seeds.ts';
import {
  buildTemplate,
  createCli,
  createDockerCli,
  KEEP_RUNNING,
  listObjects,
} from './docker-cli.ts';
import { addTaskRole, connectToEmulator, restartDaemon, STORES } from './restarts.ts';
import { buildStandIn } from './stand-ins.ts';
import { listRestoreCommands, succeed } from './store-project.ts';

const CLIENT = 'registry.invalid/data-client:1';
const DEPLOY = 'deploy web.yml --runtime docker';

interface Version {
  readonly isEncrypted?: boolean;
  readonly suffix?: string;
  readonly crashes?: boolean;
  readonly lacksData?: boolean;
}

function buildVersion({ isEncrypted = false, suffix = '', crashes, lacksData }: Version): string {
  const command = `EntryPoint: [sh, -c, "${crashes ? 'missing-program' : KEEP_RUNNING}"]`;
  if (lacksData) return buildTemplate(CLIENT, { container: command, resources: STORES });
  return buildTemplate(CLIENT, {
    container: `${command}, MountPoints: [{ SourceVolume: files, ContainerPath: /files }], Environment: [
        { Name: PGHOST, Value: !GetAtt Db${suffix}.Endpoint.Address }, { Name: PGUSER, Value: shop }, { Name: PGPASSWORD, Value: for-tests }]`,
    resources: `${STORES}
  Db${suffix}:
    Type: AWS::RDS::DBInstance
    DeletionPolicy: Delete
    Properties: { Engine: postgres, EngineVersion: '15', DBInstanceClass: db.t4g.micro, AllocatedStorage: '20',
      MasterUsername: shop, MasterUserPassword: for-tests, DBName: shop, StorageEncrypted: ${isEncrypted} }
  Files${suffix}: { Type: AWS::EFS::FileSystem, Properties: { Encrypted: ${isEncrypted} } }
  Mount:
    Type: AWS::EFS::MountTarget
    Properties: { FileSystemId: !Ref Files${suffix}, SubnetId: subnet-0aa10aa1, SecurityGroups: [sg-0aa10aa1] }`,
  }).replace(
    'Family: web',
    `$&\n      Volumes: [{ Name: files, EFSVolumeConfiguration: { FilesystemId: !Ref Files${suffix} } }]`,
  );
}

function createProject(t: TestContext) {
  const outside = createDockerCli(t);
  let cli = createCli(join(outside.folder, 'project'), false);
  mkdirSync(cli.folder);
  let version: Version = {};
  let latest = '';
  const edit = (change: Version = {}) => {
    version = { ...version, ...change };
    cli.write('web.yml', addTaskRole(buildVersion(version)));
  };
  const deploy = async (change?: Version) => {
    edit(change);
    latest = (await succeed(cli, DEPLOY)).stderr;
    return latest;
  };
  const replacement = () => ({ isEncrypted: !version.isEncrypted });
  const interrupt = async (signal: NodeJS.Signals, moment: RegExp) => {
    edit(replacement());
    const { child, waitFor, ended } = cli.begin(DEPLOY);
    await waitFor(moment);
    child.kill(signal);
    await ended;
    return deploy();
  };
  /** Each returns what the command printed that took the data away. */
  const steps: Record<string, () => Promise<string>> = {
    replace: () => deploy(replacement()),
    rename: () => deploy({ suffix: `${version.suffix ?? ''}New` }),
    remove: async () => (await deploy({ lacksData: true })) + (await deploy({ lacksData: false })),
    cancel: () => interrupt('SIGINT', /Preparing postgres/),
    kill: () => interrupt('SIGKILL', /Preparing postgres/),
    stop: () => succeed(cli, 'stop').then(() => deploy()),
    restart: () => restartDaemon().then(() => deploy()),
    async fail() {
      cli.write('web.yml', buildVersion({ ...version, ...replacement(), crashes: true }));
      assert.notEqual((await cli.run(DEPLOY)).code, 0);
      return deploy();
    },
    async move() {
      renameSync(cli.folder, `${cli.folder}-moved`);
      cli = createCli(`${cli.folder}-moved`, false);
      await succeed(outside, 'doctor --clean');
      return deploy();
    },
  };
  const inTask = async (script: string) =>
    (
      await succeed(
        cli,
        'exec Web -- sh -e',
        `touch /files/t; psql -qc 'CREATE TABLE IF NOT EXISTS t (name text)'; ${script}`,
      )
    ).stdout;
  return {
    outside,
    emulator: () => connectToEmulator(latest),
    steps,
    deploy,
    run: (args: string) => succeed(cli, args),
    write: (row: string) =>
      inTask(`echo ${row} >>/files/t; psql -qc "INSERT INTO t VALUES ('${row}')"`),
    read: async () => (await inTask("cat /files/t; psql -Atc 'TABLE t'")).match(/\w+/g) ?? [],
    abandon: () => renameSync(cli.folder, `${cli.folder}-gone`),
  };
}

describe('local data', () => {
  before(() => buildStandIn('postgres', 'postgres:15', CLIENT));
  before(() => buildStandIn('moto', MOTO_IMAGE));

  for (const seed of listSeeds(Number(process.env['SEEDS'] ?? 2)))
    test(`every row survives edits, failures, interruptions, restarts and moves, seed ${seed}`, async (t) => {
      const earlier = await listObjects();
      const { steps, deploy, run, write, read, abandon, outside, emulator } = createProject(t);
      const names = Object.keys(steps);
      const orders = fc.shuffledSubarray(names, { minLength: names.length });
      const order = (await fc.sample(orders, { seed, numRuns: 1 })).flat();
      const restore = async (printed: string) => {
        let next = '';
        for (const command of listRestoreCommands(printed)) next += (await run(command)).stderr;
        await deploy();
        return next;
      };
      await deploy();
      const rows: string[] = [];
      let displaced = '';
      for (const name of order) {
        await write(name);
        await emulator().write(name);
        rows.push(name);
        const printed = (await steps[name]?.()) ?? '';
        if (!['fail', 'move', 'stop', 'restart'].includes(name)) {
          assert.deepEqual(await read(), [], `a new resource starts empty: ${rows}`);
          await write('displaced');
          displaced = await restore(printed);
        }
        assert.deepEqual(await read(), [...rows, ...rows], printed);
        await emulator().assertHas(rows);
      }
      await restore(displaced);
      assert.deepEqual(await read(), ['displaced', 'displaced']);

      if (seed % 2 === 0) await run('delete web --volumes');
      else {
        abandon();
        assert.match(
          (await succeed(outside, 'doctor --clean')).stdout,
          /other data.*\n.*docker volume rm/,
        );
        await succeed(outside, 'doctor --clean --volumes');
      }
      assert.deepEqual(
        (await listObjects()).filter((one) => !earlier.includes(one)),
        [],
      );
    });
});
