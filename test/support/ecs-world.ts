import assert from 'node:assert/strict';
import {
  createEcs,
  type Ecs,
  type EcsApi,
  type EcsContext,
  EcsException,
  findTaskStartFailure,
  getSchedulerDueMs,
  type HookInvocation,
  type HookResponse,
  PRESETS,
  type SchedulerRules,
  stepScheduler,
  type TargetHealth,
  type Timing,
} from '../../src/aws/ecs/index.ts';
import type { DeploymentState, ServiceState, TaskState } from '../../src/aws/ecs/model.ts';
import {
  type LoadBalancingContext,
  recheckIdleTargets,
  stepLoadBalancing,
} from '../../src/aws/elbv2/index.ts';
import { putResource } from '../../src/aws/resources/index.ts';
import type { TaskObservation, TaskRuntime } from '../../src/aws/task-runtime/index.ts';
import {
  addMs,
  assertDefined,
  type EpochMs,
  getNextWakeMs,
  type JsonObject,
  type ServiceArn,
  SIMULATION_START_MS,
  type StackId,
  type TaskId,
} from '../../src/base/common/index.ts';
import { ensureEnvironment } from '../../src/deploy/workspace/environments.ts';
import type { ImageBehavior } from '../../src/input/scenario/index.ts';
import {
  createSimulatedProbe,
  createSimulatedRuntime,
  type SimulatedRuntimeContext,
  stepSimulatedRuntime,
} from '../../src/runtime/simulated/index.ts';
import {
  createEcsContext,
  createTargetHealth,
  createWorld,
  type World,
} from '../../src/runtime/world/index.ts';
import { ENV_KEY } from './world.ts';

/** Behavior overrides by image reference. */
export type Images = { readonly [reference: string]: Partial<ImageBehavior> };

const STACK = 'stack' as StackId; // its scenario applies to every service

/** Creates a world with ECS but no stacks. */
export function createEcsWorld(images: Images = {}): World {
  const world = createWorld();
  ensureEnvironment(world, ENV_KEY);
  setImageBehavior(world, images);
  return world;
}

/** Applies to containers that start from now on. */
export function setImageBehavior(world: World, images: Images): void {
  const behaviors = Object.entries(images).map(([name, image]) => [name, { output: [], ...image }]);
  const scenario = {
    parameters: {},
    images: Object.fromEntries(behaviors),
    world: {},
    notFollowed: [],
  };
  world.settings[STACK] = { runtime: 'simulation', timing: 'local', seed: 1, scenario };
}

export function getEcs(world: World): Ecs {
  return createEcs(getEcsContext(world));
}

export function getEcsApi(world: World): EcsApi {
  return getEcs(world).api;
}

/** Returns `<code>: <message>` if the call is rejected, otherwise `ok`. */
export function catchEcsError(call: () => unknown): string {
  try {
    call();
    return 'ok';
  } catch (error) {
    if (error instanceof EcsException) return `${error.code}: ${error.message}`;
    throw error;
  }
}

export function getEcsContext(world: World, timing?: Timing): EcsContext {
  return createEcsContext(world, ENV_KEY, timing);
}

/** For scheduler steps without a load balancer. */
export const NO_TARGETS: TargetHealth = {
  register: () => undefined,
  deregister: () => undefined,
  deregistrationDelayMs: () => 0,
  observations: () => [],
};

const ELB = 'AWS::ElasticLoadBalancingV2';

/** Adds an IP target group without a listener. */
export function putTargetGroup(world: World, arn: string, properties: JsonObject = {}): void {
  const { balancing, other } = getTestAccount(world);
  const group = { TargetGroupArn: arn, TargetType: 'ip', ...properties };
  putResource(other, `${ELB}::TargetGroup`, arn, group);
  recheckIdleTargets(balancing, world.nowMs);
}

/** Adds an IP target group behind a listener. */
export function putAttachedTargetGroup(world: World, arn: string, properties: JsonObject): void {
  putTargetGroup(world, arn, properties);
  putListener(world, arn);
}

export function putListener(world: World, targetGroup: string): void {
  const { balancing, other } = getTestAccount(world);
  const DefaultActions = [{ Type: 'forward', TargetGroupArn: targetGroup }];
  const listener = { LoadBalancerArn: 'arn:balancer', DefaultActions };
  putResource(other, `${ELB}::Listener`, `arn:listener/${targetGroup}`, listener);
  recheckIdleTargets(balancing, world.nowMs);
}

/** Load balancers can reach tasks by default. */
const reachability = new WeakMap<World, LoadBalancingContext['reaches']>();

export function setReachability(world: World, reaches: LoadBalancingContext['reaches']): void {
  reachability.set(world, reaches);
}

export function getTestAccount(world: World) {
  return assertDefined(world.accounts[ENV_KEY], 'the world has its account');
}

export type HookResponder = (invocation: HookInvocation) => Partial<HookResponse>;

const hookResponders = new WeakMap<World, HookResponder>();

/** By default, Lambda hooks succeed and PAUSE hooks never continue. */
export function setHookResponder(world: World, answer: HookResponder): void {
  hookResponders.set(world, answer);
}

export function getEcsState(world: World) {
  return getTestAccount(world).ecs;
}

/** Receives scheduler activity as it happens. */
export interface SchedulerWatcher {
  /** Called after a task is placed and counted. */
  started?(task: TaskState): void;
  /** Called after a task is asked to stop and is no longer counted. */
  stopped?(task: TaskState): void;
  /** Called before the scheduler processes an observation. */
  observed?(observation: TaskObservation, task: TaskState | undefined): void;
  /** Called after each round. */
  round?(): void;
}

