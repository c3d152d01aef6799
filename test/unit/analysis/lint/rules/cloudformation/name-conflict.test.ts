import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../../../../../src/base/common/index.ts';
import { validate } from '../../../../../../src/features/index.ts';
import { createSession, deployText } from '../../../../../support/world.ts';

// Conflicts between two resources of one template are found before deployment.

const resource = (type: string, Properties: JsonObject) => ({ Type: `AWS::${type}`, Properties });
const NETWORK = { Vpc: resource('EC2::VPC', { CidrBlock: '10.0.0.0/16' }) };
const subnet = (CidrBlock: string) => resource('EC2::Subnet', { VpcId: { Ref: 'Vpc' }, CidrBlock });
const logs = (LogGroupName: unknown) => resource('Logs::LogGroup', { LogGroupName } as JsonObject);
const record = (Name: string, others: JsonObject = {}) =>
  resource('Route53::RecordSet', {
    HostedZoneName: 'a.org.',
    Name,
    Type: 'A',
    TTL: '60',
    ResourceRecords: ['192.0.2.1'],
    ...others,
  });
const route = (RouteTableId: string) =>
  resource('EC2::Route', {
    RouteTableId,
    DestinationCidrBlock: '0.0.0.0/0',
    GatewayId: 'igw-1',
  });

const rows: readonly (readonly [string, { readonly [name: string]: JsonObject }, string])[] = [
  [
    'two log groups with the same name',
    { A: logs('/app'), B: logs('/app') },
    'A and B both use LogGroupName /app',
  ],
  [
    'two topics with the same name',
    {
      A: resource('SNS::Topic', { TopicName: 'jobs' }),
      B: resource('SNS::Topic', { TopicName: 'jobs' }),
    },
    'A and B both use TopicName jobs',
  ],
  ['log groups with different names', { A: logs('/app'), B: logs('/web') }, ''],
  [
    'names from the same reference',
    {
      Zone: resource('SNS::Topic', {}),
      A: logs({ Ref: 'Zone' }),
      B: logs({ Ref: 'Zone' }),
    },
    'A and B both use the same name',
  ],
  [
    'records that differ only in the trailing dot',
    { A: record('a.org'), B: record('a.org.') },
    "B conflicts with A: [Tried to create resource record set [name='a.org.', type='A'] but it already exists]",
  ],
  [
    'weighted records with the same name',
    {
      A: record('a.org', { SetIdentifier: 'one', Weight: 1 }),
      B: record('a.org', { SetIdentifier: 'two', Weight: 1 }),
    },
    '',
  ],
  ['the same route in two route tables', { A: route('rtb-1'), B: route('rtb-2') }, ''],
  [
    'overlapping subnets',
    { B: subnet('10.0.0.128/25'), A: subnet('10.0.0.0/24'), ...NETWORK },
    "A conflicts with B: The CIDR '10.0.0.0/24' conflicts with another subnet",
  ],
  [
    'a subnet outside its VPC',
    { A: subnet('10.1.0.0/24'), ...NETWORK },
    "The CIDR '10.1.0.0/24' is invalid.",
  ],
];

for (const [what, Resources, expected] of rows) {
  test(`validate and deploy ${expected === '' ? 'accept' : 'reject'} ${what}`, async () => {
    const standardInput = JSON.stringify({ Resources });
    const { result } = await validate({ target: '-', standardInput });
    assert.equal(result.diagnosis.map(({ title }) => title).join('\n'), expected);
    assert.equal(result.verdict, expected === '' ? 'stable' : 'failed');
    const deployed = await deployText(createSession(), standardInput);
    assert.equal(deployed.result.verdict, result.verdict, 'deploy agrees with validate');
  });
}
