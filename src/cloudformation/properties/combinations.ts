import {
  getMember,
  isObject,
  type JsonObject,
  type JsonValue,
  toArray,
} from '../../base/common/index.ts';
import type { SchemaError, TypeFacts } from '../schemas/index.ts';
import { EXCLUDED } from './alternatives.ts';

const unconfirmedByType = new WeakMap<TypeFacts, boolean>();

/** A quick test that spares most resources a second validation. */
export function hasUnconfirmedConstraints(facts: TypeFacts): boolean {
  const { schema } = facts;
  const found =
    unconfirmedByType.get(facts) ??
    [schema, ...Object.values(schema['definitions'] ?? {})].some(
      (owner) => Object.keys(getMember(owner, 'unconfirmed') ?? {}).length > 0,
    );
  unconfirmedByType.set(facts, found);
  return found;
}

/**
 * Whether the error violates a constraint that AWS's template validator adds to the provider's
 * schema, and that the service is not known to enforce.
 *
 * @param owner - the schema of the object that has the properties
 */
export function isUnconfirmed(error: SchemaError, owner: JsonObject): boolean {
  return getMember(owner['unconfirmed'], toConstraintName(error)) === true;
}

function toConstraintName({ keyword, schemaPath, params }: SchemaError): string {
  if (keyword === EXCLUDED) return 'excluded';
  if (keyword === 'oneOf') return params['passingSchemas'] ? 'oneOfSeveral' : 'oneOfNone';
  return keyword === 'required' && !schemaPath.includes('/dependencies/') ? '' : keyword;
}

/** Explains a violated combination, because AWS's message only counts subschemas. */
export function describeCombination(
  { keyword, schemaPath, instancePath, params }: SchemaError,
  alternatives: readonly JsonObject[],
  value: JsonValue | undefined,
): string | undefined {
  const [, trigger] = /\/dependencies\/([^/]+)\//.exec(schemaPath) ?? [];
  if (trigger !== undefined) {
    return keyword === EXCLUDED
      ? `${instancePath.split('/').at(-1)} cannot be used with ${trigger}`
      : `${trigger} requires ${params['missingProperty']}`;
  }
  if (keyword !== 'oneOf' && keyword !== 'anyOf') return undefined;
  const groups = alternatives.map(({ required }) => toArray(required).map(String));
  if (groups.length === 0 || groups.some(({ length }) => length === 0)) {
    return 'the value does not have one of the allowed forms';
  }
  const given = groups.filter((names) => isObject(value) && names.every((name) => name in value));
  const format = (all: readonly string[][]) => all.map((names) => names.join(' with '));
  return given.length > 1
    ? `${format(given).join(' and ')} cannot be used together`
    : `none of ${format(groups).join(', ')} is specified`;
}
