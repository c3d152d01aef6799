import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { V1PodStatus } from '@kubernetes/client-node';
import * as fc from 'fast-check';
import type { TaskId } from '../../../../src/base/common/index.ts';
import { BackingError } from '../../../../src/runtime/containers/index.ts';
import { createKubernetesHost } from '../../../../src/runtime/kubernetes/backing/host.ts';
import { formatFileScript } from '../../../../src/runtime/kubernetes/backing/pod-spec.ts';
import { type Cluster, ClusterError } from '../../../../src/runtime/kubernetes/index.ts';
import { createFakeCluster } from '../../../support/fake-cluster.ts';
import { supports } from '../../../support/platform.ts';

const home = { id: 'home', folder: '/state' };
const POD = 'overcast-home-db';
const [task, later] = ['task', 'later'] as [TaskId, TaskId];
const SPEC = {
  key: 'db',
  image: 'postgres:16',
  revision: '1',
  entryPoint: ['postgres'],
  environment: ['PASSWORD=hunter2'],
  files: [{ path: '/etc/db/key', content: 'private' }],
};

const createTaskPod = (cluster: Cluster, id: TaskId) =>
  cluster.create('pods', { metadata: { name: `overcast-home-${id}` } });

/** Every new pod gets `status`. */
async function setUp(t: TestContext, status: V1PodStatus = { phase: 'Running' }) {
  const cluster = createFakeCluster(home);
  const closing = new AbortController();
  t.after(() => closing.abort());
  const pods = await cluster.watchPods(closing.signal, assert.ifError);
  pods.subscribe(({ metadata, spec }, isDeleted) => {
    if (isDeleted || spec?.nodeName) return;
    const patch = { spec: { nodeName: 'node', containers: spec?.containers ?? [] }, status };
    setImmediate(() => cluster.updatePod(metadata?.name ?? '', patch));
  });
  const commands: string[] = [];
  cluster.run = async (_, command, options) => {
    commands.push(`${command.join(' ')} ${options?.input ?? ''}`);
    return { exitCode: 0, lines: [] };
  };
  const createHost = () => createKubernetesHost({ cluster, home }, pods, closing.signal);
  return { cluster, commands, createHost, host: createHost() };
}

test('a pod has neither variables nor files in its spec, and a later command reuses it', async (t) => {
  const { cluster, host, createHost } = await setUp(t);
  assert.equal((await host.ensureContainer(SPEC)).isNew, true);
  assert.doesNotMatch(JSON.stringify(cluster.objects.pods.get(POD)), /hunter2|private/);
  const calls = [...cluster.calls];
  assert.equal((await createHost().ensureContainer(SPEC)).isNew, false);
  assert.deepEqual(cluster.calls, calls);
  assert.equal((await host.ensureContainer({ ...SPEC, revision: '2' })).isNew, true);
});

const LOSSES: { [name: string]: V1PodStatus } = {
  'an eviction': { phase: 'Failed', reason: 'Evicted' },
  'a lost node': { conditions: [{ type: 'Ready', status: 'False' }] },
};

for (const [name, status] of Object.entries(LOSSES)) {
  test(`after ${name}, a new pod gets the files and setup, and failures are excused`, async (t) => {
    const { cluster, host, commands } = await setUp(t);
    const container = await host.ensureContainer(SPEC);
    await createTaskPod(cluster, task);
    await container.run(['configure'], { isSetup: true });
    await container.write([{ path: '/etc/db/key', content: 'rotated' }]);
    assert.equal(await host.outages.findLoss(task), undefined);
    commands.length = 0;
    cluster.updatePod(POD, { status });
    await container.run(['query']);
    assert.match(commands.join('|'), /^sh .*'rotated'.*\|configure \|query $/s);
    assert.match((await host.outages.findLoss(task))?.text ?? '', /lost the pod overcast-home-db/);
    await createTaskPod(cluster, later);
    assert.equal(await host.outages.findLoss(later), undefined);
  });
}

test('a pod whose container exits is not replaced in a loop', async (t) => {
  const { cluster, host } = await setUp(t);
  const container = await host.ensureContainer(SPEC);
  cluster.calls.length = 0;
  cluster.updatePod(POD, { status: { phase: 'Failed' } });
  await host.settle();
  assert.deepEqual([await container.isRunning(), cluster.calls], [false, []]);
});

test('an image that cannot be pulled leaves no pod', async (t) => {
  const state = { waiting: { reason: 'ErrImagePull', message: 'not found' } };
  const container = { name: 'main', image: '', imageID: '', ready: false, restartCount: 0, state };
  const { cluster, host } = await setUp(t, { containerStatuses: [container] });
  await assert.rejects(
    host.ensureContainer(SPEC),
    new BackingError('postgres:16 cannot be pulled: not found'),
  );
  assert.equal(cluster.objects.pods.size, 0);
});

test('an unreachable node and a name that is newer than the pod excuse a failure', async (t) => {
  const { cluster, host } = await setUp(t);
  await Promise.all([
    host.ensureContainer({ ...SPEC, listens: [5432], aliases: ['db.rds.amazonaws.com'] }),
    host.cluster?.ensureName('name', 'api.shop.test', [80]),
  ]);
  await createTaskPod(cluster, task);
  const lookup = ['Name or service not known'];
  assert.match(
    (await host.outages.findLateName(task, lookup))?.text ?? '',
    /api\.shop\.test does not/,
  );
  assert.equal(await host.outages.findLateName(task, ['KeyError']), undefined);
  const hostAliases = [{ ip: '10.0.0.1', hostnames: ['api.shop.test'] }];
  cluster.updatePod('overcast-home-task', { spec: { containers: [], hostAliases } });
  assert.equal(await host.outages.findLateName(task, lookup), undefined);
  cluster.run = () => Promise.reject(new ClusterError('error dialing backend', 500));
  assert.match((await host.outages.findLoss(task))?.text ?? '', /lost the pod/);
});

if (supports('posixShell')) {
  test('the script for files writes any bytes to any name', async (t) => {
    const folder = mkdtempSync(join(tmpdir(), 'overcast-files-'));
    t.after(() => rmSync(folder, { recursive: true }));
    const contents = [
      ...['-n', "'$(false)' %s \\n\n"].map((text) => Buffer.from(text)),
      ...(await fc.sample(fc.uint8Array({ maxLength: 200 }), { seed: 1, numRuns: 50 })).map(
        Buffer.from,
      ),
    ];
    const files = contents.map((content, index) => ({
      path: join(folder, `' $${index}`),
      content,
    }));
    execFileSync('sh', { input: formatFileScript(files) });
    assert.deepEqual(
      files.map(({ path }) => readFileSync(path)),
      contents,
    );
  });
}
