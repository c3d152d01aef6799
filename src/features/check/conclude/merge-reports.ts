// Puts the findings of the sources where their subjects are in the result.

import { basename } from 'node:path';
import { resolve } from '../../../base/host/index.ts';
import type { Draft } from '../../../deploy/documents/finding-list.ts';
import { buildResultDocument, summarizeRuns } from '../../../deploy/documents/result-document.ts';
import { markAge } from '../../../deploy/pipeline/new-findings.ts';
import { reportUnusable } from '../../../deploy/project/open-templates.ts';
import { listTemplateUses } from '../../../input/discovery/index.ts';
import {
  addRisks,
  buildUndeployedResult,
  type FindingResult,
  fromFindingResult,
  type StackResult,
} from '../../../output/result/index.ts';
import type { SimulatedProject } from '../inspect/source.ts';
import { listOtherStacks } from '../inspect/source.ts';
import { changesNoInput } from '../load/changes-no-input.ts';
import { createEmptyProjectError, type PartialResult, reportUnchanged } from '../open/unchecked.ts';
import { listOwnParts } from '../select/select-environments.ts';
import type { CheckedEnvironment } from '../simulate/check-environment.ts';
import { mergeEnvironments } from './merge-environments.ts';
import { mergeResults } from './merge-results.ts';
import type { FilteredReport } from './suppress.ts';

interface MergedProject {
  readonly draft: Draft;
  /** The stacks of the draft, in its order, as their accounts have them. */
  readonly stacks: readonly StackResult[];
}

/** Merges the accounts of each environment, and then the environments. */
export function mergeReports(
  project: SimulatedProject,
  reports: readonly FilteredReport[],
): MergedProject {
  const { first, selected, base } = project;
  const stacks: StackResult[] = [];
  const listAbout = (subject: FilteredReport['subject']) =>
    reports.filter((one) => one.subject === subject);
  const merge = (parts: readonly PartialResult[], checked: CheckedEnvironment | undefined) => {
    stacks.push(...parts.flatMap(({ result }) => result.stacks));
    const merged = mergeResults(
      parts.map((part) => ({
        origin: part.origin,
        result: addReports(part.result, listAbout(part)),
      })),
    );
    return checked ? checked.describeAccount(addReports(merged, listAbout(checked))) : merged;
  };
  const apart = listOtherStacks(project);
  const parts = [first, ...apart].flatMap((one) => one.parts);
  const own = addReports(
    merge(parts.length > 0 ? parts : [reportNoStack(project)], first),
    apart.flatMap(listAbout),
  );
  const others = selected.flatMap((one) => {
    const { summary, checked, isNew } = one;
    const further = listOwnParts(one);
    return further.length === 0
      ? []
      : { environment: summary.environment, result: merge(further, checked), isNew };
  });
  const merged = mergeEnvironments(own, first.project.environment, others);
  return { draft: addFileReports(merged, listAbout(undefined), base !== undefined), stacks };
}

/** Stands for a first environment that had nothing to simulate. */
function reportNoStack(simulated: SimulatedProject): PartialResult {
  const { first, selected, base, loaded, interrupted } = simulated;
  const { project } = first;
  if (selected.some((one) => listOwnParts(one).length > 0)) {
    const result = buildResultDocument({ ...summarizeRuns([], []), seed: 0 });
    return { origin: project.directory, result };
  }
  const isUnchanged =
    base &&
    !base.isGiven &&
    !interrupted &&
    (base.head.apps.length > 0
      ? changesNoInput(simulated)
      : listTemplateUses(loaded.files).some(({ skipReason }) => skipReason === undefined));
  if (isUnchanged) return reportUnchanged(base.head, base.revision.name);
  const name = basename(resolve(project.directory));
  return { origin: name, result: reportUnusable(createEmptyProjectError(project), name) };
}

function addReports(result: Draft, reports: readonly FilteredReport[]): Draft {
  const list = (isLeading: true | undefined) =>
    reports.flatMap((one) => (one.isLeading === isLeading ? one.findings : []));
  const suppressed = reports
    .flatMap((one) => one.suppressed)
    .map(({ code, stackName, logicalId, introduced }) => {
      const subject = { code, stackName, logicalId };
      return introduced === undefined ? subject : markAge(subject, !introduced);
    });
  return {
    ...result,
    diagnosis: [...list(true), ...result.diagnosis, ...list(undefined)],
    ...(suppressed.length > 0 && { suppressed: [...(result.suppressed ?? []), ...suppressed] }),
  };
}

/** A file with an error appears as an invalid stack. Without a base, a warning is a risk of its stack. */
function addFileReports(
  result: Draft,
  reports: readonly FilteredReport[],
  hasBase: boolean,
): Draft {
  const findings = omitRepeated(reports.flatMap((one) => one.findings));
  const suppressed = omitRepeated(reports.flatMap((one) => one.suppressed));
  const errors = findings.filter(({ severity }) => severity === 'error');
  const files = [...new Map(errors.map((one) => [one.stackName, one.title]))].map(
    ([name, reason]) =>
      buildUndeployedResult(name, {
        logicalId: '<stack>',
        reason,
        source: 'engine',
        code: 'InvalidTarget',
        then: null,
      }),
  );
  const stacks = result.stacks.map((one) => (hasBase ? one : addFileRisks(one, findings)));
  return addReports({ ...result, stacks: [...stacks, ...files] }, [{ findings, suppressed }]);
}

/** Each environment that uses a file finds its faults. */
function omitRepeated(findings: readonly FindingResult[]): readonly FindingResult[] {
  const keys = findings.map(({ code, title, where }) =>
    JSON.stringify([code, title, where?.file, where?.line]),
  );
  return findings.filter((_finding, index) => keys.indexOf(keys[index] ?? '') === index);
}

function addFileRisks(stack: StackResult, findings: readonly FindingResult[]): StackResult {
  const onAws = addRisks([stack], findings.map(fromFindingResult))[0]?.onAws;
  if (onAws?.verdict !== 'stable' || onAws.risks === undefined) return stack;
  return { ...stack, onAws: { ...onAws, risks: [...(stack.onAws?.risks ?? []), ...onAws.risks] } };
}
