import {
  createAppRunnerContext,
  findInstance,
  findInstanceConnections,
  findInstanceStartFailure,
} from '../../../aws/apprunner/index.ts';
import {
  canLoadBalancerReach,
  type EcsState,
  findTaskConnections,
  findTaskStartFailure,
} from '../../../aws/ecs/index.ts';
import {
  assertDefined,
  type EnvironmentKey,
  getNextWakeMs,
  type ServiceArn,
  type TaskDefinitionArn,
  type TaskId,
} from '../../../base/common/index.ts';
import { listPhysicalResources } from '../../../cloudformation/engine/index.ts';
import { createDeployedReader } from '../../loop/deployed-variables.ts';
import { isImageUnpushed } from '../../loop/empty-repositories.ts';
import { getKnownImages } from '../../loop/known-images.ts';
import { isDue } from '../../loop/loop.ts';
import { findLockError } from '../../loop/task-locks.ts';
import {
  createSimulatedProbe,
  createSimulatedRuntime,
  type KnownImages,
  type SimulatedRuntimeContext,
  stepSimulatedRuntime,
} from '../../simulated/index.ts';
import {
  bindToWorld,
  createEcsContext,
  createLoadBalancerContext,
  findServiceStack,
  getAccount,
  type World,
} from '../../world/index.ts';
import type { RuntimeConnection } from '../backend.ts';

export const simulatedConnection: RuntimeConnection = {
  lost: undefined,
  controllers: [],
  attach(world, key) {
    const context = createSimulationContext(world, key);
    const ecs = createEcsContext(world, key);
    const nextDueMs = () => getNextWakeMs(context.state, world.nowMs);
    return {
      runtime: createSimulatedRuntime(context),
      balancing: createLoadBalancerContext(world, key, {
        probe: createSimulatedProbe(context),
        reaches: (loadBalancers, check) => canLoadBalancerReach(ecs, loadBalancers, check),
      }),
      controller: {
        step() {
          if (isDue(nextDueMs(), world)) stepSimulatedRuntime(context);
        },
        nextDueMs,
      },
    };
  },
  hasQueuedWork: () => false,
  isBusy: () => false,
  close: async () => undefined,
};

export function createSimulationContext(
  world: World,
  key: EnvironmentKey,
): SimulatedRuntimeContext {
  const scenarios = new Map<string, KnownImages>();
  const state = assertDefined(world.simulated[key], 'the environment has runtime state');
  const ecs = createEcsContext(world, key);
  const account = getAccount(world, key);
  return bindToWorld(world, {
    state,
    findScenario(service: ServiceArn | null, definition?: TaskDefinitionArn) {
      const observed = definition && world.seen?.byDefinition[definition];
      if (observed !== undefined) return { images: observed };
      const owner = service ?? definition;
      if (owner === undefined) return undefined;
      const known = scenarios.get(owner) ?? findOwnerImages(world, ecs.state, owner);
      scenarios.set(owner, known);
      return isFailureOfSuccessor(world, known, definition) ? { images: {} } : known;
    },
    awaitsStarts: world.started !== undefined && world.started.services === undefined,
    isObserved: world.seen !== undefined,
    getVariableReader: (definition: TaskDefinitionArn) => createDeployedReader(world, definition),
    findStartFailure: (task: TaskId) =>
      findInstance(account.apprunner, task)
        ? findInstanceStartFailure(createAppRunnerContext(account, ecs), task)
        : findTaskStartFailure(ecs, task),
    findLockError: (task: TaskId, container: string) => findLockError(ecs.state, task, container),
    isImageUnpushed: (service: ServiceArn, image: string) =>
      isImageUnpushed(world, ecs, service, image),
    listConnections: (task: TaskId) =>
      findInstanceConnections(account.apprunner, ecs, task) ?? findTaskConnections(ecs, task),
  });
}

/** The tasks of a base keep working, although the change's version of their image fails. */
function isFailureOfSuccessor({ started }: World, known: KnownImages, definition = ''): boolean {
  if (!started?.earlier.includes(definition)) return false;
  return Object.values(started.services ?? {}).some(
    (one) => one.images === known.images && !one.isHealthy,
  );
}

/** @param owner - A service, or the task definition of a task without one */
function findOwnerImages(world: World, { services }: EcsState, owner: string): KnownImages {
  const service = services[owner as ServiceArn];
  const stack = findServiceStack(world, owner as ServiceArn);
  if (stack !== undefined) {
    const resource = listPhysicalResources(stack).find(({ physicalId }) => physicalId === owner);
    return getKnownImages(world, stack, resource?.logicalId);
  }
  const hasProxy = service?.request['serviceConnectConfiguration'] !== undefined;
  return { images: world.stacklessImages ?? {}, hasProxy };
}
