import assert from 'node:assert/strict';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { describe, type TestContext, test } from 'node:test';
import type { ResultDocument } from '../../src/output/result/index.ts';
import {
  buildTemplate,
  createDockerCli,
  type DockerCli,
  image,
  KEEP_RUNNING,
  type RunningCommand,
  startDaemonProxy,
} from './docker-cli.ts';

/** Keeps a deployment waiting, so that it can be interrupted. */
const CRASHES = 'exit 3';
const NO_FAIL_FAST = '--no-fail-fast --output json';

/** Kills the command after the service starts its first task. */
async function killDuringCreate(cli: DockerCli, args: string): Promise<void> {
  const command = cli.begin(args);
  await command.waitFor(/has started 1 tasks/);
  command.child.kill('SIGKILL');
  await command.ended;
}

async function readResult({ ended }: RunningCommand) {
  const { code, stdout, stderr } = await ended;
  assert.match(stdout, /^\{/, stderr);
  const { diagnosis, stacks } = JSON.parse(stdout) as ResultDocument;
  return {
    code,
    codes: diagnosis.map((finding) => finding.code),
    stacks: stacks.map(({ stackName, status }) => [stackName, status]),
  };
}

/** Responds only to the API version check. */
async function startHangingRegistry(
  t: TestContext,
): Promise<{ readonly address: string; close(): void }> {
  const server: Server = createServer(({ url }, response) => {
    if (url === '/v2/') response.end('{}');
  });
  await new Promise<void>((listening) => server.listen(0, '127.0.0.1', listening));
  const close = () => {
    server.close();
    server.closeAllConnections();
  };
  t.after(close);
  return { address: `127.0.0.1:${(server.address() as AddressInfo).port}`, close };
}

describe('interrupted commands', { concurrency: 4 }, () => {
  test('--rm keeps the stack if the daemon is lost, and the next command resumes it', async (t) => {
    const cli = createDockerCli(t);
    const proxy = await startDaemonProxy(t);
    cli.write('web.yml', buildTemplate(await image(t, KEEP_RUNNING)));
    const command = cli.begin('deploy web.yml --rm --output json', { DOCKER_HOST: proxy.host });
    await command.waitFor(/has started 1 tasks/);
    proxy.cut();
    assert.deepEqual(await readResult(command), {
      code: 5,
      codes: ['ENGINE-LOST'],
      stacks: [['web', 'CREATE_IN_PROGRESS']],
    });
    const again = await cli.json('deploy web.yml --rm');
    assert.equal(again.code, 0, again.stderr);
    assert.deepEqual(await cli.items('list'), []);
    assert.deepEqual(await cli.containers(), []);
  });

  test('a resumed operation uses the NoEcho values of the current command', async (t) => {
    const cli = createDockerCli(t);
    const checksValues = await image(
      t,
      `test "$PIN" = 271828 && test "$OWN" = 31337 || exit 9; ${KEEP_RUNNING}`,
    );
    const container =
      'Environment: [{ Name: PIN, Value: !Ref Pin }, { Name: OWN, Value: !Ref Own }]';
    const resources = `
Parameters:
  Pin: { Type: String, NoEcho: true }
  Own: { Type: String, NoEcho: true, Default: '31337' }`;
    cli.write('web.yml', buildTemplate(checksValues, { container, resources }));
    await killDuringCreate(cli, 'deploy web.yml --parameter-overrides Pin=271828');
    const { code, result, stderr } = await cli.json(
      'deploy web.yml --parameter-overrides Pin=271828',
    );
    assert.deepEqual([code, result.stacks[0]?.status], [0, 'CREATE_COMPLETE'], stderr);
    assert.match(stderr, /is in CREATE_IN_PROGRESS; resuming that operation first/);
  });

  test('a resumed operation handles a lost daemon and Ctrl-C', async (t) => {
    const cli = createDockerCli(t);
    const proxy = await startDaemonProxy(t);
    cli.write('web.yml', buildTemplate(await image(t, CRASHES)));
    await killDuringCreate(cli, `deploy web.yml ${NO_FAIL_FAST}`);
    const cut = cli.begin(`deploy web.yml ${NO_FAIL_FAST}`, { DOCKER_HOST: proxy.host });
    await cut.waitFor(/has started 1 tasks/);
    proxy.cut();
    const lost = await readResult(cut);
    assert.deepEqual([lost.code, lost.codes[0]], [5, 'ENGINE-LOST']);
    assert.deepEqual(lost.stacks, [['web', 'CREATE_IN_PROGRESS']]);

    const stopped = cli.begin(`deploy web.yml ${NO_FAIL_FAST}`);
    await stopped.waitFor(/has started 1 tasks/);
    stopped.child.kill('SIGINT');
    const interrupted = await readResult(stopped);
    assert.deepEqual([interrupted.code, interrupted.stacks], [130, [['web', 'ROLLBACK_COMPLETE']]]);
    assert.deepEqual(await cli.containers(), []);
  });

  test('--follow saves the finished operation before a kill, and reports a lost daemon', async (t) => {
    const cli = createDockerCli(t);
    const proxy = await startDaemonProxy(t);
    cli.write('web.yml', buildTemplate(await image(t, KEEP_RUNNING)));
    const followed = cli.begin('deploy web.yml --follow');
    await followed.waitFor(/Following services/);
    const events = await cli.items('events web');
    assert.equal(events.at(-1)?.['ResourceStatus'], 'CREATE_COMPLETE');
    followed.child.kill('SIGKILL');
    await followed.ended;
    assert.deepEqual(await cli.items('events web'), events);

    const args = 'deploy web.yml --follow --output json';
    const again = cli.begin(args, { DOCKER_HOST: proxy.host });
    await again.waitFor(/Following services/);
    proxy.cut();
    const { code, codes } = await readResult(again);
    assert.deepEqual([code, codes], [5, ['ENGINE-LOST']]);
  });

  test('the command does not wait for a hanging registry after the operation ends', async (t) => {
    const cli = createDockerCli(t);
    const registry = await startHangingRegistry(t);
    cli.write('web.yml', buildTemplate(`${registry.address}/web:1`));
    const command = cli.begin(
      'deploy web.yml --runtime docker --on-failure DO_NOTHING --stabilize-timeout 2s --output json',
    );
    // The daemon may still be waiting for the registry when the result is printed.
    command.child.stdout?.once('data', registry.close);
    const { code, stacks } = await readResult(command);
    assert.deepEqual([code, stacks], [1, [['web', 'CREATE_FAILED']]]);
  });
});
