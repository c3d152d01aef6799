/**
 * What the Docker and Kubernetes runtimes share. The runtime updates plain state and requests
 * effects. The driver performs them with an engine and feeds the results back as events.
 */

export { LOCAL_BUILD_ERROR } from '../../base/messages/index.ts';
export { digestSetting, findRejectedAddress, nameAddressSettings } from './address-settings.ts';
export {
  AUTHORITY_HASH_NAME,
  AUTHORITY_PATH,
  type Authority,
  type Certificate,
  issueCertificate,
  loadAuthority,
  loadPublicAuthority,
  PUBLIC_HASH_NAME,
  PUBLIC_TRUST_PATH,
  TRUST_PATH,
  TRUST_VOLUME,
} from './backing/certificates.ts';
export { type BackingCoordinator, createBackingCoordinator } from './backing/coordinator.ts';
export type { HaproxySpec } from './backing/haproxy.ts';
export {
  createHaproxyRunner,
  HAPROXY_DIRECTORY,
  HAPROXY_IMAGE,
  type HaproxyRunner,
} from './backing/haproxy.ts';
export {
  type BackingContainer,
  type BackingContainerSpec,
  BackingError,
  type BackingHost,
  type ClusterBacking,
  type CommandOptions,
  type CommandResult,
  type ContainerFile,
  type HostEntry,
  METADATA_KEY,
  type NeededObjects,
  type TaskInterface,
  toBackingKey,
  type VolumeAccess,
  type VolumeDirectory,
} from './backing/host.ts';
export { extendJavaTrustStore } from './backing/java-trust-store.ts';
export { BUNDLE_HINT, findMissingExtension } from './backing/server-limits.ts';
export {
  type BackingService,
  type CheckOutcome,
  type CheckRequest,
  mergeTaskAdditions,
  type RequiredDependency,
  resolveDependencies,
  type TaskAdditions,
  type TaskBacking,
} from './backing/service.ts';
export type { ContainerFailure } from './blame.ts';
export {
  listNamedStandIns,
  listUsedStandIns,
  selectBlamedStandIns,
} from './blame.ts';
export type {
  ByteSink,
  ConfiguredTask,
  ContainerStepContext,
  DriverContext,
  OutputLine,
  TaskConfigurer,
  TrackedTask,
} from './context.ts';
export {
  type CpuReading,
  computeLostMs,
  FAIR_SHARE,
  findCpuShortage,
} from './cpu-wait.ts';
export {
  endsWithUnreachableHost,
  missesWithheld,
  namesEmptyVariable,
  omitCodeFault,
  showsProgramFault,
} from './crash-evidence.ts';
export { type ContainerDriver, createContainerDriver } from './driver.ts';
export { MIGRATION_HINT } from './empty-databases.ts';
export type { ContainerEngine, ContainerProbes, TargetAccess } from './engine.ts';
export {
  completeHostPort,
  describePortInUse,
  findSharedHostProblem,
  type HostPort,
  hasPortConflict,
  isHeldByTask,
  parsePortConflict,
} from './host-ports.ts';
export {
  createBackingLabels,
  createTaskLabels,
  isPauseName,
  LABEL,
  type Labels,
  type StateIdentity,
  toBackingName,
  toContainerName,
  toPauseName,
} from './labels.ts';
export { findLocalCause } from './local-causes.ts';
export type { ProbeFailure } from './probes/state.ts';
export { classifyPullError, NO_SUCH_PLATFORM, UNREACHABLE_REGISTRY } from './pull-errors.ts';
export { sanitizeLocation } from './redirect-target.ts';
export { createContainerProbe, createContainerRuntime, stepContainerRuntime } from './runtime.ts';
export {
  chooseServer,
  formatServerValue,
  isAddressVariable,
  readServerVariable,
  readTestServer,
  type ServerVariable,
} from './server-variables.ts';
export { listStandIns, toStandIns } from './stand-ins.ts';
export type { Crash, LocalContainer, LocalSite, MissingValue, VersionProof } from './state.ts';
export {
  type AddressSetting,
  type ApplicationCall,
  type ContainerExit,
  type ContainerHealth,
  type ContainerRuntimeState,
  type ContainerStackOptions,
  type ContainerStartFailure,
  type ContainerTask,
  type ContainerTaskEvent,
  createContainerRuntimeState,
  type DataVolume,
  type DenialTrial,
  getsRequests,
  type ImageVersion,
  isOmitted,
  type LocalLoadBalancer,
  type NameRelay,
  passesProbe,
  type SoundVersion,
  type TargetAddress,
  type TaskAddress,
  type TaskStandIn,
  type UnavailableDependency,
} from './state.ts';
export type { CommandStreams } from './streams.ts';
export { findPublishedAddress } from './target-checks.ts';
export { addHostnameVariable, listHostnameAssumptions, toPrivateDnsName } from './task-address.ts';
export { getTaskPlatform, selectImage } from './task-plan.ts';
export { createTaskTracker, type TaskTracker } from './task-tracker.ts';
export { getContainerDefinition, getContainerState } from './tasks/container-views.ts';
export { EXEC_FORMAT, hasMemoryLimit, isCheckedOnWrongPort, readExitLog } from './tasks/exits.ts';
export { isDeliberateExit, type TaskFailure } from './tasks/failures.ts';
export { TaskInterruptedError } from './tasks/interruptions.ts';
export { haltTask, resumeTasks } from './tasks/lifecycle.ts';
export { requireHostPorts } from './tasks/port-holders.ts';
export { applyBacking, toHealthCheckTest } from './tasks/process.ts';
export {
  ContainerStartError,
  createExecFormatFailure,
  createStartError,
  requireValues,
} from './tasks/start-failure.ts';
export type { AssumedValue } from './values.ts';
export {
  type ContainerValues,
  type GivenValues,
  type InventedValue,
  type ResolvedContainerValues,
  resolveContainerValues,
  type SecretResolver,
  type UnresolvedSecret,
} from './values.ts';
