import type { RecordedEvent } from '../../src/base/events/index.ts';
import type { Outcome, Progress } from '../../src/deploy/requests/index.ts';

/** A command that runs in the background. */
export interface OperationHandle {
  /** Resolves at the first stack event, or when the command ends without one. Never rejects. */
  readonly started: Promise<void>;
  readonly outcome: Promise<Outcome>;
  /** The events so far. The store only shows a simulated operation after it has finished. */
  readonly events: readonly RecordedEvent[];
  /** Has the effect of Ctrl-C. */
  interrupt(): void;
}

/**
 * Starts a command without waiting for it. Commands in one workspace run one at a time.
 *
 * @example startCommand((progress) => runDeploy(workspace, { ...request, ...progress }))
 */
export function startCommand(command: (progress: Progress) => Promise<Outcome>): OperationHandle {
  const events: RecordedEvent[] = [];
  let onStart: () => void;
  const started = new Promise<void>((resolve) => {
    onStart = resolve;
  });
  let onInterrupt: (() => void) | undefined;
  let isInterrupted = false;
  const outcome = command({
    recorded(batch) {
      events.push(...batch);
      if (batch.some(({ type }) => type === 'stack')) onStart();
    },
    interruptible(interrupt) {
      // Deliver an interrupt that arrived while the command was waiting for the lock.
      if (isInterrupted && onInterrupt === undefined) interrupt();
      onInterrupt = interrupt;
    },
  });
  void Promise.allSettled([outcome]).then(() => onStart());
  const interrupt = () => {
    isInterrupted = true;
    onInterrupt?.();
  };
  return { started, outcome, events, interrupt };
}
