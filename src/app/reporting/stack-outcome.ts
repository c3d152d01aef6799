import { isEcsServiceType, type UserError } from '../../base/index.ts';
import { createDaemonLostFinding } from '../../diagnosis/index.ts';
import type { Stack } from '../../engine/index.ts';
import type { EventRecord } from '../../events/index.ts';
import type { GeneratedPlaceholder } from '../../language/index.ts';
import {
  type Finding,
  getWorstVerdict,
  type StackResult,
  toFindingResult,
} from '../../result/index.ts';
import type { RuntimeKind, StackSettings, World } from '../../world/index.ts';
import { isRealTime } from '../backends/backends.ts';
import { describeRejection } from '../documents/rejection.ts';
import type { DocumentParts } from '../documents/result-document.ts';

export interface OperationOutcome {
  readonly stack: Stack;
  /** Includes the events of nested stacks. */
  readonly record: EventRecord;
  readonly result: StackResult;
  /** The nested stacks that the operation touched, parents first. */
  readonly nested: readonly StackResult[];
  readonly findings: readonly Finding[];
  readonly assumptions: readonly string[];
}

/** The outcome of a deploy command for one stack. */
export interface StackOutcome {
  readonly result: StackResult;
  readonly nested?: readonly StackResult[];
  readonly seed: number;
  readonly timing: StackSettings['timing'];
  readonly world: World;
  readonly ended?: OperationOutcome;
  /** Set instead of `ended` if there were no changes. */
  readonly unchanged?: Stack;
  readonly findings: readonly Finding[];
  readonly assumptions: readonly string[];
  readonly inventions: readonly GeneratedPlaceholder[];
}

export function flattenResults(
  all: readonly Pick<StackOutcome, 'result' | 'nested'>[],
): readonly StackResult[] {
  return all.flatMap(({ result, nested = [] }) => [result, ...nested]);
}

/** Whether the stack is stable both locally and in the AWS prediction. */
export function isStableEverywhere({ result: { verdict, onAws } }: StackOutcome): boolean {
  return verdict === 'stable' && (onAws === undefined || onAws.verdict === 'stable');
}

/** Whether dependent stacks can proceed. */
export function isDeployed({ verdict, failure, status }: StackOutcome['result']): boolean {
  if (verdict === 'stable') return true;
  return (
    (verdict === 'undetermined' || verdict === 'reverted') &&
    failure === null &&
    /^(CREATE|UPDATE|IMPORT)_COMPLETE$/.test(status ?? '')
  );
}

/** Returns undefined if the request was rejected or the stack is deleted. */
export function getLiveStack({ ended, unchanged }: StackOutcome): Stack | undefined {
  const stack = ended?.stack ?? unchanged;
  return stack?.deletedAtMs === null ? stack : undefined;
}

export function hasServices({ resources }: Pick<Stack, 'resources'>): boolean {
  return Object.values(resources).some(
    ({ type, status }) => isEcsServiceType(type) && status !== 'DELETE_COMPLETE',
  );
}

/** Adds a failed `--rm` deletion to the outcome. */
export function mergeRemoval(
  done: StackOutcome,
  { result, findings }: OperationOutcome,
): StackOutcome {
  if (result.verdict === 'stable') {
    const nested = done.nested?.map(omitListeners);
    return { ...done, result: omitListeners(done.result), ...(nested && { nested }) };
  }
  const { status, statusReason } = result;
  return {
    ...done,
    result: {
      ...done.result,
      status,
      statusReason,
      verdict: getWorstVerdict([done.result.verdict, result.verdict]),
      failure: done.result.failure ?? result.failure,
      beforeRemoval: { verdict: done.result.verdict, status: done.result.status },
    },
    findings: [...done.findings, ...findings],
  };
}

/** The local URLs of a deleted stack no longer answer. */
function omitListeners({ listeners, localOutputs, ...result }: StackResult): StackResult {
  return result;
}

/** Adds a rejected `--rm` deletion to the outcome. */
export function mergeRejectedRemoval(done: StackOutcome, error: UserError): StackOutcome {
  const { result, findings } = done;
  const { failure, findings: errors } = describeRejection(error, result.stackName);
  return {
    ...done,
    result: {
      ...result,
      verdict: getWorstVerdict([result.verdict, 'failed']),
      failure: result.failure ?? failure,
      beforeRemoval: { verdict: result.verdict, status: result.status },
    },
    findings: [...findings, ...errors],
  };
}

/** Reports a lost runtime connection once, on the last stack that the command reached. */
export function addConnectionLoss<T extends Pick<OperationOutcome, 'result' | 'findings'>>(
  all: readonly T[],
  why: string | undefined,
  kind?: RuntimeKind,
): readonly T[] {
  const isReported = all.some(({ findings }) =>
    findings.some(({ code }) => code === 'ENGINE-LOST'),
  );
  const last = all.at(-1);
  if (why === undefined || isReported || last === undefined) return all;
  const { result, findings } = last;
  const updated: T = {
    ...last,
    result: { ...result, verdict: getWorstVerdict([result.verdict, 'undetermined']) },
    findings: [toFindingResult(createDaemonLostFinding(why, kind), result.stackName), ...findings],
  };
  return [...all.slice(0, -1), updated];
}

/** Collects the parts of a result document that come from running stacks in `worlds`. */
export function summarizeRuns(
  worlds: readonly World[],
  runs: readonly Pick<StackOutcome, 'result' | 'nested' | 'findings' | 'assumptions'>[],
  fallback: RuntimeKind = 'simulation',
): Omit<DocumentParts, 'seed' | 'timing' | 'inventions'> {
  const { kind = fallback, cluster } = worlds.find(isRealTime) ?? worlds[0] ?? {};
  return {
    runtime: kind,
    cluster,
    deterministic: !isRealTime({ kind }) && worlds.every((world) => world.deterministic),
    stacks: flattenResults(runs),
    findings: runs.flatMap(({ findings }) => findings),
    assumptions: runs.flatMap(({ assumptions }) => assumptions),
  };
}
