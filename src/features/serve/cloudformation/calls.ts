import { createHash } from 'node:crypto';
import { assertDefined, type JsonObject } from '../../../base/common/index.ts';
import type { Operation, Stack } from '../../../cloudformation/engine/index.ts';
import type { StatusEvent } from '../../../deploy/documents/stack-descriptions.ts';
import type { StackCall, World } from '../../../runtime/world/index.ts';
import type { StackOperation } from '../live-account.ts';
import { ApiError } from '../protocol/index.ts';
import { getString } from './input.ts';
import type { CallScope } from './scope.ts';

/**
 * Returns the response to an earlier request with the same client token, if there was one.
 *
 * @throws ApiError if the token was used for another kind of request, or another update
 */
export function findRepeatedCall(
  { input, world, action }: CallScope,
  stack: Pick<Stack, 'stackId'> | undefined,
): JsonObject | undefined {
  const token = getString(input, 'ClientRequestToken');
  if (stack === undefined || token === undefined) return undefined;
  const call = world.stackCalls?.[stack.stackId]?.find((one) => one.token === token);
  if (call === undefined) return undefined;
  const isSame =
    call.action === action && (call.templateHash ?? hashTemplate(input)) === hashTemplate(input);
  if (isSame) return { StackId: stack.stackId, OperationId: call.operationId };
  throw new ApiError(
    'TokenAlreadyExistsException',
    `The client request token ${token} has already been used for this stack. Retry the request with a different client request token`,
  );
}

function hashTemplate({ TemplateBody, TemplateURL }: JsonObject): string {
  return createHash('sha256')
    .update(String(TemplateBody ?? TemplateURL))
    .digest('base64url');
}

/** A request that cancels an operation marks the events from the start of the rollback on. */
export function markTokens(
  world: World,
  events: readonly StatusEvent[],
): (StatusEvent & { token?: string })[] {
  const canceled = new Set<string>();
  return events.map((event) => {
    const { stackId, operationId, type, status } = event;
    if (type === 'stack' && /(ROLLBACK|DELETE)_IN_PROGRESS$/.test(status))
      canceled.add(operationId);
    const calls = world.stackCalls?.[stackId]?.filter((call) => call.operationId === operationId);
    const token = calls?.at(canceled.has(operationId) ? -1 : 0)?.token;
    return { ...event, ...(token !== undefined && { token }) };
  });
}

/** Starts an operation, remembers the call that started it, and returns the response. */
export function startCall(
  { input, world, account, session, action }: CallScope,
  operation: StackOperation,
  {
    policy,
    ...details
  }: Pick<StackCall, 'changeSetId' | 'options' | 'capabilities'> & Pick<Operation, 'policy'> = {},
): JsonObject {
  const stack = account.start(session, operation);
  const { stackId } = stack;
  const started = assertDefined(stack.operation, 'a started stack has an operation');
  const { id: operationId } = started;
  const deletesNew = input['RetainExceptOnCreate'] === true;
  stack.operation = {
    ...started,
    ...(policy && { policy }),
    ...(deletesNew && { retainExceptOnCreate: true }),
    ...(input['ForceRollback'] === true && { hasSkipped: true }),
  };
  const token = getString(input, 'ClientRequestToken');
  const call: StackCall = {
    action,
    operationId,
    ...(token && { token }),
    ...(token && action === 'UpdateStack' && { templateHash: hashTemplate(input) }),
    ...details,
  };
  world.stackCalls ??= {};
  world.stackCalls[stackId] = [...(world.stackCalls[stackId] ?? []), call];
  return { StackId: stackId, OperationId: operationId };
}
