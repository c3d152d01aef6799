// @slow
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { check, deploy } from '../../../src/features/index.ts';
import type { ResultDocument } from '../../../src/output/result/index.ts';
import { createTempDir } from '../../support/command.ts';
import { setEnvironment } from '../../support/environment.ts';
import { createChooser } from '../../support/generated-project.ts';
import { listSeeds } from '../../support/seeds.ts';
import { toDockerHost } from '../../support/sockets.ts';
import { createServiceResources } from '../../support/stack-folder.ts';
import {
  type ContainerDaemon,
  type DaemonOptions,
  startContainerDaemon,
} from '../../unit/runtime/docker/container-daemon.ts';
import { createRepository } from './sample-repository.ts';

const IMAGE = 'worker:1';
const WATCH_MS = 8000;
/** The CPUs of a task with 256 units. */
const SHARE = 0.25;
const COMMANDS = ['deploy', 'check', 'check --base'] as const;

/** A worker without health checks that computes, then sleeps, and then crashes. */
interface Worker {
  /** How long it computes on AWS. */
  readonly busyMs: number;
  /** It never crashes if this is absent. */
  readonly sleepMs?: number;
  /** The part of its share that the machine gives it. */
  readonly speed: number;
}

function createWorkers(): NonNullable<DaemonOptions['reply']> {
  const startTimes = new Map<string, number>();
  return ({ path }, { containers, exit }: ContainerDaemon) => {
    const [, name = '', verb] = /^\/containers\/([^/]+)\/(start|stats|top)$/.exec(path) ?? [];
    const variable = containers.get(name)?.body.Env?.find((one) => one.startsWith('WORKER='));
    if (variable === undefined) return undefined;
    const { busyMs, sleepMs, speed }: Worker = JSON.parse(variable.slice('WORKER='.length));
    if (verb === 'start') {
      startTimes.set(name, performance.now());
      const crash = () => containers.has(name) && exit(name, 1, "KeyError: 'QUEUE'");
      if (sleepMs !== undefined) setTimeout(crash, busyMs / speed + sleepMs).unref();
      return undefined;
    }
    const doneMs = Math.min(busyMs, (performance.now() - (startTimes.get(name) ?? 0)) * speed);
    const body =
      verb === 'top'
        ? { Titles: ['PID', 'STAT'], Processes: [['7', doneMs < busyMs ? 'Rs' : 'Ss']] }
        : { cpu_stats: { cpu_usage: { total_usage: doneMs * SHARE * 1e6 } } };
    return { status: 200, body: JSON.stringify(body) };
  };
}

function createTemplate(worker: Worker): string {
  const Environment = [{ Name: 'WORKER', Value: JSON.stringify(worker) }];
  const Resources = createServiceResources({ container: { Image: IMAGE, Environment } });
  return JSON.stringify({ Resources });
}

async function run(
  t: TestContext,
  command: (typeof COMMANDS)[number],
  worker: Worker,
  watchMs = WATCH_MS,
  old: Worker = { busyMs: 1, speed: 1 },
): Promise<ResultDocument> {
  const base = { 'worker.json': createTemplate(old) };
  const directory = createRepository(t, base, { 'worker.json': createTemplate(worker) });
  const options = { runtime: 'docker', watchMs } as const;
  if (command === 'deploy') {
    const target = join(directory, 'worker.json');
    return (await deploy({ target, stateDir: createTempDir(t), ...options })).result;
  }
  const gate = command === 'check --base' && { base: 'HEAD' };
  return (await check({ directory, runtime: 'docker', startWatchMs: watchMs, ...gate })).result;
}

function listErrors({ diagnosis }: ResultDocument): readonly string[] {
  return diagnosis.filter(({ severity }) => severity === 'error').map(({ code }) => code);
}

// The tests overlap, because they mostly wait.
test('the watch of a task without health checks', { concurrency: 12 }, async (t) => {
  const localImages = { [IMAGE]: 'linux/amd64' };
  const daemon = await startContainerDaemon(t, { localImages, reply: createWorkers() });
  setEnvironment(t, { DOCKER_HOST: toDockerHost(daemon.socketPath) });
  const crashes = listSeeds(Number(process.env['SEEDS'] ?? 3)).map((seed) => {
    const { one: pick } = createChooser(seed);
    const command = COMMANDS[seed % COMMANDS.length] ?? 'deploy';
    const worker = pick([
      { busyMs: 500, sleepMs: 4000, speed: 0.1 },
      { busyMs: 3000, sleepMs: 1000, speed: 0.4 },
      { busyMs: 7500, sleepMs: 0, speed: 0.8 },
      { busyMs: 9000, sleepMs: 0, speed: 1 },
    ]);
    return t.test(`${command} reports the crash of ${JSON.stringify(worker)}`, async (own) => {
      const result = await run(own, command, worker);
      assert.notEqual(result.verdict, 'stable', `SEED=${seed}`);
      assert.deepEqual(listErrors(result), ['CONTAINER-EXITED'], `SEED=${seed}`);
    });
  });
  const endings = COMMANDS.flatMap((command) =>
    [0, 1e9].map((busyMs) =>
      t.test(
        `${command} says whether a task is still busy after ${busyMs} ms of work`,
        async (own) => {
          const { verdict, assumptions, proof } = await run(
            own,
            command,
            { busyMs, speed: 1 },
            6000,
          );
          const said = assumptions.filter((text) => text.includes('still busy'));
          assert.equal(verdict, 'stable');
          assert.deepEqual(
            said.map((text) => proof?.assumptionKinds[text]),
            busyMs === 0 ? [] : ['container-start'],
          );
        },
      ),
    ),
  );
  const late = t.test('a base that crashes just after the watch shares the crash', async (own) => {
    const worker = { busyMs: 1, sleepMs: 8000, speed: 1 };
    const result = await run(own, 'check --base', worker, 12_000, { ...worker, sleepMs: 12_500 });
    assert.deepEqual([result.verdict, listErrors(result)], ['undetermined', []]);
  });
  await Promise.all([...crashes, ...endings, late]);
});
