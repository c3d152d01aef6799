import type { JsonObject, Path } from '../../../base/common/index.ts';
import { type EcsRequestError, errorIf } from './request-error.ts';
import { asResolvedString, asStringList, getMember, isUnresolved, list } from './request-values.ts';

const IPC_CONTROL = /^(kernel\.(msg(max|mnb|mni)|sem|shm(all|max|mni|_rmid_forced))$|fs\.mqueue\.)/;
const TMPFS_OPTION =
  /^(defaults|r[ow]|(no)?(suid|dev|exec|mand|(dir|rel|strict)?atime)|(a|dir)?sync|remount|r?(bind|unbindable|private|shared|slave)|mode|[ug]id|nr_(inodes|blocks)|mpol)$/;

export function validateLinuxSettings(
  request: JsonObject,
  container: JsonObject,
  at: Path,
): readonly EcsRequestError[] {
  return [
    ...validateSystemControls(request, container, at),
    ...validateDevicePermissions(container, at),
    ...validateCapabilityNames(container, at),
    ...validateTmpfsOptions(container, at),
  ];
}

/**
 * A container can set kernel parameters only in a namespace that it does not share with the host
 * (ECS rule 1.136). AWS's wording has not been observed.
 */
function validateSystemControls(
  request: JsonObject,
  { systemControls }: JsonObject,
  at: Path,
): readonly EcsRequestError[] {
  return list(systemControls).flatMap(({ namespace }, index) => {
    const name = asResolvedString(namespace);
    if (name === undefined) return [];
    const path = [...at, 'systemControls', index, 'namespace'];
    const message = `The system control ${name} is not supported`;
    if (!name.startsWith('net.') && !IPC_CONTROL.test(name)) {
      const hint = `Containers can set only net.*, fs.mqueue.* and the IPC parameters of kernel.*. Remove ${name}. On EC2, set it in the instance's user data instead.`;
      return [{ message: `${message}.`, path, hint }];
    }
    const mode = name.startsWith('net.') ? 'networkMode' : 'ipcMode';
    const hint = `The task shares this setting with its host. Remove ${name} and set it on the instance.`;
    return errorIf(request[mode] === 'host', `${message} when ${mode}=host.`, path, hint);
  });
}

/** See ECS rule 6.157. */
function validateDevicePermissions(
  { linuxParameters }: JsonObject,
  at: Path,
): readonly EcsRequestError[] {
  return list(getMember(linuxParameters, 'devices')).flatMap(({ hostPath, permissions }, index) =>
    (Array.isArray(permissions) ? permissions : []).flatMap((permission, position) => {
      const name = asResolvedString(permission);
      return errorIf(
        name !== undefined && !['read', 'write', 'mknod'].includes(name),
        `Invalid permission: ${name} for device ${asResolvedString(hostPath) ?? ''}`,
        [...at, 'linuxParameters', 'devices', index, 'permissions', position],
        'Use read, write or mknod, each as its own item.',
      );
    }),
  );
}

/** Unlike Docker, ECS accepts only uppercase names without `CAP_` (ECS rule 1.137). */
function validateCapabilityNames(
  { linuxParameters }: JsonObject,
  at: Path,
): readonly EcsRequestError[] {
  return ['add', 'drop'].flatMap((member) => {
    const names = asStringList(getMember(getMember(linuxParameters, 'capabilities'), member));
    const invalid = names.filter((name) => !isUnresolved(name) && name !== toCapability(name));
    const path = [...at, 'linuxParameters', 'capabilities', member];
    return errorIf(
      invalid.length > 0,
      `Unrecognized Linux capabilities in ${member}: [${invalid.join(', ')}]`,
      path,
      `Use ${invalid.map(toCapability).join(', ')}.`,
      [[{ path, value: names.map(toCapability) }]],
    );
  });
}

function toCapability(name: string): string {
  return name.toUpperCase().replace(/^CAP_/, '');
}

/**
 * ECS accepts only the mount options of its API reference, in lowercase (ECS rule 1.137). How it
 * treats an option with a value, or several in one item, has not been observed.
 */
function validateTmpfsOptions(
  { linuxParameters }: JsonObject,
  at: Path,
): readonly EcsRequestError[] {
  return list(getMember(linuxParameters, 'tmpfs')).flatMap(({ mountOptions }, mount) =>
    (Array.isArray(mountOptions) ? mountOptions : []).flatMap((item, index) => {
      const option = asResolvedString(item);
      if (!option || /[=,]/.test(option) || TMPFS_OPTION.test(option)) return [];
      const message = `The ${option} tmpfs mount option specified is invalid.`;
      const path = [...at, 'linuxParameters', 'tmpfs', mount, 'mountOptions', index];
      const value = option.toLowerCase();
      return TMPFS_OPTION.test(value)
        ? errorIf(true, message, path, `Use ${value}.`, [[{ path, value }]])
        : errorIf(true, message, path, 'Use a supported option, such as ro, noexec or nosuid.');
    }),
  );
}
