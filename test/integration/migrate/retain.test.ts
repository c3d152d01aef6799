import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { S3 } from '@aws-sdk/client-s3';
import { filterObjects } from '../../../src/base/common/index.ts';
import { runChangeSetCheck } from '../../../src/features/migrate/commands/check-change-sets.ts';
import { type RetainRequest, runRetain } from '../../../src/features/migrate/commands/retain.ts';
import { runVerifyRetain } from '../../../src/features/migrate/commands/verify-retain.ts';
import type { MigrationReport } from '../../../src/features/migrate/index.ts';
import { ApiError } from '../../../src/features/serve/protocol/index.ts';
import { openCloudFormation } from '../../support/cloudformation-api.ts';
import { createTempDir, overcast } from '../../support/command.ts';
import { supports } from '../../support/platform.ts';
import { isolateAwsEnvironment, startStubAccount } from '../../support/stub-account.ts';

const BUCKET_URL = 'https://templates.s3.us-east-1.amazonaws.com';
const CHILD = 'Resources:\n  Queue:\n    Type: AWS::SQS::Queue\n';
const RETAINED = `${CHILD}    DeletionPolicy: Retain\n    UpdateReplacePolicy: Retain\n`;

const buildParent = (url: string) => `${CHILD}  Hook:
    Type: Custom::Hook
    Properties: {ServiceToken: 'arn:aws:lambda:us-east-1:000000000000:function:hook'}
  Child:
    Type: AWS::CloudFormation::Stack
    Properties:
      TemplateURL: ${url}
`;

const listKeys = ({ blockers }: MigrationReport) => blockers.map(({ key }) => key);

function createProject(t: TestContext, files: { readonly [name: string]: string | Buffer }) {
  const folder = createTempDir(t);
  const at = (name: string) => join(folder, name);
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(at(name)), { recursive: true });
    writeFileSync(at(name), content);
  }
  const defaults = { stack: undefined, nested: {}, notDeployed: [], uploadUrl: undefined };
  const retain = (target: string, more: Partial<RetainRequest> = {}) =>
    runRetain({ ...defaults, target: at(target), out: at('out'), ...more });
  return { folder, at, retain, read: (name: string) => readFileSync(at(name), 'utf8') };
}

test('a stack with a local nested template is verified after the patch is deployed', (t) => {
  const { folder } = createProject(t, {
    'app/web.yml': buildParent('../lib/child.yml'),
    'lib/child.yml': CHILD,
  });
  const run = (command: string) => overcast(command.split(' '), folder);
  run('deploy app/web.yml --runtime simulation');
  const before = run('migrate verify-retain web');
  assert.equal(before.code, 1);
  assert.match(
    before.stdout,
    /BLOCKED: 4 reasons\n {2}not_retained: Queue \(AWS::SQS::Queue\) in stack web:/,
  );
  assert.equal(run('migrate retain app/web.yml').code, 0);
  run('deploy retained/app/web.yml --stack-name web --runtime simulation');
  const after = run('migrate verify-retain web --output json');
  assert.deepEqual([after.code, JSON.parse(after.stdout).status], [0, 'passed']);
  assert.equal(run('migrate verify-retain other').code, 2);
  assert.equal(run('migrate check --changeset app/web.yml').code, 2);
});

test('the change sets of serve pass, and the deletion then keeps every resource', async (t) => {
  isolateAwsEnvironment(t);
  const TemplateBody = buildParent(`${BUCKET_URL}/child.yml`);
  const { at, read, retain } = createProject(t, {
    'web.json': JSON.stringify({ TemplateBody }),
    'child.yml': CHILD,
  });
  const { cfn, server, settle } = await openCloudFormation(t);
  const s3 = new S3(server.config);
  t.after(() => s3.destroy());
  await s3.createBucket({ Bucket: 'templates' });
  await s3.putObject({ Bucket: 'templates', Key: 'child.yml', Body: CHILD });
  const { StackId: StackName } = await cfn.createStack({ StackName: 'web', TemplateBody });
  await settle(StackName);
  const fromAws = { endpointUrl: server.url };
  const verify = () =>
    runVerifyRetain({ stack: 'web', region: 'us-east-1', fromAws }, server.workspace);
  assert.deepEqual(listKeys(await verify()), Array(4).fill('not_retained'));

  const nested = { Child: at('child.yml') };
  assert.deepEqual(listKeys(await retain('web.json')), ['nested_template']);
  assert.deepEqual(listKeys(await retain('web.json', { nested })), ['upload_url']);
  assert(!existsSync(at('out')));
  const { details } = await retain('web.json', { nested, uploadUrl: `${BUCKET_URL}/` });
  const Key = String(filterObjects(details['files'])[1]?.['uploadTo']).slice(BUCKET_URL.length + 1);
  await s3.putObject({ Bucket: 'templates', Key, Body: read(`out/${Key}`) });
  assert.deepEqual(listKeys(await retain('out/web.json', { out: at('again') })), []);
  assert.equal(read('again/web.json'), read('out/web.json'));

  const patch = { TemplateBody: read('out/web.json'), IncludeNestedStacks: true };
  const { Id } = await cfn.createChangeSet({ StackName, ChangeSetName: 'retain', ...patch });
  const describe = (ChangeSetName: string | undefined) =>
    cfn.describeChangeSet({ ChangeSetName, IncludePropertyValues: true });
  const root = await describe(Id);
  const [queue, , stack] = root.Changes?.map(({ ResourceChange }) => ResourceChange) ?? [];
  assert.deepEqual(
    [queue?.Action, queue?.Replacement, queue?.Scope?.toSorted()],
    ['Modify', 'False', ['DeletionPolicy', 'UpdateReplacePolicy']],
  );
  const child = await describe(stack?.ChangeSetId);
  assert.equal(child.StatusReason, 'Only executable from the root change set.');
  const check = (...sets: object[]) => {
    const standardInput = sets.map((set) => JSON.stringify(set)).join('\n');
    return listKeys(runChangeSetCheck({ files: ['-'], standardInput, retained: at('out') }));
  };
  assert.deepEqual([check(root), check(root, child)], [['missing_change_set'], []]);

  await cfn.executeChangeSet({ ChangeSetName: Id });
  assert.equal((await settle(StackName)).StackStatus, 'UPDATE_COMPLETE');
  assert.deepEqual(listKeys(await verify()), []);
  await cfn.deleteStack({ StackName });
  await settle(StackName);
  const { StackEvents = [] } = await cfn.describeStackEvents({ StackName });
  const deletions = StackEvents.filter(
    (event) => event.LogicalResourceId !== 'web' && event.ResourceStatus?.startsWith('DELETE'),
  );
  assert.deepEqual(
    deletions.map((event) => event.ResourceStatus),
    Array(3).fill('DELETE_SKIPPED'),
  );
});

