// Lists the environment values of task definitions and tasks, in the casing of the API or of a template.

import {
  isLikelyPassword,
  isObject,
  isSecretName,
  type JsonValue,
  selectLongValues,
} from '../../base/common/index.ts';
import { readObjects, readStringField } from './fields.ts';

interface Variable {
  readonly name: string;
  readonly value: string;
}

/** Lists the values to mask in a log, where any variable can be a secret. */
export function listEnvironmentValues(sources: readonly JsonValue[]): readonly string[] {
  return selectLongValues(sources.flatMap(listVariables).map(({ value }) => value));
}

/** Lists the values to mask in a whole report. The others can be the names of resources. */
export function listEnvironmentSecrets(sources: readonly JsonValue[]): readonly string[] {
  return sources
    .flatMap(listVariables)
    .flatMap(({ name, value }) => (isSecretName(name) && isLikelyPassword(value) ? value : []));
}

function listVariables(source: JsonValue): readonly Variable[] {
  if (!isObject(source)) return Array.isArray(source) ? source.flatMap(listVariables) : [];
  const read = (list: string, name: string, value: string) =>
    readObjects(source, list).map((item) => ({
      name: readStringField(item, name),
      value: readStringField(item, value),
    }));
  return [
    ...read('environment', 'name', 'value'),
    ...read('Environment', 'Name', 'Value'),
    ...Object.values(source).flatMap(listVariables),
  ];
}
