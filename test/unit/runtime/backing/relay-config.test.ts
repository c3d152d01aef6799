import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatRelayConfig } from '../../../../src/runtime/backing/names/relay-config.ts';

const listener = { port: 80, isHttp: true, servers: [{ host: '172.18.0.2', port: 3000 }] };

test('a guarded relay listens only when a client is allowed, and only for that client', () => {
  assert.doesNotMatch(formatRelayConfig([listener], []), /bind/);
  assert.match(
    formatRelayConfig([listener], ['172.18.0.9']),
    /bind :80\n.*\n {2}acl allowed src 172\.18\.0\.9\n {2}tcp-request connection reject unless allowed\n/,
  );
  assert.doesNotMatch(formatRelayConfig([listener]), /reject/);
});

test('names and ports that HAProxy cannot use are left out', () => {
  const servers = [{ host: 'a\nbind :1', port: 1 }];
  const config = formatRelayConfig([
    { ...listener, servers },
    { ...listener, port: 0 },
  ]);
  assert.deepEqual(config.match(/^ *(bind|server) .*/gm), ['  bind :80']);
});
