import { devNull } from 'node:os';
import type { Note } from '../../base/common/index.ts';
import { join, noteSecrets, runWithDeferredFiles, runWithReuse } from '../../base/host/index.ts';
import { validateAssemblies } from '../../deploy/project/given-assembly.ts';
import {
  type LoadedProject,
  loadProject,
  selectOnlyEnvironment,
} from '../../deploy/project/load-project.ts';
import { listHiddenValues } from '../../deploy/project/sourced-secrets.ts';
import {
  type CheckRequest,
  hasRehearsal,
  type Outcome,
  omitProgress,
} from '../../deploy/requests/index.ts';
import { runWithBudget } from '../../deploy/variants/budget.ts';
import type { Workspace } from '../../deploy/workspace/workspace.ts';
import type { ResultDocument } from '../../output/result/index.ts';
import { reportRenamedStacks } from '../../rules/data-loss/project/renamed-stacks.ts';
import { reportCommands } from '../../rules/deploy-command-invalid/project/command-findings.ts';
import { reportEarlyImports } from '../../rules/deploy-command-invalid/project/early-imports.ts';
import { reportUnusedImages } from '../../rules/image-option-unused/project/unused-images.ts';
import { reportMalformedFiles } from '../../rules/input-unusable/project/malformed-files.ts';
import { reportSharedNames } from '../../rules/may-be-rejected/project/shared-names.ts';
import { reportScriptNames } from '../../rules/name-taken/project/script-names.ts';
import { reportOutsideDependencies } from '../../rules/outside-dependency/project/outside.ts';
import { reportEcsActions } from '../../rules/pipeline-cannot-deploy/project/ecs-actions.ts';
import { reportUncheckedServices } from '../../rules/service-not-checked/project/unchecked-services.ts';
import { reportUnusedEntries } from '../../rules/setting-not-used/project/unused-entries.ts';
import { reportUnusedScenario } from '../../rules/setting-not-used/project/unused-scenario.ts';
import { reportUnmatchedStacks } from '../../rules/stack-not-matched/project/unmatched-stacks.ts';
import { reportStarts } from '../../rules/start-not-checked/project/service-starts.ts';
import { reportStatedPlatforms } from '../../rules/wrong-platform/project/stated-platforms.ts';
import { withTemporaryDirectory } from '../stacks/index.ts';
import { concludeCheck } from './conclude/conclude-check.ts';
import { noteUnneededWaivers } from './conclude/unneeded-waivers.ts';
import { countWork } from './count-work.ts';
import { findCauses, keepAccepted, nameStacks, showFiles, verifyFixes } from './explain/steps.ts';
import { annotateAccounts } from './inspect/annotate.ts';
import { weighHarm } from './inspect/annotations/harm-evidence.ts';
import { addSettingLines } from './inspect/annotations/missing-values.ts';
import { qualifyFailures } from './inspect/annotations/stand-in-failures.ts';
import { markUntouchedApp } from './inspect/annotations/untouched-apps.ts';
import { reportFileFaults } from './inspect/file-faults.ts';
import { reportKeptDefaults } from './inspect/kept-defaults.ts';
import { reportOpenConflicts } from './inspect/open-conflicts.ts';
import type { FindingSource, Report, SimulatedProject } from './inspect/source.ts';
import { runTrials } from './inspect/trials/run-trials.ts';
import { type BaseRevision, readBaseRevision } from './load/base-revision.ts';
import type { Command } from './load/command.ts';
import { readGivenBase } from './load/given-base.ts';
import { resolveArgument } from './load/resolve-argument.ts';
import { openEnvironment } from './open/open-environment.ts';
import type { JudgedProject } from './rehearse/rehearse-change.ts';
import { excuseFirstStage } from './select/first-stage.ts';
import { checkOtherStacks } from './select/other-stacks.ts';
import { needsFullCheck } from './select/partial-check.ts';
import { checkOtherEnvironments, validateSelection } from './select/select-environments.ts';
import { simulateEnvironment } from './simulate/check-environment.ts';

