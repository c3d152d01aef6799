import { getSchedulerDueMs, PRESETS, stepScheduler, type Timing } from '../../aws/ecs/index.ts';
import { stepLoadBalancing } from '../../aws/elbv2/index.ts';
import type { UniquenessScope } from '../../aws/resources/index.ts';
import {
  asString,
  type EnvironmentKey,
  getAtPath,
  getNextWakeMs,
  type LogicalId,
  seedRandom,
  toEnvironmentKey,
} from '../../base/common/index.ts';
import type { ValidationError } from '../../base/events/index.ts';
import {
  type EngineContext,
  getEngineDueMs,
  interrupt,
  releaseEarlyStarts,
  type Stack,
  stepEngine,
} from '../../cloudformation/engine/index.ts';
import {
  createProviders,
  hasResource,
  type StabilizationOptions,
  wrapHandlers,
} from '../../cloudformation/resources/providers.ts';
import type { Registry, ResourceProvider } from '../../cloudformation/schemas/index.ts';
import type { DynamicReference, NoEchoValues } from '../../input/language/index.ts';
import type { RuntimeConnection, TaskHost } from '../../runtime/backends/backend.ts';
import { simulatedConnection } from '../../runtime/backends/simulation/connection.ts';
import { type Controller, isDue } from '../../runtime/loop/loop.ts';
import {
  bindToWorld,
  createEcsContext,
  createTargetHealth,
  findAssumedResources,
  getAccount,
  getStackSettings,
  isContinued,
  listResourceStores,
  type World,
  waiveFault,
} from '../../runtime/world/index.ts';
import { createModeledFunctions } from '../handlers/modeled-functions.ts';
import { stopOneOffTasks } from '../handlers/one-off-tasks.ts';
import { describeImporters } from '../planning/stack-guards.ts';
import { hasContents } from '../seeding/contents.ts';
import { resolveStackReference } from '../seeding/dynamic-references.ts';
import { createScenarioFunctions } from '../seeding/functions.ts';
import { getImageParameters } from '../seeding/launch-facts.ts';
import { createLifecycleHooks } from '../seeding/lifecycle-hooks.ts';
import { createLocalFunctions, type FunctionRunner } from '../seeding/run-functions.ts';
import { createScenarioSignals } from '../seeding/signals.ts';
import { assumeNoImporters, createDeployedIdLookup } from '../targets/deployed-resources.ts';
import type { Session } from '../workspace/transaction.ts';
import { createAppRunnerController, divertInstanceReports } from './apprunner-controller.ts';
import { passesChecks } from './early-checks.ts';
import { hasFailedLocally } from './local-failure.ts';
import { createNestedStackRunner } from './nested-stacks.ts';
import { createOtherStacks } from './other-stacks.ts';
import { createStartOrder } from './start-order.ts';

export interface ControllerConfig {
  readonly registry: Registry;
  readonly stabilizing: Omit<StabilizationOptions, 'reportsServiceReason'>;

  /** Set with `--run-functions`. */
  readonly functions?: FunctionRunner;
  /** Receives the NoEcho values of nested stacks, which are never persisted. */
  readonly learn?: (hidden: NoEchoValues) => void;
  /** Returns the sessions of the other runtimes, whose stacks a handler can update. */
  readonly listSiblings?: (world: World) => readonly Session[];
}

/** Creates controllers for the world's current environments, in the order in which they step. */
export function createControllers(
  world: World,
  config: ControllerConfig,
  connection: RuntimeConnection = simulatedConnection,
): readonly Controller[] {
  const hosts = (Object.keys(world.accounts) as EnvironmentKey[]).map((key) => ({
    key,
    ...divertInstanceReports(world, key, connection.attach(world, key)),
  }));
  return [
    ...hosts.map(({ controller }) => controller),
    ...hosts.map(({ balancing }) => ({
      step: () => stepLoadBalancing(balancing),
      nextDueMs: () => getNextWakeMs(balancing.state, world.nowMs),
    })),
    ...hosts.flatMap(({ key }) =>
      connection.tasks ? createStartOrder(world, key, connection.tasks) : [],
    ),
    ...hosts.map((host) => createSchedulerController(world, host.key, host)),
    ...hosts.map((host) => createAppRunnerController(world, host.key, host)),
    createEngineController(world, createEngineContext(world, config)),
    ...connection.controllers,
  ];
}

function createSchedulerController(
  world: World,
  key: EnvironmentKey,
  { runtime, controller, balancing }: TaskHost,
): Controller {
  const ecs = createEcsContext(world, key);
  const nextDueMs = () => getSchedulerDueMs(ecs.state, world.nowMs);
  const hasWork = () =>
    [nextDueMs(), controller.nextDueMs(), getNextWakeMs(balancing.state, world.nowMs)].some(
      (atMs) => isDue(atMs, world),
    );
  const schedulerContext = bindToWorld(world, {
    state: ecs.state,
    env: ecs.env,
    account: ecs.account,
    timing: ecs.timing,
    runtime,
    targets: createTargetHealth(balancing),
    hooks: createLifecycleHooks(world),
    getRules: ({ timing }: { readonly timing: Timing }) => PRESETS[timing],
  });
  return {
    step() {
      // Most rounds of a long wait do not concern this environment.
      if (hasWork()) stepScheduler(schedulerContext);
    },
    nextDueMs,
  };
}

