/** The events of a stack operation, and the record that stores them. */

export type {
  AppRunnerEvent,
  AppRunnerHealthCheck,
  AppRunnerInstanceView,
  AppRunnerOperation,
  AppRunnerOperationType,
  AppRunnerServiceStatus,
  AppRunnerServiceView,
  InstanceFailure,
} from './apprunner.ts';
export { type AssumptionKind, createAssumptionEvent, toAssumptionTopic } from './assumptions.ts';
export type {
  BlockedConnection,
  ConnectionProblem,
  EndpointKind,
  HostNames,
  MissingRule,
  ResourceReference,
  UnknownHost,
} from './connections.ts';
export type {
  AppRunnerEndedEvent,
  AssumptionTopic,
  ChangedResource,
  InstanceCapacity,
  InstancesStartedEvent,
  LifecycleStageEvent,
  LocalProblemEvent,
  MissingGrant,
  PreconditionFailure,
  PropertyReference,
  RecordedEvent,
  ResourceEvent,
  ServiceEndedEvent,
  ServiceEvent,
  StackEvent,
  TaskOccupancy,
  TaskStoppedEvent,
  ValidationError,
} from './event.ts';
export {
  hasFailedChecks,
  isFailedTask,
  listFailedContainers,
  omitEarlierSoundTasks,
  omitEarlierTasks,
} from './failed-containers.ts';
export {
  type ByFailureKind,
  type FailureKind,
  isFailureKind,
  NAME_CONFLICT,
  selectByKind,
} from './failures.ts';
export { type FixedWait, listFixedWaits, noteFixedWait } from './fixed-waits.ts';
export { isGatewayGroup, toGatewayGroup } from './gateway-group.ts';
export {
  describeHandlerEffect,
  type HandlerEffect,
  type HandlerEffectsEvent,
  type ParameterChange,
  type StackUpdateEffect,
} from './handler-effects.ts';
export type { ProtocolMismatch } from './protocol-mismatch.ts';
export type { EventRecord } from './record.ts';
export {
  append,
  createRecord,
  findEssentialExit,
  findFailedPhysicalId,
  isLocalProblem,
  listServiceEvents,
  maskNumbers,
  stripTaskIds,
  wasCreatedInOperation,
} from './record.ts';
export {
  countStatusEvents,
  listEventsOfType,
  listOwnPositions,
  listRecordedEvents,
  listServiceEntries,
  mergeRecordedEvents,
  selectEvents,
} from './record-index.ts';
export { HOST_VALIDATION_LOG, isHostRejection, type RejectedHost } from './rejected-host.ts';
export type { ServiceEventKind } from './service-events.ts';
export { getEventRank, getEventShape, SERVICE_EVENTS } from './service-events.ts';
export {
  NO_CONTAINER_INSTANCES,
  PLACEMENT_SHORTFALLS,
  readUnhealthyTarget,
  SERVICE_EVENT_FAILURES,
  UNHEALTHY_CLASSIC_INSTANCE,
  UNHEALTHY_TARGET,
} from './service-failures.ts';
export type {
  ContainerDefinitionSummary,
  ContainerView,
  DeploymentView,
  LateStart,
  NetworkBinding,
  ServiceView,
  StopCode,
  TaskDefinitionSummary,
  TaskStatus,
  TaskView,
  UnconfirmedHealth,
} from './service-view.ts';
export { getEndTimeMs, getUptimeMs, UNKNOWN_NAME } from './service-view.ts';
export {
  parseDaemonRejection,
  parseDependencyError,
  parseMissingArchitecture,
  parseMissingProgram,
  parseMissingSecretKey,
  parsePortConflict,
  RUNTIME_ERRORS,
} from './start-errors.ts';
export type {
  DetailedStatus,
  FailureCause,
  ResourceStatus,
  StackStatus,
} from './statuses.ts';
export { expandValidationErrors } from './validation.ts';
