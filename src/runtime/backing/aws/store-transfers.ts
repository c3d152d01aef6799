// Moves the data of buckets and tables between the emulator and their volumes.
// Each step can be repeated, and nothing leaves the emulator before its volume has it.

import { assertDefined, toArray } from '../../../base/common/index.ts';
import {
  BackingError,
  type DataVolume,
  toBackingName,
  type VolumeAccess,
} from '../../containers/index.ts';
import type { EmulatorState } from '../../world/index.ts';
import type { BackingContext } from '../context.ts';
import { findReferringStack, forgetVolume, setAside } from '../data/volumes.ts';
import { callStoreAction, recordLosses, TRANSFER_FILE } from './persistence.ts';
import type { ResourceFailure } from './reconcile.ts';
import {
  claimStoreVolume,
  findStoreVolume,
  isCurrent,
  isUnattached,
  listStores,
  type Store,
} from './store-volumes.ts';

/** The running emulator of an account. */
export interface StoreHolder {
  readonly context: BackingContext;
  readonly state: EmulatorState;
  /** The key of its container. */
  readonly key: string;
  /** Its origin for this process. */
  readonly origin: string;
  /** The keys of the volumes that this command has brought up to date. */
  readonly settled: Set<string>;
}

/** Whether the next release writes the store's data to its volume. */
export function needsExport({ status, volume }: Store, isEnding: boolean): boolean {
  if (status === 'deleted') return false;
  if (isEnding || status === 'dropped' || status === 'not-empty') return true;
  return status === 'retained' && volume?.record.hasFile === undefined && volume !== undefined;
}

/**
 * Takes the stores out of the emulator that their resources no longer use.
 *
 * @param isEnding - the emulator is about to be removed, so it releases all of them
 */
export function releaseStores(
  holder: StoreHolder,
  isEnding: boolean,
): Promise<readonly ResourceFailure[]> {
  const { context, state } = holder;
  return applyToStores(listStores(context, state), async (store) => {
    const { entry, volume } = store;
    const isReleased = isEnding || !isCurrent(store);
    if (!isReleased && (volume === undefined || holder.settled.has(toStep(store)))) return;
    if (needsExport(store, isEnding)) await exportStore(holder, store, isReleased);
    if (isReleased || !(await keepStore(holder, store))) {
      await callStoreAction(holder, 'remove', entry);
      delete state.created[entry.arn];
    }
    holder.settled.add(toStep(store));
    context.save();
  });
}

function toStep({ volume, status }: Store): string {
  return `${volume?.key} ${status}`;
}

async function exportStore(holder: StoreHolder, store: Store, isReleased: boolean): Promise<void> {
  const { context } = holder;
  const { entry, env, resource } = store;
  const { isEmpty } = await callStoreAction(holder, 'export', entry);
  if (isEmpty && store.volume === undefined) return;
  const { key, record } =
    store.volume ?? claimStoreVolume(context, store, assertDefined(resource, 'it is retained'));
  entry.volume = key;
  const isAnnounced = record.isKept === true || record.resource.id !== entry.name;
  if (isEmpty && isReleased && !isAnnounced) {
    await getVolumes(context).remove(key);
    forgetVolume(context.world, env, key);
    return;
  }
  if (isEmpty) await emptyVolume(context, key, record);
  else {
    await getVolumes(context).copyFile(holder.key, TRANSFER_FILE, 'to-volume', key);
    record.hasFile = true;
  }
  // A new resource of that name starts empty.
  if (!isCurrent(store) && record.resource.id === entry.name) record.assignedTo = null;
  context.save();
}

/** Returns false if the user has removed the volume of a retained store, and with it the data. */
async function keepStore({ context }: StoreHolder, store: Store): Promise<boolean> {
  const { key, record } = assertDefined(store.volume, 'it has a volume');
  const isRetained = store.status === 'retained';
  if (record.hasFile && !isRetained) await emptyVolume(context, key, record);
  else if (!record.hasFile) await context.host.ensureVolume(key);
  else if (!(await context.host.hasVolume?.(key))) {
    if (findReferringStack(context.worlds, store.env, record) !== undefined) {
      await emptyVolume(context, key, record);
      return true;
    }
    forgetVolume(context.world, store.env, key);
    return false;
  }
  return true;
}

async function emptyVolume(
  context: BackingContext,
  key: string,
  record: DataVolume,
): Promise<void> {
  const { hasFile } = record;
  delete record.hasFile;
  context.save();
  if (hasFile) await getVolumes(context).remove(key);
  await context.host.ensureVolume(key);
}

/** Gives each store that has just been created its volume, and the data in it. */
export function fillStores(holder: StoreHolder): Promise<readonly ResourceFailure[]> {
  const { context, state } = holder;
  const isNew = ({ entry }: Store): boolean => isUnattached(entry);
  const all = Object.values(state.created).some(isUnattached) ? listStores(context, state) : [];
  return applyToStores(all.filter(isNew), async (store) => {
    const { entry, env, resource, status } = store;
    // A retained resource whose data was deleted gets a volume only when it has data again.
    if (!resource || (status !== 'in-stack' && !findStoreVolume(context, store))) return;
    const { key, record } = claimStoreVolume(context, store, resource);
    if (record.hasFile && !(await context.host.hasVolume?.(key))) {
      forgetVolume(context.world, env, key);
      if (status !== 'in-stack') return context.save();
    } else if (!record.hasFile || (await importStore(holder, store, key))) {
      entry.volume = key;
      if (status === 'in-stack') await emptyVolume(context, key, record);
      return context.save();
    } else setAside(record); // The volume stays as it is, and the resource gets another.
    entry.volume = claimStoreVolume(context, store, resource).key;
    await context.host.ensureVolume(entry.volume);
    context.save();
  });
}

/** Returns whether the store has all records of the volume. */
async function importStore(holder: StoreHolder, { entry }: Store, key: string): Promise<boolean> {
  const { context, state } = holder;
  await getVolumes(context).copyFile(holder.key, TRANSFER_FILE, 'from-volume', key);
  const lost = toArray((await callStoreAction(holder, 'import', entry))['lost']).map(String);
  if (lost.length === 0) return true;
  const name = toBackingName(context.home, key);
  recordLosses(state, [`${lost.join('; ')}, which volume ${name} keeps`]);
  return false;
}

function getVolumes({ host }: BackingContext): VolumeAccess {
  return assertDefined(host.volumes, 'only Docker saves the data of the mock');
}

/** A failure of one store does not affect the others. */
async function applyToStores(
  stores: readonly Store[],
  action: (store: Store) => Promise<void>,
): Promise<readonly ResourceFailure[]> {
  const failures: ResourceFailure[] = [];
  for (const store of stores) {
    try {
      await action(store);
    } catch (error) {
      if (!(error instanceof BackingError)) throw error;
      failures.push({ resource: store.entry, reason: error.message });
    }
  }
  return failures;
}
