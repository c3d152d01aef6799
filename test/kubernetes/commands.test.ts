import assert from 'node:assert/strict';
import { it } from 'node:test';
import { buildTemplate } from '../docker/docker-cli.ts';
import { assertGuideCommands } from '../support/guides.ts';
import { createKubernetesCli } from './support.ts';

const RUN = 'echo started; until [ -e /tmp/stop ]; do sleep 0.2; done; echo stopping; exit 7';

it('reads, enters and cleans up the pods of a stack', { timeout: 240_000 }, async (t) => {
  const cli = await createKubernetesCli(t);
  const noCluster = { KUBECONFIG: `${cli.folder}/missing` };
  assert.doesNotMatch((await cli.run('doctor', noCluster)).stdout, /kube/i);
  const container = `Command: [sh, -c, '${RUN}']`;
  cli.write('web.yml', buildTemplate('busybox:1', { container }).replace('app,', 'My_App,'));
  await assertGuideCommands('kubernetes', async (args) => {
    const { code, stdout, stderr } = await cli.run(args.join(' '));
    assert.equal(code, 0, stdout + stderr);
    return stdout;
  });
  const [logs, offline] = await Promise.all([cli.run('logs web'), cli.run('logs web', noCluster)]);
  assert.match(logs.stdout, /started/);
  assert.match(offline.stderr, /No kubeconfig found.*Showing the last saved task status/s);

  // Only the state directory's own object is a leftover.
  const [pod] = (await cli.pods()).filter((one) => one.metadata?.labels?.['overcast-cfn.task']);
  for (const [name, id] of [
    ['own', pod?.metadata?.labels?.['overcast-cfn.state-id']],
    ['foreign', 'other'],
  ]) {
    const labels = { 'overcast-cfn.state-id': id, 'overcast-cfn.task': 'unknown' };
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name, labels } };
    await cli.kubectl('create --validate=false -f -', JSON.stringify(secret));
  }
  assert.match((await cli.run('doctor --clean')).stdout, /removed secrets\/own \([^)]*\)$/m);
  assert.match((await cli.run('doctor', noCluster)).stdout, /No kubeconfig found/);

  const shell = cli.begin('exec web -- sh -s');
  shell.child.stdin?.end('echo out; echo err >&2; exit 5');
  assert.deepEqual(await shell.ended, { code: 5, stdout: 'out\n', stderr: 'err\n' });

  const follow = cli.begin('logs --follow web');
  t.after(() => follow.child.kill());
  let followed = '';
  const waitForLine = (line: string) =>
    new Promise<void>((resolve) => {
      follow.child.stdout?.on('data', () => followed.includes(line) && resolve());
    });
  follow.child.stdout?.on('data', (chunk) => {
    followed += chunk;
  });
  await waitForLine('started');
  await Promise.all([waitForLine('stopping'), cli.run('exec web -- busybox touch /tmp/stop')]);
  follow.child.kill('SIGINT');
  await follow.ended;
  const exitCode = '{.status.containerStatuses[0].state.terminated.exitCode}';
  await cli.kubectl(`wait pod/${pod?.metadata?.name} --for jsonpath=${exitCode}=7 --timeout 1m`);
  assert.match(JSON.stringify(await cli.items('tasks web')), /"exitCode":7/);

  assert.equal((await cli.run('delete web')).code, 0);
  assert.deepEqual(await cli.objects(), ['secret/foreign']);
});
