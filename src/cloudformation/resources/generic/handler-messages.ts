/** How handlers word a service's error in stack events. Findings keep the service's message. */
import type { ProgressEvent, ResourceProvider } from '../../schemas/index.ts';
import { wrapHandlers } from './handlers.ts';

type FailedEvent = Extract<ProgressEvent, { status: 'FAILED' }>;

/** Returns undefined for an error that the handler reports unchanged. */
type MessageFormat = (failure: FailedEvent, requestId: string) => string | undefined;

/** The handler's token stands in for the request ID. */
export function withHandlerMessage(format: MessageFormat) {
  return (base: ResourceProvider): ResourceProvider =>
    wrapHandlers(base, ['create', 'update', 'delete'], ({ clientRequestToken }, next) => {
      const event = next();
      if (event.status !== 'FAILED') return event;
      const handlerMessage = format(event, clientRequestToken);
      return handlerMessage === undefined ? event : { ...event, handlerMessage };
    });
}

/**
 * Appends what the AWS SDK for Java adds to an error with status code 400.
 *
 * @param options - `only` limits this to some messages. By default, it applies to invalid requests.
 */
export function withSdkDetails(
  service: string,
  { prefix = '', only }: { readonly prefix?: string; readonly only?: RegExp } = {},
) {
  return withHandlerMessage(({ message, errorCode }, requestId) =>
    (only?.test(message) ?? errorCode === 'InvalidRequest')
      ? `${prefix}${message} (Service: ${service}, Status Code: 400, Request ID: ${requestId}) (SDK Attempt Count: 1)`
      : undefined,
  );
}
