import {
  computeDigest,
  deriveSeed,
  memoize,
  omitUndefined,
  reportWork,
  UserError,
} from '../../base/common/index.ts';
import { type Finding, isSuppressed } from '../../base/findings/index.ts';
import { relative } from '../../base/host/index.ts';
import { findStack } from '../../cloudformation/engine/index.ts';
import { UNKNOWN } from '../../input/images/index.ts';
import type { NoEchoValues } from '../../input/language/index.ts';
import type { Scenario } from '../../input/scenario/index.ts';
import { isRealTime } from '../../runtime/backends/backends.ts';
import type { SensitiveValues } from '../../runtime/backends/sensitive-values.ts';
import type { ContainerSettings, RuntimeKind, StackSettings } from '../../runtime/world/index.ts';
import { getAwsState, isCreationAssumed } from '../../runtime/world/index.ts';
import { reportRejection } from '../documents/rejection.ts';
import type { StackReport } from '../documents/result-document.ts';
import type { ReusedReports } from '../documents/reused-reports.ts';
import type { ResolvedDeploy } from '../requests/index.ts';
import { runsStage } from '../requests/purpose.ts';
import type { FunctionRunner } from '../seeding/run-functions.ts';
import { parseAwsEndpoint } from '../targets/aws-endpoint.ts';
import { resolveScenarioImages } from '../targets/scenario-images.ts';
import type { StackTarget } from '../targets/targets.ts';
import { applyBaseOrigins } from '../workspace/base-parameters.ts';
import { toStoredSource } from '../workspace/stack-source.ts';
import {
  applyPreviousPlaceholders,
  applyPreviousValues,
  needsRecreation,
  omitPreviousDefaults,
} from '../workspace/stored-parameters.ts';
import type { Session, Transaction } from '../workspace/transaction.ts';
import { checkRequest, listOutputNames } from './check-request.ts';
import { planRootStack } from './nested-imports.ts';
import {
  collectNestedNoEcho,
  compileDeployedNested,
  compileStackTree,
  expandNestedRejection,
} from './nested-plans.ts';
import { applyParameterSources, replaceFormerOutputs } from './parameter-sources.ts';
import { addPending, createPendingOutputs, type PendingOutputs } from './pending-outputs.ts';
import { hasDifferentValues } from './placeholder-table.ts';
import type { StackPlan } from './plan-deploy.ts';
import { assertWithinTaskLimit } from './task-limit.ts';

export interface DeployContext {
  /** Set in Docker. */
  readonly projectTemplates?: readonly Pick<StackTarget['template'], 'file' | 'body'>[];
  readonly tx: Transaction;
  readonly request: ResolvedDeploy;
  /** The scenario passed to the command, as opposed to a stored one. */
  readonly scenario: Scenario | undefined;
  readonly known: SensitiveValues;
  /** The runtime for new stacks. */
  readonly defaultRuntime: RuntimeKind;
  /** Replays function results in a prediction. */
  readonly functions?: FunctionRunner | undefined;
  /** Set if nothing reads the findings of a stable stack. */
  readonly inspectsOnlyFailures?: boolean;
  readonly reused?: ReusedReports | undefined;
  readonly search?: PlaceholderMemory | undefined;
  /** Called if a plan cannot keep a placeholder of the deployed stack. */
  readonly onChangedValue?: (() => void) | undefined;
  /** The containers that crashed under emulation in another account of this command. */
  readonly emulatorCrashes?: readonly string[];
  /** Called before `--rm` deletes the stacks. */
  beforeRemoval?(): void;
  /** Set by `markSettled`. It does not apply to a fork of the transaction. */
  readonly settled?: {
    readonly tx: Transaction;
    listNested(plan: StackPlan): NestedStacks;
    listRequested(plan: StackPlan): StackTree;
  };
}

/** Passes the result of a search for placeholders to a later creation of the same stacks. */
export interface PlaceholderMemory {
  targets?: readonly StackTarget[];
}

type NestedStacks = ReturnType<typeof compileDeployedNested>;
type StackTree = ReturnType<typeof compileStackTree>;

export function getSession(
  { tx, defaultRuntime }: DeployContext,
  { place, stackName }: StackTarget,
): Session {
  return tx.findSession(place, stackName) ?? tx.session(defaultRuntime);
}

export interface DeployPlan {
  readonly all: readonly StackPlan[];
  readonly pending: PendingOutputs;
  /** Whether two of the stacks, or of their nested stacks, disagree about a placeholder. */
  readonly hasDifferentValues?: boolean;
}

