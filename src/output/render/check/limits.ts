// Says briefly what a check did not cover, guessed or assumed.

import { OPEN_FILES_ASSUMPTION } from '../../../base/common/index.ts';
import type { AreaCoverage, ProjectChoiceResult, ResultDocument } from '../../result/index.ts';
import { isNewError, UNCHANGED } from '../../result/index.ts';
import { outlineAssumptions } from '../assumption-text.ts';
import { renderList, renderNextStep } from '../footer-text.ts';
import { describeInvestigation } from '../investigation-text.ts';
import { listSkippedWork, markAssumption, NOT_CHECKED } from '../not-checked.ts';
import { listPlaceholders } from '../origin-text.ts';
import { describeChoice, isUncertain } from '../project-text.ts';
import { describeCoverage, ranNoContainer } from '../proof-text.ts';
import { joinFirst, pluralize } from '../text.ts';
import { SHOWN_CHANGES } from '../unchecked-changes.ts';
import { failsCheck } from '../verdict-text.ts';
import type { CheckOptions } from './problems.ts';

const LABEL_WIDTH = NOT_CHECKED.length;
const ITEMS_SHOWN = 3;
const PASS_ITEMS_SHOWN = 6;
/** A user of the printed URLs notices these differences, so even a short result has them. */
const URL_DIFFERENCE = / (runs locally without|has no local URL:|does not forward requests:) /;

/** Nearly every run assumes these. */
const ROUTINE = /^The account is bootstrapped |\(no drift\)$/;

export function renderLimits(
  result: ResultDocument,
  options: CheckOptions,
  itemsMax = ITEMS_SHOWN,
): string[] {
  const { project, diagnosis } = result;
  const render = (label: string, items: readonly string[]): string[] =>
    renderList(label.padEnd(LABEL_WIDTH), items, options);
  const describe = (isWanted: (choice: ProjectChoiceResult) => boolean): string[] =>
    (project?.choices ?? []).filter(isWanted).map((choice) => describeChoice(choice, options));
  const unread = [
    ...listSkippedWork(result, options),
    ...take(
      describe(({ kind }) => kind === 'file'),
      SHOWN_CHANGES,
    ),
  ];
  if (options.quiet) return render(NOT_CHECKED, unread);
  // Until an error is corrected, the limits matter less.
  const hasError = diagnosis.some(isNewError);
  const isShort = options.omits?.includes('assumptions') === true;
  const count = hasError || isShort ? 1 : itemsMax;
  const names = [...new Set(listPlaceholders(result).map(({ name }) => name))];
  const differences = result.assumptions.filter((text) => URL_DIFFERENCE.test(text));
  const assumptions = result.assumptions
    .filter((text) => !ROUTINE.test(text))
    .filter(
      (text) =>
        !differences.includes(text) && (text !== OPEN_FILES_ASSUMPTION || lacksFiles(result)),
    );
  const { shown, omitted } = outlineAssumptions(
    omitImpliedAssumptions({
      ...result,
      assumptions,
      decisiveAssumptions: (result.decisiveAssumptions ?? []).filter(
        ({ text }) => !ROUTINE.test(text),
      ),
    }),
    true,
  );
  const assumed = take(
    shown.map(({ text }) =>
      markAssumption(text.replace(/ \([^()]*not specified in a scenario\)/, '')),
    ),
    count,
    omitted,
  );
  // A hint follows the assumptions that it is about.
  const hinted = hasError || itemsMax === 1 ? -1 : shown.findIndex((one) => one.hint);
  if (hinted >= 0) assumed.splice(hinted + 1, 0, `→ ${shown[hinted]?.hint}`);
  const total = shown.length + omitted;
  const unused = describe(({ kind, chosen }) => kind !== 'file' && chosen === null);
  const coverage = [describeCoverage(omitRequests(result)).unchecked.join('; ')].filter(Boolean);
  const guesses = describe(isUncertain).map((text) => `guessed: ${text}`);
  const values = names[0]
    ? [`real values (placeholders for ${joinFirst(names, ITEMS_SHOWN)})`]
    : [];
  const own = shown.flatMap(({ text }) => (namesChanged(text, result) ? markAssumption(text) : []));
  const others = total - own.length;
  const isPassingChange = result.project && result.base && !failsCheck(result);
  const items = isPassingChange
    ? summarizePass([...unread, ...own, ...unused, ...differences], coverage, [
        ...values,
        ...(guesses[0] ? [pluralize(guesses.length, 'guessed input')] : []),
        ...(others > 0 ? [pluralize(others, own[0] ? 'other assumption' : 'assumption')] : []),
      ])
    : [
        ...unread,
        ...take(unused, count),
        ...coverage,
        ...take(guesses, count),
        ...values,
        ...take(differences, count),
        ...(isShort && total > 0 ? [`${pluralize(total, 'assumption')} (--verbose)`] : assumed),
      ];
  return [
    ...describeInvestigation(result).flatMap(({ label, text }) => render(label, [text])),
    ...render(NOT_CHECKED, items),
    ...(result.failedOnWarnings ? [] : renderNextStep(result, 'Next'.padEnd(LABEL_WIDTH), options)),
  ];
}

