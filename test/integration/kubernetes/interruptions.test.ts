import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { Interruption, LocalProblem } from '../../../src/aws/task-runtime/index.ts';
import { type EpochMs, HOUR_MS, SECOND_MS, virtualClock } from '../../../src/base/common/index.ts';
import type { DeployRequest } from '../../../src/deploy/requests/index.ts';
import { createWorkspace } from '../../../src/deploy/workspace/workspace.ts';
import { runDelete } from '../../../src/features/stacks/delete.ts';
import { runDeploy } from '../../../src/features/stacks/deploy.ts';
import type { ResultDocument } from '../../../src/output/result/index.ts';
import type { Backend } from '../../../src/runtime/backends/backend.ts';
import {
  createDriverContext,
  resumeWorld,
} from '../../../src/runtime/backends/containers/connection.ts';
import { createContainerTraits } from '../../../src/runtime/backends/containers/traits.ts';
import { simulationBackend } from '../../../src/runtime/backends/simulation/backend.ts';
import type { ContainerDriver, ContainerTaskEvent } from '../../../src/runtime/containers/index.ts';

const EVICTED: Interruption = { text: 'The pod was evicted', hint: 'Wait.' };
const QUOTA: Interruption = { text: 'The quota is used up', hint: 'Raise it.' };

const SERVICE = `
Parameters: { Image: { Type: String, Default: 'web:1' } }
Resources:
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties: { RequiresCompatibilities: [FARGATE], NetworkMode: awsvpc, Cpu: '256', Memory: '512',
      ContainerDefinitions: [{ Name: app, Image: !Ref Image }] }
  Web:
    Type: AWS::ECS::Service
    Properties: { TaskDefinition: !Ref Task, LaunchType: FARGATE, DesiredCount: 2,
      NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-0aa1] } },
      DeploymentConfiguration: { DeploymentCircuitBreaker: { Enable: true, Rollback: true } } }
`;
const APP_RUNNER = `
Resources:
  Web:
    Type: AWS::AppRunner::Service
    Properties:
      SourceConfiguration:
        AutoDeploymentsEnabled: false
        ImageRepository: { ImageIdentifier: 'public.ecr.aws/a/web:1', ImageRepositoryType: ECR_PUBLIC }
`;

/** What happens to a task. A number is how many seconds it waits for the cluster before it runs. */
type Fate =
  | number
  | 'crash'
  | { readonly unhealthy: LocalProblem }
  | { readonly rejected: Interruption }
  | { readonly lost: Interruption };

