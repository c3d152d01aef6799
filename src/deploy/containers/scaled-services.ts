// Gives tasks to the services whose templates ask for none, as people do by hand after a deployment.

import { createEcs, getTaskDefinition } from '../../aws/ecs/index.ts';
import {
  type ContainerEntries,
  listContainerKeys,
  toEnvironmentKey,
} from '../../base/common/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import { findStack } from '../../cloudformation/engine/index.ts';
import { isRealTime } from '../../runtime/backends/backends.ts';
import type { SensitiveValues } from '../../runtime/backends/sensitive-values.ts';
import { createEcsContext, getContainerSettings, type World } from '../../runtime/world/index.ts';
import {
  findActiveService,
  listStackServices,
  nameService,
  type StackService,
} from '../outcomes/stack-services.ts';
import type { DeployContext } from '../planning/plan-stacks.ts';
import type { StackTarget } from '../targets/targets.ts';

export function asksForNoTasks({ stack, logicalId }: StackService): boolean {
  return String(stack.resources[logicalId]?.properties['DesiredCount']) === '0';
}

/** Lists the names by which `--scale` and the configuration can select a service, the most specific last. */
function listScaleNames(world: World, service: StackService): readonly string[] {
  const { stack, logicalId } = service;
  const { stackName } = world.engine.stacks[stack.rootId ?? stack.stackId] ?? stack;
  const [deployment] = findActiveService(world, service)?.deployments ?? [];
  const { state } = createEcsContext(world, toEnvironmentKey(stack.place));
  const containers = deployment
    ? getTaskDefinition(state, deployment.revision.taskDefinition).containerDefinitions
    : [];
  return [
    ...containers.flatMap(({ name }) =>
      listContainerKeys({ stackName, service: logicalId, container: name }),
    ),
    ...[logicalId, nameService(service)].flatMap((name) => [name, `${stackName}/${name}`]),
  ];
}

/** The option outranks the configuration. */
export function findWantedScale(
  world: World,
  service: StackService,
  entries: ContainerEntries | undefined,
  scales = getContainerSettings(world, service.stack).scales,
): number | undefined {
  if (!asksForNoTasks(service)) return undefined;
  const names = listScaleNames(world, service);
  const given = Object.entries(scales ?? {}).findLast(([name]) => names.includes(name))?.[1];
  return given || names.flatMap((name) => entries?.[name]?.scale ?? []).at(-1);
}

/** Returns undefined if the service has the count that the user wants. Scaling on AWS is left alone. */
export function findScaling(
  world: World,
  service: StackService,
  known: SensitiveValues | undefined,
): { readonly from: number; readonly to: number } | undefined {
  const from = findActiveService(world, service)?.desiredCount;
  if (from === undefined || !asksForNoTasks(service)) return undefined;
  const { scaledServices = [] } = world.docker[toEnvironmentKey(service.stack.place)] ?? {};
  // A command that reads no configuration does not know its entries.
  const fallback = known?.containers ? 0 : from;
  const to = findWantedScale(world, service, known?.containers) ?? fallback;
  return to !== from && (from === 0 || scaledServices.includes(service.arn))
    ? { from, to }
    : undefined;
}

/** Applies the counts, except those of the services that get their first tasks in a forced deployment. */
export function scaleServices(
  world: World,
  root: Stack,
  known: SensitiveValues | undefined,
  forced: readonly StackService[],
): void {
  const env = toEnvironmentKey(root.place);
  const state = world.docker[env];
  for (const service of state ? listStackServices(world, root) : []) {
    const { arn } = service;
    const { from, to } = findScaling(world, service, known) ?? {};
    if (state === undefined || to === undefined) continue;
    const others = (state.scaledServices ?? []).filter((one) => one !== arn);
    state.scaledServices = to === 0 ? others : [...others, arn];
    if (from !== 0 || forced.every((one) => one.arn !== arn))
      createEcs(createEcsContext(world, env)).scaleService(arn, to);
  }
}

/** Names the services whose tasks would not run on AWS. */
export function listScaleAssumptions(world: World, root: Stack): readonly string[] {
  const { scaledServices = [] } = world.docker[toEnvironmentKey(root.place)] ?? {};
  return listStackServices(world, root)
    .filter((one) => asksForNoTasks(one) && scaledServices.includes(one.arn))
    .map(
      ({ logicalId }) =>
        `On AWS, somebody scales ${logicalId} up after each deployment that sets its DesiredCount to 0`,
    );
}

/** Says which names of `--scale` select no service that it applies to. */
export function noteUnusedScales(
  { tx, request }: DeployContext,
  targets: readonly StackTarget[],
): void {
  const worlds = tx.worlds.filter(isRealTime);
  const services = worlds.flatMap((world) =>
    targets
      .flatMap(({ place, stackName }) => findStack(world.engine, place, stackName) ?? [])
      .flatMap((root) => listStackServices(world, root))
      .map((service) => (asksForNoTasks(service) ? listScaleNames(world, service) : [])),
  );
  for (const name of services.length > 0 ? Object.keys(request.scale ?? {}) : [])
    if (!services.flat().includes(name))
      request.note?.(
        `note: --scale ${name} has no effect because no service of that name has a DesiredCount of 0`,
      );
}
