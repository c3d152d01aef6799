import assert from 'node:assert/strict';
import type { ResultDocument } from '../../src/output/result/index.ts';

/** What rules a remedy out, and the words that recommend it. */
const CONTRADICTIONS = [
  [
    /Another Allow in its own policies has no effect/,
    /\bGrant (?:the missing|[\w-]+:\w)|No policy of role/,
  ],
  [/explicit deny/, /\bGrant (?:the missing|[\w-]+:\w)|allow it in the policy/],
  [/is a blackhole/, /Add a route/],
  [/Leave the property unchanged/, /Change deploymentController/],
  [/old task locks/, /Correct what its output names/],
] as const;

/** Law: no result both rules out and recommends the same remedy. */
export function assertConsistentAdvice({ diagnosis }: ResultDocument): void {
  const text = JSON.stringify(diagnosis);
  for (const [ruledOut, recommended] of CONTRADICTIONS)
    if (ruledOut.test(text)) assert.doesNotMatch(text, recommended);
}
