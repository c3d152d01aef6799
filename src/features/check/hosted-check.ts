import {
  AbortedError,
  onAbort,
  receiveAbort,
  runWithCache,
  runWithHost,
} from '../../base/host/index.ts';
import {
  buildResultDocument,
  markInterrupted,
  summarizeRuns,
} from '../../deploy/documents/result-document.ts';
import type { CheckRequest, Outcome } from '../../deploy/requests/index.ts';
import type { Workspace } from '../../deploy/workspace/workspace.ts';
import { runCheck } from './run-check.ts';

/** Checks a project with the working directory, the files, the signal and the cache of the request. */
export async function runHostedCheck(workspace: Workspace, input: CheckRequest): Promise<Outcome> {
  const { cwd, signal, overlays, confine, cache, ...request } = input;
  return runWithHost(input, () =>
    runWithCache(cache, () =>
      signal ? runAbortable(workspace, request) : runCheck(workspace, request),
    ),
  );
}

async function runAbortable(workspace: Workspace, request: CheckRequest): Promise<Outcome> {
  let stopListening: (() => void) | undefined;
  // An interrupt wakes a run that waits for containers, a build or a function.
  const interruptible = (interrupt: () => void, what: string) => {
    stopListening?.();
    stopListening = onAbort(interrupt);
    request.interruptible?.(interrupt, what);
  };
  try {
    await receiveAbort();
    const outcome = await runCheck(workspace, { ...request, interruptible });
    await receiveAbort();
    return outcome;
  } catch (error) {
    if (!(error instanceof AbortedError)) throw error;
    const empty = buildResultDocument({ ...summarizeRuns([], []), seed: 0 });
    return { result: markInterrupted(empty), interrupted: true };
  } finally {
    stopListening?.();
  }
}
