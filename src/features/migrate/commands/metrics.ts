import { SECOND_MS } from '../../../base/common/index.ts';
import type { AccountReader } from '../../../base/sdk/index.ts';

interface MetricQuery {
  readonly namespace: string;
  readonly dimensions: { readonly [name: string]: string };
  readonly startMs: number;
  readonly endMs: number;
  readonly periodMs: number;
}

/** The most that GetMetricStatistics returns in one call. */
const MAX_DATAPOINTS = 1440;

/** Returns the sum of each period that has data, by the time at which the period starts. */
export async function readSums(
  reader: AccountReader,
  metric: string,
  { namespace, dimensions, startMs, endMs, periodMs }: MetricQuery,
): Promise<ReadonlyMap<number, number>> {
  const sums = new Map<number, number>();
  const chunkMs = MAX_DATAPOINTS * periodMs;
  for (let fromMs = startMs; fromMs < endMs; fromMs += chunkMs) {
    const { Datapoints = [] } = await reader.read('cloudwatch', 'GetMetricStatistics', {
      Namespace: namespace,
      MetricName: metric,
      Dimensions: Object.entries(dimensions).map(([Name, Value]) => ({ Name, Value })),
      Period: periodMs / SECOND_MS,
      Statistics: ['Sum'],
      StartTime: new Date(fromMs),
      EndTime: new Date(Math.min(fromMs + chunkMs, endMs)),
    });
    for (const { Timestamp = '', Sum } of Datapoints) {
      const timeMs = Date.parse(Timestamp);
      const periodStartMs = timeMs - ((timeMs - startMs) % periodMs);
      sums.set(periodStartMs, (sums.get(periodStartMs) ?? 0) + Number(Sum));
    }
  }
  return sums;
}

export function getTotal(sums: ReadonlyMap<number, number>): number {
  return [...sums.values()].reduce((total, sum) => total + sum, 0);
}
