import assert from 'node:assert/strict';
import { describe } from 'node:test';
import { getStackSettings } from '../../../src/runtime/world/index.ts';
import {
  assertIncludes,
  buildParameter,
  buildWait,
  HANDLE,
  MINIMAL,
  type SteppedStacks,
  toBody,
  toOutputs,
  verify,
} from '../../support/stepped-stacks.ts';

const beside = (others: object) => ({ Resources: { Anchor: HANDLE, ...others } });
const queue = (QueueName: string, VisibilityTimeout = 30) => ({
  Type: 'AWS::SQS::Queue',
  Properties: { QueueName, VisibilityTimeout },
});
const toQueueUrl = (name: string) => `https://sqs.us-east-1.amazonaws.com/123456789012/${name}`;
const role = (more = {}) => ({
  Type: 'AWS::IAM::Role',
  Properties: {
    AssumeRolePolicyDocument: {
      Statement: [
        {
          Effect: 'Allow',
          Principal: { Service: 'ecs-tasks.amazonaws.com' },
          Action: 'sts:AssumeRole',
        },
      ],
    },
    ...more,
  },
});
const ALLOW = { Effect: 'Allow', Action: 'Update:*', Principal: '*', Resource: '*' };
const toPolicy = (...actions: string[]) => ({
  StackPolicyBody: JSON.stringify({
    Statement: [
      ALLOW,
      ...actions.map((Action) => ({
        ...ALLOW,
        Effect: 'Deny',
        Action,
        Resource: 'LogicalResourceId/Stored',
      })),
    ],
  }),
});
const COMPLETE = 'CREATE_COMPLETE';

async function execute(cfn: SteppedStacks, template: object, more = {}) {
  await cfn.plan(template, more);
  return cfn.run('ExecuteChangeSet', { ChangeSetName: 'next' });
}

async function assertDeletes(cfn: SteppedStacks, input = {}) {
  assert.equal((await cfn.run('DeleteStack', input)).StackStatus, 'DELETE_COMPLETE');
  await cfn.refuse('DescribeStacks', {}, 'Stack with id app does not exist');
  await cfn.refuse('UpdateStack', toBody(MINIMAL), 'Stack [app] does not exist');
}

/** Returns the names that occur in the account's resources. */
function listExisting(cfn: SteppedStacks, names: string[]) {
  const account = JSON.stringify(
    Object.values(cfn.account.world.accounts).map(({ other }) => other),
  );
  return names.filter((name) => account.includes(name));
}

async function failBucketDeletion(cfn: SteppedStacks) {
  const Files = { Type: 'AWS::S3::Bucket', Properties: { BucketName: 'uploads' } };
  await cfn.create({ Resources: { Files, Stored: buildParameter('/stored') } });
  await cfn.account.call('s3', 'PutObject', { Bucket: 'uploads', Key: 'a', Body: 'YQ==' });
  assert.equal((await cfn.run('DeleteStack')).StackStatus, 'DELETE_FAILED');
}

async function listKeys(cfn: SteppedStacks) {
  const { Contents } = await cfn.account.call('s3', 'ListObjectsV2', { Bucket: 'uploads' });
  return Contents.map(({ Key }: { Key: string }) => Key);
}

