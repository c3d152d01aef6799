import { listResourcesOfType } from '../../../aws/resources/index.ts';
import { defineFailure } from '../../../base/common/index.ts';
import type { Precondition, ResourceDefinition } from '../definition.ts';
import { listSubnetZones } from '../ec2/networking.ts';
import { SECURITY_GROUP_ID, SUBNET_ID } from '../generic/references.ts';
import { uniqueBy } from '../generic/rules.ts';

const DUPLICATE_MOUNT_TARGET = defineFailure(
  'duplicate-resource',
  'mount target already exists in this AZ',
  {
    path: ['SubnetId'],
    hint: 'A file system can have one mount target per Availability Zone. Use a subnet in another zone, or remove this mount target.',
  },
);

/** Source: EFS API, CreateMountTarget: MountTargetConflict. */
const checkMountTargetZone: Precondition = (target, store, ownId) => {
  const { FileSystemId: fileSystem, SubnetId: subnet } = target;
  const [zone] = listSubnetZones([subnet ?? ''], store);
  const others = listResourcesOfType(store, 'AWS::EFS::MountTarget').filter(
    ([id, other]) => id !== ownId && other['FileSystemId'] === fileSystem,
  );
  const occupied = listSubnetZones(
    others.map(([, other]) => other['SubnetId'] ?? ''),
    store,
  );
  if (zone === undefined || !occupied.includes(zone)) return undefined;
  return DUPLICATE_MOUNT_TARGET.create();
};

export const efsMountTarget: ResourceDefinition = {
  type: 'AWS::EFS::MountTarget',
  idPrefix: 'fsmt',
  references: { SubnetId: SUBNET_ID, SecurityGroups: SECURITY_GROUP_ID },
  preconditions: [checkMountTargetZone],
  unique: {
    ...uniqueBy('region', 'FileSystemId', 'SubnetId'),
    failure: () => DUPLICATE_MOUNT_TARGET.create(),
  },
  failures: [DUPLICATE_MOUNT_TARGET],
};
