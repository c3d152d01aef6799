import assert from 'node:assert/strict';
import { describe } from 'node:test';
import type { ResourceChange } from '../../../src/cloudformation/change-sets/index.ts';
import {
  buildParameter,
  buildWait,
  cite,
  HANDLE,
  MINIMAL,
  pick,
  type SteppedStacks,
  toBody,
  toOutputs,
  toParameters,
  verify,
} from '../../support/stepped-stacks.ts';

const NEXT = { ChangeSetName: 'next' };
const CREATE = { ChangeSetType: 'CREATE' };
const INVALID_STATUS = 'InvalidChangeSetStatusException';
const store = (value: unknown) => ({ Resources: { Stored: buildParameter('/stored', value) } });

function listChanges({ Changes }: { Changes: { ResourceChange: ResourceChange }[] }) {
  return Changes.map(({ ResourceChange: change }) => change).sort((a, b) =>
    a.LogicalResourceId.localeCompare(b.LogicalResourceId),
  );
}

async function assertNotFound(cfn: SteppedStacks, ChangeSetName: string) {
  const message = `ChangeSet [${ChangeSetName}] does not exist`;
  for (const action of ['DescribeChangeSet', 'GetTemplate', 'ExecuteChangeSet'])
    await cfn.refuse(action, { ChangeSetName }, message, 'ChangeSetNotFoundException');
}

/** Sends a request with a client token, and lists its events, which must all have the token. */
async function trace(cfn: SteppedStacks, action: string, input: object) {
  const { length } = await cfn.listEvents();
  await cfn.run(action, { ...input, ClientRequestToken: action });
  const events = (await cfn.listEvents()).slice(length);
  assert.deepEqual([...new Set(pick(events, 'ClientRequestToken').flat())], [action]);
  return pick(events, 'LogicalResourceId', 'ResourceStatus', 'ResourceStatusReason').map((row) =>
    row.filter(Boolean).join(' '),
  );
}

