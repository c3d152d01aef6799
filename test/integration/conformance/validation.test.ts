/** Pre-deployment validation. Titles cite the tests of aws/aws-emulator-evaluation-suite. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HOUR_MS, type JsonObject } from '../../../src/base/common/index.ts';
import { parseScenario } from '../../../src/input/scenario/index.ts';
import { openSteppedAccount } from '../../support/stepped-account.ts';

const QUEUE = 'AWS::SQS::Queue';
const PARAMETER = 'AWS::SSM::Parameter';
const BUCKET = 'AWS::S3::Bucket';
const SUMMARY =
  'Validation failed with 1 error(s). Call DescribeEvents to retrieve the full list of issues with resource and property details, resolve each error, then retry the operation.';

const toBody = (Type: string, Properties: JsonObject, others = {}) => ({
  TemplateBody: JSON.stringify({ Resources: { Item: { Type, Properties }, ...others } }),
});

function openStack(scenario = '{}') {
  const account = openSteppedAccount(parseScenario(scenario, 'scenario.yml'));
  const call = (action: string, input: JsonObject = {}) =>
    account.call('cloudformation', action, { StackName: 'app', ...input });
  const describe = async (input = {}) => (await call('DescribeStacks', input)).Stacks[0];
  return {
    account,
    call,
    describe,
    /** Returns the final status. */
    async run(action: string, input: JsonObject) {
      await call(action, input);
      await account.advance(12 * HOUR_MS, () => account.world.engine.active.length === 0);
      return (await describe({ StackName: input['StackName'] ?? 'app' })).StackStatus;
    },
    async listHistory(logicalId: string): Promise<string[]> {
      const events: JsonObject[] = (await call('DescribeStackEvents')).StackEvents.reverse();
      return events
        .filter((event) => event['LogicalResourceId'] === logicalId)
        .map((event) => [event['ResourceStatus'], event['ResourceStatusReason'] ?? []])
        .map((parts) => parts.flat().join(': '));
    },
    async listErrors(input = {}) {
      const events: JsonObject[] = (await call('DescribeEvents', input)).OperationEvents;
      return events
        .filter((event) => event['EventType'] === 'VALIDATION_ERROR')
        .map((event) =>
          ['Name', 'Status', 'FailureMode', 'Path', 'StatusReason']
            .map((member) => event[`Validation${member}`])
            .join(' '),
        );
    },
  };
}

const invalid = (path: string, reason: string) =>
  `PROPERTY_VALIDATION FAILED FAIL /Resources/Item/Properties${path} ${reason}`;
const taken = (type: string, name: string) =>
  `NAME_CONFLICT_VALIDATION FAILED FAIL /Resources/Item Resource of type '${type}' with identifier '${name}' already exists.`;

const SCHEMA = 'cloudformation/resource_schema_rejects_unknown_and_mistyped_properties';
const REQUIRED = 'cloudformation__ssm/cfn_ssm_parameter_missing_required_properties_rejected';

for (const [source, type, properties, path, reason] of [
  [SCHEMA, QUEUE, { Delay: 1 }, '/Delay', 'Unsupported property [Delay]'],
  [
    SCHEMA,
    QUEUE,
    { DelaySeconds: 'soon' },
    '/DelaySeconds',
    'Property [DelaySeconds] expected type: Integer, found: String',
  ],
  [REQUIRED, PARAMETER, { Type: 'String' }, '', 'Required property [Value] not found'],
  [REQUIRED, PARAMETER, { Value: 'on' }, '', 'Required property [Type] not found'],
  [
    'cloudformation__s3/deploy_s3_bucket_policy_missing_policydocument_rejected',
    'AWS::S3::BucketPolicy',
    { Bucket: 'ledger' },
    '',
    'Required property [PolicyDocument] not found',
  ],
  [
    'cloudformation__s3/cfn_s3_bucket_loggingconfiguration_unsupported_property_rejected_then_round_trips_with_policy',
    BUCKET,
    { LoggingConfiguration: { Prefix: 'a' } },
    '/LoggingConfiguration',
    'Unsupported property [Prefix]',
  ],
  [
    'cloudformation__s3/cfn_s3_bucket_cors_allowed_methods_duplicate_rejected',
    BUCKET,
    {
      CorsConfiguration: { CorsRules: [{ AllowedMethods: ['PUT', 'PUT'], AllowedOrigins: ['*'] }] },
    },
    '/CorsConfiguration/CorsRules/0/AllowedMethods',
    '#/CorsConfiguration/CorsRules/0/AllowedMethods: array items are not unique',
  ],
] as const) {
  test(`R40: "${reason}" stops a create before any resource (${source})`, async () => {
    const cfn = openStack();
    const body = toBody(type, properties as JsonObject, { Sound: { Type: QUEUE } });
    await cfn.call('ValidateTemplate', body);
    assert.equal(await cfn.run('CreateStack', body), 'ROLLBACK_COMPLETE');
    assert.equal((await cfn.listHistory('app'))[1], `CREATE_FAILED: ${SUMMARY}`);
    assert.deepEqual(await cfn.listErrors(), [invalid(path, reason)]);
    assert.deepEqual((await cfn.call('ListStackResources')).StackResourceSummaries, []);
  });
}

