// Decides an update whose replacements depend on whether an unknown value differs from another.

import { excuseFinding, identifySubject, omitFixes } from '../../base/findings/index.ts';
import { describeRemedies } from '../../deploy/pipeline/policy/guesses.ts';
import {
  applyEquations,
  type Equation,
  listEquations,
} from '../../deploy/planning/equated-values.ts';
import { findRootName } from '../../deploy/planning/placeholder-survey.ts';
import { omitProgress } from '../../deploy/requests/omit-progress.ts';
import type { Outcome } from '../../deploy/requests/outcomes.ts';
import type { Workspace } from '../../deploy/workspace/workspace.ts';
import {
  type FindingResult,
  isNewFault,
  isUpdateCost,
  type ResultDocument,
} from '../../output/result/index.ts';
import type { Comparison } from './base-runs.ts';
import { surveyRevisions } from './deploy-placeholders.ts';

/**
 * An unknown is taken to equal the value that it replaces. What happens only if they differ is a warning.
 *
 * @param different - The update with a placeholder of its own for each unknown
 */
export async function settleOpenDifferences<Compared extends { readonly outcome: Outcome }>(
  workspace: Workspace,
  comparison: Comparison,
  different: Compared,
  update: (equated: Comparison) => Promise<Compared>,
): Promise<Compared> {
  const { request, base, head } = comparison;
  const { result: first, interrupted } = different.outcome;
  const faults = first.diagnosis.filter(isReplacementFault);
  const isOpen = faults.length > 0 || first.verdict === 'undetermined';
  if (!isOpen || interrupted || !first.base?.deployed || !request.invent) return different;
  const [before = [], after = []] = await surveyRevisions(
    workspace,
    { request, scenario: head.scenario },
    [base.stacks, head.stacks],
  );
  const equations = after.flatMap((next) => {
    const old = before.find(({ target }) => target.stackName === next.target.stackName);
    return old ? listEquations(old, next) : [];
  });
  if (equations.length === 0) return different;
  const equal = await update({
    ...comparison,
    base: { ...base, stacks: base.stacks.map((one) => applyEquations(one, equations)) },
    head: { ...head, stacks: head.stacks.map((one) => applyEquations(one, equations)) },
    request: omitProgress(request, 'interruptible'),
  });
  const { result } = equal.outcome;
  const remaining = result.diagnosis
    .filter(isNewFault)
    .map((one) => identifySubject(one, result.stacks));
  const warnings = faults
    .filter((one) => !remaining.includes(identifySubject(one, first.stacks)))
    .map((one) => toWarning(one, equations, findRootName(one.stackName, head.stacks), result));
  const diagnosis = [...result.diagnosis, ...warnings];
  return {
    ...equal,
    outcome: { ...equal.outcome, result: { ...result, diagnosis } },
  };
}

function isReplacementFault(finding: FindingResult): boolean {
  return isNewFault(finding) && (finding.severity === 'error' || isUpdateCost(finding));
}

function toWarning(
  fault: FindingResult,
  equations: readonly Equation[],
  root: string | undefined,
  { stacks }: ResultDocument,
): FindingResult {
  const own = equations.filter(({ stackName }) => stackName === root);
  const open = own.length > 0 ? own : equations;
  const unknowns = open.flatMap(({ unknown, other }) => [unknown, ...(other ? [other] : [])]);
  const pairs = open.map(({ unknown, other, version }) => {
    const written = `the value in the ${version === 'head' ? 'base' : 'change'}`;
    return `${unknown.input} ${unknown.name} and ${other ? `${other.input} ${other.name}` : written}`;
  });
  // An option must name a parameter of the new version.
  const removed = open
    .flatMap(({ unknown, other, version }) => (version === 'base' ? unknown : (other ?? [])))
    .filter(({ input }) => input === 'parameter');
  const entries = removed.map(({ name }) => `${name}: <value>`).join(', ');
  const remedies = [
    describeRemedies(unknowns.filter((one) => !removed.includes(one))),
    entries && `For the base, add to overcast-cfn.yml:  parameters: { ${entries} }`,
  ];
  const { locatedIn, ...finding } = excuseFinding(omitFixes(fault), 'unknown-values');
  const isShown = stacks.some(({ stackName }) => stackName === fault.stackName);
  return {
    ...finding,
    ...(!isShown && root !== undefined && { stackName: root }),
    title: `${fault.title.replace(/\.$/, '')} (only if these differ: ${pairs.join('; ')})`,
    hint: [
      `No file has the value. ${remedies.filter(Boolean).join(' ')}`,
      fault.hint && `If they differ: ${fault.hint}`,
    ]
      .filter(Boolean)
      .join('\n'),
    restsOn: unknowns,
  };
}
