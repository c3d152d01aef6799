/** What the migration commands use of the app. Not part of the public API. */

export { resolveStabilization } from '../../deploy/execution/run-operation.ts';
export { createForkContext, runWorld } from '../../deploy/execution/run-world.ts';
export { createLookups } from '../../deploy/planning/lookups.ts';
export {
  type AwsAccess,
  type CommonOptions,
  DEFAULTS,
  type ValidateRequest,
} from '../../deploy/requests/index.ts';
export { seedWorld } from '../../deploy/seeding/seed-world.ts';
export { listFiles, parseEvidence } from '../../deploy/targets/evidence-files.ts';
export { readBytes, readText } from '../../deploy/targets/read-text.ts';
export {
  isFolder,
  openSelectedTargets,
  readScenario,
  type StackTarget,
  toDisplayPath,
} from '../../deploy/targets/targets.ts';
export { openReader, requireStack, type StateReader } from '../../deploy/workspace/reader.ts';
export {
  createUnsavedSession,
  getRegistry,
  loadWorlds,
} from '../../deploy/workspace/transaction.ts';
export {
  createWorkspace,
  openWorkspace,
  type Workspace,
} from '../../deploy/workspace/workspace.ts';
export { findOrCreateSimulation, getTraits } from '../../runtime/backends/backends.ts';
export { resolveDigest } from '../../runtime/docker/index.ts';
export { keepsFailing } from '../account/deployment-outlook.ts';
export { addResource, createFacts, type Facts } from '../account/facts/facts.ts';
export { findLogGroup } from '../account/facts/named-resources.ts';
export { readNetwork } from '../account/facts/network.ts';
export { decodePolicy, readManagedPolicy, readRole } from '../account/facts/roles.ts';
export { readTasks } from '../account/stack-services.ts';
export {
  findStack,
  flattenStacks,
  listExistingResources,
  parseTime,
  type RemoteStack,
  readResources,
  readStackTree,
  requireStack as requireRemoteStack,
} from '../account/stack-tree.ts';
export { loadExplainResponses } from '../explain/load.ts';
export { runDeploy } from '../stacks/deploy.ts';
