import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  buildBalancedTemplate,
  DEPLOY,
  listTaskPods,
  SERVES,
  waitForPods,
} from './fault-support.ts';
import { createKubernetesCli, startNode, stopNode } from './support.ts';

// The files of this suite run one after another, so no other test uses the node meanwhile.
test('a stack stabilizes although a node is lost during its rollout', async (t) => {
  const cli = await createKubernetesCli(t);
  // The delay keeps the rollout going until the node has stopped.
  cli.write('web.yml', buildBalancedTemplate(`sleep 4; ${SERVES}`, { count: 4 }));
  const deployment = cli.begin(`${DEPLOY} --output json`);
  t.after(() => deployment.child.kill('SIGKILL'));
  const listNodes = async () =>
    new Set((await listTaskPods(cli)).map(({ spec }) => spec?.nodeName));
  await waitForPods(cli, deployment, (names) => names.length === 4);
  assert.deepEqual(await listNodes(), new Set(['node-1', 'node-2']));
  await stopNode('node-2');
  t.after(() => startNode('node-2'));

  const { code, stdout, stderr } = await deployment.ended;
  assert.equal(code, 0, stderr);
  assert.equal(JSON.parse(stdout).stacks[0].status, 'CREATE_COMPLETE');
  assert.match(stderr, /stopped \(TerminationNotice\)/);
  assert.doesNotMatch(stderr, /is unhealthy|circuit breaker/);
  assert.deepEqual(await listNodes(), new Set(['node-1']));
  assert.equal((await cli.run('delete web')).code, 0);
  assert.deepEqual(await cli.objects(), []);
});