/** Deploys with a driver whose events the test controls, in virtual time. */
function createRun(t: TestContext, template: string) {
  const folder = mkdtempSync(join(tmpdir(), 'overcast-interruptions-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const target = join(folder, 'web.yml');
  writeFileSync(target, template);
  let nowMs = Date.UTC(2026, 0, 1) as EpochMs;
  let timeline: { atMs: number; send(): void }[] = [];
  const fates = new Map<string, Fate>();
  const cluster = { decide: (_index: number): Fate => 0, fates, running: new Set<string>() };
  const open: Backend['open'] = (options) => {
    const { emit } = createDriverContext(options);
    const perform: ContainerDriver['perform'] = (env, effect) => {
      const { task } = effect;
      const send = (seconds: number, event: object) =>
        timeline.push({
          atMs: nowMs + seconds * SECOND_MS,
          send: () => emit(env, { task, ...event } as ContainerTaskEvent),
        });
      const fate = fates.get(task) ?? cluster.decide(fates.size);
      fates.set(task, fate);
      if (effect.type === 'prepare') {
        if (typeof fate === 'object' && 'rejected' in fate)
          return send(0, { type: 'interrupted', problem: fate.rejected });
        const seconds = typeof fate === 'number' ? fate : 0;
        for (let second = 1; second <= seconds; second += 1) send(second, { type: 'delayed' });
        return send(seconds, { type: 'prepared', assumed: [] });
      }
      if (effect.type === 'look') return send(0, { type: 'liveness-checked' });
      if (effect.type === 'end') {
        cluster.running.delete(task);
        const onlyHere = typeof fate === 'object' && 'unhealthy' in fate && fate.unhealthy;
        const app = { exitCode: 143, outOfMemory: false, logTail: [], onlyHere };
        return send(0, { type: 'task-gone', stopped: onlyHere ? { app } : {} });
      }
      if (effect.type !== 'start-container') return assert.fail('no port is published');
      const { container } = effect;
      cluster.running.add(task);
      send(0, { type: 'container-started', container, bindings: [] });
      if (typeof fate === 'number') return undefined;
      if (fate !== 'crash' && 'unhealthy' in fate) {
        const output = 'sh: /app/check: not found';
        return send(0.1, { type: 'container-health', container, status: 'UNHEALTHY', output });
      }
      if (fate !== 'crash' && 'lost' in fate)
        send(0.1, { type: 'interrupted', problem: fate.lost });
      const exit = { exitCode: 137, outOfMemory: false, logTail: [] };
      return send(0.1, { type: 'container-ended', container, ...exit });
    };
    const done = async () => undefined;
    timeline = [];
    const driver = {
      backing: { sync: done, removeUnneeded: async () => [] },
      perform,
      adopt: done,
      removeUnknown: done,
      isBusy: () => false,
      close: done,
    };
    return resumeWorld(options, driver, () => undefined);
  };
  const traits = createContainerTraits('docker');
  const workspace = createWorkspace({
    backends: [simulationBackend, { ...traits, open }],
    clock: {
      now: () => nowMs,
      simulated: virtualClock,
      realTime: {
        async advance(wait) {
          const next = Math.min(wait.dueMs ?? Infinity, ...timeline.map(({ atMs }) => atMs));
          assert.ok(Number.isFinite(next), 'something is scheduled');
          nowMs = Math.max(wait.nowMs, next) as EpochMs;
          for (const { atMs, send } of timeline) if (atMs <= nowMs) send();
          timeline = timeline.filter(({ atMs }) => atMs > nowMs);
          return nowMs;
        },
      },
    },
  });
  return {
    cluster,
    wait(ms: number) {
      nowMs = (nowMs + ms) as EpochMs;
    },
    deploy: (request: Partial<DeployRequest> = {}) =>
      runDeploy(workspace, { target, stackName: 'web', runtime: 'docker', ...request }),
    remove: () => runDelete(workspace, { stackNames: ['web'] }),
  };
}

function summarize({ verdict, stacks: [stack], diagnosis }: ResultDocument) {
  const errors = diagnosis.filter(({ severity }) => severity === 'error').map(({ code }) => code);
  return [verdict, stack?.status, stack?.failure, ...errors];
}

for (const [name, template, count] of [
  ['an ECS service', SERVICE, 8],
  ['an App Runner service', APP_RUNNER, 4],
] as const) {
  test(`interrupted tasks of ${name} are replaced, and do not change the prediction`, async (t) => {
    const { cluster, deploy } = createRun(t, template);
    cluster.decide = (index) => (index < count ? { lost: EVICTED } : 0);
    const { result } = await deploy();
    assert.deepEqual(summarize(result), ['stable', 'CREATE_COMPLETE', null]);
    assert.equal(result.stacks[0]?.onAws?.verdict, 'stable');
    assert.ok(cluster.fates.size > count);
  });

  test(`a quota leaves ${name} in progress until the next command`, async (t) => {
    const { cluster, deploy, wait } = createRun(t, template);
    cluster.decide = () => ({ rejected: QUOTA });
    const { result } = await deploy();
    assert.deepEqual(summarize(result), ['undetermined', 'CREATE_IN_PROGRESS', null, 'ONLY-HERE']);
    assert.equal(result.diagnosis[0]?.evidence[0]?.text, QUOTA.text);
    assert.equal(result.stacks[0]?.onAws, undefined);
    wait(HOUR_MS);
    cluster.decide = () => 0;
    assert.deepEqual(summarize((await deploy()).result), ['stable', 'CREATE_COMPLETE', null]);
  });
}

test('a rejected update is not rolled back, and the stack can be deleted', async (t) => {
  const { cluster, deploy, remove } = createRun(t, SERVICE);
  await deploy({ predict: false });
  cluster.decide = () => ({ rejected: { ...QUOTA, isPersistent: true } });
  const { result } = await deploy({ parameterOverrides: { Image: 'web:2' } });
  assert.deepEqual(summarize(result), ['undetermined', 'UPDATE_IN_PROGRESS', null, 'ONLY-HERE']);
  assert.equal(cluster.running.size, 2);
  assert.equal((await remove()).result.stacks.at(-1)?.status, 'DELETE_COMPLETE');
  assert.equal(cluster.running.size, 0);
});

test('--rm removes a stack that the cluster blocks', async (t) => {
  const { cluster, deploy } = createRun(t, SERVICE);
  cluster.decide = (index) => (index === 0 ? 0 : { rejected: QUOTA });
  const { result } = await deploy({ remove: true });
  assert.deepEqual(summarize(result), ['undetermined', 'CREATE_IN_PROGRESS', null, 'ONLY-HERE']);
  assert.equal(cluster.running.size, 0);
});

test('waiting for the cluster does not use up the timeout', async (t) => {
  const { cluster, deploy } = createRun(t, SERVICE);
  cluster.decide = () => 30;
  const { result } = await deploy({ predict: false, stabilizeTimeoutMs: 10 * SECOND_MS });
  assert.deepEqual(summarize(result), ['stable', 'CREATE_COMPLETE', null]);
});

test('an interruption does not hide a crash', async (t) => {
  const { cluster, deploy } = createRun(t, SERVICE);
  cluster.decide = (index) => (index === 0 ? { lost: EVICTED } : 'crash');
  const { result } = await deploy({ predict: false });
  assert.equal(result.verdict, 'failed');
  assert.doesNotMatch(JSON.stringify([result.diagnosis, result.stacks[0]?.failure]), /evicted/);
});

test('a health check that finds no file fails the stack, unless a volume can hide the file', async (t) => {
  const check = 'Image: !Ref Image, HealthCheck: { Command: [CMD-SHELL, /app/check] }';
  const judge = async (unhealthy: LocalProblem) => {
    const { cluster, deploy } = createRun(t, SERVICE.replace('Image: !Ref Image', check));
    cluster.decide = () => ({ unhealthy });
    return (await deploy({ predict: false })).result.verdict;
  };
  const problem = { text: 'Something is missing', hint: 'Use Docker.' };
  assert.equal(await judge(problem), 'failed');
  assert.equal(await judge({ ...problem, explainsAnyCheck: true }), 'undetermined');
});
