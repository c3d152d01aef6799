import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { after, before, describe, test } from 'node:test';
import { assertDefined } from '../../src/base/common/index.ts';
import { MOTO_IMAGE } from '../../src/runtime/backing/aws/moto.ts';
import { buildShopImages } from '../docker/shop-images.ts';
import { DOCKER_CLI } from '../docker/stand-ins.ts';
import {
  assertFault,
  assertHidesPassword,
  assertStable,
  CLOSED_SECURITY_GROUP,
  FAULTS,
  placeOrder,
  removeAssembly,
  synthesizeShop,
  waitUntil,
} from '../support/shop.ts';
import { createKubernetesCli, type KubernetesCli, mirrorImages, REGISTRY } from './support.ts';

const deploy = (cli: KubernetesCli) =>
  cli.json(`deploy cdk.out --runtime kubernetes --registry ${REGISTRY}/shop`, {
    CDK_DOCKER: DOCKER_CLI,
  });

async function assertDeletesEverything(cli: KubernetesCli): Promise<void> {
  const deleted = await cli.run('delete Shop');
  assert.equal(deleted.code, 0, deleted.stdout + deleted.stderr);
  await waitUntil('the namespace is empty', async () => (await cli.objects()).length === 0);
}

describe('templates/shop', { concurrency: 2 }, () => {
  before(async () => {
    await Promise.all([buildShopImages(), synthesizeShop()]);
    await mirrorImages('postgres:16', 'redis:7.0', MOTO_IMAGE);
  });
  after(removeAssembly);

  test('the deployed sample', { concurrency: 1 }, async (t) => {
    const cli = await createKubernetesCli(t, { predict: true });
    const { result, url, printed } = await assertStable(cli, () => deploy(cli));
    assert.equal(new Set((await cli.pods()).map(({ spec }) => spec?.nodeName)).size, 2);

    await t.test('takes an order through the command that the result names', async () => {
      const command = assertDefined(result.stacks[0]?.listeners?.[0]?.forwardCommand, 'a command');
      const forward = spawn('sh', ['-c', `exec ${command}`], {
        env: { ...process.env, KUBECONFIG: cli.kubeconfig },
        stdio: ['ignore', 'pipe', 'inherit'],
      });
      const exit = once(forward, 'exit');
      try {
        await Promise.race([once(forward.stdout, 'data'), exit]);
        await placeOrder(url, 'tea');
      } finally {
        forward.kill();
        await exit;
      }
    });

    for (const [name, fault] of Object.entries(FAULTS)) {
      await t.test(`reports ${name}`, async () => {
        printed.push(await assertFault(cli, () => deploy(cli), fault));
      });
    }

    await t.test('has no password in its output, state or pods', async () => {
      await assertHidesPassword(cli, [...printed, await cli.kubectl('get pods --output yaml')]);
    });

    await assertDeletesEverything(cli);
  });

  test('a new shop reports a closed security group', async (t) => {
    const cli = await createKubernetesCli(t, { predict: true });
    await assertFault(cli, () => deploy(cli), CLOSED_SECURITY_GROUP);
    await assertDeletesEverything(cli);
  });
});
