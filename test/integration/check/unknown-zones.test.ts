import assert from 'node:assert/strict';
import { test } from 'node:test';
import { check } from '../../../src/index.ts';
import { createTempDir } from '../../support/command.ts';
import { createServiceResources } from '../../support/stack-folder.ts';
import { writeFiles } from './sample-project.ts';

test('subnets whose zones a custom resource chooses may be in different zones', async (t) => {
  const getVerdict = async (zones: object) => {
    const createSubnet = (index: number) => ({
      Type: 'AWS::EC2::Subnet',
      Properties: {
        VpcId: { Ref: 'DataVpc' },
        CidrBlock: `10.9.${index}.0/24`,
        AvailabilityZone: { 'Fn::Select': [index, zones] },
      },
    });
    const Resources = {
      ...createServiceResources({}),
      Picker: {
        Type: 'Custom::Zones',
        Properties: { ServiceToken: 'arn:aws:lambda:us-east-1:000000000000:function:zones' },
      },
      DataVpc: { Type: 'AWS::EC2::VPC', Properties: { CidrBlock: '10.9.0.0/16' } },
      First: createSubnet(0),
      Second: createSubnet(1),
      DataSubnets: {
        Type: 'AWS::RDS::DBSubnetGroup',
        Properties: {
          DBSubnetGroupDescription: 'data',
          SubnetIds: [{ Ref: 'First' }, { Ref: 'Second' }],
        },
      },
    };
    const directory = writeFiles(createTempDir(t), { 'web.json': JSON.stringify({ Resources }) });
    return (await check({ directory })).result.verdict;
  };
  assert.equal(await getVerdict({ 'Fn::GetAtt': ['Picker', 'Names'] }), 'stable');
  assert.equal(await getVerdict(['us-east-1a', 'us-east-1a']), 'failed');
});
