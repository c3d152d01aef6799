/** Log groups in templates and in the API. Titles cite aws/aws-emulator-evaluation-suite. */
import assert from 'node:assert/strict';
import type { JsonObject } from '../../../src/base/common/index.ts';
import { listFailures, toResource, verifyRejection } from '../../support/resource-rejections.ts';
import { ON_FARGATE, pluck } from '../../support/service-account.ts';
import {
  assertIncludes,
  type SteppedStacks,
  toOutputs,
  verify,
} from '../../support/stepped-stacks.ts';

const STACKS = 'cloudformation__logs';
const INVALID = 'InvalidParameterException';
const GROUP_ARN = 'arn:aws:logs:us-east-1:123456789012:log-group';
const NO_GROUP = 'The specified log group does not exist.';
const STANDARD_ONLY = 'This operation is only supported on the Standard log class.';
const LINES = ['GET /cart 200', 'GET /pay 500', 'POST /pay 200', 'get /health', '/cart GET'];
const SCENARIO = JSON.stringify({ images: { 'shop:1': { output: LINES.join('\n') } } });

const toGroup = (more = {}) => toResource('Logs::LogGroup', { LogGroupName: 'web', ...more });
const only = (more = {}) => ({ Resources: { Item: toGroup(more) } });
const toFilter = (FilterPattern: string, LogGroupName: unknown = { Ref: 'Group' }) =>
  toResource('Logs::MetricFilter', {
    LogGroupName,
    FilterPattern,
    MetricTransformations: [{ MetricName: 'Lines', MetricNamespace: 'Shop', MetricValue: '1' }],
  });
const withFilter = (pattern: string, group = {}) => ({
  Group: toGroup(group),
  Item: toFilter(pattern),
});
const withSubscription = (DestinationArn: string) => ({
  Group: toGroup(),
  Item: toResource('Logs::SubscriptionFilter', {
    LogGroupName: { Ref: 'Group' },
    FilterPattern: '',
    DestinationArn,
  }),
});

function withStreamRole(Service: string, more = {}) {
  const Statement = [
    { Effect: 'Allow', Action: 'sts:AssumeRole', Principal: { Service }, ...more },
  ];
  const write = { Effect: 'Allow', Action: 'kinesis:PutRecord', Resource: '*' };
  return {
    Group: toGroup(),
    Stream: toResource('Kinesis::Stream', { ShardCount: 1 }),
    Role: toResource('IAM::Role', {
      AssumeRolePolicyDocument: { Statement },
      Policies: [{ PolicyName: 'write', PolicyDocument: { Statement: [write] } }],
    }),
    Item: toResource('Logs::SubscriptionFilter', {
      LogGroupName: { Ref: 'Group' },
      FilterPattern: '',
      DestinationArn: { 'Fn::GetAtt': ['Stream', 'Arn'] },
      RoleArn: { 'Fn::GetAtt': ['Role', 'Arn'] },
    }),
  };
}

/** @param group - The only group that CloudWatch Logs may encrypt with the key */
function withKey(group: string, { Enabled = true, isUsed = true } = {}) {
  const grant = { Effect: 'Allow', Action: 'kms:*', Resource: '*' };
  const Statement = [
    { ...grant, Principal: { AWS: 'arn:aws:iam::123456789012:root' } },
    {
      ...grant,
      Principal: { Service: 'logs.us-east-1.amazonaws.com' },
      Condition: { ArnEquals: { 'kms:EncryptionContext:aws:logs:arn': `${GROUP_ARN}:${group}` } },
    },
  ];
  return {
    Key: toResource('KMS::Key', { Enabled, KeyPolicy: { Statement } }),
    Item: toGroup(isUsed ? { KmsKeyId: { 'Fn::GetAtt': ['Key', 'Arn'] } } : {}),
  };
}

const call = (cfn: SteppedStacks, action: string, input: JsonObject = {}) =>
  cfn.account.call('logs', action, input);
const listGroups = async (cfn: SteppedStacks, input = {}) =>
  (await call(cfn, 'DescribeLogGroups', input)).logGroups;

