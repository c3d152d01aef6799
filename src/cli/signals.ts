// Turns signals into the interrupt of a running command, or into its exit.

import { EXIT_INTERRUPTED } from './exit-codes.ts';
import type { Terminal } from './terminal.ts';

/** Shell convention: 128 plus the signal number. */
const TERMINATIONS = [
  ['SIGTERM', 143],
  ['SIGHUP', 129],
] as const;
/** A daemon that does not respond must not keep a terminated command alive. */
const CLEANUP_LIMIT_MS = 60_000;

export interface SignalPolicy {
  /** The command can run containers in a throwaway account, and removes them before it exits. */
  readonly removesContainers: boolean;
  /** Ctrl-C ends the whole command, and not only its current step. */
  readonly cancelsAllSteps: boolean;
}

interface SignalHandlers {
  interruptible(handler: () => void, action: string): void;
  /** Removes the handlers. Exits if the command was terminated. */
  end(): void;
}

/** The first Ctrl-C stops the run gracefully. The second exits immediately. */
export function createSignalHandlers(
  terminal: Terminal,
  printLine: (text: string) => void,
  beforeExit: () => void,
  {
    removesContainers,
    cancelsAllSteps,
    hidesCursor,
  }: SignalPolicy & { readonly hidesCursor: boolean },
): SignalHandlers {
  let step: { readonly interrupt: () => void; readonly action: string } | undefined;
  let isInterrupted = false;
  let terminationCode: number | undefined;
  const removals: (() => void)[] = [];
  const exit = (code: number): void => {
    beforeExit();
    terminal.exit(code);
  };
  const onInterrupt = (): void => {
    if (isInterrupted || step === undefined) return exit(EXIT_INTERRUPTED);
    isInterrupted = true;
    printLine(`Interrupted: ${step.action}. Press Ctrl-C again to exit immediately.`);
    step.interrupt();
  };
  const onTermination = (code: number): void => {
    if (!removesContainers) return exit(code);
    // A launcher such as npm forwards the signal that its whole process group has received.
    if (terminationCode !== undefined) return;
    terminationCode = code;
    const timer = setTimeout(() => exit(code), CLEANUP_LIMIT_MS);
    removals.push(() => clearTimeout(timer));
    step?.interrupt();
  };
  return {
    interruptible(interrupt, action) {
      step = { interrupt, action };
      isInterrupted &&= cancelsAllSteps;
      if (isInterrupted || terminationCode !== undefined) interrupt();
      if (removals.length > 0) return;
      removals.push(terminal.onSignal('SIGINT', onInterrupt));
      // A handler runs only between steps, whereas the default action ends even a busy process.
      // Process 1 has no default action.
      if (!removesContainers && !hidesCursor && process.pid !== 1) return;
      for (const [signal, code] of TERMINATIONS)
        removals.push(terminal.onSignal(signal, () => onTermination(code)));
    },
    end() {
      for (const removal of removals.splice(0)) removal();
      if (terminationCode !== undefined) exit(terminationCode);
    },
  };
}
