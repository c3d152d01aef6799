import { statSync } from 'node:fs';
import { hostname } from 'node:os';
import { type TaskId, UserError } from '../../base/common/index.ts';
import { findRunStatus } from '../../base/store/index.ts';
import { LABEL, type Labels, type StateIdentity } from '../containers/index.ts';
import {
  type BackingObject,
  isOwnerMarker,
  listBackingObjects,
  removeBackingObjects,
} from './backing/objects.ts';
import { listContainers } from './client/containers.ts';
import type { DockerDaemon } from './client/daemon.ts';

/** The current state directory and its tasks. */
export interface KnownContainers {
  readonly folder: string; // absolute
  /** Undefined if the directory has never run a container. */
  readonly home: StateIdentity | undefined;
  readonly tasks: ReadonlySet<TaskId>;
}

export interface OrphanedContainer {
  readonly name: string;
  readonly why: string;
  /** Omitted for a container. */
  readonly type?: BackingObject['type'];
  /** Set if it has data that the user may still want. */
  readonly removeCommand?: string;
}

/**
 * Finds containers whose task is unknown to the current state directory, and the containers, volumes
 * and networks of deleted state directories and killed checks on this machine. Ignores the objects of
 * running checks, of other existing directories,
 * of other machines or containers that share the daemon, and of other tools.
 */
export async function findOrphans(
  daemon: DockerDaemon,
  known: KnownContainers,
): Promise<readonly OrphanedContainer[]> {
  return findObjects(daemon, (labels) => explainOrphan(labels, known));
}

/** Finds what the throwaway accounts of killed commands on this machine have left. */
export function findAbandonedObjects(daemon: DockerDaemon): Promise<readonly OrphanedContainer[]> {
  return findObjects(daemon, explainAbandoned);
}

function explainAbandoned(labels: Labels): string | undefined {
  return findRunStatus(labels[LABEL.folder] ?? '') === 'ended'
    ? 'the command that created it has ended'
    : undefined;
}

async function findObjects(
  daemon: DockerDaemon,
  explain: (labels: Labels) => string | undefined,
): Promise<readonly OrphanedContainer[]> {
  const [containers, backing] = await Promise.all([
    listContainers(daemon),
    listBackingObjects(daemon),
  ]);
  const markers = backing.filter(isOwnerMarker);
  const holders = backing.filter(holdsData);
  return [...containers, ...backing.filter(({ type }) => type !== 'container')].flatMap(
    (object) => {
      const { name, labels } = object;
      const marker = markers.find((one) => one.labels[LABEL.home] === labels[LABEL.home]);
      const { [LABEL.folder]: folder = '', [LABEL.host]: host = '' } = marker?.labels ?? labels;
      const why = explain({ ...labels, [LABEL.folder]: folder, [LABEL.host]: host });
      const type = 'type' in object ? object.type : undefined;
      if (why === undefined) return [];
      // A network remains for as long as the emulator in it.
      const isKept = holders.some((one) =>
        type === 'network'
          ? one.type === 'container' && one.labels[LABEL.home] === labels[LABEL.home]
          : one.name === name && one.type === (type ?? 'container'),
      );
      const removeCommand = `docker ${type ? `${type} rm` : 'rm -f'} ${name}`;
      return { name, why, ...(type && { type }), ...(isKept && { removeCommand }) };
    },
  );
}

/** A running emulator has its data in memory. Nobody wants the data of a throwaway account. */
function holdsData({ type, labels }: BackingObject): boolean {
  return (
    /^(volume (data|test|aws)|container aws)-/.test(`${type} ${labels[LABEL.backing]}`) &&
    findRunStatus(labels[LABEL.folder] ?? '') === undefined
  );
}

function explainOrphan(labels: Labels, known: KnownContainers): string | undefined {
  const { home, tasks } = known;
  const folder = labels[LABEL.folder] ?? '';
  // A throwaway account has no directory while it runs.
  if (findRunStatus(folder) !== undefined) return explainAbandoned(labels);
  if (home !== undefined && labels[LABEL.home] === home.id) {
    // Every command that changes a stack removes the backing containers that are no longer needed.
    const isKnown = LABEL.backing in labels || tasks.has(labels[LABEL.task] as TaskId);
    return isKnown ? undefined : `its task is not tracked in ${folder}`;
  }
  if (labels[LABEL.host] !== hostname()) return undefined;
  if (isDeleted(folder)) return `its state directory ${folder} was deleted or moved`;
  return folder === known.folder ? `its state directory ${folder} was recreated` : undefined;
}

/** An inaccessible directory belongs to another user and counts as existing. */
function isDeleted(folder: string): boolean {
  try {
    return statSync(folder, { throwIfNoEntry: false }) === undefined;
  } catch {
    return false;
  }
}

/** @throws UserError `EngineUnavailable` if the daemon refuses to remove an unused network */
export async function removeOrphans(
  daemon: DockerDaemon,
  orphans: readonly OrphanedContainer[],
): Promise<void> {
  const problems = await removeBackingObjects(
    daemon,
    orphans.map(({ name, type = 'container' }) => ({ name, type })),
  );
  if (problems.length > 0) {
    throw new UserError('EngineUnavailable', problems.join('. '), {
      hint: 'Restart Docker, and run "overcast-cfn doctor --clean" again.',
    });
  }
}

/** Removes all containers, volumes and networks of the state with this ID. */
export async function removeOwnedObjects(daemon: DockerDaemon, home: string): Promise<void> {
  // The daemon may still complete requests that were canceled just before.
  for (let round = 0; round < REMOVAL_ROUNDS; round += 1) {
    const [containers, backing] = await Promise.all([
      listContainers(daemon, home),
      listBackingObjects(daemon, home),
    ]);
    await removeBackingObjects(daemon, [
      ...containers.map(({ name }) => ({ name, type: 'container' as const })),
      ...backing.filter(({ type }) => type !== 'container'),
    ]);
  }
}

const REMOVAL_ROUNDS = 2;
