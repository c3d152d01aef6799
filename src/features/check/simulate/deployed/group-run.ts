import {
  isListedDependency,
  type LinkedTarget,
} from '../../../../deploy/planning/parameter-sources.ts';
import { findRootName } from '../../../../deploy/planning/placeholder-survey.ts';
import type { Outcome } from '../../../../deploy/requests/index.ts';
import type { Project, ProjectChoice, ProjectFiles } from '../../../../input/discovery/index.ts';
import { type FindingResult, getFaults } from '../../../../output/result/index.ts';
import type { GroupDeployer } from '../update/run-group.ts';

export type Stacks = readonly LinkedTarget[];

/** What the files of both revisions say about a group. */
export interface GroupFiles {
  readonly project: Project;
  readonly files: ProjectFiles;
  /** The stacks of the base, if there is one. */
  readonly before: Stacks | undefined;
  /** Whether its template, its nested templates or its values differ from those of the base. */
  isChanged(stack: LinkedTarget): boolean;
}

/** What the runs of one group share. */
export interface GroupContext extends GroupFiles {
  readonly deploy: GroupDeployer;
}

export interface GroupRun {
  readonly stacks: Stacks;
  readonly outcomes: readonly Outcome[];
  readonly choices: readonly ProjectChoice[];
  /** The names of the stacks that are taken as not deployed. */
  readonly undeployed?: readonly string[];
  /** The errors that occur only if a guess is wrong. */
  readonly warnings?: readonly FindingResult[];
}

export function isInterrupted(outcomes: readonly Outcome[]): boolean {
  return outcomes.some(({ interrupted }) => interrupted);
}

export function listErrors(run: Pick<GroupRun, 'outcomes'>): readonly FindingResult[] {
  return listFindings(run).filter(({ severity }) => severity === 'error');
}

export function listFindings({ outcomes }: Pick<GroupRun, 'outcomes'>): readonly FindingResult[] {
  return outcomes.flatMap(({ result }) => result.diagnosis);
}

/** Includes those of its nested stacks. */
export function listOwnFindings(run: GroupRun, root: LinkedTarget): readonly FindingResult[] {
  return listFindings(run).filter(
    ({ stackName }) => findRootName(stackName, run.stacks) === root.stackName,
  );
}

/** Lists the root stacks of a conflict, starting with the one that fails. Any other finding has none. */
export function listParties(finding: FindingResult, stacks: Stacks): readonly string[] {
  const all = getFaults(finding).map(({ rivals }) => rivals);
  if (finding.severity !== 'error' || all.includes(undefined)) return [];
  return [finding.stackName, ...all.flatMap((one) => one ?? [])].map(
    (name) => findRootName(name, stacks) ?? name,
  );
}

export function findTemplate({ project }: GroupFiles, { stackName }: LinkedTarget): string {
  return project.stacks.find(({ name }) => name === stackName)?.template ?? stackName;
}

/** Keeps the order of `all`. */
export function addDependencies(stacks: Stacks, all: Stacks): Stacks {
  const needed = new Set(stacks);
  for (const stack of needed)
    for (const other of all) if (isListedDependency(stack, other)) needed.add(other);
  return all.filter((stack) => needed.has(stack));
}
