import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { nextInt, seedRandom } from '../../../src/base/common/index.ts';
import type { DeployRequest } from '../../../src/deploy/requests/index.ts';
import { deploy } from '../../../src/features/index.ts';
import { createTempDir } from '../../support/command.ts';
import { withEnvironment } from '../../support/environment.ts';
import { listSeeds } from '../../support/seeds.ts';
import { toDockerHost } from '../../support/sockets.ts';
import {
  type DaemonOptions,
  startContainerDaemon,
} from '../../unit/runtime/docker/container-daemon.ts';

interface Program {
  /** Distinguishes the tests, which share the daemon. */
  readonly id: string;
  /** The number of containers that fail. Later ones stay up. */
  readonly failures: number;
  readonly exitCode: number;
  readonly isChecked: boolean;
  readonly count: number;
  /** Whether a sidecar keeps the task from stopping until the watch is over. */
  readonly hasSlowSidecar?: boolean;
}

const FAILS_AFTER_MS = 8_000;
const SIDECAR_STOP_MS = 18_000;
const started = new Map<string, number>();

const simulateContainer: DaemonOptions['reply'] = ({ path }, daemon) => {
  if (path.endsWith('-agent/stop')) return sleep(SIDECAR_STOP_MS, undefined, { ref: false });
  const name = /^\/containers\/([^/]+)\/start$/.exec(path)?.[1] ?? '';
  const { Env = [], Healthcheck } = daemon.containers.get(name)?.body ?? {};
  const variable = Env.find((one) => one.startsWith('PROGRAM='));
  if (variable === undefined) return undefined;
  const { id, failures, exitCode } = JSON.parse(variable.slice('PROGRAM='.length)) as Program;
  const position = (started.get(id) ?? 0) + 1;
  started.set(id, position);
  const schedule = (ms: number, act: () => void) =>
    setTimeout(() => daemon.containers.has(name) && act(), ms).unref();
  if (Healthcheck) schedule(10, () => daemon.setHealth(name, 'healthy', 'checked'));
  if (position <= failures)
    schedule(FAILS_AFTER_MS, () => daemon.exit(name, exitCode, 'Error: lost the lock'));
  return undefined;
};

function buildTemplate(program: Program): string {
  const container = {
    Name: 'app',
    Image: 'app:1',
    Environment: [{ Name: 'PROGRAM', Value: JSON.stringify(program) }],
    ...(program.isChecked && { HealthCheck: { Command: ['CMD', 'check'], Interval: 5 } }),
  };
  const sidecar = { Name: 'agent', Image: 'app:1', Essential: false };
  const containers = [container, ...(program.hasSlowSidecar ? [sidecar] : [])];
  return `
Resources:
  Definition:
    Type: AWS::ECS::TaskDefinition
    Properties:
      { Cpu: 256, Memory: 512, NetworkMode: awsvpc, RequiresCompatibilities: [FARGATE], ContainerDefinitions: ${JSON.stringify(containers)} }
  Web:
    Type: AWS::ECS::Service
    Properties:
      { TaskDefinition: !Ref Definition, LaunchType: FARGATE, DesiredCount: ${program.count},
        NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-1] } } }`;
}

function createDeployer(t: TestContext) {
  const folder = createTempDir(t);
  const [target, stateDir] = [join(folder, 'web.yml'), join(folder, 'state')];
  return async (program: Program, more: Partial<DeployRequest> = {}) => {
    writeFileSync(target, buildTemplate(program));
    return (await deploy({ target, stateDir, runtime: 'docker', watchMs: 12_000, ...more })).result;
  };
}

/** The first four seeds have each pair of a health check and a lasting failure. Later ones have a sidecar. */
async function checkSeed(t: TestContext, seed: number): Promise<void> {
  const random = seedRandom(`watched failures ${seed}`);
  const [isChecked, isLasting] = [seed % 2 === 1, seed % 4 < 2];
  const count = 1 + nextInt(random, 4);
  const failures = isLasting ? 99 : count;
  const program = { id: `${seed}`, failures, exitCode: nextInt(random, 3), isChecked, count };
  const run = createDeployer(t);
  if (nextInt(random, 2) === 0)
    await run({ ...program, id: `${seed} before`, failures: 0 }, { predict: false });
  const result = await run({ ...program, hasSlowSidecar: seed > 4 });
  const quoting = result.diagnosis.filter(({ evidence }) =>
    evidence.some(({ text }) => text.includes('lost the lock')),
  );
  assert.equal(quoting.length, 1, JSON.stringify(result.diagnosis));
  assert.equal(result.verdict !== 'stable' || result.failedOnOutage === true, isLasting);
  assert.doesNotMatch(JSON.stringify(result), /none of its tasks ran|no new task was started/);
}

async function checkFailOnError(t: TestContext): Promise<void> {
  const program = { id: 'tolerated', failures: 99, exitCode: 1, isChecked: true, count: 1 };
  const { verdict, failedOnWarnings, diagnosis } = await createDeployer(t)(program, {
    failOn: 'error',
  });
  assert.deepEqual([verdict, failedOnWarnings], ['stable', undefined]);
  assert.deepEqual(
    diagnosis.map(({ code, stopsTasks, keepsFailing }) => [code, stopsTasks, keepsFailing]),
    [['CONTAINER-EXITED', 'running', true]],
  );
}

test('a failure during the watch', { concurrency: 8 }, async (t) => {
  const localImages = { 'app:1': 'linux/amd64' };
  const daemon = await startContainerDaemon(t, { localImages, reply: simulateContainer });
  await withEnvironment({ DOCKER_HOST: toDockerHost(daemon.socketPath) }, () =>
    Promise.all([
      ...listSeeds(7).map((seed) =>
        t.test(
          `is reported once, and fails the command only if the replacements fail too (SEED=${seed})`,
          (own) => checkSeed(own, seed),
        ),
      ),
      t.test('passes with --fail-on error if the stack completes on AWS', checkFailOnError),
    ]),
  );
});
