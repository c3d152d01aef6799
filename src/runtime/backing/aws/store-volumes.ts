// Buckets and tables are stores. Like a database, each has a volume. The emulator holds the data for
// as long as the resource exists, and the volume has it in a file while the emulator does not.

import { createAccount } from '../../../aws/account/index.ts';
import { findResource } from '../../../aws/resources/index.ts';
import { type EnvironmentKey, toEnvironmentKey } from '../../../base/common/index.ts';
import type { ResourceReference } from '../../../base/events/index.ts';
import { createContainerRuntimeState, type DataVolume } from '../../containers/index.ts';
import type { CreatedResource, EmulatorState } from '../../world/index.ts';
import type { BackingContext } from '../context.ts';
import { mergeAccounts, type Worlds } from '../data/account.ts';
import { STORE_KINDS } from '../data/data-kinds.ts';
import {
  claimVolume,
  findOwner,
  findVolumeKey,
  listVolumes,
  type VolumeStatus,
} from '../data/volumes.ts';
import { isStore } from './resources.ts';

/** A bucket or table in the emulator, and what has become of it in the account. */
export interface Store {
  readonly entry: CreatedResource;
  readonly env: EnvironmentKey;
  /** Undefined if the account no longer has a resource of that name. */
  readonly resource: ResourceReference | undefined;
  /** Undefined if it has no volume yet, or no longer. */
  readonly volume: { readonly key: string; readonly record: DataVolume } | undefined;
  /** It is `dropped` too if its volume has been given to another resource. */
  readonly status: VolumeStatus;
}

/** A throwaway account keeps nothing, and neither does an emulator that cannot save. */
export function hasStoreVolumes({ isEphemeral }: BackingContext, state: EmulatorState): boolean {
  return state.savesData === true && !isEphemeral;
}

export function listStores(context: Worlds, state: EmulatorState): readonly Store[] {
  const entries = Object.values(state.created).filter(isStore);
  const volumes = entries.length > 0 ? listVolumes(context) : [];
  return entries.map((entry): Store => {
    const env = toEnvironmentKey({ accountId: state.accountId, region: entry.region });
    const resource = findStoreResource(context, env, entry);
    const found = volumes.find(({ key }) => key === entry.volume);
    if (found !== undefined) {
      const isOwn = found.volume.resource.id === entry.name || found.status === 'deleted';
      const volume = { key: found.key, record: found.volume };
      return { entry, env, resource, volume, status: isOwn ? found.status : 'dropped' };
    }
    const common = { entry, env, resource, volume: undefined };
    if (resource === undefined || entry.volume !== undefined)
      return { ...common, status: 'deleted' };
    return { ...common, status: findOwner(context, env, resource) ? 'in-stack' : 'retained' };
  });
}

function findStoreResource(
  context: Worlds,
  env: EnvironmentKey,
  { kind, name: id }: CreatedResource,
): ResourceReference | undefined {
  // A simulated stack can be in a Region that has no containers.
  context.world.accounts[env] ??= createAccount();
  context.world.docker[env] ??= createContainerRuntimeState();
  const { other } = mergeAccounts(context, env).account;
  const [type] =
    [...STORE_KINDS].find(([type, its]) => its === kind && findResource(other, type, id)) ?? [];
  return type === undefined ? undefined : { type, id };
}

/** Whether the account still has the resource whose data the store holds. */
export function isCurrent({ status }: Store): boolean {
  return status === 'in-stack' || status === 'retained';
}

/** Returns the volume of a store's resource, and records it unless that has happened. */
export function claimStoreVolume(
  context: Worlds & { save(): void },
  { env }: Store,
  resource: ResourceReference,
): NonNullable<Store['volume']> {
  const key = findVolumeKey(context, env, resource);
  return { key, record: claimVolume(context, env, key, resource) };
}

export function findStoreVolume(context: Worlds, { env, resource }: Store): DataVolume | undefined {
  return (
    resource && context.world.docker[env]?.dataVolumes?.[findVolumeKey(context, env, resource)]
  );
}

/** Gives volumes to the stores of version 0.9.0. Call this before a stack changes. */
export function adoptStores(context: BackingContext, state: EmulatorState): void {
  if (!hasStoreVolumes(context, state) || !Object.values(state.created).some(isUnattached)) return;
  for (const store of listStores(context, state)) {
    const { entry, resource, status } = store;
    if (!isUnattached(entry) || !resource || status !== 'in-stack') continue;
    if (findStoreVolume(context, store) !== undefined) continue;
    entry.volume = claimStoreVolume({ ...context, save: () => undefined }, store, resource).key;
  }
}

export function isUnattached(entry: CreatedResource): boolean {
  return isStore(entry) && entry.volume === undefined;
}
