import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { EpochMs } from '../../../src/base/common/index.ts';
import { inspect, openFileStore } from '../../../src/base/store/index.ts';
import { readScenario } from '../../../src/deploy/targets/targets.ts';
import { DEFAULT_CLOCK, openWorkspace } from '../../../src/deploy/workspace/workspace.ts';
import { createHandlers } from '../../../src/features/serve/handlers.ts';
import { startServer } from '../../../src/features/serve/protocol/index.ts';
import { runDelete } from '../../../src/features/stacks/delete.ts';
import { createTempDir } from '../../support/command.ts';
import { sendCloudFormation, sendEcs } from '../../support/raw-requests.ts';
import { createRandom } from '../../unit/base/store/support.ts';
import { buildServiceTemplate, openAccount } from '../../unit/features/serve/account-support.ts';

const scenario = readScenario({ images: { 'bad:*': { exits: { code: 1, after: '1s' } } } });

for (const seed of [1, 2, 3]) {
  test(`the saved state equals the server's after each random request (seed ${seed})`, async (t) => {
    const random = createRandom(seed);
    const stateDir = createTempDir(t);
    let wallMs = Date.UTC(2030, 0, 1);
    const clock = { ...DEFAULT_CLOCK, now: () => wallMs as EpochMs };
    const workspace = { ...openWorkspace({ stateDir }), clock };
    const live = await openAccount(t, workspace, { scenario, exhaustiveShare: 0 });
    const { url, close } = await startServer({ handlers: createHandlers(live.account), port: 0 });
    t.after(close);
    const getImage = () => (random(4) === 0 ? 'bad:1' : `good:${random(3)}`);
    const callStack = (action: string, StackName: string, more = {}) =>
      sendCloudFormation(url, action, { StackName, ...more });
    const getBody = () => ({ TemplateBody: JSON.stringify(buildServiceTemplate(getImage())) });
    const networkConfiguration = { awsvpcConfiguration: { subnets: ['subnet-0aa1'] } };
    const task = { taskDefinition: 'api', launchType: 'FARGATE', networkConfiguration };
    const register = () =>
      sendEcs(url, 'RegisterTaskDefinition', {
        family: 'api',
        networkMode: 'awsvpc',
        requiresCompatibilities: ['FARGATE'],
        cpu: '256',
        memory: '512',
        containerDefinitions: [{ name: 'app', image: getImage() }],
      });
    const requests: ((name: string) => Promise<{ status: number }>)[] = [
      (name) => callStack('CreateStack', name, getBody()),
      (name) => callStack('CreateStack', name, getBody()),
      (name) => callStack('UpdateStack', name, getBody()),
      (name) => callStack('CancelUpdateStack', name),
      (name) => callStack('DeleteStack', name),
      (name) => callStack('CreateChangeSet', name, { ChangeSetName: 'next', ...getBody() }),
      (name) => callStack('ExecuteChangeSet', name, { ChangeSetName: 'next' }),
      (name) => callStack('DeleteChangeSet', name, { ChangeSetName: 'next' }),
      register,
      (cluster) => sendEcs(url, 'RunTask', { cluster, ...task }),
      (serviceName) => sendEcs(url, 'CreateService', { serviceName, desiredCount: 2, ...task }),
      (service) => sendEcs(url, 'UpdateService', { service, taskDefinition: 'api' }),
      (service) => sendEcs(url, 'UpdateService', { service, desiredCount: 1_000_000 }),
      (name) => sendEcs(url, 'UpdateService', { cluster: name, service: name, desiredCount: 3 }),
      (service) => sendEcs(url, 'DeleteService', { service, force: true }),
    ];
    await sendEcs(url, 'CreateCluster', {});
    await register();
    let accepted = 0;
    for (let round = 1; round <= 120; round += 1) {
      const { status } = (await requests[random(requests.length)]?.(`web${random(4)}`)) ?? {};
      assert(status === 200 || status === 400 || status === 404, `status ${status}`);
      if (status === 200) accepted += 1;
      if (round === 50) await live.deploy('cli', buildServiceTemplate('good:1'));
      if (round === 100) await runDelete(workspace, { stackNames: ['cli'] });
      wallMs += [0, 20, 500][random(3)] ?? 0;
      await live.account.write(() => undefined);
      assert.equal(
        JSON.stringify(openFileStore(stateDir).readWorld('simulation')),
        live.account.read(({ world }) => inspect(() => JSON.stringify(world))),
      );
    }
    assert(accepted > 30, `${accepted} requests were accepted`);
  });
}
