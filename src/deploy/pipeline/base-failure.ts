import { assignToStack } from '../../base/findings/index.ts';
import {
  getWorstVerdict,
  type ResultDocument,
  type StackResult,
  toFindingResult,
  type Verdict,
} from '../../output/result/index.ts';
import { isDeployed } from '../outcomes/stack-outcome.ts';
import type { Outcome } from '../requests/index.ts';

/** Lists the stacks of a base that cannot be updated, locally or on AWS. */
export function listFailedBaseStacks({ stacks }: ResultDocument): readonly StackResult[] {
  return stacks.filter(
    (stack) => !isDeployed(stack) || !['stable', 'undetermined'].includes(getVerdict(stack)),
  );
}

function getVerdict({ verdict, onAws }: StackResult): Verdict {
  return getWorstVerdict([verdict, onAws?.verdict ?? verdict]);
}

/** Turns the outcome of the base into that of an update that was never tried. */
export function buildBaseFailure(
  { result, interrupted }: Outcome,
  target: string,
  hasScenario: boolean,
  instruction = 'Correct the base or its inputs (--base-parameters), or replace --base with --ephemeral to check the new version alone.',
): Outcome {
  const { suppressed, failedOnWarnings, ...document } = result;
  const failed = listFailedBaseStacks(result);
  const stacks = (failed.length > 0 ? failed : result.stacks).map((stack): StackResult => {
    const { onAws, ...local } = stack;
    return { ...local, verdict: 'undetermined', baseVerdict: getVerdict(stack) };
  });
  const name = target === '-' ? 'from standard input' : target;
  const scenario = hasScenario
    ? ' The scenario applies to both versions, so describe a broken new image by its exact name.'
    : '';
  const finding = assignToStack(
    {
      code: 'BASE-FAILED',
      severity: 'error',
      logicalId: null,
      title: `The base ${name} did not deploy, so the update was not tried`,
      where: null,
      evidence: [],
      hint: interrupted
        ? 'The command was interrupted. Run it again.'
        : `The other errors are in the base, not in the change. ${instruction}${scenario}`,
    },
    stacks[0]?.stackName ?? '',
  );
  // A fix would edit the base, which is not the user's working copy.
  const errors = result.diagnosis
    .filter(({ severity }) => severity === 'error')
    .map(({ fix, suggestedFix, ...error }) => error);
  return {
    interrupted,
    result: {
      ...document,
      verdict: 'undetermined',
      localVerdict: 'undetermined',
      stacks,
      diagnosis: [toFindingResult(finding), ...errors],
      base: { target, deployed: false },
    },
  };
}
