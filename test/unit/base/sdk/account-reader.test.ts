import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { type AccountReader, readAll } from '../../../../src/base/sdk/index.ts';
import { ROOT } from '../../../support/root.ts';
import { createStubReader } from '../../../support/stub-reader.ts';

test('readAll joins the lists of all pages, and keeps other members of the first', async () => {
  async function* readPages() {
    yield { DNSTarget: 'first', CustomDomains: [{ DomainName: 'a' }] };
    yield {};
    yield { DNSTarget: 'last', CustomDomains: [{ DomainName: 'b' }] };
  }
  const reader = { readPages } as unknown as AccountReader;
  const input = { ServiceArn: 'arn' };
  assert.deepEqual(await readAll(reader, 'apprunner', 'DescribeCustomDomains', input), {
    DNSTarget: 'first',
    CustomDomains: [{ DomainName: 'a' }, { DomainName: 'b' }],
  });
});

test('a misspelled member does not compile, and a timestamp is a string', async () => {
  const createdAt = '2026-01-01T00:00:00.000Z';
  const reader = createStubReader('us-east-1', async () => ({ tasks: [{ createdAt }] }));
  // @ts-expect-error: the member is `cluster`
  await reader.read('ecs', 'DescribeTasks', { tasks: [], Cluster: 'web' });
  const [task] = (await reader.read('ecs', 'DescribeTasks', { tasks: [] })).tasks ?? [];
  assert.equal(task?.createdAt satisfies string | undefined, createdAt);
  // @ts-expect-error: the member is `createdAt`
  assert.equal(task?.CreatedAt, undefined);
});

test('the published declarations do not refer to the SDK, which is not installed with them', () => {
  const directory = join(ROOT, 'dist/library/types');
  const files = readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter((name) =>
    name.endsWith('.d.ts'),
  );
  assert.ok(files.includes('index.d.ts'));
  const usesSdk = (name: string) =>
    /['"]@(aws-sdk|smithy)\//.test(readFileSync(join(directory, name), 'utf8'));
  assert.deepEqual(files.filter(usesSdk), []);
});
