import type { HandlerContext } from '../context.ts';
import type { ProviderDecorator, ResourceFailure } from '../definition.ts';
import { pollAfter, toFailedEvent, withCheck } from '../generic/handlers.ts';

/** How CloudFormation retries deleting a resource that is in use (assumed values). */
const DELETE_ATTEMPTS = 3;
const RETRY_SECONDS = 60;

/** Retries the deletion of a Cloud Map resource while `check` reports that it is not empty. */
export function withDeleteRetries(
  check: (id: string, context: HandlerContext) => ResourceFailure | undefined,
): ProviderDecorator {
  return (base, context) =>
    withCheck(base, ['delete'], ({ desired, previous = desired, callbackContext }) => {
      const failure = check(String(previous['Id']), context);
      if (failure === undefined) return undefined;
      const tries = Number(callbackContext?.['tries'] ?? 0) + 1;
      if (tries >= DELETE_ATTEMPTS) return toFailedEvent(failure, 'ResourceConflict');
      return pollAfter(RETRY_SECONDS, { tries });
    });
}
