import { devNull } from 'node:os';
import { basename } from 'node:path';
import { UserError } from '../../base/common/index.ts';
import { resolve } from '../../base/host/index.ts';
import { markInterrupted } from '../../deploy/documents/result-document.ts';
import { describesAccount } from '../../deploy/pipeline/unread-facts.ts';
import { validateWarningOptions } from '../../deploy/pipeline/warning-policy.ts';
import type { CheckRequest, Outcome } from '../../deploy/requests/index.ts';
import { findUnknownScenarioNames } from '../../deploy/seeding/unknown-names.ts';
import { readSecrets } from '../../deploy/targets/secret-values.ts';
import { readScenario } from '../../deploy/targets/targets.ts';
import type { Workspace } from '../../deploy/workspace/workspace.ts';
import {
  listUnreadFiles,
  type Project,
  type ProjectApp,
  type ProjectChoice,
} from '../../input/discovery/index.ts';
import type { Scenario } from '../../input/scenario/index.ts';
import {
  lacksRuntime,
  receiveSignals,
  validateOptions,
  withTemporaryDirectory,
} from '../stacks/index.ts';
import {
  type AbsentService,
  describeAbsentServices,
  listAbsentServices,
  requireCheckedService,
} from './absent-services.ts';
import { qualifyFailures } from './app-inputs/stand-in-results.ts';
import { hasBaseService, readBaseRevision } from './base-revision.ts';
import { omitBorrowedStacks } from './borrowed-stacks.ts';
import { toDeployRequest } from './deploy-request.ts';
import { matchDeployedStacks, nameAllBases, requireDeployedStacks } from './deployed-stacks.ts';
import { createEarlierBases } from './earlier-base.ts';
import { omitGuessedLinks, runWithGuesses } from './guessed-links.ts';
import { type LoadedProject, loadProject } from './load-project.ts';
import { markIncompleteBase, mergeResults, relocateAssemblies } from './merge-results.ts';
import { addSettingLines } from './missing-values.ts';
import { openProject, openTemplates, validateParameterOverrides } from './open-project.ts';
import { prepareGroups } from './prepare-groups.ts';
import { createGroupDeployer, type GroupDeployer } from './run-group.ts';
import type { StackGroup } from './stack-groups.ts';
import { createEmptyProjectError, type PartialResult, reportUnusable } from './unchecked.ts';
import { markUntouchedApp } from './untouched-apps.ts';
import { describeUnusedStacks } from './unused-stacks.ts';
import { createGroupUpdater } from './update-group.ts';

/** Checks a project. The store of the workspace is never opened. */
export async function runCheck(workspace: Workspace, input: CheckRequest): Promise<Outcome> {
  const request = { ...input, note: createUniqueNotes(input) };
  if (request.fromAws && request.base !== undefined) {
    throw new UserError('InvalidOption', 'Cannot use --base with --from-aws', {
      hint: 'The deployed stacks are the base. Remove one of the options.',
    });
  }
  const loaded = await loadProject(request);
  const check = (outdir: string) => checkProject(workspace, loaded, request, outdir);
  // Templates need no directory. Without its listeners, a signal ends even a busy process.
  const needsDirectory =
    request.base !== undefined || loaded.project.apps.some((app) => !app.isAssembly);
  return needsDirectory ? withTemporaryDirectory(check) : check(devNull);
}

