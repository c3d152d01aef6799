/** The schema violations that pre-deployment validation finds (CloudFormation rules R40, R41). */
import {
  type FailureDetail,
  type JsonObject,
  mayHoldSecret,
  type Path,
  toArray,
} from '../../base/common/index.ts';
import { readDataFile } from '../../base/data/index.ts';
import { isExtensionType, type TypeFacts } from '../schemas/index.ts';
import { checkStatic } from './check-properties.ts';
import { describeViolations, parseMissingKey } from './corrections.ts';
import { isIgnoredViolation } from './reason.ts';
import { findSchema } from './schema-navigation.ts';
import { getOwnValue } from './unresolved.ts';
import type { SchemaViolation } from './violation.ts';

interface Exemptions {
  readonly types: { readonly [service: string]: readonly string[] };
  /** Properties whose constraints `schema-overrides.json` adds. Only the service checks them. */
  readonly serviceConstraints: { readonly [typeName: string]: readonly string[] };
}

let exemptions: Exemptions | undefined;

function getExemptions(): Exemptions {
  exemptions ??= readDataFile<Exemptions>('validation-exemptions.json');
  return exemptions;
}

/** The problems of other types surface when the operation reaches the resource. */
export function isValidatedEarly(typeName: string): boolean {
  const [vendor, service = '', name = ''] = typeName.split('::');
  if (vendor !== 'AWS' || isExtensionType(typeName)) return false;
  return getExemptions().types[service]?.includes(name) !== true;
}

/** Returns the name that validation looks up for a type whose identifier is an ARN, if it does. */
export function findValidatedName(typeName: string): string | undefined {
  return typeName === 'AWS::IAM::ManagedPolicy' ? 'ManagedPolicyName' : undefined;
}

/** The keywords that were observed to fail validation. */
const KEYWORDS: ReadonlySet<string> = new Set([
  'additionalProperties',
  'enum',
  'maxItems',
  'maxLength',
  'minLength',
  'pattern',
  'required',
  'type',
  'uniqueItems',
]);

interface EarlyViolation {
  readonly message: string;
  /** The path that AWS reports, relative to `Properties`. */
  readonly path: Path;
  readonly detail: FailureDetail;
}

/** Skips the values that are known only during the deployment. */
export function findEarlyViolations(
  facts: TypeFacts,
  written: JsonObject,
  invented: readonly string[] = [],
  isSynthesized = false,
): readonly EarlyViolation[] {
  const { properties, violations } = checkStatic(facts, written, invented, isSynthesized);
  return violations
    .filter((violation) => isEarly(facts, violation))
    .map((violation) => ({
      message: formatReason(facts, violation, properties),
      path: getReportedPath(violation),
      detail: describeViolations(facts, [violation], properties),
    }));
}

/** An unknown key is reported at its parent, unless it is a top-level property. */
function getReportedPath({ keyword, path }: SchemaViolation): Path {
  return keyword === 'additionalProperties' && path.length > 1 ? path.slice(0, -1) : path;
}

function isEarly(facts: TypeFacts, violation: SchemaViolation): boolean {
  const { keyword, path, isConditional } = violation;
  if (!KEYWORDS.has(keyword) || isConditional || isIgnoredViolation(facts, violation)) return false;
  const property = String(path[0] ?? parseMissingKey(violation));
  return getExemptions().serviceConstraints[facts.typeName]?.includes(property) !== true;
}

function formatReason(
  { schema }: TypeFacts,
  violation: SchemaViolation,
  properties: JsonObject,
): string {
  const { keyword, path, message } = violation;
  const name = path.findLast((step) => typeof step === 'string') ?? '';
  const isSensitive = path.some((step) => mayHoldSecret(String(step)));
  const value = isSensitive ? '<REDACTED>' : String(getOwnValue(path, properties));
  const { enum: allowed, pattern } = findSchema(path, schema);
  if (keyword === 'required') return `Required property [${parseMissingKey(violation)}] not found`;
  if (keyword === 'additionalProperties') return `Unsupported property [${name}]`;
  if (keyword === 'type') return message.replace(/^#.*: (?=expected)/, `Property [${name}] `);
  if (keyword === 'enum' && allowed !== undefined)
    return `${value} is not a valid enum value. Supported values: [${toArray(allowed).join(', ')}]`;
  if (keyword === 'pattern' && pattern !== undefined)
    return `Property value [${value}] does not match pattern: ${pattern}`;
  return message;
}
