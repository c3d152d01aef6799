import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assertDefined, type JsonObject, type Path } from '../../../../../src/base/common/index.ts';
import { findPropertySchemas } from '../../../../../src/cloudformation/properties/index.ts';
import { validateResourceRequest } from '../../../../../src/cloudformation/resources/index.ts';
import { DEFINITIONS } from '../../../../../src/cloudformation/resources/registry.ts';
import { getRegistry } from '../../../../../src/deploy/workspace/transaction.ts';

const CODE = { Runtime: 'nodejs22.x', Handler: 'index.handler', Code: { ZipFile: '' } };

const rows: readonly (readonly [what: string, type: string, JsonObject, expected?: RegExp])[] = [
  ['a VPC', 'AWS::EC2::Subnet', { VpcId: 'vpc-1' }],
  ['a subnet as a VPC', 'AWS::EC2::Subnet', { VpcId: 'subnet-1' }, /^The vpc ID 'subnet-1' do/],
  ['an unresolved VPC', 'AWS::EC2::Subnet', { VpcId: { Ref: 'Vpc' } }],
  [
    'an attribute without its function',
    'AWS::EC2::SecurityGroupIngress',
    { GroupId: 'sg-1', IpProtocol: '-1', SourceSecurityGroupId: 'Web.GroupId' },
    /^Invalid id: "Web\.GroupId" \(expecting "sg-\.\.\."\)$/,
  ],
  [
    'a group among several',
    'AWS::RDS::DBInstance',
    { Engine: 'postgres', VPCSecurityGroups: ['sg-1', 'vpc-1'] },
    /^Invalid id: "vpc-1"/,
  ],
  [
    'a role by its name',
    'AWS::Lambda::Function',
    { ...CODE, Role: 'demo-Role-1' },
    /'demo-Role-1' at 'role'/,
  ],
  [
    'a queue URL',
    'AWS::Lambda::EventSourceMapping',
    { FunctionName: 'f', EventSourceArn: 'https://sqs.us-east-1.amazonaws.com/1/q' },
    /is not a valid ARN$/,
  ],
  [
    'a load balancer by its host name',
    'AWS::ElasticLoadBalancingV2::ListenerCertificate',
    { ListenerArn: 'web.example.com' },
    /^'web\.example\.com' is not a valid listener ARN$/,
  ],
  [
    'a name that the user chose',
    'AWS::Lambda::Function',
    { ...CODE, Environment: { Variables: { TopicArn: 'x' } } },
  ],
  ['a function name for a function URL', 'AWS::Lambda::Url', { TargetFunctionArn: 'web' }],
  [
    'groups by their names',
    'AWS::EC2::LaunchTemplate',
    { LaunchTemplateData: { SecurityGroups: ['default'] } },
  ],
  [
    'a wildcard in a sampling rule',
    'AWS::XRay::SamplingRule',
    { SamplingRule: { ResourceARN: '*' } },
  ],
  ['a member of a document', 'AWS::SSM::Document', { Content: { inputs: { VpcId: 'none' } } }],
  ['an argument of a job', 'AWS::Glue::Job', { DefaultArguments: { '--TopicArn': 'none' } }],
  ['input to a function', 'Custom::Rule', { ListenerArn: 'x' }],
];

for (const [what, type, properties, expected] of rows) {
  test(`${expected === undefined ? 'accepts' : 'rejects'} ${what}`, () => {
    const [violation, ...others] = validateResourceRequest(type, properties);
    assert.deepEqual(others, []);
    if (expected === undefined) assert.equal(violation, undefined);
    else assert.match(violation?.message ?? '', expected);
  });
}

test('placeholders are not validated', () => {
  assert.deepEqual(
    validateResourceRequest('AWS::EC2::Subnet', { VpcId: 'Net-VpcId' }, ['-VpcId']),
    [],
  );
});

test('every reference property is a string or a list of strings in its schema', () => {
  for (const { type: typeName, references: kinds } of DEFINITIONS) {
    if (kinds === undefined) continue;
    const facts = assertDefined(getRegistry().facts(typeName), `${typeName} is a type`);
    const holds = (path: Path, kind: string) =>
      findPropertySchemas(facts, path).some(({ type }) => type === kind);
    const down = (path: Path, name: string) =>
      holds([...path, name], 'array') ? [...path, name, 0] : [...path, name];
    for (const path of Object.keys(kinds)) {
      assert.ok(holds(path.split('.').reduce<Path>(down, []), 'string'), `${typeName} ${path}`);
    }
  }
});