test(`R40: a quoted integer passes (${SCHEMA})`, async () => {
  const body = toBody(QUEUE, { DelaySeconds: '9' });
  assert.equal(await openStack().run('CreateStack', body), 'CREATE_COMPLETE');
});

test('R40: a read-only property is ignored (cloudformation__ssm/cfn_ssm_parameter_readonly_arn_ignored_and_ref_getatt_match_ssm)', async () => {
  const cfn = openStack();
  const Properties = { Name: 'mode', Type: 'String', Value: 'on', Arn: 'arn:aws:ssm:::other' };
  const TemplateBody = JSON.stringify({
    Resources: { Item: { Type: PARAMETER, Properties } },
    Outputs: { A: { Value: { Ref: 'Item' } }, B: { Value: { 'Fn::GetAtt': ['Item', 'Arn'] } } },
  });
  assert.equal(await cfn.run('CreateStack', { TemplateBody }), 'CREATE_COMPLETE');
  assert.deepEqual(
    (await cfn.describe()).Outputs.map((output: JsonObject) => output['OutputValue']),
    ['mode', 'arn:aws:ssm:us-east-1:123456789012:parameter/mode'],
  );
});

test('R40: an invalid update leaves the resource alone (cloudformation__ssm/cfn_ssm_parameter_securestring_type_update_rejected_value_intact)', async () => {
  const cfn = openStack();
  await cfn.run('CreateStack', toBody(PARAMETER, { Name: 'mode', Type: 'String', Value: 'on' }));
  const before = await cfn.listHistory('Item');
  const body = toBody(PARAMETER, { Name: 'mode', Type: 'SecureString', Value: 'off' });
  assert.equal(await cfn.run('UpdateStack', body), 'UPDATE_ROLLBACK_COMPLETE');
  assert.deepEqual(await cfn.listHistory('Item'), before);
  const failed = (await cfn.listHistory('app')).filter((line) => line.startsWith('UPDATE_FAILED'));
  assert.deepEqual(failed, [`UPDATE_FAILED: ${SUMMARY}`]);
  const { Parameters } = await cfn.account.call('ssm', 'GetParameters', { Names: ['mode'] });
  assert.equal(Parameters[0].Value, 'on');
});

test('R43: DisableValidation defers a property error to the resource (cloudformation/stack_update_disable_validation_defers_property_error_to_provisioning)', async () => {
  const cfn = openStack();
  const Sound = { Type: QUEUE };
  await cfn.run('CreateStack', { TemplateBody: JSON.stringify({ Resources: { Sound } }) });
  const body = toBody(PARAMETER, { Type: 'Text', Value: 'on' }, { Sound });
  assert.equal(await cfn.run('UpdateStack', body), 'UPDATE_ROLLBACK_COMPLETE');
  assert.deepEqual(await cfn.listHistory('Item'), []);
  const unvalidated = { ...body, DisableValidation: true };
  assert.equal(await cfn.run('UpdateStack', unvalidated), 'UPDATE_ROLLBACK_COMPLETE');
  assert.deepEqual(await cfn.listHistory('Item'), [
    'CREATE_IN_PROGRESS',
    'CREATE_FAILED: Properties validation failed for resource Item with message:\n#/Type: #: only 1 subschema matches out of 2\n#/Type: failed validation constraint for keyword [enum]',
    'DELETE_COMPLETE',
  ]);
  assert.deepEqual(await cfn.listErrors(), [
    invalid('/Type', 'Text is not a valid enum value. Supported values: [String, StringList]'),
  ]);
});