/** Runs two tasks, a minute apart, that write `LINES` to the group `web`. */
async function writeLogs(cfn: SteppedStacks, group = {}) {
  await cfn.create(only(group));
  const ecs = (action: string, input: JsonObject) => cfn.account.call('ecs', action, input);
  const options = {
    'awslogs-group': 'web',
    'awslogs-region': 'us-east-1',
    'awslogs-stream-prefix': 'job',
  };
  await ecs('CreateCluster', {});
  await ecs('RegisterTaskDefinition', {
    family: 'job',
    requiresCompatibilities: ['FARGATE'],
    networkMode: 'awsvpc',
    cpu: '256',
    memory: '512',
    executionRoleArn: 'arn:aws:iam::123456789012:role/external',
    containerDefinitions: [
      { name: 'app', image: 'shop:1', logConfiguration: { logDriver: 'awslogs', options } },
    ],
  });
  for (let count = 0; count < 2; count += 1) {
    await ecs('RunTask', { taskDefinition: 'job', ...ON_FARGATE });
    await cfn.account.advance(120_000);
  }
  const request = { logGroupName: 'web', orderBy: 'LastEventTime' };
  const [first, second] = (await call(cfn, 'DescribeLogStreams', request)).logStreams;
  const read = (action: string, input = {}) => call(cfn, action, { logGroupName: 'web', ...input });
  return { first, second, read };
}

for (const [source, reason, bad, good] of [
  [
    'deploy_log_group_cfn_invalid_retention_rejected, logs/put_retention_policy_invalid_value_rejected',
    'Invalid retention value. Valid values are: [1, 3, 5, 7, 14, 30, 60, 90, 120, 150, 180, 365, 400, 545, 731, 1096, 1827, 2192, 2557, 2922, 3288, 3653]',
    { Item: toGroup({ RetentionInDays: 10 }) },
    { Item: toGroup({ RetentionInDays: 14 }) },
  ],
  [
    'deep_cwlogs_semantics_retention_zero_rejected_and_unset_retention_absent',
    'Invalid retention value.',
    { Item: toGroup({ RetentionInDays: 0 }) },
    { Item: toGroup() },
  ],
  [
    'kms_grant_scoped_to_another_log_group_rejected',
    `The specified KMS key does not exist or is not allowed to be used with Arn '${GROUP_ARN}:web'`,
    withKey('api'),
    withKey('web'),
  ],
  [
    'infrequent_access_log_group_class_restrictions',
    STANDARD_ONLY,
    withFilter('500', { LogGroupClass: 'INFREQUENT_ACCESS' }),
    withFilter('500', { LogGroupClass: 'STANDARD' }),
  ],
  [
    'put_metric_filter_invalid_pattern_rejected',
    "If a filter pattern starts with '[' it must end with ']'",
    withFilter('[method, path'),
    withFilter('[method, path]\n'),
  ],
  [
    'filter_log_events_bare_exists_selector_rejected',
    'Invalid metric filter pattern',
    withFilter('{ $.user EXISTS }'),
    withFilter('{ $.user NOT EXISTS }'),
  ],
  [
    'put_subscription_filter_invalid_destination_fails',
    '1 validation error detected: Unable to parse destinationArn shipper',
    withSubscription('shipper'),
    withSubscription('arn:aws:lambda:us-east-1:123456789012:function:shipper'),
  ],
  [
    'e2e_subscription_filter_invalid_role_rejected',
    'Could not deliver test message to specified Kinesis stream. Check if the given Kinesis stream is in ACTIVE state.',
    withStreamRole('ecs-tasks.amazonaws.com'),
    withStreamRole('logs.us-east-1.amazonaws.com', {
      Condition: { StringLike: { 'aws:SourceArn': 'arn:aws:logs:us-east-1:123456789012:*' } },
    }),
  ],
] as const) {
  verifyRejection(`logs/${source}`, reason, bad, good);
}

for (const [source, Item] of [
  [
    'put_metric_filter_nonexistent_group_fails, logs/put_metric_filter_nonexistent_log_group_rejected',
    toFilter('500', 'web'),
  ],
  [
    'deploy_log_stream_cfn_into_missing_group_rejected',
    toResource('Logs::LogStream', { LogGroupName: 'web' }),
  ],
] as const) {
  verify(
    `an ${Item.Type} needs its log group`,
    `logs/${source}`,
    async (cfn) => {
      assert.equal((await cfn.create({ Resources: { Item } })).StackStatus, 'ROLLBACK_COMPLETE');
      assert.ok((await listFailures(cfn))[0]?.includes(NO_GROUP));
      assert.deepEqual(await listGroups(cfn), []);
      await cfn.run('DeleteStack');
      const Resources = { Group: toGroup(), Item: { ...Item, DependsOn: 'Group' } };
      assert.equal((await cfn.create({ Resources })).StackStatus, 'CREATE_COMPLETE');
    },
    'world: { log_groups: [] }',
  );
}