/** The stages of `check`, in order. Each has a folder of its name. */
const STAGES = {
  load: loadProject,
  open: openEnvironment,
  simulate: simulateEnvironment,
  // Repeats `open` and `simulate` for each further environment, and for each changed stack that none has.
  select: { environments: checkOtherEnvironments, stacks: checkOtherStacks },
  // Only with `--before-update` or `--test`. It repeats `inspect` and `conclude`.
  rehearse: () => import('./rehearse/rehearse-change.ts'),
  inspect: {
    annotators: [markUntouchedApp, qualifyFailures, addSettingLines, weighHarm],
    // Findings with the same subject are listed in this order.
    sources: [
      reportStarts,
      reportFileFaults,
      runTrials,
      reportKeptDefaults,
      reportOutsideDependencies,
      reportUnmatchedStacks,
      reportUncheckedServices,
      reportEcsActions,
      reportOpenConflicts,
      reportSharedNames,
      reportScriptNames,
      reportRenamedStacks,
      reportStatedPlatforms,
      reportCommands,
      reportMalformedFiles,
      reportEarlyImports,
      reportUnusedEntries,
      reportUnusedImages,
      reportUnusedScenario,
    ],
  },
  conclude: concludeCheck,
  explain: [verifyFixes, findCauses, keepAccepted, nameStacks, showFiles],
} as const;

/** Takes the place of the stage `explain`. */
type ProjectReader = (project: JudgedProject) => void;

/** Checks a project. The store of the workspace is never opened. */
export function runCheck(
  workspace: Workspace,
  input: CheckRequest,
  read?: ProjectReader,
): Promise<Outcome> {
  const check = () => runWithBudget(input, () => loadAndCheck(workspace, input, read));
  return countWork(() => runWithReuse(check));
}

async function loadAndCheck(
  workspace: Workspace,
  input: CheckRequest,
  read: ProjectReader | undefined,
): Promise<Outcome> {
  const rehearsal =
    hasRehearsal(input) || input.testTimeoutMs !== undefined
      ? await import('./rehearse/rehearsal-options.ts')
      : undefined;
  const options = rehearsal?.resolveRehearsal(input) ?? input;
  const given = resolveArgument({ ...options, note: createUniqueNotes(input) });
  validateAssemblies(given);
  given.step?.('Reading the project', 'status');
  const found = await STAGES.load(given);
  const selected = selectOnlyEnvironment(found, given) ?? given;
  const loaded = selected === given ? found : await STAGES.load(selected);
  validateSelection(loaded.project, selected);
  const request = (await rehearsal?.selectRehearsedEnvironment(loaded, selected)) ?? selected;
  noteMissingApp(loaded, request);
  const run = (outdir: string) => checkProject(workspace, loaded, request, outdir, read);
  // Docker and functions read the files of a base from the disk.
  const isSimulated = request.runtime !== 'docker' && !request.runFunctions && !rehearsal && !read;
  const check = (outdir: string) =>
    isSimulated ? runWithDeferredFiles(() => run(outdir)) : run(outdir);
  // Templates need no directory. Without its listeners, a signal ends even a busy process.
  const needsDirectory =
    request.base !== undefined || loaded.project.apps.some((app) => !app.isAssembly);
  return needsDirectory ? withTemporaryDirectory(check) : check(devNull);
}

/** A base or another environment can have an app that this version lacks. */
function noteMissingApp({ project }: LoadedProject, request: CheckRequest): void {
  const { base, allEnvironments, context = {}, allowAppCredentials, note } = request;
  if (project.apps.length > 0 || base !== undefined || allEnvironments) return;
  const given = {
    '--context': Object.keys(context).length > 0,
    '--allow-app-credentials': allowAppCredentials && request.synthesize !== false,
  };
  for (const [option, isGiven] of Object.entries(given))
    if (isGiven) note?.(`note: ${option} has no effect because no CDK app runs`);
}

