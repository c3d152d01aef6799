// Joins the findings of `check` that fit the evidence with the findings of the evidence itself.

import { particularCause } from '../../../analysis/diagnosis/index.ts';
import { type Finding, isErrorFinding, listAwsWords } from '../../../base/findings/index.ts';
import type { StackTarget } from '../../../deploy/targets/targets.ts';
import {
  findOwningStack,
  fromFindingResult,
  getFaults,
  type StackResult,
} from '../../../output/result/index.ts';
import { listNestedPath } from '../../stacks/index.ts';
import type { CheckedFiles } from '../files/select-stack.ts';
import { evidenceGap } from '../finding-data.ts';
import { isSameFault, type RankedFinding, rankFinding } from './candidates.ts';
import { statesCause } from './stated.ts';
import { listFailures } from './subjects.ts';
import { compareRejection, isTaskFault, predictsMessage, toSymptomCode } from './symptoms.ts';

export interface ObservedTree {
  /** The stack whose template was checked, and then its nested stacks. */
  readonly stacks: readonly StackResult[];
  readonly findings: readonly Finding[];
  /** The resources that the text names outside any event. */
  readonly failedResources: readonly string[];
}

/** Ranks each error and warning of the checked stack, and moves it to the matching stack on AWS. */
export function rankCheckedFiles(
  {
    stack: { target },
    result,
  }: Pick<CheckedFiles, 'result'> & { readonly stack: { readonly target: StackTarget } },
  { stacks, findings, failedResources }: ObservedTree,
): readonly RankedFinding[] {
  const roots = result.stacks.filter(({ parent }) => parent === null);
  const root = roots.find((one) => (one.deployedName ?? one.stackName) === target.stackName);
  const own = result.diagnosis.filter(
    (one) => one.severity !== 'note' && findOwningStack(one, roots) === root?.stackName,
  );
  return own.flatMap((finding): RankedFinding | [] => {
    const path = listNestedPath(finding.stackName, result.stacks);
    const holder = stacks.findLast(({ stackName }) =>
      listNestedPath(stackName, stacks).every((id, index) => id === path[index]),
    );
    if (holder === undefined) return [];
    const rest = path.slice(listNestedPath(holder.stackName, stacks).length);
    const isFailing =
      holder === stacks[0] || findings.some(({ stackName }) => stackName === holder.stackName);
    // The CDK CLI prints the resources of nested stacks among those of their parent.
    const canHoldFault = (id: string | undefined): boolean =>
      rest.length === 0 ||
      id === rest[0] ||
      !root?.resources.some(({ logicalId }) => logicalId === id);
    const failures = (isFailing ? listFailures(holder, findings, failedResources) : []).filter(
      ({ logicalId }) => canHoldFault(logicalId),
    );
    const message = getFaults(finding)[0]?.message ?? '';
    return rankFinding(
      { ...fromFindingResult(finding), message, stackName: holder.stackName },
      rest,
      failures,
    );
  });
}

/** A fault replaces the finding of its symptom if it is confirmed, or if that finding says nothing. */
export function mergeFindings(
  observed: readonly Finding[],
  ranked: readonly RankedFinding[],
): readonly Finding[] {
  const replaced = new Set<Finding>();
  const isSettled = ({ failure }: RankedFinding): boolean =>
    ranked.some(
      (one) => one.support === 'confirmed' && one.failure?.logicalId === failure?.logicalId,
    );
  const added = ranked.flatMap((one): Finding | [] => {
    const { fault, support, failure } = one;
    const twin = observed.find(
      (other) => other.stackName === fault.stackName && isSameFault(other, fault),
    );
    if (twin && !isErrorFinding(twin) && twin.code !== 'STACK-WAITS') replaced.add(twin);
    if (
      support === 'contradicted' ||
      (support === 'consistent' && !isErrorFinding(fault) && isSettled(one))
    )
      return [];
    const isExplained = (other: Finding): boolean => other === twin || replacesSymptom(one, other);
    const symptoms =
      failure?.observed.filter((other) => other.code !== 'STACK-WAITS' && isExplained(other)) ?? [];
    for (const symptom of symptoms) replaced.add(symptom);
    const combined = combine(fault, symptoms[0]);
    const isQuoted = combined.evidence.some(({ text }) => text === one.quote?.text);
    const evidence = [...combined.evidence, ...(one.quote && !isQuoted ? [one.quote] : [])];
    return { ...combined, evidence, support };
  });
  const rank = (one: Finding): number => (isErrorFinding(one) ? Number(!statesCause(one)) : 2);
  const kept = observed.filter((one) => !replaced.has(one));
  const all = [
    ...added.filter(isErrorFinding),
    ...kept,
    ...added.filter((one) => !isErrorFinding(one)),
  ];
  return added.length === 0 ? kept : all.toSorted((a, b) => rank(a) - rank(b));
}

function replacesSymptom({ fault, support }: RankedFinding, symptom: Finding): boolean {
  const isSilent =
    !statesCause(symptom) && (!isTaskFault(symptom) || evidenceGap.read(symptom) !== undefined);
  if (support !== 'confirmed') return isErrorFinding(fault) && isSilent;
  if (particularCause.read(symptom)) return false;
  if (predictsMessage(fault, symptom)) return true;
  if (isTaskFault(fault)) return isSilent || toSymptomCode(symptom) === toSymptomCode(fault);
  // One validation can report several faults.
  const messages = [...listAwsWords(symptom), ...symptom.evidence.map(({ text }) => text)];
  return isSilent || messages.some((text) => compareRejection(fault, text) === 'confirmed');
}

/** The events and task counts of the simulation did not happen on AWS, so they are removed. */
function combine({ affects, ...fault }: Finding, symptom: Finding | undefined): Finding {
  // Such a fix was verified with images that behave as they did on AWS.
  if (symptom?.fix && !fault.cdkFix) return symptom;
  const stated = symptom?.evidence ?? [];
  const reasons = fault.evidence.filter(
    ({ source, text, atMs }) =>
      ['template', 'inference', 'scenario'].includes(source) &&
      atMs === null &&
      !stated.some((one) => one.text === text),
  );
  return {
    ...fault,
    severity: symptom?.severity ?? fault.severity,
    title: fault.title.replace(/ \(\d+ tasks?\)$|, \d+ tasks?(?=\)$)/, ''),
    evidence: [...reasons, ...stated],
  };
}
