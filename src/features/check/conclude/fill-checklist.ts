// Fills in the checklist of a project. A subject without a result or a comparison stays unchecked.

import { listWaivers } from '../../../base/findings/index.ts';
import {
  type ChecklistEntry,
  type ChecklistStatus,
  changesNothing,
  createStackReview,
  exemptEntry,
  findRecordedStatus,
  findRootStack,
  NOT_REACHED,
  type ProjectSummary,
  type ResultDocument,
  type StackResult,
  toStackSubject,
} from '../../../output/result/index.ts';
import { reviewChanges } from '../inspect/review-changes.ts';
import type { SimulatedProject, SubjectFindings } from '../inspect/source.ts';
import { changesNoInput } from '../load/changes-no-input.ts';
import type { PartialResult } from '../open/unchecked.ts';
import type { CheckedEnvironment } from '../simulate/check-environment.ts';
import { listStartEntries, type StartEntry } from './start-entries.ts';
import { listUncheckedChanges } from './unchecked-changes.ts';
import { findUnreadRename } from './unread-renames.ts';

type Entry = StartEntry & {
  /** Set for a stack that `onlyAffected` left out. */
  readonly isOmitted?: true;
  /** The simulated stack of this entry, and its nested stacks. */
  readonly stacks?: readonly StackResult[];
};

interface Evidence {
  readonly project: SimulatedProject;
  readonly result: ResultDocument;
  readonly review: ReturnType<typeof createStackReview>;
  /** Returns a stack of an account as the result has it. */
  getJudged(stack: StackResult): StackResult;
}

interface FilledChecklist {
  readonly checklist: readonly ChecklistEntry[];
  /** What the project's summary says about the same changes, stacks and services. */
  readonly summary: Pick<ProjectSummary, 'uncheckedChanges' | 'unaffectedStacks' | 'services'>;
}

const UNAFFECTED: ChecklistStatus = { status: 'unaffected' };

export async function fillChecklist(
  project: SimulatedProject,
  reports: readonly SubjectFindings[],
  result: ResultDocument,
  getJudged: Evidence['getJudged'],
): Promise<FilledChecklist> {
  const { all, first, selected } = project;
  const evidence = { project, result, getJudged, review: createStackReview(result) };

  const entries: Entry[] = [];
  for (const checked of all) {
    const own = (await listEnvironment(checked, evidence)).map((entry): Entry => {
      const { template } = checked.project.stacks.find(({ name }) => name === entry.subject) ?? {};
      const renamed =
        entry.status !== 'unchecked' && template && findUnreadRename(project, template);
      if (!renamed) return entry;
      const { isOmitted, ...affected } = entry;
      return { ...affected, ...renamed };
    });
    entries.push(...own.map((one) => exemptEntry(one, listWaivers(checked.project.waivers))));
  }
  const environments = selected.flatMap(({ summary: { environment }, gap }): Entry | [] =>
    gap
      ? {
          kind: 'environment',
          subject: environment,
          environment,
          ...(gap !== NOT_REACHED && changesNoInput(project) ? UNAFFECTED : gap),
        }
      : [],
  );
  for (const one of environments)
    entries.push(exemptEntry(one, listWaivers(first.project.waivers)));
  const hasStarts = all.some(
    ({ parts, getBaseStacks }) => getBaseStacks && parts.some(({ services }) => services),
  );
  const statuses = new Map(
    entries.flatMap((entry) => (entry.stacks ?? []).map((stack) => [stack, entry] as const)),
  );
  const uncheckedChanges = listUncheckedChanges(project, reports, statuses);
  return {
    checklist: entries.map(({ run, isOmitted, stacks, ...entry }) => entry),
    summary: {
      ...(uncheckedChanges.length > 0 && { uncheckedChanges }),
      ...summarizeEntries(entries, hasStarts),
    },
  };
}

