// @slow
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import type { RequestListener } from 'node:http';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { UserError } from '../../../../src/base/common/index.ts';
import {
  type AccountOptions,
  openAccountReader,
  ReadError,
} from '../../../../src/base/sdk/index.ts';
import { main } from '../../../../src/cli/main.ts';
import { createProcessTerminal } from '../../../../src/cli/terminal.ts';
import { createTempDir } from '../../../support/command.ts';
import {
  NO_NETWORK_SETTINGS,
  startHttpServer,
  startProxy,
  startTlsServer,
} from '../../../support/company-network.ts';
import { setEnvironment } from '../../../support/environment.ts';

const SERIAL = 'arn:aws:iam::210987654321:mfa/me';
const ROLE = 'role_arn = arn:aws:iam::210987654321:role/read';
const PROFILES = `[default]
aws_access_key_id = BASE
aws_secret_access_key = dummy
[profile role]
${ROLE}
source_profile = default
[profile mfa]
${ROLE}
source_profile = default
mfa_serial = ${SERIAL}
[profile mfa-on-sso]
${ROLE}
source_profile = sso
mfa_serial = ${SERIAL}
[profile sso]
sso_session = work
sso_account_id = 210987654321
sso_role_name = read
[sso-session work]
sso_region = us-east-1
sso_start_url = https://aws.test/start
`;

/** Answers STS, SSO and container credential requests. The account ID is the caller's access key. */
function createAws(calls: string[]): RequestListener {
  return async (request, response) => {
    const form = new URLSearchParams(await text(request));
    const action = form.get('Action') ?? request.url?.split('?')[0] ?? '';
    calls.push(action);
    const expiration = new Date(Date.now() + 600_000);
    const send = (body: object) => response.end(JSON.stringify(body));
    if (action === '/token') return send({ accessToken: 'new', expiresIn: 3600 });
    if (action === '/federation/credentials') {
      const keys = { accessKeyId: 'SSO', secretAccessKey: 'dummy', sessionToken: 'dummy' };
      return send({ roleCredentials: { ...keys, expiration: expiration.getTime() } });
    }
    if (action === '/container') {
      return send({
        AccessKeyId: 'TASK',
        SecretAccessKey: 'x',
        Token: 'x',
        Expiration: expiration,
      });
    }
    if (form.has('SerialNumber') && form.get('TokenCode') !== '123456') {
      const error = '<Error><Code>AccessDenied</Code><Message>Invalid code</Message></Error>';
      return response.writeHead(403).end(`<ErrorResponse>${error}</ErrorResponse>`);
    }
    const [, key] = /Credential=(\w+)/.exec(request.headers.authorization ?? '') ?? [];
    const result = `<Account>${key}</Account><Credentials><AccessKeyId>ROLE</AccessKeyId><SecretAccessKey>dummy</SecretAccessKey><SessionToken>dummy</SessionToken><Expiration>${expiration.toISOString()}</Expiration></Credentials>`;
    return response.end(`<Response><${action}Result>${result}</${action}Result></Response>`);
  };
}

function writeSsoToken(home: string, expiresAt: string): void {
  const file = `.aws/sso/cache/${createHash('sha1').update('work').digest('hex')}.json`;
  const client = { refreshToken: 'dummy', clientId: 'dummy', clientSecret: 'dummy' };
  writeFileSync(join(home, file), JSON.stringify({ ...client, accessToken: 'old', expiresAt }));
}

/** Every AWS endpoint is `aws.test`, behind a proxy and with a private certificate authority. */
async function setUp(t: TestContext, proxyOptions: Parameters<typeof startProxy>[1] = {}) {
  const calls: string[] = [];
  const { port, bundle } = await startTlsServer(t, createAws(calls));
  const proxy = await startProxy(t, { port, ...proxyOptions });
  const home = createTempDir(t);
  const config = join(home, 'config');
  writeFileSync(
    config,
    `${PROFILES}[profile ca]\n${ROLE}\nsource_profile = default\nca_bundle = ${bundle}`,
  );
  mkdirSync(join(home, '.aws/sso/cache'), { recursive: true });
  writeSsoToken(home, '2999-01-01T00:00:00Z');
  const inherited = Object.keys(process.env).filter((name) => name.startsWith('AWS_'));
  setEnvironment(t, {
    ...Object.fromEntries(inherited.map((name) => [name, undefined])),
    ...NO_NETWORK_SETTINGS,
    HOME: home,
    HTTPS_PROXY: proxy.url,
    AWS_CA_BUNDLE: bundle,
    AWS_CONFIG_FILE: config,
    AWS_ENDPOINT_URL: 'https://aws.test',
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_MAX_ATTEMPTS: '1',
    AWS_REGION: 'eu-west-1',
  });
  return { calls, proxy, port, home };
}

