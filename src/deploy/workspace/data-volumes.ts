import { existsSync, realpathSync } from 'node:fs';
import type { EnvironmentKey } from '../../base/common/index.ts';
import type { LocalVolume } from '../../output/result/index.ts';
import type { StoredVolume } from '../../runtime/backends/backend.ts';
import {
  findOwner,
  findReferringStack,
  listVolumes,
  STORE_KINDS,
} from '../../runtime/backing/index.ts';
import type { DataVolume } from '../../runtime/containers/index.ts';
import { listAllStacks, type World } from '../../runtime/world/index.ts';
import type { Workspace } from './workspace.ts';

/** The volume of a database, cache, file system, bucket or table, as the state records it. */
export interface RecordedVolume {
  readonly world: World;
  readonly env: EnvironmentKey;
  readonly key: string;
  readonly record: DataVolume;
  /** The root stack that has or last had the resource. Null if none did. */
  readonly stackName: string | null;
  readonly logicalId: string;
  /** Whether the resource has left its stack. */
  readonly isKept: boolean;
}

export function listRecordedVolumes(worlds: readonly World[]): readonly RecordedVolume[] {
  const stacks = listAllStacks(worlds);
  return worlds.flatMap((world) =>
    listVolumes({ world, worlds }).map(({ env, key, volume: record, status }) => {
      const isKept = status !== 'in-stack';
      // Another stack may have imported the resource since a task last used it.
      const owner = (!isKept && findOwner({ world, worlds }, env, record.resource)) || record;
      const { rootId = owner.stackId } =
        stacks.find((one) => one.stackId === owner.stackId) ?? owner;
      const stackName = rootId?.split('/')[1] ?? null;
      return { world, env, key, record, stackName, logicalId: owner.name, isKept };
    }),
  );
}

/**
 * Names a stack that refers to the volume's resource or has a task that uses it, or the other state
 * directory that created it.
 */
export function findVolumeUser(
  worlds: readonly World[],
  { env, record, otherFolder }: ExistingVolume,
  ignored: readonly string[] = [],
): string | undefined {
  if (otherFolder !== undefined) return `state directory ${otherFolder}`;
  const user = findReferringStack(worlds, env, record, ignored);
  return user && `stack ${user}`;
}

export interface ExistingVolume extends RecordedVolume {
  readonly stored: StoredVolume;
  /** Set if this state directory is a copy of the one that created the volume. */
  readonly otherFolder: string | undefined;
}

/**
 * Omits the volumes that the engine no longer has.
 *
 * @throws UserError `EngineUnavailable`
 */
export async function findExistingVolumes(
  { backends, stateDir }: Workspace,
  volumes: readonly RecordedVolume[],
): Promise<readonly ExistingVolume[]> {
  const lists = [...new Set(volumes.map(({ world }) => world))].map(async (world) => {
    const all = await backends
      .find(({ kind }) => kind === world.kind)
      ?.server?.listVolumes?.(world, stateDir);
    return volumes.flatMap((volume) => {
      const stored = volume.world === world && all?.find(({ key }) => key === volume.key);
      if (!stored) return [];
      const { folder = '' } = stored;
      const isOther = existsSync(folder) && realpathSync(folder) !== realpathSync(stateDir);
      return [{ ...volume, stored, otherFolder: isOther ? folder : undefined }];
    });
  });
  return (await Promise.all(lists)).flat();
}

export function toLocalVolume({
  stored,
  stackName,
  logicalId,
  record,
}: ExistingVolume): LocalVolume {
  const { type } = record.resource;
  // The emulator has the data of such a volume.
  const sizeBytes = STORE_KINDS.has(type) && !record.hasFile ? null : stored.sizeBytes;
  return { name: stored.name, stackName, logicalId, type, sizeBytes };
}
