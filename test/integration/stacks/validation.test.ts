import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { explainResponses } from '../../../src/features/explain/explain-responses.ts';
import { deploy, type ResultDocument } from '../../../src/index.ts';
import { openCloudFormation } from '../../support/cloudformation-api.ts';
import { createTempDir } from '../../support/command.ts';
import { explainFromAws } from '../../support/evidence-alone.ts';
import { isolateAwsEnvironment } from '../../support/stub-account.ts';

const INVALID = `Resources:
  Sound: { Type: AWS::SNS::Topic }
  Logs:
    Type: AWS::Logs::LogGroup
    DependsOn: Sound
    Properties:
      RetentionDays: 7
  Queue:
    Type: AWS::SQS::Queue
    Properties:
      DelaySeconds: soon
  Cluster:
    Type: AWS::ECS::Cluster
    Properties:
      ClusterNam: main
`;

function openFolder(t: TestContext) {
  const folder = createTempDir(t);
  const target = join(folder, 'app.yml');
  return async (text: string, options = {}) => {
    writeFileSync(target, text);
    return (await deploy({ target, stateDir: join(folder, 'state'), ...options })).result;
  };
}

const listErrors = ({ diagnosis }: ResultDocument) =>
  diagnosis.filter(({ severity }) => severity === 'error');

describe('a deployment that fails validation', () => {
  it('R40: provisions nothing and locates every error, even one of an exempt type', async (t) => {
    const result = await openFolder(t)(INVALID);
    const [stack] = result.stacks;
    assert.deepEqual(
      [result.verdict, stack?.status, stack?.resources, stack?.failure?.logicalId],
      ['failed', 'ROLLBACK_COMPLETE', [], 'Logs'],
    );
    assert.equal(stack?.onAws?.minutes.high, 1);
    assert.deepEqual(
      listErrors(result).map(({ where }) => where?.line),
      [7, 11, 15],
    );
  });

  it('R40: stays CREATE_FAILED without rollback, and can be updated', async (t) => {
    const run = openFolder(t);
    const failed = await run(INVALID, { disableRollback: true });
    const fixed = await run('Resources: { Sound: { Type: AWS::SNS::Topic } }', {
      disableRollback: true,
    });
    assert.deepEqual([failed.stacks[0]?.status, fixed.verdict], ['CREATE_FAILED', 'stable']);
  });

  it('R41: fails at the resource if the value is known only during the deployment', async (t) => {
    const { stacks } = await openFolder(t)(`Resources:
  Topic: { Type: AWS::SNS::Topic }
  Queue: { Type: AWS::SQS::Queue, Properties: { DelaySeconds: !GetAtt Topic.TopicName } }`);
    const events = stacks[0]?.events.map(({ logicalId, status }) => `${logicalId} ${status}`);
    assert(events?.includes('Topic CREATE_COMPLETE') && events.includes('Queue CREATE_FAILED'));
  });

  it('R42: names the stack that has the name, and does not mistake its own resource', async (t) => {
    const run = openFolder(t);
    const group = (days: number) =>
      `Resources:\n  Logs:\n    Type: AWS::Logs::LogGroup\n    Properties:\n      RetentionInDays: ${days}\n      LogGroupName: /app`;
    await run(group(7));
    assert.equal((await run(group(14))).verdict, 'stable');
    await run('Resources: { Sound: { Type: AWS::SNS::Topic } }', { stackName: 'updated' });
    for (const stackName of ['created', 'updated']) {
      const [finding] = listErrors(await run(group(7), { stackName }));
      assert.equal(finding?.where?.line, 6);
      assert.match(finding?.hint ?? '', /^Stack app already uses this name/);
    }
  });
});

describe('a stack on AWS that failed validation', () => {
  async function createFailedStack(t: TestContext) {
    const { cfn, server, settle } = await openCloudFormation(t);
    await settle((await cfn.createStack({ StackName: 'app', TemplateBody: INVALID })).StackId);
    return { cfn, server };
  }
  const explain = async (...responses: object[]) =>
    (await explainResponses({ responses: JSON.parse(JSON.stringify(responses)) }, {})).result;

  it('is explained from DescribeEvents with --from-aws', async (t) => {
    isolateAwsEnvironment(t, { AWS_REGION: 'us-east-1' });
    const { server } = await createFailedStack(t);
    const { result } = await explainFromAws({ stack: 'app', endpointUrl: server.url });
    assert.equal(result.stacks[0]?.failure?.reason, 'Unsupported property [RetentionDays]');
    assert.match(JSON.stringify(listErrors(result)), /RetentionDays.*DelaySeconds/);
  });

  it('is explained from evidence, which asks for DescribeEvents if it is missing', async (t) => {
    const { cfn } = await createFailedStack(t);
    const events = await cfn.describeStackEvents({ StackName: 'app' });
    const errors = await cfn.describeEvents({ StackName: 'app' });
    assert.match(listErrors(await explain(events))[0]?.hint ?? '', /describe-events/);
    for (const result of [await explain(events, errors), await explain(errors)]) {
      assert.equal(result.verdict, 'failed');
      const titles = listErrors(result).map(({ title }) => title);
      assert.match(titles.sort().join('\n'), /^Logs .*RetentionDays.*\nQueue .*DelaySeconds.*$/);
    }
  });

  it('is not blamed for the errors of an earlier operation, but for those of a later change set', async (t) => {
    const { cfn, create, update } = await openCloudFormation(t);
    const queue = (DelaySeconds: unknown) => ({
      Resources: { Queue: { Type: 'AWS::SQS::Queue', Properties: { DelaySeconds } } },
    });
    await create('app', queue(1));
    await update('app', queue('soon'));
    await update('app', queue(2));
    const events = await cfn.describeStackEvents({ StackName: 'app' });
    const earlier = await cfn.describeEvents({ StackName: 'app' });
    assert.deepEqual(listErrors(await explain(events, earlier)), []);
    const OperationEvents = earlier.OperationEvents?.map((event) => ({
      ...event,
      OperationId: 'change-set',
      Timestamp: new Date(Date.now() + 60_000),
    }));
    const [stack] = (await explain(events, { OperationEvents })).stacks;
    assert.deepEqual([stack?.status, stack?.failure?.logicalId], ['UPDATE_COMPLETE', 'Queue']);
  });
});
