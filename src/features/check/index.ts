/** What `explain` uses of `check`. */

export type { CheckableStack } from './single-stack.ts';

/** Loads all stages, which evidence without a project does not need. */
export async function loadSingleStackCheck() {
  return (await import('./single-stack.ts')).openProjectStacks;
}
