// Ranks assumptions by their kind, and selects those that a result leads with.

import {
  type AssumptionKind,
  type AssumptionTopic,
  toAssumptionTopic,
} from '../../base/events/index.ts';
import type { CompiledTemplate } from '../../input/language/index.ts';
import type { DecisiveAssumption, ResultDocument, StackResult } from '../../output/result/index.ts';

export interface AssumingReport {
  readonly result: StackResult;
  readonly assumptions: readonly string[];
  /** The kind of each assumption that has one, by its text. */
  readonly assumptionKinds?: ReadonlyMap<string, AssumptionKind>;
  readonly compiled?: Pick<CompiledTemplate, 'storedValueAssumptions'>;
}

export type RankedAssumptions = Pick<ResultDocument, 'assumptions' | 'decisiveAssumptions'>;

/**
 * Riskiest first. A thing that the template names comes before what every simulation assumes.
 * The CDK's own custom resources rarely fail.
 */
const RISK_ORDER: readonly (AssumptionKind | undefined)[] = [
  'stored-value',
  'runnable-handler',
  'handler',
  'readable-dependency',
  'dependency',
  'container-start',
  'health',
  'permissions',
  'network',
  'capacity',
  undefined,
  'custom-resource',
];

const DECISIVE: { readonly [Kind in AssumptionKind]?: Omit<DecisiveAssumption, 'text'> } = {
  'stored-value': { kind: 'stored-value', option: '--from-aws' },
  'runnable-handler': { kind: 'handler', option: '--run-functions' },
  handler: { kind: 'handler' },
  'readable-dependency': { kind: 'dependency', option: '--from-aws' },
  dependency: { kind: 'dependency' },
};

export function rankAssumptions(reports: readonly AssumingReport[]): RankedAssumptions {
  const kinds = mapKinds(reports);
  const assumptions = sortByKind(
    reports.flatMap((report) => report.assumptions),
    kinds,
  );
  // No option of `deploy` says anything about a deletion.
  const isDeletion = reports.every(({ result }) => result.operation === 'DELETE');
  const decisiveAssumptions = assumptions.flatMap((text) => {
    const kind = kinds.get(text);
    const decisive = kind && DECISIVE[kind];
    if (decisive === undefined) return [];
    return isDeletion ? { text, kind: decisive.kind } : { text, ...decisive };
  });
  return { assumptions, ...(decisiveAssumptions.length > 0 && { decisiveAssumptions }) };
}

/** Combines the assumptions of deployments that `check` made in separate accounts. */
export function mergeAssumptions(
  results: readonly Pick<ResultDocument, 'assumptions' | 'decisiveAssumptions' | 'proof'>[],
): RankedAssumptions {
  const texts = results.flatMap((result) => result.assumptions);
  const decisive = new Map(
    results.flatMap(({ decisiveAssumptions = [] }) =>
      decisiveAssumptions.map((one) => [one.text, one] as const),
    ),
  );
  const kinds = new Map<string, AssumptionKind>([
    ...results.flatMap(({ proof }) => Object.entries(proof?.assumptionKinds ?? {})),
    ...[...decisive].map(([text, { kind }]) => [text, kind] as const),
  ]);
  const assumptions = sortByKind(texts, kinds);
  const decisiveAssumptions = assumptions.flatMap((text) => decisive.get(text) ?? []);
  return { assumptions, ...(decisiveAssumptions.length > 0 && { decisiveAssumptions }) };
}

/** Returns what each assumption with a kind is about, by its text. */
export function mapTopics(
  reports: readonly AssumingReport[],
): ReadonlyMap<string, AssumptionTopic> {
  const texts = new Set(reports.flatMap(({ assumptions }) => assumptions));
  const kinds = [...mapKinds(reports)].filter(([text]) => texts.has(text));
  return new Map(kinds.map(([text, kind]) => [text, toAssumptionTopic(kind)]));
}

function sortByKind(texts: readonly string[], kinds: ReadonlyMap<string, AssumptionKind>) {
  const getRank = (text: string) => RISK_ORDER.indexOf(kinds.get(text));
  return [...new Set(texts)].sort((a, b) => getRank(a) - getRank(b));
}

function mapKinds(reports: readonly AssumingReport[]): ReadonlyMap<string, AssumptionKind> {
  return new Map(
    reports.flatMap(({ assumptionKinds = [], compiled }) => [
      ...assumptionKinds,
      ...(compiled?.storedValueAssumptions ?? []).map((text) => [text, 'stored-value'] as const),
    ]),
  );
}