describe('Verified on AWS: creating and updating a stack', () => {
  verify(
    'a stack gains and loses a resource',
    'cloudformation/create_stack_reaches_complete, cloudformation/update_stack_add_resource, cloudformation/update_stack_remove_resource, cloudformation/delete_stack_reaches_complete',
    async (cfn) => {
      assert.equal((await cfn.create(MINIMAL)).StackStatus, COMPLETE);
      assert.equal((await cfn.update(beside({ Extra: HANDLE }))).StackStatus, 'UPDATE_COMPLETE');
      assert.deepEqual(await cfn.listStatuses(), { Anchor: COMPLETE, Extra: COMPLETE });
      assert.match((await cfn.listIds()).Extra, /^https:\/\/.*s3/);
      assert.equal((await cfn.update(MINIMAL)).StackStatus, 'UPDATE_COMPLETE');
      assert.deepEqual(await cfn.listStatuses(), { Anchor: COMPLETE });
      await assertDeletes(cfn);
    },
  );

  verify(
    'a change set adds a resource, and an update deletes another',
    'cloudformation/execute_change_set, cloudformation/redeploy_with_changed_template_applies_the_change, cloudformation/update_stack_adds_then_removes_a_real_queue',
    async (cfn) => {
      const [Jobs, Mail] = [queue('jobs'), queue('mail')];
      await execute(cfn, { Resources: { Jobs } }, { ChangeSetType: 'CREATE' });
      const { StackStatus } = await execute(cfn, { Resources: { Jobs, Mail } });
      assert.equal(StackStatus, 'UPDATE_COMPLETE');
      assert.deepEqual(await cfn.listStatuses(), { Jobs: COMPLETE, Mail: COMPLETE });
      assert.deepEqual(await cfn.listIds(), { Jobs: toQueueUrl('jobs'), Mail: toQueueUrl('mail') });
      await cfn.update({ Resources: { Mail } });
      assert.deepEqual(listExisting(cfn, ['jobs', 'mail']), ['mail']);
      await assertDeletes(cfn);
      assert.deepEqual(listExisting(cfn, ['mail']), []);
    },
  );

  verify(
    'only a new name replaces a queue',
    'cloudformation/update_stack_replaces_a_renamed_queue_and_updates_visibility_in_place',
    async (cfn) => {
      const template = (name: string, seconds: number) => ({
        Resources: { Jobs: queue(name, seconds) },
        Outputs: toOutputs({ Url: { Ref: 'Jobs' } }),
      });
      await cfn.create(template('early', 10));
      assert.equal((await cfn.update(template('early', 20))).outputs.Url, toQueueUrl('early'));
      assert.equal((await cfn.update(template('later', 20))).outputs.Url, toQueueUrl('later'));
      assert.deepEqual(listExisting(cfn, ['early', 'later']), ['later']);
    },
  );

  verify(
    'a change set follows and checks DependsOn',
    'cloudformation/changeset_execution_dependency_ordering',
    async (cfn) => {
      const topic = (DependsOn?: string) => ({ Type: 'AWS::SNS::Topic', DependsOn });
      const type = { ChangeSetType: 'CREATE' };
      await cfn.refuse(
        'CreateChangeSet',
        { ...toBody({ Resources: { A: topic('Lost') } }), ChangeSetName: 'next', ...type },
        'Template format error: Unresolved resource dependencies [Lost] in the Resources block of the template',
      );
      await execute(cfn, { Resources: { A: topic('B'), B: topic('C'), C: topic() } }, type);
      const completed = (await cfn.listEvents()).filter((one) => one.ResourceStatus === COMPLETE);
      assert.deepEqual(
        completed.map((one) => one.LogicalResourceId),
        ['C', 'B', 'A', 'app'],
      );
    },
  );

  verify(
    'only an operation from a change set has a ChangeSetId',
    'cloudformation/cdk_deploy_method_direct_creates_and_updates_without_a_change_set',
    async (cfn) => {
      const template = (Step: string) => ({
        Resources: { Stored: buildParameter('/stored', Step) },
      });
      assert.equal((await cfn.create(template('a'))).ChangeSetId, undefined);
      assert.equal((await cfn.update(template('b'))).ChangeSetId, undefined);
      await execute(cfn, template('c'));
      // The CDK CLI deletes the change set that it has executed.
      const { ChangeSetId, StackId: StackName } = await cfn.run('DeleteChangeSet', {
        ChangeSetName: 'next',
      });
      assert.match(
        ChangeSetId,
        /^arn:aws:cloudformation:us-east-1:\d{12}:changeSet\/next\/[\da-f-]+$/,
      );
      await cfn.refuse(
        'DescribeChangeSet',
        { StackName, ChangeSetName: 'next' },
        'ChangeSet [next] does not exist',
        'ChangeSetNotFoundException',
      );
      assert.deepEqual((await cfn.call('ListChangeSets', { StackName })).Summaries, []);
    },
  );

  for (const [source, action, Role, capability] of [
    [
      'cloudformation/create_stack_missing_capabilities_rejected',
      'CreateStack',
      role(),
      'CAPABILITY_IAM',
    ],
    [
      'cloudformation/missing_capability_iam_error',
      'CreateStack',
      role({ RoleName: 'task' }),
      'CAPABILITY_NAMED_IAM',
    ],
    [
      'cloudformation/update_stack_insufficient_capabilities_rejected',
      'UpdateStack',
      role(),
      'CAPABILITY_IAM',
    ],
  ] as const) {
    verify(`${action} needs ${capability}`, source, async (cfn) => {
      if (action === 'UpdateStack') await cfn.create(MINIMAL);
      const input = toBody(beside({ Role }));
      const message = `Requires capabilities : [${capability}]`;
      await cfn.refuse(action, input, message, 'InsufficientCapabilitiesException');
      await cfn.run(action, { ...input, Capabilities: [capability] });
      assert.deepEqual(await cfn.listStatuses(), { Anchor: COMPLETE, Role: COMPLETE });
    });
  }

  verify(
    'a change set that lacks a capability creates no stack',
    'cloudformation/create_changeset_missing_capabilities_rejected',
    async (cfn) => {
      const template = beside({ Role: role() });
      const input = { ChangeSetName: 'next', ChangeSetType: 'CREATE' };
      await cfn.refuse(
        'CreateChangeSet',
        { ...input, ...toBody(template) },
        'Requires capabilities : [CAPABILITY_IAM]',
        'InsufficientCapabilitiesException',
      );
      await cfn.refuse(
        'DescribeChangeSet',
        { ChangeSetName: 'next' },
        'Stack [app] does not exist',
      );
      const { Status } = await cfn.plan(template, { ...input, Capabilities: ['CAPABILITY_IAM'] });
      assert.equal(Status, COMPLETE);
    },
  );

  verify(
    'an update waits for the one in progress',
    'cloudformation/deep_cloudformation_3_cfn_flight_update_while_wait_condition_barriered_rejected_then_succeeds',
    async (cfn) => {
      const Gate = {
        Type: 'AWS::CloudFormation::WaitCondition',
        CreationPolicy: { ResourceSignal: { Timeout: 'PT10M' } },
      };
      const { StackId } = await cfn.create(MINIMAL);
      await cfn.call('UpdateStack', toBody(beside({ Gate })));
      await cfn.account.advance(60_000);
      const next = beside({ Gate, Extra: HANDLE });
      const message = `Stack:${StackId} is in UPDATE_IN_PROGRESS state and can not be updated.`;
      await cfn.refuse('UpdateStack', toBody(next), message);
      assert.deepEqual(await cfn.listStatuses(), { Anchor: COMPLETE, Gate: 'CREATE_IN_PROGRESS' });
      const signal = { LogicalResourceId: 'Gate', UniqueId: 'a', Status: 'SUCCESS' };
      assert.equal((await cfn.run('SignalResource', signal)).StackStatus, 'UPDATE_COMPLETE');
      await cfn.update(next);
      assert.deepEqual(await cfn.listStatuses(), {
        Anchor: COMPLETE,
        Extra: COMPLETE,
        Gate: COMPLETE,
      });
    },
  );

  verify(
    'a CDK stack needs the parameter of its bootstrap stack',
    'cloudformation/cdk_default_synthesizer_needs_bootstrap_without_user_assets',
    async (cfn) => {
      const Name = '/cdk-bootstrap/team/version';
      const read = () => cfn.account.call('ssm', 'GetParameter', { Name });
      await assert.rejects(read(), { code: 'ParameterNotFound', message: '' });
      await cfn.create(
        { Resources: { Version: buildParameter(Name, '30') } },
        { StackName: 'toolkit' },
      );
      assert.equal((await read()).Parameter.Value, '30');
      const Version = { Type: 'AWS::SSM::Parameter::Value<String>', Default: Name };
      assert.equal(
        (await cfn.create({ ...MINIMAL, Parameters: { Version } })).StackStatus,
        COMPLETE,
      );
    },
  );
});

