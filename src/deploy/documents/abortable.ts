import { AbortedError, receiveAbort } from '../../base/host/index.ts';
import type { Outcome } from '../requests/index.ts';
import { buildResultDocument, markInterrupted, summarizeRuns } from './result-document.ts';

/** Returns an interrupted outcome without stacks if the signal of the call aborts. */
export async function runUntilAborted(command: () => Promise<Outcome>): Promise<Outcome> {
  try {
    await receiveAbort();
    const outcome = await command();
    await receiveAbort();
    return outcome;
  } catch (error) {
    if (!(error instanceof AbortedError)) throw error;
    const empty = buildResultDocument({ ...summarizeRuns([], []), seed: 0 });
    return { result: markInterrupted(empty), interrupted: true };
  }
}
