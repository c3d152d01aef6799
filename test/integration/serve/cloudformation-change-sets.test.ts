import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { runChangeSet } from '../../../src/features/stacks/change-sets.ts';
import { runDeploy } from '../../../src/features/stacks/deploy.ts';
import { buildQueueTemplate, openCloudFormation } from '../../support/cloudformation-api.ts';

const StackName = 'app';
const toRequest = (ChangeSetName: string, delay: number) => ({
  StackName,
  ChangeSetName,
  TemplateBody: JSON.stringify(buildQueueTemplate(delay)),
});

describe('CloudFormation API: change sets', () => {
  test('a new stack is in review until its change set is executed', async (t) => {
    const { cfn, describe: describeStack, settle } = await openCloudFormation(t);
    await assert.rejects(cfn.createChangeSet(toRequest('one', 0)), {
      message: 'Stack [app] does not exist',
    });
    const request = { ...toRequest('one', 0), ChangeSetType: 'CREATE', ClientToken: 'a' } as const;
    const { Id, StackId } = await cfn.createChangeSet(request);
    assert.equal((await cfn.createChangeSet(request)).Id, Id);
    await assert.rejects(cfn.createChangeSet({ ...request, ClientToken: 'b' }), {
      name: 'AlreadyExistsException',
    });
    assert.equal((await describeStack(StackName)).StackStatus, 'REVIEW_IN_PROGRESS');
    const described = await cfn.describeChangeSet({ StackName, ChangeSetName: 'one' });
    assert.deepEqual(
      [described.Status, described.ExecutionStatus, described.Changes?.[0]?.ResourceChange?.Action],
      ['CREATE_COMPLETE', 'AVAILABLE', 'Add'],
    );
    await cfn.executeChangeSet({ ChangeSetName: Id });
    const stack = await settle(StackName);
    assert.deepEqual(
      [stack.StackStatus, stack.StackId, stack.ChangeSetId],
      ['CREATE_COMPLETE', StackId, Id],
    );
    assert.equal(
      (await cfn.describeChangeSet({ ChangeSetName: Id })).ExecutionStatus,
      'EXECUTE_COMPLETE',
    );
    await assert.rejects(cfn.executeChangeSet({ ChangeSetName: Id }), {
      name: 'InvalidChangeSetStatusException',
    });
  });

  test('a change set without changes fails, and the CLI cannot execute it either', async (t) => {
    const { cfn, create, server } = await openCloudFormation(t);
    await create(StackName, buildQueueTemplate(0));
    const { Id } = await cfn.createChangeSet(toRequest('same', 0));
    const { Status, StatusReason } = await cfn.describeChangeSet({ ChangeSetName: Id });
    assert.equal(Status, 'FAILED');
    assert.match(StatusReason ?? '', /^The submitted information didn't contain changes\./);
    await assert.rejects(
      cfn.executeChangeSet({ ChangeSetName: Id }),
      /current status of \[FAILED\]/,
    );
    const { result } = await runChangeSet(server.workspace, {
      stackName: StackName,
      changeSet: 'same',
    });
    assert.equal(result.verdict, 'invalid');
    await cfn.deleteChangeSet({ StackName, ChangeSetName: 'same' });
    await cfn.deleteChangeSet({ StackName, ChangeSetName: 'same' });
    await assert.rejects(cfn.describeChangeSet({ ChangeSetName: Id }), {
      name: 'ChangeSetNotFoundException',
    });
  });

  test('executing a change set of the CLI removes the others', async (t) => {
    const { cfn, create, server, settle } = await openCloudFormation(t);
    await create(StackName, buildQueueTemplate(0));
    const { Id } = await cfn.createChangeSet(toRequest('api', 1));
    const getValue = async (IncludePropertyValues: boolean) => {
      const { Changes } = await cfn.describeChangeSet({ ChangeSetName: Id, IncludePropertyValues });
      return Changes?.[0]?.ResourceChange?.Details?.[0]?.Target?.AfterValue;
    };
    assert.deepEqual([await getValue(true), await getValue(false)], ['1', undefined]);
    const templateBody = buildQueueTemplate(2);
    await runDeploy(server.workspace, {
      target: StackName,
      templateBody,
      execute: false,
      changeSet: 'cli',
    });
    const { Summaries = [] } = await cfn.listChangeSets({ StackName });
    assert.deepEqual(
      Summaries.map(({ ChangeSetName }) => ChangeSetName),
      ['api', 'cli'],
    );
    await cfn.executeChangeSet({ ChangeSetName: Summaries[1]?.ChangeSetId });
    assert.equal((await settle(StackName)).StackStatus, 'UPDATE_COMPLETE');
    assert.deepEqual((await cfn.listChangeSets({ StackName })).Summaries, []);
  });

  test('imports a retained resource', async (t) => {
    const { cfn, create, settle } = await openCloudFormation(t);
    const Properties = { BucketName: 'kept' };
    const template = {
      Resources: { Data: { Type: 'AWS::S3::Bucket', DeletionPolicy: 'Retain', Properties } },
    };
    const { StackId } = await create('old', template);
    await cfn.deleteStack({ StackName: StackId });
    await settle(StackId);
    const request = { StackName, ChangeSetName: 'import', TemplateBody: JSON.stringify(template) };
    const ResourcesToImport = [
      {
        ResourceType: 'AWS::S3::Bucket',
        LogicalResourceId: 'Data',
        ResourceIdentifier: Properties,
      },
    ];
    const { Id } = await cfn.createChangeSet({
      ...request,
      ChangeSetType: 'IMPORT',
      ResourcesToImport,
    });
    await cfn.executeChangeSet({ ChangeSetName: Id });
    assert.equal((await settle(StackName)).StackStatus, 'IMPORT_COMPLETE');
  });

  test('deleting a stack in review frees its name', async (t) => {
    const { cfn, create } = await openCloudFormation(t);
    const { StackId } = await cfn.createChangeSet({
      ...toRequest('one', 0),
      ChangeSetType: 'CREATE',
    });
    await cfn.deleteChangeSet({ StackName, ChangeSetName: 'one' });
    const again = await cfn.createChangeSet({
      ...toRequest('two', 0),
      StackName: StackId,
      ChangeSetType: 'CREATE',
    });
    assert.equal(again.StackId, StackId);
    await assert.rejects(create(StackName, buildQueueTemplate()), {
      name: 'AlreadyExistsException',
    });
    await cfn.deleteStack({ StackName: StackId });
    assert.equal((await create(StackName, buildQueueTemplate())).StackStatus, 'CREATE_COMPLETE');
  });
});
