import { defineFailure } from '../../../base/common/index.ts';
import type { ResourceDefinition, RoleProbe } from '../definition.ts';
import { hasVpcSubnets } from '../ec2/networking.ts';
import { SECURITY_GROUP_ID, SUBNET_ID, VPC_ID } from '../generic/references.ts';
import { uniqueBy } from '../generic/rules.ts';

const BUILD_ROLE_UNTRUSTED = defineFailure(
  'build-role-untrusted',
  'CodeBuild is not authorized to perform: sts:AssumeRole on service role. Please verify that: 1) The provided service role exists, 2) The role name is case-sensitive and matches exactly, and 3) The role has the necessary trust policy configured.',
  {
    variants: /^CodeBuild is not authorized to perform: sts:AssumeRole/,
    path: ['ServiceRole'],
    hint: "Add codebuild.amazonaws.com as a Service principal in the role's AssumeRolePolicyDocument.",
  },
);
const BUILD_VPC_ACCESS_DENIED = defineFailure(
  'build-vpc-access-denied',
  'Not authorized to perform DescribeSecurityGroups',
  {
    path: ['ServiceRole'],
    hint: "Allow ec2:Describe* and ec2:CreateNetworkInterface in the project's role. If a separate policy grants them, add it to DependsOn.",
  },
);

const probeBuildVpc: RoleProbe = (request) => {
  if (!hasVpcSubnets(request)) return undefined;
  return {
    role: request.desired['ServiceRole'],
    action: 'ec2:DescribeSecurityGroups',
    resource: '*',
    failure: BUILD_VPC_ACCESS_DENIED.create(),
  };
};

export const codebuildProject: ResourceDefinition = {
  type: 'AWS::CodeBuild::Project',
  references: {
    'VpcConfig.VpcId': VPC_ID,
    'VpcConfig.Subnets': SUBNET_ID,
    'VpcConfig.SecurityGroupIds': SECURITY_GROUP_ID,
  },
  unique: uniqueBy('region', 'Name'),
  serviceRole: {
    paths: ['ServiceRole'],
    service: 'codebuild',
    failure: () => BUILD_ROLE_UNTRUSTED.create(),
  },
  roleProbe: probeBuildVpc,
  failures: [BUILD_ROLE_UNTRUSTED, BUILD_VPC_ACCESS_DENIED],
};
