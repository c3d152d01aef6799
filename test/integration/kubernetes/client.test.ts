import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { describe, it } from 'node:test';
import { inspect } from 'node:util';
import type { UserError } from '../../../src/base/common/index.ts';
import { loadClientPackage } from '../../../src/runtime/kubernetes/client/package.ts';
import { parseClusterOutage, selectContext } from '../../../src/runtime/kubernetes/index.ts';
import {
  type ApiCall,
  formatKubeconfig,
  startApiServer,
  TOKEN,
  writeKubeconfig,
} from '../../support/kubernetes-api.ts';
import { HANG_LIMIT_MS } from '../../support/time-limits.ts';

const SELECTOR = 'labelSelector=overcast-cfn.state-id=home';
const NEVER = new AbortController().signal;
const ignore = () => {};
const reset = ({ request }: ApiCall) => request.socket.destroy();
const listing =
  (items: object[], resourceVersion = '1') =>
  (call: ApiCall) =>
    call.reply({ items, metadata: { resourceVersion } });
const createPod = (name: string, resourceVersion = '1', uid = name) => ({
  metadata: { name, uid, resourceVersion, labels: { 'overcast-cfn.state-id': 'home' } },
});

function isUserError(message: RegExp, hint: RegExp) {
  return (error: UserError) => {
    assert.equal(error.name, 'UserError', error.stack);
    assert.match(error.message, message);
    assert.match(error.hint, hint);
    assert.ok(!inspect(error, { depth: 9 }).includes(TOKEN.slice(0, 8)));
    return true;
  };
}

describe('Kubernetes client: configuration', () => {
  it('finds the package from any origin, and explains a missing or unusable one', (t) => {
    const origin = writeKubeconfig(t, '');
    assert.ok(new (loadClientPackage([origin, import.meta.url]).KubeConfig)());
    const install = /npm install --save-dev @kubernetes\/client-node@2\.0\.3/;
    assert.throws(() => loadClientPackage([origin]), isUserError(/not installed/, install));
    const directory = join(dirname(origin), 'node_modules/@kubernetes/client-node');
    mkdirSync(directory, { recursive: true });
    writeFileSync(join(directory, 'index.js'), 'throw new Error("too new")');
    assert.throws(() => loadClientPackage([origin]), isUserError(/loaded.*: too new$/, install));
  });

  it('merges the files of KUBECONFIG as kubectl does', (t) => {
    const first = writeKubeconfig(t, formatKubeconfig(`https://me:${TOKEN}@a.invalid/k8s/`));
    const second = writeKubeconfig(t, formatKubeconfig('https://b.invalid'));
    const env = { KUBECONFIG: [`${first}.missing`, first, second].join(delimiter) };
    const { context, namespace, server } = selectContext({ env });
    assert.deepEqual([context, namespace, server], ['dev', 'team', 'https://a.invalid/k8s']);
    assert.equal(selectContext({ env, namespace: 'other' }).namespace, 'other');
  });

  it('explains an unusable kubeconfig without quoting it', (t) => {
    const env = { KUBECONFIG: writeKubeconfig(t, formatKubeconfig('https://a.invalid')) };
    const broken = { KUBECONFIG: writeKubeconfig(t, `users:\n- token: "${TOKEN}" x\n`) };
    for (const [options, message, hint] of [
      [
        { env: { HOME: dirname(env.KUBECONFIG) } },
        /^No kubeconfig found at .*\.kube/,
        /KUBECONFIG/,
      ],
      [{ env: broken }, /invalid YAML in line 2$/, /Correct/],
      [{ env, context: 'prod' }, /has no context prod$/, /--kube-context.*: dev\.$/],
      [{ env, namespace: 'a/b' }, /not a valid Kubernetes namespace/, /--namespace/],
      [{ env, server: 'https://b.invalid' }, /a\.invalid, but .*b\.invalid$/, /--state-dir/],
    ] as const)
      assert.throws(() => selectContext(options), isUserError(message, hint));
  });

  it('explains why a cluster cannot be used', async (t) => {
    const api = await startApiServer(t);
    const denied = 'User "me" cannot list resource "pods" in API group "" in the namespace "team"';
    for (const [code, text, message, hint] of [
      [401, 'Unauthorized', /^Authentication .* failed/, /Renew/],
      [403, denied, /"list" on pods in the namespace team$/, /Role/],
      [404, 'namespaces "team" not found', /team does not exist$/, /create namespace team/],
    ] as const) {
      api.handle = (call) =>
        code === 404 && call.line !== 'GET ' ? listing([])(call) : call.fail(code, text);
      await assert.rejects(api.connect(), isUserError(message, hint));
    }
    const exec = { command: process.execPath, args: ['-p', JSON.stringify(TOKEN)] };
    await assert.rejects(api.connect({}, { exec }), isUserError(/invalid JSON$/, /Renew/));
    api.handle = reset;
    const unreachable = isUserError(/not available: http:\/\/127\.0\.0\.1:\d+: /, /kubectl/);
    await assert.rejects(api.connect({ retryForMs: 10 }), unreachable);
    api.script(listing([]), (call) => call.fail(403));
    assert.equal((await api.connect()).namespace, 'team');
    assert.equal(api.calls[0]?.request.headers.authorization, `Bearer ${TOKEN}`);
  });
});

