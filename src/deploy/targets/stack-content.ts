import { computeDigest, memoizeWeakly } from '../../base/common/index.ts';
import type { StackTarget } from './targets.ts';

/** Equal for the same stack in two revisions, whose files are in different directories. It does not cover nested templates. */
export const identifyContent = memoizeWeakly((target: StackTarget): string => {
  const { template, files, origins, profiles = {}, projectBuilds, ...others } = target;
  const images = Object.entries(profiles).map(([image, { origin, ...profile }]) => [
    image,
    profile,
  ]);
  const content = [template.body, files.substitutions, files.world, images, others];
  return computeDigest('sha256', JSON.stringify(content));
});
