import {
  collectAtPath,
  filterObjects,
  type JsonObject,
  type JsonValue,
  matchesGlob,
  toArray,
} from '../../base/common/index.ts';
import { ApiError } from './protocol/index.ts';

/** The dotted path of the member that each filter tests. */
export interface FilterPaths {
  readonly [name: string]: string;
}

/**
 * Returns the resources that match a value of every filter. Values can contain `*` and `?`.
 *
 * @throws ApiError for a filter that is not supported
 */
export function applyFilters(
  resources: readonly JsonObject[],
  { Filters }: JsonObject,
  paths: FilterPaths,
): readonly JsonObject[] {
  const filters = filterObjects(Filters).map(({ Name, Values }) => ({
    read: createReader(String(Name), { ...paths, 'tag-key': 'Tags.Key' }),
    patterns: toArray(Values).map(String),
  }));
  return resources.filter((resource) =>
    filters.every(({ read, patterns }) =>
      read(resource).some((value) =>
        patterns.some((pattern) => matchesGlob(pattern, String(value))),
      ),
    ),
  );
}

function createReader(
  name: string,
  paths: FilterPaths,
): (resource: JsonObject) => readonly JsonValue[] {
  if (name.startsWith('tag:')) {
    return ({ Tags }) =>
      filterObjects(Tags).flatMap(({ Key, Value = '' }) => (`tag:${Key}` === name ? [Value] : []));
  }
  // EC2 also accepts names such as `isDefault`, which the CDK sends.
  const canonical = name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
  const path = Object.hasOwn(paths, canonical) ? paths[canonical] : undefined;
  if (path !== undefined) return (resource) => collectAtPath(resource, path);
  const message = `overcast-cfn does not support the filter '${name}'. Use one of ${Object.keys(paths).join(', ')} and tag:<key>.`;
  throw new ApiError('InvalidParameterValue', message);
}