/** Plans every stack before any is deployed. One rejection rejects them all. */
export function planAll(
  context: DeployContext,
  targets: readonly StackTarget[],
): DeployPlan | { readonly rejection: StackReport; readonly seed: number } {
  const pending = createPendingOutputs();
  const all: StackPlan[] = [];
  for (const target of targets) {
    try {
      const planned = planTarget(context, target, pending);
      all.push(planned);
      addPending(pending, target, listOutputNames(planned.compiled));
    } catch (error) {
      const { seed } = resolveSettings(context, target);
      return { rejection: reportRejection(error, target.stackName, target.template), seed };
    }
  }
  const trees = all.flatMap((planned) => listPlannedTree(context, planned, pending));
  assertWithinTaskLimit(trees);
  const models = trees.map(({ compiled }) => compiled.model);
  return { all, pending, hasDifferentValues: hasDifferentValues(models) };
}

/**
 * Collects NoEcho values for unfinished operations, which resume before planning. Validation errors
 * are ignored here because planning reports them.
 */
export function collectNoEchoValues(context: DeployContext, targets: readonly StackTarget[]): void {
  const pending = createPendingOutputs();
  for (const target of targets) {
    const [world, registry, { place, stackName }, options] = toPlanArguments(context, target);
    const existing = findStack(world.engine, place, stackName);
    if (existing !== undefined) {
      rememberNoEcho(context, collectNestedNoEcho(world, registry, existing, options));
    }
    try {
      const { compiled } = checkRequest(...toPlanArguments(context, target), pending);
      addPending(pending, target, listOutputNames(compiled));
      rememberNoEcho(context, compiled.hidden);
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
    }
  }
}

/** @throws UserError if CloudFormation would reject the request */
export function planTarget(
  context: DeployContext,
  target: StackTarget,
  pending?: PendingOutputs,
): StackPlan {
  reportWork('plan');
  const planned = planRootStack(...toPlanArguments(context, target), pending);
  rememberNoEcho(context, planned.compiled.hidden);
  return planned;
}

export function listPlannedTree(
  context: DeployContext,
  planned: StackPlan,
  pending: PendingOutputs,
) {
  const [world, registry, , options] = toPlanArguments(context, planned.target);
  return compileStackTree(world, registry, planned, options, pending);
}

/** Like `listPlannedTree`, once the other stacks of the command have run. */
export function listRequestedTree(context: DeployContext, plan: StackPlan): StackTree {
  if (context.settled?.tx === context.tx) return context.settled.listRequested(plan);
  return listPlannedTree(context, plan, createPendingOutputs());
}

export function listDeployedNested(context: DeployContext, plan: StackPlan): NestedStacks {
  if (context.settled?.tx === context.tx) return context.settled.listNested(plan);
  const [world, registry, , options] = toPlanArguments(context, plan.target);
  const stack = world.engine.stacks[plan.stackId];
  return stack === undefined ? [] : compileDeployedNested(world, registry, stack, options);
}

/** Declares that the operations have ended, so that each nested stack is compiled only once. */
export function markSettled<Context extends DeployContext>(context: Context): Context {
  const listNested = memoize((plan: StackPlan) => listDeployedNested(context, plan));
  const listRequested = memoize((plan: StackPlan) => listRequestedTree(context, plan));
  return { ...context, settled: { tx: context.tx, listNested, listRequested } };
}

export function expandNestedRejections(
  context: DeployContext,
  planned: StackPlan,
  findings: readonly Finding[],
): readonly Finding[] {
  if (!findings.some(({ severity }) => severity === 'error')) return findings;
  const [world, registry, , options] = toPlanArguments(context, planned.target);
  return [planned, ...listDeployedNested(context, planned)].reduce<readonly Finding[]>(
    (expanded, parent) =>
      expanded.flatMap((finding) =>
        finding.stackName === parent.target.stackName
          ? expandNestedRejection(world, registry, parent, options, finding)
          : [finding],
      ),
    findings,
  );
}

/** Fills in the values that the deployed stack retains. */
export function addSavedValues(context: DeployContext, target: StackTarget): StackTarget {
  const { world } = getSession(context, target);
  const { scenario, substitutions } = resolveSettings(context, target);
  const files = { ...target.files, ...(substitutions && { substitutions }) };
  const existing = findStack(world.engine, target.place, target.stackName);
  const linked = applyParameterSources(
    { ...target, files, parameters: replaceFormerOutputs(world, target) },
    context.tx.worlds,
  );
  const onAws = existing && getAwsState(world.settings[existing.stackId]);
  const retained = applyPreviousValues(
    onAws ? omitPreviousDefaults(linked, existing, onAws.version?.parameters) : linked,
    existing,
    scenario,
  );
  // The placeholders of a base are not values that the user deployed.
  const resolved =
    context.request.invent || target.invents || world.base
      ? retained
      : applyPreviousPlaceholders(retained, existing);
  return existing && world.base ? applyBaseOrigins(resolved, existing, world.base) : resolved;
}