/** Runs the stages from `open` to `conclude`. */
async function judgeProject(command: Command): Promise<JudgedProject> {
  const simulated = await STAGES.simulate(await STAGES.open(command));
  const selected = await STAGES.select.environments(command, simulated);
  const further = selected.flatMap(({ checked }) => checked ?? []);
  const first = await excuseFirstStage(command, simulated, further);
  const environments = [first, ...further];
  const toProject = (all: SimulatedProject['all']): SimulatedProject => ({
    ...command,
    first,
    selected,
    all,
    interrupted: all.some((one) => one.interrupted),
  });
  const others = await STAGES.select.stacks(toProject(environments));
  const project = toProject([...environments, ...others]);
  const { sources } = STAGES.inspect;
  if (!hasRehearsal(command.request)) return inspectProject(project, sources);
  return (await STAGES.rehearse()).rehearseChange(project, {
    judgeFiles: (one) =>
      inspectProject(
        one,
        sources.filter((source) => source !== runTrials),
      ),
    judge: (one, further) => inspectProject(one, further ? [further, ...sources] : sources),
  });
}

async function inspectProject(
  simulated: SimulatedProject,
  sources: readonly FindingSource[],
): Promise<JudgedProject> {
  let project = annotateAccounts(simulated, STAGES.inspect.annotators);
  const reports: Report[] = [];
  for (const source of sources) {
    reports.push(...(await source(project)));
    if (reports.some((one) => one.interrupted)) project = { ...project, interrupted: true };
  }
  const conditions = reports.flatMap(({ condition }) => condition ?? []);
  return { ...project, conditions, result: await STAGES.conclude(project, reports) };
}

/** Reads and simulates the project again, without apps, containers, functions and registries. */
async function repeatCheck(
  { workspace, facts }: Pick<Command, 'workspace' | 'facts'>,
  base: BaseRevision,
  { runFunctions, checkImages, test, beforeUpdate, testTimeoutMs, ...options }: CheckRequest,
  outdir: string,
): Promise<ResultDocument> {
  const quiet = omitProgress(options, 'interruptible');
  const request = {
    ...quiet,
    runtime: 'simulation',
    synthesize: false,
    purpose: { kind: 'control' },
  } as const;
  const found = await STAGES.load(request);
  const loaded = { ...found, project: { ...found.project, apps: [] } };
  const paired = base.pairFirst?.(loaded);
  return (await judgeProject({ workspace, loaded, base: paired, request, outdir, facts })).result;
}

export async function checkProject(
  workspace: Workspace,
  loaded: LoadedProject,
  request: CheckRequest,
  outdir: string,
  read?: ProjectReader,
): Promise<Outcome> {
  const base =
    request.base === undefined
      ? readGivenBase(loaded, request)
      : readBaseRevision(request.base, loaded, request, outdir);
  noteSecrets([...listHiddenValues(loaded), ...(base ? listHiddenValues(base) : [])]);
  const command = { workspace, loaded, base, request, outdir };
  let judged = await judgeProject(command);
  const facts = request.fromAws ? judged.first.facts : undefined;
  if (await needsFullCheck(judged, request)) {
    const full = { request: { ...request, onlyAffected: false }, outdir: join(outdir, 'full') };
    judged = await judgeProject({ ...command, ...full, facts });
  }
  const project = { ...judged, outdir, repeat: repeatCheck.bind(undefined, { workspace, facts }) };
  let outcome: Outcome = { result: judged.result, interrupted: judged.interrupted };
  if (read) {
    read(judged);
    return outcome;
  }
  noteUnneededWaivers(judged);
  for (const explain of STAGES.explain) outcome = await explain(outcome, project);
  if (judged.rehearsal === undefined) return outcome;
  const { addTest } = await import('./conclude/add-test.ts');
  return { ...outcome, result: addTest(outcome.result, judged.rehearsal) };
}

/** Every account would repeat the notes about the command's options. */
function createUniqueNotes({ note }: CheckRequest): Note {
  const seen = new Set<string>();
  return (text, kind) => {
    if (!seen.has(text)) note?.(text, kind);
    seen.add(text);
  };
}