/** Runs everything that is due within `ms`, including at the last instant. */
export function advanceTime(
  world: World,
  ms: number,
  watch: SchedulerWatcher = {},
  rules?: SchedulerRules,
): void {
  const until = addMs(world.nowMs, ms);
  for (let rounds = 0; ;) {
    const due = stepRound(world, watch, rules);
    rounds = due === world.nowMs ? rounds + 1 : 0;
    assert(rounds < 1_000, 'simulated time advances');
    if (due === undefined || due > until) break;
    world.nowMs = due;
  }
  world.nowMs = until;
}

/** Steps the runtime, then the services. Returns when the next round is due. */
function stepRound(
  world: World,
  watch: SchedulerWatcher,
  rules: SchedulerRules | undefined,
): EpochMs | undefined {
  const state = getEcsState(world);
  const scenario = world.settings[STACK]?.scenario ?? undefined;
  const runtimeState = assertDefined(world.simulated[ENV_KEY], 'the world has its runtime');
  const context: SimulatedRuntimeContext = {
    state: runtimeState,
    nowMs: world.nowMs,
    findScenario: () => scenario,
    isObserved: false,
    findStartFailure: (task) => findTaskStartFailure(getEcsContext(world), task),
  };
  stepSimulatedRuntime(context);
  const runtime = watchRuntime(createSimulatedRuntime(context), state.tasks, watch);
  const { balancing, other: store } = getTestAccount(world);
  const balancers: LoadBalancingContext = {
    state: balancing,
    store,
    nowMs: world.nowMs,
    probe: createSimulatedProbe(context),
    reaches: reachability.get(world) ?? (() => true),
  };
  stepLoadBalancing(balancers);
  const targets = createTargetHealth(balancers);
  const getRules = (service: ServiceState) => rules ?? PRESETS[service.timing];
  const hooks = {
    invoke: (invocation: HookInvocation): HookResponse => ({
      outcome: invocation.targetType === 'PAUSE' ? 'never' : 'success',
      afterMs: 0,
      ...hookResponders.get(world)?.(invocation),
    }),
  };
  stepScheduler({ ...getEcsContext(world), runtime, targets, hooks, getRules });
  watch.round?.();
  const dues = [
    getNextWakeMs(runtimeState, world.nowMs),
    getNextWakeMs(balancing, world.nowMs),
    getSchedulerDueMs(state, world.nowMs),
  ].filter((due) => due !== undefined);
  return dues.length === 0 ? undefined : (Math.min(...dues) as EpochMs);
}

function watchRuntime(
  runtime: TaskRuntime,
  tasks: { readonly [id: TaskId]: TaskState },
  watch: SchedulerWatcher,
): TaskRuntime {
  const getTask = (id: TaskId) => assertDefined(tasks[id], 'the task is known');
  return {
    isOutcomeRepeatable: (kind) => runtime.isOutcomeRepeatable(kind),
    start(spec) {
      runtime.start(spec);
      watch.started?.(getTask(spec.task));
    },
    stop(id) {
      runtime.stop(id);
      watch.stopped?.(getTask(id));
    },
    isStillUp: (id) => runtime.isStillUp(id),
    observations() {
      const seen = runtime.observations();
      for (const observation of seen) {
        if (observation.type !== 'assumed') watch.observed?.(observation, tasks[observation.task]);
      }
      return seen;
    },
  };
}

/** Registers a Fargate task definition with one container. */
export function register(world: World, image: string, overrides: JsonObject = {}): string {
  const request = {
    family: 'web',
    requiresCompatibilities: ['FARGATE'],
    networkMode: 'awsvpc',
    cpu: '256',
    memory: '512',
    containerDefinitions: [{ name: 'app', image }],
    ...overrides,
  };
  return getEcs(world).registerTaskDefinition(request).arn;
}

const NETWORK = { awsvpcConfiguration: { subnets: ['subnet-0aa1'] } };

/** Creates the Fargate service `web` with the latest revision of family `web`. */
export function createWeb(world: World, overrides: JsonObject = {}): ServiceArn {
  return getEcs(world).createService({ ...webRequest(), ...overrides }).service;
}

export function webRequest(): JsonObject {
  return {
    serviceName: 'web',
    taskDefinition: 'web',
    launchType: 'FARGATE',
    desiredCount: 1,
    networkConfiguration: NETWORK,
  };
}

export function percents(maximumPercent: number, minimumHealthyPercent: number): JsonObject {
  return { maximumPercent, minimumHealthyPercent };
}

export function breaker(rollback: boolean): JsonObject {
  return { deploymentCircuitBreaker: { enable: true, rollback } };
}

export function update(world: World, service: ServiceArn, request: JsonObject = {}): void {
  getEcs(world).updateService({ service, ...request });
}

/** Exposes internal state that the API does not return. */
export function getServiceState(world: World, service: ServiceArn): ServiceState {
  return assertDefined(getEcsState(world).services[service], 'the service was created');
}

export function getPrimary(world: World, service: ServiceArn): DeploymentState {
  const { deployments } = getServiceState(world, service);
  return assertDefined(deployments[0], 'the service has a deployment');
}

/** Lists service events as `<seconds> <text>`, oldest first, without task and deployment IDs. */
export function listEventTexts(world: World, service: ServiceArn): readonly string[] {
  return getServiceState(world, service).events.map(({ createdAtMs, message }) => {
    const text = message.replace(/\(task [0-9a-f]{32}\)/g, '(task)').replace(/\d{19}/g, '#');
    return `${(createdAtMs - SIMULATION_START_MS) / 1000} ${text}`;
  });
}

/** Lists the tasks that have not stopped, oldest first. */
export function listServiceTasks(world: World, service: ServiceArn): readonly TaskState[] {
  return Object.values(getEcsState(world).tasks).filter((task) => task.service === service);
}
