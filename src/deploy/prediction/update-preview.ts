import { getRolloutCounts, type RolloutCounts, type RolloutTasks } from '../../aws/ecs/index.ts';
import {
  assertDefined,
  type EpochMs,
  EXTENDED_TIMEOUT_MS,
  isEcsServiceType,
  jsonEquals,
  type LogicalId,
  type ServiceArn,
  type StackId,
  toEnvironmentKey,
  toIsoDuration,
} from '../../base/common/index.ts';
import { expandValidationErrors, type ResourceEvent } from '../../base/events/index.ts';
import type { Finding } from '../../base/findings/index.ts';
import { isDefiniteChange, type ResourceChange } from '../../cloudformation/change-sets/index.ts';
import {
  findStack,
  listStackTree,
  type Stack,
  updateStack,
} from '../../cloudformation/engine/index.ts';
import type { Registry } from '../../cloudformation/schemas/index.ts';
import { hasPendingToken } from '../../input/language/index.ts';
import type { Scenario } from '../../input/scenario/index.ts';
import type { RolloutPlan } from '../../output/result/index.ts';
import { isRealTime } from '../../runtime/backends/backends.ts';
import { shareObjects } from '../../runtime/loop/objects.ts';
import { beginOperation, forkWorld, type World } from '../../runtime/world/index.ts';
import { findStackProblems } from '../checks/next-tasks/running-services.ts';
import { type CostWatch, watchUpdateCost } from '../checks/update-cost/watch.ts';
import { type ControllerConfig, createEngineContext } from '../execution/controllers.ts';
import { createForkContext, runWorld } from '../execution/run-world.ts';
import { tryTasks } from '../execution/try-tasks.ts';
import { type StackPlan, toUpdateRequest } from '../planning/plan-deploy.ts';
import { resolveScenarioImages } from '../targets/scenario-images.ts';
import { toStoredScenario } from '../workspace/stored-scenario.ts';
import { createUnsavedSession } from '../workspace/transaction.ts';

/** A preview reports a likely hang immediately instead of waiting for the timeout. */
const STABILIZING: ControllerConfig['stabilizing'] = {
  limitMs: EXTENDED_TIMEOUT_MS,
  isSet: false,
  giveUpOn: 'likely',
  pollIntervalSeconds: 5,
};

export interface PreviewFailure {
  readonly stackName: string;
  /** Null if no single resource fails. */
  readonly logicalId: LogicalId | null;
  /** Starts with the resource, if there is one. */
  readonly reason: string;
  /** Whether a rollout plan also gives the reason. */
  readonly isInRolloutPlan: boolean;
}

export interface UpdatePreview {
  readonly failure?: PreviewFailure;
  /** For services that are updated in place. */
  readonly rolloutPlans: readonly RolloutPlan[];
  /** Problems that affect future tasks or cause an outage later. */
  readonly warnings: readonly Finding[];
  /** Data loss and downtime. */
  readonly costs: readonly Finding[];
  /** The nested stacks at any depth, as the update leaves them. */
  readonly nested: readonly Pick<Stack, 'stackName' | 'model'>[];
}