async function checkProject(
  workspace: Workspace,
  loaded: LoadedProject,
  request: CheckRequest,
  outdir: string,
): Promise<Outcome> {
  const base =
    request.base === undefined
      ? undefined
      : readBaseRevision(request.base, loaded, request, outdir);
  const project = base?.head ?? loaded.project;
  const shared = toDeployRequest(project, request);
  validateOptions(shared);
  validateWarningOptions(shared);
  readSecrets(shared.secretsFile); // Otherwise each group of stacks would report an unusable file.
  const unused = await openTemplates(
    { ...project, stacks: project.unused ?? [] },
    request,
    undefined,
  );
  const open = async (given: Scenario | undefined) => {
    const hadService = base && ((app: ProjectApp) => hasBaseService(base, app, request, given));
    const part = await openProject(project, request, given, outdir, hadService);
    if (part.groups.length > 0) validateParameterOverrides(part, request, unused);
    return { opened: part, scenario: given };
  };
  const aws = request.fromAws ? await import('./read-account.ts') : undefined;
  const own = readScenario(shared.scenario);
  const { opened: found, scenario } = await (aws
    ? aws.openWithAccount(workspace, project, shared, own, open)
    : open(own));
  // A deployed stack has real values.
  const relevant = describesAccount(scenario)
    ? found.groups.map((one) => ({ ...one, stacks: omitGuessedLinks(one, project) }))
    : found.groups;
  const opened = matchDeployedStacks({ ...found, groups: relevant }, scenario, loaded, request);
  const version = { ...loaded, project };
  const { groups, choices } = await prepareGroups(opened.groups, version, request, scenario);
  const stacks = groups.flatMap((group) => group.stacks);
  for (const note of findUnknownScenarioNames(shared.scenario, stacks, [])) request.note?.(note);
  const runtimeReason = request.runtime === 'docker' ? 'as requested' : 'no containers are run';
  const inputs = { scenario, runtimeReason };
  const revisions = base && { base, earlier: createEarlierBases(base, loaded, request, outdir) };
  const updater =
    revisions &&
    (await createGroupUpdater(workspace, shared, inputs, { ...revisions, groups, request }));
  const deploy = updater?.deploy ?? createGroupDeployer(workspace, shared, inputs);
  await receiveSignals(); // Until the first deployment, Ctrl-C ends the process at once.
  const { parts, interrupted, declined } = await runGroups(groups, deploy, project);
  const listed = interrupted
    ? project.choices
    : await describeUnusedStacks(workspace, shared, project, unused);
  const reported = requireDeployedStacks(
    omitBorrowedStacks(parts),
    opened.unmatched,
    shared.ignore ?? [],
  );
  const unchecked = opened.unchecked
    .map((part) => updater?.compareUnchecked(part) ?? part)
    .map((part) =>
      base && request.synthesize === false ? markUntouchedApp(part, base, loaded.files) : part,
    );
  const all = [...unchecked, ...reported];
  // With a base, the update is what is checked.
  const judged = base ? all : requireCheckedService(all, shared.ignore ?? []);
  const combined = mergeResults(all.length === 0 ? [reportEmptyProject(project)] : judged, request);
  const named = nameAllBases(addSettingLines(combined, project), opened.deployed);
  const merged = aws && scenario ? aws.addReadAssumption(named, scenario) : named;
  const unreproduced = (await base?.listUnreproduced()) ?? [];
  const result = {
    ...markIncompleteBase(interrupted ? markInterrupted(merged) : merged, unreproduced),
    project: {
      directory: project.directory,
      ...(request.environment !== undefined && { environment: request.environment }),
      choices: [
        ...listUnreadFiles(project, loaded.files),
        ...describeAbsentServices(parts.flatMap(({ absent = [] }) => absent)),
        ...declined,
        ...listed,
        ...opened.choices,
        ...choices,
      ],
    },
  };
  const copies = (revisions ? [revisions.base, ...revisions.earlier.opened] : []).map(
    ({ root, revision }) => ({ actual: root, shown: `${revision.name}:` }),
  );
  const checked = { loaded, request, groups, scenario: shared.scenario };
  const fixes = result.diagnosis.some(({ fix }) => fix)
    ? await import('./other-environments.ts') // Most runs have no fix.
    : undefined;
  const verified = (await fixes?.verifyInOtherEnvironments(workspace, result, checked)) ?? result;
  return { result: relocateAssemblies(verified, [...opened.assemblies, ...copies]), interrupted };
}

async function runGroups(groups: readonly StackGroup[], deploy: GroupDeployer, project: Project) {
  const declined: ProjectChoice[] = [];
  const parts: (PartialResult & { readonly absent?: readonly AbsentService[] })[] = [];
  for (const [index, { stacks, ...group }] of groups.entries()) {
    const { outcomes, choices } = await runWithGuesses({ ...group, stacks }, deploy, project);
    declined.push(...choices);
    for (const { result, interrupted } of outcomes) {
      const qualified = qualifyFailures(result, stacks, group.supplied);
      parts.push({ ...group, result: qualified, absent: listAbsentServices(stacks, result) });
      if (!interrupted && !lacksRuntime(result)) continue;
      const unreached = groups.slice(index + 1).map((later) => ({
        ...later,
        result: {
          ...result,
          stacks: [],
          diagnosis: [],
          suppressed: [],
          skippedStacks: later.stacks.map(
            ({ stackName }) => ({ stackName, reason: 'aborted' }) as const,
          ),
        },
      }));
      parts.push(...unreached);
      return { parts, interrupted, declined };
    }
  }
  return { parts, interrupted: false, declined };
}

function reportEmptyProject(project: Project): PartialResult {
  const name = basename(resolve(project.directory));
  return { origin: name, result: reportUnusable(createEmptyProjectError(project), name) };
}

/** Every account would repeat the notes about the command's options. */
function createUniqueNotes({ note }: CheckRequest): (text: string) => void {
  const seen = new Set<string>();
  return (text) => {
    if (!seen.has(text)) note?.(text);
    seen.add(text);
  };
}
