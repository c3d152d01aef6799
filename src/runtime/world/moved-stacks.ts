// A simulated stack that moves to Docker is first set aside, so that a move that does not finish loses nothing.

import { findStack, listStackTree, type Stack } from '../../cloudformation/engine/index.ts';
import type { MovedStack, World } from './world.ts';

/** Hides a stack from every command. Its resources and settings remain. */
export function setStackAside(world: World, stack: Stack): void {
  const tree = listStackTree(world.engine, stack);
  for (const { stackId } of tree) delete world.engine.stacks[stackId];
  world.movedStacks = [...(world.movedStacks ?? []), { stack, nested: tree.slice(1) }];
}

export function bringStackBack(world: World, moved: MovedStack): void {
  for (const stack of [moved.stack, ...moved.nested]) world.engine.stacks[stack.stackId] = stack;
  world.movedStacks = (world.movedStacks ?? []).filter((one) => one !== moved);
  if (world.movedStacks.length === 0) delete world.movedStacks;
}

/** The worlds are saved one after the other. Until a move is complete, the stack in Docker counts if there is one. */
export function resolveMoves(worlds: readonly World[]): void {
  const [simulated, docker] = ['simulation', 'docker'].map((kind) =>
    worlds.find((one) => one.kind === kind),
  );
  if (simulated === undefined) return;
  const isInDocker = ({ place, stackName }: Stack): boolean =>
    docker !== undefined && findStack(docker.engine, place, stackName) !== undefined;
  for (const moved of simulated.movedStacks ?? [])
    if (!moved.isReplaced && !isInDocker(moved.stack)) bringStackBack(simulated, moved);
  if (docker !== undefined)
    for (const stack of listRootStacks(simulated).filter(isInDocker))
      setStackAside(simulated, stack);
}

/** Omits deleted stacks. */
export function listRootStacks({ engine }: World): readonly Stack[] {
  return Object.values(engine.stacks).filter(
    ({ parentId, deletedAtMs }) => parentId === undefined && deletedAtMs === null,
  );
}