/** Simulates an update in a forked world. `scenario` overrides the stored one. */
export async function previewUpdate(
  world: World,
  registry: Registry,
  planned: StackPlan,
  scenario: Scenario | undefined,
): Promise<UpdatePreview> {
  if (planned.step !== 'update') return { rolloutPlans: [], warnings: [], costs: [], nested: [] };
  const services = planned.changeSet.filter(isServiceInPlace);
  const certain = services.filter(isDefiniteChange).map(({ LogicalResourceId: id }) => id);
  const forked = isRealTime(world)
    ? (await import('./to-simulation.ts')).toSimulatedWorld(world, world, [])
    : forkWorld(world);
  shareObjects(world, forked);
  const { stackName, place } = planned.target;
  const stack = assertDefined(
    findStack(forked.engine, place, stackName),
    'the stack to update exists',
  );
  const { compiled } = planned;
  const request = toUpdateRequest(planned, {});
  const cost = watchUpdateCost({ world: forked, registry }, stack, request, compiled);
  const summarize = () => ({
    warnings: [],
    costs: cost.listFindings(),
    nested: listStackTree(forked.engine, stack).slice(1),
  });
  if (compiled.preflightFailure !== undefined) return { ...summarize(), rolloutPlans: [] };
  const own = certain.map((logicalId) => watchRollout(forked, stack, logicalId));
  // Only running the update shows whether these services change.
  const others = [
    ...services
      .filter((change) => !isDefiniteChange(change))
      .map(({ LogicalResourceId: id }) => watchRollout(forked, stack, id)),
    ...listNestedServices(forked, stack).map((entry) => watchRollout(forked, ...entry)),
  ];
  await simulateUpdate(forked, stack, { registry, planned, scenario, cost }, () => {
    if (stack.operation?.phase !== 'updating') return;
    for (const { sample } of [...own, ...others]) sample();
  });
  const summary = summarize();
  // How the real containers of the new version behave is unknown.
  if (isRealTime(world)) return { ...summary, rolloutPlans: certain.map(createUnknownPlan) };
  const reached = others.filter(({ isUpdated }) => isUpdated());
  const rolloutPlans = [...own, ...reached].map(({ toPlan }) => toPlan());
  // The outcome is unknown while it depends on outputs of a stack that is not deployed yet.
  const hasPendingValues = hasPendingToken(JSON.stringify(compiled.model.resources));
  if (hasPendingValues) return { ...summary, rolloutPlans };
  if (stack.status !== 'UPDATE_COMPLETE') {
    const failure = findFirstFailure(forked, stack, rolloutPlans);
    return { ...summary, rolloutPlans, ...(failure !== undefined && { failure }) };
  }
  const warnings = await findStackProblems(forked, stack, { tryTasks, before: world });
  return { ...summary, rolloutPlans, warnings };
}

function findFirstFailure(
  { record }: World,
  { stackId }: Stack,
  plans: readonly RolloutPlan[],
): PreviewFailure | undefined {
  for (const event of record.entries.flatMap(expandValidationErrors)) {
    if (!('cause' in event) || event.cause === undefined) continue;
    const { cause, stackName } = event;
    if (event.type === 'stack')
      return { stackName, logicalId: null, reason: cause.reason, isInRolloutPlan: false };
    const { logicalId } = event;
    const isOwn = event.stackId === stackId;
    const isInRolloutPlan = plans.some((plan) => plan.logicalId.split('/').at(-1) === logicalId);
    const reason = `${isOwn ? '' : `${stackName}/`}${logicalId}: ${cause.reason}`;
    return { stackName, logicalId, reason, isInRolloutPlan };
  }
  return undefined;
}

function isServiceInPlace({ ResourceType: type, Action, Replacement }: ResourceChange): boolean {
  return isEcsServiceType(type) && Action === 'Modify' && Replacement !== 'True';
}

/** Change sets omit nested services. Each comes with its path from the root, such as `Api/`. */
function listNestedServices(
  forked: World,
  stack: Stack,
  path = '',
): readonly (readonly [Stack, LogicalId, string])[] {
  return Object.values(stack.resources).flatMap(({ logicalId, physicalId }) => {
    const nested = forked.engine.stacks[physicalId as StackId];
    if (nested?.deletedAtMs !== null) return [];
    const prefix = `${path}${logicalId}/`;
    const services = Object.values(nested.resources)
      .filter((resource) => isEcsServiceType(resource.type) && resource.physicalId !== null)
      .map((resource) => [nested, resource.logicalId, prefix] as const);
    return [...services, ...listNestedServices(forked, nested, prefix)];
  });
}

const NO_TASKS: RolloutTasks = { running: 0, counting: 0, stopping: 0 };

function createUnknownPlan(logicalId: LogicalId): RolloutPlan {
  const because = 'its tasks run in containers, which a preview does not start or stop';
  return { logicalId, bounds: null, steps: [], ends: 'unknown', because };
}

interface PreviewInput {
  readonly registry: Registry;
  readonly planned: StackPlan;
  readonly cost: CostWatch;
  readonly scenario: Scenario | undefined;
}

