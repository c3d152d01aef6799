import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { it } from 'node:test';
import { connectToCluster } from '../../src/runtime/kubernetes/index.ts';
import { createNamespace } from './support.ts';

const SERVE = [
  'busybox mkdir -p /tmp/www; busybox seq 300000 > /tmp/www/index.html',
  'busybox httpd -p 127.0.0.1:81 -h /tmp/www; busybox httpd -p 80 -h /tmp/www',
  'echo one; echo two; busybox sleep 600',
].join('; ');

it('reaches a pod through the API server with only the Role', { timeout: 180_000 }, async (t) => {
  const { kubeconfig, kubectl, objects } = await createNamespace(t);
  const options = { home: { id: 'client', folder: '' }, env: { KUBECONFIG: kubeconfig } };
  await assert.rejects(connectToCluster({ ...options, namespace: 'default' }), /"list" on pods/);
  const cluster = await connectToCluster(options);
  t.after(() => cluster.close());
  const { signal } = t;
  const watch = await cluster.watchPods(signal, assert.ifError);
  const containers = [{ name: 'app', image: 'busybox:1', command: ['sh', '-c', SERVE] }];
  const spec = { metadata: { name: 'web' }, spec: { containers } };
  const pod = await cluster.create('pods', spec);
  assert.equal((await cluster.create('pods', spec)).metadata?.uid, pod.metadata?.uid);
  await watch.waitFor('web', (one) => one?.status?.containerStatuses?.[0]?.state?.running, signal);
  const of = { pod: 'web', container: 'app' };

  // Logs
  await new Promise<void>((resolve, reject) => {
    const onLine = (line: string) => line === 'two' && resolve();
    cluster.followLog(of, { fromStart: true, signal, onLine }).catch(reject);
  });
  assert.deepEqual(await cluster.readLog(of, 1), ['two']);
  assert.deepEqual(await cluster.readLog({ ...of, pod: 'gone' }, 1), []);

  // Commands
  const input = randomBytes(1e6);
  const script = 'echo "$A"; busybox wc -c; exit 3';
  assert.deepEqual(
    await cluster.run(of, ['sh', '-c', script], { environment: ["A=it's\n$n \\"], input }),
    { exitCode: 3, lines: ["it's", '$n \\', '1000000'] },
  );
  assert.equal((await cluster.run(of, ['missing'])).exitCode, 127);
  await assert.rejects(cluster.run({ ...of, pod: 'gone' }, ['true']), { status: 404 });
  for (const [tty, line, typed, expected] of [
    [false, 'busybox cat; exit 4', 'piped', /^piped$/],
    [
      true,
      'read x; until [ "$(busybox stty size)" = "30 90" ]; do :; done; echo $x$x; exit 4',
      'a\n',
      /aa\r\n$/,
    ],
  ] as const) {
    const stdout = Object.assign(new PassThrough(), { rows: 30, columns: 90 });
    const stdin = tty ? new PassThrough() : Readable.from([typed]);
    if (stdin instanceof PassThrough) stdin.write(typed);
    const streams = { stdin, stdout, stderr: stdout, tty };
    assert.equal(await cluster.attach(of, ['sh', '-c', line], streams), 4);
    assert.match(await text(stdout.end()), expected);
  }

  // Only a forwarded port reaches a listener on the loopback address.
  const check = (port: number, path = '/') =>
    cluster.proxy({ pod: 'web', port, isTls: false, path }, signal);
  assert.deepEqual([await check(80), await check(80, '/no')], [{ status: 200 }, { status: 404 }]);
  assert.match(JSON.stringify(await check(81)), /dialError.*connection refused/);
  const download = async (port: number) => {
    const forward = await cluster.forward(() => 'web', port, { address: '127.0.0.1' });
    return (await fetch(`http://127.0.0.1:${forward.port}/`)).text();
  };
  assert.equal((await download(81)).split('\n').length, 300_001);
  await assert.rejects(download(82), /fetch failed/);

  // Ownership
  await kubectl('create secret generic foreign');
  const foreign = { metadata: { name: 'foreign' } };
  await assert.rejects(cluster.create('secrets', foreign), { status: 409 });
  await cluster.remove('secrets', foreign);
  const earlier = { metadata: { ...pod.metadata, uid: 'earlier' } };
  const patch = { metadata: { annotations: { a: 'b' } } };
  await cluster.remove('pods', earlier, 0);
  assert.equal(await cluster.patch('pods', earlier, patch), undefined);
  assert.equal((await cluster.patch('pods', pod, patch))?.metadata?.annotations?.['a'], 'b');
  await cluster.remove('pods', pod, 0);
  await watch.waitFor('web', (one) => one === undefined || undefined, signal);
  assert.deepEqual(await objects(), ['secret/foreign']);
});