for (const [source, reason, Resources] of [
  [
    'associate_kms_key_without_service_permission_rejected',
    `is not allowed to be used with Arn '${GROUP_ARN}:web'`,
    withKey('api'),
  ],
  [
    'deep_logs_2_logcmk_disabled_key_associate_rejected',
    'The specified KMS key is marked as disabled.',
    withKey('web', { Enabled: false }),
  ],
] as const) {
  verify(`"${reason}" fails an update that adds a key`, `logs/${source}`, async (cfn) => {
    await cfn.create(only());
    assert.equal((await cfn.update({ Resources })).StackStatus, 'UPDATE_ROLLBACK_COMPLETE');
    const [failure = ''] = await listFailures(cfn);
    assert.ok(failure.includes(reason), failure);
    assert.equal((await listGroups(cfn))[0].kmsKeyId, undefined);
    await cfn.update({ Resources: withKey('web') });
    assert.match((await listGroups(cfn))[0].kmsKeyId, /^arn:aws:kms:/);
  });
}

verify('a key must be an ARN', 'logs/associate_kms_key_malformed_arn_rejected', async (cfn) => {
  await cfn.create(only());
  const { StackStatus } = await cfn.update(only({ KmsKeyId: 'logs-key' }));
  assert.equal(StackStatus, 'UPDATE_ROLLBACK_COMPLETE');
  assert.equal((await listGroups(cfn))[0].kmsKeyId, undefined);
});

verify(
  'a rejected retention keeps the old one',
  'logs/put_retention_policy_invalid_value_fails',
  async (cfn) => {
    await cfn.create(only({ RetentionInDays: 14 }));
    const { StackStatus } = await cfn.update(only({ RetentionInDays: 10 }));
    assert.equal(StackStatus, 'UPDATE_ROLLBACK_COMPLETE');
    assert.match((await listFailures(cfn))[0] ?? '', /Invalid retention value\. Valid values are/);
    assert.equal((await listGroups(cfn))[0].retentionInDays, 14);
  },
);

verify(
  'protection blocks the deletion of its own group until it is turned off',
  'logs/create_time_protection_blocks_delete_until_cleared_by_arn, logs/put_log_group_deletion_protection_blocks_delete, logs/op_contract_put_log_group_deletion_protection_blocks_delete_rejected',
  async (cfn) => {
    const listFlags = async () => pluck(await listGroups(cfn), 'deletionProtectionEnabled');
    const protectedGroup = toGroup({ DeletionProtectionEnabled: true });
    await cfn.create({
      Resources: { Item: protectedGroup, Api: toGroup({ LogGroupName: 'api' }) },
    });
    assert.deepEqual(await listFlags(), [false, true]);
    await cfn.update(only({ DeletionProtectionEnabled: false }));
    assert.deepEqual(await listFlags(), [false]);
    await cfn.run('DeleteStack');
    assert.deepEqual(await listFlags(), []);
    await cfn.create(only());
    await cfn.update({ Resources: { Item: protectedGroup } });
    assert.equal((await cfn.run('DeleteStack')).StackStatus, 'DELETE_FAILED');
    assert.deepEqual(await listFlags(), [true]);
  },
);

verify('groups are paged', 'logs/describe_log_groups_pagination_no_duplicates', async (cfn) => {
  for (const logGroupName of ['web', 'api']) await call(cfn, 'CreateLogGroup', { logGroupName });
  const first = await call(cfn, 'DescribeLogGroups', { limit: 1 });
  const last = await call(cfn, 'DescribeLogGroups', { limit: 1, nextToken: first.nextToken });
  assert.deepEqual(pluck([...first.logGroups, ...last.logGroups], 'logGroupName'), ['api', 'web']);
  assert.equal(last.nextToken, undefined);
});

verify('a key is removed in place', 'logs/deploy_logs_1_kms_log_group', async (cfn) => {
  await cfn.create({ Resources: withKey('web') });
  const [{ kmsKeyId, ...before }] = await listGroups(cfn);
  assert.match(kmsKeyId, /^arn:aws:kms:/);
  assert.ok(before.creationTime);
  await cfn.update({ Resources: withKey('web', { isUsed: false }) });
  assert.deepEqual(await listGroups(cfn), [before]);
});

verify(
  'a protected group is deleted only after an update turns protection off',
  'logs/deletion_protected_log_group_delete_rejected',
  async (cfn) => {
    await cfn.create(only());
    await cfn.update(only({ DeletionProtectionEnabled: true }));
    await cfn.update(only({ DeletionProtectionEnabled: false }));
    assert.equal((await cfn.run('DeleteStack')).StackStatus, 'DELETE_COMPLETE');
    await assert.rejects(call(cfn, 'DescribeLogStreams', { logGroupName: 'web' }), {
      message: NO_GROUP,
    });
    await cfn.create(only({ DeletionProtectionEnabled: true }));
    assert.equal((await cfn.run('DeleteStack')).StackStatus, 'DELETE_FAILED');
    assert.equal((await listGroups(cfn))[0].deletionProtectionEnabled, true);
  },
);

