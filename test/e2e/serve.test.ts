import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { type TestContext, test } from 'node:test';
import { explain, listStacks, serve, stackEvents } from '../../src/index.ts';
import { createTempDir, overcast } from '../support/command.ts';
import { supports } from '../support/platform.ts';
import { sendEcs } from '../support/raw-requests.ts';
import { ROOT } from '../support/root.ts';
import { callCloudFormation } from '../support/serve.ts';
import { buildServiceTemplate, waitUntil } from '../unit/features/serve/account-support.ts';

async function spawnServer(t: TestContext, stateDir: string, ...options: readonly string[]) {
  const args = ['serve', '--port', '0', '--state-dir', stateDir, ...options];
  const child = spawn(process.execPath, [join(ROOT, 'bin/overcast-cfn.js'), ...args]);
  t.after(() => child.kill('SIGKILL'));
  const exited = once(child, 'close');
  const [line] = await once(createInterface(child.stdout), 'line');
  const [url = ''] = /http:\/\/127\.0\.0\.1:\d+/.exec(line) ?? [];
  return { child, exited, url };
}

test('an acknowledged operation survives kill -9 and resumes at the next start', async (t) => {
  const stateDir = createTempDir(t);
  const template = {
    Parameters: { Token: { Type: 'String', NoEcho: true } },
    ...buildServiceTemplate('app:1', { Environment: [{ Name: 'TOKEN', Value: { Ref: 'Token' } }] }),
  };
  const first = await spawnServer(t, stateDir, '--speed', '0.01');
  await callCloudFormation(first.url, 'CreateStack', {
    StackName: 'web',
    TemplateBody: JSON.stringify(template),
    'Parameters.member.1.ParameterKey': 'Token',
    'Parameters.member.1.ParameterValue': 'hunter2',
  });
  const describe = async (url: string) => {
    const xml = await callCloudFormation(url, 'DescribeStacks', { StackName: 'web' });
    return /<CreationTime>([^<]+)/.exec(xml)?.[1];
  };
  const createdAt = await describe(first.url);
  assert(Math.abs(Date.parse(createdAt ?? '') - Date.now()) < 60_000);
  first.child.kill('SIGKILL');
  await first.exited;

  const getStatus = () => listStacks({ stateDir }).items[0]?.['StackStatus'];
  assert.equal(getStatus(), 'CREATE_IN_PROGRESS');
  assert.equal(stackEvents({ stateDir }, 'web').items[0]?.['ResourceStatus'], 'CREATE_IN_PROGRESS');
  assert.equal((await explain({ stateDir })).result.verdict, 'undetermined');

  const second = await spawnServer(t, stateDir, '--speed', '1000', '--output', 'json');
  await waitUntil(() => getStatus() === 'CREATE_COMPLETE');
  assert.equal(await describe(second.url), createdAt);
  second.child.kill('SIGTERM');
  const exit = await second.exited;
  if (supports('signals')) {
    assert.deepEqual(exit, [0, null]);
    assert(!readdirSync(stateDir).includes('lock'));
  }
  assert.equal((await explain({ stateDir })).result.verdict, 'stable');
  const files = readdirSync(stateDir, { recursive: true, withFileTypes: true }).filter((entry) =>
    entry.isFile(),
  );
  for (const { parentPath, name } of files) {
    assert.doesNotMatch(readFileSync(join(parentPath, name), 'utf8'), /hunter2/);
  }
});

test('acknowledged creations and deletions survive kill -9 and a torn write', async (t) => {
  const stateDir = createTempDir(t);
  const getFormat = () =>
    JSON.parse(readFileSync(join(stateDir, 'world.json'), 'utf8')).formatVersion;
  const expected: string[] = [];
  let server = await spawnServer(t, stateDir);
  for (const name of ['a', 'b']) {
    for (const clusterName of [`${name}-kept`, `${name}-deleted`])
      await sendEcs(server.url, 'CreateCluster', { clusterName });
    await sendEcs(server.url, 'DeleteCluster', { cluster: `${name}-deleted` });
    expected.push(`cluster/${name}-kept`);
    server.child.kill('SIGKILL');
    await server.exited;
    assert.equal(getFormat(), 12);
    appendFileSync(join(stateDir, 'world.changes'), '[["delete",["accounts"]],["se');
    server = await spawnServer(t, stateDir);
    const { body } = await sendEcs(server.url, 'ListClusters', {});
    assert.deepEqual(body.match(/cluster\/[ab]-\w+/g), expected);
  }
  await sendEcs(server.url, 'CreateCluster', { clusterName: 'last' });
  server.child.kill('SIGTERM');
  await server.exited;
  if (supports('signals')) {
    assert(!readdirSync(stateDir).includes('world.changes'));
  }
});

test('a port that is in use is an error, and an unused server creates no files', async (t) => {
  const folder = createTempDir(t);
  const stateDir = join(folder, 'state');
  const server = await serve({ stateDir, port: 0 });
  t.after(() => server.close());
  await assert.rejects(serve({ stateDir, port: Number(new URL(server.url).port) }), {
    code: 'InvalidOption',
    message: /Cannot listen on port \d+/,
  });
  await callCloudFormation(server.url, 'DescribeStacks', {});
  await server.close();
  assert.deepEqual(readdirSync(folder), []);
});

for (const [options, message] of [
  ['--port 70000', /Invalid port: 70000/],
  ['--speed 0', /Invalid speed: 0/],
  ['--speed fast', /not a valid number/],
  ['--runtime docker --speed 2', /Cannot use --speed with --runtime docker/],
  ['--runtime docker --scenario a.yml', /Cannot use --scenario with --runtime docker/],
  ['--scenario missing.yml', /missing\.yml/],
  ['--runtime docker', /no-engine\.sock/],
] as const) {
  test(`serve ${options} exits with code 2`, (t) => {
    const { code, stderr } = overcast(
      ['serve', '--port', '0', ...options.split(' ')],
      createTempDir(t),
    );
    assert.equal(code, 2);
    assert.match(stderr, message);
  });
}
