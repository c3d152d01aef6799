import type { JsonObject } from '../../../base/common/index.ts';
import type { RuleViolation } from '../definition.ts';
import { readNumber, rejectIf } from '../generic/rules.ts';

const MAX_SECONDS = 14_400;

/** Fails a custom resource before any request is sent (CloudFormation rule C25). */
export function validateServiceTimeout(properties: JsonObject): readonly RuleViolation[] {
  const seconds = readNumber(properties, 'ServiceTimeout') ?? 1;
  return rejectIf(
    seconds < 1 || seconds > MAX_SECONDS,
    `ServiceTimeout must be an integer between 1 and ${MAX_SECONDS} seconds`,
    ['ServiceTimeout'],
    'Choose a timeout of at most 4 hours, or omit ServiceTimeout for the default of one hour.',
  );
}