verify(
  "a stack's group is described until the stack is deleted",
  `${STACKS}/cfn_logs_log_group_retention_and_getatt_read_back_then_not_found_after_delete`,
  async (cfn) => {
    const Outputs = toOutputs({ Arn: { 'Fn::GetAtt': ['Item', 'Arn'] } });
    const { outputs } = await cfn.create({ ...only({ RetentionInDays: 30 }), Outputs });
    const [{ arn, retentionInDays }] = await listGroups(cfn);
    assert.deepEqual([arn, retentionInDays, (await cfn.listIds()).Item], [outputs.Arn, 30, 'web']);
    await cfn.run('DeleteStack');
    assert.deepEqual(await listGroups(cfn), []);
  },
);

verify(
  'a new name replaces a group, and a new retention does not',
  `${STACKS}/deploy_logs_log_group_name_change_replaces_retention_change_updates_in_place`,
  async (cfn) => {
    const build = (LogGroupName: string, RetentionInDays: number) => ({
      Resources: { Item: toGroup({ LogGroupName }), Kept: toGroup({ RetentionInDays }) },
    });
    await cfn.create(build('api', 5));
    const [, before] = await listGroups(cfn);
    assert.ok(before.creationTime);
    const changes = pluck((await cfn.plan(build('jobs', 7))).Changes, 'ResourceChange');
    assert.match(JSON.stringify(changes[0]), /"Replacement":"True".*"Always"/);
    assert.match(JSON.stringify(changes[1]), /"Replacement":"False".*"Never"/);
    await cfn.run('ExecuteChangeSet', { ChangeSetName: 'next' });
    assertIncludes(await cfn.listHistory('Item'), 'DELETE_COMPLETE');
    const [renamed, ...others] = await listGroups(cfn);
    assert.deepEqual([renamed.logGroupName, others], ['jobs', [{ ...before, retentionInDays: 7 }]]);
  },
);

verify('a created group is described', 'logs/create_log_group_visible_in_describe', async (cfn) => {
  await call(cfn, 'CreateLogGroup', { logGroupName: 'web' });
  await call(cfn, 'CreateLogGroup', { logGroupName: 'api' });
  const groups = await listGroups(cfn, { logGroupNamePrefix: 'w' });
  assert.deepEqual(pluck(groups, 'arn'), [`${GROUP_ARN}:web:*`]);
  assert.ok(groups[0].creationTime);
  assert.deepEqual(await listGroups(cfn, { logGroupIdentifiers: [`${GROUP_ARN}:web`] }), groups);
});

for (const [source, action, input, message, code = INVALID] of [
  [
    'create_log_group_invalid_name_rejected',
    'CreateLogGroup',
    { logGroupName: 'web logs' },
    "1 validation error detected: Value at 'logGroupName' failed to satisfy constraint: Member must satisfy regular expression pattern: [\\.\\-_/#A-Za-z0-9]+",
  ],
  [
    'create_log_group_name_exceeds_max_length_rejected, logs/create_log_group_name_exceeds_length_limit_rejected',
    'CreateLogGroup',
    { logGroupName: 'w'.repeat(513) },
    'Invalid LogGroup or LogStream, both must have length less than or equal to 512.',
  ],
  [
    'create_log_group_duplicate_fails',
    'CreateLogGroup',
    { logGroupName: 'web' },
    'The specified log group already exists',
    'ResourceAlreadyExistsException',
  ],
  [
    'op_contract_describe_log_groups',
    'DescribeLogGroups',
    { logGroupIdentifiers: [`${GROUP_ARN}:web`], logGroupNamePrefix: 'w' },
    'No other input filter parameter can be provided with LogGroupIdentifiers',
  ],
  [
    'op_contract_describe_log_groups_mutually_exclusive_filters_rejected',
    'DescribeLogGroups',
    { logGroupNamePattern: 'eb', logGroupNamePrefix: 'w' },
    'LogGroup name prefix and LogGroup name pattern are mutually exclusive parameters.',
  ],
  [
    'describe_log_streams_prefix_and_orderby_conflict_fails',
    'DescribeLogStreams',
    { logGroupName: 'web', logStreamNamePrefix: 'job', orderBy: 'LastEventTime' },
    'Cannot order by LastEventTime with a logStreamNamePrefix.',
  ],
  [
    'deep_cwlogs_semantics_filter_log_events_stream_names_with_prefix_rejected',
    'FilterLogEvents',
    { logGroupName: 'web', logStreamNamePrefix: 'job', logStreamNames: ['job/app'] },
    'Cannot call FilterLogEvents with both logStreamNames and logStreamNamePrefix',
  ],
  [
    'get_log_events_nonexistent_group_fails',
    'GetLogEvents',
    { logGroupName: 'api', logStreamName: 'job' },
    NO_GROUP,
    'ResourceNotFoundException',
  ],
] as [string, string, JsonObject, string, string?][]) {
  verify(`${action} answers "${message.slice(0, 60)}"`, `logs/${source}`, async (cfn) => {
    await call(cfn, 'CreateLogGroup', { logGroupName: 'web' });
    await assert.rejects(call(cfn, action, input), { code, message });
    assert.deepEqual(pluck(await listGroups(cfn), 'logGroupName'), ['web']);
  });
}

