import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it, type TestContext } from 'node:test';
import type { JsonObject } from '../../../src/base/common/index.ts';
import type { DeployRequest, Outcome } from '../../../src/deploy/requests/index.ts';
import { createWorkspace } from '../../../src/deploy/workspace/workspace.ts';
import { runServe } from '../../../src/features/serve/run-serve.ts';
import { runDelete } from '../../../src/features/stacks/delete.ts';
import { runDeploy } from '../../../src/features/stacks/deploy.ts';
import { queryStacks } from '../../../src/features/stacks/read.ts';
import type { Backend } from '../../../src/runtime/backends/backend.ts';
import { BACKENDS } from '../../../src/runtime/backends/backends.ts';
import { validateKubernetesOptions } from '../../../src/runtime/backends/cluster-options.ts';
import { createContainerConnection } from '../../../src/runtime/backends/containers/connection.ts';
import type { ContainerDriver } from '../../../src/runtime/containers/index.ts';
import { setEnvironment } from '../../support/environment.ts';
import { formatKubeconfig, startApiServer, writeKubeconfig } from '../../support/kubernetes-api.ts';

const CLUSTER = { Cluster: { Type: 'AWS::ECS::Cluster' } };

function createService(container: JsonObject): JsonObject {
  const ContainerDefinitions = [{ Name: 'app', Image: 'web:1', Memory: 64, ...container }];
  return {
    ...CLUSTER,
    Task: { Type: 'AWS::ECS::TaskDefinition', Properties: { ContainerDefinitions } },
    Web: {
      Type: 'AWS::ECS::Service',
      Properties: { Cluster: { Ref: 'Cluster' }, TaskDefinition: { Ref: 'Task' } },
    },
  };
}

/** The container runtimes can run only stacks without tasks, and the daemon has every image. */
function disconnect(backend: Backend, lost?: string): Backend {
  const { server, realTime } = backend;
  if (!realTime || server === undefined) return backend;
  const driver = {
    backing: { sync: async () => undefined },
    isBusy: () => false,
    close: () => undefined,
  } as unknown as ContainerDriver;
  const probe = async () => ({ usable: true, why: 'it has the images' }) as const;
  return {
    ...backend,
    async open({ inbox }) {
      if (lost !== undefined) inbox.write({ type: 'engine-lost', why: lost });
      return createContainerConnection(driver);
    },
    server: { ...server, ...(server.probe && { probe, identifyImages: async () => ({}) }) },
  };
}

async function setUp(t: TestContext, lost?: string) {
  const api = await startApiServer(t);
  const kubeconfig = writeKubeconfig(t, formatKubeconfig(api.url));
  const directory = mkdtempSync(join(tmpdir(), 'overcast-build-'));
  t.after(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, 'Dockerfile'), 'FROM scratch\n');
  setEnvironment(t, {
    KUBECONFIG: kubeconfig,
    DOCKER_HOST: `unix://${join(directory, 'no-daemon')}`,
  });
  const workspace = createWorkspace({
    backends: BACKENDS.map((backend) => disconnect(backend, lost)),
  });
  const notes: string[] = [];
  const deploy = (
    stackName: string,
    options: Partial<DeployRequest> = {},
    Resources: JsonObject = CLUSTER,
  ) =>
    runDeploy(workspace, {
      target: `${stackName}.json`,
      templateBody: { Resources },
      runtime: 'kubernetes',
      note: (text) => notes.push(text),
      ...options,
    });
  const list = () => queryStacks(workspace, {}).items;
  return { api, kubeconfig, directory, workspace, notes, deploy, list };
}

function getError({ result: { diagnosis } }: Outcome): string {
  return `${diagnosis[0]?.title} | ${diagnosis[0]?.hint}`;
}

it('keeps the stacks in the namespace in which they were created', async (t) => {
  const { api, kubeconfig, workspace, notes, deploy, list } = await setUp(t);
  const cluster = { context: 'dev', namespace: 'team', server: api.url };
  assert.deepEqual((await deploy('one')).result.runtime.cluster, cluster);
  assert.equal(notes[1], `cluster: context dev, namespace team (${api.url})`);
  assert.equal(list()[0]?.['KubeNamespace'], 'team');

  writeFileSync(kubeconfig, formatKubeconfig(api.url).replace('"team"', '"other"'));
  assert.deepEqual((await deploy('one', { runtime: 'auto' })).result.runtime.cluster, cluster);
  assert.match(getError(await deploy('two', { namespace: 'other' })), /stack one in .*--state-dir/);
  writeFileSync(kubeconfig, formatKubeconfig(`${api.url}/other`));
  assert.match(getError(await deploy('one')), /points to .*\/other, but the stacks run on/);
  assert.equal(list().length, 1);

  writeFileSync(kubeconfig, formatKubeconfig(api.url));
  await runDelete(workspace, { stackNames: ['one'] });
  const moved = await deploy('two', { namespace: 'other', execute: false });
  assert.equal(moved.result.runtime.cluster?.namespace, 'other');
  assert.match(getError(await deploy('one', { namespace: 'team' })), /has a change set in/);
});

