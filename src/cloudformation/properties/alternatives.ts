import { filterObjects, type JsonObject, parsePointer } from '../../base/common/index.ts';
import type { SchemaError } from '../schemas/index.ts';
import { findSchema } from './schema-navigation.ts';
import { getOwnValue } from './unresolved.ts';

/** Ajv's keyword for a property whose schema is `false` because another property excludes it. */
export const EXCLUDED = 'false schema';

/** Returns the branches of a failed `anyOf` or `oneOf`. */
export function findFailedAlternatives(
  { keyword, instancePath }: SchemaError,
  properties: JsonObject,
  schema: JsonObject,
): readonly JsonObject[] {
  if (keyword !== 'anyOf' && keyword !== 'oneOf') return [];
  return filterObjects(findSchema(parsePointer(properties, instancePath), schema)[keyword]);
}

/** Whether the branches constrain which keys are present, rather than their values. */
export function areKeyAlternatives(alternatives: readonly JsonObject[]): boolean {
  return alternatives.length > 0 && alternatives.every(({ required }) => required !== undefined);
}

/**
 * Drops the errors of individual branches, which precede the summary error of an `anyOf` or
 * `oneOf`. Also drops errors about an excluded empty list, which counts as absent.
 */
export function filterSchemaErrors(
  errors: readonly SchemaError[],
  properties: JsonObject,
  schema: JsonObject,
): readonly SchemaError[] {
  const summaries = errors.flatMap((summary, index) => {
    const alternatives = findFailedAlternatives(summary, properties, schema);
    const isAboutKeys = areKeyAlternatives(alternatives);
    return alternatives.length === 0 ? [] : [{ summary, index, isAboutKeys }];
  });
  return errors.filter(
    (error, at) =>
      error.keyword !== 'if' && // Only summarizes the preceding errors.
      !isExcludedAndEmpty(error, properties) &&
      !summaries.some(
        ({ summary, index, isAboutKeys }) =>
          at < index && isBranchError(error, summary, isAboutKeys),
      ),
  );
}

function isExcludedAndEmpty(
  { keyword, instancePath }: SchemaError,
  properties: JsonObject,
): boolean {
  if (keyword !== EXCLUDED) return false;
  const value = getOwnValue(parsePointer(properties, instancePath), properties);
  return Array.isArray(value) && value.length === 0;
}

function isBranchError(error: SchemaError, summary: SchemaError, isAboutKeys: boolean): boolean {
  const { instancePath: top, schemaPath } = summary;
  const isSamePath = error.instancePath === top;
  if (isAboutKeys) return isSamePath && error.schemaPath.startsWith(`${schemaPath}/`);
  return isSamePath || error.instancePath.startsWith(`${top}/`);
}
