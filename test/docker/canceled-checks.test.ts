// Law: a check leaves nothing however it ends, and removes only its own containers and images.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { nextInt, seedRandom } from '../../src/base/common/index.ts';
import { git } from '../integration/check/sample-repository.ts';
import { createTempDir } from '../support/command.ts';
import { listSeeds, SEEDS } from '../support/seeds.ts';
import {
  buildTemplate,
  createDockerCli,
  image,
  KEEP_RUNNING,
  type RunningCommand,
} from './docker-cli.ts';
import { DOCKER_CLI, ensureStandIn } from './stand-ins.ts';

const IMAGE = '000000000000.dkr.ecr.us-east-1.amazonaws.com/shop:1';
const SIGNALS = ['SIGHUP', 'SIGTERM', 'SIGKILL', 'SIGINT'] as const;
const EXIT_CODES = { SIGHUP: 129, SIGTERM: 143, SIGKILL: null, SIGINT: 130 };
const WITH_DATABASE = {
  container: 'Environment: [{ Name: PGHOST, Value: !GetAtt Db.Endpoint.Address }]',
  resources: `  Db:
    Type: AWS::RDS::DBInstance
    Properties: { Engine: postgres, EngineVersion: '15', DBInstanceClass: db.t4g.micro, AllocatedStorage: '20',
      MasterUsername: shop, ManageMasterUserPassword: true }`,
};

const docker = async (...args: string[]) =>
  (await promisify(execFile)(DOCKER_CLI, args)).stdout.split('\n').filter(Boolean);

/** Lists the containers, networks and volumes of the accounts below a directory. */
async function listObjects(directory: string) {
  const owner = '{{.Label "overcast-cfn.state-folder"}}';
  const lists = await Promise.all([
    docker('ps', '--all', '--format', `{{.Names}} {{.State}} ${owner}`),
    docker('network', 'ls', '--format', `{{.Name}} network ${owner}`),
    docker('volume', 'ls', '--format', `{{.Name}} volume ${owner}`),
  ]);
  return lists
    .flat()
    .filter((line) => line.includes(`${directory}/`))
    .sort();
}

async function waitForObject({ child, ended }: RunningCommand, directory: string, pattern: RegExp) {
  while (!(await listObjects(directory)).some((line) => pattern.test(line))) {
    if (child.exitCode !== null) assert.fail(JSON.stringify(await ended));
    await sleep(200);
  }
}

async function createProject(t: TestContext, name: string, options = {}) {
  const cli = createDockerCli(t);
  const base = await image(t, KEEP_RUNNING);
  mkdirSync(join(cli.folder, 'shop'));
  cli.write(
    'shop/Dockerfile',
    `FROM ${base}\nLABEL project=${base}\nRUN cat /proc/sys/kernel/random/uuid >/installed\nCOPY version /\n`,
  );
  cli.write('shop/version', '0');
  cli.write(`${name}.yml`, buildTemplate(IMAGE, options));
  const env = { CDK_DOCKER: DOCKER_CLI, TMPDIR: createTempDir(t) };
  const listImages = async () => [
    ...new Set(await docker('images', '--quiet', '--filter', `label=project=${base}`)),
  ];
  return { cli, env, listImages };
}

describe('what a check leaves', { concurrency: true }, () => {
  test('a signal at any moment leaves nothing, beside a live check and a deployed stack', async (t) => {
    await ensureStandIn('postgres', 'postgres:15');
    const deployed = createDockerCli(t);
    deployed.write('kept.yml', buildTemplate(await image(t, KEEP_RUNNING)));
    assert.equal((await deployed.run('deploy kept.yml --runtime docker')).code, 0);
    // This check waits until the test makes its container healthy.
    const container = `HealthCheck: { Command: [CMD, test, -f, /ready], Interval: 5, Retries: 10, StartPeriod: 300 }`;
    const live = await createProject(t, 'live', { container });
    const waiting = live.cli.begin('check --runtime docker --no-predict --timing aws', live.env);
    t.after(() => waiting.child.kill());
    await waitForObject(waiting, live.env.TMPDIR, /-app running/);
    const listOthers = () => Promise.all([deployed.folder, live.env.TMPDIR].map(listObjects));
    const others = await listOthers();

    const { cli, env } = await createProject(t, 'canceled', WITH_DATABASE);
    for (const args of ['init', 'add .', 'commit -m base']) git(cli.folder, ...args.split(' '));
    cli.write('shop/version', '1');
    for (const seed of listSeeds(Math.ceil(SEEDS / 40))) {
      const random = seedRandom(`signal ${seed}`);
      const signal = SIGNALS[seed % SIGNALS.length] ?? assert.fail();
      const command = `check --runtime docker${nextInt(random, 2) ? ' --base HEAD' : ''}`;
      const check = cli.begin(`${command} --verbose`, env);
      const moments = [/ volume /, /-app running/, / network /, undefined];
      const moment = moments[nextInt(random, signal === 'SIGKILL' ? 2 : moments.length)];
      await (moment ? waitForObject(check, env.TMPDIR, moment) : check.waitFor(/Building/));
      await sleep(nextInt(random, 1_000));
      check.child.kill(signal);
      const { code, stderr } = await check.ended;
      const label = `SEED=${seed}: ${signal} for ${command} after ${moment}\n${stderr}`;
      if (signal === 'SIGKILL') {
        await sleep(1_000); // The daemon completes the requests that it has received.
        assert.equal((await cli.run(`${command} --no-predict`, env)).code, 0, label);
      }
      assert.deepEqual([await listObjects(env.TMPDIR), readdirSync(env.TMPDIR)], [[], []], label);
      assert.equal(code, EXIT_CODES[signal], label);
    }

    assert.equal((await cli.run('doctor --clean', env)).code, 0);
    assert.deepEqual(await listOthers(), others);
    const [name = ''] = others[1]?.find((line) => /-app running/.test(line))?.split(' ') ?? [];
    await docker('exec', name, 'touch', '/ready');
    const { code, stdout } = await waiting.ended;
    assert.equal(code, 0, stdout);
  });

  test('edits keep the cache, the last two builds, and the images of a stack and of the user', async (t) => {
    const { cli, env, listImages } = await createProject(t, 'edited', { desiredCount: 0 });
    const built: string[] = [];
    const build = async (command: string) => {
      cli.write('shop/version', String(built.length));
      const { code, stdout, stderr } = await cli.run(`${command} --runtime docker`, env);
      assert.equal(code, 0, stdout + stderr);
      built.push((await listImages()).find((id) => !built.includes(id)) ?? assert.fail(stderr));
    };
    const listKept = async () => (await listImages()).map((id) => built.indexOf(id)).sort();
    const deploy = `deploy edited.yml --build ${IMAGE}=shop`;
    await build(deploy);
    await build('check --no-predict');
    await docker('tag', built[1] ?? '', 'registry.invalid/own-copy:1');
    for (let edit = 0; edit < 3; edit += 1) await build('check --no-predict');
    assert.deepEqual(await listKept(), [0, 1, 3, 4]);
    for (let edit = 0; edit < 3; edit += 1) await build(deploy);
    assert.deepEqual(await listKept(), [1, 6, 7]);
    const read = (id = '') => docker('run', '--rm', id, 'cat', '/installed');
    assert.deepEqual(await read(built[7]), await read(built[1]));
  });
});
