import { beginCreation, endCreation, type ResourceStore } from '../../../aws/resources/index.ts';
import { addMs, SECOND_MS } from '../../../base/common/index.ts';
import {
  getPrimaryIdentifier,
  type HandlerRequest,
  type ProgressEvent,
  type ResourceProvider,
  type TypeFacts,
} from '../../schemas/index.ts';
import { pollAfter, wrapHandlers } from './handlers.ts';

export interface ResourceDurations {
  createSeconds(request: HandlerRequest): number;
  readonly updateSeconds: number;
  readonly deleteSeconds: number;
  /** Whether the resource is removed at the end of its deletion rather than at the start. */
  readonly runsUntilDeleted: boolean;
}

/**
 * Applies a change immediately and reports success after the typical duration on AWS. Failures are
 * reported immediately (decisions.md#resource-durations).
 */
export function withDurations(
  provider: ResourceProvider,
  { createSeconds, updateSeconds, deleteSeconds, runsUntilDeleted }: ResourceDurations,
): ResourceProvider {
  const update = provider.update?.bind(provider);
  return {
    ...provider,
    create(request) {
      return hasElapsed(request)
        ? complete(request)
        : delay(provider.create(request), createSeconds(request));
    },
    ...(update && {
      update: (request: HandlerRequest) =>
        hasElapsed(request) ? complete(request) : delay(update(request), updateSeconds),
    }),
    delete(request) {
      if (!runsUntilDeleted) {
        return hasElapsed(request)
          ? { status: 'SUCCESS' }
          : delay(provider.delete(request), deleteSeconds);
      }
      const isFirst = request.callbackContext === undefined && deleteSeconds > 0;
      return isFirst ? delay({ status: 'SUCCESS' }, deleteSeconds) : provider.delete(request);
    },
  };
}

/** Marks a resource as unfinished during the delay that `withDurations` adds to its creation. */
export function withCreationTracking(
  provider: ResourceProvider,
  facts: TypeFacts,
  store: ResourceStore,
): ResourceProvider {
  return wrapHandlers(provider, ['create'], ({ nowMs }, next) => {
    const event = next();
    if (event.status === 'FAILED' || event.model === undefined) return event;
    const identifier = getPrimaryIdentifier(facts, event.model);
    if (event.status === 'SUCCESS') {
      endCreation(store, facts.typeName, identifier);
    } else {
      const endsAtMs = addMs(nowMs, event.callbackDelaySeconds * SECOND_MS);
      beginCreation(store, facts.typeName, identifier, endsAtMs);
    }
    return event;
  });
}

/** Distinguishes the callback after the delay from those of the wrapped provider. */
function hasElapsed({ callbackContext }: HandlerRequest): boolean {
  return callbackContext?.['done'] === true;
}

function complete({ previous }: HandlerRequest): ProgressEvent {
  return { status: 'SUCCESS', ...(previous && { model: previous }) };
}

function delay(event: ProgressEvent, seconds: number): ProgressEvent {
  if (event.status !== 'SUCCESS' || seconds === 0) return event;
  return Object.assign(pollAfter(seconds, { done: true }), event.model && { model: event.model });
}
