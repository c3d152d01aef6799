import type { Path } from '../../base/common/index.ts';

/** A path stored as a linked list, so that appending takes constant time. The root is undefined. */
export type LinkedPath =
  { readonly step: string | number; readonly parent: LinkedPath } | undefined;

export function descend(tail: LinkedPath, ...steps: readonly (string | number)[]): LinkedPath {
  let at = tail;
  for (const step of steps) at = { step, parent: at };
  return at;
}

export function flattenPath(tail: LinkedPath): Path {
  const path: (string | number)[] = [];
  for (let at = tail; at !== undefined; at = at.parent) path.push(at.step);
  return path.reverse();
}
