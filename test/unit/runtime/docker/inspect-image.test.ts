import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import * as fc from 'fast-check';
import { isAllowed } from '../../../../src/runtime/docker/registry/http.ts';
import { inspectImage } from '../../../../src/runtime/docker/registry/inspect-image.ts';
import { parseImageReference } from '../../../../src/runtime/docker/registry/reference.ts';
import { createTempDir } from '../../../support/command.ts';
import {
  type Interceptor,
  startRegistry,
  type TestRegistry,
} from '../../../support/image-registry.ts';

const AUTH = Buffer.from('user:hunter2').toString('base64');
const DIGEST = `sha256:${'a'.repeat(64)}`;

function inspect(
  t: TestContext,
  { host }: TestRegistry,
  { version = ':1', login = {}, isPrivate = false, timeoutMs = 60_000 } = {},
) {
  const folder = createTempDir(t);
  writeFileSync(join(folder, 'config.json'), JSON.stringify({ auths: { [host]: login } }));
  const query = {
    image: `${host}/team/app${version}`,
    platform: 'linux/arm64',
    login: isPrivate ? 'task' : 'user',
  } as const;
  return inspectImage(query, { DOCKER_CONFIG: folder }, timeoutMs);
}

test("applies Docker's naming defaults", () => {
  const names = {
    nginx: 'registry-1.docker.io library/nginx latest',
    'docker.io/nginx:1.27': 'registry-1.docker.io library/nginx 1.27',
    'team/app:v1': 'registry-1.docker.io team/app v1',
    'localhost:5000/app': 'localhost:5000 app latest',
    '[::1]:5000/a/b/c:1': '[::1]:5000 a/b/c 1',
    [`example.com/app:1@${DIGEST}`]: `example.com app ${DIGEST}`,
  };
  for (const [image, expected] of Object.entries(names)) {
    assert.equal(Object.values(parseImageReference(image) ?? {}).join(' '), expected);
  }
  for (const image of [
    '',
    'App',
    'a.io/../b',
    'a.io/b?c',
    'u@a.io/b',
    'a.io:99999/b',
    'https://a.io/b',
  ]) {
    assert.equal(parseImageReference(image), undefined, image);
  }
});

test('an accepted reference cannot change the path of a request', async () => {
  const pieces = fc.array(
    fc.constantFrom('a', 'a.io/', '/', '.', '..', ':', '1', '@', '?', '#', '-'),
  );
  const property = fc.property(pieces, (parts) => {
    const reference = parseImageReference(parts.join(''));
    if (reference === undefined) return;
    const path = `/v2/${reference.repository}/manifests/${reference.version}`;
    assert.equal(new URL(`https://${reference.host}${path}`).pathname, path);
  });
  await fc.assert(property, { seed: 1, numRuns: 2000 });
});

test('only a local registry may use plain HTTP, and only on loopback', () => {
  const check = (url: string) =>
    [false, true].map((allowsLoopback) => isAllowed(new URL(url), { allowsLoopback }));
  assert.deepEqual(check('https://example.com'), [true, true]);
  assert.deepEqual(check('http://example.com'), [false, false]);
  assert.deepEqual(check('http://127.0.0.1.example.com'), [false, false]);
  assert.deepEqual(check('http://127.0.0.1:5000'), [false, true]);
});

test('reads the platforms of an index and one configuration, without secret values', async (t) => {
  const registry = await startRegistry(t);
  const digest = registry.push('1', ['unknown/unknown', 'linux/amd64', 'linux/arm64/v8'], {
    Entrypoint: ['/init'],
    Cmd: null,
    Env: ['PORT=8080', 'API_KEY=hunter2', 'DB_HOST=user:hunter2@db'],
    ExposedPorts: { '8080/tcp': {}, '53/udp': {} },
  });
  const profile = {
    source: 'registry',
    origin: 'the registry',
    exists: true,
    platforms: ['linux/amd64', 'linux/arm64'],
    entrypoint: ['/init'],
    cmd: [],
    env: { PORT: '8080', API_KEY: null, DB_HOST: null },
    ports: [8080],
  };
  assert.deepEqual(await inspect(t, registry), { profile });
  assert.equal(registry.requests.length, 3);
  assert.deepEqual(await inspect(t, registry, { version: `@${digest}` }), { profile });
});

test('a missing tag is proven unless only ECS has credentials', async (t) => {
  const registry = await startRegistry(t);
  assert.equal((await inspect(t, registry)).profile?.exists, false);
  const { profile, problem = '' } = await inspect(t, registry, { isPrivate: true });
  assert.equal(profile, undefined);
  assert.match(problem, /docker login/);
});

