/** Stack operations on SSM parameters. Titles cite aws/aws-emulator-evaluation-suite. */
import assert from 'node:assert/strict';
import { toResource } from '../../support/resource-rejections.ts';
import { assertMembers } from '../../support/service-account.ts';
import {
  assertIncludes,
  buildParameter,
  buildWait,
  HANDLE,
  MINIMAL,
  type SteppedStacks,
  toBody,
  verify,
} from '../../support/stepped-stacks.ts';

const SSM = 'cloudformation__ssm';
const RETAIN = { DeletionPolicy: 'Retain' };
const CREATE = { ChangeSetType: 'CREATE' };
const ADOPT = { ...CREATE, ImportExistingResources: true };
/** Fails after `Item` exists, because it has the same name. */
const CLASH = { Clash: buildParameter({ Ref: 'Item' }) };

const only = (name: string, value: unknown = 'one', attributes = {}, others = {}) => ({
  Resources: { Item: buildParameter(name, value, attributes), ...others },
});
const toImport = (Name: string) => ({
  ChangeSetType: 'IMPORT',
  ResourcesToImport: [
    {
      ResourceType: 'AWS::SSM::Parameter',
      LogicalResourceId: 'Item',
      ResourceIdentifier: { Name },
    },
  ],
});
const execute = (cfn: SteppedStacks, more = {}) =>
  cfn.run('ExecuteChangeSet', { ChangeSetName: 'next', ...more });

/** Leaves the parameter `/free` in the account, without an owner. */
async function abandonParameter(cfn: SteppedStacks) {
  await cfn.create(only('/free', 'outside', RETAIN), { StackName: 'former' });
  await cfn.run('DeleteStack', { StackName: 'former' });
}

for (const [source, name, toRequest] of [
  ['change_set_import_of_nonexistent_identifier_fails', '/absent', toImport],
  ['change_set_import_of_resource_managed_by_another_stack_fails', '/owned', toImport],
  ['change_set_import_existing_resources_name_owned_by_another_stack_fails', '/owned', () => ADOPT],
] as const) {
  verify(`a change set that imports ${name} fails`, `${SSM}/${source}`, async (cfn) => {
    const { StackId } = await cfn.create(only('/owned'), { StackName: 'owner' });
    const request = { ...toRequest(name), ChangeSetName: 'bad' };
    assertMembers(await cfn.plan(only(name, 'two', RETAIN), request), {
      Status: 'FAILED',
      ExecutionStatus: 'UNAVAILABLE',
      StatusReason:
        name === '/owned'
          ? `/owned already exists in stack ${StackId}`
          : "Resource of type 'AWS::SSM::Parameter' with identifier '/absent' was not found.",
    });
    assert.equal((await cfn.describe()).StackStatus, 'REVIEW_IN_PROGRESS');
    assert.equal(await cfn.readParameter('/owned'), 'one');
    await abandonParameter(cfn);
    const { Changes } = await cfn.plan(only('/free', 'outside', RETAIN), toRequest('/free'));
    assertMembers(Changes[0].ResourceChange, { Action: 'Import', PhysicalResourceId: '/free' });
  });
}

verify(
  'an import without a DeletionPolicy is refused',
  `${SSM}/change_set_import_without_deletion_policy_rejected`,
  (cfn) =>
    cfn.refuse(
      'CreateChangeSet',
      { ChangeSetName: 'next', ...toBody(only('/free')), ...toImport('/free') },
      'The following resources to import [Item] must have DeletionPolicy attribute specified in the template.',
    ),
);

verify(
  'ImportExistingResources adds a resource that does not exist',
  `${SSM}/change_set_import_existing_resources_without_a_match_adds`,
  async (cfn) => {
    const { Changes, ImportExistingResources } = await cfn.plan(only('/new'), ADOPT);
    assert.equal(ImportExistingResources, true);
    assertMembers(Changes[0].ResourceChange, { Action: 'Add', PhysicalResourceId: undefined });
    assert.equal((await execute(cfn)).StackStatus, 'CREATE_COMPLETE');
    assert.equal(await cfn.readParameter('/new'), 'one');
  },
);

verify(
  'a name that is taken fails a change set, unless it imports existing resources',
  `${SSM}/cdk_deploy_import_existing_resources_adopts_a_named_parameter`,
  async (cfn) => {
    await abandonParameter(cfn);
    const template = only('/free', 'outside', RETAIN);
    const { StatusReason } = await cfn.plan(template, { ...CREATE, ChangeSetName: 'plain' });
    assert.match(StatusReason, /failed: \[AWS::EarlyValidation::ResourceExistenceCheck\]/);
    assert.equal((await cfn.describe()).StackStatus, 'REVIEW_IN_PROGRESS');
    await cfn.plan(template, ADOPT);
    assert.equal((await execute(cfn)).StackStatus, 'CREATE_COMPLETE');
    assert.deepEqual(await cfn.listIds(), { Item: '/free' });
    assert.equal(await cfn.readParameter('/free'), 'outside');
  },
);

