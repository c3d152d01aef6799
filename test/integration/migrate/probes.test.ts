import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import type { TLSSocket } from 'node:tls';
import type { LiveAccess } from '../../../src/features/migrate/commands/account.ts';
import { createResolver, queryCaa } from '../../../src/features/migrate/commands/probes/dns.ts';
import {
  checkProbeOptions,
  probeLoadBalancer,
} from '../../../src/features/migrate/commands/probes/https.ts';
import { HOST, listKeys } from '../../support/dns-account.ts';
import { startDnsServer, startHttpsServer } from '../../support/probe-servers.ts';
import { ROOT } from '../../support/root.ts';

const requests: string[] = [];
let dns: Awaited<ReturnType<typeof startDnsServer>>;
let https: Awaited<ReturnType<typeof startHttpsServer>>;

async function startServers() {
  dns = await startDnsServer((name) => {
    if (name === 'broken.example.com') return 'SERVFAIL';
    if (name === 'silent.example.com') return 'silence';
    return [{ name: 'alb.example.net', type: 'A', data: '127.0.0.1' }];
  });
  https = await startHttpsServer([HOST, '*.shop.example.com'], (request, response) => {
    const { servername } = request.socket as TLSSocket & { servername: string };
    requests.push(`${request.method} ${servername} ${request.headers.host} ${request.url}`);
    if (request.url === '/reset') request.destroy();
    else if (request.url === '/moved') response.writeHead(301, { location: '/health' }).end();
    else if (request.url === '/stream') response.write('never ends');
    else if (request.url !== '/hang') response.end();
  });
}

const getAccess = () => ({
  resolver: dns.resolver,
  httpsPort: https.httpsPort,
  caBundle: https.caBundle,
});

async function probe(path: string, host = HOST, access: LiveAccess = {}, name = 'alb.example.net') {
  requests.length = 0;
  const target = { host, probe: { path, status: 200 } };
  return listKeys({
    blockers: await probeLoadBalancer({ ...getAccess(), ...access }, target, name),
  });
}

describe('load balancer probes', () => {
  before(startServers);
  after(() => [dns.close(), https.close()]);

  test("the probe sends one GET to the load balancer's address, with the host as SNI and Host", async () => {
    assert.deepEqual(await probe('/health?q=a é'), []);
    assert.deepEqual(requests, [`GET ${HOST} ${HOST} /health?q=a%20%C3%A9`]);
    assert.deepEqual(await probe('/stream', '*.shop.example.com'), []);
  });

  test('a certificate for another host or from an unknown authority fails before any request', async () => {
    assert.deepEqual(await probe('/health', 'www.example.com'), ['tls_failed']);
    assert.deepEqual(requests, []);
    assert.deepEqual(await probe('/health', HOST, { caBundle: undefined }), ['tls_failed']);
  });

  test('another status fails, and a redirect is not followed', async () => {
    assert.deepEqual(await probe('/moved'), ['probe_failed']);
    assert.equal(requests.length, 1);
    assert.deepEqual(await probe('/reset'), ['probe_failed']);
  });

  test('a server that does not answer fails at the time limit', async () => {
    const target = { host: HOST, probe: { path: '/hang', status: 200 } };
    const access = { ...getAccess(), probeTimeoutMs: 100 };
    const [request] = await probeLoadBalancer(access, target, 'alb.example.net');
    assert.match(request?.message ?? '', /timed out/);
    const [query] = (await queryCaa(access, 'silent.example.com')).blockers;
    assert.match(`${query?.key} ${query?.message}`, /^dns_failed .* timed out/);
  });

  test('a load balancer whose name does not resolve fails', async () => {
    for (const name of ['broken.example.com', 'unknown.example.com'])
      assert.deepEqual(await probe('/health', HOST, {}, name), ['dns_failed']);
  });

  test('invalid probe options are usage errors', () => {
    for (const resolver of ['', 'dns.example.com', '127.0.0.1:0', '127.0.0.1:70000', '1.2.3:53'])
      assert.throws(() => checkProbeOptions({ resolver }), /--resolver must be/);
    for (const resolver of ['127.0.0.1', '::1', '[::1]:5353'])
      assert.deepEqual(createResolver({ resolver }).getServers(), [resolver]);
    for (const httpsPort of ['0', '65536', 'https', '1e3'])
      assert.throws(() => checkProbeOptions({ httpsPort }), /--https-port must be/);
    assert.throws(() => checkProbeOptions({ caBundle: join(ROOT, 'LICENSE') }), /no certificate/);
  });
});
