import type { V1Volume, V1VolumeMount } from '@kubernetes/client-node';
import type { ContainerDefinition, WorkloadSpec } from '../../../aws/task-runtime/index.ts';
import type { TaskBacking } from '../../containers/index.ts';
import { toPodVolume } from '../backing/attachments.ts';
import { toDnsLabel } from '../names.ts';
import { addUnavailable, type Differences } from './differences.ts';
import { toVolumeSymptom } from './symptoms.ts';

export interface Mount extends Omit<V1VolumeMount, 'name'> {
  readonly volume: V1Volume;
}

type BackingVolumes = Pick<TaskBacking, 'volumes' | 'mounts'>;

/** Returns one mount for each path. A container's own mount replaces an inherited one. */
export function listMounts(
  spec: WorkloadSpec,
  definition: ContainerDefinition,
  backing: BackingVolumes,
  differences: Differences,
): readonly Mount[] {
  const { name: container, settings = {} } = definition;
  for (const { sourceContainer } of settings.volumesFrom ?? []) {
    addUnavailable(differences, {
      container,
      name: `any volume that the image of container ${sourceContainer} declares`,
      reason: 'the containers of a pod share only task volumes',
      explainsAnyCheck: true,
      canPreventStart: true,
    });
  }
  const points = listMountPoints(spec, definition);
  const mounts = points.map(({ sourceVolume: name, containerPath: mountPath, readOnly }): Mount => {
    const reference = Object.hasOwn(backing.volumes, name) ? backing.volumes[name] : undefined;
    if (reference !== undefined) return { ...toPodVolume(reference), mountPath, readOnly };
    const { hostPath: path, holds } = spec.volumes.find((volume) => volume.name === name) ?? {};
    if (holds !== undefined) {
      const content = path === undefined ? 'is empty locally' : "is the node's path";
      differences.assumed.push(`Volume ${name} ${content} and does not contain ${holds}`);
    } else {
      const symptom = toVolumeSymptom(mountPath);
      addUnavailable(differences, {
        container,
        name: `the content of its image at ${mountPath}`,
        reason: `volume ${name} starts empty and writable for every user`,
        ...(symptom === undefined ? { explainsAnyCheck: true } : { symptom }),
        canPreventStart: true,
      });
    }
    const source = path === undefined ? { emptyDir: {} } : { hostPath: { path } };
    return { volume: { name: toDnsLabel(`task-${name}`), ...source }, mountPath, readOnly };
  });
  const added = Object.entries(backing.mounts).map(([mountPath, reference]) => ({
    ...toPodVolume(reference),
    mountPath,
    readOnly: true,
  }));
  const all = [...added, ...listLinuxMounts(spec, definition, differences), ...mounts];
  return [...new Map(all.map((mount) => [mount.mountPath, mount])).values()];
}

type MountPoints = NonNullable<NonNullable<ContainerDefinition['settings']>['mountPoints']>;

function listMountPoints(
  spec: Pick<WorkloadSpec, 'containers'>,
  { name, settings: { volumesFrom = [], mountPoints = [] } = {} }: ContainerDefinition,
): MountPoints {
  const containers = spec.containers.filter((other) => other.name !== name); // ends a cycle
  const inherited = volumesFrom.flatMap(({ sourceContainer, readOnly }) =>
    containers
      .filter((other) => other.name === sourceContainer)
      .flatMap((other) => listMountPoints({ containers }, other))
      .map((point) => ({ ...point, readOnly: readOnly || point.readOnly })),
  );
  return [...inherited, ...mountPoints];
}

/** On Fargate, /dev/shm is much larger than the 64 MiB of a pod. */
function listLinuxMounts(
  { onFargate, memoryMebibytes }: WorkloadSpec,
  { name: container, settings }: ContainerDefinition,
  differences: Differences,
): readonly Mount[] {
  const {
    sharedMemoryMebibytes = onFargate && memoryMebibytes,
    tmpfs = [],
    devices = [],
  } = settings?.linuxParameters ?? {};
  const toName = (path: string) => toDnsLabel(`${container}:${path}`);
  const inMemory = (mountPath: string, mebibytes: number, readOnly = false): Mount => {
    const emptyDir = { medium: 'Memory', sizeLimit: `${mebibytes}Mi` };
    return { volume: { name: toName(mountPath), emptyDir }, mountPath, readOnly };
  };
  return [
    ...(sharedMemoryMebibytes === undefined ? [] : [inMemory('/dev/shm', sharedMemoryMebibytes)]),
    ...tmpfs.map(({ containerPath, sizeMebibytes, mountOptions }) => {
      const ignored = mountOptions.filter((option) => !/^(ro|rw|defaults)$/.test(option));
      if (ignored.length > 0) {
        differences.assumed.push(
          `The mount options ${ignored.join(', ')} of ${containerPath} in container ${container} are ignored with Kubernetes`,
        );
      }
      return inMemory(containerPath, sizeMebibytes, mountOptions.includes('ro'));
    }),
    ...devices.map(({ hostPath: path, containerPath: mountPath }) => ({
      volume: { name: toName(mountPath), hostPath: { path } },
      mountPath,
    })),
  ];
}