for (const [source, OnStackFailure, StackStatus, event, value] of [
  [
    'change_set_on_stack_failure_do_nothing_keeps_the_created_resource',
    'DO_NOTHING',
    'CREATE_FAILED',
    'CREATE_FAILED: The following resource(s) failed to create: [Clash]. ',
    'one',
  ],
  [
    'change_set_on_stack_failure_rollback_removes_the_created_resource',
    'ROLLBACK',
    'ROLLBACK_COMPLETE',
    'ROLLBACK_IN_PROGRESS: The following resource(s) failed to create: [Clash]. Rollback requested by user.',
    undefined,
  ],
] as const) {
  verify(
    `OnStackFailure ${OnStackFailure} ends ${StackStatus}`,
    `${SSM}/${source}`,
    async (cfn) => {
      const planned = await cfn.plan(only('/a', 'one', {}, CLASH), { ...CREATE, OnStackFailure });
      assert.equal(planned.OnStackFailure, OnStackFailure);
      assertMembers(await execute(cfn), { StackStatus, DisableRollback: value !== undefined });
      assertIncludes(await cfn.listHistory(), event);
      const clash = `CREATE_FAILED: /a already exists in stack ${planned.StackId}`;
      assertIncludes(await cfn.listHistory('Clash'), clash);
      assert.equal(await cfn.readParameter('/a'), value);
    },
  );
}

for (const RetainExceptOnCreate of [true, false]) {
  verify(
    `ExecuteChangeSet with RetainExceptOnCreate ${RetainExceptOnCreate} decides what a rollback keeps`,
    `${SSM}/change_set_execute_retain_except_on_create_deletes_the_new_retained_resource`,
    async (cfn) => {
      await cfn.create(MINIMAL);
      await cfn.plan(only('/a', 'one', RETAIN, { ...MINIMAL.Resources, ...CLASH }));
      const { StackStatus } = await execute(cfn, { RetainExceptOnCreate });
      assert.equal(StackStatus, 'UPDATE_ROLLBACK_COMPLETE');
      assert.equal(await cfn.readParameter('/a'), RetainExceptOnCreate ? undefined : 'one');
    },
  );
}

verify(
  'express mode creates, updates and deletes a stack',
  `${SSM}/change_set_express_mode_create_then_express_update_stack_and_delete_stack`,
  async (cfn) => {
    const express = { DeploymentConfig: { Mode: 'EXPRESS' } };
    const DeploymentConfig = { Mode: 'EXPRESS', DisableRollback: true };
    await cfn.plan(only('/a'), { ...CREATE, ...express });
    assertMembers(await execute(cfn), { StackStatus: 'CREATE_COMPLETE', DeploymentConfig });
    const updated = await cfn.update(only('/a', 'two'), express);
    assertMembers(updated, { StackStatus: 'UPDATE_COMPLETE', DeploymentConfig });
    assert.equal(await cfn.readParameter('/a'), 'two');
    assert.equal((await cfn.run('DeleteStack', express)).StackStatus, 'DELETE_COMPLETE');
    assert.equal(await cfn.readParameter('/a'), undefined);
  },
);

verify(
  'a stack fails until the stack whose export it imports is deployed',
  `${SSM}/cdk_deploy_exclusively_flag_skips_an_undeployed_dependency_which_then_fails`,
  async (cfn) => {
    const template = only('/a', { 'Fn::ImportValue': 'shared' });
    await cfn.plan(template, CREATE);
    assert.equal((await execute(cfn)).StackStatus, 'ROLLBACK_COMPLETE');
    assert.match((await cfn.listHistory()).join('\n'), /IN_PROGRESS: No export named shared/);
    await cfn.run('DeleteStack');
    const Outputs = { Shared: { Value: 'two', Export: { Name: 'shared' } } };
    await cfn.create({ ...MINIMAL, Outputs }, { StackName: 'base' });
    await cfn.create(template);
    assert.equal(await cfn.readParameter('/a'), 'two');
  },
);

