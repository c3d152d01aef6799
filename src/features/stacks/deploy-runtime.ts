import { UserError } from '../../base/common/index.ts';
import { findStack } from '../../cloudformation/engine/index.ts';
import { listContainerPlans } from '../../deploy/containers/container-plan.ts';
import {
  chooseRuntime,
  fallBack,
  type RuntimeChoice,
} from '../../deploy/planning/choose-runtime.ts';
import type { StackPlan } from '../../deploy/planning/plan-deploy.ts';
import { findImportRuntime } from '../../deploy/planning/plan-import.ts';
import {
  type DeployContext,
  type DeployPlan,
  findSavedSettings,
  listPlannedTree,
  resolveSettings,
} from '../../deploy/planning/plan-stacks.ts';
import { runsStage } from '../../deploy/requests/purpose.ts';
import type { StackTarget } from '../../deploy/targets/targets.ts';
import { getRegistry, type Transaction } from '../../deploy/workspace/transaction.ts';
import { isImageToken, isInventedImage, listInventedValues } from '../../input/language/index.ts';
import type { ClusterLocation } from '../../output/result/index.ts';
import {
  isRealTime,
  requireBackend,
  selectContainerRuntime,
} from '../../runtime/backends/backends.ts';
import { formatCluster, listKubernetesOptions } from '../../runtime/backends/cluster-options.ts';
import { getContainerSettings, type RuntimeKind } from '../../runtime/world/index.ts';

/** A stack keeps its runtime, unless it moves from the simulation to Docker (`decisions.md#stack-settings`). */
export function validateRuntime(
  { tx, request }: DeployContext,
  { place, stackName }: StackTarget,
): void {
  const current = tx.findSession(place, stackName)?.world.kind;
  const { scenario, runtime } = request;
  const requested = runtime === 'auto' && scenario !== undefined ? 'simulation' : runtime;
  if (current === undefined || requested === 'auto' || requested === current) return;
  throw new UserError(
    'NotAvailable',
    `Stack ${stackName} was created with the ${current} runtime`,
    {
      hint:
        current === 'simulation' && requested === 'docker'
          ? 'To move the stack to Docker, deploy it without --rm and --no-execute.'
          : `A stack cannot change its runtime. Run "overcast-cfn delete ${stackName}" first, or use a different --stack-name.`,
    },
  );
}

/** Unless a runtime is specified, a new stack uses the one that holds the resources it imports. */
export function inferRuntimeFromImports(
  { tx, request }: DeployContext,
  targets: readonly StackTarget[],
): RuntimeKind | undefined {
  const isChosen = request.scenario !== undefined || request.runtime !== 'auto';
  const isNew = targets.every(({ place, stackName }) => !tx.findSession(place, stackName));
  const kind =
    isChosen || !isNew ? undefined : findImportRuntime(tx.worlds, getRegistry(), targets);
  if (kind !== 'kubernetes') return kind;
  throw new UserError('NotAvailable', 'The resources to import are in the kubernetes runtime', {
    hint: 'Add --runtime kubernetes. A cluster is never chosen automatically.',
  });
}

/** Whether all saved targets are simulated without the user's wish, and can move to Docker. */
async function mayLeaveSimulation(
  context: DeployContext,
  targets: readonly StackTarget[],
): Promise<boolean> {
  const { tx, request } = context;
  const saved = targets.filter((one) => findSavedSettings(context, one)?.runtime === 'simulation');
  const isOpen = saved.every((one) => resolveSettings(context, one).isRuntimeOpen);
  if (saved.length === 0 || !isOpen || request.remove || !request.execute) return false;
  const { findMoveObstacle } = await import('./docker/needed-stacks.ts');
  const { world } = tx.session('simulation');
  return saved.every(({ place, stackName }) => {
    const stack = findStack(world.engine, place, stackName);
    return stack && findMoveObstacle(tx.worlds, world, stack) === undefined;
  });
}

/** Existing stacks keep their runtime, unless it was a fallback. All others share one choice. */
export async function selectRuntime(
  context: DeployContext,
  targets: readonly StackTarget[],
  { all: planned, pending }: DeployPlan,
  importRuntime: RuntimeKind | undefined,
): Promise<RuntimeChoice> {
  const { tx, request } = context;
  if (importRuntime !== undefined)
    return { kind: importRuntime, why: 'it has the resources to import' };
  const kinds = targets.map(({ place, stackName }) => tx.findSession(place, stackName)?.world.kind);
  const mayLeave = await mayLeaveSimulation(context, targets);
  const fresh = planned.filter(
    (_, index) => kinds[index] === undefined || (mayLeave && kinds[index] === 'simulation'),
  );
  const [kind] = kinds;
  if (fresh.length > 0 || kind === undefined) {
    // Docker could run a local image that ECS cannot pull.
    const profiles = targets.flatMap((target) => Object.entries(target.profiles ?? {}));
    const [missing] = profiles.find(([, { exists }]) => exists === false) ?? [];
    if (missing !== undefined && request.runtime === 'auto') {
      return fallBack(`image ${missing} is not in its registry`);
    }
    const [denied] = profiles.find(([, { deniesAnonymous }]) => deniesAnonymous) ?? [];
    if (denied !== undefined && request.runtime === 'auto') {
      return fallBack(`image ${denied} cannot be pulled without credentials`);
    }
    const models = () =>
      fresh
        .flatMap((plan) => listPlannedTree(context, plan, pending))
        .map(({ compiled }) => compiled.model);
    const isOpen = request.scenario === undefined && request.runtime === 'auto';
    const sources = isOpen ? listContainerPlans(context, { all: fresh, pending }) : [];
    const invented = sources.find(
      ({ given, builds, image = '', inputs }) =>
        !given && builds.length === 0 && isInventedImage(image, inputs),
    );
    if (invented !== undefined)
      return fallBack(`the image of ${invented.logicalId} is a placeholder`);
    const images = Object.fromEntries(
      sources.flatMap(({ image, given }) => (image && given ? [[image, given]] : [])),
    );
    const buildable = sources.flatMap(({ image, builds }) => (builds.length > 0 && image) || []);
    const choice = await chooseRuntime({ ...request, images }, models, tx.workspace.backends, [
      ...new Set(buildable),
    ]);
    return mayLeave ? { ...choice, movesStacks: true } : choice;
  }
  const all = targets.length === 1 ? `stack ${targets[0]?.stackName} was` : 'the stacks were';
  const why =
    request.scenario === undefined || kind !== 'simulation'
      ? `${all} created with it`
      : 'a scenario was specified';
  return { kind, why };
}

