import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { CloudFormation } from '@aws-sdk/client-cloudformation';
import { ECS } from '@aws-sdk/client-ecs';
import { IAM } from '@aws-sdk/client-iam';
import { S3 } from '@aws-sdk/client-s3';
import { SecretsManager } from '@aws-sdk/client-secrets-manager';
import { ApiError, getPage } from '../../../../../src/features/serve/protocol/index.ts';
import { serveHandlers } from './support.ts';

/** Returns what a client reports of a failed request. */
async function getFailure(request: Promise<unknown>) {
  const error = await request.then(
    () => assert.fail('the request succeeded'),
    (cause) => cause,
  );
  const { httpStatusCode: status, attempts } = error.$metadata;
  return `${status} ${error.name} after ${attempts}: ${error.message}`;
}

describe('wire protocols', () => {
  it('answers Query requests, and keeps text as text', async (t) => {
    const { config } = await serveHandlers(t, {
      cloudformation: {
        DescribeStacks: ({ StackName = '' }, { region = '' }) => ({
          Stacks: [
            { StackName, Description: `${region}\u001b`, CreationTime: 1.5, Tags: [], Extra: 1 },
          ],
        }),
        DeleteStack: () => ({}),
      },
    });
    const client = new CloudFormation(config);
    const StackName = '<a> & "é😀"\n';
    assert.deepEqual((await client.describeStacks({ StackName })).Stacks, [
      { StackName, Description: 'eu-west-1\uFFFD', CreationTime: new Date(1500), Tags: [] },
    ]);
    assert.equal((await client.deleteStack({ StackName })).$metadata.httpStatusCode, 200);
  });

  it('answers JSON requests with the types of the schema', async (t) => {
    const { config } = await serveHandlers(t, {
      ecs: {
        DescribeServices: ({ services = [] }) => ({
          services: [
            { serviceName: String(services), createdAt: 2.25, desiredCount: '2', tags: null },
          ],
        }),
      },
    });
    assert.deepEqual((await new ECS(config).describeServices({ services: ['web'] })).services, [
      { serviceName: 'web', createdAt: new Date(2250), desiredCount: 2 },
    ]);
  });

  it('uses the code and status of a modeled error', async (t) => {
    const fail = (code: string) => () => Promise.reject(new ApiError(code, 'a <b>'));
    const { config } = await serveHandlers(t, {
      cloudformation: { DescribeChangeSet: fail('ChangeSetNotFoundException') },
      ecs: { ListTasks: fail('ClusterNotFoundException') },
      s3: { GetObject: fail('NoSuchKey') },
    });
    assert.deepEqual(
      [
        await getFailure(new CloudFormation(config).describeChangeSet({ ChangeSetName: 'a' })),
        await getFailure(new ECS(config).listTasks({})),
        await getFailure(new S3(config).getObject({ Bucket: 'bucket', Key: 'a' })),
      ],
      [
        '404 ChangeSetNotFoundException after 1: a <b>',
        '400 ClusterNotFoundException after 1: a <b>',
        '404 NoSuchKey after 1: a <b>',
      ],
    );
  });

  it('rejects missing members and wrong types', async (t) => {
    const { config } = await serveHandlers(t, {
      cloudformation: { CreateStack: () => ({}) },
      ecs: { DescribeServices: () => ({}) },
    });
    const stacks = new CloudFormation(config);
    assert.match(
      await getFailure(stacks.createStack({ StackName: undefined })),
      /^400 ValidationError .*'stackName'.* not be null$/,
    );
    assert.match(
      await getFailure(stacks.createStack({ StackName: 'a', TimeoutInMinutes: Number.NaN })),
      /'timeoutInMinutes'.* be a number$/,
    );
    assert.match(
      await getFailure(new ECS(config).describeServices(JSON.parse('{"services":[1]}'))),
      /^400 ValidationException .*'services.1'.* be a string$/,
    );
  });

  it('names an unsupported operation in an error that clients do not retry', async (t) => {
    const { config } = await serveHandlers(t, { s3: { PutObject: () => ({}) } });
    const object = { Bucket: 'bucket', Key: 'a' };
    const requests = {
      'cloudformation:ListStackSets': () => new CloudFormation(config).listStackSets({}),
      'ecs:ListClusters': () => new ECS(config).listClusters({}),
      'iam:ListRoles': () => new IAM(config).listRoles({}),
      'secretsmanager:ListSecrets': () => new SecretsManager(config).listSecrets({}),
      's3:PutObjectAcl': () => new S3(config).putObjectAcl(object),
      's3:CopyObject': () => new S3(config).copyObject({ ...object, CopySource: 'bucket/b' }),
      's3:ListBuckets': () => new S3(config).listBuckets({}),
    };
    for (const [name, send] of Object.entries(requests)) {
      assert.match(await getFailure(send()), new RegExp(`after 1: .* operation ${name}\\. `));
    }
  });

  it('reports an unexpected exception and keeps serving', async (t) => {
    const bug = new TypeError('private detail');
    const { config, errors } = await serveHandlers(t, {
      ecs: { ListTasks: () => Promise.reject(bug), ListClusters: () => ({ clusterArns: [] }) },
    });
    const client = new ECS({ ...config, maxAttempts: 1 });
    assert.match(await getFailure(client.listTasks({})), /^500 InternalFailure (?!.*private)/);
    assert.deepEqual(errors, [bug]);
    assert.deepEqual((await client.listClusters({})).clusterArns, []);
  });
});

describe('getPage', () => {
  it('continues at the same item after others are added', () => {
    const request = { size: 2, getKey: (item: string) => item };
    const first = getPage(['c', 'b', 'a'], { ...request, token: undefined });
    assert.deepEqual(first.items, ['c', 'b']);
    assert.deepEqual(getPage(['d', 'c', 'b', 'a'], { ...request, token: first.nextToken }), {
      items: ['a'],
      nextToken: undefined,
    });
  });

  it('rejects a token that it did not create', () => {
    assert.throws(() => getPage([], { size: 1, token: '2', errorCode: 'Bad' }), { code: 'Bad' });
  });
});
