import { getUrlSuffix, type JsonObject } from '../../../base/common/index.ts';
import { checkConnection, listNetworkHops } from '../../ec2/index.ts';
import { findResource, listResourcesOfType } from '../../resources/index.ts';
import { asResolvedString, asStringList, getMember, list } from '../requests/request-values.ts';
import { locateInDefinition, type TaskStartContext, type TaskStartFailure } from './context.ts';
import { checkEfsMount, EFS_MOUNT_FAILED } from './mounts.ts';
import { describeMissingRule } from './network.ts';

const NFS_PORT = 2049;

/** A task mounts EFS through a mount target in its own Availability Zone. */
export function checkEfsVolumes(task: TaskStartContext): readonly TaskStartFailure[] {
  return list(task.definition['volumes']).flatMap((volume, index) => {
    const configuration = volume['efsVolumeConfiguration'];
    const id = asResolvedString(
      getMember(configuration, 'fileSystemId') ?? getMember(configuration, 'filesystemId'),
    );
    if (id === undefined) return [];
    const path = ['Volumes', index, 'EFSVolumeConfiguration'];
    const failure = checkMountTargets(task, id);
    if (failure === undefined) return checkEfsMount(task, { id, configuration, path });
    return { ...failure, at: failure.at ?? locateInDefinition(task, [...path, 'FilesystemId']) };
  });
}

function checkMountTargets(task: TaskStartContext, id: string): TaskStartFailure | undefined {
  const { account, network, onFargate, env, assume } = task;
  // It is not documented which interface an EC2 instance uses for the mount.
  const from = onFargate ? task.interface : null;
  if (findResource(account.other, 'AWS::EFS::FileSystem', id) === undefined) {
    assume(`File system ${id} exists and has a mount target for each task`);
    return undefined;
  }
  const targets = listResourcesOfType(account.other, 'AWS::EFS::MountTarget')
    .map(([, model]) => model)
    .filter((model) => model['FileSystemId'] === id);
  const zoneTargets =
    from === null ? targets : targets.filter((target) => isInSameZone(task, target, from.subnet));
  const common = { before: 'create' as const, container: null };
  if (zoneTargets.length === 0) {
    return {
      ...common,
      kind: 'missing',
      timesOut: false,
      reason: `${EFS_MOUNT_FAILED} stderr: Failed to resolve "${id}.efs.${env.region}.${getUrlSuffix(env.region)}" - check that your file system ID is correct, and ensure that the VPC has an EFS mount target for this file system ID.`,
      text: `File system ${id} has no mount target${from === null ? '' : ` in the zone of subnet ${from.subnet}`}`,
      hint: "The mount target must exist before a task starts. Add an AWS::EFS::MountTarget for each zone and list them in the service's DependsOn.",
      at: null,
    };
  }
  if (from === null) return undefined;
  const side = { subnets: [from.subnet], securityGroups: from.securityGroups };
  const paths = zoneTargets.map(({ SubnetId, SecurityGroups }) => {
    const destination = {
      subnets: [String(SubnetId)],
      securityGroups: asStringList(SecurityGroups),
    };
    return checkConnection(network, side, destination, NFS_PORT);
  });
  const [first] = paths;
  for (const text of paths.flatMap((path) => (path.reaches ? path.assumed : [])))
    assume(text, 'network');
  if (first === undefined || first.reaches || paths.some(({ reaches }) => reaches))
    return undefined;
  const { blocker } = first;
  const at = blocker.resource;
  return {
    ...common,
    kind: 'network',
    timesOut: true,
    reason: `${EFS_MOUNT_FAILED} stderr: Connection to the mount target timed out`,
    title: `The task cannot reach the mount target of ${id}`,
    text: `The task needs port ${NFS_PORT} on the mount target of ${id}, but ${blocker.text}`,
    hint:
      blocker.property === 'SecurityGroupEgress'
        ? `In the tasks' security group, allow outbound TCP ${NFS_PORT} to the mount target's security group.`
        : `In the mount target's security group, allow inbound TCP ${NFS_PORT} from the tasks' security group.`,
    at: at === null ? null : { ...at, path: blocker.property === null ? [] : [blocker.property] },
    ...describeMissingRule(blocker, from, NFS_PORT),
    networkPath: [
      { kind: 'task', names: [] },
      ...listNetworkHops(network, { from: side, port: NFS_PORT, blockers: [blocker] }),
      { kind: 'destination', names: [id] },
    ],
  };
}

/** An unknown zone is assumed to match. */
function isInSameZone({ account }: TaskStartContext, target: JsonObject, subnet: string): boolean {
  const getZone = (id: unknown) =>
    findResource(account.other, 'AWS::EC2::Subnet', String(id))?.['AvailabilityZone'];
  const [taskZone, targetZone] = [getZone(subnet), getZone(target['SubnetId'])];
  return (
    target['SubnetId'] === subnet ||
    taskZone === undefined ||
    targetZone === undefined ||
    taskZone === targetZone
  );
}
