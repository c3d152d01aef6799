/** What App Runner records about its services. Persisted: do not rename keys or tags. */
import type { EpochMs, FailureDetail, ServiceArn, TaskId } from '../common/index.ts';
import type { ContainerDefinitionSummary, ContainerView } from './service-view.ts';

export type AppRunnerServiceStatus =
  'OPERATION_IN_PROGRESS' | 'RUNNING' | 'PAUSED' | 'CREATE_FAILED' | 'DELETED';

export type AppRunnerOperationType =
  | 'CREATE_SERVICE'
  | 'UPDATE_SERVICE'
  | 'START_DEPLOYMENT'
  | 'PAUSE_SERVICE'
  | 'RESUME_SERVICE'
  | 'DELETE_SERVICE';

export interface AppRunnerOperation {
  readonly id: string;
  readonly type: AppRunnerOperationType;
  status: 'IN_PROGRESS' | 'SUCCEEDED' | 'FAILED' | 'ROLLBACK_IN_PROGRESS' | 'ROLLBACK_SUCCEEDED';
  readonly startedAtMs: EpochMs;
  endedAtMs: EpochMs | null;
}

/** A line of a service's event log. */
export interface AppRunnerEvent {
  readonly type: 'apprunner-service';
  readonly atMs: EpochMs;
  readonly service: ServiceArn;
  readonly kind: 'operation' | 'progress' | 'health-check-failed' | 'instance-stopped';
  /** The operation in progress at the time. */
  readonly operation: string | null;
  readonly message: string;
  readonly detail?: FailureDetail;
}

export interface AppRunnerHealthCheck {
  readonly protocol: 'TCP' | 'HTTP';
  readonly path: string;
  readonly intervalSeconds: number;
  readonly timeoutSeconds: number;
  readonly healthyThreshold: number;
  readonly unhealthyThreshold: number;
}

/** Why an instance did not start or did not keep running. */
export interface InstanceFailure {
  readonly instance: TaskId;
  readonly message: string;
  /**
   * The kinds and their values:
   * - `apprunner-start-failed`: `reason`, as the runtime reports it
   * - `apprunner-exited`: `exitCode`
   * - `apprunner-unhealthy`: `protocol`, `path`, `port`, and `response`, which is `refuses`,
   *   `timeout` or an HTTP status code
   */
  readonly detail: FailureDetail;
  readonly startedAtMs: EpochMs | null;
  readonly failedAtMs: EpochMs;
  container: ContainerView | null;
  /** Set if the cause is on this machine. A later command has no record of it otherwise. */
  localProblem?: { readonly hasRun: boolean; readonly text: string; readonly hint: string };
}

/** A service's state at one instant. */
export interface AppRunnerServiceView {
  readonly serviceArn: ServiceArn;
  readonly serviceName: string;
  readonly serviceUrl: string;
  readonly atMs: EpochMs;
  readonly status: AppRunnerServiceStatus;
  /** Newest first. */
  readonly operations: readonly AppRunnerOperation[];
  /** What the newest deployment runs or tried to run. Null for a source code service. */
  readonly container: ContainerDefinitionSummary | null;
  readonly healthCheck: AppRunnerHealthCheck;
  /** The image that serves requests. It differs from that of `container` after a rollback. */
  readonly activeImage: string | null;
  readonly instances: readonly AppRunnerInstanceView[];
  /** The newest failures since the newest deployment started, oldest first. */
  readonly failures: readonly InstanceFailure[];
}

export interface AppRunnerInstanceView {
  readonly id: TaskId;
  readonly status: 'starting' | 'checking' | 'healthy' | 'stopping';
  readonly container: ContainerView | null;
}
