import {
  canMatchPattern,
  containsPlaceholder,
  findLiteralParts,
  isObject,
  type JsonObject,
  type JsonValue,
  measureLiteralParts,
  type Path,
} from '../../base/common/index.ts';
import type { TypeFacts } from '../schemas/index.ts';
import { findSchemaErrors } from '../schemas/index.ts';
import { filterSchemaErrors } from './alternatives.ts';
import { coerceProperties } from './coerce.ts';
import { matchKeyCase } from './key-case.ts';
import { findPropertySchemas } from './property-schemas.ts';
import { isIgnoredViolation } from './reason.ts';
import { wrapSingleItems } from './single-items.ts';
import {
  containsUnknown,
  getOwnValue,
  isUnresolvedString,
  isUnresolvedValue,
  isWithinUnknown,
  type UnknownPredicate,
} from './unresolved.ts';
import type { SchemaViolation } from './violation.ts';
import { toViolation } from './violation.ts';

export interface PropertyCheck {
  /**
   * The coerced properties (CloudFormation rule F29), without read-only ones and, for a lenient
   * type, unknown ones.
   */
  readonly properties: JsonObject;
  /** In schema order (CloudFormation rule R22). Includes the warnings of a lenient type. */
  readonly violations: readonly SchemaViolation[];
  /** The paths of non-string properties that were dropped because their value is unknown. */
  readonly omittedPaths: readonly Path[];
}

/**
 * Validates resolved properties against their schema, as CloudFormation does before calling a
 * handler.
 *
 * Read-only properties are dropped silently: AWS's message for them is not known, and the handler
 * sets them anyway (CloudFormation rule R13).
 *
 * Strings with a dynamic reference or a NoEcho value are not validated. If the schema expects
 * another type, they are dropped and the default applies; the caller must report that assumption.
 *
 * @param origin - identifies function results, of which only the type is checked, and placeholders
 */
export function checkProperties(
  facts: TypeFacts,
  input: JsonObject,
  origin: PropertyOrigin = {},
): PropertyCheck {
  const { isOpen = () => false, isSynthesized } = origin;
  const written = normalize(facts, origin.written ?? {});
  const { properties, violations, undecided } = validate(
    facts,
    input,
    isUnresolvedString,
    isSynthesized,
  );
  const isUnknown = ({ path }: SchemaViolation) => isWithinUnknown(written, path, isOpen);
  const unknown = [...undecided, ...violations.filter(isUnknown)];
  const paths = unknown
    .filter(({ keyword }) => keyword === 'type' || keyword === 'anyOf')
    .filter(
      (violation) =>
        isUnresolvedString(getOwnValue(violation.path, properties)) || isUnknown(violation),
    )
    .map(({ path }) => path);
  return {
    // Remove from the end so that the remaining list indexes stay valid.
    properties: omitPaths(properties, paths.toReversed()),
    violations: filterUserViolations(
      facts,
      violations.filter((violation) => !isUnknown(violation)),
      { ...origin, written: normalize(facts, origin.written ?? input) },
    ),
    omittedPaths: paths,
  };
}

/** Validates before deployment. Unresolved functions are skipped but satisfy `required`. */
export function checkStatic(
  facts: TypeFacts,
  input: JsonObject,
  invented: readonly string[] = [],
  isSynthesized = false,
): Omit<PropertyCheck, 'omittedPaths'> {
  const { properties, violations } = validate(facts, input, isUnresolvedValue, isSynthesized);
  const written = normalize(facts, input);
  return { properties, violations: filterUserViolations(facts, violations, { written, invented }) };
}

export interface PropertyOrigin {
  /** The properties in the stack model, with resource references still unresolved. */
  readonly written?: JsonObject;
  /** Generated placeholder values. */
  readonly invented?: readonly string[];
  /** Whether the CDK wrote the properties. */
  readonly isSynthesized?: boolean;
  /** Whether even the result type of a function in `written` is unknown. */
  isOpen?(written: JsonValue | undefined): boolean;
}

const STRUCTURAL_KEYWORDS = new Set([
  'type',
  'required',
  'additionalProperties',
  'members',
  'excluded',
]);

