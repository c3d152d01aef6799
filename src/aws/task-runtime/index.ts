/** The interface between schedulers and runtimes, and the container rules that all runtimes share. */

export {
  type BuiltImages,
  findBuiltImage,
  getKeyImage,
  type NamedContainer,
  toContainerKey,
} from './built-images.ts';
export type {
  ContainerDefinition,
  ContainerDependency,
  ContainerSettings,
  EnvironmentVariable,
  HealthCheck,
  LinuxParameters,
  NetworkMode,
  Platform,
  PortMapping,
  TaskVolume,
} from './container-definition.ts';
export {
  type FailedDependency,
  findWaitingDependents,
  formatDependencyError,
  iterateUnblocked,
} from './dependencies.ts';
export {
  formatPortInUseError,
  OUT_OF_MEMORY,
  SIGKILL_EXIT_CODE,
  SIGTERM_EXIT_CODE,
  shouldRestart,
} from './exits.ts';
export { computeTaskHealth, type HealthStatus } from './health.ts';
export { drainQueue, type ObservationState, reportAssumption } from './observations.ts';
export { groupByStopOrder, STOP_TIMEOUT_SECONDS } from './stop-waves.ts';
export type {
  FailureSigns,
  Interruption,
  LocalProblem,
  TaskObservation,
  TaskRuntime,
  TaskStopCause,
  WorkloadGroup,
} from './task-runtime.ts';
export { getRestedAgeMs, getWatchedAgeMs, MAX_CPU_WAIT_MS } from './watch-time.ts';
export type {
  StartRetryTimes,
  TaskSnapshot,
  TaskTimes,
  WorkloadOwner,
  WorkloadSpec,
} from './workload-spec.ts';
