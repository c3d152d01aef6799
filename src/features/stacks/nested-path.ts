import { omitSuffixes } from '../../base/findings/index.ts';
import { findOwningStack, type StackResult } from '../../output/result/index.ts';
/** Lists the logical IDs that lead from the root to a stack. */
export function listNestedPath(
  stackName: string,
  stacks: readonly StackResult[],
): readonly string[] {
  const own = stacks.find((one) => one.stackName === stackName);
  const parent = stacks.find((one) =>
    own
      ? (one.stackId ?? one.stackName) === own.parent
      : one.stackName === findOwningStack({ stackName }, stacks),
  );
  if (parent === undefined) return [];
  const resource = parent.resources.find(
    ({ physicalId }) => physicalId && physicalId === own?.stackId,
  );
  // A stack that never started has no resource, but its name has the logical ID.
  const id = resource?.logicalId ?? omitSuffixes(stackName).split('-').at(-1) ?? '';
  return [...listNestedPath(parent.stackName, stacks), id];
}
