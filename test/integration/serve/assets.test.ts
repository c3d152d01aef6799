import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { describe, it, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { CloudFormation } from '@aws-sdk/client-cloudformation';
import { ECR } from '@aws-sdk/client-ecr';
import { S3 } from '@aws-sdk/client-s3';
import { SSM } from '@aws-sdk/client-ssm';
import { STS } from '@aws-sdk/client-sts';
import { openWorkspace } from '../../../src/deploy/workspace/workspace.ts';
import { startTestServer } from '../../support/serve.ts';

const Bucket = 'assets';
const TOOLKIT = JSON.stringify({
  Resources: {
    Bucket: { Type: 'AWS::S3::Bucket', Properties: { BucketName: Bucket } },
    Images: { Type: 'AWS::ECR::Repository', Properties: { RepositoryName: 'images' } },
    Version: {
      Type: 'AWS::SSM::Parameter',
      Properties: { Name: '/toolkit/version', Type: 'String', Value: '34' },
    },
  },
});

async function waitForStack(stacks: CloudFormation, StackName: string | undefined) {
  for (;;) {
    const [stack] = (await stacks.describeStacks({ StackName })).Stacks ?? [];
    if (!stack?.StackStatus?.endsWith('IN_PROGRESS')) return stack?.StackStatus;
    await sleep(10);
  }
}

async function serveToolkit(t: TestContext) {
  const { config, url } = await startTestServer(t, { region: 'eu-west-1' });
  const stacks = new CloudFormation(config);
  const { StackId } = await stacks.createStack({ StackName: 'toolkit', TemplateBody: TOOLKIT });
  assert.equal(await waitForStack(stacks, StackId), 'CREATE_COMPLETE');
  return { config, url, stacks, StackId, s3: new S3(config) };
}

async function serveBucket(t: TestContext, options?: Parameters<typeof startTestServer>[1]) {
  const server = await startTestServer(t, options);
  const s3 = new S3(server.config);
  await s3.createBucket({ Bucket });
  return { server, s3 };
}

async function download(s3: S3, Key: string, Range?: string) {
  return (await s3.getObject({ Bucket, Key, Range })).Body?.transformToString();
}

describe('serve: STS, SSM and ECR', () => {
  it('assumes roles only in its own account', async (t) => {
    const sts = new STS((await startTestServer(t, { account: '111122223333' })).config);
    assert.equal((await sts.getCallerIdentity()).Account, '111122223333');
    const assume = (account: string) =>
      sts.assumeRole({ RoleArn: `arn:aws:iam::${account}:role/ci/deploy`, RoleSessionName: 'me' });
    const { AssumedRoleUser, Credentials } = await assume('111122223333');
    assert.equal(AssumedRoleUser?.Arn, 'arn:aws:sts::111122223333:assumed-role/deploy/me');
    assert(Number(Credentials?.Expiration) > Date.now());
    await assert.rejects(assume('444455556666'), { name: 'AccessDenied', message: /--account 4/ });
  });

  it('reads the parameters and repositories that a stack created in the Region', async (t) => {
    const { config } = await serveToolkit(t);
    const [ssm, ecr] = [new SSM(config), new ECR(config)];
    const Name = '/toolkit/version';
    assert.equal((await ssm.getParameter({ Name })).Parameter?.Value, '34');
    assert.deepEqual((await ssm.getParameters({ Names: [Name, '/x'] })).InvalidParameters, ['/x']);
    const ParameterFilters = [{ Key: 'Name', Option: 'BeginsWith', Values: ['/tool'] }];
    assert.equal((await ssm.describeParameters({ ParameterFilters })).Parameters?.[0]?.Name, Name);
    await assert.rejects(new SSM({ ...config, region: 'us-east-2' }).getParameter({ Name }), {
      name: 'ParameterNotFound',
    });

    const { repositories } = await ecr.describeRepositories({ repositoryNames: ['images'] });
    assert.equal(
      repositories?.[0]?.repositoryUri,
      '000000000000.dkr.ecr.eu-west-1.amazonaws.com/images',
    );
    const describeImage = (repositoryName: string, imageTag: string) =>
      ecr.describeImages({ repositoryName, imageIds: [{ imageTag }] });
    const assetTag = 'ab'.repeat(32);
    assert.deepEqual((await describeImage('images', assetTag)).imageDetails?.[0]?.imageTags, [
      assetTag,
    ]);
    await assert.rejects(describeImage('images', 'v1'), { name: 'ImageNotFoundException' });
    await assert.rejects(describeImage('other', assetTag), { name: 'RepositoryNotFoundException' });
  });
});

describe('serve: S3', () => {
  it("deploys a template from a stack's bucket, which cannot be deleted until it is empty", async (t) => {
    const { s3, stacks, url, StackId } = await serveToolkit(t);
    assert.equal((await s3.getBucketLocation({ Bucket })).LocationConstraint, 'eu-west-1');
    const [rule] =
      (await s3.getBucketEncryption({ Bucket })).ServerSideEncryptionConfiguration?.Rules ?? [];
    assert.equal(rule?.ApplyServerSideEncryptionByDefault?.SSEAlgorithm, 'AES256');
    await s3.putObject({ Bucket, Key: 'a b.yml', Body: 'Resources: {A: {Type: AWS::SNS::Topic}}' });
    await stacks.createStack({ StackName: 'app', TemplateURL: `${url}/${Bucket}/a%20b.yml` });
    assert.equal(await waitForStack(stacks, 'app'), 'CREATE_COMPLETE');

    await stacks.deleteStack({ StackName: StackId });
    assert.equal(await waitForStack(stacks, StackId), 'DELETE_FAILED');
    await s3.deleteObjects({ Bucket, Delete: { Objects: [{ Key: 'a b.yml' }] } });
    await stacks.deleteStack({ StackName: StackId });
    assert.equal(await waitForStack(stacks, StackId), 'DELETE_COMPLETE');
    await assert.rejects(s3.putObject({ Bucket, Key: 'a', Body: 'a' }), { name: 'NoSuchBucket' });
  });

  it('keeps objects across restarts, outside the world, and never uses a key as a path', async (t) => {
    const parent = mkdtempSync(join(tmpdir(), 'overcast-objects-'));
    const stateDir = join(parent, 'state');
    const first = await serveBucket(t, { workspace: openWorkspace({ stateDir }) });
    const keys = ['../../../escaped', '/rooted', '__proto__', 'a?b#c+d é', 'x'.repeat(1024)];
    for (const Key of keys) await first.s3.putObject({ Bucket, Key, Body: `content of ${Key}` });
    await first.server.close();

    const { s3 } = await serveBucket(t, { workspace: openWorkspace({ stateDir }) });
    t.after(() => rmSync(parent, { recursive: true }));
    for (const key of keys) assert.equal(await download(s3, key), `content of ${key}`);
    assert.deepEqual(
      (await s3.listObjectsV2({ Bucket })).Contents?.map(({ Key }) => Key),
      keys,
    );
    await assert.rejects(download(s3, '../../world.json'), { name: 'NoSuchKey' });
    assert.deepEqual(readdirSync(parent), ['state']);
    assert.doesNotMatch(readFileSync(join(stateDir, 'world.json'), 'utf8'), /escaped/);
  });

  it('accepts streams and parts, verifies checksums, and returns ranges', async (t) => {
    const { s3 } = await serveBucket(t);
    const object = { Bucket, Key: 'a' };
    const Body = Readable.from([Buffer.from('one '), Buffer.from('two')]);
    const Metadata = { owner: 'me' };
    await s3.putObject({
      ...object,
      Body,
      ContentLength: 7,
      Metadata,
      ChecksumAlgorithm: 'SHA256',
    });
    assert.equal(await download(s3, 'a'), 'one two');
    assert.equal(await download(s3, 'a', 'bytes=4-'), 'two');
    const head = await s3.headObject(object);
    assert.deepEqual([head.ContentLength, head.Metadata], [7, Metadata]);
    await assert.rejects(s3.putObject({ ...object, Body: 'x', ContentMD5: 'AA==' }), {
      name: 'BadDigest',
    });

    const upload = { ...object, UploadId: (await s3.createMultipartUpload(object)).UploadId };
    const send = async (PartNumber: number) => {
      const { ETag } = await s3.uploadPart({ ...upload, PartNumber, Body: `part${PartNumber}` });
      return { PartNumber, ETag };
    };
    const [second, first] = [await send(2), await send(1)];
    const complete = (...Parts: (typeof first)[]) =>
      s3.completeMultipartUpload({ ...upload, MultipartUpload: { Parts } });
    await assert.rejects(complete(second, first), { name: 'InvalidPartOrder' });
    await assert.rejects(complete({ ...first, PartNumber: 2 }), { name: 'InvalidPart' });
    await complete(first, second);
    assert.equal(await download(s3, 'a'), 'part1part2');
    await assert.rejects(s3.abortMultipartUpload(upload), { name: 'NoSuchUpload' });
  });

  it('lists keys in pages, with common prefixes', async (t) => {
    const { s3 } = await serveBucket(t);
    for (const Key of ['p/c', 'p/a/1', 'p/a/2', 'p/b', 'q'])
      await s3.putObject({ Bucket, Key, Body: Key });
    const query = { Bucket, Prefix: 'p/', Delimiter: '/', MaxKeys: 2 };
    const first = await s3.listObjectsV2(query);
    assert.deepEqual(
      [first.CommonPrefixes, first.Contents?.[0]?.Key],
      [[{ Prefix: 'p/a/' }], 'p/b'],
    );
    await s3.deleteObject({ Bucket, Key: 'p/b' });
    const second = await s3.listObjectsV2({
      ...query,
      ContinuationToken: first.NextContinuationToken,
    });
    assert.deepEqual(
      [second.Contents?.map(({ Key }) => Key), second.IsTruncated],
      [['p/c'], false],
    );
  });
});
