import type { StackResult } from '../../../../output/result/index.ts';
import { omitStacks } from '../../../stacks/index.ts';
import type { PartialResult } from '../../open/unchecked.ts';

/** Reports a stack that several accounts need only once, unless it ends differently in another. */
export function omitBorrowedStacks(parts: readonly PartialResult[]): readonly PartialResult[] {
  const toKey = ({ stackName, verdict, onAws }: StackResult) =>
    `${stackName} ${verdict} ${onAws?.verdict}`;
  const reported = new Set(
    parts.flatMap(({ result, borrowed = [] }) =>
      result.stacks.filter(({ stackName }) => !borrowed.includes(stackName)).map(toKey),
    ),
  );
  return parts.map((part) => {
    const { result, borrowed = [] } = part;
    const repeated = result.stacks.filter(
      (stack) => borrowed.includes(stack.stackName) && reported.has(toKey(stack)),
    );
    const { skippedStacks = [] } = result;
    const own = skippedStacks.filter(({ stackName }) => !borrowed.includes(stackName));
    return { ...part, result: { ...omitStacks(result, repeated), skippedStacks: own } };
  });
}
