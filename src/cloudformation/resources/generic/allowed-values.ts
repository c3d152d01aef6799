import {
  formatStandardMessage,
  normalizeValue,
  suggestAllowedValue,
} from '../../../aws/models/index.ts';
import { listEntries, maskPlaceholders, toKnownString } from '../../../aws/resources/index.ts';
import {
  getMember,
  type JsonObject,
  type JsonValue,
  type Path,
} from '../../../base/common/index.ts';
import type { RuleViolation } from '../definition.ts';
import { validateRequestModel } from './request-models.ts';
import { selectFailures, selectWarnings, withSource } from './sources.ts';

interface AllowedValues {
  readonly typeName: string;
  /** Allowed values by JSON pointer, in which `*` matches any list item. */
  readonly values?: { readonly [pointer: string]: readonly string[] };
}

interface ValueAtPath {
  readonly path: Path;
  readonly value: JsonValue;
}

/** Properties whose values AWS extends often. */
const GROWING =
  /(Version|Runtime|Kernel|(Instance|Node|Compute|Volume)Type|AcceleratorName)s?(\/\*)?$/;

/** Messages that depart from the standard wording, by type and property. */
const MESSAGES: { readonly [property: string]: string } = {
  'AWS::AutoScaling::ScalingPolicy.AdjustmentType':
    'Valid adjustment types are: [PercentChangeInCapacity, ChangeInCapacity, ExactCapacity].',
};

/**
 * Validates enum values, which services compare case-sensitively, and the other constraints of the
 * API model if it is bundled. Placeholders are skipped.
 * Source: `data/service-values.tsv` and `data/request-constraints.json`.
 */
export function validateAllowedValues(
  facts: AllowedValues,
  properties: JsonObject,
  placeholders: readonly string[] = [],
): readonly RuleViolation[] {
  return [
    ...selectFailures(findUnlistedValues(facts, properties, placeholders)),
    ...validateRequestModel(facts.typeName, properties, placeholders),
  ];
}

/** Finds versions and sizes that may be newer than the allowed values. */
export function findPossiblyNewValues(
  facts: AllowedValues,
  properties: JsonObject,
  placeholders: readonly string[] = [],
): readonly RuleViolation[] {
  const hasGrowingList = Object.keys(facts.values ?? {}).some((pointer) => GROWING.test(pointer));
  return hasGrowingList ? selectWarnings(findUnlistedValues(facts, properties, placeholders)) : [];
}

function findUnlistedValues(
  { typeName, values: known = {} }: AllowedValues,
  properties: JsonObject,
  placeholders: readonly string[],
): readonly RuleViolation[] {
  const masked = maskPlaceholders(properties, placeholders);
  return Object.entries(known).flatMap(([pointer, values]) =>
    collectValues(masked, pointer.split('/'), []).flatMap(({ path, value }) => {
      const text = toKnownString(value);
      if (text === undefined || values.includes(text)) return [];
      const violations = [rejectValue(typeName, path, text, values)];
      const mayBeNew =
        GROWING.test(pointer) &&
        /\d/.test(text) &&
        !values.some((other) => normalizeValue(other).startsWith(normalizeValue(text)));
      return mayBeNew ? withSource('dated', violations) : violations;
    }),
  );
}

/** @param steps - segments of a JSON pointer, including the leading empty one */
function collectValues(
  value: JsonValue | undefined,
  steps: readonly string[],
  path: Path,
): ValueAtPath[] {
  if (value === undefined) return [];
  const step = steps[path.length + 1];
  if (step === undefined) return [{ path, value }];
  if (step !== '*') return collectValues(getMember(value, step), steps, [...path, step]);
  return listEntries(value).flatMap(([index, item]) =>
    collectValues(item, steps, [...path, index]),
  );
}

function rejectValue(
  typeName: string,
  path: Path,
  value: string,
  values: readonly string[],
): RuleViolation {
  const name = String(path.findLast((step) => typeof step === 'string'));
  const message = typeName.startsWith('AWS::EC2::')
    ? `Value (${value}) for parameter ${name.charAt(0).toLowerCase()}${name.slice(1)} is invalid.`
    : (MESSAGES[`${typeName}.${name}`] ??
      formatStandardMessage({ kind: 'enum', values }, value, path));
  return { message, path, ...suggestAllowedValue(value, values) };
}
