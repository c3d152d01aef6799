import { hasAbortSignal, receiveAbort } from './abort.ts';

/** Synchronous work that yields wherever it can be aborted. */
export type Steps<Result> = Generator<undefined, Result, undefined>;

/** Maps a list with one step for each item. */
export function* mapInSteps<Item, Result>(
  items: readonly Item[],
  convert: (item: Item) => Result,
): Steps<Result[]> {
  const results: Result[] = [];
  for (const item of items) {
    results.push(convert(item));
    yield;
  }
  return results;
}

/** Runs all steps without a pause. */
export function finishSteps<Result>(steps: Steps<Result>): Result {
  let step = steps.next();
  while (!step.done) step = steps.next();
  return step.value;
}

/** Runs all steps, unless the call is aborted between two of them. */
export async function runSteps<Result>(steps: Steps<Result>): Promise<Result> {
  if (!hasAbortSignal()) return finishSteps(steps);
  for (;;) {
    await receiveAbort();
    const step = steps.next();
    if (step.done) return step.value;
  }
}
