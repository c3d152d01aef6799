import type { ResultDocument, StackResult } from '../../output/result/index.ts';
import type { PartialResult } from './unchecked.ts';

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

/** Also omits their nested stacks, which follow their parents. */
export function omitStacks(result: ResultDocument, roots: readonly StackResult[]): ResultDocument {
  const omitted = [...roots];
  for (const stack of result.stacks) {
    if (omitted.some(({ stackId, stackName }) => (stackId ?? stackName) === stack.parent))
      omitted.push(stack);
  }
  const isKept = ({ stackName }: { readonly stackName: string }) =>
    !omitted.some((stack) => stack.stackName === stackName);
  const { stacks, diagnosis, suppressed = [] } = result;
  return {
    ...result,
    stacks: stacks.filter(isKept),
    diagnosis: diagnosis.filter(isKept),
    suppressed: suppressed.filter(isKept),
  };
}
