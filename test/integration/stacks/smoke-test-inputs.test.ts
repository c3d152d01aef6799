import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { nextInt, seedRandom } from '../../../src/base/common/index.ts';
import { deploy, listStacks } from '../../../src/features/index.ts';
import { executeTest } from '../../../src/features/stacks/smoke-test/execute-test.ts';
import {
  localizeOutputs,
  mayLeadOutside,
} from '../../../src/features/stacks/smoke-test/local-outputs.ts';
import { toWebUrl } from '../../../src/features/stacks/smoke-test/test-url.ts';
import { createTempDir } from '../../support/command.ts';
import { listSeeds } from '../../support/seeds.ts';

const LOCAL = [
  'http://127.0.0.1:20001/a/b.php?c=1',
  '127.0.0.1:5432',
  'postgres://app@127.0.0.1:1/db',
  'orders.fifo',
  'arn:aws:s3:::files.example.com',
  's3://a.example.com/b',
  '10.0.0.0/16',
  'v1.2.3',
  '$(id) "x"',
];
const REMOTE = [
  'https://shop.example.com',
  'shop.example.com:443/a',
  '//cdn.example.com',
  'http://intranet',
  '203.0.113.7',
  'http://127.0.0.1.example.com',
  'http://localhost:1@example.com',
  'bücher.de',
  'wss://[2001:db8::1]',
];

test('an output may lead outside exactly if one of its parts does', () => {
  for (const seed of listSeeds(500)) {
    const random = seedRandom(String(seed));
    const pick = (all: string[]) => all[nextInt(random, all.length)];
    const parts = Array.from({ length: 1 + (seed % 3) }, () =>
      pick([...LOCAL, ...LOCAL, ...REMOTE]),
    );
    const text = parts.join(pick([' ', ',', '\n', '","']));
    assert.equal(
      mayLeadOutside(text),
      parts.some((one) => REMOTE.includes(one)),
      text,
    );
  }
});

test('a simulation refuses a test, and writes the outputs without secrets', async (t) => {
  const folder = createTempDir(t);
  const [target, outputsFile, stateDir] = ['web.yml', 'out/puts.json', 'state'].map((name) =>
    join(folder, name),
  );
  writeFileSync(
    target,
    `Parameters: { Key: { Type: String, NoEcho: true, Default: horse-battery } }
Resources: { Queue: { Type: AWS::SQS::Queue } }
Outputs: { Url: { Value: 'https://shop.example.com' }, Hidden: { Value: !Ref Key } }`,
  );
  const request = { target, stateDir, runtime: 'simulation' };
  await assert.rejects(deploy({ ...request, test: 'true' }), /requires containers/);
  await assert.rejects(deploy({ ...request, outputsFile: target }), /an input of the command/);
  await assert.rejects(deploy({ target, stateDir, test: () => true }), /requires containers/);
  assert.deepEqual(listStacks({ stateDir }).items, []);
  await deploy({ ...request, outputsFile });
  assert.deepEqual(JSON.parse(readFileSync(outputsFile, 'utf8')), {
    web: { Url: 'https://shop.example.com', Hidden: '****' },
  });
});

test('the name of a table is an output, and a bucket that is named after a site is withheld', () => {
  const resources = [
    ['AWS::DynamoDB::Table', 'shop.orders'],
    ['AWS::DynamoDB::Table', 'shop.example.com'],
    ['AWS::S3::Bucket', 'www.example.com'],
    ['AWS::S3::Bucket', 'files.example.museum'],
    ['AWS::S3::Bucket', 'wiki.shop.internal'],
    ['AWS::S3::Bucket', 'shop.app.uploads'],
  ].map(([type, physicalId]) => ({ type, physicalId }));
  const outputs = Object.fromEntries(resources.map((one, index) => [index, one.physicalId]));
  const stack = { resources, outputs, place: {} };
  const world = { engine: { stacks: { stack } }, docker: {}, accounts: {} };
  assert.deepEqual(localizeOutputs(world, stack), { 0: 'shop.orders', 5: 'shop.app.uploads' });
});

test('the URL of a network load balancer has the scheme that the stack shows', () => {
  const [http, otherPort] = [{ HealthCheckProtocol: 'HTTP' }, { HealthCheckPort: '9000' }];
  for (const [Protocol, Port, group, scheme] of [
    ['TLS', 443, http, 'http'],
    ['TCP', 8000, http, 'http'],
    ['TCP', 8000, { ...http, HealthCheckPort: '8080' }, 'http'],
    ['TCP', 8443, { HealthCheckProtocol: 'HTTPS' }, 'https'],
    ['TCP', 80, {}, 'http'],
    ['TLS', 443, {}, 'http'],
    ['TCP', 443, {}, 'https'],
    ['TLS', 443, { Protocol: 'TLS' }, 'https'],
    ['TCP', 6379, {}, 'tcp'],
    ['TCP', 6379, { ...http, ...otherPort }, 'tcp'],
  ]) {
    const DefaultActions = [{ TargetGroupArn: 'group' }];
    const resources = [
      { physicalId: 'listener', properties: { Protocol, Port, DefaultActions } },
      { physicalId: 'group', properties: { Protocol: 'TCP', Port: 8080, ...group } },
    ].map((one) => ({ ...one, status: 'CREATE_COMPLETE' }));
    const listeners = [{ port: Port, hostPort: 20001 }];
    const world = {
      engine: { stacks: { stack: { resources, deletedAtMs: null } } },
      docker: { env: { loadBalancers: [{ listeners, resources: ['balancer', 'listener'] }] } },
    };
    assert.equal(toWebUrl(world, 'tcp://127.0.0.1:20001'), `${scheme}://127.0.0.1:20001`);
  }
});

test('a test can write to its output by name, and keeps its exit code', async () => {
  const command =
    process.platform === 'win32'
      ? 'echo a&& echo b&& echo c&& exit 3'
      : 'echo a >/dev/stderr && echo b >/dev/stdout && echo c >/dev/stderr && { sleep 600 & exit 3; }';
  const inputs = { env: {}, stacks: [], withheld: [] };
  const { signal } = new AbortController();
  const end = await executeTest({ test: command }, inputs, signal, () => undefined);
  assert.deepEqual([end.exitCode, end.output.toSorted()], [3, ['a', 'b', 'c']]);
});