/** Returns the access key that signed the requests, or the error and its hint. */
async function identify(options: AccountOptions = {}, timeoutMs?: number): Promise<string> {
  const reader = await openAccountReader(options, timeoutMs);
  try {
    const read = () => reader.read('sts', 'GetCallerIdentity', {});
    const results = await Promise.allSettled(Array.from({ length: 10 }, read));
    const [first] = results;
    if (first?.status === 'fulfilled') return first.value.Account ?? '';
    const error =
      first?.reason instanceof ReadError ? first.reason.toUserError('it') : first?.reason;
    assert.ok(error instanceof UserError, error);
    return `${error.message} ${error.hint}`;
  } finally {
    reader.close();
  }
}

test('clients, role profiles and SSO profiles use the proxy, its login and the bundle', async (t) => {
  const { proxy, calls, home } = await setUp(t, { login: 'me:p@ss' });
  writeSsoToken(home, '2020-01-01T00:00:00Z');
  setEnvironment(t, { HTTPS_PROXY: `http://me:p%40ss@${proxy.host}` });
  assert.equal(await identify(), 'BASE');
  assert.equal(await identify({ profile: 'role' }), 'ROLE');
  assert.equal(await identify({ profile: 'sso' }), 'SSO');
  assert.deepEqual(
    calls.filter((call) => call !== 'GetCallerIdentity'),
    ['AssumeRole', '/token', '/federation/credentials'],
  );
  assert.deepEqual([...new Set(proxy.requests)], ['CONNECT aws.test:443']);
});

test('the bundle also applies to a proxy with TLS, and to a direct connection', async (t) => {
  const { proxy, port } = await setUp(t, { usesTls: true });
  assert.equal(await identify({ endpointUrl: `https://localhost:${port}` }), 'BASE');
  assert.deepEqual(proxy.requests, []);
  assert.equal(await identify(), 'BASE');
});

test('an HTTP endpoint uses HTTP_PROXY, and container credentials do not', async (t) => {
  await setUp(t);
  const { port } = await startHttpServer(t, createAws([]));
  const proxy = await startProxy(t, { port, login: 'me:x' });
  setEnvironment(t, {
    http_proxy: `me:x@${proxy.host}`,
    AWS_CONFIG_FILE: '/dev/null',
    AWS_CONTAINER_CREDENTIALS_FULL_URI: `http://127.0.0.1:${port}/container`,
  });
  assert.equal(await identify({ endpointUrl: 'http://aws.test:4566' }), 'TASK');
  assert.deepEqual([...new Set(proxy.requests)], ['POST http://aws.test:4566/']);
  setEnvironment(t, { http_proxy: proxy.url });
  assert.match(await identify({ endpointUrl: 'http://aws.test' }), /HTTP 407.*In http_proxy, put/);
});

test("the profile's ca_bundle applies without AWS_CA_BUNDLE, which the hint names", async (t) => {
  await setUp(t);
  setEnvironment(t, { AWS_CA_BUNDLE: undefined });
  assert.equal(await identify({ profile: 'ca' }), 'ROLE');
  assert.match(await identify(), /certificate.*set AWS_CA_BUNDLE/);
  assert.match(await identify({ profile: 'role' }), /certificate.*set AWS_CA_BUNDLE/);
});

test('a certificate for another host is rejected behind a proxy', async (t) => {
  await setUp(t);
  for (const endpointUrl of ['https://other.test', 'https://192.0.2.1']) {
    assert.match(await identify({ endpointUrl }), /does not match certificate/);
  }
});

test('an unusable bundle or proxy URL is an error that names the setting', async (t) => {
  const { home } = await setUp(t);
  const damaged = join(home, 'damaged.pem');
  writeFileSync(damaged, '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n');
  for (const path of [join(home, 'missing'), home, join(home, 'config'), damaged]) {
    setEnvironment(t, { AWS_CA_BUNDLE: path });
    assert.match(await identify(), /\(AWS_CA_BUNDLE\).*Set AWS_CA_BUNDLE to a PEM file/);
  }
  setEnvironment(t, { HTTPS_PROXY: 'http://a:b' });
  assert.match(await identify({ profile: 'role' }), /^HTTPS_PROXY is not a valid URL/);
});