function filterUserViolations(
  facts: TypeFacts,
  violations: readonly SchemaViolation[],
  { written = {}, invented = [] }: PropertyOrigin,
): readonly SchemaViolation[] {
  const isGenerated: UnknownPredicate = (value) =>
    isUnresolvedValue(value) || containsPlaceholder(value, invented);
  return violations.filter(
    (entry) =>
      STRUCTURAL_KEYWORDS.has(entry.keyword) ||
      isDecidable(entry, written, isGenerated) ||
      isLiteralFault(facts, entry, getOwnValue(entry.path, written), invented),
  );
}

/** Whether the text around the placeholders of a value violates the schema whatever they stand for. */
function isLiteralFault(
  facts: TypeFacts,
  { keyword, path, isConditional }: SchemaViolation,
  value: JsonValue | undefined,
  invented: readonly string[],
): boolean {
  const parts = findLiteralParts(value, invented);
  if (parts === undefined || isConditional) return false;
  const limits = findPropertySchemas(facts, path).flatMap((schema) => schema[keyword] ?? []);
  const isBroken = (limit: JsonValue): boolean =>
    keyword === 'pattern'
      ? !canMatchPattern(parts, new RegExp(String(limit), 'u'))
      : keyword === 'maxLength' && measureLiteralParts(parts) > Number(limit);
  return limits.length > 0 && limits.every(isBroken);
}

/** Rewrites forms that AWS tolerates as the schema expects them. */
function normalize(
  facts: TypeFacts,
  input: JsonObject,
  onViolation?: (violation: SchemaViolation) => void,
): JsonObject {
  return wrapSingleItems(facts, matchKeyCase(facts, input, onViolation), onViolation);
}

function validate(
  facts: TypeFacts,
  input: JsonObject,
  isUnknown: UnknownPredicate,
  isSynthesized = false,
): Omit<PropertyCheck, 'omittedPaths'> & { readonly undecided: readonly SchemaViolation[] } {
  const violations: SchemaViolation[] = [];
  const matched = normalize(facts, input, (violation) => violations.push(violation));
  const writable = omitPaths(matched, facts.readOnly.map(splitDottedPath));
  const properties = coerceProperties(facts, writable);
  const errors = findSchemaErrors(facts, properties);
  const undecided: SchemaViolation[] = [];
  const reported = new Set<string>();
  for (const error of filterSchemaErrors(errors, properties, facts.schema)) {
    const violation = toViolation(error, properties, facts, isSynthesized);
    if (reported.has(violation.message)) continue;
    if (isDecidable(violation, properties, isUnknown)) {
      violations.push(violation);
      reported.add(violation.message);
    } else undecided.push(violation);
  }
  const ignored = violations
    .filter((entry) => !entry.isUnconfirmed && isIgnoredViolation(facts, entry))
    .map(({ path }) => path);
  return { properties: omitPaths(properties, ignored), violations, undecided };
}

/** These cannot be decided while any part of the value is unresolved. */
const WHOLE_VALUE_KEYWORDS = new Set(['anyOf', 'oneOf', 'uniqueItems']);

/** The path of these violations ends in the forbidden key. */
const KEY_KEYWORDS = new Set(['additionalProperties', 'excluded']);

function isDecidable(
  { keyword, path }: SchemaViolation,
  root: JsonObject,
  isUnknown: UnknownPredicate,
): boolean {
  // A forbidden key is an error whatever its value.
  const subject = KEY_KEYWORDS.has(keyword) ? path.slice(0, -1) : path;
  if (isWithinUnknown(root, subject, isUnknown)) return false;
  return !(
    WHOLE_VALUE_KEYWORDS.has(keyword) && containsUnknown(getOwnValue(path, root), isUnknown)
  );
}

function splitDottedPath(name: string): Path {
  return name.split('.');
}

/** Copies the properties only if there is something to remove. */
function omitPaths(properties: JsonObject, paths: readonly Path[]): JsonObject {
  const present = paths.filter((path) => getOwnValue(path, properties) !== undefined);
  if (present.length === 0) return properties;
  const rest = structuredClone(properties);
  for (const path of present) {
    const parent = getOwnValue(path.slice(0, -1), rest);
    const last = path.at(-1);
    if (Array.isArray(parent)) parent.splice(Number(last), 1);
    else if (isObject(parent)) delete parent[String(last)];
  }
  return rest;
}
