import { type LogicalId, toEnvironmentKey } from '../../base/common/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import { findInventedContainerValues, type StackModel } from '../../input/language/index.ts';
import type { KnownImages } from '../simulated/index.ts';
import {
  getImageFacts,
  getStackSettings,
  type ImageFacts,
  listAllStacks,
  toQualifiedStackName,
  type World,
} from '../world/index.ts';

/** Returns a service's image behavior, as observed in containers or set by the scenario. */
export function getKnownImages(world: World, stack: Stack, logicalId?: LogicalId): KnownImages {
  const service = logicalId && getServicePath(world, stack, logicalId);
  const root = world.engine.stacks[stack.rootId ?? stack.stackId] ?? stack;
  const { place, stackName } = root;
  const observed = world.seen?.byStack[toQualifiedStackName(place, stackName)];
  if (observed !== undefined) return { images: observed, service };
  const { scenario, builds, profiles, invents } = getStackSettings(world, stack) ?? {};
  const images =
    scenario?.images ?? toListeningImages(getImageFacts(world, toEnvironmentKey(place)));
  const properties = stack.model.resources[logicalId ?? '']?.properties ?? {};
  const hasProxy = 'ServiceConnectConfiguration' in properties;
  const models = listStackModels(invents ? [world] : [], stack);
  const { invented, inventedPorts } = findInventedContainerValues(
    models,
    stack.stackName,
    logicalId ?? '',
  );
  return {
    images,
    service,
    hasProxy,
    invented: [...(root.model.invented ?? []), ...invented],
    inventedPorts,
    ...(builds && { builds }),
    ...(profiles && { profiles }),
  };
}

/** A stack replaces an earlier one of the same name, and `own` replaces all others. */
export function listStackModels(worlds: readonly World[], own?: Stack): Map<string, StackModel> {
  const stacks = [...listAllStacks(worlds), ...(own ? [own] : [])];
  return new Map(stacks.map(({ stackName, model }) => [stackName, model]));
}

/** Returns the path from the root stack, such as `Web` or `Tenant/Web`. */
export function getServicePath(world: World, { stackId, parentId }: Stack, path: string): string {
  const parent = parentId === undefined ? undefined : world.engine.stacks[parentId];
  const resource = Object.values(parent?.resources ?? {}).find(
    (candidate) => candidate.physicalId === stackId,
  );
  return parent && resource ? getServicePath(world, parent, `${resource.logicalId}/${path}`) : path;
}

/** The addresses are known for containers that refused a load balancer's connection. */
function toListeningImages(facts: ImageFacts): KnownImages['images'] {
  return Object.fromEntries(
    Object.entries(facts).flatMap(([image, { listens }]) =>
      listens ? [[image, { output: [], listens }]] : [],
    ),
  );
}
