import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import {
  assertIncludes,
  buildParameter,
  buildWait,
  HANDLE,
  MINIMAL,
  openStacks,
  type SteppedStacks,
  toBody,
  toOutputs,
  toParameters,
  verify,
} from '../../support/stepped-stacks.ts';

const stored = (value: unknown, attributes = {}, others = {}) => ({
  Resources: { Anchor: HANDLE, Stored: buildParameter('/stored', value, attributes), ...others },
});
const LATE_FAILURE = { Gate: buildWait(5, { DependsOn: 'Stored' }) };
/** Fails after `Stored` exists, because it has the same name. */
const CLASH = { Clash: buildParameter({ Ref: 'Stored' }) };
const RETAIN = { DeletionPolicy: 'Retain' };
const STARTED = ['CREATE_IN_PROGRESS', 'CREATE_IN_PROGRESS: Resource creation Initiated'];
const DELETED = ['DELETE_IN_PROGRESS', 'DELETE_COMPLETE'];
const CANCELLED = 'CREATE_FAILED: Resource creation cancelled';
const rollBack = (reason: string) => `ROLLBACK_IN_PROGRESS: ${reason}. Rollback requested by user.`;
const exporting = (Value: string) => ({
  ...MINIMAL,
  Outputs: { Shared: { Value, Export: { Name: 'shared' } } },
});
const allow = { Effect: 'Allow', Action: 'Update:*', Principal: '*', Resource: '*' };
const deny = (Action: string) =>
  JSON.stringify({
    Statement: [allow, { ...allow, Effect: 'Deny', Action, Resource: 'LogicalResourceId/Stored' }],
  });
const awaitSignals = (Count: number) => ({
  Resources: {
    Gate: {
      Type: 'AWS::CloudFormation::WaitCondition',
      CreationPolicy: { ResourceSignal: { Count, Timeout: 'PT10M' } },
    },
  },
});
const signal = (UniqueId: string, Status = 'SUCCESS') => ({
  LogicalResourceId: 'Gate',
  UniqueId,
  Status,
});

async function start(cfn: SteppedStacks, template: object, action = 'CreateStack', more = {}) {
  await cfn.call(action, { ...toBody(template), ...more });
  await cfn.account.advance(60_000);
}

async function putSignal(cfn: SteppedStacks, content: object) {
  const { host, pathname } = new URL((await cfn.listIds()).Anchor);
  const Body = Buffer.from(JSON.stringify(content)).toString('base64');
  await cfn.account.call('s3', 'PutObject', {
    Bucket: host.replace(/\..*/, ''),
    Key: decodeURIComponent(pathname.slice(1)),
    Body,
  });
  await cfn.account.advance(60_000);
}

async function shareExport(cfn: SteppedStacks) {
  await cfn.create(exporting('one'));
  await cfn.create(
    { ...MINIMAL, Outputs: toOutputs({ Copy: { 'Fn::ImportValue': 'shared' } }) },
    { StackName: 'user' },
  );
}

async function upload(cfn: SteppedStacks, template: object) {
  await cfn.account.call('s3', 'CreateBucket', { Bucket: 'templates' });
  const Body = Buffer.from(JSON.stringify(template)).toString('base64');
  await cfn.account.call('s3', 'PutObject', { Bucket: 'templates', Key: 'child.json', Body });
  const TemplateURL = 'https://s3.us-east-1.amazonaws.com/templates/child.json';
  return {
    Resources: { Child: { Type: 'AWS::CloudFormation::Stack', Properties: { TemplateURL } } },
  };
}

/** Leaves the stack in DELETE_FAILED, because its bucket has an object. */
async function failDeletion(cfn: SteppedStacks) {
  await cfn.account.call('s3', 'PutObject', { Bucket: 'uploads', Key: 'a', Body: 'YQ==' });
  assert.equal((await cfn.run('DeleteStack')).StackStatus, 'DELETE_FAILED');
}
const WITH_BUCKET = stored(
  'one',
  {},
  { Files: { Type: 'AWS::S3::Bucket', Properties: { BucketName: 'uploads' } } },
);