describe('Kubernetes client: objects', () => {
  it('retries overload, server errors and resets, but not a rejection', async (t) => {
    const api = await startApiServer(t);
    const cluster = await api.connect();
    const pod = { metadata: { name: 'a', creationTimestamp: '2026-01-01T00:00:00Z' } };
    api.script(
      (call) => call.fail(429),
      (call) => call.fail(503),
      reset,
      listing([pod]),
    );
    const [listed] = await cluster.list('pods', 'x=y');
    assert.deepEqual(listed?.metadata?.creationTimestamp, new Date('2026-01-01T00:00:00Z'));
    assert.equal(api.calls[3]?.line, `GET /pods?${SELECTOR},x=y`);
    api.script((call) => call.fail(403, 'exceeded quota'));
    const error = await cluster.create('pods', {}).catch((cause) => cause);
    assert.deepEqual([error.status, error.message], [403, 'exceeded quota']);
    assert.equal(parseClusterOutage(error), undefined);
  });

  it('times out if the server does not respond', async (t) => {
    const api = await startApiServer(t);
    api.script();
    const timeout = isUserError(/no response within 0\.02 s$/, /kubectl/);
    await assert.rejects(api.connect({ timeoutMs: 20, retryForMs: 0 }), timeout);
  });

  it('sends many requests over a bounded number of connections', async (t) => {
    const api = await startApiServer(t);
    const cluster = await api.connect();
    await Promise.all(Array.from({ length: 60 }, () => cluster.list('pods')));
    assert.ok(new Set(api.calls.map(({ request }) => request.socket)).size <= 17);
  });

  it('changes only its own objects, identified by UID', async (t) => {
    const api = await startApiServer(t);
    const cluster = await api.connect();
    const named = { metadata: { name: 'a' } };
    const conflict = (call: ApiCall) => call.fail(409, 'Precondition failed: UID');
    api.script(reset, conflict, listing([createPod('a')]));
    assert.deepEqual(await cluster.create('pods', named), createPod('a'));
    assert.match(api.calls[0]?.body ?? '', /"labels":\{"overcast-cfn.state-id":"home"\}/);
    api.script(conflict, listing([]), conflict);
    await assert.rejects(cluster.create('pods', named), { status: 409 });
    api.script(conflict, conflict, listing([]));
    await cluster.remove('pods', createPod('a'), 5);
    assert.equal(await cluster.patch('pods', createPod('a'), { spec: {} }), undefined);
    await cluster.remove('pods', named);
    assert.deepEqual(
      api.calls.map(({ line, body }) => `${line} ${body}`),
      [
        'DELETE /pods/a {"preconditions":{"uid":"a"},"gracePeriodSeconds":5}',
        'PATCH /pods/a {"spec":{},"metadata":{"uid":"a"}}',
        `GET /pods?${SELECTOR}&fieldSelector=metadata.name=a `,
      ],
    );
  });

  it('retries a command only until its connection opens', async (t) => {
    const api = await startApiServer(t);
    const cluster = await api.connect();
    const accept = ({ request: { headers, socket } }: ApiCall) => {
      const key = `${headers['sec-websocket-key']}258EAFA5-E914-47DA-95CA-C5AB0DC85B11`;
      const lines = [
        'HTTP/1.1 101 Switching Protocols',
        'Upgrade: websocket',
        'Connection: Upgrade',
        'Sec-WebSocket-Protocol: v5.channel.k8s.io',
        `Sec-WebSocket-Accept: ${createHash('sha1').update(key).digest('base64')}`,
      ];
      socket.end(`${lines.join('\r\n')}\r\n\r\n`);
    };
    api.script((call) => call.fail(401), reset, accept);
    const running = cluster.run({ pod: 'a', container: 'b' }, ['ls'], {
      environment: [`A=${TOKEN}`],
    });
    await assert.rejects(running, /closed before the command exited/);
    assert.equal(api.calls.length, 3);
    assert.ok(api.calls.every(({ line }) => line.endsWith('command=ls') && !line.includes(TOKEN)));
  });

  it('limits the time of a command that also has a signal', {
    timeout: HANG_LIMIT_MS,
  }, async (t) => {
    const api = await startApiServer(t);
    const cluster = await api.connect();
    const limit = new AbortController();
    t.mock.method(AbortSignal, 'timeout', () => limit.signal);
    api.script(() => limit.abort());
    const running = cluster.run({ pod: 'a', container: 'b' }, ['ls'], { signal: NEVER });
    await assert.rejects(running, /a command in the pod a timed out/);
  });

  it("distinguishes a pod's response from the proxy's", async (t) => {
    const api = await startApiServer(t);
    const cluster = await api.connect();
    const check = (path = '/') => cluster.proxy({ pod: 'a', port: 80, isTls: true, path }, NEVER);
    const dialError = 'error trying to reach service: connection refused';
    api.script(
      (call) => call.reply({ message: 'starting' }, 503),
      (call) => call.fail(503, dialError),
      (call) => call.fail(403),
    );
    assert.deepEqual(await check('/a/../../up?x=1'), { status: 503 });
    assert.equal(api.calls[0]?.line, 'GET /pods/https:a:80/proxy/up?x=1');
    assert.deepEqual(await check(), { dialError });
    await assert.rejects(check(), { status: 403 });
  });
});

