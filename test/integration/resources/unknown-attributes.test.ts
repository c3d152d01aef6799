import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createSession, deployText } from '../../support/world.ts';

/** A stack must not fail because of a value that only AWS or a user's function knows. */
const templates = [
  {
    when: 'a custom resource attribute is used as a list',
    yaml: `Resources:
  Found: {Type: Custom::Lookup, Properties: {ServiceToken: 'arn:aws:lambda:us-east-1:000000000000:function:f'}}
  Group:
    Type: AWS::AutoScaling::AutoScalingGroup
    Properties: {MinSize: '1', MaxSize: '1', LaunchConfigurationName: a, VPCZoneIdentifier: !GetAtt Found.Subnets}`,
  },
  {
    when: 'a custom resource attribute is passed to Fn::Join or Fn::Select',
    yaml: `Resources:
  Found: {Type: Custom::Lookup, Properties: {ServiceToken: 'arn:aws:lambda:us-east-1:000000000000:function:f'}}
Outputs:
  All: {Value: !Join [', ', !GetAtt Found.Groups]}
  First: {Value: !Select [0, !GetAtt Found.Groups]}`,
  },
  {
    when: 'the placeholder for a custom resource attribute makes a name too long',
    yaml: `Resources:
  TheNameOfThisStackInLowerCase: {Type: Custom::Lower, Properties: {ServiceToken: 'arn:aws:lambda:us-east-1:000000000000:function:f'}}
  Balancer:
    Type: AWS::ElasticLoadBalancingV2::LoadBalancer
    Properties: {Name: !Sub '\${TheNameOfThisStackInLowerCase.Text}-alb', Subnets: [subnet-0aa1, subnet-0bb2]}`,
  },
  {
    when: 'an output reads a property that the service generates',
    yaml: `Resources:
  Group: {Type: AWS::EC2::SecurityGroup, Properties: {GroupDescription: x}}
Outputs: {Name: {Value: !GetAtt Group.GroupName}}`,
  },
  {
    when: 'an address is selected from a list that the service generates',
    yaml: `Resources:
  Vpc: {Type: AWS::EC2::VPC, Properties: {CidrBlock: 10.0.0.0/16}}
  Ipv6: {Type: AWS::EC2::VPCCidrBlock, Properties: {VpcId: !Ref Vpc, AmazonProvidedIpv6CidrBlock: true}}
  Net: {Type: AWS::EC2::NetworkInterface, Properties: {SubnetId: subnet-0aa1}}
Outputs:
  Second: {Value: !Select [1, !GetAtt Net.SecondaryPrivateIpAddresses]}
  Block: {Value: !Select [1, !Cidr [!Select [0, !GetAtt Vpc.Ipv6CidrBlocks], 2, 64]]}`,
  },
];

for (const { when, yaml } of templates) {
  test(`a stack is complete when ${when}`, async () => {
    const { result } = await deployText(createSession(), yaml);
    assert.equal(result.status, 'CREATE_COMPLETE', JSON.stringify(result.failure));
  });
}
