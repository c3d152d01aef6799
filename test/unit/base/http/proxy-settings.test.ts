import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inspect } from 'node:util';
import { findProxy } from '../../../../src/base/http/proxy-settings.ts';

const find = (url: string, env: NodeJS.ProcessEnv) => findProxy(new URL(url), env)?.url.origin;

test('each protocol has its own variable, and the lowercase name takes precedence', () => {
  const env = { HTTPS_PROXY: 'http://a:1', HTTP_PROXY: 'b:2' };
  assert.equal(find('https://aws.test', env), 'http://a:1');
  assert.equal(find('http://aws.test', env), 'http://b:2');
  assert.equal(find('https://aws.test', { ...env, https_proxy: 'https://c' }), 'https://c');
  assert.equal(find('https://aws.test', { ...env, https_proxy: '' }), undefined);
  assert.equal(find('https://aws.test', { HTTP_PROXY: 'b:2' }), undefined);
});

test('NO_PROXY covers a host and its subdomains, with an optional port', () => {
  const isDirect = (url: string, list: string) =>
    find(url, { HTTPS_PROXY: 'http://a:1', NO_PROXY: list }) === undefined;
  for (const list of ['*', 'aws.test', 'x, .AWS.test', '*.aws.test', 'ecs.aws.test:443']) {
    assert.ok(isDirect('https://ecs.aws.test', list), list);
  }
  for (const list of ['', ',', 'ws.test', 'ecs.aws', 'aws.test:8443']) {
    assert.ok(!isDirect('https://ecs.aws.test', list), list);
  }
  assert.ok(isDirect('https://[2001:db8::1]', '2001:db8::1'));
});

test('a loopback address is direct, even if the proxy URL is invalid', () => {
  for (const host of ['localhost', '127.0.0.1', '[::1]']) {
    assert.equal(find(`http://${host}:4566`, { HTTP_PROXY: 'socks5://a' }), undefined);
  }
});

test('a login is decoded, and is not part of the URL', () => {
  const proxy = findProxy(new URL('https://aws.test'), { HTTPS_PROXY: 'me:p%40ss%zz@a:1' });
  assert.equal(proxy?.authorization, `Basic ${btoa('me:p@ss%zz')}`);
  assert.equal(proxy?.url.href, 'http://a:1/');
});

test('an invalid proxy URL is an error that names the variable and not the password', () => {
  for (const value of ['http://me:hunter2@a:x', 'socks5://me:hunter2@a', 'http://hunter2:1/2@a']) {
    assert.throws(
      () => find('https://aws.test', { https_proxy: value }),
      (error) => /UserError: https_proxy /.test(inspect(error)) && !/hunter2/.test(inspect(error)),
    );
  }
});