const NAMED_PARAMETER = toBody(PARAMETER, { Name: 'mode', Type: 'String', Value: 'on' });
const NAMED_BUCKET = toBody(BUCKET, { BucketName: 'ledger' });
const DEFERRED =
  'cloudformation__ssm/stack_create_disable_validation_defers_name_conflict_to_provisioning';

for (const [source, body, error] of [
  [DEFERRED, NAMED_PARAMETER, taken(PARAMETER, 'mode')],
  [
    'cloudformation/create_stack_s3_bucket_name_conflict_rolls_back',
    NAMED_BUCKET,
    taken(BUCKET, 'ledger'),
  ],
] as const) {
  test(`R42: a name that is taken stops a create before any resource (${source})`, async () => {
    const cfn = openStack();
    assert.equal(await cfn.run('CreateStack', { ...body, StackName: 'first' }), 'CREATE_COMPLETE');
    assert.equal(await cfn.run('CreateStack', body), 'ROLLBACK_COMPLETE');
    const outside = openStack('world: { ssm: { mode: outside }, buckets: [ledger] }');
    assert.equal(await outside.run('CreateStack', body), 'ROLLBACK_COMPLETE');
    for (const stack of [cfn, outside])
      assert.deepEqual([await stack.listHistory('Item'), await stack.listErrors()], [[], [error]]);
  });
}

test(`R43: DisableValidation defers a name conflict to the handler (${DEFERRED})`, async () => {
  const cfn = openStack('world: { ssm: { mode: outside } }');
  const status = await cfn.run('CreateStack', { ...NAMED_PARAMETER, DisableValidation: true });
  assert.deepEqual([status, await cfn.listErrors()], ['ROLLBACK_COMPLETE', []]);
  assert.match(
    (await cfn.listHistory('Item')).join('|'),
    /^CREATE_IN_PROGRESS\|CREATE_FAILED: Resource handler returned message: "Resource of type 'AWS::SSM::Parameter' with identifier 'mode' already exists\." \(RequestToken: \S+, HandlerErrorCode: AlreadyExists\)\|DELETE_COMPLETE$/,
  );
});

test('R43: a name conflict fails a change set, unless validation is disabled (cloudformation__s3/change_set_pre_deployment_validation_rejects_an_existing_bucket_name, cloudformation__s3/change_set_disable_validation_defers_the_bucket_name_collision_to_execution)', async () => {
  const cfn = openStack('world: { buckets: [ledger] }');
  const plan = async (ChangeSetName: string, more = {}) => {
    const request = { ChangeSetName, ChangeSetType: 'CREATE', ...NAMED_BUCKET, ...more };
    await cfn.call('CreateChangeSet', request);
    const described = await cfn.call('DescribeChangeSet', { ChangeSetName });
    const { Status, ExecutionStatus, StatusReason } = described;
    return [Status, ExecutionStatus, StatusReason, ...(await cfn.listErrors({ ChangeSetName }))];
  };
  assert.deepEqual(await plan('checked'), [
    'FAILED',
    'UNAVAILABLE',
    'The following hook(s)/validation failed: [AWS::EarlyValidation::ResourceExistenceCheck]. To troubleshoot Early Validation errors, use the DescribeEvents API for detailed failure information.',
    taken(BUCKET, 'ledger'),
  ]);
  const [event] = (await cfn.call('DescribeEvents', { ChangeSetName: 'checked' })).OperationEvents;
  const { StackId, StackStatus } = await cfn.describe();
  assert.deepEqual(
    [event.OperationType, event.StackId, StackStatus],
    ['CREATE_CHANGESET', StackId, 'REVIEW_IN_PROGRESS'],
  );
  const unchecked = await plan('unchecked', { DisableValidation: true });
  assert.deepEqual(unchecked, ['CREATE_COMPLETE', 'AVAILABLE', undefined]);
  const status = await cfn.run('ExecuteChangeSet', { ChangeSetName: 'unchecked' });
  assert.equal(status, 'ROLLBACK_COMPLETE');
  assert.match(
    (await cfn.listHistory('Item'))[1] ?? '',
    /^CREATE_FAILED: Resource handler returned message: "ledger already exists \(Service: S3, Status Code: 0, Request ID: null\)" .*AlreadyExists\)$/,
  );
});

