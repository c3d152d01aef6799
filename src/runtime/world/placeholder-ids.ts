import { listStackTree, type Stack } from '../../cloudformation/engine/index.ts';
import type { World } from './world.ts';

/**
 * Whether a value is a placeholder that can stand for the resource with an ID. An input of a stack
 * is neither one of its own resources nor another of its inputs.
 */
export function mayStandFor({ engine }: World, value: string, id: string): boolean {
  const hasInvented = ({ model }: Stack, wanted: string) =>
    model.invented?.some((text) => text.split(',').includes(wanted));
  const hasCreated = (root: Stack) =>
    listStackTree(engine, root).some(({ resources }) =>
      Object.values(resources).some(({ physicalId }) => physicalId === id),
    );
  const users = Object.values(engine.stacks).filter((stack) => hasInvented(stack, value));
  return users.length > 0 && !users.some((stack) => hasInvented(stack, id) || hasCreated(stack));
}
