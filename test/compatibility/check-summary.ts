import type { ResultDocument } from '../../src/index.ts';

/** The arguments of `check` whose results are recorded with a configuration. */
export const CHECKS = [
  'check',
  'check --config every-key.yml',
  'check --config every-key.yml --environment prod',
];

/** Reduces a result to what a configuration decides. The stacks' outputs show their inputs. */
export function summarizeCheck({ verdict, stacks }: ResultDocument) {
  return {
    verdict,
    stacks: stacks.map(({ stackName, status, outputs }) => ({ stackName, status, outputs })),
  };
}