test('a refusal by the proxy is not reported as an answer from AWS', async (t) => {
  const { proxy } = await setUp(t, { login: 'me:right', refusal: 403 });
  assert.match(await identify(), /HTTP 407.*The proxy requires a login/);
  setEnvironment(t, { HTTPS_PROXY: `http://me:hunter2@${proxy.host}` });
  const wrong = await identify();
  assert.match(wrong, /Check the user name and password in HTTPS_PROXY/);
  assert.doesNotMatch(wrong, /hunter2/);
  setEnvironment(t, { HTTPS_PROXY: `http://me:right@${proxy.host}` });
  for (const profile of ['default', 'role', 'sso']) {
    assert.match(await identify({ profile }), /HTTP 403, for aws.test through the proxy.*NO_PROXY/);
  }
});

test('a proxy that never answers times out', async (t) => {
  await setUp(t, { refusal: 'silence' });
  assert.match(await identify({}, 50), /TimeoutError.*through the proxy.*Check HTTPS_PROXY/);
});

test('one MFA code serves all reads and Regions', async (t) => {
  const { calls } = await setUp(t);
  const mfaCodeProvider = t.mock.fn(async (_: string) => '123456');
  for (const region of ['eu-west-1', 'us-east-1']) {
    assert.equal(await identify({ profile: 'mfa', region, mfaCodeProvider }), 'ROLE');
  }
  assert.deepEqual(
    mfaCodeProvider.mock.calls.map((call) => call.arguments),
    [[SERIAL]],
  );
  assert.equal(calls.filter((call) => call === 'AssumeRole').length, 1);
});

test('a wrong, malformed or missing MFA code is an error, without a second prompt', async (t) => {
  await setUp(t);
  const mfaCodeProvider = t.mock.fn(async () => '654321');
  assert.match(
    await identify({ profile: 'mfa', mfaCodeProvider }),
    /Invalid code Wait for the next/,
  );
  assert.equal(mfaCodeProvider.mock.callCount(), 1);
  assert.match(await identify({ profile: 'mfa', mfaCodeProvider: async () => '' }), /six digits/);
  assert.match(
    await identify({ profile: 'mfa' }),
    /requires an MFA code.*export-credentials --profile mfa/,
  );
});

test('no MFA code is requested if the source profile fails', async (t) => {
  await setUp(t);
  setEnvironment(t, { HOME: createTempDir(t) });
  const mfaCodeProvider = t.mock.fn(async () => '123456');
  assert.match(await identify({ profile: 'mfa-on-sso', mfaCodeProvider }), /aws sso login/);
  assert.equal(mfaCodeProvider.mock.callCount(), 0);
});

for (const command of [
  'explain web --from-aws',
  'migrate inventory web',
  'deploy web.yml --from-aws',
]) {
  test(`"${command}" asks for the MFA code on standard error, only on a terminal`, async (t) => {
    const { calls } = await setUp(t);
    const run = async (isTTY: boolean) => {
      const written = { stdout: '', stderr: '' };
      const stdin = Object.assign(new PassThrough(), { isTTY });
      stdin.write('123456\r');
      const capture = (name: keyof typeof written) => ({
        ...{ isTTY, columns: 500, rows: 24 },
        write(chunk: string) {
          written[name] += chunk;
        },
      });
      await main(`${command} --profile mfa`.split(' '), {
        ...createProcessTerminal(),
        stdout: capture('stdout'),
        stderr: capture('stderr'),
        getStreams: () => ({ stdin, stdout: new PassThrough(), stderr: new PassThrough() }),
      });
      return written;
    };
    assert.match((await run(false)).stderr, /Profile mfa requires an MFA code/);
    assert.equal(calls.length, 0);
    const { stdout, stderr } = await run(true);
    assert.equal(stderr.split(`Enter MFA code for ${SERIAL}: `).length, 2);
    assert.doesNotMatch(stdout + stderr, /123456/);
    assert.deepEqual([calls[0], calls.length > 1], ['AssumeRole', true]);
  });
}