describe('Verified on AWS: working with change sets', () => {
  verify(
    'a change set lists added and removed resources',
    cite('create_change_set describe_change_set_shows_changes list_change_sets'),
    async (cfn) => {
      await cfn.create({ Resources: { Kept: HANDLE, Old: HANDLE } });
      const changes = listChanges(await cfn.plan({ Resources: { Kept: HANDLE, New: HANDLE } }));
      assert.deepEqual(pick(changes, 'Action', 'LogicalResourceId', 'ResourceType'), [
        ['Add', 'New', HANDLE.Type],
        ['Remove', 'Old', HANDLE.Type],
      ]);
      const { Summaries } = await cfn.call('ListChangeSets');
      assert.deepEqual(pick(Summaries, 'ChangeSetName', 'Status'), [['next', 'CREATE_COMPLETE']]);
    },
  );

  verify(
    'a changed condition adds or removes its resource',
    cite('change_set_condition_flip_reports_added_or_removed_resource'),
    async (cfn) => {
      await cfn.create({
        Parameters: { Mode: { Type: 'String', Default: 'off' } },
        Conditions: { IsOn: { 'Fn::Equals': [{ Ref: 'Mode' }, 'on'] } },
        Resources: { Anchor: HANDLE, Extra: { ...HANDLE, Condition: 'IsOn' } },
      });
      for (const [Mode, action, ids] of [
        ['on', 'Add', ['Anchor', 'Extra']],
        ['off', 'Remove', ['Anchor']],
      ] as const) {
        const input = { ChangeSetName: Mode };
        await cfn.call('CreateChangeSet', {
          ...input,
          UsePreviousTemplate: true,
          ...toParameters({ Mode }),
        });
        const changes = listChanges(await cfn.call('DescribeChangeSet', input));
        assert.deepEqual(pick(changes, 'Action', 'LogicalResourceId', 'Scope', 'Details'), [
          [action, 'Extra', [], []],
        ]);
        assert.equal((await cfn.run('ExecuteChangeSet', input)).StackStatus, 'UPDATE_COMPLETE');
        assert.deepEqual(Object.keys(await cfn.listIds()), ids);
      }
    },
  );

  verify(
    'a change set predicts which resource is replaced',
    cite('change_set_replacement_vs_modify_classification'),
    async (cfn) => {
      const build = (text: string) => ({
        Resources: { Edited: buildParameter('/edited', text), Moved: buildParameter(`/${text}`) },
      });
      const toDetails = (Name: string, RequiresRecreation: string) => [
        {
          Evaluation: 'Static',
          ChangeSource: 'DirectModification',
          Target: { Attribute: 'Properties', Name, RequiresRecreation },
        },
      ];
      await cfn.create(build('a'));
      assert.deepEqual(
        pick(listChanges(await cfn.plan(build('b'))), 'Action', 'Replacement', 'Scope', 'Details'),
        [
          ['Modify', 'False', ['Properties'], toDetails('Value', 'Never')],
          ['Modify', 'True', ['Properties'], toDetails('Name', 'Always')],
        ],
      );
      assert.equal((await cfn.run('ExecuteChangeSet', NEXT)).StackStatus, 'UPDATE_COMPLETE');
      assert.deepEqual(await cfn.listIds(), { Edited: '/edited', Moved: '/b' });
      assert.deepEqual(await Promise.all(['/edited', '/a', '/b'].map(cfn.readParameter)), [
        'b',
        undefined,
        'one',
      ]);
    },
  );

  verify(
    'the descriptions of a change set and of its template are separate',
    cite('change_set_description_echoed_by_describe_and_list'),
    async (cfn) => {
      const template = { ...MINIMAL, Description: 'The shop' };
      const first = await cfn.plan(template, { ...CREATE, Description: 'First release' });
      const second = await cfn.plan(template, {
        ...CREATE,
        ChangeSetName: 'plain',
        StackName: first.StackId,
      });
      for (const changeSets of [[first, second], (await cfn.call('ListChangeSets')).Summaries]) {
        assert.deepEqual(pick(changeSets, 'ChangeSetName', 'Status', 'Description').sort(), [
          ['next', 'CREATE_COMPLETE', 'First release'],
          ['plain', 'CREATE_COMPLETE', undefined],
        ]);
      }
      assert.equal((await cfn.run('ExecuteChangeSet', NEXT)).Description, 'The shop');
    },
  );

  verify(
    'an ARN identifies a change set without its stack',
    cite(`changeset_arn_resolves_to_correct_stack_without_stack_name
      changeset_not_found_across_read_apis_rejected changeset_not_found_error_across_read_apis`),
    async (cfn) => {
      const plan = async (StackName: string) => ({
        ChangeSetName: (await cfn.plan(MINIMAL, { ...CREATE, StackName })).ChangeSetId,
        StackName: undefined,
      });
      const [other, own] = [await plan('other'), await plan('app')];
      assert.deepEqual(JSON.parse((await cfn.call('GetTemplate', own)).TemplateBody), MINIMAL);
      await cfn.call('ExecuteChangeSet', own);
      assert.equal((await cfn.settle()).StackStatus, 'CREATE_COMPLETE');
      assert.equal((await cfn.describe('other')).StackStatus, 'REVIEW_IN_PROGRESS');
      const described = [
        await cfn.call('DescribeChangeSet', own),
        await cfn.call('DescribeChangeSet', other),
      ];
      assert.deepEqual(pick(described, 'StackName', 'ExecutionStatus'), [
        ['app', 'EXECUTE_COMPLETE'],
        ['other', 'AVAILABLE'],
      ]);
      await cfn.call('DeleteChangeSet', other);
      await assertNotFound(cfn, other.ChangeSetName);
      await assertNotFound(cfn, own.ChangeSetName.replace('/next/', '/never/'));
    },
  );

  verify(
    'a deleted change set cannot be executed, and its name is free',
    cite('delete_change_set changeset_execute_after_delete_not_found'),
    async (cfn) => {
      await cfn.create(store('a'));
      const { ChangeSetId } = await cfn.plan(store('b'));
      await cfn.call('DeleteChangeSet', NEXT);
      await assertNotFound(cfn, 'next');
      assert.notEqual((await cfn.plan(store('c'))).ChangeSetId, ChangeSetId);
    },
  );

  verify(
    'an executed or empty change set cannot be executed',
    cite('execute_change_set_twice_rejected execute_changeset_rejects_non_executable_status'),
    async (cfn) => {
      const refuse = (ChangeSetName: string, state: string) =>
        cfn.refuse(
          'ExecuteChangeSet',
          { ChangeSetName },
          `ChangeSet [${ChangeSetName}] cannot be executed in its current ${state}`,
          INVALID_STATUS,
        );
      await cfn.create(store('a'));
      const { ChangeSetId } = await cfn.plan(store('b'));
      assert.equal((await cfn.run('ExecuteChangeSet', NEXT)).StackStatus, 'UPDATE_COMPLETE');
      await refuse(ChangeSetId, 'execution status of [EXECUTE_COMPLETE]');
      assert.equal((await cfn.call('DescribeChangeSet', NEXT)).ExecutionStatus, 'EXECUTE_COMPLETE');
      const empty = await cfn.plan(store('b'), { ChangeSetName: 'empty' });
      assert.match(empty.StatusReason, /^The submitted information didn't contain changes\./);
      await refuse(empty.ChangeSetId, 'status of [FAILED]');
    },
  );

  verify(
    'a change set with an unresolved output is refused, and a corrected one keeps the resources',
    cite('cdk_rebootstrap_with_a_custom_template_updates_the_toolkit_stack_in_place'),
    async (cfn) => {
      const Resources = { Files: { Type: 'AWS::S3::Bucket' } };
      const { StackId } = await cfn.create({ Resources });
      const { Files } = await cfn.listIds();
      const broken = {
        Resources,
        Outputs: toOutputs({ Note: { Ref: 'Note' }, Files: { Ref: 'Files' } }),
      };
      await cfn.refuse(
        'CreateChangeSet',
        { ...NEXT, ...toBody(broken) },
        'Unresolved resource dependencies [Note] in the Outputs block of the template',
      );
      await cfn.plan({ ...broken, Parameters: { Note: { Type: 'String', Default: 'new' } } });
      assert.deepEqual(
        pick(
          [await cfn.run('ExecuteChangeSet', NEXT)],
          'StackId',
          'StackStatus',
          'parameters',
          'outputs',
        ),
        [[StackId, 'UPDATE_COMPLETE', { Note: 'new' }, { Note: 'new', Files }]],
      );
    },
  );
});

describe('Verified on AWS: working with stacks', () => {
  verify(
    'only the first request gets a name, until its stack is deleted',
    cite(
      'concurrent_create_stack_same_name duplicate_stack_name_error stack_name_conflict_rejected',
    ),
    async (cfn) => {
      const taken = ['Stack [app] already exists', 'AlreadyExistsException'] as const;
      const { StackId } = await cfn.call('CreateStack', toBody(store('first')));
      await cfn.refuse('CreateStack', toBody(store('second')), ...taken);
      await cfn.settle();
      await cfn.refuse('CreateStack', toBody(store('first')), ...taken);
      assert.equal(await cfn.readParameter('/stored'), 'first');
      await cfn.run('DeleteStack');
      const again = await cfn.create(store('first'));
      assert.equal(again.StackStatus, 'CREATE_COMPLETE');
      assert.notEqual(again.StackId, StackId);
    },
  );

  verify(
    'a stack ID stands for the name',
    cite('stack_addressed_by_id_through_update_and_changeset'),
    async (cfn) => {
      const { StackId } = await cfn.create(store('a'));
      const byId = { StackName: StackId };
      assert.equal(
        (await cfn.call('UpdateStack', { ...byId, ...toBody(store('b')) })).StackId,
        StackId,
      );
      await cfn.settle();
      assert.equal(await cfn.readParameter('/stored'), 'b');
      const { ChangeSetId, ...changeSet } = await cfn.plan(store('c'), byId);
      assert.deepEqual([changeSet.StackName, changeSet.StackId], ['app', StackId]);
      await cfn.run('ExecuteChangeSet', { ...byId, ChangeSetName: ChangeSetId });
      assert.equal(await cfn.readParameter('/stored'), 'c');
    },
  );

  verify(
    'a role needs CAPABILITY_IAM',
    cite('op_contract_create_stack op_contract_validate_template'),
    async (cfn) => {
      const Statement = [
        {
          Effect: 'Allow',
          Action: 'sts:AssumeRole',
          Principal: { Service: 'ecs-tasks.amazonaws.com' },
        },
      ];
      const Role = {
        Type: 'AWS::IAM::Role',
        Properties: { AssumeRolePolicyDocument: { Statement } },
      };
      const template = { Resources: { Role } };
      const message = 'Requires capabilities : [CAPABILITY_IAM]';
      await cfn.refuse(
        'CreateStack',
        toBody(template),
        message,
        'InsufficientCapabilitiesException',
      );
      const { Capabilities } = await cfn.call('ValidateTemplate', toBody(template));
      assert.deepEqual(Capabilities, ['CAPABILITY_IAM']);
      assert.equal((await cfn.create(template, { Capabilities })).StackStatus, 'CREATE_COMPLETE');
    },
  );

  verify(
    'termination protection from the creation blocks a deletion until it is disabled',
    cite(`termination_protection_blocks_delete termination_protection_disable_then_delete
      delete_stack_termination_protection_enabled_rejected describe_shows_termination_protection`),
    async (cfn) => {
      const [on, off] = [
        { EnableTerminationProtection: true },
        { EnableTerminationProtection: false },
      ];
      const stacks = [
        await cfn.create(MINIMAL, on),
        await cfn.create(MINIMAL, { StackName: 'plain' }),
      ];
      await cfn.refuse(
        'DeleteStack',
        {},
        'Stack [app] cannot be deleted while TerminationProtection is enabled',
      );
      stacks.push(await cfn.run('UpdateTerminationProtection', off));
      assert.deepEqual(pick(stacks, 'EnableTerminationProtection').flat(), [true, false, false]);
      assert.equal((await cfn.run('DeleteStack')).StackStatus, 'DELETE_COMPLETE');
      await cfn.refuse('UpdateTerminationProtection', on, 'Stack [app] does not exist');
      await cfn.refuse('UpdateStack', toBody(MINIMAL), 'Stack [app] does not exist');
    },
  );

  verify(
    'termination protection repeats the stack ID of the request',
    cite('termination_protection_enabled_after_update_blocks_delete_by_stack_id'),
    async (cfn) => {
      const { StackId: StackName } = await cfn.create(store('a'));
      await cfn.update(store('b'));
      const protect = (EnableTerminationProtection: boolean) =>
        cfn.call('UpdateTerminationProtection', { StackName, EnableTerminationProtection });
      await protect(true);
      await cfn.refuse(
        'DeleteStack',
        { StackName },
        `Stack [${StackName}] cannot be deleted while TerminationProtection is enabled`,
      );
      assert.equal(await cfn.readParameter('/stored'), 'b');
      await protect(false);
      assert.equal((await cfn.run('DeleteStack', { StackName })).StackStatus, 'DELETE_COMPLETE');
      assert.equal(await cfn.readParameter('/stored'), undefined);
    },
  );

  verify(
    'a stack policy is returned as it was set, and decides the next update',
    cite('get_stack_policy_defaults_empty_when_unset op_contract_set_stack_policy'),
    async (cfn) => {
      await cfn.create(store('initial'));
      assert.deepEqual(await cfn.call('GetStackPolicy'), {});
      for (const [Effect, status, value] of [
        ['Deny', 'UPDATE_ROLLBACK_COMPLETE', 'initial'],
        ['Allow', 'UPDATE_COMPLETE', 'changed'],
      ]) {
        const Statement = [{ Effect, Principal: '*', Action: 'Update:*', Resource: '*' }];
        const policy = { StackPolicyBody: JSON.stringify({ Statement }) };
        await cfn.call('SetStackPolicy', policy);
        assert.deepEqual(await cfn.call('GetStackPolicy'), policy);
        assert.equal((await cfn.update(store('changed'))).StackStatus, status);
        assert.equal(await cfn.readParameter('/stored'), value);
      }
      assert.deepEqual(
        (await cfn.listHistory('Stored')).filter((line) => line.includes('FAILED')),
        [
          'UPDATE_FAILED: Action denied by stack policy: Statement [#1] does not allow [Update:*] for resource [*];',
        ],
      );
      await cfn.refuse(
        'SetStackPolicy',
        { StackPolicyBody: '{Statement' },
        'Error validating stack policy: Invalid stack policy',
      );
    },
  );

  verify(
    'a signal completes a creation policy',
    cite('op_contract_signal_resource'),
    async (cfn) => {
      const signal = { LogicalResourceId: 'Ready', UniqueId: 'a', Status: 'SUCCESS' };
      await cfn.refuse('SignalResource', signal, 'Stack app does not exist');
      const CreationPolicy = { ResourceSignal: { Timeout: 'PT10M' } };
      const Ready = { Type: 'AWS::CloudFormation::WaitCondition', CreationPolicy };
      await cfn.call('CreateStack', toBody({ Resources: { Ready } }));
      await cfn.account.advance(60_000);
      assert.deepEqual(await cfn.listStatuses(), { Ready: 'CREATE_IN_PROGRESS' });
      assert.equal((await cfn.run('SignalResource', signal)).StackStatus, 'CREATE_COMPLETE');
    },
  );

  verify(
    'RollbackStack marks its own events',
    cite('stack_rollback_stack_client_request_token_marks_rollback_events'),
    async (cfn) => {
      await cfn.create(MINIMAL);
      const update = {
        ...toBody({ Resources: { Anchor: HANDLE, Late: buildWait(1) } }),
        DisableRollback: true,
      };
      assert.deepEqual(await trace(cfn, 'UpdateStack', update), [
        'app UPDATE_IN_PROGRESS User Initiated',
        'Late CREATE_IN_PROGRESS',
        'Late CREATE_IN_PROGRESS Resource creation Initiated',
        'Late CREATE_FAILED WaitCondition timed out. Received 0 conditions when expecting 1',
        'app UPDATE_FAILED The following resource(s) failed to create: [Late]. ',
      ]);
      assert.deepEqual(await trace(cfn, 'RollbackStack', {}), [
        'app UPDATE_ROLLBACK_IN_PROGRESS User Initiated Rollback',
        'app UPDATE_ROLLBACK_COMPLETE_CLEANUP_IN_PROGRESS',
        'Late DELETE_IN_PROGRESS',
        'Late DELETE_COMPLETE',
        'app UPDATE_ROLLBACK_COMPLETE',
      ]);
      assert.deepEqual(await cfn.listStatuses(), { Anchor: 'CREATE_COMPLETE' });
    },
  );

  const withJob = (Revision: number, more = {}) => ({
    Resources: {
      Jobs: { Type: 'AWS::SNS::Topic' },
      Job: { Type: 'Custom::Job', Properties: { ServiceToken: { Ref: 'Jobs' }, Revision } },
      ...more,
    },
  });

  verify(
    'ContinueUpdateRollback refuses a stack that was only created',
    cite(
      'continue_update_rollback_on_stable_stack_fails continue_update_rollback_wrong_state_rejected',
    ),
    async (cfn) => {
      await cfn.create(withJob(1));
      await cfn.refuse(
        'ContinueUpdateRollback',
        {},
        'RollbackUpdatedStack cannot be called from current stack status',
      );
    },
  );

  verify(
    'ContinueUpdateRollback marks its own events, and cleans up after a skipped resource',
    cite('stack_continue_update_rollback_client_request_token_marks_its_events'),
    async (cfn) => {
      await cfn.create(withJob(1));
      const failed = await trace(cfn, 'UpdateStack', toBody(withJob(2, { Added: HANDLE })));
      assert.match(failed.at(-1) ?? '', /^app UPDATE_ROLLBACK_FAILED/);
      assert.deepEqual(await trace(cfn, 'ContinueUpdateRollback', { ResourcesToSkip: ['Job'] }), [
        'app UPDATE_ROLLBACK_IN_PROGRESS User Initiated',
        'Job UPDATE_COMPLETE Resource skipped during UpdateRollback',
        'app UPDATE_ROLLBACK_COMPLETE_CLEANUP_IN_PROGRESS',
        'Added DELETE_IN_PROGRESS',
        'Added DELETE_COMPLETE',
        'app UPDATE_ROLLBACK_COMPLETE',
      ]);
      assert.deepEqual(await cfn.listStatuses(), {
        Job: 'UPDATE_COMPLETE',
        Jobs: 'CREATE_COMPLETE',
      });
    },
    'world: { functions: { Jobs: { responds: { Update: failed } } } }',
  );
});