test('uses basic authentication, but not at the target of a redirect', async (t) => {
  const storage = await startRegistry(t);
  storage.push('1', ['linux/amd64']);
  const registry = await startRegistry(t, ({ url = '', headers }, response) => {
    if (headers.authorization !== `Basic ${AUTH}`) {
      return response.writeHead(401, { 'www-authenticate': 'Basic realm="test"' }).end();
    }
    return (
      url.includes('/blobs/') &&
      response.writeHead(307, { location: `http://${storage.host}${url}` }).end()
    );
  });
  registry.push('1', ['linux/amd64']);
  const { profile } = await inspect(t, registry, { login: { auth: AUTH } });
  assert.deepEqual(profile?.platforms, ['linux/amd64']);
  assert.deepEqual(
    storage.requests.map(({ headers }) => headers.authorization),
    [undefined],
  );
  assert.match((await inspect(t, registry)).problem ?? '', /access denied \(HTTP 401\)/);
});

test('ignores a challenge from the target of a redirect', async (t) => {
  const other = await startRegistry(t, ({ headers }, response) =>
    response
      .writeHead(401, { 'www-authenticate': `Bearer realm="http://${headers.host}/token"` })
      .end(),
  );
  const registry = await startRegistry(t, (_, response) =>
    response.writeHead(302, { location: `http://${other.host}/` }).end(),
  );
  assert.match((await inspect(t, registry, { login: { auth: AUTH } })).problem ?? '', /denied/);
  assert.deepEqual(
    other.requests.map(({ headers }) => headers.authorization),
    [undefined],
  );
});

const SCOPE = 'service=test&scope=repository%3Ateam%2Fapp%3Apull';
const LOGINS: readonly [name: string, login: object, expected: string][] = [
  ['no credentials', {}, `GET /token?${SCOPE} undefined `],
  ['a password', { auth: AUTH }, `GET /token?${SCOPE} Basic ${AUTH} `],
  [
    'an identity token',
    { identitytoken: 'r' },
    `POST /token undefined ${SCOPE}&grant_type=refresh_token&refresh_token=r&client_id=overcast-cfn`,
  ],
];
for (const [name, login, expected] of LOGINS) {
  test(`gets one bearer token with ${name}`, async (t) => {
    const received: string[] = [];
    const tokens = await startRegistry(t, async (request, response) => {
      received.push(
        `${request.method} ${request.url} ${request.headers.authorization} ${await text(request)}`,
      );
      response.end('{"access_token": "granted"}');
    });
    const challenge = {
      'www-authenticate': `Bearer realm="http://${tokens.host}/token",service="test"`,
    };
    const registry = await startRegistry(
      t,
      ({ headers }, response) =>
        headers.authorization !== 'Bearer granted' && response.writeHead(401, challenge).end(),
    );
    registry.push('1', ['linux/amd64']);
    assert.deepEqual((await inspect(t, registry, { login })).profile?.cmd, ['/server']);
    assert.deepEqual(received, [expected]);
  });
}

const UNUSABLE: readonly [name: string, intercept: Interceptor, problem: RegExp][] = [
  ['a rate limit', (_, response) => response.writeHead(429).end(), /HTTP 429/],
  ['the 404 page of a proxy', (_, response) => response.writeHead(404).end('<html>'), /HTTP 404/],
  ['a web page', (_, response) => response.end('<html>'), /not JSON/],
  ['other JSON', (_, response) => response.end('{}'), /no image manifest/],
  ['a closed connection', (request) => request.socket.destroy(), /failed \(\w+\)/],
  ['a huge response', (_, response) => response.end(' '.repeat(5_000_000)), /larger than 4 MiB/],
  [
    'a redirect loop',
    (_, response) => response.writeHead(302, { location: '/' }).end(),
    /too often/,
  ],
  [
    'a redirect to data',
    (_, response) => response.writeHead(302, { location: 'data:,{}' }).end(),
    /not allowed/,
  ],
];
for (const [name, intercept, problem] of UNUSABLE) {
  test(`${name} proves nothing`, async (t) => {
    const inspection = await inspect(t, await startRegistry(t, intercept));
    assert.equal(inspection.profile, undefined);
    assert.match(inspection.problem ?? '', problem);
  });
}

test('a registry that never responds times out', async (t) => {
  const { problem = '' } = await inspect(t, await startRegistry(t, () => true), { timeoutMs: 50 });
  assert.match(problem, /timed out/);
});

test('content that does not match its digest is not used', async (t) => {
  const registry = await startRegistry(t);
  registry.push('1', ['linux/amd64']);
  const [config = ''] = registry.contents.keys();
  registry.contents.set(config, '{"os": "linux", "architecture": "arm64"}');
  const { profile, problem = '' } = await inspect(t, registry);
  assert.deepEqual([profile?.exists, profile?.platforms], [true, undefined]);
  assert.match(problem, /does not match the digest/);
});