/** Assigns the runtime's world to a cluster, if the runtime has one. The next save stores it. */
export async function placeWorld(
  { tx, request }: DeployContext,
  kind: RuntimeKind | undefined,
): Promise<ClusterLocation | undefined> {
  const locate = kind && requireBackend(tx.workspace.backends, kind).server?.locate;
  if (kind === undefined || locate === undefined) return undefined;
  const { world } = tx.session(kind);
  world.cluster = await locate(world, request);
  return world.cluster;
}

function noteIgnoredTiming(context: DeployContext, target: StackTarget): void {
  const { timing: requested, note } = context.request;
  const { timing } = resolveSettings(context, target);
  if (requested === undefined || requested === timing) return;
  const { stackName } = target;
  note?.(
    `note: --timing ${requested} has no effect because stack ${stackName} was created with --timing ${timing}`,
  );
}

function noteIgnoredOptions({ request }: DeployContext, kind: RuntimeKind): void {
  const images = Object.keys(request.images).filter((image) => !isImageToken(image));
  const builds = Object.keys(request.builds ?? {});
  if (kind !== 'kubernetes') {
    for (const option of listKubernetesOptions(request))
      request.note?.(`note: ${option} has no effect without --runtime kubernetes`);
  }
  if (isRealTime({ kind })) return;
  if (builds.length > 0) request.note?.('note: --build only reads the Dockerfile in simulation');
  if (images.length > 0) request.note?.('note: --image has no effect without --runtime docker');
  const { follow, secretsFile, publish } = request;
  const input = {
    '--follow': follow,
    '--start-watch': request.startWatchMs !== undefined,
    '--secrets-file': secretsFile !== undefined,
    '--scale': request.scale !== undefined,
    '--publish': publish !== undefined,
    '--aws-endpoint': request.awsEndpoint !== undefined,
  };
  for (const [option, isGiven] of Object.entries(input)) {
    if (isGiven) request.note?.(`note: ${option} has no effect in simulation`);
  }
}

/** Whether an earlier `--invent` still applies to the secrets of a stack's containers. */
export function hadPlaceholders(
  tx: Transaction,
  { place, stackName }: Pick<StackTarget, 'place' | 'stackName'>,
): boolean {
  const world = tx.findSession(place, stackName)?.world;
  const stack = world && findStack(world.engine, place, stackName);
  if (world === undefined || stack === undefined) return false;
  return (
    getContainerSettings(world, stack).inventsSecrets ?? listInventedValues(stack.model).length > 0
  );
}

/**
 * Names the runtime, and the options that it ignores.
 *
 * @returns the runtime for containers, and the plans of the stacks that use it
 * @throws UserError if that runtime would refuse their tasks
 */
export async function confirmRuntime(
  context: DeployContext,
  { all, pending }: DeployPlan,
  choice: RuntimeChoice,
  report: (choice: RuntimeChoice) => void,
): Promise<DeployPlan & { readonly kind: RuntimeKind }> {
  const { tx, request } = context;
  const getKind = ({ target: { place, stackName } }: StackPlan): RuntimeKind =>
    tx.findSession(place, stackName)?.world.kind ?? choice.kind;
  const kind = selectContainerRuntime(all.map(getKind));
  const cluster = await placeWorld(context, kind);
  report(choice);
  if (cluster !== undefined) request.note?.(`cluster: ${formatCluster(cluster)}`);
  if (runsStage(request, 'ignored-options'))
    noteIgnoredOptions(context, cluster ? 'kubernetes' : choice.kind);
  for (const { target } of all) noteIgnoredTiming(context, target);
  const own = all.filter((plan) => getKind(plan) === kind);
  for (const plan of own)
    await requireBackend(tx.workspace.backends, getKind(plan)).server?.validateTasks?.(
      listPlannedTree(context, plan, pending).map(({ compiled }) => compiled),
      request.allowPrivileged ??
        resolveSettings(context, plan.target).containers?.allowsPrivileged === true,
    );
  return { all: own, pending, kind: kind ?? choice.kind };
}
