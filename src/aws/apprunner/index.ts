/**
 * AWS App Runner for one account and region. `APP_RUNNER_OPERATIONS` is the API. Call
 * `stepAppRunner` when `getAppRunnerDueMs` is reached. Instances run in the runtime of ECS tasks, so
 * pass its reports through `takeInstanceObservations` and `takeInstanceProbeResults`.
 */

export { APP_RUNNER_OPERATIONS } from './api.ts';
export { findBlockedConnections, findInstanceConnections } from './connections.ts';
export { type AppRunnerAccount, type AppRunnerContext, createAppRunnerContext } from './context.ts';
export {
  getAppRunnerDueMs,
  getSize,
  stepAppRunner,
  takeInstanceObservations,
  takeInstanceProbeResults,
} from './controller.ts';
export { AppRunnerException } from './exception.ts';
export { apprunnerFailures } from './failures.ts';
export { probeInstance } from './health-checks.ts';
export {
  generateDomainName,
  generateIngressArn,
  generateRevision,
  generateServiceIdentity,
} from './identifiers.ts';
export { describeServiceRouting, findInstanceRole } from './instance-access.ts';
export { findInstanceTasks, type InstanceTask } from './instance-views.ts';
export { applyObservation as applyInstanceObservation } from './instances.ts';
export { listAppRunnerLogStreams } from './log-streams.ts';
export type { AppRunnerService, AppRunnerState } from './model.ts';
export { checkUnused } from './references.ts';
export { findMissingConnector, validateServiceRequest } from './request-rules.ts';
export {
  addService,
  createService,
  deleteService,
  startDeployment,
  updateService,
} from './services.ts';
export { listVariables, readHealthCheck, readImage, toServiceRequest } from './settings.ts';
export {
  checkInstanceStart,
  findInstanceStartFailure,
  requireTrustedRoles,
} from './start-checks.ts';
export { addStackTags } from './tags.ts';
export { getAwsDeployMs } from './timing.ts';
export { differsFromStack, toServiceView } from './views.ts';
export {
  CONTAINER_NAME,
  findInstance,
  snapshotInstances,
  toContainerDefinition,
} from './workload.ts';