export function toPlanArguments(context: DeployContext, target: StackTarget) {
  const { world, registry } = getSession(context, target);
  const withStored = addSavedValues(context, target);
  const invent = context.request.invent || target.invents === true;
  const { capabilities, disableRollback, onFailure, execute } = context.request;
  const rollbackDisabled = disableRollback || onFailure === 'DO_NOTHING' || !execute;
  const { importExistingResources: importsExisting } = context.request;
  const { onChangedValue } = context;
  const known = { invent, capabilities, rollbackDisabled, importsExisting, onChangedValue };
  const existsOnAws =
    target.onAws?.waived ||
    (context.request.assumeExisting ??
      (findSavedSettings(context, target) ?? target.settings)?.existing);
  const options = { ...known, existsOnAws: Boolean(existsOnAws), worlds: context.tx.worlds };
  return [world, registry, withStored, options] as const;
}

function rememberNoEcho({ known }: DeployContext, hidden: NoEchoValues): void {
  known.hidden = { ...known.hidden, ...hidden };
}

/**
 * Merges the command's options with the stored settings (`decisions.md#stack-settings`). The
 * default seed derives from the stack name, so that runs are reproducible.
 */
export function resolveSettings(context: DeployContext, target: StackTarget): StackSettings {
  const { request, scenario } = context;
  const { stackName } = target;
  const { kind } = getSession(context, target).world;
  const deployed = findSavedSettings(context, target);
  const stored = target.settings ?? deployed;
  const formerOutputs = target.formerOutputs ?? stored?.formerOutputs;
  const images = { ...stored?.substitutions?.images, ...target.files.substitutions?.images };
  const substitutions = {
    ...target.files.substitutions,
    ...(Object.keys(images).length > 0 && { images }),
  };
  const isSaved = runsStage(request, 'saved-sources') && !request.ephemeral;
  const isRuntimeOpen =
    isSaved &&
    !isRealTime({ kind }) &&
    request.runtime === 'auto' &&
    scenario === undefined &&
    (stored === undefined || stored.isRuntimeOpen === true);
  const source = isSaved ? toStoredSource(context.tx, request, target) : stored?.source;
  return {
    runtime: kind,
    timing: deployed?.timing ?? request.timing ?? 'local', // Fixed at creation.
    seed: request.seed ?? stored?.seed ?? deriveSeed(stackName),
    scenario: resolveScenarioImages(scenario ?? stored?.scenario ?? null, target),
    assets: target.files.assets,
    ...(target.files.projectTemplates && { projectTemplates: target.files.projectTemplates }),
    ...(target.files.readObject && { readsS3: true }),
    ...(target.files.changed && { changedTemplates: target.files.changed }),
    ...(target.importers && { importers: target.importers }),
    ...(target.builds && { builds: target.builds }),
    ...(target.profiles && { profiles: target.profiles }),
    ...((request.invent || target.invents) && { invents: true }),
    ...(formerOutputs && { formerOutputs }),
    ...(target.assembly && { assembly: target.assembly }),
    ...((target.isAdded ?? (target.isDependency && stored?.isAdded)) && { isAdded: true }),
    ...(source && { source }),
    ...(request.purpose?.kind === 'project-deploy' && { hasProjectSettings: true }),
    ...resolveAwsSettings(request, target, findLiveSettings(context, target), stored),
    ...(isRuntimeOpen && { isRuntimeOpen }),
    ...(Object.keys(substitutions).length > 0 && { substitutions }),
    ...(isRealTime({ kind })
      ? { containers: resolveContainerSettings(context, target, stored?.containers) }
      : {}),
  };
}

export function findSavedSettings(
  { tx }: Pick<DeployContext, 'tx'>,
  { place, stackName }: StackTarget,
): StackSettings | undefined {
  const world = tx.findSession(place, stackName)?.world;
  const existing = world && findStack(world.engine, place, stackName);
  return existing && world?.settings[existing.stackId];
}

/** Undefined if the stack is created, or created again. */
function findLiveSettings(context: DeployContext, target: StackTarget): StackSettings | undefined {
  const { world } = getSession(context, target);
  const existing = findStack(world.engine, target.place, target.stackName);
  return existing && !needsRecreation(existing) ? world.settings[existing.stackId] : undefined;
}