describe('Verified on AWS: recovering from a failure', () => {
  verify(
    'a stack that rolled back its creation is deleted and created again',
    'cloudformation/cdk_deploy_replaces_a_rollback_complete_stack_with_a_new_one',
    async (cfn) => {
      const template = (name: string) => ({
        Resources: { A: buildParameter('/a'), B: buildParameter(name, 'b', { DependsOn: 'A' }) },
      });
      const { StackId, StackStatus } = await execute(cfn, template('/a'), {
        ChangeSetType: 'CREATE',
      });
      assert.equal(StackStatus, 'ROLLBACK_COMPLETE');
      const history = await cfn.listHistory('B');
      assertIncludes(history, `CREATE_FAILED: /a already exists in stack ${StackId}`);
      assert.equal(history.at(-1), 'DELETE_COMPLETE');
      await assertDeletes(cfn);
      assert.notEqual(
        (await execute(cfn, template('/b'), { ChangeSetType: 'CREATE' })).StackId,
        StackId,
      );
      assert.deepEqual(await cfn.listIds(), { A: '/a', B: '/b' });
    },
  );

  verify(
    'a reserved variable rolls back the update of a function',
    'cloudformation/deploy_cdk_update_rejected_by_aws_rolls_back_keeping_prior_config',
    async (cfn) => {
      const template = (Variables: object) => ({
        Resources: {
          Hook: {
            Type: 'AWS::Lambda::Function',
            Properties: {
              Role: 'arn:aws:iam::123456789012:role/hook',
              Runtime: 'nodejs22.x',
              Handler: 'index.run',
              Code: { ZipFile: 'exports.run = async () => {};' },
              Environment: { Variables },
            },
          },
        },
      });
      await cfn.create(template({ MODE: 'early' }));
      const { StackStatus } = await cfn.update(template({ MODE: 'later', AWS_REGION: 'a' }));
      assert.equal(StackStatus, 'UPDATE_ROLLBACK_COMPLETE');
      assert.deepEqual(listExisting(cfn, ['early', 'later']), ['early']);
      const history = (await cfn.listHistory('Hook')).join('\n');
      assert.equal((await cfn.update(template({ MODE: 'later' }))).StackStatus, 'UPDATE_COMPLETE');
      assert.match(
        history,
        /^UPDATE_FAILED: Resource handler returned message: "Lambda was unable .* request: AWS_REGION \(Service: Lambda, Status Code: 400, Request ID: .*, HandlerErrorCode: InvalidRequest\)$/m,
      );
    },
  );

  verify(
    'RollbackStack follows a timeout',
    'cloudformation/stack_rollback_after_failure',
    async (cfn) => {
      const failed = await cfn.create(beside({ Gate: buildWait(10) }), { DisableRollback: true });
      assert.equal(failed.StackStatus, 'CREATE_FAILED');
      await cfn.run('RollbackStack');
      const listed = await cfn.call('ListStacks', { StackStatusFilter: ['ROLLBACK_COMPLETE'] });
      assert.equal(listed.StackSummaries[0].StackId, failed.StackId);
    },
  );

  verify(
    'an update can be canceled as soon as it starts',
    'cloudformation/stack_cancel_update_rollback_lifecycle',
    async (cfn) => {
      const Stored = buildParameter('/stored');
      await cfn.create({ Resources: { Stored } });
      await cfn.call('UpdateStack', toBody(beside({ Stored, Gate: buildWait(600) })));
      assert.equal((await cfn.run('CancelUpdateStack')).StackStatus, 'UPDATE_ROLLBACK_COMPLETE');
      assert.deepEqual(await cfn.listIds(), { Stored: '/stored' });
    },
  );

  for (const [source, cancels] of [
    [
      'cloudformation/stack_continue_update_rollback_lifecycle, cloudformation/continue_update_rollback_on_stable_stack_fails',
      false,
    ],
    ['cloudformation/stack_update_cancel_then_continue_rollback', true],
  ] as const) {
    verify(
      `ContinueUpdateRollback retries the rollback of a ${cancels ? 'canceled' : 'failed'} update`,
      source,
      async (cfn) => {
        const template = (Revision: number) => ({
          Resources: {
            Jobs: { Type: 'AWS::SNS::Topic' },
            Job: { Type: 'Custom::Job', Properties: { ServiceToken: { Ref: 'Jobs' }, Revision } },
          },
        });
        await cfn.create(template(1));
        await cfn.call('UpdateStack', toBody(template(2)));
        await cfn.account.advance(20_000);
        if (cancels) await cfn.call('CancelUpdateStack');
        assert.equal((await cfn.settle()).StackStatus, 'UPDATE_ROLLBACK_FAILED');
        const { world } = cfn.account;
        const [stack] = Object.values(world.engine.stacks);
        // From now on, the handler succeeds.
        Object.assign(getStackSettings(world, stack ?? assert.fail()) ?? {}, { scenario: null });
        assert.equal(
          (await cfn.run('ContinueUpdateRollback')).StackStatus,
          'UPDATE_ROLLBACK_COMPLETE',
        );
        await cfn.refuse(
          'ContinueUpdateRollback',
          {},
          'RollbackUpdatedStack cannot be called from current stack status',
        );
        if (cancels) return;
        await assertDeletes(cfn);
        await cfn.refuse('ContinueUpdateRollback', {}, 'Stack: app does not exist');
      },
      'world: { functions: { Jobs: { responds: { Update: failed }, after: 1m } } }',
    );
  }

  verify(
    'a deletion fails again until it is forced',
    'cloudformation/deep_cloudformation_1_cfn_enforce_force_delete_stack_orphans_functional_bucket',
    async (cfn) => {
      await failBucketDeletion(cfn);
      assert.equal((await cfn.run('DeleteStack')).StackStatus, 'DELETE_FAILED');
      const history = await cfn.listHistory('Files');
      assert.equal(history.filter((line) => line.startsWith('DELETE_FAILED')).length, 2);
      await assertDeletes(cfn, { DeletionMode: 'FORCE_DELETE_STACK' });
      await cfn.account.call('s3', 'PutObject', { Bucket: 'uploads', Key: 'b', Body: 'Yg==' });
      assert.deepEqual(await listKeys(cfn), ['a', 'b']);
    },
  );

  verify(
    'RetainResources keeps a bucket with its objects',
    'cloudformation/delete_stack_retain_resources_leaves_the_retained_bucket_intact',
    async (cfn) => {
      await failBucketDeletion(cfn);
      assert.equal(await cfn.readParameter('/stored'), undefined);
      assert.match(
        (await cfn.listHistory('Files')).at(-1) ?? '',
        /^DELETE_FAILED: Resource handler returned message: "The bucket you tried to delete is not empty \(Service: S3, Status Code: 409, Request ID: [A-Z\d]+, Extended Request ID: [\w+/=]+\) \(SDK Attempt Count: 1\)" \(RequestToken: [\da-f-]{36}, HandlerErrorCode: GeneralServiceException\)$/,
      );
      await assertDeletes(cfn, { RetainResources: ['Files'] });
      assert.deepEqual(await listKeys(cfn), ['a']);
    },
  );
});

