import type { JsonObject } from '../../../base/common/index.ts';
import { createValidationError, getString } from './input.ts';
import type { CallScope } from './scope.ts';

/** AWS's default quotas. Only the number of outputs is enforced. */
const LIMITS = { StackLimit: 2000, StackOutputsLimit: 200, ConcurrentResourcesLimit: 2500 };

export function describeAccountLimits({ input }: CallScope): JsonObject {
  const token = getString(input, 'NextToken');
  if (token !== undefined) throw createValidationError(`${token} is not a valid NextToken`);
  return { AccountLimits: Object.entries(LIMITS).map(([Name, Value]) => ({ Name, Value })) };
}