describe('Verified on AWS: exports', () => {
  verify(
    'deleting a stack whose export is in use is accepted and then canceled',
    'cloudformation/export_in_use_blocks_stack_deletion, cloudformation/export_deletion_blocked_while_imported_rejected',
    async (cfn) => {
      await shareExport(cfn);
      const { StackStatus, StackStatusReason } = await cfn.run('DeleteStack');
      assert.deepEqual(
        [StackStatus, StackStatusReason],
        [
          'CREATE_COMPLETE',
          'Delete canceled. Cannot delete export shared as it is in use by user.',
        ],
      );
      await cfn.run('DeleteStack', { StackName: 'user' });
      assert.equal((await cfn.run('DeleteStack')).StackStatus, 'DELETE_COMPLETE');
      assert.deepEqual((await cfn.call('ListExports')).Exports, []);
    },
  );

  for (const [source, template, reason] of [
    [
      'cloudformation/export_value_update_refused_while_imported',
      exporting('two'),
      'Update canceled. Cannot update',
    ],
    [
      'cloudformation/stack_export_removal_while_imported_rolls_back_producer',
      MINIMAL,
      'Delete canceled. Cannot delete',
    ],
  ] as const) {
    verify('an update of an export in use rolls back', source, async (cfn) => {
      await shareExport(cfn);
      assert.deepEqual((await cfn.update(template)).outputs, { Shared: 'one' });
      assert.deepEqual((await cfn.listHistory()).slice(2), [
        'UPDATE_IN_PROGRESS: User Initiated',
        `UPDATE_ROLLBACK_IN_PROGRESS: ${reason} export shared as it is in use by user.`,
        'UPDATE_ROLLBACK_COMPLETE_CLEANUP_IN_PROGRESS',
        'UPDATE_ROLLBACK_COMPLETE',
      ]);
      await cfn.run('DeleteStack', { StackName: 'user' });
      assert.equal((await cfn.update(template)).StackStatus, 'UPDATE_COMPLETE');
    });
  }

  verify(
    'an export name has one owner',
    'cloudformation/deep_cloudformation_3_cfn_flight_export_name_collision_rejected_then_recovers_after_owner_deleted',
    async (cfn) => {
      await cfn.create(exporting('one'), { StackName: 'first' });
      await cfn.create(exporting('two'));
      assertIncludes(
        await cfn.listHistory(),
        rollBack('Export with name shared is already exported by stack first'),
      );
      for (const StackName of ['app', 'first']) await cfn.run('DeleteStack', { StackName });
      assert.equal((await cfn.create(exporting('two'))).StackStatus, 'CREATE_COMPLETE');
    },
  );

  verify(
    'Fn::GetStackOutput is resolved by each operation',
    'cloudformation/get_stack_output_reads_unexported_output_as_snapshot',
    async (cfn) => {
      const source = (Port: string) => ({ ...MINIMAL, Outputs: toOutputs({ Port }) });
      const user = (Revision: string) => ({
        Resources: { Anchor: { ...HANDLE, Metadata: { Revision } } },
        Outputs: toOutputs({
          Port: { 'Fn::GetStackOutput': { StackName: 'source', OutputName: 'Port' } },
        }),
      });
      await cfn.create(source('80'), { StackName: 'source' });
      await cfn.create(user('a'));
      await cfn.update(source('81'), { StackName: 'source' });
      assert.deepEqual(
        [(await cfn.describe()).outputs, (await cfn.update(user('b'))).outputs],
        [{ Port: '80' }, { Port: '81' }],
      );
    },
  );

  verify(
    'ListImports distinguishes an unused export from an unknown one',
    'cloudformation/list_imports_nonexistent_export_rejected',
    async (cfn) => {
      const request = { ExportName: 'shared' };
      await cfn.refuse('ListImports', request, "Export 'shared' does not exist.");
      await shareExport(cfn);
      assert.deepEqual((await cfn.call('ListImports', request)).Imports, ['user']);
      await cfn.run('DeleteStack', { StackName: 'user' });
      await cfn.refuse('ListImports', request, "Export 'shared' is not imported by any stack.");
    },
  );
});

