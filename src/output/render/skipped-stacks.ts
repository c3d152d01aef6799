import { assertNever } from '../../base/common/index.ts';
import type { ResultDocument, SkippedStack } from '../result/index.ts';
import { sanitizeText } from './text.ts';

/** A skipped stack as every report shows it. */
export interface SkippedStackText {
  readonly stackName: string;
  /** A sentence without its final period. */
  readonly why: string;
}

export function describeSkippedStacks({
  skippedStacks = [],
}: ResultDocument): readonly SkippedStackText[] {
  return skippedStacks.map((stack) => ({
    stackName: sanitizeText(stack.stackName),
    why: sanitizeText(explainSkip(stack)),
  }));
}

/** For formats that have one message per stack. */
export function listSkipMessages(result: ResultDocument): readonly string[] {
  return describeSkippedStacks(result).map(
    ({ stackName, why }) => `Stack ${stackName} was skipped. ${why}.`,
  );
}

function explainSkip({ reason, blockedBy }: SkippedStack): string {
  switch (reason) {
    case 'dependency':
      return `Depends on ${blockedBy}, which did not deploy successfully`;
    case 'importer':
      return `Exports a value to ${blockedBy}, which was not deleted`;
    case 'aborted':
      return 'The command stopped before it reached this stack';
    default:
      return assertNever(reason);
  }
}
