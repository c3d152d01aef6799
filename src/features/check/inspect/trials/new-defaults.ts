// Whether a changed default reaches a deployed stack depends on the command that updates it.

import { getAtPath } from '../../../../base/common/index.ts';
import { identifySubject } from '../../../../deploy/pipeline/finding-identity.ts';
import { readIgnoredCodes } from '../../../../deploy/pipeline/warning-policy.ts';
import { selectAffectedStacks } from '../../../../deploy/planning/affected-stacks.ts';
import type { Outcome } from '../../../../deploy/requests/index.ts';
import type { StackTarget } from '../../../../deploy/targets/targets.ts';
import { getDeclarations, getDefault } from '../../../../deploy/workspace/stored-parameters.ts';
import { type FindingResult, isUpdateCost } from '../../../../output/result/index.ts';

const EXPLANATION =
  '"aws cloudformation deploy" keeps the previous value, but "update-stack" and a new stack use the default.';

export interface Change {
  readonly base: readonly StackTarget[];
  readonly head: readonly StackTarget[];
  readonly ignore: readonly string[];
}

/**
 * Repeats an update with the new defaults, and adds the faults that only they cause as warnings.
 *
 * @param kept - the outcome of the update with the defaults of the base
 */
export async function tryNewDefaults(
  kept: Outcome,
  { base, head, ignore }: Change,
  update: (stacks: readonly StackTarget[], deployed: readonly StackTarget[]) => Promise<Outcome>,
): Promise<Outcome> {
  const names = [...new Set(head.flatMap((stack) => listChangedDefaults(stack, base)))];
  if (names.length === 0 || kept.interrupted) return kept;
  const edited = head.flatMap((one) =>
    listChangedDefaults(one, base).length > 0 ? one.stackName : [],
  );
  const part = narrowChange({ base, head }, edited);
  const trial = await update(
    part.head.map((stack) => {
      const changed = listChangedDefaults(stack, base);
      const { previousParameters: all = Object.keys(getDeclarations(stack)) } = stack;
      return { ...stack, previousParameters: all.filter((name) => !changed.includes(name)) };
    }),
    part.base,
  );
  const condition = `With the new default of ${names.join(', ')}`;
  return addTrialWarnings(
    kept,
    trial,
    { base, head, ignore },
    { condition, explanation: EXPLANATION },
  );
}

/** Omits from both versions the stacks that the named ones neither affect nor need. */
export function narrowChange(
  { base, head }: Omit<Change, 'ignore'>,
  names: readonly string[],
): Omit<Change, 'ignore'> {
  const isIn = (stacks: Change['head'], { stackName }: StackTarget): boolean =>
    stacks.some((one) => one.stackName === stackName);
  const removed = base.flatMap((old) => (isIn(head, old) ? [] : old.stackName));
  const { simulated } = selectAffectedStacks(head, [...names, ...removed], base);
  return { head: simulated, base: base.filter((old) => isIn(simulated, old) || !isIn(head, old)) };
}

/** Adds the new faults that only a trial has, as warnings. */
export function addTrialWarnings(
  kept: Outcome,
  { result: tried, interrupted }: Outcome,
  { head, ignore }: Change,
  { condition, explanation }: { readonly condition: string; readonly explanation: string },
): Outcome {
  const { diagnosis, stacks } = kept.result;
  const known = diagnosis.filter(isNewFault).map((one) => identifySubject(one, stacks));
  const warnings = tried.diagnosis
    .filter((one) => isNewFault(one) && !known.includes(identifySubject(one, tried.stacks)))
    .filter((one) => !ignore.includes(one.code) && !isSuppressed(one, head))
    .map(
      ({ fix, suggestedFix, ...finding }): FindingResult => ({
        ...finding,
        severity: 'warning',
        title: `${condition}: ${finding.title}`,
        hint: [explanation, finding.hint].filter(Boolean).join(' '),
      }),
    );
  return { interrupted, result: { ...kept.result, diagnosis: [...diagnosis, ...warnings] } };
}

/** The trial had an error, which it could not suppress. */
function isSuppressed(
  { code, stackName, logicalId }: FindingResult,
  head: Change['head'],
): boolean {
  const body = head.find((stack) => stack.stackName === stackName)?.template.body;
  const metadata = getAtPath(body, ['Resources', logicalId ?? '', 'Metadata']) ?? null;
  return readIgnoredCodes({ metadata })?.includes(code) === true;
}

function isNewFault(finding: FindingResult): boolean {
  return finding.introduced === true && finding.severity !== 'note' && !isUpdateCost(finding);
}

/** Omits the parameters that have a value, or that the deploy command certainly leaves as they are. */
function listChangedDefaults(stack: StackTarget, base: readonly StackTarget[]): readonly string[] {
  const old = base.find(({ stackName }) => stackName === stack.stackName);
  if (old === undefined) return [];
  return (stack.openParameters ?? []).filter((name) => {
    if (Object.hasOwn(stack.parameters, name)) return false;
    const before = old.parameters[name] ?? getDefault(getDeclarations(old), name);
    const after = getDefault(getDeclarations(stack), name);
    return before !== undefined && after !== undefined && before !== after;
  });
}