test('R41: CloudWatch Logs rejects a retention period (cloudformation__logs/log_group_invalid_retention_update_rejected_rolls_back)', async () => {
  const cfn = openStack();
  const group = (RetentionInDays: number) => toBody('AWS::Logs::LogGroup', { RetentionInDays });
  await cfn.run('CreateStack', group(7));
  assert.equal(await cfn.run('UpdateStack', group(60)), 'UPDATE_COMPLETE');
  assert.equal(await cfn.run('UpdateStack', group(8)), 'UPDATE_ROLLBACK_COMPLETE');
  const history = (await cfn.listHistory('Item')).join('\n');
  assert.match(history, /UPDATE_FAILED: .*Invalid retention value.* 90, .* 3653\]/);
});

test('R23, R41: a security group warns about an unknown property and deploys', async () => {
  const cfn = openStack();
  const body = toBody('AWS::EC2::SecurityGroup', { GroupDescription: 'web', Description: 'x' });
  assert.equal(await cfn.run('CreateStack', body), 'CREATE_COMPLETE');
  assert.equal(
    (await cfn.listHistory('Item'))[1],
    'CREATE_IN_PROGRESS: Resource template validation failed for resource Item as the template has invalid properties. Please refer to the resource documentation to fix the template.\nProperties validation failed for resource Item with message:\n#: extraneous key [Description] is not permitted',
  );
});

for (const [ServiceTimeout, isValid] of [
  [14_400, true],
  [0, false],
  [14_401, false],
] as const) {
  test(`C25: a ServiceTimeout of ${ServiceTimeout} ${isValid ? 'deploys' : 'fails the resource'} (cloudformation__sns__sqs/custom_resource_service_timeout_out_of_range_fails_the_resource)`, async () => {
    const cfn = openStack();
    const ServiceToken = 'arn:aws:lambda:us-east-1:123456789012:function:seed';
    await cfn.run('CreateStack', toBody('Custom::Seed', { ServiceToken, ServiceTimeout }));
    const failure = 'CREATE_FAILED: ServiceTimeout must be an integer between 1 and 14400 seconds';
    const history = await cfn.listHistory('Item');
    assert.equal(
      history.find((line) => !line.includes('PROGRESS')),
      isValid ? 'CREATE_COMPLETE' : failure,
    );
  });
}

test('DescribeEvents lists operations newest first (cloudformation/op_contract_describe_events, cloudformation/describe_events_ordering, cloudformation/events_chronological_ordering)', async () => {
  const cfn = openStack();
  const list = async (input: JsonObject): Promise<JsonObject[]> =>
    (await cfn.account.call('cloudformation', 'DescribeEvents', input)).OperationEvents;
  const operations: JsonObject[] = [];
  for (const [action, DelaySeconds] of [
    ['CreateStack', 1],
    ['UpdateStack', 2],
  ] as const) {
    await cfn.run(action, toBody(QUEUE, { DelaySeconds }));
    operations.unshift((await cfn.describe()).LastOperations[0]);
  }
  assert.deepEqual(
    operations.map((one) => one['OperationType']),
    ['UPDATE_STACK', 'CREATE_STACK'],
  );
  const [updated = [], created = []] = await Promise.all(
    operations.map(({ OperationId = '' }) => list({ OperationId })),
  );
  const all = await list({ StackName: 'app' });
  assert.deepEqual(all, [...updated, ...created]);
  const times = all.map((event) => String(event['Timestamp']));
  assert.deepEqual(times, times.toSorted().reverse());
  assert.deepEqual(
    created
      .filter((event) => event['LogicalResourceId'] === 'Item')
      .map((event) => `${event['OperationType']} ${event['ResourceStatus']}`),
    ['COMPLETE', 'IN_PROGRESS', 'IN_PROGRESS'].map((status) => `CREATE_STACK CREATE_${status}`),
  );
  await assert.rejects(list({}), {
    code: 'ValidationError',
    message: 'One of ChangeSetName, OperationId or StackName must be specified.',
  });
});
