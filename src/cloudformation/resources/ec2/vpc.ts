import type { ResourceDefinition } from '../definition.ts';
import { randomHexId } from '../generic/random-values.ts';
import { HAS_DEPENDENCIES } from './networking.ts';

export const ec2Vpc: ResourceDefinition = {
  type: 'AWS::EC2::VPC',
  attributes: ({ random }) => ({
    CidrBlockAssociations: [randomHexId('vpc-cidr-assoc', random)],
    DefaultNetworkAcl: randomHexId('acl', random),
    DefaultSecurityGroup: randomHexId('sg', random),
    // Fn::GetAtt derives the list from the resources that add a block.
    Ipv6CidrBlocks: [],
  }),
  dependents: {
    by: {
      'AWS::EC2::NetworkAcl': ['VpcId'],
      'AWS::EC2::RouteTable': ['VpcId'],
      'AWS::EC2::SecurityGroup': ['VpcId'],
      'AWS::EC2::Subnet': ['VpcId'],
      'AWS::EC2::VPCEndpoint': ['VpcId'],
      'AWS::EC2::VPCGatewayAttachment': ['VpcId'],
    },
    failure: (id) => HAS_DEPENDENCIES.create({ resource: 'vpc', id }),
  },
  failures: [HAS_DEPENDENCIES],
};
