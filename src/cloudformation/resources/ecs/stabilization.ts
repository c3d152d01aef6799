import type { Hang, RolloutStatus } from '../../../aws/ecs/index.ts';
import {
  getServiceTimeoutMs,
  HOUR_MS,
  type JsonObject,
  SECOND_MS,
} from '../../../base/common/index.ts';

export interface StabilizationOptions {
  /** The longest wait for any service. `isSet` is true if the user chose it. */
  readonly limitMs: number;
  readonly isSet: boolean;
  /** Whether the simulation runs every retry until a limit that the user set. */
  readonly runsRetries?: boolean;
  /** How certain a hang must be to end the wait early. */
  readonly giveUpOn: 'nothing' | 'proven' | 'likely';
  /** Whether to report the service's reason instead of AWS's generic one (ECS rules 8.28, 8.29). */
  readonly reportsServiceReason: boolean;
  /** See decisions.md#scheduler-details. */
  readonly pollIntervalSeconds: number;
}

/** Three tasks that fail one after another show a hang. The fourth period covers their starts. */
const AWAITED_GRACE_PERIODS = 4;
const MAX_GRACE_WAIT_MS = HOUR_MS;

/**
 * A timeout that the user chose replaces CloudFormation's, even if it is longer. The short default
 * for containers grows with the health check grace period, in which ECS stops no task.
 */
export function getWaitLimitMs(
  { limitMs, isSet }: Pick<StabilizationOptions, 'limitMs' | 'isSet'>,
  properties: JsonObject,
): number {
  if (isSet) return limitMs;
  const graceMs = (Number(properties['HealthCheckGracePeriodSeconds']) || 0) * SECOND_MS;
  const graceWaitMs = Math.min(AWAITED_GRACE_PERIODS * graceMs, MAX_GRACE_WAIT_MS);
  return Math.min(Math.max(limitMs, graceWaitMs), getServiceTimeoutMs(properties));
}

export function findTerminalHang(
  status: RolloutStatus,
  { giveUpOn }: StabilizationOptions,
): Hang | undefined {
  if (giveUpOn === 'nothing') return undefined;
  const hang = status.hang();
  return hang?.certainty === 'likely' && giveUpOn === 'proven' ? undefined : hang;
}

/** A repeating failure that lasts until the default timeout counts as a proven hang. */
export function describeWaitEnd(
  { isSet }: StabilizationOptions,
  terminalHang: Hang | undefined,
  status: RolloutStatus,
) {
  if (terminalHang !== undefined)
    return { limit: 'default' as const, hang: toRecordedHang(terminalHang) };
  if (isSet) return { limit: 'set' as const };
  const hang = status.hang();
  if (hang?.repeats !== true) return { limit: 'default' as const };
  const { kind } = hang;
  const because =
    kind === 'fails-alike' ? `${hang.because}, so this repeats until the timeout` : hang.because;
  return { limit: 'default' as const, hang: { kind, certainty: 'proven' as const, because } };
}

function toRecordedHang({ kind, certainty, because }: Hang): Omit<Hang, 'repeats'> {
  return { kind, certainty, because };
}
