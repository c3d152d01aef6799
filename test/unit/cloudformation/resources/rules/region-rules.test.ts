import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createResourceStore } from '../../../../../src/aws/resources/index.ts';
import type { JsonObject } from '../../../../../src/base/common/index.ts';
import { checkPreconditions } from '../../../../../src/cloudformation/resources/generic/validation.ts';

// Region checks skip the default region, which the user may not have chosen.

const zone = (AvailabilityZone: string): JsonObject => ({ AvailabilityZone, VpcId: 'vpc-1' });
const certificate = (region: string): JsonObject => ({
  Certificates: [{ CertificateArn: `arn:aws:acm:${region}:000000000000:certificate/1` }],
});
const policy = (Resource: string): JsonObject => ({
  PolicyDocument: { Statement: { Effect: 'Allow', Action: 's3:GetObject', Resource } },
});
const managed = (arn: string): JsonObject => ({ ManagedPolicyArns: [arn] });
const LISTENER = 'AWS::ElasticLoadBalancingV2::Listener';

const rows: readonly (readonly [string, string, JsonObject, string, RegExp | undefined])[] = [
  ['a zone of its region', 'AWS::EC2::Subnet', zone('eu-west-1b'), 'eu-west-1', undefined],
  ['a local zone', 'AWS::EC2::Subnet', zone('us-west-2-lax-1a'), 'us-west-2', undefined],
  [
    'a zone of another region',
    'AWS::EC2::Subnet',
    zone('us-east-1a'),
    'eu-west-1',
    /^Value \(us-east-1a\)/,
  ],
  ['a CDK dummy zone', 'AWS::EC2::Subnet', zone('dummy1a'), 'eu-west-1', undefined],
  [
    'any zone in the default region',
    'AWS::EC2::Subnet',
    zone('eu-west-1a'),
    'us-east-1',
    undefined,
  ],
  ['a certificate of its region', LISTENER, certificate('eu-west-1'), 'eu-west-1', undefined],
  [
    'a certificate of another region',
    LISTENER,
    certificate('us-east-1'),
    'eu-west-1',
    /is not valid$/,
  ],
  [
    'CloudFront scope outside us-east-1',
    'AWS::WAFv2::WebACL',
    { Scope: 'CLOUDFRONT' },
    'eu-west-1',
    /The scope is not valid/,
  ],
  [
    'a policy about its partition',
    'AWS::IAM::Policy',
    policy('arn:aws-cn:s3:::a/*'),
    'cn-north-1',
    undefined,
  ],
  [
    'a policy about another partition',
    'AWS::IAM::Policy',
    policy('arn:aws:s3:::a/*'),
    'cn-north-1',
    /^Partition "aws" is not valid for resource "arn:aws:s3:::a\/\*"\.$/,
  ],
  ['a wildcard resource', 'AWS::IAM::Role', policy('*'), 'us-gov-west-1', undefined],
  [
    'a managed policy of another partition',
    'AWS::IAM::Role',
    managed('arn:aws:iam::aws:policy/AmazonS3ReadOnlyAccess'),
    'eusc-de-east-1',
    /^Invalid ARN partition$/,
  ],
];

for (const [what, typeName, desired, region, expected] of rows) {
  test(`${expected === undefined ? 'accepts' : 'rejects'} ${what}`, () => {
    const env = { accountId: '000000000000', region };
    const failure = checkPreconditions(
      typeName,
      { desired },
      createResourceStore(),
      undefined,
      env,
    );
    if (expected === undefined) assert.equal(failure, undefined);
    else assert.match(failure?.message ?? '', expected);
  });
}
