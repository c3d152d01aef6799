/** What `deploy` and `diff` use of the stages that read a project. */

export { quoteSources } from './explain/causes/quote-sources.ts';
export { toDeployRequest } from './load/deploy-request.ts';
export { type LoadedProject, loadProject } from './load/load-project.ts';
export { listHiddenValues } from './load/sourced-secrets.ts';
export { applyImages } from './open/apply-images.ts';
export { attachImages, findStackImages, listProjectImages } from './open/group-images.ts';
export { openTemplates, resolveProjectPath, toProjectValues } from './open/open-project.ts';
export { addPipelineDefinitions } from './open/pipeline-definitions.ts';
export type { CheckableStack } from './single-stack.ts';

/** Loads all stages, which `deploy` and `diff` do not need. */
export async function loadSingleStackCheck() {
  return (await import('./single-stack.ts')).openProjectStacks;
}
export { toLocalProject } from './open/local-project.ts';
