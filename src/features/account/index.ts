/** Reads stacks, services and facts from an AWS account. */

export { keepsFailing } from './deployment-outlook.ts';
export { addResource, createFacts, type Facts, mergeSections } from './facts/facts.ts';
export { findLogGroup } from './facts/named-resources.ts';
export { readNetwork } from './facts/network.ts';
export { readFacts } from './facts/read-facts.ts';
export { decodePolicy, readManagedPolicy, readRole } from './facts/roles.ts';
export { saveScenario } from './facts/save-scenario.ts';
export { selectFailedCalls } from './failed-calls.ts';
export { DEPLOYMENT_MEMBER, type Failure, listFailures } from './named/failures.ts';
export { findFailedHook, listHookLogs, toFunctionName } from './named/hook-logs.ts';
export { listFailedRules } from './named/listener-rules.ts';
export { readOperationFacts } from './operation-facts.ts';
export { createPatientReader } from './patient-reader.ts';
export {
  addReadAssumption,
  EMPTY_SCENARIO,
  openFactsReader,
  readAccountId,
  validateReadOptions,
} from './read-command.ts';
export { matchesRedacted } from './redact-template.ts';
export { checkEvidenceDirectory, saveEvidence } from './save-evidence.ts';
export { HISTORY_MEMBER, isFailedTask } from './service-history.ts';
export { parseServiceName } from './service-lookup.ts';
export { selectDeploymentEvidence, TASK_OUTLOOKS, type TaskOutlook } from './service-outlook.ts';
export { ROLLOUT_STATES, type Rollout } from './service-rollout.ts';
export { collectEvidence } from './stack-evidence.ts';
export { readTasks } from './stack-services.ts';
export { type StackSnapshot, takeSnapshot } from './stack-snapshot.ts';
export {
  findOperatingStack,
  findStack,
  flattenStacks,
  listExistingResources,
  parseTime,
  type RemoteStack,
  readResources,
  readStackTree,
  requireStack,
} from './stack-tree.ts';
export { listUnexplainedResources, readDeclarations } from './unexplained-resources.ts';
export { pollService, type ServicePoll } from './watch-service.ts';
export { watchStack } from './watch-stack.ts';
