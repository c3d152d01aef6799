import { findResource, type ResourceStore } from '../../../aws/resources/index.ts';
import { assertDefined, type EnvironmentKey } from '../../../base/common/index.ts';
import type { ResourceReference } from '../../../base/events/index.ts';
import { hasFinalSnapshot } from '../../../cloudformation/engine/index.ts';
import {
  type BackingService,
  type DataVolume,
  toBackingKey,
  toBackingName,
} from '../../containers/index.ts';
import { isUndeleted, listAllStacks } from '../../world/index.ts';
import type { BackingContext } from '../context.ts';
import { mergeAccounts, type Worlds } from './account.ts';
import { listHosts } from './servers.ts';

type VolumeContext = Worlds &
  Pick<BackingContext, 'home' | 'progress' | 'save' | 'isEphemeral' | 'removesVolumes'> &
  Partial<Pick<BackingContext, 'host'>>;

/** A resource that reuses the name of a deleted one has another host name, and so another key. */
export function toDataKey(store: ResourceStore, { type, id }: ResourceReference): string {
  const [host = id] = listHosts(findResource(store, type, id) ?? {});
  return toBackingKey('data', `${type} ${host}`);
}

/** Records that a resource has a volume. Call it before the volume is created. */
export function claimVolume(
  context: Worlds & Pick<BackingContext, 'save'>,
  env: EnvironmentKey,
  key: string,
  resource: ResourceReference,
): DataVolume {
  const state = assertDefined(context.world.docker[env], 'the environment has runtime state');
  state.dataVolumes ??= {};
  const previous = state.dataVolumes[key];
  const owner = findOwner(context, env, resource);
  if (previous !== undefined && (owner === undefined || owner.stackId === previous.stackId))
    return previous;
  const image = previous?.image;
  const volume = { resource, name: resource.id, stackId: null, ...owner, ...(image && { image }) };
  state.dataVolumes[key] = volume;
  context.save();
  return volume;
}

export function findOwner(
  { world, worlds }: Worlds,
  env: EnvironmentKey,
  { type, id }: ResourceReference,
) {
  for (const { stackId, rootId, place, resources, update } of listAllStacks([world, ...worlds])) {
    if (`${place.accountId}/${place.region}` !== env) continue;
    const found = [resources, update?.before.resources ?? {}]
      .flatMap((all) => Object.values(all))
      .find((one) => one.type === type && one.physicalId === id && isUndeleted(one));
    if (found !== undefined) return { stackId, name: found.logicalId, ...(rootId && { rootId }) };
  }
  return undefined;
}

type VolumeStatus = 'in-stack' | 'retained' | 'snapshot' | 'deleted';

/** Lists the recorded volumes with what has become of their resources. */
export function listVolumes(context: Worlds) {
  const { world, worlds } = context;
  return (Object.keys(world.docker) as EnvironmentKey[]).flatMap((env) => {
    const records = world.docker[env]?.dataVolumes ?? {};
    return Object.entries(records).map(([key, volume]) => {
      const { resource, stackId } = volume;
      const store = mergeAccounts(context, env).account.other;
      const getStatus = (): VolumeStatus => {
        if (findResource(store, resource.type, resource.id) && toDataKey(store, resource) === key)
          return findOwner(context, env, resource) === undefined ? 'retained' : 'in-stack';
        const isSaved = [world, ...worlds].some(
          ({ engine }) => stackId !== null && hasFinalSnapshot(engine, stackId, resource.id),
        );
        return isSaved ? 'snapshot' : volume.isKept ? 'retained' : 'deleted';
      };
      return { env, key, volume, records, status: getStatus() };
    });
  });
}

/** Whether a resource has left its stack since the last cleanup. */
export function hasReleasedVolumes(context: Worlds): boolean {
  return listVolumes(context).some(({ volume, status }) => status !== 'in-stack' && !volume.isKept);
}

/** Keeps the volumes of databases, caches and file systems as their policies say. */
export function createDataVolumeService(context: VolumeContext): BackingService {
  const cluster = context.host?.cluster;
  return {
    // A pod can hold the data itself, so it stays while no task uses it.
    listNeeded: () =>
      cluster === undefined
        ? []
        : listVolumes(context).flatMap(({ key, status }) => (status === 'in-stack' ? key : [])),
    listNeededVolumes: () =>
      listVolumes(context).flatMap(({ key, status }) => (status === 'deleted' ? [] : key)),
    finish() {
      for (const { key, volume, records, status } of listVolumes(context)) {
        if (status === 'deleted') delete records[key];
        else if (status === 'in-stack') delete volume.isKept;
        else if (!volume.isKept) {
          volume.isKept = true;
          const command = cluster
            ? cluster.formatRemoveCommand(key)
            : `docker volume rm ${toBackingName(context.home, key)}`;
          if (command === undefined) delete records[key];
          else if (!context.isEphemeral && !context.removesVolumes)
            context.progress.note?.(describeKeptVolume(volume, command, status));
        }
      }
    },
  };
}

function describeKeptVolume(volume: DataVolume, command: string, status: VolumeStatus): string {
  const isRds = volume.resource.type.startsWith('AWS::RDS::');
  const reason =
    status === 'retained'
      ? 'it was retained'
      : `its policy is Snapshot${isRds ? ', the default DeletionPolicy for RDS' : ''}`;
  return `Kept the data of ${volume.name} because ${reason}. To remove it, run "${command}".`;
}