it('contacts no cluster for a new stack unless the runtime is requested', async (t) => {
  const { api, notes, deploy } = await setUp(t);
  await deploy('one');
  api.calls.length = 0;
  const options = { runtime: 'auto', namespace: 'team', execute: false } as const;
  const { result } = await deploy('two', options, createService({}));
  assert.equal(result.runtime.kind, 'docker');
  assert.ok(notes.includes('note: --namespace has no effect without --runtime kubernetes'));
  assert.equal(api.calls.length, 0);
});

it('predicts and previews with Docker and Kubernetes stacks, but changes one kind at a time', async (t) => {
  const { workspace, deploy, list } = await setUp(t);
  for (const runtime of ['docker', 'kubernetes'] as const) {
    const { result } = await deploy(runtime, { runtime });
    assert.deepEqual([result.runtime.kind, result.stacks[0]?.onAws?.verdict], [runtime, 'stable']);
  }
  const stackNames = ['docker', 'kubernetes'];
  const preview = await runDelete(workspace, { stackNames, dryRun: true });
  assert.deepEqual(
    preview.result.stacks.map(({ status }) => status),
    ['DELETE_COMPLETE', 'DELETE_COMPLETE'],
  );
  assert.match(
    getError(await runDelete(workspace, { stackNames })),
    /both the \w+ and \w+ runtimes/,
  );
  assert.equal(list().length, 2);
  const { result } = await runDelete(workspace, { stackNames: ['kubernetes'] });
  assert.equal(result.stacks[0]?.onAws?.verdict, 'stable');
  assert.deepEqual(
    list().map((stack) => stack['StackName']),
    ['docker'],
  );
});

it('refuses privileged containers and images that cannot be built, before anything changes', async (t) => {
  const { api, directory, workspace, deploy } = await setUp(t);
  const privileged = createService({ Privileged: true });
  assert.match(
    getError(await deploy('web', {}, privileged)),
    /privileged mode.*--allow-privileged/,
  );
  const builds = { 'web:1': directory };
  await assert.rejects(deploy('web', { builds }, createService({})), {
    message: /requires --registry/,
    hint: /--image web:1=<image>/,
  });
  const unbuilt = await deploy('web', { builds, registry: 'registry.invalid' }, createService({}));
  assert.match(getError(unbuilt), /web:1 cannot be built.*--image web:1=<image>/);
  assert.equal(workspace.store.readWorld('kubernetes'), undefined);
  assert.ok(api.calls.every(({ line }) => line.startsWith('GET')));

  await deploy('web', { allowPrivileged: true, execute: false }, privileged);
  const [changeSet] = workspace.store.readWorld('kubernetes')?.changeSets ?? [];
  assert.equal(changeSet?.settings.containers?.allowsPrivileged, true);
});

it('names a lost API server, and reaches no verdict', async (t) => {
  const { deploy } = await setUp(t, 'connection reset');
  const outcome = await deploy('one');
  assert.equal(outcome.result.verdict, 'undetermined');
  assert.match(getError(outcome), /^The Kubernetes API server .*connection reset.*kubectl/);
});

it('validates the options', async () => {
  for (const registry of ['localhost', 'reg:5000/a/b_c', '1.dkr.ecr.us-east-1.amazonaws.com/team'])
    assert.doesNotThrow(() => validateKubernetesOptions({ registry }));
  const registries = ['', 'team', 'https://a.io', 'a.io/', 'a.io/Team', 'a.io/b:1', 'me:pw@a.io'];
  const invalid = registries.map((registry) => ({ registry }));
  for (const options of [...invalid, { namespace: '' }, { namespace: 'a/b' }, { kubeContext: '' }])
    assert.throws(() => validateKubernetesOptions(options), { code: 'InvalidOption' });
  await assert.rejects(
    runServe(createWorkspace(), { namespace: 'team' }),
    /Cannot use --namespace/,
  );
});
