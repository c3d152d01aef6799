import type { LintResource } from '../../../analysis/lint/check-resources.ts';
import { toPropertyPath } from '../../../analysis/lint/problems.ts';
import type { LintProblem } from '../../../analysis/lint/rule.ts';
import type { JsonObject } from '../../../base/common/index.ts';
import { joinHelp } from '../../../base/common/index.ts';
import type { FindingCode } from '../../../base/findings/index.ts';
import {
  parseMissingKey,
  type SchemaViolation,
  suggestCorrection,
  summarizeViolation,
  VALUE_KEYWORDS,
} from '../../../cloudformation/properties/index.ts';
import type { TypeFacts } from '../../../cloudformation/schemas/index.ts';
import { expectedType } from '../../property-type/finding.ts';

const UNCONFIRMED =
  "AWS's template validator reports this, but the service is not known to reject it. ";
const STRICTER_SCHEMA =
  "Sources conflict: the resource schema forbids this value, but the service's API model allows it. ";
const DISPUTED_TYPE =
  'Sources conflict: stacks deploy with this, but a rejection has also been reported. ';

/**
 * Reports a schema violation. On AWS, the resource fails before its handler is called.
 *
 * @param schemas - the schemas of the value or, for an unknown key, of its parent
 * @param severity - `warning` if CloudFormation ignores the property (CloudFormation rule R23)
 */
export function toSchemaProblem(
  {
    logicalId,
    type,
    properties = {},
  }: Pick<LintResource, 'logicalId' | 'type'> & { readonly properties?: JsonObject },
  violation: SchemaViolation,
  schemas: readonly JsonObject[],
  severity: 'error' | 'warning' = 'error',
  facts?: TypeFacts,
): LintProblem {
  const { isUnconfirmed } = violation;
  const message =
    severity === 'error' || isUnconfirmed ? violation.message : describeIgnoredKey(violation);
  const [, pointer = '', problem = message] = /^#(?:\/(.*?))?: (.*)$/s.exec(message) ?? [];
  const missing = violation.keyword === 'required' ? parseMissingKey(violation) : undefined;
  const path = toPropertyPath(logicalId, ...violation.path);
  const caveat = violation.isAllowedByApi
    ? STRICTER_SCHEMA
    : violation.keyword === 'type'
      ? DISPUTED_TYPE
      : UNCONFIRMED;
  return {
    code: isUnconfirmed ? 'MAY-BE-REJECTED' : toCode(violation.keyword),
    severity:
      isUnconfirmed && caveat === UNCONFIRMED && violation.keyword !== 'additionalProperties'
        ? 'note'
        : severity,
    ...(violation.keyword === 'type' &&
      schemas.some(acceptsScalar) &&
      expectedType.attach({ isScalar: true })),
    path: missing === undefined ? path : [...path, missing],
    ...(violation.keyword === 'additionalProperties' && { key: violation.keyword }),
    symptom: { error: summarizeViolation(violation) ?? problem },
    title: `${logicalId} (${type})${pointer === '' ? '' : `, ${pointer}`}: ${summarizeViolation(violation) ?? problem}`,
    ...joinHelp(
      isUnconfirmed ? caveat.trimEnd() : undefined,
      suggestCorrection(violation, schemas, properties, facts),
    ),
  };
}

function acceptsScalar({ type }: JsonObject): boolean {
  return [type]
    .flat()
    .some((name) => name === 'integer' || name === 'number' || name === 'boolean');
}

function toCode(keyword: string): FindingCode {
  if (keyword === 'required') return 'PROPERTY-MISSING';
  if (keyword === 'additionalProperties') return 'PROPERTY-UNKNOWN';
  if (keyword === 'type') return 'PROPERTY-TYPE';
  return VALUE_KEYWORDS.has(keyword) ? 'PROPERTY-VALUE' : 'PROPERTY-COMBINATION';
}

function describeIgnoredKey({ path, newerThan }: SchemaViolation): string {
  const pointer = ['#', ...path.slice(0, -1)].join('/');
  const effect =
    newerThan === undefined ? 'is ignored' : `may be newer than the schemas of ${newerThan}`;
  return `${pointer}: unknown property ${path.at(-1)} ${effect}`;
}
