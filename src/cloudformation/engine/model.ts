import type {
  DueHeap,
  Environment,
  EpochMs,
  JsonObject,
  LogicalId,
  OperationId,
  Path,
  StackId,
} from '../../base/common/index.ts';
import type {
  ResourceEvent,
  ResourceStatus,
  StackEvent,
  StackStatus,
} from '../../base/events/index.ts';
import type { ResourceModel, StackModel } from '../../input/language/index.ts';
import type { DependencyGraph } from '../change-sets/index.ts';

/** All stacks in a world. This is persisted, so renaming a key needs a migration. */
export interface EngineState {
  readonly stacks: { [id: StackId]: Stack };
  /** Stacks with an operation in progress. */
  readonly active: StackId[];
  /** The resources that were deleted with a final snapshot, by stack ID and physical ID. */
  snapshots?: { [stackAndResource: string]: true };
}

export interface Stack extends StackContents {
  readonly stackId: StackId;
  readonly stackName: string;
  readonly place: Environment;
  /** Set only for nested stacks, as is `rootId`. */
  readonly parentId?: StackId;
  readonly rootId?: StackId;
  status: StackStatus;
  statusReason: string | null;
  /** The events of deletions that `serve` canceled. Each has the ID of the preceding operation. */
  canceledDeletions?: readonly Omit<StackEvent, 'cause' | 'detailedStatus' | 'validationErrors'>[];
  readonly createdAtMs: EpochMs;
  deletedAtMs: EpochMs | null;
  /** Rejects deletion (CloudFormation rule C31). */
  enableTerminationProtection: boolean;
  /** The stack policy. Null allows every update (CloudFormation rule C30). */
  policy: JsonObject | null;
  /** An unfinished or failed update. Null in every stable state. */
  update: StackUpdate | null;
  operation: Operation | null;
  /** Oldest first. Each operation's record is stored under its ID. */
  readonly operations: OperationSummary[];
  /** The failures that the stack continued past. Only forks have them. */
  waivedFailures?: readonly ResourceEvent[];
}

/** The parts of a stack that an update changes and a rollback restores. */
export interface StackContents {
  tags: { readonly [key: string]: string };
  model: StackModel;
  resources: { [logicalId: LogicalId]: StackResource };
  outputs: { readonly [name: string]: string };
  exports: { readonly [name: string]: string };
}

export interface StackResource {
  readonly logicalId: LogicalId;
  readonly type: string;
  status: ResourceStatus;
  statusReason: string | null;
  statusSinceMs: EpochMs;
  lastEventMs?: EpochMs; // The timestamp in the last event ID.
  physicalId: string | null; // Null until the handler assigns one.
  properties: JsonObject; // As passed to the handler.
  leftOut?: readonly Path[]; // Properties omitted because their values are unknown.
  isImported?: true; // A rollback never deletes an imported resource.
  model: JsonObject; // As last returned by the handler.
  /** Set if the resource failed and is only taken as complete. Only forks have such resources. */
  isAssumed?: true;
}

/** The changes made since the stack's last stable state. */
export interface StackUpdate {
  readonly before: StackContents;
  /** False if the stack never completed and so cannot roll back (CloudFormation rule L7). */
  readonly wasComplete: boolean;
  readonly done: { [logicalId: LogicalId]: UpdateStep };
  /**
   * Definitions applied by earlier attempts to resources that this attempt has not reached
   * (CloudFormation rule L40).
   */
  madeAs?: { [logicalId: LogicalId]: ResourceModel };
  /** Resources to delete in the cleanup phase. */
  obsolete: { [logicalId: LogicalId]: ObsoleteResource };
}

/** The effect of an update on a resource. `kept` means that the physical resource is unchanged. */
export type UpdateStep = 'created' | 'updated' | 'replaced' | 'kept';

export interface ObsoleteResource {
  readonly resource: StackResource;
  readonly dependsOn: readonly LogicalId[];
  /** Whether a policy retains the resource. */
  readonly isKept: boolean;
  /** Whether its policy is Snapshot. */
  readonly isSnapshot?: true;
  /** The number of failed deletions. */
  failures: number;
}

export interface OperationSummary {
  readonly id: OperationId;
  readonly kind: OperationKind;
  readonly startedAtMs: EpochMs;
  readonly finishedAtMs: EpochMs;
}

/** Resource identifiers by logical ID, such as `{ BucketName: 'logs' }`. */
export interface ResourceImports {
  readonly [logicalId: LogicalId]: JsonObject;
}

export type OperationKind = 'CREATE' | 'UPDATE' | 'DELETE' | 'IMPORT';
export type OnFailure = 'ROLLBACK' | 'DO_NOTHING' | 'DELETE';

/**
 * `rolling-back` undoes a create, `restoring` undoes an update, and `cleaning-up` deletes obsolete
 * resources after an update or its rollback.
 */
export type OperationPhase =
  'creating' | 'updating' | 'importing' | 'rolling-back' | 'restoring' | 'cleaning-up' | 'deleting';

/** An operation in progress, including its rollback. */
export interface Operation {
  readonly id: OperationId;
  readonly kind: OperationKind;
  readonly startedAtMs: EpochMs;
  readonly onFailure: OnFailure;
  readonly timeoutAtMs: EpochMs | null;
  readonly retain: readonly LogicalId[];
  /** Resources to import, not create. Even if empty, it enables imports in nested stacks. */
  readonly imports?: ResourceImports;
  /** Fails the operation before the first resource starts (CloudFormation rule 0.4). */
  preflightFailure: string | null;
  /** Pre-deployment validation has yet to run (CloudFormation rule R40). */
  needsValidation?: true;
  phase: OperationPhase;
  graph: DependencyGraph;
  readonly ready: LogicalId[];
  readonly inFlight: { [logicalId: LogicalId]: HandlerInvocation };
  readonly callbacks: DueHeap<{ readonly logicalId: LogicalId; readonly token: string }>;
  /** The number of resources that have not finished this phase. */
  unfinished: number;
  /** Resources yet to reach CONFIGURATION_COMPLETE. Null once the stack emits that event. */
  unconfigured: number | null;
  /** Resources that failed or were canceled in this phase, in event order. */
  failed: LogicalId[];
  interrupted: boolean;
  /**
   * The parent stack's operation controls this one: a failed create does not roll back by itself,
   * and a completed update can still be rolled back.
   */
  readonly parentDecides?: true;
  /** A deletion in the parent's cleanup. It cannot fail the parent (CloudFormation rule L35). */
  readonly ofCleanUp?: true;
  /** Replaces the stack's policy during this update (CloudFormation rule C30). */
  readonly policy?: JsonObject;
  /** A rollback deletes new resources whose policy is Retain (CloudFormation rule A5). */
  readonly retainExceptOnCreate?: true;
  /** ForceRollback skipped resources, which the last event reports (CloudFormation rule L39). */
  hasSkipped?: true;
  /** Nested stacks whose cleanup must finish before this operation ends. */
  waitsFor?: readonly StackId[];
}

/** A handler call that has not finished. */
export interface HandlerInvocation {
  readonly handler: 'create' | 'update' | 'delete';
  /** The status prefix of its events. A replacement calls `create` but reports UPDATE. */
  readonly tells: 'CREATE' | 'UPDATE' | 'DELETE';
  readonly token: string;
  readonly startedAtMs: EpochMs;
  readonly deadlineMs: EpochMs;
  callbackContext: JsonObject | null; // Null before the first call.
  configurationComplete: boolean;
  /** Whether the resource has its physical ID. */
  named: boolean;
}

export function createEngineState(): EngineState {
  return { stacks: {}, active: [] };
}