async function simulateUpdate(
  forked: World,
  stack: Stack,
  { registry, planned, scenario, cost }: PreviewInput,
  sample: () => void,
): Promise<void> {
  const { model } = planned.compiled;
  const settings = assertDefined(forked.settings[stack.stackId], 'a deployed stack has settings');
  const { builds = {}, profiles = {} } = planned.target;
  const described = scenario === undefined ? settings.scenario : toStoredScenario(scenario, model);
  forked.settings[stack.stackId] = {
    ...settings,
    builds,
    profiles,
    scenario: resolveScenarioImages(described, planned.target),
  };
  const config = { registry, stabilizing: STABILIZING };
  beginOperation(forked, stack.place, stack.stackName, settings.seed);
  // A failed stack can only be updated with rollback disabled (CloudFormation rule L6).
  const disableRollback = stack.status.endsWith('_FAILED');
  updateStack(
    createEngineContext(forked, config),
    stack,
    toUpdateRequest(planned, { disableRollback }),
  );
  const isOver = () => {
    cost.observe();
    return stack.operation === null || stack.operation.phase === 'restoring';
  };
  await runWorld(createUnsavedSession(forked), createForkContext(config), isOver, sample);
}

interface Sample {
  readonly atMs: EpochMs;
  readonly old: RolloutTasks;
  readonly new: RolloutTasks;
}

/** Samples a service's task counts whenever they change. */
function watchRollout(forked: World, stack: Stack, logicalId: LogicalId, path = '') {
  const service = stack.resources[logicalId]?.physicalId as ServiceArn;
  const account = assertDefined(
    forked.accounts[toEnvironmentKey(stack.place)],
    'the environment has account state',
  );
  // A nested stack can delete the service before the parent's update ends.
  const counts = () => getRolloutCounts(account.ecs, service);
  const before = new Set(Object.keys(counts()?.deployments ?? {}));
  const samples: Sample[] = [];
  const sample = () => {
    const { deployments = {} } = counts() ?? {};
    const now = {
      old: sumTasks(deployments, (id) => before.has(id)),
      new: sumTasks(deployments, (id) => !before.has(id)),
    };
    const last = samples.at(-1);
    if (last !== undefined && hasSameCounts(last.old, now.old) && hasSameCounts(last.new, now.new))
      return;
    samples.push({ atMs: forked.nowMs, ...now });
  };
  sample();
  const listEvents = () =>
    forked.record.entries.filter(
      (event): event is ResourceEvent =>
        event.type === 'stack-resource' &&
        event.stackId === stack.stackId &&
        event.logicalId === logicalId,
    );
  /** True for in-place updates only. A replacement has a new physical ID. */
  const isUpdated = () => {
    const events = listEvents().filter(({ status }) => status.startsWith('UPDATE_'));
    return events.length > 0 && events.every(({ physicalId }) => physicalId === service);
  };
  const toPlan = (): RolloutPlan => {
    const events = listEvents();
    const startMs = events[0]?.atMs ?? forked.nowMs;
    const steps = samples.map(({ atMs, ...tasks }) => ({
      after: toIsoDuration(Math.max(0, atMs - startMs)),
      ...tasks,
    }));
    const { bounds = null } = counts() ?? {};
    return {
      logicalId: `${path}${logicalId}` as LogicalId,
      bounds,
      steps,
      ...describeRolloutEnd(events),
    };
  };
  return { sample, isUpdated, toPlan };
}

function hasSameCounts(a: RolloutTasks, b: RolloutTasks): boolean {
  return jsonEquals({ ...a }, { ...b });
}

function sumTasks(
  deployments: RolloutCounts['deployments'],
  matches: (id: string) => boolean,
): RolloutTasks {
  return Object.entries(deployments)
    .filter(([id]) => matches(id))
    .reduce(
      (sum, [, { running, counting, stopping }]) => ({
        running: sum.running + running,
        counting: sum.counting + counting,
        stopping: sum.stopping + stopping,
      }),
      NO_TASKS,
    );
}

function describeRolloutEnd(
  events: readonly ResourceEvent[],
): Pick<RolloutPlan, 'ends' | 'because'> {
  if (events.some(({ status }) => status === 'UPDATE_COMPLETE')) {
    return { ends: 'completed', because: null };
  }
  const cause = events.find(({ status }) => status === 'UPDATE_FAILED')?.cause;
  if (cause === undefined) return { ends: 'unknown', because: 'another resource fails first' };
  const { hang, reason } = cause;
  if (hang?.certainty === 'proven') return { ends: 'holding', because: hang.because };
  return { ends: 'unknown', because: hang?.because ?? reason };
}
