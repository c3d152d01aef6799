import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer, type RequestListener, request, type Server } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import {
  issueCertificate,
  loadAuthority,
} from '../../src/runtime/containers/backing/certificates.ts';
import { createTempDir } from './command.ts';

/** Removes the proxy and certificate settings of this machine. */
export const NO_NETWORK_SETTINGS = {
  ...Object.fromEntries(
    ['https_proxy', 'http_proxy', 'no_proxy']
      .flatMap((name) => [name, name.toUpperCase()])
      .map((name) => [name, undefined]),
  ),
  AWS_CA_BUNDLE: undefined,
  AWS_CONFIG_FILE: '/dev/null',
};

/** Only the test proxy resolves these names, apart from `localhost`. */
const HOSTS = ['localhost', 'aws.test', 'registry.test', 'token.test', 'storage.test'];

let certificates: ReturnType<typeof createCertificates> | undefined;

async function createCertificates(t: TestContext) {
  const authority = await loadAuthority({ stateDir: createTempDir(t), isEphemeral: true });
  const { certificate: cert, key } = await issueCertificate(authority, HOSTS);
  return { ca: authority.certificate, cert, key };
}

async function listen(t: TestContext, server: Server): Promise<number> {
  const sockets = new Set<Socket>();
  server.on('connection', (socket) => sockets.add(socket.on('error', () => socket.destroy())));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  return (server.address() as AddressInfo).port;
}

/** Starts a loopback server. Its certificate is from a private authority, which `bundle` holds. */
export async function startTlsServer(t: TestContext, listener: RequestListener) {
  certificates ??= createCertificates(t);
  const { ca, ...identity } = await certificates;
  const bundle = join(createTempDir(t), 'ca.pem');
  writeFileSync(bundle, ca);
  return { port: await listen(t, createTlsServer(identity, listener)), bundle };
}

export async function startHttpServer(t: TestContext, listener: RequestListener) {
  return { port: await listen(t, createServer(listener)) };
}

interface ProxyOptions {
  /** The loopback port that receives the requests for every host. Without it, all get 403. */
  readonly port?: number;
  /** `user:password` */
  readonly login?: string;
  /** Answers every request with this status, or never. */
  readonly refusal?: number | 'silence';
  readonly usesTls?: boolean;
}

/** Starts a forward proxy on loopback. It never connects to the host that a request names. */
export async function startProxy(t: TestContext, options: ProxyOptions = {}) {
  const { port = 0, login, refusal = port === 0 ? 403 : undefined, usesTls } = options;
  const requests: string[] = [];
  const findRefusal = (authorization: string | undefined) =>
    login !== undefined && authorization !== `Basic ${btoa(login)}` ? 407 : refusal;
  if (usesTls) certificates ??= createCertificates(t);
  const server: Server = usesTls ? createTlsServer({ ...(await certificates) }) : createServer();
  server.on('request', (incoming, response) => {
    const { method, url = '', headers } = incoming;
    requests.push(`${method} ${url}`);
    const status = findRefusal(headers['proxy-authorization']);
    if (typeof status === 'number') response.writeHead(status).end();
    if (status !== undefined) return;
    const target = { host: '127.0.0.1', port, method, path: new URL(url).pathname, headers };
    incoming.pipe(
      request({ ...target, agent: false }, (answer) =>
        answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers)),
      ),
    );
  });
  server.on('connect', ({ url, headers }, socket) => {
    requests.push(`CONNECT ${url}`);
    const status = findRefusal(headers['proxy-authorization']);
    if (typeof status === 'number') socket.end(`HTTP/1.1 ${status} Refused\r\n\r\n`);
    if (status !== undefined) return;
    const upstream = connect(port, '127.0.0.1').on('error', () => socket.destroy());
    socket.on('error', () => upstream.destroy()).write('HTTP/1.1 200 OK\r\n\r\n');
    socket.pipe(upstream).pipe(socket);
  });
  const host = `${usesTls ? 'localhost' : '127.0.0.1'}:${await listen(t, server)}`;
  return { host, url: `${usesTls ? 'https' : 'http'}://${host}`, requests };
}
