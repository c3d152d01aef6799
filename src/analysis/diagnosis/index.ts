/** Turns the record of an operation into findings with a cause, evidence and a location. Pure. */

export { diagnoseConnectorRoute, diagnoseServiceConnection } from './apprunner/connections.ts';
export { diagnoseAppRunnerOperation, diagnoseRevertedUpdates } from './apprunner/diagnose.ts';
export type { DiagnosisContext, UnfinishedResource } from './context.ts';
export { locateResource } from './context.ts';
export { diagnoseBlockedTraffic } from './ecs/blocked-traffic.ts';
export { explainBoundOutput } from './ecs/bound-address.ts';
export { diagnoseCacheRoute } from './ecs/cache-route.ts';
export { mergeConnections } from './ecs/connections.ts';
export { findExitedContainer } from './ecs/exited-container.ts';
export { FIRST_DYNAMIC_PORT } from './ecs/health-checks.ts';
export { diagnoseLateFailures } from './ecs/late-exits.ts';
export { diagnosePreconditions } from './ecs/preconditions.ts';
export type { FailedServiceSnapshot, ResourceSnapshot } from './ecs/service-snapshot.ts';
export { diagnoseSharedCause, hasSameCause } from './ecs/shared-connections.ts';
export { formatStopBeforeStart } from './ecs/start-failures.ts';
export { suggestCycleFixes } from './fixes/dependency-cycle.ts';
export { suggestDeleteFixes } from './fixes/failed-delete.ts';
export { replacePhysicalIds } from './logical-names.ts';
export { diagnose, diagnoseFailure } from './stack/diagnose.ts';
export { createServiceDownFinding } from './stack/failure-finding.ts';
export { getGeneralHint, summarizeReason } from './stack/failure-wording.ts';
export {
  createClusterProblemFinding,
  createDaemonLostFinding,
  createLocalProblemFinding,
} from './stack/local-problems.ts';
export { diagnoseReplacementConflict } from './stack/name-conflict.ts';
export { createNotSimulatedFinding, type UnsupportedResource } from './stack/not-simulated.ts';
export { createStackWaitFinding, formatMinute } from './stack/stack-waits.ts';