/**
 * Fits a passing change into three rows. What the check supposes about the project is the same for
 * each change, so it is only counted.
 */
function summarizePass(
  skipped: readonly string[],
  coverage: readonly string[],
  supposed: readonly string[],
): string[] {
  const counts = supposed.length > 0 ? [`${supposed.join(', ')} (--verbose)`] : [];
  const general = [...coverage, ...counts];
  if (skipped.length + general.length <= ITEMS_SHOWN) return [...skipped, ...general];
  const shown = take(skipped, PASS_ITEMS_SHOWN);
  const half = Math.ceil(shown.length / 2);
  return [shown.slice(0, half), shown.slice(half), general]
    .filter((row) => row.length > 0)
    .map((row) => row.join('; '));
}

/** Whether an assumption names a resource that the update has touched. */
function namesChanged(text: string, { stacks }: ResultDocument): boolean {
  const words = new Set(text.match(/\w+/g));
  return stacks.some(({ events, stackName }) =>
    events.some(({ logicalId }) => logicalId !== stackName && words.has(logicalId)),
  );
}

function lacksFiles({ diagnosis }: ResultDocument): boolean {
  return diagnosis
    .flatMap(({ evidence }) => evidence)
    .some(({ text }) => /EMFILE|open files|file descriptors/i.test(text));
}

/** An area that a simulation did not check stands for its assumptions, unless one could decide the verdict. */
function omitImpliedAssumptions(result: ResultDocument): ResultDocument {
  const { proof, runtime, assumptions } = result;
  if (runtime.kind !== 'simulation') return result;
  const { areas = [] } = proof ?? {};
  const open: readonly string[] = [
    ...areas.flatMap(({ area, status }) => (status === 'unchecked' ? area : [])),
    ...(ranNoContainer(areas) ? ['container-start'] : []),
  ];
  return {
    ...result,
    assumptions: assumptions.filter((text) => !open.includes(proof?.assumptionKinds?.[text] ?? '')),
  };
}

/**
 * The user cannot act on a request that had only the checks of its schema, or on the absence of requests
 * while containers run. Placeholders have their own line.
 */
function omitRequests({ proof, runtime }: ResultDocument): ResultDocument['proof'] {
  const hasRun =
    runtime.kind === 'docker' && proof?.areas.some(({ status }) => status !== 'unchecked');
  const isOmitted = ({ area, status, reasons }: AreaCoverage): boolean =>
    area === 'requests' && (status === 'partial' || (!!hasRun && `${reasons}` === UNCHANGED));
  return proof && { ...proof, areas: proof.areas.filter((one) => !isOmitted(one)) };
}

function take(items: readonly string[], count: number, omitted = 0): string[] {
  const shown = items.slice(0, count);
  const more = items.length - shown.length + omitted;
  return more === 0 ? shown : [...shown.slice(0, -1), `${shown.at(-1)}; ${more} more (--verbose)`];
}
