import { isGuess } from '../../../base/common/index.ts';
import type { ServiceId, ServiceStart } from '../../../deploy/requests/index.ts';
import type { FindingResult } from '../../../output/result/index.ts';
import type { AffectedService } from '../select/affected-services.ts';
import type { StartJudgment } from './judge-start.ts';

/** A service of a change that was checked with Docker. */
export interface CheckedService {
  readonly service: ServiceId;
  /** Set if the change affects it. */
  readonly tried?: TriedService;
  /** Set if it started only because an affected service needs it. */
  readonly needed?: ServiceStart;
}

export interface TriedService {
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
export function isProven({ start: { findings, doubts }, judgment }: TriedService): boolean {
  if (judgment.kind !== 'no-control') return judgment.kind === 'new';
  return (
    doubts.length === 0 &&
    findings.some(({ severity, restsOn = [] }) => severity === 'error' && !restsOn.some(isGuess))
  );
}

/** Whether the base fails at least as badly, so that `--only-new` passes. */
export function isExcused(judgment: StartJudgment): boolean {
  const { kind } = judgment;
  return kind === 'not-started' ? judgment.isOld : kind === 'old' || kind === 'further';
}
