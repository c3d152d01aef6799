import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import type { ResultDocument } from '../../../src/index.ts';
import { renderResult } from '../../../src/output/render/index.ts';
import { createTempDir } from '../../support/command.ts';
import { explainEvidence, explainFromAws } from '../../support/evidence-alone.ts';
import {
  createStoppedTask,
  startStubAccount,
  toServiceArn,
  toStackId,
} from '../../support/stub-account.ts';
import { startRouter } from '../../terraform/router.ts';

const NO_ANSWER = 'CloudFormation did not receive a response from your Custom Resource.';
const TEMPLATE = `Resources:
  Role: {Type: AWS::IAM::Role, Properties: {AssumeRolePolicyDocument: {}}}
  Handler: {Type: AWS::Lambda::Function, Properties: {Role: !GetAtt Role.Arn, Code: {ZipFile: x}}}
  Provider:
    Type: AWS::Lambda::Function
    Properties: {Role: !GetAtt Role.Arn, Code: {ZipFile: x}, Environment: {Variables: {NEXT: !GetAtt Handler.Arn}}}
  Seed: {Type: Custom::Seed, Properties: {ServiceToken: !GetAtt Provider.Arn}}
`;
const toSession = (path: string) => ({ arn: `arn:aws:sts::111122223333:assumed-role/${path}` });
const DEPLOYER = {
  ...toSession('deploy/AWSCloudFormation'),
  invokedBy: 'cloudformation.amazonaws.com',
};
const listCalls = ({ diagnosis }: ResultDocument) =>
  diagnosis.flatMap(({ logicalId, evidence }) =>
    evidence.flatMap(
      ({ text }) =>
        /CloudTrail: (\S+)/
          .exec(text)
          ?.slice(1)
          .map((call) => `${logicalId} ${call}`) ?? [],
    ),
  );

/** Serves a stack whose custom resource failed after 100 seconds, and a CloudTrail event history. */
async function open(t: TestContext, reason = NO_ANSWER) {
  const { state, request } = await startStubAccount(t);
  const start = Number(createStoppedTask(0, 0)['createdAt']);
  const failure = { Timestamp: start + 100, ResourceStatusReason: reason };
  const custom = { ResourceType: 'Custom::Seed' };
  const lambda = { ResourceType: 'AWS::Lambda::Function' };
  state.stacks.web = {
    template: TEMPLATE,
    events: [
      ['web', 'CREATE_IN_PROGRESS'],
      ['Role', 'CREATE_COMPLETE', 'web-Role-1', { ResourceType: 'AWS::IAM::Role' }],
      ['Handler', 'CREATE_COMPLETE', 'web-Handler-1', lambda],
      ['Provider', 'CREATE_COMPLETE', 'web-Provider-1', lambda],
      ['Seed', 'CREATE_IN_PROGRESS', '', custom],
      ['Seed', 'CREATE_FAILED', 'seed', { ...custom, ...failure }],
    ],
  };
  const trail = { records: [] as object[], lookups: 0, reply: (): object | undefined => undefined };
  const toOutput = () => ({
    Events: trail.records.map((record) => ({ CloudTrailEvent: JSON.stringify(record) })),
  });
  const router = await startRouter(async (call) => {
    if (!call.action.endsWith(':LookupEvents')) return call.forward(request.endpointUrl);
    trail.lookups += 1;
    const body = trail.reply() ?? toOutput();
    const headers = { 'content-type': 'application/x-amz-json-1.1' };
    return { status: '__type' in body ? 400 : 200, headers, body: JSON.stringify(body) };
  });
  t.after(() => router.close());
  const record = (action: string, others: object = {}, second = 20) => {
    const [service, eventName] = action.split(':');
    trail.records.push({
      eventTime: new Date((start + second) * 1000).toISOString(),
      eventSource: `${service}.amazonaws.com`,
      eventName,
      errorCode: 'AccessDenied',
      userIdentity: toSession('web-Role-1/web-Handler-1'),
      ...others,
    });
  };
  const explain = async (options: object = {}) =>
    (await explainFromAws({ ...request, endpointUrl: router.url, ...options })).result;
  return { state, trail, record, explain, failure, toOutput };
}