verify(
  'the events of an Infrequent Access group cannot be read directly',
  'logs/infrequent_access_log_group_class_restrictions',
  async (cfn) => {
    const { first, read } = await writeLogs(cfn, { LogGroupClass: 'INFREQUENT_ACCESS' });
    const error = { code: 'ValidationException', message: STANDARD_ONLY };
    assert.ok(first.lastIngestionTime);
    await assert.rejects(read('GetLogEvents', { logStreamName: first.logStreamName }), error);
    await assert.rejects(read('FilterLogEvents'), error);
  },
  SCENARIO,
);

verify(
  'endTime is exclusive for GetLogEvents and inclusive for FilterLogEvents',
  'logs/log_events_time_window_boundary_semantics',
  async (cfn) => {
    const { first, read } = await writeLogs(cfn);
    const { logStreamName } = first;
    const [{ timestamp: at }] = (await read('GetLogEvents', { logStreamName })).events;
    const count = async (action: string, startTime: number, endTime: number) =>
      (await read(action, { logStreamName, startTime, endTime })).events.length;
    assert.equal(await count('GetLogEvents', at, at + 1), 5);
    assert.equal(await count('GetLogEvents', at - 1, at), 0);
    assert.equal(await count('FilterLogEvents', at - 1, at), 5);
    assert.equal(await count('FilterLogEvents', at + 1, at + 2), 0);
  },
  SCENARIO,
);

verify(
  'FilterLogEvents orders the events of all streams by time',
  'logs/filter_log_events_cross_stream_chronological_ordering',
  async (cfn) => {
    const { first, second, read } = await writeLogs(cfn);
    const names = [first, second].flatMap(({ logStreamName }) => LINES.map(() => logStreamName));
    const { events } = await read('FilterLogEvents');
    assert.ok(events[0].timestamp < events.at(-1).timestamp);
    assert.deepEqual(pluck(events, 'logStreamName'), names);
  },
  SCENARIO,
);

verify(
  'a filter pattern has terms, phrases, exclusions and alternatives',
  'logs/filter_log_events_unstructured_pattern_grammar, logs/filter_log_events_matches_pattern',
  async (cfn) => {
    const { first, read } = await writeLogs(cfn);
    for (const [filterPattern, indexes] of [
      ['GET', [0, 1, 4]],
      ['GET 200', [0]],
      ['"GET /cart"', [0]],
      ['GET -500', [0, 4]],
      ['?POST ?500', [1, 2]],
    ] as const) {
      const request = { filterPattern, logStreamNames: [first.logStreamName] };
      const expected = indexes.map((index) => LINES[index]);
      assert.deepEqual(pluck((await read('FilterLogEvents', request)).events, 'message'), expected);
    }
  },
  SCENARIO,
);

verify(
  'GetLogEvents returns each event once, and repeats its token at the end',
  'logs/get_log_events_pagination_token_exactness, logs/get_log_events_forward_order',
  async (cfn) => {
    const { first, read } = await writeLogs(cfn);
    const getPage = (more: object) =>
      read('GetLogEvents', { logStreamName: first.logStreamName, limit: 3, ...more });
    const head = await getPage({ startFromHead: true });
    const rest = await getPage({ nextToken: head.nextForwardToken });
    const end = await getPage({ nextToken: rest.nextForwardToken });
    assert.deepEqual(pluck([...head.events, ...rest.events], 'message'), LINES);
    assert.deepEqual([end.events, end.nextForwardToken], [[], rest.nextForwardToken]);
    assert.deepEqual((await getPage({ nextToken: head.nextBackwardToken })).events, []);
    assert.deepEqual(pluck((await getPage({})).events, 'message'), LINES.slice(2));
  },
  SCENARIO,
);
