// Says which accounts still need the images that were built for them.

import { hostname } from 'node:os';
import { basename, resolve } from 'node:path';
import { computeDigest } from '../../base/common/index.ts';
import { findRunStatus, getRunPrefix } from '../../base/store/index.ts';
import type { ImageHolders } from '../docker/index.ts';
import type { World } from '../world/index.ts';

/** The open throwaway accounts of this process, which can run many checks. */
const openAccounts = new Set<string>();

/** Keeps the images of a throwaway account until the returned function is called. */
export function holdBuiltImages(stateDir: string): () => void {
  openAccounts.add(basename(stateDir));
  return () => openAccounts.delete(basename(stateDir));
}

/** Only a command in the same state directory can know that its stacks no longer use an image. */
export function createImageHolders(stateDir: string, worlds: readonly World[]): ImageHolders {
  const own = findRunStatus(stateDir)
    ? basename(stateDir)
    : computeDigest('sha256', `${hostname()} ${resolve(stateDir)}`).slice(0, 16);
  let state: string | undefined;
  return {
    own,
    needsImage(holder, imageId) {
      if (holder.startsWith(getRunPrefix())) return openAccounts.has(holder);
      if (holder !== own) return findRunStatus(holder) !== 'ended';
      state ??= JSON.stringify(worlds);
      return state.includes(imageId);
    },
  };
}
