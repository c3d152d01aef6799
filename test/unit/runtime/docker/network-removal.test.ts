// @slow
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { deleteStacks } from '../../../../src/features/index.ts';
import { removeContainer } from '../../../../src/runtime/docker/client/containers.ts';
import { findOrphans, removeOrphans } from '../../../../src/runtime/docker/index.ts';
import { setEnvironment } from '../../../support/environment.ts';
import { createServiceResources, createStackFolder } from '../../../support/stack-folder.ts';
import { type DaemonOptions, startContainerDaemon } from './container-daemon.ts';
import { errorResponse } from './fake-daemon.ts';

for (const [version, expected] of [
  ['20.10.24+dfsg1', 1],
  ['28.0.4', 1],
  ['28.1.0', 3],
  ['29.0.0-rc.1', 3],
] as const) {
  test(`Docker ${version} gets ${expected} of 3 container removals at a time`, async (t) => {
    const { connection } = await startContainerDaemon(t, { version });
    let [active, peak] = [0, 0];
    const remove = async () => {
      active += 1;
      peak = Math.max(peak, active);
      await sleep(1);
      active -= 1;
    };
    t.mock.method(connection.docker, 'getContainer', () => ({ remove }));
    const { signal } = new AbortController();
    await Promise.all(['a', 'b', 'c'].map((name) => removeContainer(connection, name, signal)));
    assert.equal(peak, expected);
  });
}

/** Deploys a service to a daemon that refuses to remove the shared network until it is restarted. */
async function deployWithRefusedNetwork(t: TestContext, Containers: object) {
  let refusal: DaemonOptions['reply'];
  const daemon = await startContainerDaemon(t, {
    localImages: { 'example.com/api:1': 'linux/amd64' },
    reply: (...request) => refusal?.(...request),
  });
  setEnvironment(t, { DOCKER_HOST: `unix://${daemon.socketPath}` });
  const { deploy, folder } = createStackFolder(t);
  const template = { Resources: createServiceResources() };
  assert.equal((await deploy(template, { runtime: 'docker', predict: false })).verdict, 'stable');
  refusal = ({ method, path }) => {
    if (!/^\/networks\/.*-network$/.test(path)) return undefined;
    return method === 'DELETE'
      ? errorResponse(403, 'network has active endpoints')
      : { status: 200, body: JSON.stringify({ Containers }) };
  };
  const stateDir = join(folder, 'state');
  return {
    daemon: daemon.connection,
    stateDir,
    restart() {
      refusal = undefined;
    },
    async deleteStack() {
      const notes: string[] = [];
      const note = (text: string) => void notes.push(text);
      const { result } = await deleteStacks({ stackNames: ['web'], stateDir, note });
      assert.equal(result.verdict, 'stable');
      return notes.filter((text) => text.includes('network'));
    },
  };
}

test('delete reports an empty network that Docker refuses to remove, and removes it later', async (t) => {
  const { daemon, restart, deleteStack } = await deployWithRefusedNetwork(t, {});
  assert.match(
    (await deleteStack()).join('\n'),
    /^Docker refuses to remove the empty network overcast-\w+-network, .* restarted\. The next/,
  );
  restart();
  assert.deepEqual(await deleteStack(), []);
  assert.deepEqual(await daemon.docker.listNetworks(), []);
});

test("delete does not blame Docker for a network that another tool's container uses", async (t) => {
  const { deleteStack } = await deployWithRefusedNetwork(t, { other: {} });
  assert.deepEqual(await deleteStack(), []);
});

test('the removal of orphans fails if Docker refuses to remove an empty network', async (t) => {
  const { daemon, stateDir, deleteStack } = await deployWithRefusedNetwork(t, {});
  await deleteStack();
  rmSync(stateDir, { recursive: true });
  const orphans = await findOrphans(daemon, { folder: '/a', home: undefined, tasks: new Set() });
  await assert.rejects(removeOrphans(daemon, orphans), {
    code: 'EngineUnavailable',
    message: /^Docker refuses to remove the empty network/,
  });
});
