/**
 * Checks a task's dependencies in AWS's startup order: network interface, secrets, registry
 * credentials, image, log driver, volumes (ECS rule 6.17).
 */
export type { AccountServices, TaskStartContext, TaskStartFailure } from './context.ts';
export { checkImageRegistries } from './images.ts';
export { getEgressHint, getTaskInterface } from './network.ts';
export { checkContainerSecrets } from './secrets.ts';
export {
  checkServicePreconditions,
  findDisputedFailures,
  findUnfilledSecrets,
} from './service-preconditions.ts';
export { checkTaskPreconditions } from './task-preconditions.ts';