describe('Verified on AWS: rollbacks', () => {
  verify(
    'each operation has its sequence of events',
    'cloudformation/stack_events_golden_create_update_delete',
    async (cfn) => {
      const { StackId } = await cfn.create(stored('one', { DependsOn: 'Anchor' }));
      await cfn.update(stored('two', { DependsOn: 'Anchor' }));
      await cfn.run('DeleteStack');
      const order = (await cfn.listEvents(StackId))
        .map((event) => event.LogicalResourceId[0])
        .join('');
      assert.equal(order, 'aAAASSSa' + 'aSSaa' + 'aSSAAa');
      assert.deepEqual(await cfn.listHistory('Stored', StackId), [
        ...STARTED,
        'CREATE_COMPLETE',
        'UPDATE_IN_PROGRESS',
        'UPDATE_COMPLETE',
        ...DELETED,
      ]);
      assert.deepEqual(await cfn.listHistory('app', StackId), [
        'CREATE_IN_PROGRESS: User Initiated',
        'CREATE_COMPLETE',
        'UPDATE_IN_PROGRESS: User Initiated',
        'UPDATE_COMPLETE_CLEANUP_IN_PROGRESS',
        'UPDATE_COMPLETE',
        'DELETE_IN_PROGRESS: User Initiated',
        'DELETE_COMPLETE',
      ]);
    },
  );

  verify(
    'a failure cancels the resources in progress',
    'cloudformation/stack_rollback_events_golden_failed_and_cancelled',
    async (cfn) => {
      const stack = await cfn.create({
        Resources: { Anchor: HANDLE, Early: buildWait(1), Late: buildWait(900) },
      });
      assert.equal(stack.StackStatusReason, undefined);
      assert.deepEqual(await cfn.listHistory(), [
        'CREATE_IN_PROGRESS: User Initiated',
        rollBack('The following resource(s) failed to create: [Early, Late]'),
        'ROLLBACK_COMPLETE',
      ]);
      assert.deepEqual(await cfn.listHistory('Early'), [
        ...STARTED,
        'CREATE_FAILED: WaitCondition timed out. Received 0 conditions when expecting 1',
        ...DELETED,
      ]);
      assert.deepEqual(await cfn.listHistory('Late'), [...STARTED, CANCELLED, ...DELETED]);
      assert.deepEqual(Object.values(await cfn.listStatuses()), Array(3).fill('DELETE_COMPLETE'));
    },
  );

  verify(
    'TimeoutInMinutes cancels a creation',
    'cloudformation/stack_create_timeout_in_minutes_rolls_back',
    async (cfn) => {
      const stack = await cfn.create(
        { Resources: { Anchor: HANDLE, Gate: buildWait(900) } },
        { TimeoutInMinutes: 2 },
      );
      assert.equal(stack.TimeoutInMinutes, 2);
      assertIncludes(
        await cfn.listHistory(),
        rollBack('Stack creation time exceeded the specified timeout'),
      );
      assert.deepEqual(await cfn.listHistory('Gate'), [...STARTED, CANCELLED, ...DELETED]);
    },
  );

  verify(
    'a stack that rolled back its creation cannot be updated',
    'cloudformation/rollback_complete_stack_cannot_be_updated',
    async (cfn) => {
      const { StackId } = await cfn.create(stored('one', {}, LATE_FAILURE));
      await cfn.refuse(
        'UpdateStack',
        toBody(MINIMAL),
        `Stack:${StackId} is in ROLLBACK_COMPLETE state and can not be updated.`,
      );
    },
  );

  verify(
    'a failed update restores values and removes new resources',
    'cloudformation/update_rollback_restores_pre_update_state',
    async (cfn) => {
      await cfn.create(stored('one'));
      assert.equal(
        (await cfn.update(stored('two', {}, LATE_FAILURE))).StackStatus,
        'UPDATE_ROLLBACK_COMPLETE',
      );
      assert.deepEqual(
        [await cfn.readParameter('/stored'), Object.keys(await cfn.listIds())],
        ['one', ['Anchor', 'Stored']],
      );
      assert.equal((await cfn.update(stored('three'))).StackStatus, 'UPDATE_COMPLETE');
    },
  );

  verify(
    'DisableRollback keeps the resources that succeeded',
    'cloudformation/disable_rollback',
    async (cfn) => {
      const stack = await cfn.create(stored('one', {}, { Odd: buildParameter('//odd//') }), {
        DisableRollback: true,
      });
      assert.deepEqual(
        [stack.StackStatus, (await cfn.listStatuses()).Stored],
        ['CREATE_FAILED', 'CREATE_COMPLETE'],
      );
    },
  );

  verify(
    'L7: RollbackStack rolls back a failed creation',
    'cloudformation/rollback_stack_physically_deletes_the_preserved_resource',
    async (cfn) => {
      const stack = await cfn.create(
        stored('one', {}, { Gate: { ...awaitSignals(1).Resources.Gate, DependsOn: 'Stored' } }),
        { DisableRollback: true },
      );
      assert.deepEqual(
        [stack.StackStatus, await cfn.readParameter('/stored')],
        ['CREATE_FAILED', 'one'],
      );
      assert.deepEqual(
        [(await cfn.run('RollbackStack')).StackStatus, await cfn.readParameter('/stored')],
        ['ROLLBACK_COMPLETE', undefined],
      );
      await cfn.run('DeleteStack');
      await cfn.refuse('UpdateStack', toBody(MINIMAL), 'Stack [app] does not exist');
    },
  );

  verify(
    'RollbackStack rolls back a creation that failed its validation',
    'cloudformation/stack_rollback_after_create_failed_lifecycle',
    async (cfn) => {
      const Secure = {
        Type: 'AWS::SSM::Parameter',
        Properties: { Type: 'SecureString', Value: 'one' },
      };
      assert.equal(
        (await cfn.create({ Resources: { Secure } }, { DisableRollback: true })).StackStatus,
        'CREATE_FAILED',
      );
      assert.equal((await cfn.run('RollbackStack')).StackStatus, 'ROLLBACK_COMPLETE');
      await cfn.refuse(
        'DescribeStackResource',
        { LogicalResourceId: 'Secure' },
        'Resource Secure does not exist for stack app',
      );
    },
  );

  verify(
    'each kind of rollback needs its status',
    'cloudformation/rollback_cancel_continue_flow',
    async (cfn) => {
      await cfn.create(MINIMAL);
      await cfn.refuse(
        'CancelUpdateStack',
        {},
        'CancelUpdateStack cannot be called from current stack status',
      );
      await start(cfn, { Resources: { Anchor: HANDLE, Gate: buildWait(900) } }, 'UpdateStack');
      assert.equal((await cfn.run('CancelUpdateStack')).StackStatus, 'UPDATE_ROLLBACK_COMPLETE');
      await cfn.refuse(
        'RollbackStack',
        {},
        'RollbackStack can only be called on any of the [UPDATE_FAILED, CREATE_FAILED] statuses.',
      );
      await cfn.refuse(
        'ContinueUpdateRollback',
        {},
        'RollbackUpdatedStack cannot be called from current stack status',
      );
    },
  );

  verify(
    'the token of CancelUpdateStack marks the rollback',
    'cloudformation/stack_cancel_update_client_request_token_marks_rollback_events',
    async (cfn) => {
      await cfn.create(MINIMAL);
      await start(cfn, { Resources: { Anchor: HANDLE, Gate: buildWait(900) } }, 'UpdateStack', {
        ClientRequestToken: 'a',
      });
      await cfn.run('CancelUpdateStack', { ClientRequestToken: 'b' });
      const events = (await cfn.listEvents()).slice(5);
      assert.deepEqual(
        events.map((event) => `${event.ClientRequestToken} ${event.ResourceStatus}`),
        [
          'a UPDATE_IN_PROGRESS',
          'a CREATE_IN_PROGRESS',
          'a CREATE_IN_PROGRESS',
          'b UPDATE_ROLLBACK_IN_PROGRESS',
          'b CREATE_FAILED',
          'b UPDATE_ROLLBACK_COMPLETE_CLEANUP_IN_PROGRESS',
          'b DELETE_IN_PROGRESS',
          'b DELETE_COMPLETE',
          'b UPDATE_ROLLBACK_COMPLETE',
        ],
      );
      assert.equal(events[3].ResourceStatusReason, 'User Initiated');
    },
  );

  for (const [source, request] of [
    [
      'cloudformation/deep_cloudformation_1_cfn_enforce_continue_update_rollback_requires_resource_skip',
      { ResourcesToSkip: ['Stuck'] },
    ],
    [
      'cloudformation/stack_continue_update_rollback_force_rollback_skips_failed_resource',
      { ForceRollback: true },
    ],
  ] as const) {
    verify(
      'a failed rollback ends when its resource is skipped',
      source,
      async (cfn) => {
        const custom = (Revision: number) => ({
          Resources: {
            Jobs: { Type: 'AWS::SNS::Topic' },
            Stuck: { Type: 'Custom::Job', Properties: { ServiceToken: { Ref: 'Jobs' }, Revision } },
          },
        });
        await cfn.create(custom(1));
        assert.equal((await cfn.update(custom(2))).StackStatus, 'UPDATE_ROLLBACK_FAILED');
        assert.equal(
          (await cfn.run('ContinueUpdateRollback')).StackStatus,
          'UPDATE_ROLLBACK_FAILED',
        );
        await cfn.run('ContinueUpdateRollback', request);
        assert.deepEqual(
          (await cfn.listHistory('Stuck')).at(-1),
          'UPDATE_COMPLETE: Resource skipped during UpdateRollback',
        );
        assert.equal(
          (await cfn.listHistory()).at(-1),
          'ForceRollback' in request
            ? 'UPDATE_ROLLBACK_COMPLETE: One or more resources were skipped during UpdateRollback. These resources were not rolled back and may have drifted from the template. Run drift detection (DetectStackDrift) to review their current state before your next update.'
            : 'UPDATE_ROLLBACK_COMPLETE',
        );
      },
      'world: { functions: { Jobs: { responds: { Update: failed } } } }',
    );
  }

  verify(
    'express mode disables the rollback by default',
    'cloudformation/deep_cloudformation_2_deployment_mode_express',
    async (cfn) => {
      const run = async (DeploymentConfig: object) => {
        const stack = await cfn.create(stored('one', {}, CLASH), { DeploymentConfig });
        const outcome = [
          stack.StackStatus,
          stack.StackStatusReason,
          stack.DeploymentConfig,
          await cfn.readParameter('/stored'),
        ];
        await cfn.run('DeleteStack');
        return outcome;
      };
      assert.deepEqual(await run({ Mode: 'EXPRESS' }), [
        'CREATE_FAILED',
        'The following resource(s) failed to create via Express Mode: [Clash]. ',
        { Mode: 'EXPRESS', DisableRollback: true },
        'one',
      ]);
      assert.deepEqual((await run({ Mode: 'STANDARD' })).slice(0, 2), [
        'ROLLBACK_COMPLETE',
        undefined,
      ]);
      const config = { Mode: 'EXPRESS', DisableRollback: false };
      assert.deepEqual(await run(config), [
        'ROLLBACK_COMPLETE',
        'Stack operation completed using Express Mode. Resources may continue becoming available in the background.',
        config,
        undefined,
      ]);
    },
  );

  verify(
    'both DisableRollback members must agree',
    'cloudformation/deep_cloudformation_2_express_disable_rollback_conflict_rejected',
    async (cfn) => {
      const request = (DisableRollback: boolean) => ({
        ...toBody(stored('one', {}, CLASH)),
        DisableRollback: true,
        DeploymentConfig: { Mode: 'EXPRESS', DisableRollback },
      });
      await cfn.refuse(
        'CreateStack',
        request(false),
        'Conflicting values for DisableRollback: the top-level DisableRollback and DeploymentConfig.DisableRollback must not be set to different values.',
      );
      assert.equal((await cfn.run('CreateStack', request(true))).StackStatus, 'CREATE_FAILED');
    },
  );
});

