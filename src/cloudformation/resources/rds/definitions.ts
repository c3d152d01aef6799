import { defineFailure } from '../../../base/common/index.ts';
import type { ResourceDefinition } from '../definition.ts';
import { ANY_ARN, SECURITY_GROUP_ID } from '../generic/references.ts';
import { IN_USE_HINT } from '../generic/rules.ts';
import { generateDatabaseHost } from './database.ts';

const PARAMETER_GROUP_IN_USE = defineFailure(
  'resource-in-use',
  'One or more database {members} are still members of this parameter group {name}, so the group cannot be deleted',
  { variants: /still members of this parameter group/, hint: IN_USE_HINT },
);

export const rdsDefinitions: readonly ResourceDefinition[] = [
  { type: 'AWS::RDS::*', lowercaseName: true },
  {
    type: 'AWS::RDS::DBClusterParameterGroup',
    dependents: {
      by: { 'AWS::RDS::DBCluster': ['DBClusterParameterGroupName'] },
      failure: (name) => PARAMETER_GROUP_IN_USE.create({ members: 'clusters', name }),
    },
    failures: [PARAMETER_GROUP_IN_USE],
  },
  {
    type: 'AWS::RDS::DBParameterGroup',
    dependents: {
      by: { 'AWS::RDS::DBInstance': ['DBParameterGroupName'] },
      failure: (name) => PARAMETER_GROUP_IN_USE.create({ members: 'instances', name }),
    },
    failures: [PARAMETER_GROUP_IN_USE],
  },
  {
    type: 'AWS::RDS::DBProxy',
    attributes: (context) => ({ Endpoint: generateDatabaseHost(context, 'proxy-') }),
    references: { VpcSecurityGroupIds: SECURITY_GROUP_ID, RoleArn: ANY_ARN },
  },
];
