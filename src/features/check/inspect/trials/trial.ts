import { selectAffectedStacks } from '../../../../deploy/planning/affected-stacks.ts';
import type { LoadedProject } from '../../../../deploy/project/load-project.ts';
import type { StackGroup } from '../../../../deploy/project/stack-groups.ts';
import type { StackTarget } from '../../../../deploy/targets/targets.ts';
import type { FindingResult } from '../../../../output/result/index.ts';
import type { BaseRevision } from '../../load/base-revision.ts';

/** A repetition of the check under a condition that the project does not state. */
export interface Trial {
  readonly variation: Variation;
  /** How the titles begin, for each top-level stack whose faults count. */
  readonly conditions: ReadonlyMap<string, string>;
  /** Selects the faults that the condition can explain. Default: all. */
  isRelevant?(fault: FindingResult): boolean;
  /** Precedes the hint of a fault. */
  readonly explanation?: string;
  /** The base under the same condition. A fault of a resource that fails there too does not count. */
  readonly control?: Stacks;
  /** Set if other trials have other values of the same input. Such a trial never fails the check. */
  readonly isOneOfMany?: true;
  /** Whether data loss and downtime count too. */
  readonly reportsCosts?: true;
  readonly replacement?: Pick<FindingResult, 'code' | 'hint'>;
}

/** What differs from the main run. */
export type Variation =
  /** Updates the base of a group to other stacks. */
  | { readonly kind: 'update'; readonly group: StackGroup; readonly head: Stacks }
  /** Creates each version in a new account. */
  | { readonly kind: 'creation'; readonly base: Stacks; readonly head: Stacks }
  /** Checks the stacks of the conditions, and those linked to them, in other projects. */
  | { readonly kind: 'project'; readonly base: BaseRevision; readonly head: LoadedProject };

type Stacks = readonly StackTarget[];

/** The two versions of the stacks that share an account. */
export interface GroupChange {
  readonly group: StackGroup;
  readonly base: Stacks;
  readonly head: Stacks;
}

/** Omits from both versions the stacks that the named ones neither affect nor need. */
export function narrowChange(
  { group, base, head }: GroupChange,
  names: readonly string[],
): GroupChange {
  const isIn = (stacks: Stacks, { stackName }: StackTarget): boolean =>
    stacks.some((one) => one.stackName === stackName);
  const removed = base.flatMap((old) => (isIn(head, old) ? [] : old.stackName));
  const { simulated } = selectAffectedStacks(head, [...names, ...removed], base);
  const kept = base.filter((old) => isIn(simulated, old) || !isIn(head, old));
  return { group, head: simulated, base: kept };
}
