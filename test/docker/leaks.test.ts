import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { nextInt, type RandomState, seedRandom } from '../../src/base/common/index.ts';
import { buildTemplate, createDockerCli, image, KEEP_RUNNING } from './docker-cli.ts';
import { callDaemon } from './images.ts';

const BREAKER =
  'DeploymentConfiguration: { DeploymentCircuitBreaker: { Enable: true, Rollback: true } }';
const STACKS = 4;
const TASKS = 15;
const KILLS = 3; // per stack

/** Kills deploys of stable and crashing stacks at random times. Set SEED for different times. */
test('nothing leaks when commands that manage 60 tasks are killed at random', async (t) => {
  const random = seedRandom(`leaks ${process.env['SEED'] ?? '1'}`);
  const cli = createDockerCli(t);
  const before = await listNetworksAndVolumes();
  const programs = [KEEP_RUNNING, 'exit 1', 'sleep 0.4; exit 2', `sleep 0.2; ${KEEP_RUNNING}`];
  for (let index = 0; index < STACKS; index += 1) {
    const name = await image(t, programs[index] ?? KEEP_RUNNING);
    cli.write(`stack${index}.yml`, buildTemplate(name, { desiredCount: TASKS, more: BREAKER }));
  }
  for (let index = 0; index < STACKS; index += 1) {
    for (let kill = 0; kill < KILLS; kill += 1) {
      await killAtRandom(cli.begin(`deploy stack${index}.yml --runtime docker`), random);
    }
  }
  await killAtRandom(cli.begin('delete stack0 stack1 stack2 stack3'), random);
  const { code, stderr, stdout } = await cli.run('delete stack0 stack1 stack2 stack3');
  assert.equal(code, 0, stderr + stdout);

  assert.deepEqual(await cli.containers(), []);
  assert.deepEqual(await listNetworksAndVolumes(), before, 'no network and no volume');
  const doctor = await cli.run('doctor');
  assert.equal(doctor.code, 0, doctor.stdout);
  assert.deepEqual(listProcesses(cli.folder), [], 'no process');
});

async function killAtRandom(
  { child, ended }: ReturnType<ReturnType<typeof createDockerCli>['begin']>,
  random: RandomState,
): Promise<void> {
  await Promise.race([ended, sleep(300 + nextInt(random, 5_000))]);
  child.kill('SIGKILL');
  await ended;
}

async function listNetworksAndVolumes() {
  const networks = (await callDaemon('GET', '/networks')).json as unknown as { Name: string }[];
  const { Volumes } = (await callDaemon('GET', '/volumes')).json as unknown as {
    Volumes: { Name: string }[] | null;
  };
  const names = (items: readonly { readonly Name: string }[]) =>
    new Set(items.map(({ Name }) => Name));
  return { networks: names(networks), volumes: names(Volumes ?? []) };
}

/** Lists the processes whose arguments mention the directory. */
function listProcesses(folder: string): string[] {
  const listed = execFileSync('ps', ['-eo', 'args'], { encoding: 'utf8' });
  return listed.split('\n').filter((line) => line.includes(folder));
}
