import { isGuess } from '../../../../base/common/index.ts';
import type { Verdict } from '../../../../base/findings/index.ts';
import type { ServiceId, ServiceStart } from '../../../../deploy/requests/index.ts';
import type { FindingResult } from '../../../../output/result/index.ts';
import type { AffectedService } from '../../select/affected-services.ts';
import type { StartJudgment } from './judge-start.ts';

/** A service of a change that was checked with Docker. */
export interface CheckedService {
  readonly service: ServiceId;
  /** Set if the change affects it. */
  readonly tried?: TriedService;
  /** Set if it started only because an affected service needs it. */
  readonly needed?: ServiceStart;
}

/**
 * Why a service starts apart from its deployment.
 *
 * - `change`: a change affects it.
 * - `unreached`: the creation did not see it through its start.
 * - `idle`: the creation does not wait for a task of it.
 * - `pipeline`: a pipeline deploys this file to it.
 */
export type StartOccasion =
  | { readonly kind: 'change' | 'unreached' | 'idle' }
  | { readonly kind: 'pipeline'; readonly file: string };

/** The image or the secret that a service waits for is the usual reason for a count of 0. */
const AWAITED = /^(CannotPullContainerError|ResourceInitializationError)/;

export interface TriedService {
  readonly occasion: StartOccasion;
  readonly affected: AffectedService;
  readonly start: ServiceStart;
  readonly base: ServiceStart | undefined;
  readonly judgment: StartJudgment;
  /** What the simulation made of the same failure. Only its fixes are reported. */
  readonly replayed?: readonly FindingResult[];
}

/** Whether the images of a service were run. */
export function hasStarted({ outcome, failure, obstacle }: ServiceStart): boolean {
  if (obstacle?.failure) return !['build', 'start'].includes(obstacle.failure.kind);
  return outcome === 'healthy' || (outcome === 'failed' && failure?.kind !== 'build');
}

/** Whether a failure is an error. Without a control, nothing here may be able to explain it. */
export function isProven(tried: TriedService): boolean {
  const {
    start: { findings, doubts },
    judgment,
  } = tried;
  if (findAwaited(tried) || runsStockImage(tried)) return false;
  if (judgment.kind !== 'no-control') return judgment.kind === 'new';
  return (
    doubts.length === 0 &&
    findings.some(({ severity, restsOn = [] }) => severity === 'error' && !restsOn.some(isGuess))
  );
}

/** Returns the verdict that a failed start means for its stack on AWS. */
export function judgeFailedStart({ occasion, affected, start }: TriedService): Verdict {
  const isDeployed = occasion.kind === 'change' && start.failure?.kind !== 'build';
  // App Runner has no version to which a new service could return.
  const hasNoWayBack = affected.isNew && affected.failsAs === 'reverted';
  return isDeployed && !hasNoWayBack ? affected.failsAs : 'failed';
}

/** Whether the base does not start either, so that the change is not to blame. */
export function isExcused(judgment: StartJudgment): boolean {
  const { kind } = judgment;
  return kind === 'not-started' ? judgment.isOld : kind === 'old';
}

/** Says what keeps a service that its stack does not need from having a task yet. */
export function findAwaited({ occasion, start }: TriedService): string | undefined {
  const { obstacle, failure } = start;
  if (occasion.kind !== 'idle' && occasion.kind !== 'pipeline') return undefined;
  if (obstacle) return hasStarted(start) ? undefined : obstacle.reason;
  return failure && AWAITED.test(failure.reason) ? failure.reason : undefined;
}

/** In a service without tasks, a stock image often holds the place of the real one. */
export function runsStockImage({ occasion, affected, start: { failure } }: TriedService): boolean {
  if (occasion.kind !== 'idle' || failure === undefined) return false;
  return !affected.containers.some(
    ({ name, build, isGiven }) => name === failure.container && (build || isGiven),
  );
}
