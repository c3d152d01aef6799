import { type LogicalId, toPointer } from '../../base/common/index.ts';
import type { TypeFacts } from '../schemas/index.ts';
import type { SchemaViolation } from './violation.ts';

/** Violations that the handler passes on, so the service words them (CloudFormation rule R23). */
const SERVICE_REFUSALS: {
  readonly [typeName: string]: readonly (readonly [violation: RegExp, message: string])[];
} = {
  'AWS::EC2::SecurityGroup': [
    [
      /^#: required key \[GroupDescription\]/,
      'The request must contain the parameter GroupDescription',
    ],
    [
      /^#\/SecurityGroupEgress\/\d+: required key \[IpProtocol\]/,
      "Invalid value 'null' for protocol. VPC security group rules must specify protocols explicitly.",
    ],
  ],
};

/**
 * Lenient types ignore unknown keys with a warning (CloudFormation rule R23). A key that may be
 * newer than the schema is assumed to be valid, and an unconfirmed constraint not to be enforced.
 */
export function isIgnoredViolation(
  { lenient }: TypeFacts,
  { keyword, newerThan, isUnconfirmed, differsInCase, isMisplaced }: SchemaViolation,
): boolean {
  return (
    isUnconfirmed === true ||
    differsInCase === true ||
    newerThan !== undefined ||
    (lenient === true && keyword === 'additionalProperties' && !isMisplaced)
  );
}

/**
 * Returns the status reason of a resource that fails validation, if it does. Some types have their
 * own format (CloudFormation rules R20, R24 to R26).
 */
export function formatPropertyFailure(
  logicalId: LogicalId,
  facts: TypeFacts,
  violations: readonly SchemaViolation[],
): string | undefined {
  const fatal = violations.filter((violation) => !isIgnoredViolation(facts, violation));
  if (fatal.length === 0) return undefined;
  const lines = fatal.map(({ message }) => message);
  const [, refusal] =
    SERVICE_REFUSALS[facts.typeName]?.find(([pattern]) =>
      lines.every((line) => pattern.test(line)),
    ) ?? [];
  if (refusal !== undefined) return refusal;
  switch (facts.refusal) {
    case 'listed':
      return `Property validation failure: [${lines.join(', ')}]`;
    case 'plain':
      return lines.join('\n');
    case 'model':
      return `Model validation failed (${lines.join('\n')})`;
    default:
      return [formatHeading(logicalId), ...fatal.flatMap(formatLines)].join('\n');
  }
}

/** Returns the warning for ignored keys, if any (CloudFormation rule R23). */
export function formatPropertyWarning(
  logicalId: LogicalId,
  facts: TypeFacts,
  violations: readonly SchemaViolation[],
): string | undefined {
  const ignored = violations.filter(
    (violation) =>
      violation.newerThan === undefined &&
      !violation.isUnconfirmed &&
      isIgnoredViolation(facts, violation),
  );
  if (ignored.length === 0) return undefined;
  return (
    `Resource template validation failed for resource ${logicalId} as the template has invalid ` +
    'properties. Please refer to the resource documentation to fix the template.\n' +
    `${formatHeading(logicalId)}\n${ignored.map(({ message }) => message).join('\n')}`
  );
}

/** AWS's validator checks the type and the allowed values as two subschemas. */
function formatLines({ keyword, path, message }: SchemaViolation): readonly string[] {
  if (keyword !== 'enum') return [message];
  return [`#${toPointer(path)}: #: only 1 subschema matches out of 2`, message];
}

function formatHeading(logicalId: LogicalId): string {
  return `Properties validation failed for resource ${logicalId} with message:`;
}
