import type { LogicalId } from '../../base/common/index.ts';
import type { Operation, OperationPhase } from './model.ts';

export type AbortReason = 'failure' | 'timeout' | 'interrupt';

export type EngineAction =
  | { readonly type: 'start'; readonly logicalId: LogicalId }
  /** Cancels the resources in flight, then rolls back or fails. */
  | { readonly type: 'abort'; readonly reason: AbortReason }
  | { readonly type: 'emit-configuration-complete' }
  | { readonly type: 'finish'; readonly failed: boolean };

/**
 * Decides an operation's next actions from its state alone. A timeout, an interrupt, or a failure
 * with rollback enabled aborts a create or update. A failure also aborts an update rollback.
 * Deletion always runs to completion (CloudFormation rules L20, L24, L27, L38, L43, L45).
 */
export function planNextActions(operation: Operation, nowMs: number): readonly EngineAction[] {
  const reason = findAbortReason(operation, nowMs);
  if (reason !== undefined) return [{ type: 'abort', reason }];
  const starts = operation.ready.map((logicalId) => ({ type: 'start' as const, logicalId }));
  const actions: EngineAction[] = [...starts];
  if (operation.phase === 'creating' && operation.unconfigured === 0 && operation.unfinished > 0) {
    actions.push({ type: 'emit-configuration-complete' });
  }
  const waits = Object.keys(operation.inFlight).length + (operation.waitsFor?.length ?? 0) > 0;
  const idle = starts.length === 0 && !waits;
  if (idle) actions.push({ type: 'finish', failed: operation.failed.length > 0 });
  return actions;
}

export function isForwardPhase(phase: OperationPhase): boolean {
  return phase === 'creating' || phase === 'updating' || phase === 'importing';
}

function findAbortReason(operation: Operation, nowMs: number): AbortReason | undefined {
  const { phase, failed, onFailure, timeoutAtMs, interrupted, unfinished } = operation;
  if (phase === 'restoring') return failed.length > 0 ? 'failure' : undefined;
  if (!isForwardPhase(phase)) return undefined;
  if (interrupted) return 'interrupt';
  if (failed.length > 0 && onFailure !== 'DO_NOTHING') return 'failure';
  if (timeoutAtMs !== null && nowMs >= timeoutAtMs && unfinished > 0) return 'timeout';
  return undefined;
}
