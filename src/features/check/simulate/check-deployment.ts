import { describesAccount } from '../../../deploy/pipeline/unread-facts.ts';
import { validateWarningOptions } from '../../../deploy/pipeline/warning-policy.ts';
import type { CheckRequest } from '../../../deploy/requests/index.ts';
import { findUnknownScenarioNames } from '../../../deploy/seeding/unknown-names.ts';
import { readSecrets } from '../../../deploy/targets/secret-values.ts';
import { readScenario } from '../../../deploy/targets/targets.ts';
import type { Workspace } from '../../../deploy/workspace/workspace.ts';
import type { Project, ProjectApp, ProjectChoice } from '../../../input/discovery/index.ts';
import type { Scenario } from '../../../input/scenario/index.ts';
import { lacksRuntime, receiveSignals, validateOptions } from '../../stacks/index.ts';
import { type Draft, omitFindings } from '../conclude/finding-list.ts';
import type { NewDependency } from '../inspect/outside/new-dependencies.ts';
import { type BaseRevision, listTemporaryPaths } from '../load/base-revision.ts';
import { toDeployRequest } from '../load/deploy-request.ts';
import type { LoadedProject } from '../load/load-project.ts';
import { matchDeployedStacks, nameAllBases } from '../open/deployed-stacks.ts';
import type { OpenedPart } from '../open/open-app.ts';
import { probeBaseApp } from '../open/open-base.ts';
import { openProject, openTemplates, validateParameterOverrides } from '../open/open-project.ts';
import { prepareGroups } from '../open/prepare-groups.ts';
import type { StackGroup } from '../open/stack-groups.ts';
import { type PartialResult, reportUnchanged } from '../open/unchecked.ts';
import { describeAssembly } from '../select/deployment-inputs.ts';
import { describeOmission, omitFailedApps } from '../select/further-apps.ts';
import {
  type AbsentService,
  describeAbsentServices,
  listAbsentServices,
} from './absent-services.ts';
import { omitBorrowedStacks } from './borrowed-stacks.ts';
import { createEarlierBases } from './earlier-base.ts';
import { omitGuessedLinks, runWithGuesses } from './guessed-links.ts';
import { createGroupDeployer, type GroupDeployer } from './run-group.ts';
import { describeUnusedStacks, keepEdited } from './unused-stacks.ts';
import { createGroupUpdater, type GroupUpdater } from './update-group.ts';

/** What a trial needs to repeat the comparison of one deployment with its base. */
export interface Comparison extends Pick<GroupUpdater, 'update'> {
  readonly loaded: LoadedProject;
  readonly base: BaseRevision;
  readonly request: CheckRequest;
  readonly outdir: string;
  readonly inputs: Parameters<typeof createGroupDeployer>[2];
}

/** What the check of one deployment found, before it is merged with the rest of the project. */
export interface CheckedDeployment {
  readonly project: Project;
  readonly groups: readonly StackGroup[];
  readonly baseStacks: StackGroup['stacks'];
  readonly getBaseStacks: ((group: StackGroup) => StackGroup['stacks']) | undefined;
  readonly comparison: Comparison | undefined;
  /** The stacks of the groups that `onlyAffected` left out. */
  readonly unaffected: StackGroup['stacks'];
  readonly parts: readonly PartialResult[];
  /** What the change needs from outside the project, and the base does not. */
  readonly newDependencies: readonly NewDependency[];
  /** The stacks with a guessed name that the account does not have. */
  readonly unmatched: StackGroup['stacks'];
  readonly choices: readonly ProjectChoice[];
  /** The temporary directories that the parts can mention. */
  readonly assemblies: OpenedPart['assemblies'];
  readonly interrupted: boolean;
  /** Set if an app was left out because it cannot be synthesized in the base either. */
  readonly omissionReason: string | undefined;
  /** Says in the merged result which AWS account and deployed stacks were read. */
  describeAccount(result: Draft): Draft;
}

/** What to check of a further environment. */
interface Scope {
  /** Stacks of templates. Those that are linked to them are included. */
  readonly names: readonly string[];
  /** Whether to simulate an assembly that equals that of the base. */
  readonly includesUnchanged: boolean;
}

