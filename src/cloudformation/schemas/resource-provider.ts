import type {
  EpochMs,
  FailureDetail,
  JsonObject,
  JsonValue,
  LogicalId,
  Path,
  StackId,
} from '../../base/common/index.ts';

/** Error codes of the CloudFormation resource provider contract. */
export type HandlerErrorCode =
  | 'NotUpdatable'
  | 'InvalidRequest'
  | 'AccessDenied'
  | 'AlreadyExists'
  | 'NotFound'
  | 'ResourceConflict'
  | 'Throttling'
  | 'ServiceLimitExceeded'
  | 'NotStabilized'
  | 'GeneralServiceException'
  | 'ServiceInternalError'
  | 'NetworkFailure'
  | 'InternalFailure';

/** The underlying cause of a handler failure. */
export interface HandlerCause {
  readonly reason: string;
  readonly source: 'service-event' | 'rollout-state' | 'handler';
  /** Present if the handler timed out, with its `default` timeout or one `set` by the command. */
  readonly limit?: 'default' | 'set';
}

/**
 * The result of a handler invocation. `model` contains the resource's properties, including
 * read-only ones, and supplies `Ref`, `Fn::GetAtt` and the physical ID.
 *
 * Source: CloudFormation CLI user guide, "ProgressEvent object schema".
 */
export type ProgressEvent =
  | {
      readonly status: 'SUCCESS';
      readonly model?: JsonObject; // absent after a delete
      /** Cleanup must delete the previous physical resource (CloudFormation rule C24). */
      readonly replaced?: true;
    }
  | {
      readonly status: 'IN_PROGRESS';
      readonly model?: JsonObject; // absent while the resource has no identifier
      readonly callbackContext: JsonObject;
      readonly callbackDelaySeconds: number;
      /** Resources that only refer to this one may start (CloudFormation rule L16). */
      readonly configurationComplete?: true;
      /** Overrides the type's timeout with one from the template (CloudFormation rule R5). */
      readonly deadlineMs?: EpochMs;
    }
  | {
      readonly status: 'FAILED';
      readonly errorCode: HandlerErrorCode;
      readonly message: string; // AWS's wording
      readonly model?: JsonObject; // a partially created resource that must be deleted
      readonly detail?: FailureDetail;
      readonly cause?: HandlerCause;
      /** Replaces `message` in stack events, if the handler rewords the service's error. */
      readonly handlerMessage?: string;
      /** Overrides the standard handler wording in stack events (CloudFormation rule R16). */
      readonly statusReason?: string;
      /** The root cause is another failure that has already been reported. */
      readonly isConsequence?: true;
    };

/** The input of a handler. `callbackContext` is absent on the first invocation. */
export interface HandlerRequest {
  readonly logicalId: LogicalId;
  readonly stackId: StackId;
  readonly stackName: string;
  readonly stackTags?: { readonly [key: string]: string };
  readonly clientRequestToken: string; // the same for every invocation of one operation
  readonly desired: JsonObject; // properties, resolved and coerced
  readonly unknownPaths?: readonly Path[]; // omitted from `desired` because the value is unknown
  readonly placeholders?: readonly string[]; // placeholder strings in `desired`
  readonly previous?: JsonObject; // the last reported model, for updates and deletes
  readonly deployedId?: string; // the real physical ID of a resource that is recreated
  readonly isRollback?: true; // this update rolls back an earlier one
  /** Returns the unresolved properties of stack resources that are not created yet. */
  listPending?(typeName: string): readonly JsonObject[];
  /** In an update, returns the resources of a type that remain only until its cleanup. */
  listOutgoing?(typeName: string): readonly OutgoingResource[];
  /** Returns how far the operation has come with each resource of the stack. */
  getProgress?(): { readonly [logicalId: string]: ResourceProgress };
  readonly callbackContext?: JsonObject;
  readonly startedAtMs: EpochMs; // time of the first invocation
  readonly nowMs: EpochMs;
}

export interface ResourceProgress {
  readonly logicalId: LogicalId;
  readonly type: string;
  readonly dependsOn: readonly LogicalId[];
  /** `pending` if the operation has yet to create it, and `unchanged` if it exists from before. */
  readonly state: 'pending' | 'in-progress' | 'done' | 'unchanged';
}

/**
 * The handlers of one resource type, idempotent per client request token. `create` fails with
 * `AlreadyExists` for an existing resource; `update` and `delete` fail with `NotFound` for a
 * missing one. `read` and `list` complete immediately.
 *
 * Without `update`, every change replaces the resource (CloudFormation rule R2).
 */
export interface ResourceProvider {
  readonly typeName: string;
  /** Invoke `update` even if no property changed (CloudFormation rule C16). */
  readonly alwaysUpdate?: true;
  create(request: HandlerRequest): ProgressEvent;
  read(request: HandlerRequest): ProgressEvent;
  update?(request: HandlerRequest): ProgressEvent;
  delete(request: HandlerRequest): ProgressEvent;
  /**
   * Present only if the stack continues past failures. Returns what replaces a refused request.
   *
   * @param invalid - set if the request never reached the handler, with the path of the invalid value
   */
  assume?(
    request: HandlerRequest,
    handler: 'create' | 'update',
    invalid?: Path,
  ): { readonly progress: ProgressEvent; readonly isAssumed: boolean };
  /**
   * Returns the default that `create` applies to an omitted property, if any.
   *
   * @param property - a dotted path, such as `DeploymentConfiguration.MaximumPercent`
   */
  getDefault?(property: string, desired: JsonObject): JsonValue | undefined;
  /** Returns the primary identifiers of the account's resources of this type. */
  list(): readonly string[];
}

/** A resource that an update replaces or removes. */
export interface OutgoingResource {
  readonly logicalId: string;
  readonly model: JsonObject;
  /** Values that may be equal by chance: those of added or removed parameters, or of several. */
  readonly ambiguous: readonly string[];
}
