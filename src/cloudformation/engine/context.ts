import { assertDefined, type EpochMs, type RandomState } from '../../base/common/index.ts';
import type { AssumptionKind, EventRecord, ValidationError } from '../../base/events/index.ts';
import type { DynamicReference } from '../../input/language/index.ts';
import type { Registry, ResourceProvider, TypeFacts } from '../schemas/index.ts';
import type { EngineFailure } from './failures.ts';
import type { EngineState, Operation, Stack } from './model.ts';

export interface EngineContext {
  readonly state: EngineState;
  readonly nowMs: EpochMs;
  readonly random: RandomState;
  readonly record: EventRecord;
  readonly registry: Registry;
  /** Returns a type's handlers, bound to the stack's account. */
  getProvider(stack: Stack, typeName: string): ResourceProvider;
  /** Whether the stack's account has a resource with this primary identifier. */
  hasResource(stack: Stack, typeName: string, identifier: string): boolean;
  resolveReference(stack: Stack, reference: DynamicReference): DynamicReferenceResult;
  /** Whether an error of pre-deployment validation does not count, because the base has it too. */
  waiveError?(stack: Stack, error: ValidationError): boolean;
  /** Whether the operation has failed for a cause that AWS would not have. Its rollback then retains nothing new. */
  hasFailedLocally?(stack: Stack): boolean;
  /** Set for real containers. Returns whether the tasks of a new service already pass their health checks. */
  passesChecks?(stack: Stack, logicalId: string): boolean;
  /** Whether the stack runs only here, so that its update stands for a creation. */
  isAbsentOnAws?(stack: Stack): boolean;
  /** Returns the stack outside the simulation that exports this name, if one is known. */
  findOutsideExporter?(stack: Stack, exportName: string): string | undefined;
  /** Returns the comma-separated names of the stacks that import an export, if any. */
  formatImporters(stack: Stack, exportName: string): string | undefined;
}

/** Whether a rollback keeps the resources with the policy Retain that its operation has created. */
export function retainsNewResources({ context, stack, operation }: OperationScope): boolean {
  return !operation.retainExceptOnCreate && !context.hasFailedLocally?.(stack);
}

export interface OperationScope {
  readonly context: EngineContext;
  readonly stack: Stack;
  readonly operation: Operation;
}

export type DynamicReferenceResult =
  | { readonly type: 'value'; readonly value: string }
  | { readonly type: 'kept' } // The secret exists. Its value is not copied into state.
  | { readonly type: 'assumed'; readonly text: string; readonly kind?: AssumptionKind }
  | ({ readonly type: 'refused' } & EngineFailure);

export function getTypeFacts(registry: Registry, type: string): TypeFacts {
  return assertDefined(registry.facts(type), `Unknown resource type ${type}`);
}
