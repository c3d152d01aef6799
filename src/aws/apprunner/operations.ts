/** Starts and ends the asynchronous operations of a service. */
import { type JsonObject, nextHex32 } from '../../base/common/index.ts';
import type {
  AppRunnerOperation,
  AppRunnerOperationType,
  AppRunnerServiceStatus,
} from '../../base/events/index.ts';
import { type AppRunnerContext, recordServiceEvent } from './context.ts';
import type { AppRunnerService } from './model.ts';

const MAX_OPERATIONS = 100;

/** @param settings - what to deploy, if the operation starts instances */
export function beginOperation(
  context: AppRunnerContext,
  service: AppRunnerService,
  type: AppRunnerOperationType,
  settings?: JsonObject,
): string {
  const { nowMs } = context;
  const id = nextHex32(context.random);
  service.operations.unshift({
    id,
    type,
    status: 'IN_PROGRESS',
    startedAtMs: nowMs,
    endedAtMs: null,
  });
  service.operations.splice(MAX_OPERATIONS);
  service.progress = { fallback: service.status, endsAtMs: null };
  service.status = 'OPERATION_IN_PROGRESS';
  service.timing = context.timing;
  service.dueMs = nowMs;
  if (settings !== undefined) {
    service.latest = { id, settings };
    service.failures = [];
    service.failureCount = 0;
    service.startsAtMs = nowMs;
  }
  recordServiceEvent(context, service, 'operation', { message: `${type} started.` });
  return id;
}

export function endOperation(
  context: AppRunnerContext,
  service: AppRunnerService,
  operation: AppRunnerOperation,
  result: AppRunnerOperation['status'],
  status: AppRunnerServiceStatus,
): void {
  operation.status = result;
  operation.endedAtMs = context.nowMs;
  const message = `${operation.type} ended with ${result}. The service status is ${status}.`;
  recordServiceEvent(context, service, 'operation', { message });
  service.status = status;
  service.progress = null;
}