describe('Kubernetes client: watch', () => {
  const toLine = (type: string, object: object) => `${JSON.stringify({ type, object })}\n`;

  it('resumes after a disconnect, and lists again after status 410', async (t) => {
    const api = await startApiServer(t);
    const cluster = await api.connect();
    api.script(
      listing([createPod('kept'), createPod('lost'), createPod('replaced')]),
      ({ response }) => response.end(toLine('ADDED', createPod('added', '2'))),
      (call) =>
        call.response.write(`${toLine('BOOKMARK', createPod('', '7'))}{"ty`, () =>
          call.request.socket.end(),
        ),
      (call) => call.fail(503),
      ({ response }) => response.end(toLine('ERROR', { code: 410 })),
      listing([createPod('kept'), createPod('added', '2'), createPod('replaced', '8', 'new')], '9'),
      ({ response }) => response.write(toLine('DELETED', createPod('kept', '10'))),
    );
    const watch = await cluster.watchPods(NEVER, assert.ifError);
    const events: string[] = [];
    watch.subscribe((pod, isDeleted) =>
      events.push(`${isDeleted ? '-' : '+'}${pod.metadata?.uid}`),
    );
    await watch.waitFor('kept', (pod) => pod === undefined || undefined, NEVER);
    assert.deepEqual(events, ['+added', '-lost', '-replaced', '+new', '-kept']);
    assert.deepEqual(
      api.calls.map(({ line }) => /Bookmarks=true&resourceVersion=(\d+)/.exec(line)?.[1] ?? 'list'),
      ['list', '1', '2', '7', '7', 'list', '9'],
    );
  });

  it('replaces a silent connection, and reports a rejection', async (t) => {
    const api = await startApiServer(t);
    const cluster = await api.connect({ idleMs: 20 });
    api.script(
      listing([]),
      ({ response }) => response.flushHeaders(),
      (call) => call.fail(403),
    );
    const errors: unknown[] = [];
    const watch = await cluster.watchPods(NEVER, (error) => errors.push(error));
    const canceled = watch.waitFor('a', ignore, AbortSignal.abort());
    await assert.rejects(canceled, { name: 'AbortError' });
    await assert.rejects(watch.waitFor('a', ignore, NEVER), { status: 403 });
    assert.equal(errors.length, 1);
  });
});
