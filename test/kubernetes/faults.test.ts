import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  buildBalancedTemplate,
  DEPLOY,
  listTaskPods,
  SERVES,
  waitForPods,
} from './fault-support.ts';
import { createKubernetesCli } from './support.ts';

describe('problems of the cluster and of targets', { concurrency: true }, () => {
  test('a quota suspends a deployment, and an eviction and kill -9 do not end it', async (t) => {
    const cli = await createKubernetesCli(t);
    const held = `until [ -e /tmp/go ]; do sleep 0.5; done; ${SERVES}`;
    cli.write('web.yml', buildBalancedTemplate(held, { count: 2, graceSeconds: 600 }));
    await cli.kubectl('create quota small --hard pods=0');
    while (!(await cli.kubectl('get quota small --output yaml')).includes('used')) await sleep(100);
    const { result, code, stderr } = await cli.json(DEPLOY);
    const [stack] = result.stacks;
    assert.deepEqual(
      [code, stack?.status, stack?.failure],
      [5, 'CREATE_IN_PROGRESS', null],
      stderr,
    );
    assert.match(result.diagnosis[0]?.evidence[0]?.text ?? '', /exceeded quota: small/);

    await cli.kubectl('delete quota small');
    const resumed = cli.begin(DEPLOY);
    t.after(() => resumed.child.kill('SIGKILL'));
    const [evicted] = await waitForPods(cli, resumed, (found) => found.length === 2);
    const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name: evicted } };
    const path = `/api/v1/namespaces/${cli.namespace}/pods/${evicted}/eviction`;
    await cli.kubectl(`create --raw ${path} -f -`, JSON.stringify(eviction));
    await resumed.waitFor(/was evicted/);
    const names = await waitForPods(
      cli,
      resumed,
      (found) => found.length === 2 && !found.includes(evicted ?? ''),
    );
    const listIds = async () => (await listTaskPods(cli)).map(({ metadata }) => metadata?.uid);
    const before = await listIds();
    resumed.child.kill('SIGKILL');
    assert.equal((await resumed.ended).code, null);

    for (const name of names) await cli.kubectl(`exec ${name} -c app -- sh -c echo>/tmp/go`);
    const next = await cli.json(DEPLOY);
    assert.equal(next.result.verdict, 'stable', next.stderr);
    assert.deepEqual(await listIds(), before);
    assert.equal((await cli.run('delete web')).code, 0);
    assert.deepEqual(await cli.objects(), []);
  });

  const rows = [
    [
      'a loopback listener',
      SERVES.replace('8080', '127.0.0.1:8080'),
      '/health',
      /only on localhost/,
    ],
    ['a wrong path', SERVES, '/missing', /404/],
    ['a redirect', SERVES, '/directory', /302/],
  ] as const;
  for (const [what, program, path, title] of rows) {
    test(`${what} fails its health checks`, async (t) => {
      const cli = await createKubernetesCli(t, { predict: true });
      cli.write('web.yml', buildBalancedTemplate(program, { path }));
      const { result, stderr } = await cli.json(DEPLOY);
      assert.equal(result.verdict, 'failed', stderr);
      const cause = result.diagnosis.find(({ code }) => code === 'TARGET-UNHEALTHY');
      assert.match(cause?.title ?? JSON.stringify(result.diagnosis), title);
    });
  }
});
