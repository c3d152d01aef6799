import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildListenerResults } from '../../../../src/output/result/index.ts';

const SHOP = {
  name: 'shop',
  hostnames: ['shop-1.elb.test', 'shop.example.com'],
  address: '0.0.0.0',
  listeners: [
    { protocol: 'HTTP', port: 80, hostPort: 20_080 },
    { protocol: 'HTTPS', port: 443, hostPort: 20_443 },
  ],
} as const;

test('an output that names a listener gets its local URL', () => {
  const { localOutputs } = buildListenerResults([SHOP], {
    Name: 'Shop-1.elb.test',
    Record: 'https://shop.example.com/a?b=1',
    Socket: 'wss://shop-1.elb.test',
    Sentence: 'Run curl shop-1.elb.test:443/up first',
    NoListener: 'http://shop-1.elb.test:81',
    OtherHost: 'http://my-shop.example.com',
  });
  assert.deepEqual(localOutputs, {
    Name: 'http://127.0.0.1:20080',
    Record: 'http://127.0.0.1:20443/a?b=1',
    Socket: 'ws://127.0.0.1:20443',
    Sentence: 'http://127.0.0.1:20443/up',
  });
});

test('a listener URL brackets an IPv6 address, and no listener adds no fields', () => {
  const { listeners } = buildListenerResults([{ ...SHOP, address: '::1' }], {});
  assert.equal(listeners?.[0]?.url, 'http://[::1]:20080');
  assert.deepEqual(
    buildListenerResults([{ ...SHOP, listeners: [] }], { A: 'shop-1.elb.test' }),
    {},
  );
});
