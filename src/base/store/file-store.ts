import { renameSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { assert, isError, UserError } from '../common/index.ts';
import { join } from '../host/index.ts';
import { CHANGES_FILE, createLogWriter, readLoggedWorld } from './change-log.ts';
import {
  createPrivateDirectory,
  getErrno,
  identifyFile,
  listFiles,
  readFileIfExists,
  removeTemporaries,
  retryWhileBusy,
  syncFolder,
  writeAtomically,
} from './files.ts';
import { type Journal, openJournal } from './journal.ts';
import { moveOldKeys } from './keys.ts';
import { acquireFileLock, type HeldLock, isHeld } from './lock.ts';
import { CURRENT_FORMAT, LAST_REWRITTEN_FORMAT, migrateWorld } from './migrations/index.ts';
import { openObjectStore } from './object-store.ts';
import { restrictPermissions } from './permissions.ts';
import { readStateFile, readWorldFile } from './state-file.ts';
import type { Store, WorldName } from './store.ts';

const WORLD_FILES: Readonly<Record<WorldName, string>> = {
  simulation: 'world.json',
  docker: 'docker.json',
  kubernetes: 'kubernetes.json',
};
const JOURNAL_FILE = 'docker.journal';
/** Subdirectories with one file per operation. */
const COLLECTIONS = ['records', 'results'] as const;
type Collection = (typeof COLLECTIONS)[number];
const OPERATION_ID = /^[A-Za-z0-9][A-Za-z0-9_-]*$/;

/** Opens a state directory. The first `lock` creates it if it does not exist. */
export function openFileStore<W extends object>(dir: string): Store<W> {
  let held: HeldLock | undefined;
  let isRestricted = false;
  /** The format on disk of each world that was read. */
  const formats = new Map<WorldName, number>();
  const access = <T>(action: () => T): T => {
    try {
      return action();
    } catch (error) {
      throw translateFileError(dir, error);
    }
  };
  const write = (action: () => void): void => {
    assert(held !== undefined, 'a commit requires the lock');
    if (isHeld(dir, held.token)) {
      if (!isRestricted) restrictPermissions(dir);
      isRestricted = true;
      return access(action);
    }
    throw new UserError('StateLocked', `The lock on ${dir} was removed while this command ran`, {
      hint: 'Nothing was saved. Run the command again, and do not modify the "lock" file while it runs.',
    });
  };
  const file = openJournal(join(dir, JOURNAL_FILE));
  const journal: Journal = {
    append: (entry) => access(() => file.append(entry)),
    entries: () => access(file.entries),
    clear: () => access(file.clear),
  };
  const read = (collection: Collection) => (id: string) =>
    OPERATION_ID.test(id)
      ? access(() => readStateFile(join(dir, collection, `${id}.json`)))
      : undefined;
  const worldPaths = [...Object.values(WORLD_FILES), CHANGES_FILE].map((name) => join(dir, name));
  const commit = (name: WorldName, records: object, writeWorld: () => void) =>
    write(() => {
      const format = formats.get(name) ?? CURRENT_FORMAT;
      if (format < LAST_REWRITTEN_FORMAT) createBackup(dir, format);
      // Records reach the disk before the world that refers to them.
      writeEntries(dir, 'records', records);
      if (Object.keys(records).length > 0) syncFolder(join(dir, 'records'));
      writeWorld();
      formats.delete(name);
    });
  return {
    journal,
    objects: openObjectStore(dir),
    readWorld(name) {
      const readFile = name === 'simulation' ? readLoggedWorld : readWorldFile;
      const saved = access(() => readFile(join(dir, WORLD_FILES[name])));
      if (saved === undefined) {
        access(() => listFiles(dir)); // Windows also reports a path below a file as missing.
        return undefined;
      }
      formats.set(name, saved.formatVersion);
      return migrateWorld(saved.world, saved.formatVersion) as W;
    },
    getRevision: () => access(() => worldPaths.map(identifyFile).join()),
    readRecord: read('records'),
    readResult: read('results'),
    saveResult: (id, result) => write(() => writeEntries(dir, 'results', { [id]: result })),
    commit: (name, world, records, keepRecords) =>
      commit(name, records, () => {
        const content = JSON.stringify({ formatVersion: CURRENT_FORMAT, world });
        writeAtomically(join(dir, WORLD_FILES[name]), content);
        syncFolder(dir);
        prune(dir, records, keepRecords);
        if (name === 'simulation') rmSync(join(dir, CHANGES_FILE), { force: true });
        if (name === 'docker') file.clear();
      }),
    openChangeLog() {
      const log = createLogWriter(join(dir, WORLD_FILES.simulation));
      let isContinuous = false;
      return {
        commit(world, records, keepRecords) {
          const canAppend = isContinuous;
          isContinuous = false; // If this commit fails, the log lacks its changes.
          commit('simulation', records, () => {
            const isAppended = canAppend && log.append(world.changes);
            if (!isAppended) log.restart(world.format());
            if (!isAppended || keepRecords !== undefined) prune(dir, records, keepRecords);
          });
          isContinuous = true;
        },
      };
    },
    async lock(request) {
      const lock = await acquireFileLock(dir, request).catch((error: unknown) => {
        throw translateFileError(dir, error);
      });
      try {
        access(() => moveOldKeys(dir));
      } catch (error) {
        lock.unlock();
        throw error;
      }
      held = lock;
      return () => {
        if (held === lock) held = undefined;
        lock.unlock();
      };
    },
  };
}

function writeEntries(dir: string, collection: Collection, entries: object): void {
  createPrivateDirectory(join(dir, collection));
  for (const [id, entry] of Object.entries(entries)) {
    assert(OPERATION_ID.test(id), 'an operation ID is a valid file name');
    writeAtomically(join(dir, collection, `${id}.json`), JSON.stringify(entry));
  }
}

/** Other files are the user's, as with `--state-dir .` beside a `results` directory. */
const OPERATION_FILE = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}\.json$/;

