import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { type Cluster, connectToCluster } from '../../src/runtime/kubernetes/index.ts';

export const TOKEN = 'token-0123456789';

export interface ApiCall {
  /** The method and the decoded URL below the namespace, such as `GET /pods?limit=1`. */
  readonly line: string;
  readonly body: string;
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  reply(content: object, code?: number): void;
  fail(code: number, message?: string): void;
}

export function formatKubeconfig(server: string, user: object = { token: TOKEN }): string {
  return JSON.stringify({
    'current-context': 'dev',
    contexts: [{ name: 'dev', context: { cluster: 'local', user: 'me', namespace: 'team' } }],
    clusters: [{ name: 'local', cluster: { server, 'insecure-skip-tls-verify': true } }],
    users: [{ name: 'me', user }],
  });
}

/** Returns the path of a file that exists until the test ends. */
export function writeKubeconfig(t: TestContext, content: string): string {
  const directory = mkdtempSync(join(tmpdir(), 'overcast-kubeconfig-'));
  t.after(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, 'config'), content);
  return join(directory, 'config');
}

/** Starts an API server on loopback whose responses the test writes. */
export async function startApiServer(t: TestContext) {
  const calls: ApiCall[] = [];
  const api = {
    calls,
    server: createServer(async (request, response) => {
      const path = decodeURIComponent(request.url ?? '').replace('/api/v1/namespaces/team', '');
      const reply: ApiCall['reply'] = (content, code = 200) =>
        response
          .writeHead(code, { 'content-type': 'application/json' })
          .end(JSON.stringify(content));
      const fail: ApiCall['fail'] = (code, message = 'failure') =>
        reply({ kind: 'Status', code, message }, code);
      const line = `${request.method} ${path}`;
      const call = { line, body: await text(request), request, response, reply, fail };
      calls.push(call);
      api.handle(call);
    }),
    url: '',
    handle: (call: ApiCall): unknown => call.reply({ items: [] }),
    /** Answers the next requests in order, and forgets the earlier ones. */
    script(...steps: ((call: ApiCall) => unknown)[]): void {
      calls.length = 0;
      api.handle = (call) => steps.shift()?.(call);
    },
    async connect(timing: object = {}, user?: object): Promise<Cluster> {
      const cluster = await connectToCluster({
        home: { id: 'home', folder: '' },
        env: { KUBECONFIG: writeKubeconfig(t, formatKubeconfig(api.url, user)) },
        timing: { backoffMs: 1, ...timing },
      });
      t.after(() => cluster.close());
      return cluster;
    },
  };
  await once(api.server.listen(0, '127.0.0.1'), 'listening');
  api.url = `http://127.0.0.1:${(api.server.address() as AddressInfo).port}`;
  t.after(() => api.server.close().closeAllConnections());
  return api;
}
