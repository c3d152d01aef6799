import type { Finding } from '../../base/findings/index.ts';
import {
  type CompiledTemplate,
  type GeneratedPlaceholder,
  maskNoEchoDeep,
  type StackModel,
} from '../../input/language/index.ts';
import {
  addRisks,
  applyFailurePolicy,
  judgeResult,
  type ResultDocument,
  type RuntimeSummary,
  type SkippedStack,
  type StackResult,
  toFindingResult,
} from '../../output/result/index.ts';
import { isRealTime } from '../../runtime/backends/backends.ts';
import type { RuntimeKind, World } from '../../runtime/world/index.ts';
import type { WarningOptions } from '../requests/index.ts';
import { type AssumingReport, type RankedAssumptions, rankAssumptions } from './assumptions.ts';
import type { PlaceholderImage, StackCoverage } from './proof.ts';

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

/** What a command found out about one stack. */
export interface StackReport extends AssumingReport {
  /** The nested stacks that the operation touched, parents first. */
  readonly nested?: readonly StackResult[];
  readonly findings: readonly Finding[];
  /** What is known about each service of a deployed stack and its nested stacks. */
  readonly coverage?: StackCoverage;
  /** The requested template, unless it was rejected or the operation takes none. */
  readonly compiled?: Pick<
    CompiledTemplate,
    'template' | 'model' | 'inventions' | 'storedValueAssumptions'
  >;
  /** The models of nested stacks that no world holds, by stack name. */
  readonly nestedModels?: ReadonlyMap<string, StackModel>;
  readonly suppressed?: readonly Finding[];
  /** The paths of the services whose previous version has worked in containers. */
  readonly soundServices?: readonly string[];
  readonly placeholderImages?: readonly PlaceholderImage[];
}

export interface DocumentParts extends RankedAssumptions, Pick<WarningOptions, 'failOn'> {
  readonly seed: number;
  readonly runtime: RuntimeSummary['kind'];
  readonly cluster?: RuntimeSummary['cluster'];
  /** Defaults to `local`. */
  readonly timing?: RuntimeSummary['timing'];
  readonly deterministic: boolean;
  readonly stacks: readonly StackResult[];
  readonly skippedStacks?: readonly SkippedStack[];
  readonly findings: readonly Finding[];
  readonly suppressed?: readonly Finding[];
  readonly inventions: readonly GeneratedPlaceholder[];
}

/** After a failed update, the deployed stack has its earlier model again. */
export function listRequestedModels({
  result,
  compiled,
  nestedModels = new Map(),
}: StackReport): readonly (readonly [string, StackModel])[] {
  return [...(compiled ? [[result.stackName, compiled.model] as const] : []), ...nestedModels];
}

export function flattenResults(reports: readonly StackReport[]): readonly StackResult[] {
  return reports.flatMap(({ result, nested = [] }) => [result, ...nested]);
}

/** Collects the parts of a result document that come from running stacks in `worlds`. */
export function summarizeRuns(
  worlds: readonly World[],
  reports: readonly StackReport[],
  fallback: RuntimeKind = 'simulation',
): Omit<DocumentParts, 'seed' | 'timing'> {
  const { kind = fallback, cluster } = worlds.find(isRealTime) ?? worlds[0] ?? {};
  return {
    runtime: kind,
    cluster,
    deterministic: !isRealTime({ kind }) && worlds.every((world) => world.deterministic),
    stacks: flattenResults(reports),
    findings: reports.flatMap(({ findings }) => findings),
    suppressed: reports.flatMap(({ suppressed = [] }) => suppressed),
    ...rankAssumptions(reports),
    inventions: reports.flatMap(({ compiled }) => compiled?.inventions ?? []),
  };
}

/** Masks NoEcho values (CloudFormation rule P17). */
export function buildResultDocument(parts: DocumentParts): ResultDocument {
  const runtime: RuntimeSummary = {
    kind: parts.runtime,
    timing: parts.timing ?? 'local',
    seed: parts.seed,
    deterministic: parts.deterministic,
    ...(parts.cluster && { cluster: parts.cluster }),
  };
  const { findings, suppressed = [], skippedStacks = [] } = parts;
  const decisiveAssumptions = parts.decisiveAssumptions?.filter(({ text }) =>
    parts.assumptions.includes(text),
  );
  const result = judgeResult({
    schemaVersion: 1,
    runtime,
    wallSeconds: getWallSeconds(),
    assumptions: [...new Set([...parts.assumptions, ...listPredictionAssumptions(parts)])],
    ...(decisiveAssumptions?.length && { decisiveAssumptions }),
    inventions: parts.inventions,
    stacks: parts.stacks,
    ...(skippedStacks.length > 0 && { skippedStacks }),
    diagnosis: findings.map(toFindingResult),
    ...(suppressed.length > 0 && {
      suppressed: suppressed.map(({ code, stackName, logicalId, keepsFailing }) => ({
        ...(keepsFailing && { keepsFailing }),
        code,
        stackName,
        logicalId,
      })),
    }),
  });
  const stacks = addRisks(result.stacks, findings);
  return applyFailurePolicy(maskNoEchoDeep({ ...result, stacks }), parts);
}

export function getWallSeconds(): number {
  // `performance` would load a Node module just for this.
  return Math.round(process.uptime() * 1000) / 1000;
}

/** What an interrupted command did not get to could have failed, so its result is never stable. */
export function markInterrupted(result: ResultDocument): ResultDocument {
  return applyFailurePolicy(judgeResult({ ...result, interrupted: true }), {});
}
