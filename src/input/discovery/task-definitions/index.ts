export { listTaskDefinitionUses } from './find-uses.ts';
export type { TaskDefinitionUse } from './model.ts';
export { readTaskDefinition } from './read-definition.ts';