describe('Verified on AWS: retention and protection', () => {
  for (const [source, attributes, request, value] of [
    ['cloudformation/deep_cloudformation_2_retain_except_on_create', RETAIN, {}, 'one'],
    [
      'cloudformation/deep_cloudformation_2_retain_except_on_create',
      RETAIN,
      { RetainExceptOnCreate: true },
      undefined,
    ],
    [
      'cloudformation/retain_except_on_create_deletes_on_failed_create_retains_on_delete',
      { DeletionPolicy: 'RetainExceptOnCreate' },
      {},
      undefined,
    ],
  ] as const) {
    verify(`A5: a rollback ${value ? 'keeps' : 'deletes'} a new resource`, source, async (cfn) => {
      const { StackStatus } = await cfn.create(stored('one', attributes, CLASH), request);
      assert.deepEqual(
        [StackStatus, await cfn.readParameter('/stored')],
        ['ROLLBACK_COMPLETE', value],
      );
    });
  }

  verify(
    'each policy retains at its own occasion',
    'cloudformation/deletion_and_update_replace_policy_retain, cloudformation/retain_except_on_create_deletes_on_failed_create_retains_on_delete',
    async (cfn) => {
      const template = (name: string) => ({
        Resources: {
          A: buildParameter('/a', 'a', RETAIN),
          B: buildParameter('/b', 'b', { DeletionPolicy: 'RetainExceptOnCreate' }),
          C: buildParameter(name, 'c', { UpdateReplacePolicy: 'Retain' }),
        },
      });
      const { StackId } = await cfn.create(template('/old'));
      await cfn.update(template('/new'));
      await cfn.run('DeleteStack');
      assert.deepEqual(await Promise.all(['/a', '/b', '/old', '/new'].map(cfn.readParameter)), [
        'a',
        'b',
        'c',
        undefined,
      ]);
      assertIncludes(await cfn.listHistory('B', StackId), 'DELETE_SKIPPED');
    },
  );

  verify(
    'DeleteStack cancels a creation',
    'cloudformation/delete_stack_while_create_in_progress',
    async (cfn) => {
      await start(cfn, { Resources: { Anchor: HANDLE, Gate: buildWait(900) } });
      assert.equal((await cfn.listStatuses()).Gate, 'CREATE_IN_PROGRESS');
      assert.equal((await cfn.run('DeleteStack')).StackStatus, 'DELETE_COMPLETE');
    },
  );

  verify(
    'only a failed deletion can be forced',
    'cloudformation/force_delete_stack_rejected_unless_delete_failed',
    async (cfn) => {
      const request = {
        StackName: (await cfn.create(WITH_BUCKET)).StackId,
        DeletionMode: 'FORCE_DELETE_STACK',
      };
      await cfn.refuse(
        'DeleteStack',
        request,
        `Invalid operation on stack [${request.StackName}]. You can activate DeletionMode FORCE_DELETE_STACK in a delete stack operation only when the stack is in the DELETE_FAILED state.`,
      );
      await failDeletion(cfn);
      assert.deepEqual(await cfn.listStatuses(), {
        Anchor: 'DELETE_COMPLETE',
        Files: 'DELETE_FAILED',
        Stored: 'DELETE_COMPLETE',
      });
      assert.equal((await cfn.run('DeleteStack', request)).StackStatus, 'DELETE_COMPLETE');
      assert.equal(
        (await cfn.account.call('s3', 'ListObjectsV2', { Bucket: 'uploads' })).KeyCount,
        1,
      );
    },
  );

  verify(
    'RetainResources must name remaining resources',
    'cloudformation/delete_stack_retain_resources_invalid_list_rejected',
    async (cfn) => {
      await cfn.create(WITH_BUCKET);
      await failDeletion(cfn);
      await cfn.refuse(
        'DeleteStack',
        { RetainResources: ['Lost'] },
        'The specified resources to retain must be in a valid state. Do not specify resources that are in the DELETE_COMPLETE state.',
      );
      assert.equal(
        (await cfn.run('DeleteStack', { RetainResources: ['Files'] })).StackStatus,
        'DELETE_COMPLETE',
      );
    },
  );

  verify(
    'termination protection refuses a deletion',
    'cloudformation/delete_stack_termination_protection_rejected',
    async (cfn) => {
      await cfn.create(MINIMAL);
      assert.equal(
        (await cfn.run('UpdateTerminationProtection', { EnableTerminationProtection: true }))
          .EnableTerminationProtection,
        true,
      );
      await cfn.refuse(
        'DeleteStack',
        {},
        'Stack [app] cannot be deleted while TerminationProtection is enabled',
      );
      await cfn.call('UpdateTerminationProtection', { EnableTerminationProtection: false });
      assert.equal((await cfn.run('DeleteStack')).StackStatus, 'DELETE_COMPLETE');
    },
  );

  verify(
    'a stack policy prevents a replacement',
    'cloudformation/stack_policy_delete_protected_resource_rejected',
    async (cfn) => {
      const renamed = { Resources: { Stored: buildParameter('/renamed') } };
      await cfn.create(stored('one'), { StackPolicyBody: deny('Update:*') });
      assert.equal((await cfn.update(renamed)).StackStatus, 'UPDATE_ROLLBACK_COMPLETE');
      assert.match((await cfn.listHistory('Stored')).join('\n'), /^UPDATE_FAILED: .*policy/m);
      await cfn.call('SetStackPolicy', { StackPolicyBody: JSON.stringify({ Statement: [allow] }) });
      assert.equal((await cfn.update(renamed)).StackStatus, 'UPDATE_COMPLETE');
    },
  );

  verify(
    'StackPolicyDuringUpdateBody applies to one update',
    'cloudformation/stack_policy_during_update_body_overrides_for_one_update_only',
    async (cfn) => {
      const StackPolicyBody = deny('Update:Modify');
      await cfn.create(stored('one'), { StackPolicyBody });
      await cfn.update(stored('two'), {
        StackPolicyDuringUpdateBody: JSON.stringify({ Statement: [allow] }),
      });
      assert.deepEqual(await cfn.call('GetStackPolicy'), { StackPolicyBody });
      assert.deepEqual(
        [(await cfn.update(stored('three'))).StackStatus, await cfn.readParameter('/stored')],
        ['UPDATE_ROLLBACK_COMPLETE', 'two'],
      );
      assertIncludes(
        await cfn.listHistory('Stored'),
        'UPDATE_FAILED: Action denied by stack policy: Statement [#1] does not allow [Update:Modify] for resource [LogicalResourceId/Stored];',
      );
    },
  );

  verify(
    'UsePreviousValue keeps a NoEcho value',
    'cloudformation/update_use_previous_value_carries_the_noecho_parameter',
    async (cfn) => {
      const template = (suffix: string) => ({
        ...stored({ 'Fn::Sub': `\${Key}${suffix}` }),
        Parameters: { Key: { Type: 'String', NoEcho: true } },
      });
      const kept = { ParameterKey: 'Key', UsePreviousValue: true };
      await cfn.create(template('-a'), toParameters({ Key: 'correct-horse' }));
      await cfn.refuse(
        'UpdateStack',
        { ...toBody(template('-b')), Parameters: [{ ...kept, ParameterValue: 'x' }] },
        'Invalid input for parameter key Key. Cannot specify usePreviousValue as true and non empty value for a parameter',
      );
      const stack = await cfn.update(template('-b'), { Parameters: [kept] });
      assert.deepEqual([stack.StackStatus, stack.parameters], ['UPDATE_COMPLETE', { Key: '****' }]);
    },
  );
});

