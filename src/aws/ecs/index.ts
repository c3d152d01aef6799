/**
 * Amazon ECS for one account and region: clusters, task definitions, services and tasks.
 *
 * `createEcs` returns the interface for resource providers, whose `api` member is the ECS API. Call
 * `stepScheduler` once per iteration of the event loop.
 */

export { ECS_OPERATIONS, type EcsApi, type EcsOperation } from './api.ts';
export { findReplicaSource } from './connections/data-stores.ts';
export {
  type ConfiguredContainer,
  describeConnectionFailures,
  findBlockedServiceConnections,
  findClientConnections,
  findContainerConnections,
  findTaskConnections,
  indexEndpoints,
  isWrittenHost,
  listCalledResources,
  listClientConnections,
  listConfiguredHosts,
  listConnectRoutes,
  listDiscoveryHosts,
  listDiscoveryNames,
  listOwnResources,
  listRecordSets,
  listReferencedNames,
  listTaskNames,
  omitUnattempted,
  type TaskConnection,
  type TaskName,
} from './connections/index.ts';
export { listContainerSettings } from './connections/settings.ts';
export type { EcsContext } from './context.ts';
export { recordAlarmState } from './deployments/alarms.ts';
export { computeTaskBounds } from './deployments/bounds.ts';
export { stopServiceDeployment } from './deployments/deployment-operations.ts';
export { keepOnlyTaskSet, startReplacementTaskSet } from './deployments/replacement-task-sets.ts';
export type { Hang, Rollout, RolloutStatus } from './deployments/rollout.ts';
export {
  getRolloutCounts,
  type RolloutCounts,
  type RolloutTasks,
} from './deployments/rollout-counts.ts';
export { computeDesiredCount } from './deployments/task-set.ts';
export { getTotalBakeMinutes } from './deployments/traffic-shifting.ts';
export { assertDirectRequest } from './direct-requests.ts';
export type { Ecs } from './ecs.ts';
export { createEcs } from './ecs.ts';
export { EcsException, NOT_IDEMPOTENT } from './exception.ts';
export { EXPRESS_CONTAINER, getExpressNames } from './express/names.ts';
export {
  DEFAULT_EXPRESS_PORT,
  resolveHealthCheckPath,
  toExpressDefinition,
  toExpressPath,
  validateExpressRequest,
} from './express/requests.ts';
export { ECS_FAILURES, ecsFailures } from './failures.ts';
export {
  GATEWAY,
  GATEWAY_ASSOCIATION,
  getGatewayAccessType,
  listGatewayAssociations,
} from './gateways/associations.ts';
export { describeIdlePolicy } from './instances/growing-capacity.ts';
export {
  hasTerminationProtection,
  removeInstances,
  setInstanceGroup,
  trackClusterInstances,
  untrackClusterInstances,
} from './instances/instance-groups.ts';
export { assumeNoInstances, registerInstances } from './instances/instances.ts';
export { countNeededInstances, countSpareInstances } from './instances/managed-scaling.ts';
export { getClusterInstances, placeRunningTasks } from './instances/task-placement.ts';
export { canLoadBalancerReach, findBlockedTraffic } from './load-balancing/reachability.ts';
export { getShiftedWeights } from './load-balancing/traffic-weights.ts';
export type { TaskState } from './model/tasks.ts';
export { COMMAND_SUFFIX, LOCAL_STARTER, RUN_SUFFIX } from './model/tasks.ts';
export type {
  AlarmState,
  DeploymentFailureSource,
  EcsState,
  InstanceSpec,
  SchedulerTimer,
  ServiceState,
  Timing,
  TrialPhase,
} from './model.ts';
export { listServicesWithInterfaceIn } from './network-interfaces.ts';
export {
  findNextDeployment,
  replaceOneTask,
  startOneTask,
  validateNextDeployment,
} from './next-task.ts';
export {
  LOCAL_RULES,
  PRESETS,
  type SchedulerRules,
} from './presets.ts';
export {
  findDisputedDefinitionSettings,
  findToleratedDefinitionSettings,
} from './requests/disputed-rules.ts';
export { findForbiddenDefinitionSettings } from './requests/documented-definition-rules.ts';
export { findForbiddenServiceSettings } from './requests/documented-service-rules.ts';
export { parseMemoryMebibytes } from './requests/fargate-sizes.ts';
export { findIncompleteRoutes, validateTrafficRoutes } from './requests/listener-rules.ts';
export type { EcsRequestError } from './requests/request-error.ts';
export { isSpecified, omitUnspecified } from './requests/request-values.ts';
export { type EcsRequestWarning, findServiceWarnings } from './requests/request-warnings.ts';
export { BREAKER_DEFAULTS, getDefaultPercents } from './requests/service-request.ts';
export { validateCreateService, validatePercentHeadroom } from './requests/service-rules.ts';
export { FARGATE_PROVIDERS } from './requests/strategy-items.ts';
export { validateTaskDefinition } from './requests/task-definition-rules.ts';
export { pruneInactive } from './retention.ts';
export { getSchedulerDueMs, observeTasks, stepScheduler } from './scheduler.ts';
export type { HookInvocation, HookResponse, LifecycleHooks } from './scheduler-context.ts';
export { hasRegisteredTasks } from './service-registries.ts';
export { switchToAwsTiming } from './services.ts';
export { createEcsState, getTaskDefinition, markDirty } from './state.ts';
export { isDaemonDefinition, type TaskDefinition } from './task-definition.ts';
export { findTaskDefinition } from './task-definition-operations.ts';
export { parseTaskContents } from './task-definition-registration.ts';
export type { AccountServices, TaskStartFailure } from './task-start/index.ts';
export {
  checkContainerSecrets,
  checkImageRegistries,
  checkServicePreconditions,
  findDisputedFailures,
  findUnfilledSecrets,
  getEgressHint,
  type TaskStartContext,
} from './task-start/index.ts';
export { checkRunRequest } from './tasks/check-run.ts';
export { findCredentialsRole } from './tasks/credentials.ts';
export type { LoadBalancerTarget, TargetHealth, TargetObservation } from './tasks/target-health.ts';
export { getGraceMs, hasHealthCheck } from './tasks/task-health.ts';
export { runLocalTask, UNKNOWN_SUBNET } from './tasks/task-operations.ts';
export { findTaskStartFailure, snapshotTasks } from './tasks/workload-spec.ts';
export {
  type AccountReader,
  describeAllServices,
  describeServiceTasks,
  describeTaskView,
  findTaskViews,
} from './views/cli-views.ts';
export { type LogStream, listLogStreams } from './views/log-streams.ts';
