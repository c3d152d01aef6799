import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEarlyProxies } from '../../../../src/runtime/backing/load-balancers/early-proxies.ts';

const PLAN = { key: 'one', env: 'a', seed: 'web', publish: '127.0.0.1', listeners: [{ port: 80 }] };

async function start({ isRunning = false, loadBalancers = [] } = {}) {
  const published = new Map();
  const host = {
    isRunning: async () => isRunning,
    removeContainer: async (key) => published.delete(key),
  };
  const runner = { apply: async ({ key, ports }) => published.set(key, ports[0].hostPort) };
  const world = { docker: { a: { loadBalancers } } };
  const proxies = createEarlyProxies({ host, world }, runner, new Set());
  await proxies.start(PLAN);
  return { ...proxies, published, port: published.get(PLAN.key) };
}

test('an early proxy frees its port if the load balancer gets another ID', async () => {
  for (const key of ['one', 'other']) {
    const { claimPort, published, port } = await start();
    assert.equal(await claimPort({ ...PLAN, key }, 80), port);
    assert.equal(published.has('one'), key === 'one');
  }
});

test('a load balancer that is being replaced keeps its port, and leaves the early proxy', async () => {
  const loadBalancers = [{ key: 'old', listeners: [{ port: 80, hostPort: 8 }] }];
  const { claimPort, published } = await start({ loadBalancers });
  assert.deepEqual([await claimPort({ ...PLAN, key: 'old' }, 80), published.size], [8, 1]);
});

test('a running proxy keeps its routes', async () => {
  assert.equal((await start({ isRunning: true })).published.size, 0);
});