describe('explain with CloudTrail', () => {
  it('ties the denied call of a handler to its custom resource, as a correlation', async (t) => {
    const { record, explain } = await open(t);
    record('kms:CreateGrant');
    record('kms:CreateGrant', {}, 30);
    const result = await explain();
    assert.deepEqual([result.verdict, listCalls(result)], ['failed', ['Seed kms:CreateGrant']]);
    const text = renderResult(result, { color: 0, verbose: false, width: undefined });
    assert.match(text, /kms:CreateGrant by role web-Role-1 failed with AccessDenied/);
    assert.match(result.assumptions.join(), /is a correlation.*can take 15 minutes/);
  });

  it('ignores other principals, other times, routine errors and calls that succeeded later', async (t) => {
    const { record, explain } = await open(t);
    record('kms:Sign', { userIdentity: toSession('admin/console') });
    record('kms:Verify', { userIdentity: toSession('web-Role-1/web-Handler-10') });
    record('ecs:CreateService', {
      userIdentity: DEPLOYER,
      requestParameters: { serviceName: 'seed' },
    });
    record('kms:Encrypt', {}, -60);
    record('kms:Decrypt', {}, 130);
    record('s3:GetBucketPolicy', { errorCode: 'NoSuchBucketPolicy' });
    record('ssm:PutParameter', { errorCode: 'ThrottlingException' });
    record('logs:CreateLogGroup', { errorCode: 'ResourceAlreadyExistsException' });
    record('kms:CreateGrant');
    record('kms:CreateGrant', { errorCode: undefined }, 25);
    const result = await explain();
    assert.deepEqual(listCalls(result), []);
    assert.match(result.assumptions.join(), /No failed call .* matches Seed/);
  });

  it('ties the calls of CloudFormation to a service only if they name it in its cluster', async (t) => {
    const { state, trail, record, explain, failure } = await open(t, 'Internal Failure');
    state.stacks.web = {
      events: [
        ['web', 'UPDATE_IN_PROGRESS'],
        ['Service', 'UPDATE_IN_PROGRESS'],
        ['Service', 'UPDATE_FAILED', toServiceArn('api'), failure],
      ],
    };
    const recordFor = (
      action: string,
      requestParameters: object,
      userIdentity: object = DEPLOYER,
    ) => record(action, { userIdentity, requestParameters });
    recordFor('ecs:UpdateService', { cluster: 'shop', service: 'api' });
    recordFor('ecs:DeleteService', { cluster: 'blog', service: 'api' });
    recordFor('ecs:TagResource', { resourceArn: toServiceArn('api-2') });
    recordFor(
      'ecs:UntagResource',
      { resourceArn: toServiceArn('api') },
      toSession('admin/console'),
    );
    assert.deepEqual(
      [listCalls(await explain()), trail.lookups],
      [[], 0],
      'the tasks name the cause',
    );
    state.tasks = [];
    assert.deepEqual(listCalls(await explain()), ['Service ecs:UpdateService']);
  });

  it('makes no lookup if the event names the cause', async (t) => {
    const { trail, explain } = await open(t, 'The role is not authorized to perform: kms:Sign');
    assert.doesNotMatch(JSON.stringify(await explain()), /CloudTrail/);
    assert.equal(trail.lookups, 0);
  });

  it('does not explain a failure with the calls of its rollback', async (t) => {
    const { state, record, explain, failure } = await open(t, 'The table already exists');
    const at = (second: number) => ({
      ResourceType: 'Custom::Seed',
      Timestamp: failure.Timestamp + second,
    });
    state.stacks.web.events.push(
      ['Seed', 'DELETE_IN_PROGRESS', 'seed', at(10)],
      ['Seed', 'DELETE_FAILED', 'seed', { ...at(30), ResourceStatusReason: NO_ANSWER }],
    );
    record('kms:RetireGrant', {}, 120);
    assert.deepEqual(listCalls(await explain()), []);
  });

  it('finds the function of an overdue custom resource in its event', async (t) => {
    const { state, record, explain, failure } = await open(t);
    const ServiceToken = 'arn:aws:lambda:eu-west-1:111122223333:function:shared:live';
    const ResourceProperties = JSON.stringify({ ServiceToken });
    const custom = { ResourceType: 'Custom::Seed', ResourceProperties };
    const Timestamp = failure.Timestamp - 900;
    state.stacks.web.events = [
      ['web', 'CREATE_IN_PROGRESS', toStackId('web'), { Timestamp }],
      ['Seed', 'CREATE_IN_PROGRESS', '', { ...custom, Timestamp: Timestamp + 1 }],
    ];
    record('kms:CreateGrant', { userIdentity: toSession('other/shared') });
    const result = await explain();
    assert.deepEqual(listCalls(result), ['Seed kms:CreateGrant']);
    assert.equal(result.verdict, 'undetermined');
  });

  it('notes a denied lookup, and outlasts a throttled one and an empty page', async (t) => {
    const { trail, record, explain } = await open(t);
    record('kms:CreateGrant');
    const replies = [{ __type: 'ThrottlingException' }, { Events: [], NextToken: 'more' }];
    trail.reply = () => replies.shift();
    assert.deepEqual(listCalls(await explain()), ['Seed kms:CreateGrant']);
    trail.reply = () => ({ __type: 'AccessDeniedException', message: 'No' });
    const { verdict, assumptions } = await explain();
    assert.equal(verdict, 'failed');
    assert.match(assumptions.join(), /cloudtrail:LookupEvents was denied.*optional/);
  });

  it('stops after ten pages of a period, and says so', async (t) => {
    const { trail, explain } = await open(t);
    trail.reply = () => ({ Events: [], NextToken: `page-${trail.lookups}` });
    assert.match((await explain()).assumptions.join(), /a failed call may be missing/);
    assert.equal(trail.lookups, 10);
  });

  it('saves only matching calls without secrets, and reads them and lookup-events output', async (t) => {
    const { record, explain, toOutput } = await open(t);
    record('rds:ModifyDBCluster', {
      errorCode: 'InvalidParameterValue',
      errorMessage: 'Invalid password swordfish for orders-database',
      requestParameters: {
        dBClusterIdentifier: 'orders-database',
        masterUserPassword: 'swordfish',
        note: 'unsaved',
      },
      userIdentity: { ...toSession('web-Role-1/web-Provider-1'), accessKeyId: 'unsaved' },
    });
    record('kms:Sign', { userIdentity: toSession('admin/unsaved') });
    const save = createTempDir(t);
    const result = await explain({ save });
    assert.match(JSON.stringify(result.diagnosis), /password \*{4} for orders-database/);
    const files = readdirSync(save).map((name) => join(save, name));
    assert.doesNotMatch(
      files.map((file) => readFileSync(file, 'utf8')).join(),
      /swordfish|unsaved/,
    );
    const { result: replayed } = await explainEvidence({ evidence: [save] });
    assert.deepEqual({ ...replayed, wallSeconds: 0 }, { ...result, wallSeconds: 0 });
    const output = join(createTempDir(t), 'trail.json');
    writeFileSync(output, JSON.stringify({ ...toOutput(), NextToken: 'more' }));
    const evidence = [...files.filter((file) => !file.includes('CloudTrail')), output];
    assert.deepEqual((await explainEvidence({ evidence })).result.diagnosis, result.diagnosis);
    const { result: alone } = await explainEvidence({ evidence: [output] });
    assert.deepEqual([alone.verdict, listCalls(alone)], ['undetermined', []]);
    assert.match(alone.assumptions.join(), /tied to a resource through the stack events/);
  });
});
