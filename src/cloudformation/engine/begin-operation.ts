import { assert, createHeap, nextUuid, type OperationId } from '../../base/common/index.ts';
import type { EngineContext } from './context.ts';
import type { Operation, OperationKind, Stack } from './model.ts';

export type OperationSettings = Pick<Operation, 'onFailure'> &
  Partial<
    Pick<
      Operation,
      | 'timeoutAtMs'
      | 'retain'
      | 'preflightFailure'
      | 'needsValidation'
      | 'unconfigured'
      | 'parentDecides'
      | 'imports'
      | 'ofCleanUp'
    >
  >;

const FIRST_PHASE = {
  CREATE: 'creating',
  UPDATE: 'updating',
  DELETE: 'deleting',
  IMPORT: 'importing',
} as const;

export function beginOperation(
  context: EngineContext,
  stack: Stack,
  kind: OperationKind,
  settings: OperationSettings,
): Operation {
  assert(stack.operation === null, 'The stack must not have an operation in progress');
  const operation: Operation = {
    id: nextUuid(context.random) as OperationId,
    kind,
    startedAtMs: context.nowMs,
    timeoutAtMs: null,
    retain: [],
    preflightFailure: null,
    unconfigured: null,
    ...settings,
    phase: FIRST_PHASE[kind],
    graph: {},
    ready: [],
    inFlight: {},
    callbacks: createHeap(),
    unfinished: 0,
    failed: [],
    interrupted: false,
  };
  stack.operation = operation;
  context.state.active.push(stack.stackId);
  return operation;
}
