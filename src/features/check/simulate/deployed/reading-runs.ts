// Runs one reading of a project, and lists what is wrong with it.

import type { LinkedTarget } from '../../../../deploy/planning/parameter-sources.ts';
import { findRootName } from '../../../../deploy/planning/placeholder-survey.ts';
import type { FindingResult } from '../../../../output/result/index.ts';
import { runGroup } from '../update/run-group.ts';
import { type GroupContext, isolateAttachedFaults } from './attached-faults.ts';
import type { GroupRun } from './guessed-links.ts';

export type Stacks = readonly LinkedTarget[];

/** How AWS reports that something else has a name, a number or an export. */
const CONFLICT = /\balready\b|\bin use\b|conflict|duplicate|more than one load balancer/i;

export function listErrors({ outcomes }: GroupRun): readonly FindingResult[] {
  return outcomes
    .flatMap(({ result }) => result.diagnosis)
    .filter(({ severity, introduced }) => severity === 'error' && introduced !== false);
}

/** Includes those that the base has. */
export function listAllConflicts({ outcomes }: GroupRun): readonly FindingResult[] {
  return outcomes
    .flatMap(({ result }) => result.diagnosis)
    .filter(
      ({ severity, title, evidence }) =>
        severity === 'error' &&
        [title, ...evidence.map(({ text }) => text)].some((text) => CONFLICT.test(text)),
    );
}

export function listConflicts(run: GroupRun): readonly FindingResult[] {
  return listAllConflicts(run).filter(({ introduced }) => introduced !== false);
}

export function passes(run: GroupRun): boolean {
  return listErrors(run).length === 0;
}

export async function rerun(
  { choices }: GroupRun,
  stacks: Stacks,
  context: GroupContext,
): Promise<GroupRun> {
  const outcomes = await runGroup(stacks, context.deploy);
  return { ...(await isolateAttachedFaults({ stacks, outcomes, choices }, context)), choices };
}

export function toWarning(
  { stackName, logicalId, title, where, evidence }: FindingResult,
  stacks: Stacks,
  condition: string,
  hint: string,
): FindingResult {
  return {
    code: 'MAY-BE-REJECTED',
    severity: 'warning',
    stackName: findRootName(stackName, stacks) ?? stackName,
    logicalId,
    title: `${condition}: ${title}`,
    where,
    evidence,
    hint,
  };
}
