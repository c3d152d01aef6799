/**
 * Launches EC2 instances that run the ECS agent and registers them with their clusters. Call
 * `stepAutoScaling` once per loop iteration, before the ECS scheduler.
 */
export { listMissingHelperScripts } from './helper-scripts.ts';
export { findInstanceType } from './instance-types.ts';
export { findLaunchFailure, LAUNCH_FAILURES } from './launch-validation.ts';
export { hasLaunchedInstances, hasProtectedInstances } from './protection.ts';
export type { AgentRegistration, LaunchMetadata } from './registration.ts';
export { countExpectedSignals, SIGNAL_COMMANDS } from './signals.ts';
export type { AutoScalingState } from './state.ts';
export { createAutoScalingState } from './state.ts';
export type { AutoScalingContext, FleetMetadata } from './step.ts';
export {
  describeNextInstance,
  getAutoScalingDueMs,
  relaunchInstances,
  resolveGroupRegistration,
  stepAutoScaling,
} from './step.ts';
export { appendDecodedParts } from './user-data.ts';
