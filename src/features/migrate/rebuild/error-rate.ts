/** Relates the threshold of the 5xx alarms to the errors that App Runner already returns. */
import { MINUTE_MS } from '../../../base/common/index.ts';

export const DEFAULT_ALARM_THRESHOLD = 0;

export interface ErrorRate {
  readonly hours: number;
  readonly requests: number;
  /** The number of 5xx responses. */
  readonly errors: number;
  /** The highest count per minute in two of three minutes: the lowest threshold without an alarm. */
  readonly sustained: number;
}

/** @param sums - the errors of each minute that has data, by the time at which it starts */
export function findSustainedRate(sums: ReadonlyMap<number, number>): number {
  const rates = [...sums].map(([startMs, sum]) => {
    const later = [1, 2].map((minutes) => sums.get(startMs + minutes * MINUTE_MS) ?? 0);
    return Math.min(sum, Math.max(...later));
  });
  return Math.ceil(Math.max(0, ...rates));
}

export function describeErrorRate(rate: ErrorRate | undefined): string {
  if (rate === undefined)
    return "App Runner's 5xx rate could not be read. Check 5xxStatusResponses in CloudWatch.";
  const { hours, requests, errors, sustained } = rate;
  const share = requests > 0 ? ` (${Number(((100 * errors) / requests).toPrecision(2))}%)` : '';
  return `In ${hours} hours, App Runner returned ${errors} 5xx responses to ${requests} requests${share}. The lowest threshold that would not have alarmed is ${sustained}.`;
}

export function listThresholdWarnings(
  rate: ErrorRate | undefined,
  threshold = DEFAULT_ALARM_THRESHOLD,
): string[] {
  if (rate === undefined || threshold >= rate.sustained) return [];
  return [
    `Warning: alarm_5xx_threshold is ${threshold}, below the rate that App Runner already has, so its alarm can block every shift. ${describeErrorRate(rate)}`,
  ];
}
