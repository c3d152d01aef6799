import {
  type BaseRun,
  markAge,
  markFindings,
  markResult,
} from '../../../../deploy/pipeline/new-findings.ts';
import type { FindingResult, ResultDocument } from '../../../../output/result/index.ts';

/**
 * Sets `introduced` on the findings of a run that was no update. An update compares its own.
 *
 * @param directories - Where the two versions are
 */
export function markRun<Run extends BaseRun>(
  run: Run,
  before: readonly BaseRun[],
  directories: readonly string[] = [],
): Run {
  return { ...run, diagnosis: markFindings(run, before, directories) };
}

/**
 * A finding is old if the deployed stacks have it, or if the base has it under the same facts.
 *
 * @param result - An update of the deployed stacks, which has compared its findings with theirs
 * @param runs - The same update with the base
 */
export function markAccountUpdate(
  result: ResultDocument,
  runs: readonly BaseRun[],
  directories: readonly string[],
): ResultDocument {
  // What was not read can hide a fault of the change.
  const before = runs.map((run) => ({
    ...run,
    diagnosis: run.diagnosis.filter(({ code }) => code !== 'FACTS-UNREAD'),
  }));
  const marked = markResult(result, before, directories);
  return {
    ...result,
    diagnosis: keepOld(result.diagnosis, marked.diagnosis),
    ...(result.suppressed && { suppressed: keepOld(result.suppressed, marked.suppressed ?? []) }),
  };
}

function keepOld<Item extends { readonly introduced?: boolean }>(
  own: readonly Item[],
  compared: readonly Item[],
): readonly Item[] {
  return compared.map((one, index) => (own[index]?.introduced === false ? own[index] : one));
}

export function isOldWarning({ severity, introduced }: FindingResult): boolean {
  return severity === 'warning' && introduced === false;
}

/**
 * A deployed template can have a warning only because its sources are unknown.
 *
 * @param files - The update of the base without the account. What is new there stays new.
 */
export function markSourceWarnings(result: ResultDocument, files: ResultDocument): ResultDocument {
  const added = files.base?.deployed ? files.diagnosis.filter((one) => one.introduced) : [];
  const isAdded = markFindings(result, [{ ...files, diagnosis: added }]).map(
    (one) => !one.introduced,
  );
  const diagnosis = result.diagnosis.map((one, index) =>
    isOldWarning(one) ? markAge(one, !isAdded[index]) : one,
  );
  return { ...result, diagnosis };
}
