import { setImmediate } from 'node:timers/promises';
import { getContext } from './context.ts';

/** Ends the work of a call whose signal has aborted. The command that took the signal catches it. */
export class AbortedError extends Error {}

const YIELD_INTERVAL_MS = 10;
let yieldedAtMs = 0;

/** A caller that passes a signal also handles the signals of its process. */
export function hasAbortSignal(): boolean {
  return getContext().signal !== undefined;
}

export function throwIfAborted(): void {
  if (getContext().signal?.aborted) throw new AbortedError('The call was aborted');
}

/** Lets timers and messages abort a busy call. It does nothing in a call without a signal. */
export async function receiveAbort(): Promise<void> {
  if (!hasAbortSignal()) return;
  if (performance.now() - yieldedAtMs > YIELD_INTERVAL_MS) {
    // One turn of the event loop can end before its timers and its poll.
    await setImmediate();
    await setImmediate();
    yieldedAtMs = performance.now();
  }
  throwIfAborted();
}

/** Calls a listener when the call is aborted, or at once if it is. Returns a function that undoes it. */
export function onAbort(listener: () => void): () => void {
  const { signal } = getContext();
  if (signal?.aborted) listener();
  else signal?.addEventListener('abort', listener);
  return () => signal?.removeEventListener('abort', listener);
}
