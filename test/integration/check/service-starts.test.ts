import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  DEFAULTS,
  formatServiceId,
  type ResolvedDeploy,
} from '../../../src/deploy/requests/index.ts';
import { openApp } from '../../../src/deploy/targets/open-app.ts';
import { createWorkspace } from '../../../src/deploy/workspace/workspace.ts';
import { check } from '../../../src/features/index.ts';
import { observeStarts } from '../../../src/features/stacks/index.ts';
import { BACKENDS } from '../../../src/runtime/backends/backends.ts';
import { withEnvironment } from '../../support/environment.ts';
import { writeProjectFolder } from '../../support/project-folder.ts';
import { toDockerHost } from '../../support/sockets.ts';
import {
  type ContainerDaemon,
  startContainerDaemon,
} from '../../unit/runtime/docker/container-daemon.ts';

type Resources = { readonly [logicalId: string]: object };

const NETWORK = { Subnets: ['subnet-0aa1'] };
const BREAKER = { DeploymentCircuitBreaker: { Enable: true, Rollback: true } };

/** Each container runs `app:1`, and its variable `DOES` says how it behaves. */
async function startDaemon(t: TestContext): Promise<ContainerDaemon> {
  return startContainerDaemon(t, {
    localImages: { 'app:1': 'linux/amd64' },
    reply({ path }, daemon) {
      const name = /^\/containers\/([^/]+)\/start$/.exec(path)?.[1] ?? '';
      const { Env = [], Healthcheck } = daemon.containers.get(name)?.body ?? {};
      const act = (afterMs: number, action: () => void) =>
        setTimeout(() => daemon.containers.has(name) && action(), afterMs);
      const status = Env.includes('DOES=sicken') ? 'unhealthy' : 'healthy';
      if (Env.includes('DOES=crash')) act(10, () => daemon.exit(name, 3, "KeyError: 'HOST'"));
      else if (Env.includes('DOES=expire'))
        act(3_500, () => daemon.exit(name, 1, 'Error: expired'));
      else if (Healthcheck) act(10, () => daemon.setHealth(name, status, 'checked'));
      return undefined;
    },
  });
}

function createTask(Name: string, does: string, container: object = {}) {
  const Environment = [{ Name: 'DOES', Value: does }];
  const HealthCheck = { Command: ['CMD', 'true'] };
  return {
    Type: 'AWS::ECS::TaskDefinition',
    Properties: {
      NetworkMode: 'awsvpc',
      ExecutionRoleArn: 'arn:aws:iam::000000000000:role/execution',
      Cpu: '256',
      Memory: '512',
      ContainerDefinitions: [{ Name, Image: 'app:1', Environment, HealthCheck, ...container }],
    },
  };
}

function createService(id: string, does: string, properties: object = {}, container = {}) {
  const Properties = {
    TaskDefinition: { Ref: `${id}Task` },
    LaunchType: 'FARGATE',
    DesiredCount: 3,
    NetworkConfiguration: { AwsvpcConfiguration: NETWORK },
    ...properties,
  };
  return {
    [`${id}Task`]: createTask(id, does, container),
    [id]: { Type: 'AWS::ECS::Service', Properties },
  };
}

/** The ways in which a service can be deployed. */
const KINDS: { readonly [kind: string]: (id: string, does: string) => Resources } = {
  Rolling: (id, does) => createService(id, does, { DeploymentConfiguration: BREAKER }),
  Idle: (id, does) => createService(id, does, { DesiredCount: 0 }),
  Baked: (id, does) =>
    createService(id, does, {
      DeploymentConfiguration: { Strategy: 'BLUE_GREEN', BakeTimeInMinutes: 30 },
    }),
  PerInstance: (id, does) =>
    createService(id, does, {
      SchedulingStrategy: 'DAEMON',
      LaunchType: 'EC2',
      DesiredCount: undefined,
    }),
  Daemon: (id, does) => ({
    [`${id}Task`]: {
      Type: 'AWS::ECS::DaemonTaskDefinition',
      Properties: {
        ContainerDefinitions: createTask(id, does, { Memory: 64 }).Properties.ContainerDefinitions,
      },
    },
    [`${id}Cluster`]: { Type: 'AWS::ECS::Cluster' },
    [id]: {
      Type: 'AWS::ECS::Daemon',
      Properties: {
        ClusterArn: { 'Fn::GetAtt': [`${id}Cluster`, 'Arn'] },
        DaemonTaskDefinitionArn: { Ref: `${id}Task` },
        CapacityProviderArns: ['arn:aws:ecs:us-east-1:000000000000:capacity-provider/pool'],
      },
    },
  }),
  External: (id, does) => ({
    [`${id}Task`]: createTask(id, does),
    [id]: {
      Type: 'AWS::ECS::Service',
      Properties: { DeploymentController: { Type: 'EXTERNAL' }, DesiredCount: 2 },
    },
    [`${id}Set`]: {
      Type: 'AWS::ECS::TaskSet',
      Properties: {
        Cluster: 'default',
        Service: { Ref: id },
        TaskDefinition: { Ref: `${id}Task` },
        LaunchType: 'FARGATE',
        Scale: { Unit: 'PERCENT', Value: 100 },
        NetworkConfiguration: { AwsVpcConfiguration: NETWORK },
      },
    },
  }),
};

