import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { describe, type TestContext, test } from 'node:test';
import { assertDefined } from '../../src/base/common/index.ts';
import type { ResultDocument } from '../../src/output/result/index.ts';
import { connectToDaemon } from '../../src/runtime/docker/index.ts';
import {
  buildTemplate,
  createDockerCli,
  image,
  KEEP_RUNNING,
  listContainers,
  removeLabeled,
} from './docker-cli.ts';

/** Finds the account of a running stack, and returns a function that lists its Docker objects. */
async function trackObjects(t: TestContext, stackName: string) {
  const [container] = await listContainers(`overcast-cfn.stack=${stackName}`);
  const id = assertDefined(container, 'a task runs').Labels['overcast-cfn.state-id'];
  const label = `overcast-cfn.state-id=${id}`;
  t.after(() => removeLabeled(label));
  const { docker } = await connectToDaemon(process.env);
  const filters = { label: [label] };
  return async () => [
    ...(await listContainers(label)),
    ...(await docker.listNetworks({ filters })),
    ...((await docker.listVolumes({ filters })).Volumes ?? []),
  ];
}

describe('throwaway accounts', { concurrency: 2 }, () => {
  test('Ctrl-C during the update of a base leaves nothing behind', async (t) => {
    const cli = createDockerCli(t);
    cli.write('old.yml', buildTemplate(await image(t, KEEP_RUNNING)));
    cli.write('on-base.yml', buildTemplate(await image(t, 'exit 3')));
    const command = cli.begin(
      'deploy on-base.yml --base old.yml --runtime docker --no-fail-fast --output json',
    );
    await command.waitFor(/has started 1 tasks/);
    const listObjects = await trackObjects(t, 'on-base');
    command.child.kill('SIGINT');
    const { code, stdout } = await command.ended;
    const { stacks, base } = JSON.parse(stdout) as ResultDocument;
    assert.deepEqual(
      [code, stacks[0]?.status?.endsWith('_IN_PROGRESS'), base?.deployed],
      [130, true, true],
    );
    assert.deepEqual(await listObjects(), []);
    assert.deepEqual(readdirSync(cli.folder).sort(), ['old.yml', 'on-base.yml']);
  });

  test('a change ends a hung run of --watch, and Ctrl-C removes the containers', async (t) => {
    const cli = createDockerCli(t);
    cli.write('watched.yml', buildTemplate(await image(t, 'exit 3')));
    const command = cli.begin('deploy watched.yml --watch --follow --no-fail-fast');
    t.after(() => command.child.kill('SIGKILL'));
    await command.waitFor(/has started 1 tasks/);
    cli.write('watched.yml', buildTemplate(await image(t, KEEP_RUNNING)));
    await command.waitFor(/CREATE_COMPLETE\nFollowing services/);
    const listObjects = await trackObjects(t, 'watched');
    command.child.kill('SIGINT');
    assert.equal((await command.ended).code, 0);
    assert.deepEqual(await listContainers('overcast-cfn.stack=watched'), []);
    assert.deepEqual(await listObjects(), []);
  });
});
