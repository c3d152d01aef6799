// Repeats a check with edited files, which exist only in memory.

import { ignoreUserError } from '../../../../base/common/index.ts';
import {
  canFailCheck,
  formatFault,
  hasTrait,
  identifySubject,
} from '../../../../base/findings/index.ts';
import { resolve, runWithOverlays } from '../../../../base/host/index.ts';
import { isSameFault, listFoundFaults } from '../../../../deploy/pipeline/finding-identity.ts';
import { restoreRepeatedWarnings } from '../../../../deploy/pipeline/remote-findings.ts';
import { createVariants, type Tried } from '../../../../deploy/variants/variants.ts';
import {
  type FindingResult,
  findOwningStack,
  getFaults,
  isNewFault,
  type ResultDocument,
} from '../../../../output/result/index.ts';
import { UNNAMED } from '../../conclude/merge-environments.ts';
import { editFiles, type FileEdit } from './edits.ts';

/** A search that has failed this often is unlikely to succeed. */
const FAILURES_MAX = 10;

export interface Trial {
  /** Undefined if the edits make the project unusable. */
  readonly result?: ResultDocument;
  /** The findings of the change that the trial does not have. */
  readonly solved: readonly FindingResult[];
  /** The errors, warnings and outside dependencies that only the trial has. */
  readonly added: readonly FindingResult[];
  /** Set if it has a fault of the base that the change has repaired. */
  readonly restoresFault?: boolean;
}

export interface Trials {
  /**
   * Returns undefined if no trial is left. Repeating one is free.
   *
   * @param focus - The trial can then omit other environments than that of this finding
   */
  run(edits: readonly FileEdit[], focus?: FindingResult): Promise<Trial | undefined>;
  readonly interrupted: boolean;
  /** Whether a trial was wanted after the last one. */
  readonly isExhausted: boolean;
}

/** Simulates the project's templates again, and runs no program. */
export type Recheck = (index: number, environment: string | undefined) => Promise<ResultDocument>;

interface Input {
  readonly edits: readonly FileEdit[];
  readonly environment: string | undefined;
}

type NewFault = ReturnType<typeof listFoundFaults>[number] & { readonly subject: string };

/** @param first - The environment that every trial includes */
export function createTrials(
  original: ResultDocument,
  directory: string,
  check: Recheck,
  first = UNNAMED,
): Trials {
  let count = 0;
  let failures = 0;
  const variants = createVariants<Input, ResultDocument | undefined, NewFault>({
    identify: ({ edits, environment }) => [identifyEdits(edits), environment],
    simulate: ({ edits, environment }) =>
      runWithEdits(edits, directory, () => check(count++, environment)),
    list: (result) => (result ? listNewFaults(result, first) : []),
    isSame: isSameFault,
  });
  const before = listNewFaults(original, first);
  const blocks = original.diagnosis.some((one) => isNewFault(one) && canFailCheck(one));
  // With an invalid base, a trial also deploys the ancestors.
  const repeatsCheck = original.diagnosis.some(({ code }) => code === 'BASE-FAILED');
  // A failed trial of all environments counts once for each of them.
  const cost = new Set(original.stacks.map(({ environment }) => environment)).size;
  const admitted = new Set<string>();
  const trials = {
    interrupted: false,
    isExhausted: false,
    async run(edits: readonly FileEdit[], focus?: FindingResult): Promise<Trial | undefined> {
      const whole = { edits, environment: undefined };
      const environment = focus && !variants.has(whole) && findEnvironment(focus, original);
      const input = { edits, environment: environment || undefined };
      const isNew = !variants.has(input);
      if (isNew && trials.interrupted) return undefined;
      // The answer in one environment is confirmed in all.
      const isNeeded =
        admitted.has(identifyEdits(edits)) ||
        (blocks && !repeatsCheck && admitted.values().every(isEmpty));
      const claim = { gain: blocks ? 'repair' : 'warning', isNeeded, repeatsCheck } as const;
      const tried =
        isNew && failures >= FAILURES_MAX
          ? undefined
          : await variants.explore(input, before, claim);
      trials.isExhausted ||= tried === undefined;
      trials.interrupted ||= tried?.run?.interrupted === true;
      if (tried === undefined || tried.run?.interrupted) return undefined;
      admitted.add(identifyEdits(edits));
      const trial = describeTrial(original, tried, first);
      const hasFailed =
        !trial.solved[0] || trial.added.some(({ severity }) => severity === 'error');
      if (isNew && hasFailed && !input.environment && edits.length > 0) failures += cost;
      return trial;
    },
  };
  return trials;
}