/** Each file is a root stack, unless its name starts with `nested`. */
async function observe(
  t: TestContext,
  daemon: ContainerDaemon,
  templates: { readonly [stack: string]: Resources },
  selected: readonly string[],
  options: Partial<ResolvedDeploy> = {},
) {
  const names = Object.keys(templates);
  const folder = writeProjectFolder(
    t,
    Object.fromEntries(
      names.map((name) => [`${name}.json`, JSON.stringify({ Resources: templates[name] })]),
    ),
  );
  const request = {
    ...DEFAULTS.deploy,
    target: folder,
    runtime: 'docker',
    invent: true,
    ...options,
  } as const;
  const stacks = [];
  for (const stackName of names.filter((name) => !name.startsWith('nested'))) {
    const target = join(folder, `${stackName}.json`);
    stacks.push(...(await openApp({ ...request, target, stackName }, undefined)).stacks);
  }
  const ids = selected.map((text) => {
    const [stackName = '', ...path] = text.split('/');
    return { stackName, nestedPath: path.slice(0, -1), logicalId: path.at(-1) ?? '' };
  });
  const inputs = { stacks, notes: [], scenario: undefined };
  const { starts } = await withEnvironment({ DOCKER_HOST: toDockerHost(daemon.socketPath) }, () =>
    observeStarts(createWorkspace({ backends: BACKENDS }), request, inputs, ids),
  );
  assert.equal(daemon.containers.size, 0);
  return new Map(starts.map((start) => [formatServiceId(start.service), start]));
}

/** Lists the names of the application containers in the order of their starts. */
function listStarted(daemon: ContainerDaemon): readonly string[] {
  return daemon
    .listChanges()
    .flatMap((change) => /^POST ([A-Z]\w+)\/start$/.exec(change)?.[1] ?? []);
}

test('every kind of service starts one task, and each has its own outcome', async (t) => {
  const daemon = await startDaemon(t);
  const services = Object.entries(KINDS).flatMap(([kind, create]) =>
    ['work', 'crash'].map((does) => ({ id: `${kind}${does}`, does, create })),
  );
  const web = Object.assign({}, ...services.map(({ id, does, create }) => create(id, does)));
  const nested = { Type: 'AWS::CloudFormation::Stack', Properties: { TemplateURL: 'nested.json' } };
  const starts = await observe(
    t,
    daemon,
    {
      web: { ...web, ...createService('Unselected', 'work') },
      jobs: { Inner: nested },
      nested: createService('Sick', 'sicken'),
    },
    [...services.map(({ id }) => `web/${id}`), 'jobs/Inner/Sick'],
  );
  const started = listStarted(daemon);
  for (const { id, does } of services) {
    const { outcome, failure, findings = [] } = starts.get(`web/${id}`) ?? {};
    if (does === 'work') {
      assert.deepEqual([outcome, findings], ['healthy', []], id);
      assert.equal(started.filter((name) => name === id).length, 1, id);
      continue;
    }
    const { container, kind, exitCode, output } = failure ?? {};
    assert.deepEqual(
      [outcome, container, kind, exitCode, output],
      ['failed', id, 'exit', 3, ["KeyError: 'HOST'"]],
    );
    assert.deepEqual(
      findings.map(({ code }) => code),
      ['CONTAINER-EXITED'],
      id,
    );
    assert.match(JSON.stringify(findings[0]?.evidence), /KeyError/, id);
  }
  const sick = starts.get('jobs/Inner/Sick');
  assert.deepEqual([sick?.failure?.kind, sick?.findings[0]?.code], ['health-check', 'CHECK-FAILS']);
  assert.ok(!started.includes('Unselected'));
});

