import { SECOND_MS } from '../../../../base/common/index.ts';
import type { WeightPair } from '../../index.ts';

/** Which sides clients reach, given that resolvers cache each answer for its TTL. */
export class Traffic {
  weights: WeightPair = [100, 0];
  private readonly cachedUntilMs = [0, 0];
  private ttlSeconds: number;
  /** When the last answer with an earlier, longer TTL expires. */
  private oldTtlEndMs = 0;

  constructor(ttlSeconds: number) {
    this.ttlSeconds = ttlSeconds;
  }

  lowerTtl(seconds: number, nowMs: number): void {
    this.oldTtlEndMs = nowMs + this.ttlSeconds * SECOND_MS;
    this.ttlSeconds = Math.min(seconds, this.ttlSeconds);
  }

  /** Terraform updates the records separately, so the pairs of both orders are answered too. */
  setWeights(next: WeightPair, nowMs: number): void {
    const { weights: last } = this;
    const passed: readonly WeightPair[] = [last, [next[0], last[1]], [last[0], next[1]]];
    const expiryMs = Math.max(nowMs + this.ttlSeconds * SECOND_MS, this.oldTtlEndMs);
    for (const side of [0, 1] as const) {
      if (passed.some((pair) => isAnswered(pair, side))) this.cachedUntilMs[side] = expiryMs;
    }
    this.weights = next;
  }

  /** @param side - 0 for App Runner, 1 for ECS */
  reaches(side: 0 | 1, nowMs: number): boolean {
    return isAnswered(this.weights, side) || nowMs < (this.cachedUntilMs[side] ?? 0);
  }

  /** Returns the time until the next cached answer expires. */
  getNextExpiryMs(nowMs: number): number {
    return Math.min(...this.cachedUntilMs.filter((atMs) => atMs > nowMs)) - nowMs;
  }
}

/** Route 53 treats weights that are all 0 as equal. */
function isAnswered(pair: WeightPair, side: 0 | 1): boolean {
  return pair[side] > 0 || pair[0] + pair[1] === 0;
}
