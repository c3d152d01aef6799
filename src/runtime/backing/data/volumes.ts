import { findResource, type ResourceStore } from '../../../aws/resources/index.ts';
import {
  assertDefined,
  containsWord,
  type EnvironmentKey,
  mapStrings,
  runsAs,
  toEnvironmentKey,
} from '../../../base/common/index.ts';
import type { ResourceReference } from '../../../base/events/index.ts';
import { formatStateCommand } from '../../../base/host/index.ts';
import { hasFinalSnapshot } from '../../../cloudformation/engine/index.ts';
import {
  type BackingService,
  type DataVolume,
  toBackingKey,
  toBackingName,
} from '../../containers/index.ts';
import { isUndeleted, listAllStacks, type World } from '../../world/index.ts';
import type { BackingContext } from '../context.ts';
import { mergeAccounts, type Worlds } from './account.ts';
import { isStranded, STORE_KINDS } from './data-kinds.ts';
import { listHosts } from './servers.ts';

type VolumeContext = Worlds &
  Pick<BackingContext, 'home' | 'progress' | 'save' | 'isEphemeral' | 'removesVolumes'> &
  Partial<Pick<BackingContext, 'host'>>;

/** A resource that reuses the name of a deleted one has another host name, and so another key. */
export function toDataKey(store: ResourceStore, { type, id }: ResourceReference): string {
  const [host = id] = listHosts(findResource(store, type, id) ?? {});
  return toBackingKey('data', `${type} ${host}`);
}

/** Returns the key of a resource's volume, which need not exist yet. */
export function findVolumeKey(
  context: Worlds,
  env: EnvironmentKey,
  resource: ResourceReference,
): string {
  const own = toDataKey(mergeAccounts(context, env).account.other, resource);
  const records = [context.world, ...context.worlds].flatMap(({ docker }) =>
    Object.entries(docker[env]?.dataVolumes ?? {}),
  );
  const [assigned] = records.find(([key, { assignedTo = key }]) => assignedTo === own) ?? [];
  // A new resource can get the ID of an earlier one, whose volume is kept.
  let free = own;
  while (records.some(([key]) => key === free)) free = toBackingKey('data', free);
  return assigned ?? free;
}

/**
 * Gives a kept volume to a resource. Running tasks go on with the resource's previous volume
 * until a server starts on the new one.
 *
 * @returns the key of that volume, which is now kept
 */
export function assignVolume(
  context: Worlds,
  env: EnvironmentKey,
  key: string,
  resource: ResourceReference,
): string {
  const { dataVolumes = {}, tasks } = assertDefined(
    context.world.docker[env],
    'the environment has runtime state',
  );
  const { taskDefinitions } = mergeAccounts(context, env).state;
  const displacedKey = findVolumeKey(context, env, resource);
  const displaced = dataVolumes[displacedKey];
  const { hosts = [] } = displaced ?? {};
  for (const task of Object.values(tasks)) {
    const mounts = JSON.stringify([taskDefinitions[task.spec.taskDefinition]?.request['volumes']]);
    if (
      mounts.includes(`"${resource.id}"`) ||
      hosts.some((host) => task.dependencies?.provided.includes(host))
    )
      task.displacedVolumes = [...(task.displacedVolumes ?? []), displacedKey];
  }
  if (displaced !== undefined) setAside(displaced);
  dataVolumes[key] = { ...describeClaim(context, env, key, resource), hosts };
  return displacedKey;
}

export function setAside(volume: DataVolume): void {
  Object.assign(volume, { assignedTo: null, hosts: [], isKept: true });
}

function describeClaim(
  context: Worlds,
  env: EnvironmentKey,
  key: string,
  resource: ResourceReference,
): DataVolume {
  const { image, configuredImage, hasFile } = context.world.docker[env]?.dataVolumes?.[key] ?? {};
  const assignedTo = toDataKey(mergeAccounts(context, env).account.other, resource);
  return {
    resource,
    name: resource.id,
    stackId: null,
    claimedAtMs: context.world.nowMs,
    ...findOwner(context, env, resource),
    ...(image && { image }),
    ...(configuredImage && { configuredImage }),
    ...(hasFile && { hasFile }),
    ...(assignedTo !== key && { assignedTo }),
  };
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
  const volume = describeClaim(context, env, key, resource);
  state.dataVolumes[key] = volume;
  context.save();
  return volume;
}

/** Forgets a volume that is gone. The emulator then deletes what it still has of the data. */
export function forgetVolume(world: World, env: EnvironmentKey, key: string): void {
  delete world.docker[env]?.dataVolumes?.[key];
  for (const { created } of Object.values(world.emulators ?? {}))
    for (const entry of Object.values(created)) if (entry.volume === key) entry.volume = null;
}

