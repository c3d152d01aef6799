/** Validates resource properties against their schemas, with CloudFormation's error messages. */

export { hasApiLimit } from './api-limits.ts';
export type { PropertyCheck, PropertyOrigin } from './check-properties.ts';
export { checkProperties, checkStatic } from './check-properties.ts';
export { hasUnconfirmedConstraints } from './combinations.ts';
export {
  describeViolations,
  findViolatedSchemas,
  parseMissingKey,
  suggestCorrection,
  summarizeViolation,
  VALUE_KEYWORDS,
} from './corrections.ts';
export { findEarlyViolations, findValidatedName, isValidatedEarly } from './early-violations.ts';
export { mayDifferInCase } from './key-case.ts';
export { containsNewName } from './new-properties.ts';
export { findPropertySchemas, isListAttribute, listAttributeFields } from './property-schemas.ts';
export { formatPropertyFailure, formatPropertyWarning, isIgnoredViolation } from './reason.ts';
export { isUnresolvedValue } from './unresolved.ts';
export type { SchemaViolation } from './violation.ts';
