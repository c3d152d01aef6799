// @slow
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openWorkspace } from '../../../../src/deploy/workspace/workspace.ts';
import { runExplain } from '../../../../src/features/stacks/explain.ts';
import { withEnvironment } from '../../../support/environment.ts';
import { startContainerDaemon } from '../../runtime/docker/container-daemon.ts';
import { createTempFiles } from '../../runtime/docker/fake-daemon.ts';
import { buildServiceTemplate, openAccount, waitUntil } from './account-support.ts';

test('with Docker, containers start, are replaced, and stay shared with other commands', async (t) => {
  const daemon = await startContainerDaemon(t, { localImages: { 'app:1': 'linux/amd64' } });
  const stateDir = createTempFiles(t);
  const env = { DOCKER_HOST: `unix://${daemon.socketPath}`, DOCKER_CONFIG: stateDir };
  const listRunning = () =>
    [...daemon.containers.values()].filter(
      ({ body, isRunning }) => body.Image === 'app:1' && isRunning,
    );
  await withEnvironment(env, async () => {
    const live = await openAccount(t, openWorkspace({ stateDir }), { runtime: 'docker' });
    const other = { ...live.account.workspace, store: openWorkspace({ stateDir }).store };
    await live.plan('web', buildServiceTemplate('app:1'));
    await live.execute('web');
    await waitUntil(() => live.getStack('web').status === 'CREATE_COMPLETE');
    await waitUntil(async () => (await runExplain(other, {})).result.verdict === 'stable');
    const [first] = listRunning();
    assert(first !== undefined);

    // Another command takes the lock and saves, after which the server adopts the containers again.
    await live.plan('api', buildServiceTemplate('app:1'));
    daemon.exit(first.name, 1);
    await waitUntil(() => listRunning().length === 1);
    assert.notEqual(listRunning()[0]?.name, first.name);

    await live.request('delete', 'web');
    await waitUntil(() => live.getStack('web').status === 'DELETE_COMPLETE');
    await live.account.close();
    assert.deepEqual(listRunning(), []);
  });
});
