import { defineFailure } from '../../../base/common/index.ts';
import type { Precondition, ReferencePaths, ResourceDefinition } from '../definition.ts';
import { listSubnetZones } from '../ec2/networking.ts';
import { SUBNET_ID } from '../generic/references.ts';
import { IN_USE_HINT, listReferrers } from '../generic/rules.ts';

const SUBNET_GROUP_USERS: ReferencePaths = {
  'AWS::RDS::DBCluster': ['DBSubnetGroupName'],
  'AWS::RDS::DBInstance': ['DBSubnetGroupName'],
};

const IN_USE = defineFailure(
  'resource-in-use',
  "Cannot delete the subnet group '{name}' because at least one database instance is still using it.",
  { variants: /is still using it/, hint: IN_USE_HINT },
);
const TOO_FEW_ZONES = defineFailure(
  'too-few-zones',
  "The DB subnet group doesn't meet Availability Zone (AZ) coverage requirement. Current AZ coverage: {zone}. Add subnets to cover at least 2 AZs.",
  {
    variants: /Availability Zone \(AZ\) coverage requirement/,
    path: ['SubnetIds'],
    hint: 'Place the subnets in at least two zones. Set AvailabilityZone to !Select [0, !GetAZs ""] and !Select [1, !GetAZs ""].',
  },
);

/** Source: RDS API, CreateDBSubnetGroup: DBSubnetGroupDoesNotCoverEnoughAZs. */
const checkZoneCoverage: Precondition = (group, store) => {
  const zones = listSubnetZones(group['SubnetIds'], store);
  const [zone] = zones;
  if (zone === undefined || zones.some((other) => other !== zone)) return undefined;
  return TOO_FEW_ZONES.create({ zone });
};

export const rdsDbSubnetGroup: ResourceDefinition = {
  type: 'AWS::RDS::DBSubnetGroup',
  references: { SubnetIds: SUBNET_ID },
  preconditions: [checkZoneCoverage],
  dependents: { by: SUBNET_GROUP_USERS, failure: (name) => IN_USE.create({ name }) },
  // A group without databases has no network interfaces in its subnets.
  holdsReferences: (_model, id, store) => listReferrers(SUBNET_GROUP_USERS, id, store).length > 0,
  failures: [TOO_FEW_ZONES, IN_USE],
};
