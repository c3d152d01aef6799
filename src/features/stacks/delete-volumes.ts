/** `delete --volumes`: removes the data that the policies of deleted stacks have kept. */

import { findResource } from '../../aws/resources/index.ts';
import {
  type EnvironmentKey,
  parseEnvironmentKey,
  toEnvironmentKey,
} from '../../base/common/index.ts';
import { hasFinalSnapshot } from '../../cloudformation/engine/index.ts';
import { createRunner } from '../../deploy/execution/run-operation.ts';
import type { ResolvedDelete } from '../../deploy/requests/index.ts';
import {
  findExistingVolumes,
  findVolumeUser,
  listRecordedVolumes,
  type RecordedVolume,
  toLocalVolume,
} from '../../deploy/workspace/data-volumes.ts';
import { locateNamedStack } from '../../deploy/workspace/locate-stack.ts';
import type { Transaction } from '../../deploy/workspace/transaction.ts';
import type { Workspace } from '../../deploy/workspace/workspace.ts';
import type { Scenario } from '../../input/scenario/index.ts';
import { describeVolume, type LocalVolume } from '../../output/result/index.ts';
import { forgetVolume } from '../../runtime/backing/index.ts';
import { listAllStacks, type World } from '../../runtime/world/index.ts';

/** A stack that exists or existed. */
export interface VolumeOwner {
  readonly stackName: string;
  readonly env: EnvironmentKey;
}

/**
 * Locates each name before anything is deleted. A stack that exists decides its environment.
 *
 * @throws UserError if a name is ambiguous
 */
export function locateOwners(
  worlds: readonly World[],
  request: ResolvedDelete,
  scenario: Scenario | undefined,
): readonly VolumeOwner[] {
  const volumes = listRecordedVolumes(worlds);
  const { account, region } = request;
  return request.stackNames.map((stackName) => {
    const fallback = volumes
      .filter((one) => one.stackName === stackName)
      .map(({ env }) => parseEnvironmentKey(env));
    const search = { scenario, fallback };
    const { place } = locateNamedStack(worlds, stackName, { account, region }, search);
    return { stackName, env: toEnvironmentKey(place) };
  });
}

function listLiveEnvironments(worlds: readonly World[], name: string): readonly EnvironmentKey[] {
  return listAllStacks(worlds)
    .filter(({ stackName, deletedAtMs }) => stackName === name && deletedAtMs === null)
    .map(({ place }) => toEnvironmentKey(place));
}

function isOwnedBy(owners: readonly VolumeOwner[], { stackName, env }: RecordedVolume): boolean {
  return owners.some((owner) => owner.stackName === stackName && owner.env === env);
}

/** A stack that failed to delete keeps all its data. */
function listDeleted(worlds: readonly World[], owners: readonly VolumeOwner[]) {
  return owners.filter(
    ({ stackName, env }) => !listLiveEnvironments(worlds, stackName).includes(env),
  );
}

/** Runs after the deletion, and returns what it removed. */
export async function removeKeptVolumes(
  tx: Transaction,
  owners: readonly VolumeOwner[],
  { note }: Pick<ResolvedDelete, 'note'>,
): Promise<readonly LocalVolume[]> {
  const deleted = listDeleted(tx.worlds, owners);
  const recorded = listRecordedVolumes(tx.worlds).filter(
    (one) => one.isKept && isOwnedBy(owners, one),
  );
  const existing = await findExistingVolumes(tx.workspace, recorded);
  const removed: LocalVolume[] = [];
  for (const { world, env, key } of recorded) {
    const volume = existing.find((one) => one.key === key && one.world === world);
    if (volume !== undefined) {
      const user = findVolumeUser(tx.worlds, volume);
      const subject = `the data of ${describeVolume(toLocalVolume(volume))}`;
      let obstacle = user === undefined ? undefined : `${user} uses it`;
      if (!isOwnedBy(deleted, volume)) obstacle = 'its stack was not deleted';
      if (obstacle === undefined && !(await volume.stored.remove()))
        obstacle = 'a container uses it';
      note?.(obstacle === undefined ? `Removed ${subject}` : `Kept ${subject} because ${obstacle}`);
      if (obstacle !== undefined) continue;
      removed.push(toLocalVolume(volume));
    }
    forgetVolume(world, env, key);
    tx.session(world.kind).save();
  }
  await purgeEmulators(tx, { ...(note && { note }) });
  if (existing.length === 0 && deleted.length > 0)
    note?.(`No data is kept for ${deleted.map(({ stackName }) => stackName).join(', ')}`);
  return removed;
}

/** An emulator that other stacks use still has the objects and items of the removed volumes. */
async function purgeEmulators(
  tx: Transaction,
  progress: Pick<ResolvedDelete, 'note'>,
): Promise<void> {
  const { emulators = {} } = tx.worlds.find(({ kind }) => kind === 'docker') ?? {};
  const entries = Object.values(emulators).flatMap(({ created }) => Object.values(created));
  if (entries.every(({ volume }) => volume !== null)) return;
  const runner = createRunner(tx, { volumes: true }, { hidden: {}, secrets: {} }, progress);
  try {
    await (await runner.connect(tx.session('docker'))).flush?.();
  } finally {
    await runner.close();
  }
}

export function hasVolumes(worlds: readonly World[], owner: VolumeOwner): boolean {
  return listRecordedVolumes(worlds).some((volume) => isOwnedBy([owner], volume));
}

/** Lists the volumes that would be gone, given the worlds before and after a simulated deletion. */
export async function previewVolumes(
  workspace: Workspace,
  { before, after }: { readonly before: readonly World[]; readonly after: readonly World[] },
  owners: readonly VolumeOwner[],
  { note }: Pick<ResolvedDelete, 'note'>,
): Promise<readonly LocalVolume[]> {
  const deleted = listDeleted(after, owners);
  const names = deleted.map(({ stackName }) => stackName);
  const recorded = listRecordedVolumes(before).filter((one) => isOwnedBy(deleted, one));
  const remaining = after.flatMap(({ accounts }) => Object.values(accounts));
  return (await findExistingVolumes(workspace, recorded)).flatMap((volume) => {
    const { type, id } = volume.record.resource;
    const isKept =
      volume.isKept ||
      remaining.some(({ other }) => findResource(other, type, id)) ||
      after.some(
        ({ engine }) =>
          volume.record.stackId !== null && hasFinalSnapshot(engine, volume.record.stackId, id),
      );
    const user = isKept ? findVolumeUser(before, volume, names) : undefined;
    if (user === undefined) return [toLocalVolume(volume)];
    note?.(
      `The data of ${describeVolume(toLocalVolume(volume))} would be kept because ${user} uses it`,
    );
    return [];
  });
}
