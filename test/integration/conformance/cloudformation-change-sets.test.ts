// biome-ignore-all lint/suspicious/noTemplateCurlyInString: Fn::Sub has this syntax
import assert from 'node:assert/strict';
import { describe } from 'node:test';
import type { ResourceChange } from '../../../src/cloudformation/change-sets/index.ts';
import {
  buildParameter,
  HANDLE,
  MINIMAL,
  toBody,
  toOutputs,
  toParameters,
  verify,
} from '../../support/stepped-stacks.ts';

const NEXT = { ChangeSetName: 'next' };
const CREATE = { ...NEXT, ChangeSetType: 'CREATE' };
const LARGER = { Resources: { Anchor: HANDLE, Stored: buildParameter('/stored') } };
const NOT_FOUND = ['ChangeSet [next] does not exist', 'ChangeSetNotFoundException'] as const;
const INVALID_STATUS = 'InvalidChangeSetStatusException';
const mismatch = (attribute: string) =>
  [
    `ChangeSet next cannot be created due to a mismatch with existing attribute ${attribute}`,
    'AlreadyExistsException',
  ] as const;

function indexChanges({ Changes }: { Changes: { ResourceChange: ResourceChange }[] }) {
  return Object.fromEntries(
    Changes.map(({ ResourceChange: change }) => [change.LogicalResourceId, change]),
  );
}

