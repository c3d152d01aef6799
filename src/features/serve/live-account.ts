import type { Environment, EpochMs } from '../../base/common/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import type { OperationRequest } from '../../deploy/execution/start-plan.ts';
import type { Session, Transaction } from '../../deploy/workspace/transaction.ts';
import type { Workspace } from '../../deploy/workspace/workspace.ts';
import type { NoEchoValues } from '../../input/language/index.ts';
import type { Scenario } from '../../input/scenario/index.ts';
import type { SensitiveValues } from '../../runtime/backends/sensitive-values.ts';
import type { ChangeSet, RuntimeKind } from '../../runtime/world/index.ts';
import type { ApiRequest } from './protocol/index.ts';

/** The account of a workspace while `serve` runs its operations and services in the background. */
export interface LiveAccount {
  readonly workspace: Workspace;
  readonly runtime: RuntimeKind;
  readonly scenario: Scenario | undefined;
  readonly allowPrivileged: boolean;
  /** Planning adds NoEcho values here, for containers. They are kept only in memory. */
  readonly known: SensitiveValues;
  /** The returned environment has account state in every later `read` and `write`. */
  getEnvironment(request: ApiRequest): Environment;
  /** Calls `view` with the current state, which it must not change. Does not wait for the lock. */
  read<T>(view: (session: Session, tx: Transaction) => T): T;
  /**
   * Calls `change` under the lock and saves before it resolves. If it throws, nothing changes.
   * It must look up what it changes in the session, not use the result of an earlier call.
   */
  write<T>(change: (session: Session, tx: Transaction) => T | Promise<T>): Promise<T>;
  /**
   * Starts a validated operation within `write`, without waiting for it. Its record and result are
   * saved when it ends. Until then, its events are in `world.record`.
   */
  start(session: Session, operation: StackOperation): Stack;
  /** Converts a time in the world to the wall-clock time at which the server reached it. */
  toWallMs(worldMs: EpochMs): EpochMs;
}

/** The stack must be idle, except as noted. */
export type StackOperation =
  | { readonly type: 'deploy'; readonly plan: ChangeSet; readonly hidden?: NoEchoValues }
  /** A deletion also cancels a create in progress. */
  | Exclude<OperationRequest, { type: 'deploy' }>
  /** Rolls back the update in progress. */
  | { readonly type: 'cancel'; readonly stack: Stack }
  /** Lets a resource in progress see a new signal. */
  | {
      readonly type: 'wake';
      readonly stack: Stack;
      readonly logicalId: string;
      readonly reason?: string;
    };