describe('Verified on AWS: signals', () => {
  verify(
    'C29: each kind of wait has its reason for a timeout',
    'cloudformation/wait_condition_and_creation_policy_timeout_reasons',
    async (cfn) => {
      await cfn.create(
        { Resources: { Anchor: HANDLE, Gate: buildWait(30) } },
        { StackName: 'handle' },
      );
      assertIncludes(
        await cfn.listHistory('Gate', 'handle'),
        'CREATE_FAILED: WaitCondition timed out. Received 0 conditions when expecting 1',
      );
      await cfn.create(awaitSignals(1));
      assertIncludes(
        await cfn.listHistory('Gate'),
        'CREATE_FAILED: Failed to receive 1 resource signal(s) within the specified duration',
      );
    },
  );

  verify(
    'C29: SignalResource completes a CreationPolicy',
    'cloudformation/signal_resource_success_event_names_unique_id, cloudformation/signal_resource_wait_condition_timeout, cloudformation/signal_resource_invalid_status_rejected',
    async (cfn) => {
      await cfn.refuse('SignalResource', signal('a'), 'Stack app does not exist');
      await start(cfn, awaitSignals(2));
      await cfn.refuse(
        'SignalResource',
        signal('a', 'DONE'),
        "1 validation error detected: Value 'DONE' at 'status' failed to satisfy constraint: Member must satisfy enum value set: [SUCCESS, FAILURE]",
      );
      for (const id of ['a', 'b']) await cfn.call('SignalResource', signal(id));
      await cfn.account.advance(60_000);
      assert.deepEqual(await cfn.listHistory('Gate'), [
        ...STARTED,
        ...['a', 'b'].map(
          (id) => `CREATE_IN_PROGRESS: Received SUCCESS signal with UniqueId ${id}`,
        ),
        'CREATE_COMPLETE',
      ]);
    },
  );

  verify(
    'a handle counts each unique ID once and collects the data',
    'cloudformation/wait_condition_count_and_data_signal_accounting, cloudformation/signal_resource_completes_wait_condition',
    async (cfn) => {
      await start(cfn, {
        Resources: { Anchor: HANDLE, Gate: buildWait(900, {}, 2) },
        Outputs: toOutputs({ Data: { 'Fn::GetAtt': ['Gate', 'Data'] } }),
      });
      for (const UniqueId of ['a', 'a', 'b']) {
        assert.equal((await cfn.describe()).StackStatus, 'CREATE_IN_PROGRESS');
        await putSignal(cfn, { Status: 'SUCCESS', UniqueId, Data: `from ${UniqueId}` });
      }
      assert.deepEqual((await cfn.describe()).outputs, { Data: '{"a":"from a","b":"from b"}' });
    },
  );

  verify(
    'a FAILURE signal fails the wait condition',
    'cloudformation/template_wait_condition_failure_signal_fails_create',
    async (cfn) => {
      await start(cfn, { Resources: { Anchor: HANDLE, Gate: buildWait(900, {}, 2) } });
      await putSignal(cfn, { Status: 'FAILURE', UniqueId: 'a', Reason: 'No database' });
      assertIncludes(
        await cfn.listHistory('Gate'),
        "CREATE_FAILED: WaitCondition received failed message: 'No database' for uniqueId: a",
      );
      assertIncludes(
        await cfn.listHistory(),
        rollBack('The following resource(s) failed to create: [Gate]'),
      );
    },
  );

  test('C29: a handle that another resource knows is assumed to be signaled', async () => {
    const stack = await openStacks().create(stored({ Ref: 'Anchor' }, {}, LATE_FAILURE));
    assert.equal(stack.StackStatus, 'CREATE_COMPLETE');
  });

  verify(
    'a signal that nothing waits for is ignored',
    'cloudformation/signal_resource_is_lenient',
    async (cfn) => {
      await cfn.create(MINIMAL);
      for (const LogicalResourceId of ['Anchor', 'Lost']) {
        assert.equal(
          (await cfn.run('SignalResource', { ...signal('a'), LogicalResourceId })).StackStatus,
          'CREATE_COMPLETE',
        );
      }
    },
  );
});