test('a failed read or a running operation blocks the verification', async (t) => {
  const { state, request } = await startStubAccount(t);
  const { region, endpointUrl } = request;
  const verify = async () =>
    listKeys(await runVerifyRetain({ stack: 'web', region, fromAws: { endpointUrl } }));
  assert.deepEqual(await verify(), ['stack_status']);
  for (const denied of ['DescribeStacks', 'GetTemplate', 'ListStackResources']) {
    state.intercept = (operation) => {
      if (operation === denied) throw new ApiError('AccessDenied', 'Not authorized');
      return undefined;
    };
    assert.deepEqual(await verify(), ['unreadable'], denied);
  }
});

test('keeps the encoding, restricts the file and never overwrites an edit', async (t) => {
  const encode = (text: string) => Buffer.from(`\uFEFF${text.replaceAll('\n', '\r\n')}`, 'utf16le');
  const { at, folder, read, retain } = createProject(t, { 'a.yml': encode(CHILD) });
  await retain('a.yml');
  assert.deepEqual(readFileSync(at('out/a.yml')), encode(RETAINED));
  if (supports('fileModes')) assert.equal(statSync(at('out/a.yml')).mode & 0o777, 0o600);
  writeFileSync(at('a.yml'), CHILD);
  await retain('a.yml');
  assert.equal(read('out/a.yml'), RETAINED);
  writeFileSync(at('out/a.yml'), 'edited');
  assert.deepEqual(listKeys(await retain('a.yml')), ['edited_file']);
  assert.deepEqual(listKeys(await retain('a.yml', { out: folder })), ['edited_file']);
  assert.deepEqual([read('out/a.yml'), read('a.yml')], ['edited', CHILD]);
});

test('skips only a conditional nested stack, and rejects a cycle and an unknown ID', async (t) => {
  const remote = buildParent('!Ref Url');
  const { at, retain } = createProject(t, {
    'always.yml': remote,
    'maybe.yml': `${remote}    Condition: HasAddons\n`,
    'loop.yml': buildParent('loop.yml'),
    'a.yml': CHILD,
  });
  assert.deepEqual(listKeys(await retain('maybe.yml', { notDeployed: ['Child'] })), []);
  assert.deepEqual(listKeys(await retain('always.yml', { notDeployed: ['Child'] })), [
    'nested_template',
  ]);
  assert.deepEqual(listKeys(await retain('loop.yml')), ['nested_template']);
  await assert.rejects(retain('a.yml', { nested: { Typo: at('a.yml') } }), /no nested stack Typo/);
});

test('gives the asset of a CDK nested stack a new URL', async (t) => {
  const artifacts = {
    Assets: { type: 'cdk:asset-manifest', properties: { file: 'assets.json' } },
    Web: {
      type: 'aws:cloudformation:stack',
      properties: { templateFile: 'web.yml' },
      dependencies: ['Assets'],
    },
  };
  const asset = { source: { path: 'child.yml' }, destinations: { a: { objectKey: 'ab12.json' } } };
  const { read, retain } = createProject(t, {
    'cdk/manifest.json': JSON.stringify({ version: '36.0.0', artifacts }),
    'cdk/assets.json': JSON.stringify({ files: { ab12: asset } }),
    'cdk/web.yml': buildParent(
      "!Join ['', ['https://s3.', !Ref AWS::URLSuffix, /assets/ab12.json]]",
    ),
    'cdk/child.yml': CHILD,
  });
  assert.deepEqual(listKeys(await retain('cdk', { uploadUrl: BUCKET_URL })), []);
  const [, name] = /TemplateURL: "https:.*\/(retain-\w+\.yaml)"\n/.exec(read('out/web.yml')) ?? [];
  assert.equal(read(`out/${name}`), RETAINED);
});
