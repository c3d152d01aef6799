import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BackingContext } from '../../../../src/runtime/backing/context.ts';
import { withLocalPort } from '../../../../src/runtime/backing/data/local-port.ts';
import {
  type BackingContainerSpec,
  BackingError,
  type DataVolume,
} from '../../../../src/runtime/containers/index.ts';

const SPEC = { key: 'data', image: 'postgres:17', revision: '', aliases: ['db'], listens: [5432] };

/** Starts a server on an engine that can refuse it, or already runs it without a port. */
async function start(
  refuse: (hostPort?: number) => string | false,
  more: object = {},
  isRunning = false,
) {
  const server = { image: SPEC.image, hostnames: ['db'], port: 5432, hostPort: 20_001 };
  const volume: DataVolume = {
    resource: { type: 'T', id: 'db' },
    name: 'Db',
    stackId: null,
    server,
  };
  const addresses: string[] = [];
  const ensureContainer = async ({ ports: [port] = [] }: BackingContainerSpec) => {
    const message = refuse(port?.hostPort);
    if (message) throw new BackingError(message);
    if (port === undefined || isRunning) return { ports: {} };
    addresses.push(port.address);
    return { ports: { '5432/tcp': [{ HostIp: port.address, HostPort: String(port.hostPort) }] } };
  };
  const context = {
    host: { ensureContainer, ...more },
    home: { folder: '/shop' },
    world: { docker: { env: { dataVolumes: { data: volume } } } },
    save: () => undefined,
  };
  await withLocalPort(context as unknown as BackingContext).ensureContainer(SPEC);
  return { ...volume.server, addresses };
}

test('a database keeps its loopback port, and gets another if a program has taken it', async () => {
  const kept = await start(() => false);
  assert.deepEqual([kept.hostPort, kept.addresses], [20_001, ['127.0.0.1']]);
  const taken = 'listen tcp4 127.0.0.1:20001: bind: address already in use';
  const { hostPort = 20_001 } = await start((port) => port === 20_001 && taken);
  assert.notEqual(hostPort, 20_001);
});

test('a database runs without a port if the daemon publishes none, or it already runs without one', async () => {
  const refused = await start((port) => port !== undefined && 'Ports are not available: denied');
  assert.equal(refused.hostPort, undefined);
  assert.equal((await start(() => false, {}, true)).hostPort, undefined);
  await assert.rejects(
    start(() => 'postgres:17 cannot be pulled'),
    /cannot be pulled/,
  );
});

test('on Kubernetes, a database has a command that forwards its port', async () => {
  const formatForwardCommand = (key: string, port: object) => `${key} ${Object.values(port)}`;
  const { forwardCommand, addresses } = await start(() => false, {
    cluster: { formatForwardCommand },
  });
  assert.deepEqual([forwardCommand, addresses], ['data 5432,20001,127.0.0.1', []]);
});
