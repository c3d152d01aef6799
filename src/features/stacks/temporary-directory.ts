import { rmSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import { createTemporaryDirectory, forgetInputs } from '../../base/common/index.ts';
import { allowDirectory, hasAbortSignal, scheduleCleanUp } from '../../base/host/index.ts';
import { getRunPrefix } from '../../base/store/index.ts';

/** Process 1 has no default action, so these signals do not end it. */
const SIGNALS = process.pid === 1 ? [] : (['SIGINT', 'SIGTERM', 'SIGHUP'] as const);
/** Concurrent runs share one set of listeners. */
const directories = new Map<string, { readonly handlesSignals: boolean }>();

/** Runs an action with a private directory, which is removed afterward or when the process ends. */
export async function withTemporaryDirectory<T>(
  action: (directory: string) => Promise<T>,
): Promise<T> {
  const directory = createTemporaryDirectory(getRunPrefix());
  directories.set(directory, { handlesSignals: !hasAbortSignal() });
  updateListeners();
  try {
    return await allowDirectory(directory, () => action(directory));
  } finally {
    await scheduleCleanUp(async () => {
      try {
        remove(directory);
        await receiveSignals(); // A pending signal would be lost with its listener.
      } finally {
        directories.delete(directory);
        updateListeners();
      }
    });
  }
}

/** Handles the signals that arrived while the process was busy. One turn can end before the poll. */
export async function receiveSignals(): Promise<void> {
  await setImmediate();
  await setImmediate();
}

function updateListeners(): void {
  const events: NodeJS.EventEmitter = process;
  const uses = [...directories.values()];
  for (const event of ['exit', ...SIGNALS]) {
    const listener = event === 'exit' ? removeAll : onSignal;
    if (!uses.some(({ handlesSignals }) => handlesSignals || event === 'exit'))
      events.off(event, listener);
    else if (!events.listeners(event).includes(listener)) events.prependListener(event, listener);
  }
}

/** Another listener decides whether the process ends, as it would without this one. */
function onSignal(signal: NodeJS.Signals): void {
  if (process.listenerCount(signal) > 1) {
    // Some listeners end the process only if they are alone.
    process.off(signal, onSignal);
    process.nextTick(updateListeners);
    return;
  }
  try {
    removeAll();
  } finally {
    process.off(signal, onSignal);
    process.kill(process.pid, signal);
  }
}

function removeAll(): void {
  for (const directory of directories.keys()) remove(directory);
}

function remove(directory: string): void {
  // An app that was just killed can still be writing.
  rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
  forgetInputs(directory);
}
