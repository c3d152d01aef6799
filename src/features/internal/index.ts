/** What the migration commands use of the deployment and of other features. Not part of the public API. */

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
export { expandTarget } from '../../deploy/targets/expand-target.ts';
export { readBytes, readText } from '../../deploy/targets/read-text.ts';
export {
  isFolder,
  openSelectedTargets,
  readScenario,
  resolveStackName,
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
export {
  addResource,
  createFacts,
  decodePolicy,
  type Facts,
  findLogGroup,
  findStack,
  flattenStacks,
  keepsFailing,
  listExistingResources,
  parseTime,
  type RemoteStack,
  readManagedPolicy,
  readNetwork,
  readResources,
  readRole,
  readStackTree,
  readTasks,
  requireStack as requireRemoteStack,
} from '../account/index.ts';
export { loadExplainResponses } from '../explain/index.ts';
export { listNeededStacks } from '../project/index.ts';
export { runDeploy } from '../stacks/index.ts';
