// What a command had to check. Every entry is unchecked until a run or a comparison says otherwise.

import {
  type Exemption,
  type ExemptionTarget,
  findExemption,
  NOT_CHECKED,
} from '../../base/findings/index.ts';

/** Why a subject was not checked. */
export type Obstacle =
  | 'not-reached'
  | 'not-deployed'
  | 'failure'
  | 'base'
  | 'inconclusive'
  | 'task-definition'
  | 'start';

/** Something that a command had to check. */
export interface ChecklistSubject {
  /** A `start` is listed only with containers, and an `environment` only if some of its stacks were not opened. */
  readonly kind: 'stack' | 'start' | 'environment';
  /** The name by which the configuration waives it, such as `web` or `web/Service`. */
  readonly subject: string;
  /** The root stack, as the result names it. Absent for an environment. */
  readonly stackName?: string;
  /** The service of a start. It follows the logical IDs of any nested stacks, as in `Tenant/Web`. */
  readonly logicalId?: string;
  /** Set if `check` simulated several environments. */
  readonly environment?: string;
}

/** The status of a subject that was affected, or may have been, and was not checked. */
export interface UncheckedStatus {
  readonly status: 'unchecked';
  readonly obstacle: Obstacle;
  readonly reason: string;
  /** The step that removes the obstacle. */
  readonly remedy: string;
  /** The failed stack that kept this one from being deployed. */
  readonly blockedBy?: string;
  /** The configuration's reason to accept this. */
  readonly waiver?: string;
}

/** A `checked` subject can have findings. An `unaffected` one has the same inputs as before. */
export type ChecklistStatus = { readonly status: 'checked' | 'unaffected' } | UncheckedStatus;

/** A subject with its status. */
export type ChecklistEntry = ChecklistSubject & ChecklistStatus;

export const NOT_REACHED = markUnchecked(
  'not-reached',
  'the command ended before it was reached',
  'Correct what stopped the command, and run it again.',
);

export function markUnchecked(obstacle: Obstacle, reason: string, remedy: string): UncheckedStatus {
  return { status: 'unchecked', obstacle, reason, remedy };
}

export function markBlocked(blockedBy: string): UncheckedStatus {
  const reason = `it needs ${blockedBy}, which did not deploy`;
  return {
    ...markUnchecked('not-reached', reason, `Correct the error of ${blockedBy}.`),
    blockedBy,
  };
}

export function toStackSubject(stackName: string): ChecklistSubject {
  return { kind: 'stack', subject: stackName, stackName };
}

export function toStartSubject(stackName: string, logicalId: string): ChecklistSubject {
  return { kind: 'start', subject: `${stackName}/${logicalId}`, stackName, logicalId };
}

export function listUncheckedEntries({
  checklist = [],
}: {
  readonly checklist?: readonly ChecklistEntry[];
}): readonly (ChecklistSubject & UncheckedStatus)[] {
  return checklist.filter((entry) => entry.status === 'unchecked');
}

/** Gives an unchecked entry the reason of the exemption that covers it. */
export function exemptEntry<Entry extends ChecklistEntry>(
  entry: Entry,
  exemptions: readonly Exemption[],
  key: ExemptionTarget = { finding: NOT_CHECKED, subject: entry.subject },
): Entry {
  const waiver = entry.status === 'unchecked' ? findExemption(exemptions, key)?.reason : undefined;
  return waiver === undefined ? entry : { ...entry, waiver };
}
