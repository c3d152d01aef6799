// Compares what the two versions of a stack build their images from.

import { findBuildByKey } from '../../../deploy/checks/agreements/terms.ts';
import type { StackTarget } from '../../../deploy/targets/targets.ts';
import type { ImageBuild } from '../../../input/discovery/index.ts';

/** @param key - A key of the stack's `profiles` */
export function findImageBuild(stack: StackTarget, key: string): ImageBuild | undefined {
  const files = findBuildByKey(stack, key);
  const asset = stack.imageAssets?.[key.replace('*:', '')];
  const { target, buildArgs = {} } = stack.projectBuilds?.[key] ?? asset ?? {};
  return files && { ...files, target, buildArgs, hash: asset?.hash };
}
