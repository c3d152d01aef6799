import { createDaemonLostFinding } from '../../analysis/diagnosis/index.ts';
import { isEcsServiceType, type UserError } from '../../base/common/index.ts';
import type { EventRecord } from '../../base/events/index.ts';
import { assignToStack } from '../../base/findings/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import {
  addFailedRemoval,
  buildUndeployedResult,
  type Schedule,
  type StackResult,
} from '../../output/result/index.ts';
import type { RuntimeKind, StackSettings, World } from '../../runtime/world/index.ts';
import { describeRejection } from '../documents/rejection.ts';
import type { StackReport } from '../documents/result-document.ts';
import type { StackPlan } from '../planning/plan-deploy.ts';
import type { StackService } from './stack-services.ts';

export interface OperationOutcome extends StackReport {
  readonly stack: Stack;
  /** Includes the events of nested stacks. */
  readonly record: EventRecord;
  readonly nested: readonly StackResult[];
  /** By stack ID. */
  readonly schedules?: ReadonlyMap<string, Schedule>;
}

/** The outcome of deploying one stack. */
export interface StackOutcome extends StackReport {
  readonly settings: StackSettings;
  readonly world: World;
  /** Absent if the request was rejected, or an earlier command started the operation. */
  readonly plan?: StackPlan;
  readonly ended?: OperationOutcome;
  /** Set instead of `ended` if there were no changes. */
  readonly unchanged?: Stack;
  /** The judgment of each service in containers, at the end of the command. */
  readonly judged?: readonly {
    readonly service: StackService;
    readonly judgment: 'idle' | 'working' | 'failing' | 'open' | 'waiting';
    readonly workingCount: number;
  }[];
}

/** Whether the stack is stable both locally and in the AWS prediction. */
export function isStableEverywhere({ result: { verdict, onAws } }: StackReport): boolean {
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
  return {
    ...done,
    result: addFailedRemoval(done.result, result),
    findings: [...done.findings, ...findings],
  };
}

/** The local URLs of a deleted stack no longer answer. */
function omitListeners({
  listeners,
  databases,
  localOutputs,
  urls,
  browserOutputs,
  ...result
}: StackResult): StackResult {
  return result;
}

/** Adds a rejected `--rm` deletion to the outcome. */
export function mergeRejectedRemoval(done: StackOutcome, error: UserError): StackOutcome {
  const { result, findings } = done;
  const { failure, findings: errors } = describeRejection(error, result.stackName);
  return {
    ...done,
    result: addFailedRemoval(result, buildUndeployedResult(result.stackName, failure)),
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
    findings: [assignToStack(createDaemonLostFinding(why, kind), result.stackName), ...findings],
  };
  return [...all.slice(0, -1), updated];
}

export function findJudgment({ judged = [] }: StackOutcome, arn: string | null) {
  return judged.find(({ service }) => service.arn === arn);
}
