import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assertDefined, type JsonObject } from '../../../../../src/base/common/index.ts';
import {
  validateAllowedValues,
  validateResourceRequest,
} from '../../../../../src/cloudformation/resources/index.ts';
import { openRegistry } from '../../../../../src/cloudformation/schemas/index.ts';
import { ROOT } from '../../../../support/root.ts';

const registry = openRegistry(ROOT);

function validate(type: string, properties: JsonObject, placeholders?: readonly string[]) {
  const facts = assertDefined(registry.facts(type), `${type} is known`);
  return validateAllowedValues(facts, properties, placeholders);
}

const ALARM = 'AWS::CloudWatch::Alarm';
const TABLE = 'AWS::DynamoDB::Table';
const TASK = 'AWS::ECS::TaskDefinition';

interface Unknown {
  readonly type: string;
  readonly with: JsonObject;
  readonly expected: string;
  readonly at: string;
  readonly hint: string;
  readonly right?: string;
}

const UNKNOWN: readonly Unknown[] = [
  {
    type: TABLE,
    with: { AttributeDefinitions: [{ AttributeName: 'id', AttributeType: 'String' }] },
    expected:
      "1 validation error detected: Value 'String' at 'attributeDefinitions.1.member.attributeType' failed to satisfy constraint: Member must satisfy enum value set: [B, N, S]",
    at: 'AttributeDefinitions/0/AttributeType',
    hint: 'Use one of: B, N, S.',
  },
  {
    type: TASK,
    with: { RequiresCompatibilities: ['EC2', 'fargate'] },
    expected:
      'RequiresCompatibilities should be one of [EC2, FARGATE, EXTERNAL, MANAGED_INSTANCES].',
    at: 'RequiresCompatibilities/1',
    hint: 'Did you mean "FARGATE"?',
    right: 'FARGATE',
  },
  {
    type: 'AWS::EC2::LaunchTemplate',
    with: { LaunchTemplateData: { MetadataOptions: { HttpTokens: 'yes' } } },
    expected: 'Value (yes) for parameter httpTokens is invalid.',
    at: 'LaunchTemplateData/MetadataOptions/HttpTokens',
    hint: 'Use one of: optional, required.',
  },
];

for (const { type, with: properties, expected, at, hint, right } of UNKNOWN) {
  test(`${type} rejects an unknown value at ${at}`, () => {
    const [violation, ...others] = validate(type, properties);
    assert.deepEqual(others, []);
    assert.deepEqual(
      { ...violation, path: violation?.path.join('/') },
      {
        message: expected,
        path: at,
        hint,
        ...(right === undefined ? {} : { right, meant: right }),
      },
    );
  });
}

const ACCEPTED: readonly (readonly [string, JsonObject, string[]?])[] = [
  [ALARM, { Statistic: 'Average', ComparisonOperator: 'GreaterThanThreshold' }],
  [ALARM, { Statistic: { Ref: 'Statistic' } }],
  [ALARM, { Statistic: '{{resolve:ssm:statistic}}' }],
  [ALARM, { Statistic: 'statistic-1' }, ['statistic-1']],
  [TABLE, { AttributeDefinitions: { 'Fn::If': ['A', [], []] } }],
  // Published templates use these protocols, and their tasks run.
  [TASK, { ContainerDefinitions: [{ PortMappings: [{ Protocol: 'http' }] }] }],
];

for (const [type, properties, placeholders] of ACCEPTED) {
  test(`${type} accepts ${JSON.stringify(properties)}`, () => {
    assert.deepEqual(validate(type, properties, placeholders), []);
  });
}

test('a short placeholder such as 1 does not mask other values', () => {
  const properties = { Statistic: 'p1', Unit: '1' };
  const violations = validate(ALARM, properties, ['1']);
  assert.deepEqual(
    violations.map(({ path }) => path),
    [['Statistic']],
  );
});

for (const { runtime, right } of [
  { runtime: 'nodejs22', right: 'nodejs22.x' },
  { runtime: 'python 3.13', right: undefined },
]) {
  test(`Lambda CreateFunction rejects the runtime ${runtime}`, () => {
    const function_ = { Runtime: runtime, Handler: 'index.handler', Code: { S3Bucket: 'b' } };
    const violations = validateResourceRequest('AWS::Lambda::Function', function_);
    assert.deepEqual(
      violations.map((violation) => [violation.path, violation.right]),
      [[['Runtime'], right]],
    );
  });
}

for (const runtime of ['nodejs26.x', 'python3.14', 'java21', 'provided.al2023', 'dotnet10']) {
  test(`Lambda CreateFunction accepts the runtime ${runtime}`, () => {
    const function_ = { Runtime: runtime, Handler: 'index.handler', Code: { S3Bucket: 'b' } };
    assert.deepEqual(validateResourceRequest('AWS::Lambda::Function', function_), []);
  });
}

test('S3 PutBucketCors: AllowedMethods', () => {
  const rule = { AllowedOrigins: ['*'], AllowedMethods: ['GET', 'OPTIONS'] };
  const [violation, ...others] = validateResourceRequest('AWS::S3::Bucket', {
    CorsConfiguration: { CorsRules: [rule] },
  });
  assert.deepEqual(others, []);
  assert.match(violation?.message ?? '', /Unsupported method is OPTIONS$/);
  assert.equal(violation?.path.join('/'), 'CorsConfiguration/CorsRules/0/AllowedMethods/1');
});