verify(
  'a failure two levels down rolls back every level',
  `${SSM}/cfn_nested_three_level_grandchild_update_failure_rolls_back_every_level`,
  async (cfn) => {
    await cfn.account.call('s3', 'CreateBucket', { Bucket: 'assets' });
    const nest = async (Key: string, template: object) => {
      const Body = Buffer.from(JSON.stringify(template)).toString('base64');
      await cfn.account.call('s3', 'PutObject', { Bucket: 'assets', Key, Body });
      const TemplateURL = `https://s3.us-east-1.amazonaws.com/assets/${Key}`;
      return { Resources: { Inner: toResource('CloudFormation::Stack', { TemplateURL }) } };
    };
    const root = await cfn.create(await nest('b1', await nest('c1', only('/a'))));
    const middle = (await cfn.listIds()).Inner;
    const leaf = (await cfn.listIds(middle)).Inner;
    assertMembers(await cfn.describe(leaf), { ParentId: middle, RootId: root.StackId });
    const gate = { Anchor: HANDLE, Gate: buildWait(1, { DependsOn: 'Item' }) };
    await cfn.update(await nest('b2', await nest('c2', only('/a', 'two', {}, gate))));
    for (const id of [root.StackId, middle, leaf]) {
      assert.equal((await cfn.describe(id)).StackStatus, 'UPDATE_ROLLBACK_COMPLETE');
    }
    assert.deepEqual(await cfn.listIds(leaf), { Item: '/a' });
    assert.equal(await cfn.readParameter('/a'), 'one');
  },
);

verify(
  'a conditional DeletionPolicy is resolved by the transform',
  `${SSM}/intrinsic_deletion_policy_if_honoured_on_delete`,
  async (cfn) => {
    const choose = (...policies: string[]) => ({
      DeletionPolicy: { 'Fn::If': ['Yes', ...policies] },
    });
    const Other = buildParameter('/b', 'one', choose('Delete', 'Retain'));
    const template = {
      Transform: 'AWS::LanguageExtensions',
      Conditions: { Yes: { 'Fn::Equals': ['a', 'a'] } },
      ...only('/a', 'one', choose('Retain', 'Delete'), { Other }),
    };
    await cfn.create(template, { Capabilities: ['CAPABILITY_AUTO_EXPAND'] });
    const { TemplateBody } = await cfn.call('GetTemplate', { TemplateStage: 'Processed' });
    assert.equal(JSON.parse(TemplateBody).Resources.Item.DeletionPolicy, 'Retain');
    await cfn.run('DeleteStack');
    assert.equal(await cfn.readParameter('/a'), 'one');
    assert.equal(await cfn.readParameter('/b'), undefined);
  },
);

verify(
  'a policy of CreateStack is overridden for one update only',
  `${SSM}/stack_create_stack_policy_body_denies_modify_until_overridden`,
  async (cfn) => {
    const allow = { Effect: 'Allow', Action: 'Update:*', Principal: '*', Resource: '*' };
    const Resource = 'LogicalResourceId/Item';
    const deny = { ...allow, Effect: 'Deny', Action: 'Update:Modify', Resource };
    const StackPolicyBody = JSON.stringify({ Statement: [deny, allow] });
    await cfn.create(only('/a'), { StackPolicyBody });
    const StackPolicyDuringUpdateBody = JSON.stringify({ Statement: [allow] });
    await cfn.update(only('/a', 'two'), { StackPolicyDuringUpdateBody });
    assert.deepEqual(await cfn.call('GetStackPolicy'), { StackPolicyBody });
    assert.equal((await cfn.update(only('/a', 'three'))).StackStatus, 'UPDATE_ROLLBACK_COMPLETE');
    assert.match((await cfn.listHistory('Item')).join('\n'), /Action denied by stack policy/);
    assert.equal(await cfn.readParameter('/a'), 'two');
  },
);

verify(
  'the cleanup deletes a replaced parameter',
  `${SSM}/stack_replacement_update_cleanup_deletes_old_physical_resource`,
  async (cfn) => {
    await cfn.create(only('/a'));
    await cfn.update(only('/b'));
    assert.deepEqual((await cfn.listHistory('Item')).slice(3), [
      'UPDATE_IN_PROGRESS: Requested update requires the creation of a new physical resource; hence creating one.',
      'UPDATE_IN_PROGRESS: Resource creation Initiated',
      'UPDATE_COMPLETE',
      'DELETE_IN_PROGRESS',
      'DELETE_COMPLETE',
    ]);
    assert.equal((await cfn.listEvents()).at(-2).PhysicalResourceId, '/a');
    assert.equal(await cfn.readParameter('/a'), undefined);
    assert.equal(await cfn.readParameter('/b'), 'one');
  },
);
