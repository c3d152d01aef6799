import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { paginateDescribeStackEvents } from '@aws-sdk/client-cloudformation';
import { runTransaction } from '../../../src/deploy/workspace/transaction.ts';
import { createWorkspace } from '../../../src/deploy/workspace/workspace.ts';
import { runDeploy } from '../../../src/features/stacks/deploy.ts';
import { buildQueueTemplate, openCloudFormation } from '../../support/cloudformation-api.ts';

const QUEUE = buildQueueTemplate();
const StackName = 'app';
const toBody = (template: object) => ({ StackName, TemplateBody: JSON.stringify(template) });
/** The queue is updated before the invalid task definition fails. */
const BROKEN = {
  Resources: {
    ...buildQueueTemplate(5).Resources,
    Invalid: {
      Type: 'AWS::ECS::TaskDefinition',
      DependsOn: 'Queue',
      Properties: { ContainerDefinitions: [] },
    },
  },
};

describe('CloudFormation API: stacks', () => {
  test('creates, updates and deletes a stack, with wall-clock times', async (t) => {
    const startedAtMs = Date.now();
    const { cfn, create, update, settle } = await openCloudFormation(t);
    const Tags = [{ Key: 'team', Value: 'web' }];
    const created = await create(StackName, QUEUE, { Tags, ClientRequestToken: 'first' });
    assert.equal(created.StackStatus, 'CREATE_COMPLETE');
    const createdAtMs = Number(created.CreationTime);
    assert.ok(startedAtMs <= createdAtMs && createdAtMs <= Date.now());
    const retry = await cfn.createStack({ ...toBody(QUEUE), ClientRequestToken: 'first' });
    assert.equal(retry.StackId, created.StackId);
    await assert.rejects(cfn.createStack(toBody(QUEUE)), { name: 'AlreadyExistsException' });
    await assert.rejects(cfn.deleteStack({ StackName, ClientRequestToken: 'first' }), {
      name: 'TokenAlreadyExistsException',
    });
    await assert.rejects(update(StackName, QUEUE), { message: 'No updates are to be performed.' });

    const updated = await update(StackName, buildQueueTemplate(5));
    assert.deepEqual([updated.StackStatus, updated.Tags], ['UPDATE_COMPLETE', Tags]);
    assert.deepEqual((await update(StackName, QUEUE, { Tags: [] })).Tags, []);
    const { StackResourceDetail: queue } = await cfn.describeStackResource({
      StackName,
      LogicalResourceId: 'Queue',
    });
    const owned = await cfn.describeStackResources({
      PhysicalResourceId: queue?.PhysicalResourceId,
    });
    assert.equal(owned.StackResources?.[0]?.StackId, created.StackId);

    await cfn.deleteStack({ StackName });
    assert.equal((await settle(created.StackId)).StackStatus, 'DELETE_COMPLETE');
    await assert.rejects(cfn.describeStacks({ StackName }), {
      name: 'ValidationError',
      message: 'Stack with id app does not exist',
    });
    await cfn.deleteStack({ StackName });
    assert.deepEqual((await cfn.describeStacks({})).Stacks, []);
    const listed = await cfn.listStacks({ StackStatusFilter: ['DELETE_COMPLETE'] });
    assert.equal(listed.StackSummaries?.length, 1);
    const { StackEvents = [] } = await cfn.describeStackEvents({ StackName: created.StackId });
    assert.equal(StackEvents[0]?.ResourceStatus, 'DELETE_COMPLETE');
    assert.equal(StackEvents.at(-1)?.ClientRequestToken, 'first');
  });

  test('pages events from the newest, even while more arrive', async (t) => {
    const { cfn, create, update } = await openCloudFormation(t);
    const topics = Array.from({ length: 40 }, (_, n) => [`T${n}`, { Type: 'AWS::SNS::Topic' }]);
    const Resources = Object.fromEntries(topics);
    await create(StackName, { Resources });
    const pages = [];
    for await (const page of paginateDescribeStackEvents({ client: cfn }, { StackName })) {
      pages.push(page.StackEvents ?? []);
      if (pages.length === 1)
        await update(StackName, { Resources: { ...Resources, ...QUEUE.Resources } });
    }
    const events = pages.flat();
    assert.equal(pages.length, 2);
    assert.equal(new Set(events.map(({ Timestamp }) => Number(Timestamp))).size, events.length);
    assert.equal(new Set(events.map(({ EventId }) => EventId)).size, events.length);
    assert.equal(events.filter((event) => event.ResourceStatus === 'CREATE_COMPLETE').length, 41);
  });

  test('keeps only the values that UsePreviousValue names, and never stores a secret', async (t) => {
    const { cfn, create, settle, server } = await openCloudFormation(t);
    const Parameters = {
      Delay: { Type: 'Number', Default: 1 },
      Label: { Type: 'String', Default: 'a' },
      Password: { Type: 'String', NoEcho: true, Default: 'default-secret' },
    };
    const Outputs = { Password: { Value: { Ref: 'Password' } } };
    const values = { Delay: '2', Label: 'b', Password: 'given-secret' };
    await create(StackName, buildQueueTemplate({ Ref: 'Delay' }, { Parameters, Outputs }), {
      Parameters: Object.entries(values).map(([ParameterKey, ParameterValue]) => ({
        ParameterKey,
        ParameterValue,
      })),
    });
    const keep = (ParameterKey: string) =>
      cfn.updateStack({
        StackName,
        UsePreviousTemplate: true,
        Parameters: [{ ParameterKey, UsePreviousValue: true }],
      });
    await assert.rejects(keep('Other'), /parameter key not in the previous template/);
    await keep('Label');
    const stack = await settle(StackName);
    assert.deepEqual(
      stack.Parameters?.map(({ ParameterValue }) => ParameterValue),
      ['1', 'b', '****'],
    );
    assert.equal(stack.Outputs?.[0]?.OutputValue, '****');
    const state = server.workspace.store.readWorld('simulation');
    assert.doesNotMatch(JSON.stringify(state), /(default|given)-secret/);
  });

  test('requires capabilities, and names what it does not simulate', async (t) => {
    const { cfn, create } = await openCloudFormation(t);
    const template = { Resources: { User: { Type: 'AWS::IAM::User' } } };
    await assert.rejects(create(StackName, template), {
      name: 'InsufficientCapabilitiesException',
      message: 'Requires capabilities : [CAPABILITY_IAM]',
    });
    await assert.rejects(
      create(StackName, QUEUE, {
        RollbackConfiguration: {
          RollbackTriggers: [
            {
              Arn: 'arn:aws:cloudwatch:us-east-1:123456789012:alarm:a',
              Type: 'AWS::CloudWatch::Alarm',
            },
          ],
        },
      }),
      /does not simulate RollbackTriggers/,
    );
    assert.deepEqual((await cfn.validateTemplate(toBody(template))).Capabilities, [
      'CAPABILITY_IAM',
    ]);
    await assert.rejects(
      cfn.validateTemplate(toBody(buildQueueTemplate({ Ref: 'Missing' }))),
      /Unresolved resource dependencies \[Missing\]/,
    );
    const stack = await create(StackName, template, { Capabilities: ['CAPABILITY_NAMED_IAM'] });
    assert.deepEqual(stack.Capabilities, ['CAPABILITY_NAMED_IAM']);
  });

  test('follows OnFailure and DisableRollback, and rolls back on request', async (t) => {
    const { cfn, create, update, settle } = await openCloudFormation(t);
    assert.equal(
      (await create('gone', BROKEN, { OnFailure: 'DELETE' })).StackStatus,
      'DELETE_COMPLETE',
    );
    assert.equal((await create('undone', BROKEN)).StackStatus, 'ROLLBACK_COMPLETE');
    await assert.rejects(
      update('undone', QUEUE),
      /is in ROLLBACK_COMPLETE state and can not be updated/,
    );
    const failures = await cfn.describeEvents({
      StackName: 'undone',
      Filters: { FailedEvents: true },
    });
    assert.deepEqual(
      failures.OperationEvents?.map((event) => event.LogicalResourceId),
      ['Invalid'],
    );

    await create(StackName, QUEUE);
    assert.equal(
      (await update(StackName, BROKEN, { DisableRollback: true })).StackStatus,
      'UPDATE_FAILED',
    );
    await assert.rejects(
      cfn.continueUpdateRollback({ StackName }),
      /cannot be called from current stack status/,
    );
    await cfn.rollbackStack({ StackName });
    assert.equal((await settle(StackName)).StackStatus, 'UPDATE_ROLLBACK_COMPLETE');
    assert.equal((await cfn.getTemplate({ StackName })).TemplateBody, JSON.stringify(QUEUE));
  });

  test('cancels an update, and deletes a stack that is being created', async (t) => {
    const scenario = { world: { create_times: { Slow: '30m' } } };
    const { cfn, server, settle } = await openCloudFormation(t, { scenario, speed: 100 });
    await runDeploy(server.workspace, { target: StackName, templateBody: QUEUE, predict: false });
    const slow = { Resources: { ...QUEUE.Resources, Slow: { Type: 'AWS::SNS::Topic' } } };
    await assert.rejects(
      cfn.cancelUpdateStack({ StackName }),
      /CancelUpdateStack cannot be called/,
    );
    await cfn.updateStack(toBody(slow));
    await assert.rejects(cfn.updateStack(toBody(QUEUE)), /is in UPDATE_IN_PROGRESS state/);
    await assert.rejects(
      cfn.deleteStack({ StackName }),
      /cannot be deleted while in status UPDATE_IN_PROGRESS/,
    );
    await cfn.cancelUpdateStack({ StackName });
    assert.equal((await settle(StackName)).StackStatus, 'UPDATE_ROLLBACK_COMPLETE');
    const { StackId } = await cfn.createStack({ ...toBody(slow), StackName: 'other' });
    await cfn.deleteStack({ StackName: StackId });
    assert.equal((await settle(StackId)).StackStatus, 'DELETE_COMPLETE');
  });

  test('continues a failed rollback, skipping the resource that cannot be restored', async (t) => {
    const scenario = { world: { functions: { Setup: { responds: { Update: 'failed' } } } } };
    const { cfn, create, update, settle } = await openCloudFormation(t, { scenario });
    const build = (Version: number) => ({
      Resources: {
        Setup: { Type: 'AWS::SNS::Topic' },
        Custom: { Type: 'Custom::Setup', Properties: { ServiceToken: { Ref: 'Setup' }, Version } },
      },
    });
    await create(StackName, build(1));
    assert.equal((await update(StackName, build(2))).StackStatus, 'UPDATE_ROLLBACK_FAILED');
    const skip = (id: string) => cfn.continueUpdateRollback({ StackName, ResourcesToSkip: [id] });
    await assert.rejects(skip('Setup'), /not in the UPDATE_FAILED state/);
    await skip('Custom');
    assert.equal((await settle(StackName)).StackStatus, 'UPDATE_ROLLBACK_COMPLETE');
  });

  test('retains a resource that failed to delete', async (t) => {
    const { cfn, create, settle } = await openCloudFormation(t, {
      scenario: { world: { not_empty: ['Data'] } },
    });
    const { StackId } = await create(StackName, {
      Resources: { Data: { Type: 'AWS::S3::Bucket' } },
    });
    const retain = () => cfn.deleteStack({ StackName, RetainResources: ['Data'] });
    await assert.rejects(retain(), /only allowed for stacks in DELETE_FAILED state/);
    await cfn.deleteStack({ StackName });
    assert.equal((await settle(StackId)).StackStatus, 'DELETE_FAILED');
    await retain();
    assert.equal((await settle(StackId)).StackStatus, 'DELETE_COMPLETE');
  });

  test('applies termination protection and the stack policy', async (t) => {
    const { cfn, create, update, listReasons } = await openCloudFormation(t);
    await create(StackName, QUEUE, { EnableTerminationProtection: true });
    await assert.rejects(cfn.deleteStack({ StackName }), /while TerminationProtection is enabled/);
    await assert.rejects(
      cfn.setStackPolicy({ StackName, StackPolicyBody: '{' }),
      /Invalid stack policy/,
    );
    const Statement = [{ Effect: 'Deny', Principal: '*', Action: 'Update:*', Resource: '*' }];
    const StackPolicyBody = JSON.stringify({ Statement });
    await cfn.setStackPolicy({ StackName, StackPolicyBody });
    assert.equal((await cfn.getStackPolicy({ StackName })).StackPolicyBody, StackPolicyBody);
    await update(StackName, buildQueueTemplate(5));
    assert.match(await listReasons(StackName), /Action denied by stack policy/);
    await cfn.updateTerminationProtection({ StackName, EnableTerminationProtection: false });
    await cfn.deleteStack({ StackName });
  });

  test('a deployment without changes saves the template of a stack from an earlier release', async (t) => {
    const workspace = createWorkspace();
    const deploy = () =>
      runDeploy(workspace, { target: StackName, templateBody: QUEUE, predict: false });
    await deploy();
    await runTransaction(workspace, { lockTimeoutMs: 0 }, 'test', async (tx) => {
      const { world, commit } = tx.session('simulation');
      for (const { model } of Object.values(world.engine.stacks))
        Reflect.deleteProperty(model, 'body');
      commit();
    });
    const { cfn } = await openCloudFormation(t, { workspace });
    await assert.rejects(cfn.getTemplate({ StackName }), /without saving its template/);
    await deploy();
    assert.deepEqual(JSON.parse((await cfn.getTemplate({ StackName })).TemplateBody ?? ''), QUEUE);
  });

  test('serves the template and exports of a stack that the CLI deployed', async (t) => {
    const { cfn, create, server } = await openCloudFormation(t);
    const templateBody = `# A comment
Transform: AWS::LanguageExtensions
Parameters: { Delay: { Type: Number, Default: 3, Description: Seconds } }
Resources:
  Fn::ForEach::Topics: [Id, [A, B], { 'Topic\${Id}': { Type: AWS::SNS::Topic } }]
Outputs: { Delay: { Value: !Ref Delay, Export: { Name: delay } } }
`;
    await runDeploy(server.workspace, { target: 'base', templateBody, predict: false });
    const base = { StackName: 'base' };
    assert.equal(
      (await cfn.getTemplate({ ...base, TemplateStage: 'Original' })).TemplateBody,
      templateBody,
    );
    assert.match((await cfn.getTemplate(base)).TemplateBody ?? '', /"TopicB"/);
    assert.equal((await cfn.getTemplateSummary(base)).Parameters?.[0]?.Description, 'Seconds');
    assert.equal((await cfn.listExports({})).Exports?.[0]?.Value, '3');
    await assert.rejects(cfn.listImports({ ExportName: 'delay' }), /is not imported by any stack/);
    await create(StackName, buildQueueTemplate({ 'Fn::ImportValue': 'delay' }));
    assert.deepEqual((await cfn.listImports({ ExportName: 'delay' })).Imports, [StackName]);
  });
});
