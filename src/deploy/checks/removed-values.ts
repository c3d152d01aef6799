import { getAtPath, type JsonValue, type Path } from '../../base/common/index.ts';
import type { ResourceChange } from '../../cloudformation/change-sets/index.ts';

/** Returns the former value of a list or object property that is removed, alone or with a parent. */
export function findRemovedValue(
  changeSet: readonly ResourceChange[] | undefined,
  logicalId: string,
  path: Path,
): JsonValue | undefined {
  const details = changeSet?.find((change) => change.LogicalResourceId === logicalId)?.Details;
  for (const { Target: target } of details ?? []) {
    const removed = target.Path?.split('/').slice(2) ?? [];
    const isMatch = removed.length > 0 && removed.every((step, index) => step === path[index]);
    // Masked and unknown values are not JSON.
    const isJson = /^(\[|\{["}])/.test(target.BeforeValue ?? '');
    if (target.AttributeChangeType === 'Remove' && isMatch && isJson)
      return getAtPath(JSON.parse(target.BeforeValue ?? ''), path.slice(removed.length));
  }
  return undefined;
}
