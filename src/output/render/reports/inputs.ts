/** What a report states under its headline: where the stacks ran, and with which guesses. */

import type { ResultDocument } from '../../result/index.ts';
import { outlineAssumptions } from '../assumption-text.ts';
import { describeInvestigation } from '../investigation-text.ts';
import { listSkippedWork, markAssumption, markPlaceholder, NOT_CHECKED } from '../not-checked.ts';
import { describePlaceholders } from '../origin-text.ts';
import { describeChoice } from '../project-text.ts';
import { describeCoverage } from '../proof-text.ts';
import { listUncheckedChanges, SHOWN_CHANGES } from '../unchecked-changes.ts';

export interface LabeledList {
  readonly label: string;
  readonly items: readonly string[];
}

const SHOWN_ITEMS = 3;

const RUNTIME_NAMES = {
  simulation: 'simulated',
  docker: 'run locally with Docker',
  kubernetes: 'run on Kubernetes',
  aws: 'on AWS',
} as const;

/** Lists the environment, the placeholders, the unread files and the decisive assumptions. */
export function summarizeInputs(result: ResultDocument): readonly LabeledList[] {
  const unread = result.project?.choices.filter(({ kind }) => kind === 'file') ?? [];
  const files = unread.map(({ subject }) => subject);
  const decisive = result.stacks.some(({ failure }) => failure === null)
    ? listAssumptions({ ...result, assumptions: [] }, true)
    : [];
  const unchecked = [
    ...listSkippedWork(result),
    ...summarizeList(files).map((text) => `not read: ${text}`),
    ...summarizeList(describePlaceholders(result)).map(markPlaceholder),
    ...decisive,
  ];
  return [
    { label: 'Environment', items: [describeEnvironment(result)] },
    ...describeInvestigation(result).map(({ label, text }) => ({ label, items: [text] })),
    { label: NOT_CHECKED, items: unchecked },
    { label: 'Next', items: [result.investigation?.next?.command ?? []].flat() },
  ].filter(({ items }) => items.length > 0);
}

/** Lists the coverage, and the riskiest assumptions that `summarizeInputs` leaves out. */
export function summarizeProof(result: ResultDocument): readonly LabeledList[] {
  const { decisiveAssumptions = [], ...rest } = result;
  const assumptions = result.assumptions.filter((one) =>
    decisiveAssumptions.every(({ text }) => text !== one),
  );
  const assumed = listAssumptions({ ...rest, assumptions }, true);
  return [
    { label: 'Checked', items: describeCoverage(result.proof).checked },
    { label: NOT_CHECKED, items: [...describeCoverage(result.proof).unchecked, ...assumed] },
  ].filter(({ items }) => items.length > 0);
}

/** Returns the complete lists, which a report folds. */
export function listAppendices(result: ResultDocument) {
  const placeholders = describePlaceholders(result);
  const choices = result.project?.choices ?? [];
  const changes = listUncheckedChanges(result);
  const unchecked = [
    ...(changes.length > SHOWN_CHANGES ? changes : []),
    ...listAssumptions(result, false),
    ...(placeholders.length > SHOWN_ITEMS ? placeholders.map(markPlaceholder) : []),
  ];
  return [
    { title: `${NOT_CHECKED}, in detail`, items: unchecked },
    { title: 'Project', items: choices.map((choice) => describeChoice(choice, { verbose: true })) },
  ].filter(({ items }) => items.length > 0);
}

function summarizeList(items: readonly string[]): string[] {
  const more = items.length > SHOWN_ITEMS ? `; and ${items.length - SHOWN_ITEMS} more` : '';
  const text = `${items.slice(0, SHOWN_ITEMS).join('; ')}${more}`;
  return items.length === 0 ? [] : [text];
}

function listAssumptions(result: ResultDocument, isBrief: boolean): readonly string[] {
  return outlineAssumptions(result, isBrief).shown.map(({ text, hint }) =>
    markAssumption(hint === undefined ? text : `${text} → ${hint}`),
  );
}

/** For example, `staging; account 000000000000 in us-east-1; simulated`. */
function describeEnvironment({ stacks, runtime, project, base }: ResultDocument): string {
  // A stack that was not deployed has no ID.
  const places = stacks.flatMap(({ stackId }) => {
    const [, , , region, account] = stackId?.split(':') ?? [];
    return account === undefined ? [] : `account ${account} in ${region}`;
  });
  const isDeployed = runtime.kind === 'aws' || stacks.some(({ operation }) => operation !== null);
  return [
    project?.environment ?? [],
    [...new Set(places)].join(', ') || [],
    isDeployed ? RUNTIME_NAMES[runtime.kind] : 'nothing was deployed',
    base === undefined ? [] : `as an update of ${base.target}`,
  ]
    .flat()
    .join('; ');
}
