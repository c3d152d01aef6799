// Decides which local build a container runs, once the name of its image is known.

import {
  type BuiltImages,
  type NamedContainer,
  toContainerKey,
} from '../../aws/task-runtime/index.ts';
import { listPhysicalResources, type Stack } from '../../cloudformation/engine/index.ts';
import { findContainerKey, findReplacement } from '../../input/images/index.ts';
import { getStackSettings } from './stacks.ts';
import type { World } from './world.ts';

/** Returns the key in `BuiltImages` for every container that a key of `profiles` selects. */
export function toDockerfileKey(profileKey: string): string {
  return `dockerfile ${profileKey} `;
}

/** Returns the build of the project's Dockerfile for a container that the stack defines. */
export function findProjectImage(
  world: World,
  stack: Stack,
  container: NamedContainer,
): string | undefined {
  const { profiles, containers: { built } = {} } = getStackSettings(world, stack) ?? {};
  if (built === undefined) return undefined;
  const key = findContainerKey(profiles, container.name, container.image);
  // The first is exact, so a rollback runs the build that its revision had.
  return built[toContainerKey(container)] ?? (key && built[toDockerfileKey(key)]);
}

interface TaskContainers {
  readonly taskDefinition?: string;
  readonly containers: readonly NamedContainer[];
}

/** Adds the builds for a task's containers to those of its service's stack. */
export function selectBuiltImages(
  world: World,
  owner: Stack | undefined,
  { taskDefinition, containers }: TaskContainers,
): BuiltImages | undefined {
  const getBuilt = (stack: Stack) => getStackSettings(world, stack)?.containers?.built;
  const stack =
    Object.values(world.engine.stacks).find(
      (one) =>
        getBuilt(one) &&
        listPhysicalResources(one).some(({ physicalId }) => physicalId === taskDefinition),
    ) ?? owner;
  const own = containers.flatMap((container) => {
    const image = stack && findProjectImage(world, stack, container);
    return image ? [[toContainerKey(container), image] as const] : [];
  });
  const shared = owner && getBuilt(owner);
  return own.length === 0 ? shared : { ...shared, ...Object.fromEntries(own) };
}

/** Returns the image that the command gave for a container that the stack defines. */
export function findGivenImage(
  world: World,
  stack: Stack,
  container: NamedContainer,
): string | undefined {
  return findReplacement(getStackSettings(world, stack)?.containers?.replacements ?? [], container);
}

/** Returns the given images of a task's containers, by the keys of `toContainerKey`. */
export function selectGivenImages(
  world: World,
  owner: Stack | undefined,
  { taskDefinition, containers }: TaskContainers,
): BuiltImages {
  const stack =
    Object.values(world.engine.stacks).find(
      (one) =>
        getStackSettings(world, one)?.containers?.replacements &&
        listPhysicalResources(one).some(({ physicalId }) => physicalId === taskDefinition),
    ) ?? owner;
  return Object.fromEntries(
    containers.flatMap((container) => {
      const image = stack && findGivenImage(world, stack, container);
      return image ? [[toContainerKey(container), image]] : [];
    }),
  );
}
