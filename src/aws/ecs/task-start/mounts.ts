import {
  getUrlSuffix,
  type JsonObject,
  type JsonValue,
  type Path,
} from '../../../base/common/index.ts';
import { createMountCall, getIamSnapshot, isAllowedByResourcePolicy } from '../../iam/index.ts';
import { findResource, listResourcesOfType } from '../../resources/index.ts';
import { asResolvedString, getMember } from '../requests/request-values.ts';
import {
  assumeActorEffect,
  locateInDefinition,
  type StartStep,
  type TaskStartContext,
  type TaskStartFailure,
} from './context.ts';
import { checkTaskRole } from './permissions.ts';

export const EFS_MOUNT_FAILED =
  'ResourceInitializationError: failed to invoke EFS utils commands to set up EFS volumes:';
const DENIED = `${EFS_MOUNT_FAILED} stderr: b'mount.nfs4: access denied by server while mounting 127.0.0.1:/' : unsuccessful EFS utils command execution; code: 32`;

interface EfsVolume {
  readonly id: string; // file system ID
  /** The `efsVolumeConfiguration`, which is at `path` in the template. */
  readonly configuration: JsonValue | undefined;
  readonly path: Path;
}

/** Checks the access point and the file system policy, for the task role or anonymous access. */
export function checkEfsMount(
  task: TaskStartContext,
  volume: EfsVolume,
): readonly TaskStartFailure[] {
  const { account, env } = task;
  const { id, configuration, path } = volume;
  const authorization = getMember(configuration, 'authorizationConfig');
  const accessPoint = asResolvedString(getMember(authorization, 'accessPointId'));
  const accessPointModel = findResource(account.other, 'AWS::EFS::AccessPoint', accessPoint ?? '');
  const common = { before: 'create' as const, timesOut: false, container: null };
  if (accessPointModel !== undefined && accessPointModel['FileSystemId'] !== id) {
    return [
      {
        ...common,
        kind: 'missing',
        reason: DENIED,
        text: `Access point ${accessPoint} belongs to file system ${accessPointModel['FileSystemId']}, not ${id}`,
        hint: 'Use an access point of the file system that the volume mounts.',
        at: locateInDefinition(task, [...path, 'AuthorizationConfig', 'AccessPointId']),
      },
    ];
  }
  const isEncrypted = getMember(configuration, 'transitEncryption') === 'ENABLED';
  const call = createMountCall(env, { fileSystem: id, accessPoint, isEncrypted });
  const role = asResolvedString(task.definition['taskRoleArn']);
  if (getMember(authorization, 'iam') === 'ENABLED') {
    const step: StartStep = {
      container: null,
      before: 'create',
      purpose: `to mount file system ${id}`,
      formatReason: () => DENIED,
    };
    const failures = role === undefined ? [] : checkTaskRole(task, role, [call], step);
    return failures.length > 0 ? failures : checkRootDirectory(task, volume, accessPointModel);
  }
  if (isAllowedByResourcePolicy(getIamSnapshot(account, env), null, call))
    return checkRootDirectory(task, volume, accessPointModel);
  return [
    {
      ...common,
      kind: 'permission',
      reason: DENIED,
      text: `The policy of file system ${id} does not allow ${isEncrypted ? 'anonymous' : 'anonymous, unencrypted'} mounts`,
      hint: 'Set TransitEncryption and AuthorizationConfig.IAM to ENABLED on the volume, and set TaskRoleArn to a role that allows elasticfilesystem:ClientMount.',
      at: locateInDefinition(task, path),
    },
  ];
}

/**
 * A new file system has only its root directory. EFS creates an access point's directory on first
 * mount, but only if it has `CreationInfo` (ECS rule 6.138).
 *
 * @see https://docs.aws.amazon.com/efs/latest/ug/API_RootDirectory.html
 */
function checkRootDirectory(
  task: TaskStartContext,
  { id, configuration, path }: EfsVolume,
  accessPointModel: JsonObject | undefined,
): readonly TaskStartFailure[] {
  const { env, isNew, assume } = task;
  const rootDirectory = accessPointModel?.['RootDirectory'];
  const directory = asResolvedString(
    accessPointModel === undefined
      ? getMember(configuration, 'rootDirectory')
      : getMember(rootDirectory, 'Path'),
  );
  const isAutoCreated = getMember(rootDirectory, 'CreationInfo') !== undefined;
  if (directory === undefined || /^\/*$/.test(directory) || isAutoCreated) return [];
  const claim = `Directory ${directory} exists in file system ${id}`;
  if (assumeActorEffect(task, { kind: 'file-system', names: [id] }, claim)) return [];
  if (!isNew('AWS::EFS::FileSystem', id) || hasOtherClients(task)) {
    assume(claim);
    return [];
  }
  const host = `${id}.efs.${env.region}.${getUrlSuffix(env.region)}`;
  const common = { kind: 'missing', before: 'create', timesOut: false, container: null } as const;
  const text = `Directory ${directory} does not exist in file system ${id}`;
  if (accessPointModel === undefined) {
    return [
      {
        ...common,
        text,
        reason: `${EFS_MOUNT_FAILED} stderr: b'mount.nfs4: mounting ${host}:${directory} failed, reason given by server: No such file or directory' : unsuccessful EFS utils command execution; code: 32`,
        hint: 'A new file system is empty. Mount its root, or use an access point with CreationInfo so that EFS creates the directory.',
        at: locateInDefinition(task, [...path, 'RootDirectory']),
      },
    ];
  }
  return [
    {
      ...common,
      text,
      reason: DENIED,
      hint: "A new file system is empty. Add CreationInfo to the access point's RootDirectory so that EFS creates the directory.",
      at: {
        type: 'AWS::EFS::AccessPoint',
        id: String(accessPointModel['AccessPointId']),
        path: ['RootDirectory'],
      },
    },
  ];
}

/** Instances and Lambda functions may create directories before a task mounts them. */
function hasOtherClients({ account }: TaskStartContext): boolean {
  const has = (type: string, member?: string) =>
    listResourcesOfType(account.other, type).some(
      ([, model]) => member === undefined || model[member] !== undefined,
    );
  return (
    has('AWS::Lambda::Function', 'FileSystemConfigs') ||
    ['EC2::Instance', 'EC2::LaunchTemplate', 'AutoScaling::LaunchConfiguration'].some((type) =>
      has(`AWS::${type}`),
    )
  );
}