/** Removes unreferenced files. If this is interrupted, the next commit completes it. */
function prune(dir: string, records: object, operationIds: readonly string[] | undefined): void {
  removeTemporaries(dir, /^(world\.(json|changes)|docker\.json|kubernetes\.json|lock)\./);
  removeTemporaries(join(dir, 'records'), /./);
  if (operationIds === undefined) return;
  const keep = new Set([...operationIds, ...Object.keys(records)].map((id) => `${id}.json`));
  for (const path of COLLECTIONS.map((collection) => join(dir, collection))) {
    const unused = listFiles(path).filter((name) => OPERATION_FILE.test(name) && !keep.has(name));
    for (const name of unused) rmSync(join(path, name));
  }
}

/** Copies the state to `backups/format-<format>-<time>`, which appears complete or not at all. */
function createBackup(dir: string, format: number): void {
  const backups = join(dir, 'backups');
  const staging = join(backups, 'incomplete');
  rmSync(staging, { recursive: true, force: true });
  const entries = COLLECTIONS.flatMap((collection) =>
    listFiles(join(dir, collection)).map((name) => join(collection, name)),
  );
  for (const name of [...entries, JOURNAL_FILE, CHANGES_FILE, ...Object.values(WORLD_FILES)]) {
    const text = readFileIfExists(join(dir, name));
    if (text === undefined) continue;
    const target = join(staging, name);
    createPrivateDirectory(dirname(target));
    writeAtomically(target, text);
    syncFolder(dirname(target));
  }
  const time = new Date().toISOString().replace(/[-:.]/g, '');
  retryWhileBusy(() => renameSync(staging, join(backups, `format-${format}-${time}`)));
  syncFolder(backups);
}

/** File system errors that the user can correct. Any other error is a defect. */
const USER_ERRNO = /^E(ACCES|PERM|BUSY|ROFS|NOSPC|DQUOT|NOTDIR|ISDIR|EXIST|NOENT|NAMETOOLONG)$/;

function translateFileError(dir: string, error: unknown): unknown {
  if (!isError(error) || !USER_ERRNO.test(getErrno(error) ?? '')) return error;
  return new UserError(
    'StateUnreadable',
    `The state directory ${dir} cannot be used: ${error.message}`,
    {
      hint: 'Check its permissions and free disk space, or select another directory with --state-dir.',
      cause: error,
    },
  );
}
