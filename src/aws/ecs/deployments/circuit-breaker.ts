import { assert } from '../../../base/common/index.ts';
import type { ThresholdConfiguration } from '../model.ts';

const THRESHOLD_MIN = 3;
const THRESHOLD_MAX = 200;
const DEFAULT_THRESHOLD: ThresholdConfiguration = { type: 'BOUNDED_PERCENT', value: 50 };

/**
 * Returns the number of failed tasks that trips the circuit breaker (ECS rules 4.1 to 4.5, 4.7).
 *
 * The default is half the desired count, rounded up and clamped between 3 and 200. Documentation
 * until 2023 gave a minimum of 10.
 *
 * @param desiredCount - the service's current desired count; must be a non-negative integer
 * @see https://docs.aws.amazon.com/AmazonECS/latest/APIReference/API_DeploymentCircuitBreaker.html
 */
export function computeFailureThreshold(
  desiredCount: number,
  { type, value }: ThresholdConfiguration = DEFAULT_THRESHOLD,
): number {
  assert(
    Number.isInteger(desiredCount) && desiredCount >= 0,
    'Desired count must be an integer >= 0',
  );
  if (type === 'COUNT') return value;
  const share = Math.ceil((desiredCount * value) / 100); // Multiply first (ECS rule 3.22).
  if (type === 'UNBOUNDED_PERCENT') return Math.max(share, 1);
  return Math.min(Math.max(share, THRESHOLD_MIN), THRESHOLD_MAX);
}