describe('Verified on AWS: nested stacks and imports', () => {
  verify(
    'a nested stack follows its parent',
    'cloudformation/nested_stack_parentage_and_cascade_delete',
    async (cfn) => {
      const parent = await upload(cfn, {
        ...stored('one'),
        Outputs: toOutputs({ Text: { 'Fn::GetAtt': ['Stored', 'Value'] } }),
      });
      const stack = await cfn.create({
        ...parent,
        Outputs: toOutputs({
          Id: { Ref: 'Child' },
          Text: { 'Fn::GetAtt': ['Child', 'Outputs.Text'] },
        }),
      });
      const { ParentId, RootId } = await cfn.describe(stack.outputs.Id);
      assert.deepEqual(
        [stack.outputs.Text, stack.RootId, ParentId, RootId],
        ['one', undefined, stack.StackId, stack.StackId],
      );
      await cfn.run('DeleteStack');
      assert.deepEqual(
        [(await cfn.describe(stack.outputs.Id)).StackStatus, await cfn.readParameter('/stored')],
        ['DELETE_COMPLETE', undefined],
      );
    },
  );

  verify(
    'a capability that only a nested stack needs fails that stack',
    'cloudformation/execute_changeset_missing_capabilities_rejected',
    async (cfn) => {
      const parent = await upload(cfn, {
        Resources: { Team: { Type: 'AWS::IAM::Group', Properties: { GroupName: 'team' } } },
      });
      assert.equal((await cfn.plan(parent, { ChangeSetType: 'CREATE' })).Status, 'CREATE_COMPLETE');
      assert.equal(
        (await cfn.run('ExecuteChangeSet', { ChangeSetName: 'next' })).StackStatus,
        'ROLLBACK_COMPLETE',
      );
      assertIncludes(
        await cfn.listHistory('Child'),
        'CREATE_FAILED: Requires capabilities : [CAPABILITY_NAMED_IAM]',
      );
    },
  );

  test('a log group that the API created can be imported, and is deleted with its stack', async () => {
    const cfn = openStacks();
    const group = (attributes: object) => ({
      Resources: {
        Logs: { Type: 'AWS::Logs::LogGroup', Properties: { LogGroupName: '/web' }, ...attributes },
      },
    });
    await cfn.account.call('logs', 'CreateLogGroup', { logGroupName: '/web' });
    const ResourcesToImport = [
      {
        ResourceType: 'AWS::Logs::LogGroup',
        LogicalResourceId: 'Logs',
        ResourceIdentifier: { LogGroupName: '/web' },
      },
    ];
    await cfn.plan(group(RETAIN), { ChangeSetType: 'IMPORT', ResourcesToImport });
    assert.equal(
      (await cfn.run('ExecuteChangeSet', { ChangeSetName: 'next' })).StackStatus,
      'IMPORT_COMPLETE',
    );
    await cfn.update(group({}));
    await cfn.run('DeleteStack');
    assert.deepEqual((await cfn.account.call('logs', 'DescribeLogGroups', {})).logGroups, []);
  });

  verify(
    'ImportExistingResources adopts a named resource',
    'cloudformation/import_existing_resources_adopts_named_parameter',
    async (cfn) => {
      const template = (value: string) => ({
        Resources: { Stored: buildParameter('/stored', value, RETAIN) },
      });
      await cfn.create(template('one'), { StackName: 'earlier' });
      await cfn.run('DeleteStack', { StackName: 'earlier' });
      assert.equal(
        (await cfn.create(template('two'), { StackName: 'plain' })).StackStatus,
        'ROLLBACK_COMPLETE',
      );
      const { Changes } = await cfn.plan(template('one'), {
        ChangeSetType: 'CREATE',
        ImportExistingResources: true,
      });
      assert.deepEqual(
        [Changes[0].ResourceChange.Action, Changes[0].ResourceChange.PhysicalResourceId],
        ['Import', '/stored'],
      );
      assert.equal(
        (await cfn.run('ExecuteChangeSet', { ChangeSetName: 'next' })).StackStatus,
        'CREATE_COMPLETE',
      );
      await cfn.update(template('two'));
      assert.equal(await cfn.readParameter('/stored'), 'two');
    },
  );
});
