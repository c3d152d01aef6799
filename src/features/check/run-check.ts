import { devNull } from 'node:os';
import { UserError } from '../../base/common/index.ts';
import { join, noteSecrets } from '../../base/host/index.ts';
import { renameTemporaryPaths } from '../../deploy/documents/temporary-paths.ts';
import { describesAccount } from '../../deploy/pipeline/unread-facts.ts';
import { type CheckRequest, type Outcome, omitProgress } from '../../deploy/requests/index.ts';
import { readScenario } from '../../deploy/targets/targets.ts';
import type { Workspace } from '../../deploy/workspace/workspace.ts';
import type { ResultDocument } from '../../output/result/index.ts';
import { withTemporaryDirectory } from '../stacks/index.ts';
import { type AccountAnnotator, annotateAccounts } from './conclude/annotate.ts';
import { concludeCheck } from './conclude/conclude-check.ts';
import { qualifyUnchanged } from './conclude/merge-results.ts';
import { qualifyFailures } from './conclude/stand-in-failures.ts';
import { markUntouchedApp } from './conclude/untouched-apps.ts';
import { labelStacks } from './explain/label-stacks.ts';
import { addSettingLines } from './explain/missing-values.ts';
import { reportCommands } from './inspect/command-findings.ts';
import { reportEcsActions } from './inspect/ecs-actions/index.ts';
import { reportOutsideDependencies } from './inspect/outside/index.ts';
import { reportPriorityConflicts } from './inspect/shared-listeners.ts';
import type { FindingSource, Report } from './inspect/source.ts';
import { runTrials } from './inspect/trials/run-trials.ts';
import { reportUncheckedServices } from './inspect/unchecked-services.ts';
import { reportUnmatchedStacks } from './inspect/unmatched-stacks.ts';
import { validateChanges } from './inspect/validate-changes.ts';
import { type BaseRevision, listTemporaryPaths, readBaseRevision } from './load/base-revision.ts';
import { toDeployRequest } from './load/deploy-request.ts';
import { validateAssemblies } from './load/given-assembly.ts';
import { readGivenBase } from './load/given-base.ts';
import { type LoadedProject, loadProject } from './load/load-project.ts';
import { listHiddenValues } from './load/sourced-secrets.ts';
import { narrowToFaults, needsFullCheck } from './select/partial-check.ts';
import { checkOtherDeployments, validateSelection } from './select/select-deployments.ts';
import { type CheckedDeployment, checkDeployment } from './simulate/check-deployment.ts';

const ANNOTATORS: readonly AccountAnnotator[] = [
  markUntouchedApp,
  qualifyFailures,
  addSettingLines,
];

const SOURCES: readonly FindingSource[] = [
  runTrials,
  reportOutsideDependencies,
  reportUnmatchedStacks,
  reportUncheckedServices,
  validateChanges,
  reportEcsActions,
  reportPriorityConflicts,
  reportCommands,
];

/** Checks a project. The store of the workspace is never opened. */
export async function runCheck(workspace: Workspace, input: CheckRequest): Promise<Outcome> {
  const request = { ...input, note: createUniqueNotes(input) };
  if (request.fromAws && (request.base ?? request.baseAssembly) !== undefined) {
    const option = request.base === undefined ? '--base-assembly' : '--base';
    throw new UserError('InvalidOption', `Cannot use ${option} with --from-aws`, {
      hint: 'The deployed stacks are the base. Remove one of the options.',
    });
  }
  validateAssemblies(request);
  const loaded = await loadProject(request);
  validateSelection(loaded.project, request);
  const check = (outdir: string) => checkProject(workspace, loaded, request, outdir);
  // Templates need no directory. Without its listeners, a signal ends even a busy process.
  const needsDirectory =
    request.base !== undefined || loaded.project.apps.some((app) => !app.isAssembly);
  return needsDirectory ? withTemporaryDirectory(check) : check(devNull);
}

/** Simulates the selected deployments, and merges their findings with those about the project's files. */
async function simulateProject(
  workspace: Workspace,
  loaded: LoadedProject,
  base: BaseRevision | undefined,
  request: CheckRequest,
  outdir: string,
) {
  const first = await checkDeployment(workspace, loaded, base, request, outdir);
  const command = { workspace, loaded, base, request, outdir };
  const selected = await checkOtherDeployments(command, first);
  const all = [first, ...selected.flatMap(({ checked }) => checked ?? [])];
  const interrupted = all.some((one) => one.interrupted);
  let project = annotateAccounts({ ...command, first, selected, all, interrupted }, ANNOTATORS);
  const reports: Report[] = [];
  for (const source of SOURCES) {
    reports.push(...(await source(project)));
    if (reports.some((one) => one.interrupted)) project = { ...project, interrupted: true };
  }
  return { ...project, result: await concludeCheck(project, reports) };
}