function identifyEdits(edits: readonly FileEdit[]): string {
  return edits
    .map((one) => JSON.stringify([one.path, one.offset, one.after, one.status]))
    .sort()
    .join();
}

function isEmpty(key: string): boolean {
  return key === '';
}

/** Returns undefined if the edits make the project unusable. */
function runWithEdits(
  edits: readonly FileEdit[],
  directory: string,
  check: () => Promise<ResultDocument>,
): Promise<ResultDocument | undefined> {
  const texts = [...editFiles(edits)].map(([path, text]) => [resolve(directory, path), text]);
  const removed = edits
    .filter(({ status }) => status === 'added' || status === 'renamed')
    .map(({ path }) => resolve(directory, path));
  return runWithOverlays(Object.fromEntries(texts), removed, check).catch(ignoreUserError);
}

type Subject = Parameters<typeof identifySubject>[0];

/** Returns undefined if the result has only the first environment. */
function findEnvironment(finding: Subject, { stacks }: ResultDocument): string | undefined {
  const owner = findOwningStack(finding, stacks);
  return stacks.find(({ stackName }) => stackName === owner)?.environment;
}

/** Whether a stack's name includes its environment depends on which other stacks were simulated. */
function identifyIn(run: ResultDocument, finding: Subject, first: string): string {
  const label = ` (${findEnvironment(finding, run) ?? first})`;
  return identifySubject(finding, run.stacks).replace(label, '') + label;
}

function listNewFaults(run: ResultDocument, first: string): readonly NewFault[] {
  return listFoundFaults(restoreRepeatedWarnings(run))
    .filter(({ finding }) => isNewFault(finding))
    .map((one) => ({
      ...one,
      subject: identifyIn(run, { ...one.finding, logicalId: one.owner }, first),
    }));
}

/** A finding that is only changed or suppressed is not solved. */
function describeTrial(
  original: ResultDocument,
  { run: result, came: added, went }: Tried<ResultDocument | undefined, NewFault>,
  first: string,
): Trial {
  if (result === undefined) return { solved: [], added: [] };
  const identify = (finding: Subject, run: ResultDocument) => identifyIn(run, finding, first);
  const kept = [...added.map(({ finding }) => finding), ...(result.suppressed ?? [])].map((one) =>
    identify(one, result),
  );
  const solved = went.filter(({ finding }) => !kept.includes(identify(finding, original)));
  const listOld = (run: ResultDocument): readonly string[] =>
    run.diagnosis
      .filter((one) => one.introduced === false && one.severity !== 'note')
      .map((one) => identify(one, run));
  const remaining = original.diagnosis.map((one) => identify(one, original));
  // The edits can remove what another part of the change has begun to use.
  const needed = new Set(original.diagnosis.filter(namesOutside).map(identifyNeed));
  const orphans = result.diagnosis.filter(
    (one) => namesOutside(one) && !needed.has(identifyNeed(one)),
  );
  return {
    result,
    restoresFault: listOld(result).some((one) => !remaining.includes(one)),
    solved: [...new Set(solved.map(({ finding }) => finding))],
    added: [...new Set(added.map(({ finding }) => finding)), ...orphans],
  };
}

function namesOutside({ code }: FindingResult): boolean {
  return hasTrait(code, 'names-outside');
}

/** The command that looks for a resource is the same wherever a template names it. */
function identifyNeed(finding: FindingResult): string {
  return finding.command ?? getFaults(finding).map(formatFault).join('\n');
}
