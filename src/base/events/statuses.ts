import type { FailureDetail } from '../common/index.ts';

/** Stack statuses, as in `DescribeStacks`. */
export type StackStatus =
  | 'REVIEW_IN_PROGRESS'
  | 'CREATE_IN_PROGRESS'
  | 'CREATE_FAILED'
  | 'CREATE_COMPLETE'
  | 'ROLLBACK_IN_PROGRESS'
  | 'ROLLBACK_FAILED'
  | 'ROLLBACK_COMPLETE'
  | 'UPDATE_IN_PROGRESS'
  | 'UPDATE_COMPLETE_CLEANUP_IN_PROGRESS'
  | 'UPDATE_COMPLETE'
  | 'UPDATE_FAILED'
  | 'UPDATE_ROLLBACK_IN_PROGRESS'
  | 'UPDATE_ROLLBACK_FAILED'
  | 'UPDATE_ROLLBACK_COMPLETE_CLEANUP_IN_PROGRESS'
  | 'UPDATE_ROLLBACK_COMPLETE'
  | 'IMPORT_IN_PROGRESS'
  | 'IMPORT_COMPLETE'
  | 'IMPORT_ROLLBACK_IN_PROGRESS'
  | 'IMPORT_ROLLBACK_COMPLETE'
  | 'DELETE_IN_PROGRESS'
  | 'DELETE_FAILED'
  | 'DELETE_COMPLETE';

/** Resource statuses, as in `DescribeStackEvents`. */
export type ResourceStatus =
  | 'CREATE_IN_PROGRESS'
  | 'CREATE_FAILED'
  | 'CREATE_COMPLETE'
  | 'UPDATE_IN_PROGRESS'
  | 'UPDATE_FAILED'
  | 'UPDATE_COMPLETE'
  | 'IMPORT_IN_PROGRESS'
  | 'IMPORT_FAILED'
  | 'IMPORT_COMPLETE'
  | 'DELETE_IN_PROGRESS'
  | 'DELETE_FAILED'
  | 'DELETE_COMPLETE'
  | 'DELETE_SKIPPED';

/** Configuration applied, or validation failed (CloudFormation rules L16, R23, R40). */
export type DetailedStatus = 'CONFIGURATION_COMPLETE' | 'VALIDATION_FAILED';

/** The origin of a failure's reason. See `failure.source` in docs/reference/result-document.md. */
export type FailureSource = 'service-event' | 'rollout-state' | 'handler' | 'engine';

/** Why a resource or stack failed. */
export interface FailureCause {
  readonly reason: string;
  readonly source: FailureSource;
  readonly detail?: FailureDetail;
  /** The service rejected the handler's request, so nothing was provisioned. */
  readonly isRejected?: true;
  /** Pre-deployment validation found the problem, so the operation reached no resource. */
  readonly isEarly?: true;
  /** The timeout that ended the wait: a default, or one set by the template or command. */
  readonly limit?: 'default' | 'set';
  /** Set if the wait cannot succeed. `because` explains why. */
  readonly hang?: {
    readonly certainty: 'proven' | 'likely';
    readonly because: string;
    /** The kind of ECS hang. `holds` means that the deployment configuration blocks the rollout. */
    readonly kind?: string;
  };
}
