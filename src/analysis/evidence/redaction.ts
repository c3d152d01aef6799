import { isObject, type JsonValue } from '../../base/common/index.ts';
import { readObjects, readStringField } from './fields.ts';

export const REDACTED = '****';
/** A shorter value could be an ordinary word or number. */
const MIN_VALUE_LENGTH = 8;

/**
 * Returns a function that masks passwords in URLs and the environment values of the given task
 * definitions and tasks, which may have the casing of either the API or a template.
 */
export function createRedactor(sources: readonly JsonValue[]): (text: string) => string {
  const values = [...new Set(sources.flatMap(listEnvironmentValues))]
    .filter(({ length }) => length >= MIN_VALUE_LENGTH)
    .sort((a, b) => b.length - a.length);
  return (text) =>
    values
      .reduce((masked, value) => masked.replaceAll(value, REDACTED), text)
      .replace(/(:\/\/[^\s:/@]*:)[^\s/@]+@/g, `$1${REDACTED}@`);
}

function listEnvironmentValues(value: JsonValue): readonly string[] {
  if (!isObject(value)) return Array.isArray(value) ? value.flatMap(listEnvironmentValues) : [];
  return [
    ...readObjects(value, 'environment').map((item) => readStringField(item, 'value')),
    ...readObjects(value, 'Environment').map((item) => readStringField(item, 'Value')),
    ...Object.values(value).flatMap(listEnvironmentValues),
  ];
}