/** Names a stack that refers to the volume's resource, or has a task that uses it. */
export function findReferringStack(
  worlds: readonly World[],
  env: EnvironmentKey,
  { resource, hosts = [], server, assignedTo }: DataVolume,
  ignored: readonly string[] = [],
): string | undefined {
  if (assignedTo === null) return undefined;
  const hasHosts = !runsAs(resource.type, 'volume') && !STORE_KINDS.has(resource.type);
  const names = hasHosts ? [...hosts, ...(server?.hostnames ?? [])] : [resource.id.toLowerCase()];
  const toRootName = (stackId: string): string => stackId.split('/')[1] ?? '';
  const stacks = listAllStacks(worlds).filter(
    ({ deletedAtMs, place, rootId, stackId }) =>
      deletedAtMs === null &&
      toEnvironmentKey(place) === env &&
      !ignored.includes(toRootName(rootId ?? stackId)),
  );
  const clients = worlds
    .flatMap(({ docker }) => Object.values(docker[env]?.tasks ?? {}))
    .filter(({ dependencies }) => names.some((name) => dependencies?.provided.includes(name)))
    .map(({ owner }) => owner.stackName);
  return stacks.find(({ stackName, resources }) => {
    const texts: string[] = [];
    for (const { properties } of Object.values(resources).filter(isUndeleted))
      mapStrings(properties, (text) => texts.push(text.toLowerCase()));
    // The name of a bucket or table can be a part of any other.
    const isIn = (text: string, name: string): boolean =>
      STORE_KINDS.has(resource.type) ? containsWord(text, name) : text.includes(name);
    return (
      clients.includes(stackName) || names.some((name) => texts.some((one) => isIn(one, name)))
    );
  })?.stackName;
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

/**
 * A resource is `dropped` by an update or its rollback, and `deleted` with its whole stack. A bucket
 * that AWS would have refused to delete is `not-empty`.
 */
export type VolumeStatus =
  'in-stack' | 'retained' | 'snapshot' | 'not-empty' | 'dropped' | 'deleted';

/** Lists the recorded volumes with what has become of their resources. */
export function listVolumes(context: Worlds) {
  const { world, worlds } = context;
  return (Object.keys(world.docker) as EnvironmentKey[]).flatMap((env) => {
    const records = world.docker[env]?.dataVolumes ?? {};
    return Object.entries(records).map(([key, volume]) => {
      const { resource, stackId, rootId = stackId, assignedTo = key } = volume;
      const store = mergeAccounts(context, env).account.other;
      const root = listAllStacks([world, ...worlds]).find((one) => one.stackId === rootId);
      const isInLiveStack = root !== undefined && !/^(DELETE|ROLLBACK)_/.test(root.status);
      const getStatus = (): VolumeStatus => {
        if (isStranded(volume)) return isInLiveStack ? 'dropped' : 'retained';
        if (
          findResource(store, resource.type, resource.id) &&
          toDataKey(store, resource) === assignedTo
        )
          return findOwner(context, env, resource) === undefined ? 'retained' : 'in-stack';
        const isSaved = [world, ...worlds].some(
          ({ engine }) => stackId !== null && hasFinalSnapshot(engine, stackId, resource.id),
        );
        if (isInLiveStack) return 'dropped';
        const isHeld = Object.values(world.emulators ?? {}).some(({ created }) =>
          Object.values(created).some((one) => one.volume === key),
        );
        if (volume.keepsObjects && (volume.hasFile || isHeld)) return 'not-empty';
        return isSaved ? 'snapshot' : volume.isKept ? 'retained' : 'deleted';
      };
      // A simulated stack has another clock.
      const operation = root && world.engine.stacks[root.stackId]?.operations.at(-1);
      return { env, key, volume, records, isInLiveStack, operation, status: getStatus() };
    });
  });
}

/** Whether a resource has left its stack since the last cleanup. */
export function hasReleasedVolumes(context: Worlds): boolean {
  return listVolumes(context).some(({ volume, status }) => status !== 'in-stack' && !volume.isKept);
}

/** Keeps the volumes of databases, caches, file systems, buckets, tables and user pools, unless the deletion of their stack deletes their data. */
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
    listDeletedVolumes: () =>
      listVolumes(context).flatMap(({ key, status }) => (status === 'deleted' ? key : [])),
    finish() {
      for (const { env, key, volume, records, status, isInLiveStack, operation } of listVolumes(
        context,
      )) {
        if (status === 'deleted') forgetVolume(context.world, env, key);
        else if (status === 'in-stack') {
          // Another stack may have imported the resource.
          const { isKept, rootId, ...rest } = volume;
          records[key] = { ...rest, ...findOwner(context, env, volume.resource) };
        } else if (!volume.isKept) {
          if (status === 'dropped' || status === 'not-empty') setAside(volume);
          if (operation && !isStranded(volume)) volume.droppedAtMs = operation.startedAtMs;
          volume.isKept = true;
          const name = toBackingName(context.home, key);
          const command = cluster ? cluster.formatRemoveCommand(key) : `docker volume rm ${name}`;
          const restore =
            cluster || !isInLiveStack
              ? ''
              : ` To get it back, run "${formatStateCommand(context.home.folder, 'restore-data', name)}", and deploy again.`;
          if (command === undefined) delete records[key];
          else if (!context.isEphemeral && !context.removesVolumes)
            context.progress.note?.(describeKeptVolume(volume, status, restore, command));
        }
      }
    },
  };
}

function describeKeptVolume(
  volume: DataVolume,
  status: VolumeStatus,
  restore: string,
  command: string,
): string {
  const { name, resource } = volume;
  if (isStranded(volume))
    return `Kept the data that was restored to ${name}, which cannot hold it.${restore} To delete it, run "${command}".`;
  if (status === 'dropped')
    return `Kept the local data of ${name}, which the update replaced or removed.${restore} To delete it, run "${command}".`;
  if (status === 'not-empty')
    return `Kept the objects of ${name}, because AWS would not delete them. To remove them, run "${command}".`;
  const isRds = resource.type.startsWith('AWS::RDS::');
  const reason =
    status === 'retained'
      ? 'it was retained'
      : `its policy is Snapshot${isRds ? ', the default DeletionPolicy for RDS' : ''}`;
  return `Kept the data of ${name} because ${reason}.${restore} To remove it, run "${command}".`;
}
