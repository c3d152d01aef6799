// The steps that explain a judged result. Each loads its code only if a finding needs it.

import { devNull } from 'node:os';
import { join } from '../../../base/host/index.ts';
import { annotateFindings } from '../../../deploy/documents/finding-list.ts';
import { renameTemporaryPaths } from '../../../deploy/documents/temporary-paths.ts';
import { describesAccount } from '../../../deploy/pipeline/unread-facts.ts';
import { toDeployRequest } from '../../../deploy/project/deploy-request.ts';
import type { CheckRequest, Outcome } from '../../../deploy/requests/index.ts';
import { readScenario } from '../../../deploy/targets/targets.ts';
import { spend } from '../../../deploy/variants/budget.ts';
import type { ResultDocument } from '../../../output/result/index.ts';
import { isNewError, isNewFault } from '../../../output/result/index.ts';
import type { SimulatedProject } from '../inspect/source.ts';
import { type BaseRevision, listTemporaryPaths } from '../load/base-revision.ts';
import { narrowToFaults } from '../select/partial-check.ts';
import type { CheckedEnvironment } from '../simulate/check-environment.ts';
import { labelStacks } from './label-stacks.ts';

interface JudgedProject extends SimulatedProject {
  /** The result before any step. */
  readonly result: ResultDocument;
  /** Those under which a trial has found a fault. */
  readonly conditions: readonly string[];
  /** Repeats the stages before `explain` on the files as they now appear. */
  repeat(base: BaseRevision, request: CheckRequest, outdir: string): Promise<ResultDocument>;
}

type ExplainStep = (outcome: Outcome, project: JudgedProject) => Outcome | Promise<Outcome>;

/** Keeps a fix only if it also works in the other environments of its template. */
export const verifyFixes: ExplainStep = async (outcome, project) => {
  const { workspace, loaded, request, first, selected } = project;
  if (!outcome.result.diagnosis.some(({ fix }) => fix)) return outcome;
  const describe = ({ groups, project: version }: CheckedEnvironment) => ({
    loaded,
    request,
    groups,
    scenario: toDeployRequest(version, request).scenario,
  });
  const others = new Map(
    selected.flatMap(({ summary, checked }) =>
      checked ? [[summary.environment, describe(checked)] as const] : [],
    ),
  );
  const { verifyInOtherEnvironments } = await import('./other-environments.ts');
  const result = await spend(() =>
    verifyInOtherEnvironments(workspace, outcome.result, describe(first), others),
  );
  return { ...outcome, result };
};

/** Finds the edits that cause the new faults. */
export const findCauses: ExplainStep = async ({ result, interrupted }, project) => {
  const { base, loaded, all, request, outdir, repeat } = project;
  const faults = result.diagnosis.filter(isNewFault);
  if (!base?.pairFirst || interrupted || faults.length === 0) return { result, interrupted };
  const { commit } = base.revision;
  const change = { commit, base: base.files, head: loaded.files, checks: all, request };
  const traced =
    loaded.project.apps.length > 0
      ? await (await import('./causes/app-causes.ts')).addAppCauses(result, change)
      : result;
  if (loaded.project.stacks.length === 0 || faults.every((one) => one.constructPath))
    return { result: traced, interrupted };
  const { addCauses } = await import('./causes/add-causes.ts');
  // Only a printed result can do without the causes of the warnings that have a condition.
  const skipsConditions = request.foldsRepeats === true && faults.some(isNewError);
  // Within a limit, a repetition could omit the trial of a warning, and so appear to solve it.
  const conditions = skipsConditions ? [] : project.conditions;
  const narrowed = { ...narrowToFaults(project, request), conditions };
  return addCauses(traced, { ...change, skipsConditions }, (index, focusedEnvironment) => {
    request.step?.(`Finding the edit that causes a fault (trial ${index + 1})`, 'status');
    return repeat(
      base,
      { ...narrowed, ...(focusedEnvironment && { focusedEnvironment }) },
      join(outdir, `trial-${index}`),
    );
  });
};

/** Deployed stacks keep the names that they have in the account. */
export const nameStacks: ExplainStep = (outcome, { first, loaded, request }) => {
  const { scenario } = toDeployRequest(first.project, request);
  if (request.fromAws || describesAccount(readScenario(scenario))) return outcome;
  return { ...outcome, result: labelStacks(outcome.result, loaded, request) };
};

/** Replaces the temporary paths, and reads the source lines that the output quotes. */
export const showFiles: ExplainStep = async (outcome, { base, all, loaded, request, outdir }) => {
  const copies = new Map(
    [...(base ? listTemporaryPaths(base) : []), ...all.flatMap(({ assemblies }) => assemblies)].map(
      (one) => [one.actual, one],
    ),
  );
  if (outdir !== devNull) copies.set(outdir, { actual: outdir, shown: '(temporary)' });
  const result = renameTemporaryPaths(outcome.result, [...copies.values()]);
  if (!request.quotesSources) return { ...outcome, result };
  const quoting = result.diagnosis.some((one) => one.appSource ?? one.causedBy)
    ? await import('../../../deploy/project/quote-sources.ts')
    : undefined;
  const stacks = all.flatMap(({ groups }) => groups.flatMap((group) => group.stacks));
  const lines = quoting?.quoteSources(result.diagnosis, stacks, loaded.files, base?.files);
  // Git still has the files of the base.
  const temporaryDirectories = [...copies.values()]
    .map(({ shown }) => shown)
    .filter((shown) => shown !== `${base?.revision.name}:`);
  return { ...outcome, result, sources: { lines: lines ?? new Map(), temporaryDirectories } };
};

/** An accepted change is intended, so nothing offers to undo it. */
export const keepAccepted: ExplainStep = ({ result, interrupted }) => ({
  interrupted,
  result: annotateFindings(result, (finding) => {
    const { fix, suggestedFix, suggestedUndo, cdkFix, ...rest } = finding;
    return finding.accepted === undefined ? finding : rest;
  }),
});