describe('Verified on AWS: protected resources and stacks', () => {
  verify(
    'a deletion skips only the retained table',
    'cloudformation/cdk_table_default_removal_policy_retains_past_destroy',
    async (cfn) => {
      const table = (TableName: string, DeletionPolicy: string) => ({
        Type: 'AWS::DynamoDB::Table',
        DeletionPolicy,
        Properties: {
          TableName,
          BillingMode: 'PAY_PER_REQUEST',
          KeySchema: [{ AttributeName: 'id', KeyType: 'HASH' }],
          AttributeDefinitions: [{ AttributeName: 'id', AttributeType: 'S' }],
        },
      });
      const { StackId } = await cfn.create({
        Resources: { Orders: table('orders', 'Retain'), Carts: table('carts', 'Delete') },
      });
      await assertDeletes(cfn);
      assert.deepEqual(listExisting(cfn, ['orders', 'carts']), ['orders']);
      const skipped = (await cfn.listEvents(StackId)).filter(
        (one) => one.ResourceStatus === 'DELETE_SKIPPED',
      );
      assert.deepEqual(
        skipped.map((one) => one.LogicalResourceId),
        ['Orders'],
      );
    },
  );

  verify(
    'C31: termination protection does not prevent an update from deleting a resource',
    'cloudformation/termination_protection_allows_an_update_that_deletes_a_resource_but_blocks_delete, cloudformation/cdk_destroy_refused_while_termination_protection_is_enabled',
    async (cfn) => {
      await cfn.create(beside({ Jobs: queue('jobs') }), { EnableTerminationProtection: true });
      const stack = await cfn.update(MINIMAL);
      assert.deepEqual(
        [stack.StackStatus, stack.EnableTerminationProtection, listExisting(cfn, ['jobs'])],
        ['UPDATE_COMPLETE', true, []],
      );
      await cfn.refuse(
        'DeleteStack',
        {},
        'Stack [app] cannot be deleted while TerminationProtection is enabled',
      );
      const freed = await cfn.run('UpdateTerminationProtection', {
        EnableTerminationProtection: false,
      });
      assert.equal(freed.EnableTerminationProtection, false);
      await assertDeletes(cfn);
    },
  );

  verify(
    'C31: a nested stack has no protection of its own, and is deleted with its parent',
    'cloudformation/cdk_nested_stack_is_tracked_and_cascades_on_delete',
    async (cfn) => {
      const child = {
        Resources: { Stored: buildParameter('/stored') },
        Outputs: toOutputs({ Name: { Ref: 'Stored' } }),
      };
      await cfn.account.call('s3', 'CreateBucket', { Bucket: 'assets' });
      await cfn.account.call('s3', 'PutObject', {
        Bucket: 'assets',
        Key: 'child',
        Body: btoa(JSON.stringify(child)),
      });
      const Properties = { TemplateURL: 'https://s3.us-east-1.amazonaws.com/assets/child' };
      const { StackId, outputs } = await cfn.create({
        Resources: { Child: { Type: 'AWS::CloudFormation::Stack', Properties } },
        Outputs: toOutputs({ Name: { 'Fn::GetAtt': ['Child', 'Outputs.Name'] } }),
      });
      const { Child } = await cfn.listIds();
      await cfn.refuse(
        'UpdateTerminationProtection',
        { StackName: Child, EnableTerminationProtection: true },
        `Termination protection cannot be updated due to stack [${Child}] being a substack`,
      );
      const { ParentId, RootId, EnableTerminationProtection } = await cfn.describe(Child);
      assert.deepEqual(
        [ParentId, RootId, EnableTerminationProtection, outputs.Name],
        [StackId, StackId, false, '/stored'],
      );
      await assertDeletes(cfn);
      assert.equal((await cfn.describe(Child)).StackStatus, 'DELETE_COMPLETE');
      assert.equal(await cfn.readParameter('/stored'), undefined);
    },
  );

  verify(
    'a policy against replacement allows other changes',
    'cloudformation/stack_policy_blocks_unauthorized_updates',
    async (cfn) => {
      const template = (name: string, value: string) =>
        beside({ Stored: buildParameter(name, value) });
      const read = () => Promise.all(['/old', '/new'].map(cfn.readParameter));
      await cfn.create(template('/old', 'one'));
      await cfn.call('SetStackPolicy', toPolicy('Update:Replace'));
      await cfn.update(template('/old', 'two'));
      assert.equal(
        (await cfn.update(template('/new', 'two'))).StackStatus,
        'UPDATE_ROLLBACK_COMPLETE',
      );
      assert.deepEqual(
        (await cfn.listHistory('Stored')).filter((line) => line.startsWith('UPDATE_FAILED')),
        [
          'UPDATE_FAILED: Action denied by stack policy: Statement [#1] does not allow [Update:Replace] for resource [LogicalResourceId/Stored];',
        ],
      );
      assert.deepEqual(await read(), ['two', undefined]);
      await cfn.call('SetStackPolicy', toPolicy());
      await cfn.update(template('/new', 'two'));
      assert.deepEqual(await read(), [undefined, 'two']);
    },
  );

  verify(
    'a denied change also restores unprotected resources',
    'cloudformation/stack_policy_roundtrip_and_enforcement',
    async (cfn) => {
      const template = (value: string) => ({
        Resources: {
          Open: buildParameter('/open', value),
          Stored: buildParameter('/stored', value),
        },
      });
      const update = async () => [
        (await cfn.update(template('two'))).StackStatus,
        ...(await Promise.all(['/open', '/stored'].map(cfn.readParameter))),
      ];
      await cfn.create(template('one'));
      await cfn.call('SetStackPolicy', toPolicy('Update:*'));
      assert.deepEqual(await cfn.call('GetStackPolicy'), toPolicy('Update:*'));
      assert.deepEqual(await update(), ['UPDATE_ROLLBACK_COMPLETE', 'one', 'one']);
      assert.match((await cfn.listHistory('Stored')).join('\n'), /^UPDATE_FAILED: .*policy/m);
      await cfn.call('SetStackPolicy', toPolicy());
      assert.deepEqual(await update(), ['UPDATE_COMPLETE', 'two', 'two']);
    },
  );

  verify(
    'C12: an event says why an export in use cannot change or be deleted',
    'cloudformation/deploy_cdk_cross_stack_export_ordering_and_in_use_guard',
    async (cfn) => {
      const template = (value: string, Note: string) => ({
        Resources: {
          Stored: buildParameter('/stored', value),
          Note: buildParameter('/note', Note),
        },
        Outputs: {
          Shared: { Value: { 'Fn::GetAtt': ['Stored', 'Value'] }, Export: { Name: 'shared' } },
        },
      });
      const readReason = async () =>
        (await cfn.listEvents()).findLast(
          (one) => one.LogicalResourceId === 'app' && one.ResourceStatusReason,
        ).ResourceStatusReason;
      await cfn.create(template('one', 'a'));
      const Copy = buildParameter('/copy', { 'Fn::ImportValue': 'shared' });
      await cfn.create({ Resources: { Copy } }, { StackName: 'user' });
      assert.equal((await cfn.update(template('one', 'b'))).StackStatus, 'UPDATE_COMPLETE');
      await cfn.update(template('two', 'b'));
      assert.equal(
        await readReason(),
        'Update canceled. Cannot update export shared as it is in use by user.',
      );
      await cfn.run('DeleteStack');
      assert.equal(
        await readReason(),
        'Delete canceled. Cannot delete export shared as it is in use by user.',
      );
      assert.deepEqual(await Promise.all(['/stored', '/copy'].map(cfn.readParameter)), [
        'one',
        'one',
      ]);
      await cfn.run('DeleteStack', { StackName: 'user' });
      await assertDeletes(cfn);
    },
  );
});