/** Reads and simulates the project again, without apps, containers, functions and registries. */
async function repeatCheck(
  workspace: Workspace,
  base: BaseRevision,
  { runFunctions, checkImages, ...options }: CheckRequest,
  outdir: string,
): Promise<ResultDocument> {
  const quiet = omitProgress(options, 'interruptible');
  const request = { ...quiet, runtime: 'simulation', synthesize: false, skipsFixes: true } as const;
  const found = await loadProject(request);
  const loaded = { ...found, project: { ...found.project, apps: [] } };
  return (await simulateProject(workspace, loaded, base.pairFirst?.(loaded), request, outdir))
    .result;
}

async function checkProject(
  workspace: Workspace,
  loaded: LoadedProject,
  input: CheckRequest,
  outdir: string,
): Promise<Outcome> {
  let request = input;
  const base =
    request.base === undefined
      ? readGivenBase(loaded, request)
      : readBaseRevision(request.base, loaded, request, outdir);
  noteSecrets([...listHiddenValues(loaded), ...(base ? listHiddenValues(base) : [])]);
  let run = await simulateProject(workspace, loaded, base, request, outdir);
  if (await needsFullCheck(run, request)) {
    request = { ...request, onlyAffected: false };
    run = await simulateProject(workspace, loaded, base, request, join(outdir, 'full'));
  }
  const { result, first, selected, all, interrupted } = run;
  const describe = ({ groups, project: version }: CheckedDeployment) => ({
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
  const fixes = result.diagnosis.some(({ fix }) => fix)
    ? await import('./explain/other-environments.ts') // Most runs have no fix.
    : undefined;
  const verified =
    (await fixes?.verifyInOtherEnvironments(workspace, result, describe(first), others)) ?? result;
  const faults = result.diagnosis.filter((one) => one.introduced && one.severity !== 'note');
  let traced: Outcome = { result: verified, interrupted };
  if (base?.pairFirst && !interrupted && faults.length > 0) {
    const { commit } = base.revision;
    const change = { commit, base: base.files, head: loaded.files, checks: all, request };
    if (loaded.project.apps.length > 0) {
      const { addAppCauses } = await import('./explain/causes/app-causes.ts');
      traced = { result: await addAppCauses(verified, change), interrupted };
    }
    if (loaded.project.stacks.length > 0 && faults.some((one) => !one.constructPath)) {
      const { addCauses } = await import('./explain/causes/add-causes.ts');
      const narrowed = narrowToFaults(run, request);
      traced = await addCauses(traced.result, change, (index, focusedEnvironment) =>
        repeatCheck(
          workspace,
          base,
          { ...narrowed, ...(focusedEnvironment && { focusedEnvironment }) },
          join(outdir, `trial-${index}`),
        ),
      );
    }
  }
  // Deployed stacks keep the names that they have in the account.
  const hasAccount = request.fromAws || describesAccount(readScenario(describe(first).scenario));
  const labeled = hasAccount ? traced.result : labelStacks(traced.result, loaded, request);
  const copies = new Map(
    [...(base ? listTemporaryPaths(base) : []), ...all.flatMap(({ assemblies }) => assemblies)].map(
      (one) => [one.actual, one],
    ),
  );
  if (outdir !== devNull) copies.set(outdir, { actual: outdir, shown: '(temporary)' });
  const outcome = {
    result: renameTemporaryPaths(qualifyUnchanged(labeled), [...copies.values()]),
    interrupted: traced.interrupted,
  };
  if (!request.quotesSources) return outcome;
  const quoting = labeled.diagnosis.some((one) => one.appSource ?? one.causedBy)
    ? await import('./explain/causes/quote-sources.ts')
    : undefined;
  const lines = quoting?.quoteSources(
    outcome.result,
    { head: loaded.files, checks: all },
    base?.files,
  );
  // Git still has the files of the base.
  const temporaryDirectories = [...copies.values()]
    .map(({ shown }) => shown)
    .filter((shown) => shown !== `${base?.revision.name}:`);
  return { ...outcome, sources: { lines: lines ?? new Map(), temporaryDirectories } };
}

/** Every account would repeat the notes about the command's options. */
function createUniqueNotes({ note }: CheckRequest): (text: string) => void {
  const seen = new Set<string>();
  return (text) => {
    if (!seen.has(text)) note?.(text);
    seen.add(text);
  };
}
