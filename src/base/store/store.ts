import type { Journal } from './journal.ts';
import type { LockRequest, Unlock } from './lock.ts';
import type { ObjectStore } from './object-store.ts';

/** A store holds one world per runtime. */
export type WorldName = 'simulation' | 'docker' | 'kubernetes';

/** Persists worlds and the records and results of their operations. `W` must survive JSON. */
export interface Store<W> {
  /**
   * Returns the last committed world in the current format. Reads never write or take the lock.
   *
   * @throws UserError `StateUnreadable` if the state is damaged or its format is not supported
   */
  readWorld(name: WorldName): W | undefined;
  /** Returns a value that differs after every commit, by any process. Reads no content. */
  getRevision(): string;
  /**
   * Saves a world and its new records atomically. Requires the lock.
   *
   * @param keepRecords - if set, earlier records and results not listed here are removed
   * @throws UserError `StateLocked` if the lock was lost
   */
  commit(
    name: WorldName,
    world: W,
    records: { readonly [operationId: string]: unknown },
    keepRecords?: readonly string[],
  ): void;
  /** Opens a writer for a process that commits the simulated world often. */
  openChangeLog(): ChangeLog;
  /** External work started since the Docker world was last committed. A commit clears it. */
  readonly journal: Journal;
  readonly objects: ObjectStore;
  readRecord(operationId: string): unknown;
  /** Saves an operation's result, which is retained as long as its record. Requires the lock. */
  saveResult(operationId: string, result: object): void;
  readResult(operationId: string): unknown;
  /**
   * Waits for exclusive write access.
   *
   * @throws UserError `StateLocked` on timeout
   */
  lock(request: LockRequest): Promise<Unlock>;
}

/** Commits a world by saving only its changes. It has the guarantees of `Store.commit`. */
export interface ChangeLog {
  commit(
    world: ChangedWorld,
    records: { readonly [operationId: string]: unknown },
    keepRecords?: readonly string[],
  ): void;
}

export interface ChangedWorld {
  /** The changes since the previous commit to the same log, from a `ChangeTracker`. */
  readonly changes: readonly string[];
  /** Returns the whole world as JSON. */
  format(): string;
}