test('a fault outside the containers is waived, or else is the reason for no start', async (t) => {
  const queue = { Type: 'AWS::SQS::Queue', Properties: { QueueName: 'taken' } };
  const daemon = await startDaemon(t);
  const starts = await observe(
    t,
    daemon,
    {
      invalid: {
        ...createService('Lost', 'work'),
        ...createService('Found', 'work'),
        LostTask: createTask('Lost', 'work', { Command: [{ Ref: 'No' }] }),
        Queue: { Type: 'AWS::SQS::Queue', DependsOn: 'No' },
      },
      web: {
        Queue: queue,
        Twin: queue,
        ...createService('Api', 'work'),
        ...createService(
          'Unpulled',
          'work',
          {},
          { Image: '000000000000.dkr.ecr.us-east-1.amazonaws.com/a:1' },
        ),
        ...createService('Outside', 'work', { TaskDefinition: 'elsewhere:3' }),
      },
    },
    ['invalid/Lost', 'invalid/Found', 'web/Api', 'web/Unpulled', 'web/Outside', 'web/Missing'],
  );
  assert.deepEqual(
    [...starts.values()].map(({ outcome, obstacle }) => obstacle?.kind ?? outcome),
    ['stack', 'healthy', 'healthy', 'image', 'absent', 'absent'],
  );
  assert.match(
    starts.get('invalid/Lost')?.obstacle?.reason ?? '',
    /Unresolved resource dependencies/,
  );
});

test('a service starts after those that it needs, even if one of them fails', async (t) => {
  const daemon = await startDaemon(t);
  const web = {
    ...createService('Api', 'work'),
    ...createService('Auth', 'work'),
    ...createService('Cache', 'crash'),
  };
  Object.assign(web['Api'] ?? {}, { DependsOn: 'Auth' });
  Object.assign(web['Auth'] ?? {}, { DependsOn: 'Cache' });
  const starts = await observe(t, daemon, { web }, ['web/Api']);
  assert.deepEqual(listStarted(daemon).slice(-3), ['Cache', 'Auth', 'Api']);
  assert.deepEqual(
    [...starts].map(([id, { isSelected, outcome }]) => `${id} ${isSelected} ${outcome}`).sort(),
    ['web/Api true healthy', 'web/Auth false healthy', 'web/Cache false failed'],
  );
});

test('a task without health checks that exits after it has counted as healthy fails', async (t) => {
  const web = createService('Api', 'expire', {}, { HealthCheck: undefined });
  const start = (await observe(t, await startDaemon(t), { web }, ['web/Api'])).get('web/Api');
  assert.deepEqual(
    [start?.failure?.output, start?.findings[0]?.code],
    [['Error: expired'], 'CONTAINER-EXITED'],
  );
});

test('Ctrl-C during a start ends it and removes its containers', async (t) => {
  const daemon = await startDaemon(t);
  const web = createService('Api', 'work', {}, { HealthCheck: undefined });
  let interrupt = () => {};
  const running = observe(t, daemon, { web }, ['web/Api'], {
    interruptible(handler) {
      interrupt = handler;
    },
  });
  while (listStarted(daemon).length === 0) await sleep(10);
  interrupt();
  assert.equal((await running).get('web/Api')?.obstacle?.kind, 'interrupted');
});

test('without a base, check starts a service with a count of 0, and its own image must work', async (t) => {
  const daemon = await startDaemon(t);
  const Resources = {
    ...createService('Sound', 'work', { DesiredCount: 0 }, { Image: 'sound:1' }),
    ...createService('Own', 'crash', { DesiredCount: 0 }, { Image: 'own:1' }),
    ...createService('Stock', 'crash', { DesiredCount: 0 }),
  };
  const directory = writeProjectFolder(t, { 'web.json': JSON.stringify({ Resources }) });
  const images = { 'sound:1': 'app:1', 'own:1': 'app:1' };
  const { result } = await withEnvironment({ DOCKER_HOST: toDockerHost(daemon.socketPath) }, () =>
    check({ directory, runtime: 'docker', images, startWatchMs: 0 }),
  );
  const exits = result.diagnosis.filter(({ code }) => code === 'CONTAINER-EXITED');
  assert.deepEqual(exits.map(({ logicalId, severity }) => `${logicalId} ${severity}`).sort(), [
    'OwnTask error',
    'StockTask warning',
  ]);
  assert.ok(exits.every(({ evidence }) => evidence.some(({ text }) => text.includes('KeyError'))));
  assert.deepEqual([result.verdict, result.stacks[0]?.status], ['failed', 'CREATE_COMPLETE']);
  assert.equal(listStarted(daemon).filter((name) => name === 'Sound').length, 1);
});