describe('Verified on AWS: change sets', () => {
  verify(
    'a new stack is in review until its change set is executed',
    'cloudformation/changeset_create_type_review_in_progress_flow, cloudformation/get_template_returns_submitted_body_while_review_in_progress, cloudformation/execute_changeset_already_executed_error',
    async (cfn) => {
      const { ChangeSetId, ExecutionStatus } = await cfn.plan(MINIMAL, CREATE);
      assert.deepEqual(
        [ExecutionStatus, (await cfn.describe()).StackStatus, await cfn.listIds()],
        ['AVAILABLE', 'REVIEW_IN_PROGRESS', {}],
      );
      assert.deepEqual(
        [
          (await cfn.call('GetTemplate')).TemplateBody,
          (await cfn.call('GetTemplate', NEXT)).TemplateBody,
        ],
        ['', JSON.stringify(MINIMAL)],
      );
      assert.equal((await cfn.run('ExecuteChangeSet', NEXT)).StackStatus, 'CREATE_COMPLETE');
      await cfn.refuse(
        'ExecuteChangeSet',
        NEXT,
        `ChangeSet [${ChangeSetId}] cannot be executed in its current execution status of [EXECUTE_COMPLETE]`,
        INVALID_STATUS,
      );
    },
  );

  verify(
    'an unknown change set can only be deleted',
    'cloudformation/changeset_not_found_and_invalid_status_errors',
    async (cfn) => {
      await cfn.create(MINIMAL);
      for (const action of ['DescribeChangeSet', 'GetTemplate'])
        await cfn.refuse(action, NEXT, ...NOT_FOUND);
      assert.deepEqual(await cfn.call('DeleteChangeSet', NEXT), {});
    },
  );

  verify(
    'an executed change set cannot be deleted',
    'cloudformation/changeset_delete_invalid_status_rejected',
    async (cfn) => {
      await cfn.create(MINIMAL);
      const byArn = { ChangeSetName: (await cfn.plan(LARGER)).ChangeSetId };
      await cfn.run('ExecuteChangeSet', byArn);
      await cfn.refuse(
        'DeleteChangeSet',
        byArn,
        'Cannot delete ChangeSet in execution status EXECUTE_COMPLETE',
        INVALID_STATUS,
      );
      assert.equal(
        (await cfn.call('DescribeChangeSet', byArn)).ExecutionStatus,
        'EXECUTE_COMPLETE',
      );
    },
  );

  verify(
    'deleting an executed change set by name frees the name',
    'cloudformation/delete_executed_changeset_error',
    async (cfn) => {
      await cfn.plan(MINIMAL, CREATE);
      await cfn.run('ExecuteChangeSet', NEXT);
      await cfn.call('DeleteChangeSet', NEXT);
      await cfn.refuse('DescribeChangeSet', NEXT, ...NOT_FOUND);
      await cfn.refuse(
        'ExecuteChangeSet',
        NEXT,
        /execution status of \[EXECUTE_COMPLETE\]$/,
        INVALID_STATUS,
      );
      assert.equal((await cfn.plan(LARGER)).ExecutionStatus, 'AVAILABLE');
    },
  );

  verify(
    'executing a change set removes the others',
    'cloudformation/changeset_expiration_window_enforced',
    async (cfn) => {
      await cfn.create(MINIMAL);
      await cfn.plan(LARGER);
      await cfn.plan(LARGER, { ChangeSetName: 'other' });
      await cfn.run('ExecuteChangeSet', { ChangeSetName: 'other' });
      for (const action of ['DescribeChangeSet', 'ExecuteChangeSet'])
        await cfn.refuse(action, NEXT, ...NOT_FOUND);
    },
  );

  verify(
    'ClientToken identifies a retry',
    'cloudformation/change_set_client_token_retry_same_id_other_token_rejected',
    async (cfn) => {
      const request = { ...CREATE, ...toBody(MINIMAL), ClientToken: 'a' };
      assert.deepEqual(
        await cfn.call('CreateChangeSet', request),
        await cfn.call('CreateChangeSet', request),
      );
      await cfn.refuse(
        'CreateChangeSet',
        { ...request, ClientToken: 'b' },
        ...mismatch('ClientToken'),
      );
    },
  );

  verify(
    'a name is taken until its change set is deleted',
    'cloudformation/changeset_duplicate_create_rejected',
    async (cfn) => {
      await cfn.plan(MINIMAL, CREATE);
      await cfn.refuse(
        'CreateChangeSet',
        { ...CREATE, ...toBody(LARGER) },
        ...mismatch('Template'),
      );
      await cfn.call('DeleteChangeSet', NEXT);
      await cfn.refuse('DescribeChangeSet', NEXT, ...NOT_FOUND);
      assert.equal((await cfn.plan(LARGER, CREATE)).Status, 'CREATE_COMPLETE');
    },
  );

  verify(
    'OnStackFailure DELETE is only for a new stack',
    'cloudformation/change_set_on_stack_failure_delete_on_update_type_rejected',
    async (cfn) => {
      await cfn.create(MINIMAL);
      await cfn.refuse(
        'CreateChangeSet',
        { ...NEXT, ...toBody(LARGER), OnStackFailure: 'DELETE' },
        'OnStackFailure parameter can only be specified to DELETE when ChangeSetType is CREATE.',
      );
      assert.equal(
        (await cfn.plan(LARGER, { OnStackFailure: 'ROLLBACK' })).OnStackFailure,
        'ROLLBACK',
      );
    },
  );

  verify(
    'OnStackFailure excludes DisableRollback',
    'cloudformation/change_set_on_stack_failure_with_disable_rollback_rejected',
    async (cfn) => {
      await cfn.plan(MINIMAL, { ...CREATE, OnStackFailure: 'DO_NOTHING' });
      await cfn.refuse(
        'ExecuteChangeSet',
        { ...NEXT, DisableRollback: true },
        'Either DisableRollback or OnStackFailure can be specified, but not both. Validation error as OnStackFailure parameter was specified during CreateChangeSet.',
      );
      assert.equal((await cfn.run('ExecuteChangeSet', NEXT)).DisableRollback, true);
    },
  );

  verify(
    'ResourceTypes restricts only the change set of an existing stack',
    'cloudformation/change_set_resource_types_excluding_a_template_type_rejected',
    async (cfn) => {
      const ResourceTypes = [HANDLE.Type];
      await cfn.create(MINIMAL);
      await cfn.refuse(
        'CreateChangeSet',
        { ...NEXT, ...toBody(LARGER), ResourceTypes },
        `Resource type AWS::SSM::Parameter is not allowed by parameter ResourceTypes [${HANDLE.Type}]`,
      );
      assert.equal(
        (await cfn.plan(LARGER, { ...CREATE, StackName: 'new', ResourceTypes })).Status,
        'CREATE_COMPLETE',
      );
    },
  );

  verify(
    'a changed output is a change',
    'cloudformation/change_set_outputs_only_diff_is_executable_not_rejected_as_no_changes',
    async (cfn) => {
      const template = {
        ...MINIMAL,
        Parameters: { Port: { Type: 'String', Default: '80' } },
        Outputs: toOutputs({ Port: { Ref: 'Port' } }),
      };
      await cfn.create(template);
      const same = await cfn.plan(template, { ChangeSetName: 'same' });
      assert.deepEqual(
        [
          same.Status,
          same.ExecutionStatus,
          same.StatusReason,
          (await cfn.describe()).LastUpdatedTime,
        ],
        [
          'FAILED',
          'UNAVAILABLE',
          "The submitted information didn't contain changes. Submit different information to create a change set.",
          undefined,
        ],
      );
      assert.deepEqual((await cfn.plan(template, toParameters({ Port: '81' }))).Changes, []);
      assert.deepEqual((await cfn.run('ExecuteChangeSet', NEXT)).outputs, { Port: '81' });
    },
  );

  verify(
    'IncludePropertyValues adds values and contexts',
    'cloudformation/change_set_include_property_values_add_modify_remove_contexts',
    async (cfn) => {
      const [before, after, removed, added] = [
        buildParameter('/a'),
        buildParameter('/a', 'two'),
        buildParameter('/b'),
        buildParameter('/c'),
      ];
      await cfn.create({ Resources: { A: before, B: removed } });
      assert.doesNotMatch(
        JSON.stringify(await cfn.plan({ Resources: { A: after, C: added } })),
        /Context/,
      );
      const changes = indexChanges(
        await cfn.call('DescribeChangeSet', { ...NEXT, IncludePropertyValues: true }),
      );
      const parse = (context?: string) => context && JSON.parse(context).Properties;
      const rows = ['A', 'B', 'C']
        .map((id) => changes[id])
        .map((one) => [
          one?.Action,
          one?.Replacement,
          one?.PhysicalResourceId,
          parse(one?.BeforeContext),
          parse(one?.AfterContext),
        ]);
      assert.deepEqual(rows, [
        ['Modify', 'False', '/a', before.Properties, after.Properties],
        ['Remove', undefined, '/b', removed.Properties, undefined],
        ['Add', undefined, undefined, undefined, added.Properties],
      ]);
      assert.deepEqual(
        changes.A?.Details.map(({ Target }) => [
          Target.Path,
          Target.BeforeValue,
          Target.AfterValue,
          Target.AttributeChangeType,
        ]),
        [['/Properties/Value', 'one', 'two', 'Modify']],
      );
      assert.equal(changes.B?.PolicyAction, 'Delete');
    },
  );

  verify(
    'a stack tag changes the resources that have tags',
    'cloudformation/change_set_stack_tag_change_scopes_tags_not_properties',
    async (cfn) => {
      await cfn.create(LARGER, { Tags: [{ Key: 'team', Value: 'a' }] });
      const { Stored, ...others } = indexChanges(
        await cfn.plan(LARGER, { Tags: [{ Key: 'team', Value: 'b' }] }),
      );
      assert.deepEqual(
        [others, Stored?.Replacement, Stored?.Scope, Stored?.Details],
        [
          {},
          'False',
          ['Tags'],
          [{ Evaluation: 'Static', Target: { Attribute: 'Tags', RequiresRecreation: 'Never' } }],
        ],
      );
    },
  );

  verify(
    'only a resource that reads a parameter is modified directly',
    'cloudformation/change_set_parameter_change_through_ref_chain_classifies_sources',
    async (cfn) => {
      const Resources = {
        Base: buildParameter({ Ref: 'Path' }),
        Named: buildParameter({ 'Fn::Sub': '${Base}-more' }),
        Valued: buildParameter('/valued', { Ref: 'Base' }),
      };
      const template = { Parameters: { Path: { Type: 'String', Default: '/a' } }, Resources };
      await cfn.create(template);
      const changes = indexChanges(await cfn.plan(template, toParameters({ Path: '/b' })));
      const list = (id: string) =>
        changes[id]?.Details.map((one) =>
          [one.Evaluation, one.ChangeSource, one.CausingEntity].join(' ').trim(),
        ).sort();
      assert.deepEqual(['Base', 'Named', 'Valued'].map(list), [
        ['Dynamic DirectModification', 'Static ParameterReference Path'],
        ['Static ResourceReference Base'],
        ['Static ResourceReference Base'],
      ]);
    },
  );
});
