/**
 * Runs stack operations. `createStack`, `updateStack`, `rollBackUpdate` and `deleteStack` start
 * one, and the event loop advances it with `stepEngine`. Resource-specific behavior lives in the
 * providers.
 */

export type { DynamicReferenceResult, EngineContext } from './context.ts';
export { ENGINE_FAILURES, REJECTION_CODES } from './failures.ts';
export { type ImportRequest, importResources } from './imports.ts';
export { toDeployedStack } from './late-references.ts';
export type {
  EngineState,
  OnFailure,
  Operation,
  OperationKind,
  OperationSummary,
  ResourceImports,
  Stack,
  StackResource,
} from './model.ts';
export { createEngineState } from './model.ts';
export { isAwaitingParentCleanup, listStackTree } from './nested.ts';
export {
  type CreateRequest,
  createStack,
  deleteStack,
  findStack,
  interrupt,
  interruptOperation,
  listActiveStacks,
  rollBackCreate,
  rollBackUpdate,
  type UpdateRequest,
  updateStack,
  wakeResource,
} from './operations.ts';
export { listOwnedResources } from './owner.ts';
export { listResourcePlaceholders } from './resolve-properties.ts';
export { hasFinalSnapshot } from './snapshots.ts';
export { getEngineDueMs, releaseEarlyStarts, stepEngine } from './step.ts';
export { canRollBack, listPhysicalResources } from './updates.ts';
export { findValidationErrors } from './validation.ts';