/** Says what AWS has of a stack, and why we believe that. */
function resolveAwsSettings(
  { assumeExisting }: ResolvedDeploy,
  target: StackTarget,
  live: StackSettings | undefined,
  stored: StackSettings | undefined,
): Pick<StackSettings, 'onAws' | 'existing' | 'isCreationAssumed'> {
  const onAws = target.onAws ?? getAwsState(live) ?? live?.onAws;
  if (!(assumeExisting ?? target.existsOnAws ?? stored?.existing)) return onAws ? { onAws } : {};
  const { waived: _, ...state } = onAws ?? {};
  const isCreated = onAws ? onAws.version !== undefined : live !== undefined;
  return {
    ...(onAws && { onAws: state }),
    existing: { ...getAwsState(stored)?.waived, ...stored?.existing },
    isCreationAssumed: !isCreated || isCreationAssumed(stored),
  };
}

function resolveContainerSettings(
  { tx, request, known }: DeployContext,
  {
    builtImages,
    buildSources,
    givenImages = [],
    imageIds,
    invents,
    parameters,
    stackName,
  }: StackTarget,
  stored: ContainerSettings | undefined,
): ContainerSettings {
  const { publish, images, awsEndpoint, builds = {}, registry = stored?.registry } = request;
  const built = builtImages ?? stored?.built;
  const entries = describeLocalInputs(request);
  const overridden = Object.keys(parameters).filter((name) =>
    [name, `${stackName}:${name}`].some((key) => Object.hasOwn(request.parameterOverrides, key)),
  );
  const givenParameters = [...new Set([...(stored?.givenParameters ?? []), ...overridden])].sort();
  // The options decide which test values apply.
  const options = [...givenParameters, ...Object.keys(known.secrets).sort()];
  const entriesDigest =
    entries === '{}' ? undefined : computeDigest('sha256', entries + options.join());
  // A build ends an earlier replacement of the same image.
  const earlier = Object.entries(stored?.images ?? {}).filter(
    ([from]) =>
      !Object.hasOwn(builds, from) &&
      !givenImages.some(({ kind, image }) => kind === 'build' && image === from),
  );
  const replacements = [
    ...givenImages.flatMap(({ container, image, except, local }) =>
      local === undefined ? [] : { container, image, except, local },
    ),
    // A later command can supply the part of a name that was unknown.
    ...(stored?.replacements ?? []).filter(
      ({ container, image }) =>
        !image.slice(image.lastIndexOf('/') + 1).includes(UNKNOWN) &&
        !givenImages.some((one) => one.container === container && one.image === image),
    ),
  ];
  const endpoint = awsEndpoint === undefined ? stored?.awsEndpoint : parseAwsEndpoint(awsEndpoint);
  return {
    ...(endpoint !== undefined && { awsEndpoint: endpoint }),
    publish: publish ?? stored?.publish ?? '127.0.0.1',
    images: { ...Object.fromEntries(earlier), ...images },
    ...(replacements.length > 0 && { replacements }),
    ...(built && { built }),
    ...(givenParameters.length > 0 && { givenParameters }),
    ...omitUndefined({
      buildSources: buildSources ?? stored?.buildSources,
      imageIds: imageIds ?? stored?.imageIds,
      entriesDigest: request.localContainers ? entriesDigest : stored?.entriesDigest,
      entriesSource: request.localContainers ? locateEntries(tx, request) : stored?.entriesSource,
      usesProject: request.usesProject ?? stored?.usesProject,
      scales: request.scale ? { ...stored?.scales, ...request.scale } : stored?.scales,
      inventsSecrets: request.invent || (invents ?? stored?.inventsSecrets),
    }),
    ...(isSuppressed('IMAGE-PLACEHOLDER', request.ignore) && { acceptsPlaceholders: true }),
    ...(registry !== undefined && { registry }),
    ...((request.allowPrivileged ?? stored?.allowsPrivileged) && { allowsPrivileged: true }),
  };
}

/** The number of tasks is no part of a task. */
function describeLocalInputs({ localContainers = {}, localSettings }: ResolvedDeploy): string {
  const entries = Object.entries(localContainers).flatMap(([key, { scale, ...entry }]) =>
    scale !== undefined && Object.keys(entry).length === 0 ? [] : [[key, entry] as const],
  );
  const { secrets = {}, parameters = [], serverImages = {} } = localSettings ?? {};
  const others = [...Object.entries(secrets), ...parameters, ...Object.entries(serverImages)].map(
    (one) => JSON.stringify(one),
  );
  return [JSON.stringify(Object.fromEntries(entries)), ...others].join('');
}

function locateEntries(
  { workspace }: Transaction,
  { target, config, environment }: ResolvedDeploy,
): ContainerSettings['entriesSource'] {
  const locate = (path: string): string => relative(workspace.stateDir, path || '.');
  return {
    target: locate(target),
    ...omitUndefined({ config: config && locate(config), environment }),
  };
}
