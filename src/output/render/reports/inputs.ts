/** What a report states under its headline: where the stacks ran, and with which guesses. */

import type { ResultDocument } from '../../result/index.ts';
import { outlineAssumptions } from '../assumption-text.ts';
import { describeUncheckedEntries } from '../checklist-text.ts';
import { describeInvestigation } from '../investigation-text.ts';
import { describePlaceholders } from '../origin-text.ts';
import { describeChoice } from '../project-text.ts';
import { describeCoverage } from '../proof-text.ts';
import { listUncheckedChanges, SHOWN_CHANGES, UNCHECKED_CHANGE } from '../unchecked-changes.ts';
import { listUncheckedFacts } from '../unchecked-facts.ts';

export interface LabeledText {
  readonly label: string;
  readonly text: string;
}

const SHOWN_ITEMS = 3;

const RUNTIME_NAMES = {
  simulation: 'simulated',
  docker: 'run locally with Docker',
  kubernetes: 'run on Kubernetes',
  aws: 'on AWS',
} as const;

/** Lists the environment, the placeholders, the unread files and the decisive assumptions. */
export function summarizeInputs(result: ResultDocument): readonly LabeledText[] {
  const unread = result.project?.choices.filter(({ kind }) => kind === 'file') ?? [];
  const files = unread.map(({ subject }) => subject);
  const decisive = result.stacks.some(({ failure }) => failure === null)
    ? listAssumptions({ ...result, assumptions: [] }, true)
    : [];
  return [
    { label: 'Environment', text: describeEnvironment(result) },
    ...listUncheckedChanges(result, SHOWN_CHANGES).map((text) => ({
      label: UNCHECKED_CHANGE,
      text,
    })),
    ...[...describeUncheckedEntries(result), ...listUncheckedFacts(result)].map((text) => ({
      label: 'Not checked',
      text,
    })),
    ...summarizeList('Placeholders', describePlaceholders(result)),
    ...summarizeList('Not read', files),
    ...(result.base?.unreproduced ?? []).map((text) => ({ label: 'Base incomplete', text })),
    ...describeInvestigation(result),
    ...summarizeList('Next', [result.investigation?.next?.command ?? []].flat()),
    ...decisive.map((text) => ({ label: 'Assumed', text })),
  ];
}

/** Lists the coverage, and the riskiest assumptions that `summarizeInputs` leaves out. */
export function summarizeProof(result: ResultDocument): readonly LabeledText[] {
  const { decisiveAssumptions = [], ...rest } = result;
  const assumptions = result.assumptions.filter((one) =>
    decisiveAssumptions.every(({ text }) => text !== one),
  );
  const assumed = { label: 'Assumed', items: listAssumptions({ ...rest, assumptions }, true) };
  return [...describeCoverage(result.proof), assumed].flatMap(({ label, items }) =>
    items.map((text) => ({ label, text })),
  );
}

/** Returns the complete lists, which a report folds. */
export function listAppendices(result: ResultDocument) {
  const placeholders = describePlaceholders(result);
  const choices = result.project?.choices ?? [];
  const changes = listUncheckedChanges(result);
  return [
    { title: UNCHECKED_CHANGE, items: changes.length > SHOWN_CHANGES ? changes : [] },
    { title: 'Assumptions', items: listAssumptions(result, false) },
    { title: 'Placeholders', items: placeholders.length > SHOWN_ITEMS ? placeholders : [] },
    { title: 'Project', items: choices.map((choice) => describeChoice(choice, { verbose: true })) },
  ].filter(({ items }) => items.length > 0);
}

function summarizeList(label: string, items: readonly string[]): readonly LabeledText[] {
  const more = items.length > SHOWN_ITEMS ? `; and ${items.length - SHOWN_ITEMS} more` : '';
  const text = `${items.slice(0, SHOWN_ITEMS).join('; ')}${more}`;
  return items.length === 0 ? [] : [{ label, text }];
}

function listAssumptions(result: ResultDocument, isBrief: boolean): readonly string[] {
  return outlineAssumptions(result, isBrief).shown.map(({ text, hint }) =>
    hint === undefined ? text : `${text} → ${hint}`,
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