/** Opens and simulates the stacks of one environment. */
export async function checkDeployment(
  workspace: Workspace,
  loaded: LoadedProject,
  base: BaseRevision | undefined,
  request: CheckRequest,
  outdir: string,
  scope?: Scope,
): Promise<CheckedDeployment> {
  const names = scope?.names;
  let omissionReason: string | undefined;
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
    // An app that loses its last service is still an update to check.
    const hadService =
      base &&
      (async (app: ProjectApp) => !!(await probeBaseApp(base, app, request, given))?.groups.length);
    const part = await openProject(project, request, given, outdir, hadService, !!scope);
    if (!names && part.groups.length > 0) validateParameterOverrides(part, request, unused);
    const kept = scope ? await omitFailedApps(part, base, request, given) : part;
    omissionReason = describeOmission(part, kept);
    return { opened: kept, scenario: given };
  };
  const aws = request.fromAws ? await import('../open/read-account.ts') : undefined;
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
  const { groups: prepared, choices } = await prepareGroups(
    opened.groups,
    version,
    request,
    scenario,
  );
  const isWanted = ({ stackName }: { readonly stackName: string }) => names?.includes(stackName);
  const groups = prepared.filter((group) => !names || group.app || group.stacks.some(isWanted));
  const stacks = groups.flatMap((group) => group.stacks);
  for (const note of findUnknownScenarioNames(shared.scenario, stacks, [])) request.note?.(note);
  const runtimeReason = request.runtime === 'docker' ? 'as requested' : 'no containers are run';
  const inputs = { scenario, runtimeReason };
  const revisions = base && { base, earlier: createEarlierBases(base, loaded, request, outdir) };
  const updater =
    revisions &&
    (await createGroupUpdater(workspace, shared, inputs, { ...revisions, groups, request }));
  const deploy = updater?.deploy ?? createGroupDeployer(workspace, shared, inputs);
  const isUnaffected = (group: StackGroup) =>
    scope?.includesUnchanged === false &&
    group.app &&
    base &&
    describeAssembly(group.stacks, version) ===
      describeAssembly(updater?.getBaseStacks(group) ?? [], base);
  const getBaseStacks = (group: StackGroup) => updater?.getBaseStacks(group) ?? [];
  const baseStacks = groups.flatMap(getBaseStacks);
  const outside = base && (await import('../inspect/outside/new-dependencies.ts'));
  const { copies: spare = [] } = project;
  const versions = { head: stacks, base: baseStacks, files: loaded.files, copies: spare, scenario };
  const needs =
    (base && outside?.findNewDependencies({ ...versions, baseFiles: base.files })) ?? [];
  const roots = needs.map(({ need }) => need.root);
  const changes = request.onlyAffected ? await import('../select/changed-stacks.ts') : undefined;
  const select = base && (await changes?.createStackSelector(version, base, request, roots));
  const affected = new Map(
    groups
      .filter((group) => !isUnaffected(group))
      .map((group) => [group, select?.(group.stacks, getBaseStacks(group)) ?? group.stacks]),
  );
  const unaffected = listUnaffected(affected);
  await receiveSignals(); // Until the first deployment, Ctrl-C ends the process at once.
  const { parts, interrupted, declined, absent } = await runGroups(affected, deploy, project);
  const listed = interrupted
    ? project.choices
    : await describeUnusedStacks(
        workspace,
        shared,
        project,
        base && select ? keepEdited(unused, version, base) : unused,
      );
  const unchecked = opened.unchecked
    .filter(({ result, app }) => !names || app || result.stacks.some(isWanted))
    .map((part) => updater?.compareUnchecked(part) ?? part);
  const listedParts = [...unchecked, ...omitBorrowedStacks(parts)];
  if (base && listedParts.length === 0 && unaffected.length > 0)
    listedParts.push(reportUnchanged(project, base.revision.name));
  const copies = (revisions ? [revisions.base, ...revisions.earlier.opened] : []).flatMap(
    listTemporaryPaths,
  );
  return {
    project,
    groups,
    baseStacks,
    unaffected,
    getBaseStacks: updater?.getBaseStacks,
    comparison: base &&
      updater && { loaded, base, request, outdir, inputs, update: updater.update },
    parts: listedParts,
    newDependencies: needs,
    unmatched: opened.unmatched,
    choices: [
      ...describeAbsentServices(absent),
      ...declined,
      ...listed,
      ...opened.choices,
      ...choices,
    ],
    assemblies: [...opened.assemblies, ...copies],
    interrupted,
    omissionReason,
    describeAccount(result) {
      const named = nameAllBases(result, opened.deployed);
      return aws && scenario ? aws.addReadAssumption(named, scenario) : named;
    },
  };
}

/** The stacks to simulate of each group. */
type Selection = ReadonlyMap<StackGroup, StackGroup['stacks']>;

/** A stack that several groups need counts only in its own, and only if none simulates it. */
function listUnaffected(selection: Selection): StackGroup['stacks'] {
  const borrowed = [...selection].flatMap(([group, stacks]) =>
    stacks.flatMap(({ stackName }) => (group.borrowed?.includes(stackName) ? stackName : [])),
  );
  return [...selection].flatMap(([group, stacks]) =>
    group.stacks.filter(
      (one) =>
        !stacks.includes(one) && ![...borrowed, ...(group.borrowed ?? [])].includes(one.stackName),
    ),
  );
}

async function runGroups(selection: Selection, deploy: GroupDeployer, project: Project) {
  const groups = [...selection].filter(([, stacks]) => stacks.length > 0);
  const declined: ProjectChoice[] = [];
  const parts: PartialResult[] = [];
  const absent: AbsentService[] = [];
  for (const [index, [whole, stacks]] of groups.entries()) {
    const { stacks: _all, ...group } = whole;
    const { outcomes, choices } = await runWithGuesses({ ...whole, stacks }, deploy, project);
    declined.push(...choices);
    for (const { result, interrupted } of outcomes) {
      parts.push({ ...group, group: whole, result });
      absent.push(...listAbsentServices(stacks, result));
      if (!interrupted && !lacksRuntime(result)) continue;
      const unreached = groups.slice(index + 1).map(([later, rest]) => ({
        ...later,
        result: {
          ...omitFindings(result),
          stacks: [],
          skippedStacks: rest.map(({ stackName }) => ({ stackName, reason: 'aborted' }) as const),
        },
      }));
      parts.push(...unreached);
      return { parts, interrupted, declined, absent };
    }
  }
  return { parts, interrupted: false, declined, absent };
}
