import assert from 'node:assert/strict';
import { test } from 'node:test';
import { suggestCycleFixes } from '../../../../../src/analysis/diagnosis/index.ts';
import type { JsonObject, JsonValue } from '../../../../../src/base/common/index.ts';
import { openRegistry } from '../../../../../src/cloudformation/schemas/index.ts';
import { ROOT } from '../../../../support/root.ts';

const registry = openRegistry(ROOT);
const REASON = 'Circular dependency between resources: [One, Two]';

/** One refers to Two, and Two to One. */
function listEdits(type: string, properties: JsonObject = {}, reason = REASON) {
  const body = {
    Resources: {
      One: {
        Type: 'AWS::EC2::Instance',
        Properties: { Tags: [{ Key: 'k', Value: { Ref: 'Two' } }] },
      },
      Two: {
        Type: type,
        Properties: { ...properties, Other: { 'Fn::GetAtt': ['One', 'PublicIp'] } },
      },
    },
  };
  return suggestCycleFixes(reason, body, registry).map(({ edits }) =>
    edits.map(({ path, value }) => [path.slice(1).join('.'), value]),
  );
}

const USE = 'One.Properties.Tags.0.Value';

test('T31: breaks a cycle by giving a resource a custom name', () => {
  const name = { 'Fn::Sub': `\${AWS::StackName}-Two` };
  assert.deepEqual(listEdits('AWS::CloudWatch::Alarm'), [
    [
      ['Two.Properties.AlarmName', name],
      [USE, name],
    ],
  ]);
});

test('T31: reuses an existing custom name', () => {
  const given = { AlarmName: 'busy' };
  assert.deepEqual(listEdits('AWS::CloudWatch::Alarm', given), [[[USE, 'busy']]]);
});

test('T31: suggests nothing for generated IDs, unknown types or other errors', () => {
  assert.deepEqual(listEdits('AWS::EC2::SecurityGroup'), []);
  assert.deepEqual(listEdits('AWS::Not::Known'), []);
  assert.deepEqual(listEdits('AWS::CloudWatch::Alarm', {}, 'Template format error: no'), []);
});

test('T31: names a service only as a last resort', () => {
  const body = (watching: string) => ({
    Resources: {
      One: { Type: 'AWS::ECS::Service', Properties: { TaskDefinition: { Ref: 'Two' } } },
      Two: { Type: watching, Properties: { Watched: { 'Fn::GetAtt': ['One', 'Name'] } } },
    },
  });
  const named = (type: string) =>
    suggestCycleFixes(REASON, body(type), registry).map(({ summary }) => summary.split(',')[0]);
  assert.deepEqual(named('AWS::ECS::TaskDefinition'), ['Set ServiceName on One']);
  assert.deepEqual(named('AWS::CloudWatch::Alarm'), [
    'Set AlarmName on Two',
    'Set ServiceName on One',
  ]);
});

test('T31: replaces references to a bucket ARN, including in Fn::Sub', () => {
  const name = `\${AWS::StackName}-two-\${AWS::AccountId}`;
  const body = {
    Resources: {
      One: {
        Type: 'AWS::EC2::Instance',
        Properties: {
          Bucket: { 'Fn::GetAtt': ['Two', 'Arn'] },
          Files: { 'Fn::Sub': `\${Two.Arn}/\${AWS::Region}/*` },
        },
      },
      Two: { Type: 'AWS::S3::Bucket', Properties: { Other: { Ref: 'One' } } },
    },
  };
  const [fix] = suggestCycleFixes(REASON, body, registry);
  const arn = `arn:\${AWS::Partition}:s3:::${name}`;
  assert.deepEqual(
    fix?.edits.map(({ path, value }) => [path.slice(1).join('.'), value]),
    [
      ['Two.Properties.BucketName', { 'Fn::Sub': name }],
      ['One.Properties.Bucket', { 'Fn::Sub': arn }],
      ['One.Properties.Files.Fn::Sub', `${arn}/\${AWS::Region}/*`],
    ],
  );
});

test('T31: replaces a cluster reference in user data and keeps other variables', () => {
  const script = `echo ECS_CLUSTER=\${Two} \${Size}`;
  const written = (own: JsonValue) => {
    const body = {
      Resources: {
        One: { Type: 'AWS::EC2::LaunchTemplate', Properties: { Data: { 'Fn::Sub': own } } },
        Two: { Type: 'AWS::ECS::Cluster', Properties: { Other: { Ref: 'One' } } },
      },
    };
    const [fix] = suggestCycleFixes(REASON, body, registry);
    return fix?.edits.slice(1).map(({ path, value }) => [path.slice(5), value]);
  };
  const named = `echo ECS_CLUSTER=\${AWS::StackName}-Two \${Size}`;
  assert.deepEqual(written(script), [[[], named]]);
  assert.deepEqual(written([script, { Size: 1 }]), [[[0], named]]);
});