async function listEnvironment(
  checked: CheckedEnvironment,
  evidence: Evidence,
): Promise<readonly Entry[]> {
  const { parts, subjects, unaffected } = checked;
  // Most checks leave nothing open, and need no comparison.
  let comparison: ReturnType<CheckedEnvironment['findUnaffected']> | undefined;
  const findUnaffected = () => (comparison ??= checked.findUnaffected());
  const entries: Entry[] = [];
  const open = new Set([...unaffected, ...subjects]);
  for (const part of parts) {
    for (const stack of part.result.stacks.filter(({ parent }) => parent === null)) {
      const name = stack.stackName;
      const target = (part.borrowed?.includes(name) ? subjects : part.group?.stacks)?.find(
        (one) => one.stackName === name,
      );
      if (target) open.delete(target);
      const judged = evidence.getJudged(stack);
      const status = evidence.review(judged, findRecordedStatus(part.result, name));
      const stacks = part.result.stacks.filter((one, _, all) => findRootStack(one, all) === stack);
      const isUnaffected =
        status.status === 'unchecked' &&
        (!evidence.result.base?.unreproduced || changesNoInput(evidence.project)) &&
        !readsChangedTemplate(stacks, evidence) &&
        (isUntouched(part, name, checked, evidence) ||
          (await findUnaffected()).some((one) => one === target));
      const own = [
        {
          ...toStackSubject(name),
          ...(isUnaffected ? UNAFFECTED : status),
          stacks,
        },
        ...listStartEntries(
          part,
          name,
          evidence.result.diagnosis.filter((one) => one.stackName === judged.stackName),
        ),
      ];
      const { stackName, environment } = judged;
      entries.push(
        ...own.map((one) => ({ ...one, stackName, ...(environment && { environment }) })),
      );
    }
  }
  const environment = checked === evidence.project.first ? undefined : checked.project.environment;
  for (const target of open) {
    const isOmitted = unaffected.includes(target);
    const recorded = parts
      .filter(({ group }) => group?.stacks.includes(target))
      .map(({ result }) => findRecordedStatus(result, target.stackName))
      .find((one) => 'blockedBy' in one);
    entries.push({
      ...toStackSubject(target.stackName),
      ...(environment && { environment }),
      ...(isOmitted || (await findUnaffected()).includes(target)
        ? UNAFFECTED
        : (recorded ?? NOT_REACHED)),
      ...(isOmitted && { isOmitted }),
    });
  }
  return entries;
}

/** Compares what the selection of stacks cannot: the update of an account, and a template that did not open. */
function isUntouched(
  part: PartialResult,
  stackName: string,
  checked: CheckedEnvironment,
  { project }: Evidence,
): boolean {
  if (part.group)
    return (
      checked.facts !== undefined && checked.parts.every(({ result }) => changesNothing(result))
    );
  if (part.app) return changesNoInput(project);
  const template = checked.project.stacks.find(({ name }) => name === stackName)?.template;
  const changes = template ? reviewChanges(project)?.changes : undefined;
  return (
    changes?.every(
      ({ path, readers }) =>
        path !== template &&
        !readers.some((one) => one.kind !== 'omitted' && one.result === part.result),
    ) ?? false
  );
}

/** A run can find a nested template whose name only its values give. */
function readsChangedTemplate(stacks: readonly StackResult[], { project }: Evidence): boolean {
  return (reviewChanges(project)?.changes ?? []).some(
    ({ kind, readers }) =>
      kind === 'template' &&
      readers.some(
        (one) => one.kind === 'stack' && one.stack.parent !== null && stacks.includes(one.stack),
      ),
  );
}

function summarizeEntries(
  entries: readonly Entry[],
  hasStarts: boolean,
): FilledChecklist['summary'] {
  const unaffectedStacks = entries
    .filter(({ isOmitted }) => isOmitted)
    .map(({ subject, environment }) => (environment ? `${subject} (${environment})` : subject));
  const services = entries.flatMap((entry) => {
    const { stackName = '', logicalId = '', environment, run } = entry;
    if (run === undefined) return [];
    return {
      stackName,
      logicalId,
      ...(environment && { environment }),
      affected: entry.status !== 'unaffected',
      ...run,
    };
  });
  return {
    ...(unaffectedStacks.length > 0 && { unaffectedStacks }),
    ...(hasStarts && { services }),
  };
}