function createEngineController(world: World, context: EngineContext): Controller {
  const nextDueMs = () => getEngineDueMs(world.engine, world.nowMs);
  return {
    step(events) {
      if (events.some(({ type }) => type === 'signal')) interrupt(world.engine);
      releaseEarlyStarts(context);
      if (!isDue(nextDueMs(), world)) return;
      if (world.kind === 'docker') stopOneOffTasks(world);
      stepEngine(context);
    },
    nextDueMs,
  };
}

/** Caches providers by stack and resource type. */
export function createEngineContext(world: World, config: ControllerConfig): EngineContext {
  const { registry, stabilizing, functions: run, learn = () => undefined } = config;
  const cache = new Map<Stack, Map<string, ResourceProvider>>();
  const factories = new WeakMap<object, ReturnType<typeof createProviders>>();
  const context = bindToWorld(world, {
    state: world.engine,
    registry,
    getProvider(stack: Stack, typeName: string): ResourceProvider {
      const providers = cache.get(stack) ?? new Map<string, ResourceProvider>();
      cache.set(stack, providers);
      const provider = providers.get(typeName) ?? createProvider(stack, typeName);
      providers.set(typeName, provider);
      return provider;
    },
    hasResource: (stack: Stack, type: string, identifier: string) =>
      hasResource(getAccount(world, toEnvironmentKey(stack.place)), type, identifier),
    hasFailedLocally: (stack: Stack) => hasFailedLocally(world, stack),
    ...(world.kind !== 'simulation' && {
      passesChecks: (stack: Stack, logicalId: string) =>
        passesChecks(
          world,
          toEnvironmentKey(stack.place),
          stack.resources[logicalId]?.physicalId ?? '',
        ),
    }),
    isAbsentOnAws: (stack: Stack) => findAssumedResources(world, stack)?.isAbsentOnAws === true,
    findOutsideExporter: (stack: Stack, name: string) =>
      asString(
        getAtPath(getAccount(world, toEnvironmentKey(stack.place)).taken, ['exports', name]),
      ),
    formatImporters: (stack: Stack, name: string) => {
      assumeNoImporters(world, stack, name);
      return describeImporters([world], stack, name);
    },
    resolveReference: (stack: Stack, reference: DynamicReference) =>
      resolveStackReference(world, stack, reference),
    waiveError: (stack: Stack, { name, path, reason }: ValidationError) =>
      isContinued(world, stack) ||
      (world.base !== undefined &&
        name === 'PROPERTY_VALIDATION' &&
        waiveFault(world.base, `${stack.stackId} ${path} ${reason}`, true)),
  });
  return context;

  /** The providers of an operation share one context. */
  function createProvider(stack: Stack, typeName: string): ResourceProvider {
    const owner = stack.operation ?? stack;
    const create = factories.get(owner) ?? createFactory(stack);
    factories.set(owner, create);
    return world.nameSeed === undefined
      ? create(typeName)
      : seedByResource(world, create(typeName));
  }

  function createFactory(stack: Stack) {
    const key = toEnvironmentKey(stack.place);
    const account = getAccount(world, key);
    const { scenario, timing = 'local' } = getStackSettings(world, stack) ?? {};
    const createTimes = scenario?.world['create_times'];
    const ecs = createEcsContext(world, key, timing);
    const { reportsServiceReason } = PRESETS[timing];
    // See `decisions.md#resource-durations`. A rehearsal has the `home` of its containers, and must
    // create resources in the same order to generate the same IDs.
    const takesTime = world.home === null;
    const waiting = { ...stabilizing, reportsServiceReason };
    const unmodeled = run
      ? createLocalFunctions(world, stack, run)
      : createScenarioFunctions(world, stack);
    const otherStacks = createOtherStacks(world, stack.place, {
      siblings: config.listSiblings?.(world) ?? [],
      createEngine: (home) => createEngineContext(home, { registry, stabilizing, learn }),
      learn,
    });
    const functions = createModeledFunctions(world, stack, otherStacks, unmodeled);
    const shared = { account, ecs, registry, stabilizing: waiting, takesTime, createTimes };
    const signals = createScenarioSignals(world, stack);
    const isFull = (logicalId: LogicalId) => hasContents(world, stack, logicalId);
    const stacks = createNestedStackRunner(world, context, stack, learn);
    const storesWithin = (reach: UniquenessScope) => listResourceStores(world, stack.place, reach);
    const parameters = () => getImageParameters(world, stack);
    const others = {
      functions,
      signals,
      isFull,
      stacks,
      storesWithin,
      base: findAssumedResources(world, stack),
    };
    return createProviders({
      ...shared,
      ...others,
      hasFailedLocally: () => hasFailedLocally(world, stack),
      imageParameters: parameters,
      findDeployedId: createDeployedIdLookup(world, stack),
      continues: isContinued(world, stack),
    });
  }
}

/** What is generated for a resource then does not depend on the other resources of its template. */
function seedByResource(world: World, provider: ResourceProvider): ResourceProvider {
  return wrapHandlers(provider, ['create'], ({ stackId, logicalId }, next) => {
    const shared = [...world.random];
    Object.assign(world.random, seedRandom(`${stackId} ${logicalId}`));
    try {
      return next();
    } finally {
      Object.assign(world.random, shared);
    }
  });
}
