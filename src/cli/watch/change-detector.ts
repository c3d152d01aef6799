import { resolve } from 'node:path';
import type { InputObserver } from '../../base/common/index.ts';
import { readDigest, readVersion } from './file-state.ts';
import { isWithin } from './source-filter.ts';

/**
 * Decides when files have changed. An input is compared with its state when it was read, so no
 * change is lost during a run, and it does not matter how an editor saves it. Inputs of earlier
 * runs stay watched, because a run that fails early reads only some of them.
 */
export interface ChangeDetector extends InputObserver {
  /** Records an event for a file in a source directory. */
  touch(file: string): void;
  /** Returns the changed files once there was no further change since the previous call. */
  poll(): readonly string[];
}

/** @param outputs - What the command itself writes */
export function createChangeDetector(outputs: readonly string[]): ChangeDetector {
  const versions = new Map<string, string>();
  const digests = new Map<string, string>();
  const changed = new Set<string>();
  const touched = new Set<string>();
  let isBusy = false;
  /** An app that compiles its sources rewrites the same content in every run. */
  const hasNewContent = (file: string) => {
    const [before, after] = [digests.get(file), readDigest(file)];
    digests.set(file, after);
    return before !== after;
  };
  return {
    add(path) {
      const file = resolve(path);
      if (versions.has(file) || outputs.some((output) => isWithin(output, file))) return;
      versions.set(file, readVersion(file));
    },
    forget(directory) {
      for (const file of versions.keys()) if (isWithin(directory, file)) versions.delete(file);
    },
    touch(file) {
      touched.add(file);
      isBusy = true;
    },
    poll() {
      for (const [file, before] of versions) {
        const after = readVersion(file);
        if (after === before) continue;
        versions.set(file, after);
        changed.add(file);
        isBusy = true;
      }
      if (isBusy) {
        isBusy = false;
        return [];
      }
      const files = new Set([...changed, ...[...touched].filter(hasNewContent)]);
      changed.clear();
      touched.clear();
      return [...files];
    },
  };
}
