import { setTimeout } from 'node:timers/promises';

/** Repeats a task whose input changes. Runs never overlap, and only the newest one counts. */
export interface Runner {
  /** Aborts the current run, and starts another after the delay unless a newer one replaces it. */
  restart(delayMs: number): void;
  abort(): void;
  /** Resolves when no run is in progress or waiting. */
  settle(): Promise<void>;
}

export function createRunner(
  task: (signal: AbortSignal) => Promise<void>,
  onError: (error: unknown) => void,
): Runner {
  let controller = new AbortController();
  let last = Promise.resolve();
  return {
    restart(delayMs) {
      controller.abort();
      controller = new AbortController();
      const { signal } = controller;
      last = Promise.all([last, wait(delayMs, signal)])
        .then(() => (signal.aborted ? undefined : task(signal)))
        .catch(onError);
    },
    abort: () => controller.abort(),
    async settle() {
      let awaited: Promise<void>;
      do {
        awaited = last;
        await awaited;
      } while (awaited !== last);
    },
  };
}

async function wait(delayMs: number, signal: AbortSignal): Promise<void> {
  await setTimeout(delayMs, undefined, { signal }).catch((error: unknown) => {
    if (!signal.aborted) throw error;
  });
}
