import type { ResourceStore } from '../../../aws/resources/index.ts';
import type { JsonObject } from '../../../base/common/index.ts';
import { toHelp } from '../../../base/common/index.ts';
import type {
  HandlerErrorCode,
  HandlerRequest,
  ProgressEvent,
  ResourceProvider,
} from '../../schemas/index.ts';
import type { ProviderDecorator, ResourceFailure, RuleViolation } from '../definition.ts';

type HandlerName = 'create' | 'update' | 'delete';

/** Wraps the given handlers of a provider. `next` calls the original handler. */
export function wrapHandlers(
  provider: ResourceProvider,
  names: readonly HandlerName[],
  wrap: (request: HandlerRequest, next: () => ProgressEvent) => ProgressEvent,
): ResourceProvider {
  const wrapped = { ...provider };
  for (const name of names) {
    const handler = provider[name]?.bind(provider);
    if (handler) wrapped[name] = (request) => wrap(request, () => handler(request));
  }
  return wrapped;
}

/** Runs a check before the given handlers. If it returns an event, the handler is not called. */
export function withCheck(
  provider: ResourceProvider,
  names: readonly HandlerName[],
  check: (request: HandlerRequest) => ProgressEvent | undefined,
): ResourceProvider {
  return wrapHandlers(provider, names, (request, next) => check(request) ?? next());
}

/** Calls `onDeleted` after each successful delete. */
export function afterDelete(
  onDeleted: (store: ResourceStore, model: JsonObject, logicalId: string) => void,
): ProviderDecorator {
  return (base, { account }) =>
    wrapHandlers(base, ['delete'], ({ previous = {}, logicalId }, next) => {
      const event = next();
      if (event.status === 'SUCCESS') onDeleted(account.other, previous, logicalId);
      return event;
    });
}

export function toFailedEvent(
  { message, detail }: ResourceFailure,
  errorCode: HandlerErrorCode = 'InvalidRequest',
): Extract<ProgressEvent, { status: 'FAILED' }> {
  return { status: 'FAILED', errorCode, message, ...(detail && { detail }) };
}

export function failValidation({ message, path, detail, ...help }: RuleViolation): ProgressEvent {
  return toFailedEvent({
    message,
    detail: detail?.hint ? detail : { kind: 'invalid-request', path, ...toHelp(help) },
  });
}

/** Retries once before failing, so that a dependency that is created concurrently wins the race. */
export function failAfterRetry(request: HandlerRequest, failure: ResourceFailure): ProgressEvent {
  if (request.callbackContext !== undefined) return toFailedEvent(failure);
  return pollAfter(1, { again: true });
}

/** Assumed: durations vary by at least this much, so a closer race has no predictable winner. */
const RACE_MARGIN_SECONDS = 10;

/** Fails only if the prerequisite is still missing after a margin. */
export function failAfterRace(request: HandlerRequest, failure: ResourceFailure): ProgressEvent {
  const isFirstRetry = request.callbackContext?.['again'] === true;
  return isFirstRetry
    ? pollAfter(RACE_MARGIN_SECONDS - 1, { again: false })
    : failAfterRetry(request, failure);
}

export type InProgressEvent = Extract<ProgressEvent, { status: 'IN_PROGRESS' }>;

export function pollAfter(seconds: number, callbackContext: JsonObject): InProgressEvent {
  return { status: 'IN_PROGRESS', callbackContext, callbackDelaySeconds: seconds };
}
