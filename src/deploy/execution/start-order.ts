// Lets a service in containers wait for the services that it needs, and excuses its failures meanwhile.

import {
  type EcsContext,
  findTaskConnections,
  hasHealthCheck,
  listOwnResources,
  markDirty,
  PRESETS,
  type ServiceState,
} from '../../aws/ecs/index.ts';
import { type EnvironmentKey, type LogicalId, STACK_TYPE } from '../../base/common/index.ts';
import { listStackTree, type Stack } from '../../cloudformation/engine/index.ts';
import type { TaskObserver } from '../../runtime/backends/backend.ts';
import type { Controller } from '../../runtime/loop/loop.ts';
import { createEcsContext, findServiceStack, type World } from '../../runtime/world/index.ts';
import { passesChecks } from './early-checks.ts';

/** What one command has seen of the services. */
interface Starts {
  /** Those that have had a healthy task. */
  readonly started: Set<string>;
  /** Those of them whose task AWS would count as healthy too. */
  readonly settled: Set<string>;
  /** By task definition, the resources that its tasks connect to. */
  readonly calls: Map<string, readonly string[]>;
}

const startsOfCommands = new WeakMap<TaskObserver, Starts>();

/** Steps before the scheduler. CloudFormation orders only the services that it deploys, and none after `stop`. */
export function createStartOrder(
  world: World,
  key: EnvironmentKey,
  observer: TaskObserver,
): Controller {
  const starts = startsOfCommands.get(observer) ?? {
    started: new Set(),
    settled: new Set(),
    calls: new Map(),
  };
  startsOfCommands.set(observer, starts);
  const ecs = createEcsContext(world, key);
  const listFailures = ({ arn }: ServiceState) =>
    observer.failures.filter(({ task }) => task.spec.owner === arn);
  return {
    nextDueMs: () => undefined,
    step() {
      const services = Object.values(ecs.state.services).filter(
        ({ status }) => status === 'ACTIVE',
      );
      if (services.length < 2 && !services[0]?.awaitsService) return;
      const tasks = Object.values(ecs.state.tasks);
      for (const task of tasks) {
        if (!task.service || task.phase !== 'counting') continue;
        starts.started.add(task.service);
        const ageMs = world.nowMs - (task.startedAtMs ?? world.nowMs);
        const definition = ecs.state.taskDefinitions[task.taskDefinition];
        const isChecked =
          Object.keys(task.health?.targets ?? {})[0] || (definition && hasHealthCheck(definition));
        // Local timing counts a task without health checks as healthy at once.
        if (isChecked || ageMs >= PRESETS.aws.settleMs) starts.settled.add(task.service);
      }
      const starting = services.filter(
        (one) =>
          !(starts.settled.has(one.arn) || one.isStopped || one.trial === 'held') &&
          one.desiredCount > 0 &&
          listFailures(one).every(({ attemptAtMs }) => attemptAtMs <= (one.excusedUntilMs ?? -1)),
      );
      const listCallees = (caller: ServiceState): readonly ServiceState[] => {
        const needed = [
          ...listCalledResources(ecs, starts, caller),
          ...listEarlierResources(world, caller),
        ];
        const isNeeded = (one: ServiceState): boolean =>
          [one.arn, ...listOwnResources(ecs, one)].some((id) => needed.includes(id));
        return starting.filter((one) => one !== caller && isNeeded(one));
      };
      for (const service of services) {
        const isIdle = !tasks.some((task) => task.service === service.arn);
        const earlier = isIdle && starting[0] ? listEarlierResources(world, service) : [];
        const waits = starting.some(
          ({ arn }) =>
            arn !== service.arn &&
            !starts.started.has(arn) &&
            earlier.includes(arn) &&
            !passesChecks(world, key, arn),
        );
        if (waits !== (service.awaitsService ?? false))
          markDirty(ecs.state, Object.assign(service, { awaitsService: waits }));
        // Services that call each other must not excuse each other forever.
        const isExcuse = (callee: ServiceState): boolean =>
          !listEarlierResources(world, callee).includes(service.arn) &&
          (listFailures(callee).length === 0 || !reaches(callee, service, listCallees));
        if (starting[0] && listCallees(service).some(isExcuse))
          service.excusedUntilMs = world.nowMs;
      }
    },
  };
}

function listCalledResources(
  ecs: EcsContext,
  { calls }: Starts,
  { arn, deployments }: ServiceState,
): readonly string[] {
  const definition = deployments[0]?.revision.taskDefinition ?? '';
  const task = Object.values(ecs.state.tasks).find((one) => one.service === arn);
  const found = task
    ? findTaskConnections(ecs, task.id).map(({ endpoint }) => endpoint.resource.id)
    : [];
  // A service is without tasks between its attempts.
  if (task) calls.set(definition, found);
  return calls.get(definition) ?? [];
}

function reaches(
  from: ServiceState,
  to: ServiceState,
  listCallees: (caller: ServiceState) => readonly ServiceState[],
): boolean {
  const reached = new Set(listCallees(from));
  for (const one of reached) for (const next of listCallees(one)) reached.add(next);
  return reached.has(to);
}

/** Lists the physical IDs of what CloudFormation creates before a service, also in nested and parent stacks. */
function listEarlierResources(world: World, { arn }: ServiceState): readonly string[] {
  const { stacks } = world.engine;
  const listBefore = (stack: Stack | undefined, physicalId: string): readonly string[] => {
    const own = Object.values(stack?.resources ?? {}).find((one) => one.physicalId === physicalId);
    if (stack === undefined || own === undefined) return [];
    const ids = new Set<LogicalId>(stack.model.resources[own.logicalId]?.dependsOn);
    for (const id of ids)
      for (const next of stack.model.resources[id]?.dependsOn ?? []) ids.add(next);
    const resources = [...ids].flatMap((id) => stack.resources[id] ?? []);
    const nested = resources
      .flatMap(
        (one) => (one.type === STACK_TYPE && stacks[one.physicalId as Stack['stackId']]) || [],
      )
      .flatMap((one) => listStackTree(world.engine, one))
      .flatMap((one) => Object.values(one.resources));
    return [
      ...[...resources, ...nested].flatMap((one) => one.physicalId ?? []),
      ...listBefore(stack.parentId && stacks[stack.parentId], stack.stackId),
    ];
  };
  return listBefore(findServiceStack(world, arn), arn);
}
