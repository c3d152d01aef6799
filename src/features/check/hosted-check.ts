import { onAbort, runWithCache, runWithHost } from '../../base/host/index.ts';
import { runUntilAborted } from '../../deploy/documents/abortable.ts';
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
    return await runUntilAborted(() => runCheck(workspace, { ...request, interruptible }));
  } finally {
    stopListening?.();
  }
}
