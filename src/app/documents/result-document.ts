import { type GeneratedPlaceholder, maskNoEchoDeep } from '../../language/index.ts';
import {
  addRisks,
  type Finding,
  type FindingWithCandidates,
  getWorstVerdict,
  type ResultDocument,
  type RuntimeSummary,
  type StackResult,
} from '../../result/index.ts';
import { isRealTime } from '../backends/backends.ts';
import { mergeSharedCauses } from './shared-causes.ts';

function listPredictionAssumptions({ runtime, stacks }: DocumentParts): readonly string[] {
  if (runtime === 'aws') return [];
  const run = stacks.filter(({ operation }) => operation !== null);
  const [predicted, others] = [run.filter(({ onAws }) => onAws), run.filter(({ onAws }) => !onAws)];
  const names = others.map(({ stackName }) => stackName).join(', ');
  const about = predicted.length === 0 ? '' : ` for ${names}`;
  const hasRun = predicted.some(({ services, changes }) => services.length > 0 && changes > 0);
  return [
    ...(others.length > 0 ? [`The outcome on AWS was not predicted${about}`] : []),
    ...(hasRun && isRealTime({ kind: runtime })
      ? ['On AWS, images can be pulled and behave as their containers did locally']
      : []),
  ];
}

export interface DocumentParts {
  readonly seed: number;
  readonly runtime: RuntimeSummary['kind'];
  readonly cluster?: RuntimeSummary['cluster'];
  /** Defaults to `local`. */
  readonly timing?: RuntimeSummary['timing'];
  readonly deterministic: boolean;
  readonly stacks: readonly StackResult[];
  readonly findings: readonly Finding[];
  readonly assumptions: readonly string[];
  readonly inventions: readonly GeneratedPlaceholder[];
}

/** Unverified fix candidates and raw causes are not part of the document. */
export function stripInternalFields({
  remedies,
  facts,
  cause,
  ...finding
}: FindingWithCandidates & { cause?: unknown }): Finding {
  return finding;
}

/** Masks NoEcho values (CloudFormation rule P17). */
export function buildResultDocument(parts: DocumentParts): ResultDocument {
  const localVerdict = getWorstVerdict(parts.stacks.map((stack) => stack.verdict));
  const verdict = getWorstVerdict([
    localVerdict,
    ...parts.stacks.flatMap(({ onAws }) => (onAws === undefined ? [] : [onAws.verdict])),
  ]);
  const runtime: RuntimeSummary = {
    kind: parts.runtime,
    timing: parts.timing ?? 'local',
    seed: parts.seed,
    deterministic: parts.deterministic,
    ...(parts.cluster && { cluster: parts.cluster }),
  };
  return maskNoEchoDeep<ResultDocument>({
    schemaVersion: 1,
    verdict,
    localVerdict,
    runtime,
    // `performance` would load a Node module just for this.
    wallSeconds: Math.round(process.uptime() * 1000) / 1000,
    assumptions: [...new Set([...parts.assumptions, ...listPredictionAssumptions(parts)])],
    inventions: parts.inventions,
    stacks: addRisks(parts.stacks, parts.findings),
    diagnosis: mergeSharedCauses(parts.findings.map(stripInternalFields)),
  });
}
