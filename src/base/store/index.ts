/**
 * Saved state, on disk or in memory. A command that changes state takes the lock, reads the world,
 * runs and commits. Readers need no lock and see the last commit (`decisions.md#state-locking`).
 */

export { inspect } from './access-watch.ts';
export { type ChangeTracker, formatCheckpoint, trackChanges } from './change-tracker.ts';
export { openFileStore } from './file-store.ts';
export type { Journal } from './journal.ts';
export { hasOldKeys, locateKey, moveOldKeys, saveKey } from './keys.ts';
export { hasWaitingTask, type LockHolder, type LockRequest, type Unlock } from './lock.ts';
export { createMemoryStore, forkMemoryStore } from './memory-store.ts';
export type { ObjectHead, ObjectStore, StoredObject } from './object-store.ts';
export { findRunStatus, getRunPrefix, removeAbandonedDirectories } from './run-directories.ts';
export type { Store, WorldName } from './store.ts';
