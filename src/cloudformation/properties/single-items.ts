import { isObject, type JsonObject } from '../../base/common/index.ts';
import type { TypeFacts } from '../schemas/index.ts';
import { findSchema } from './schema-navigation.ts';
import { isUnresolvedValue } from './unresolved.ts';
import type { SchemaViolation } from './violation.ts';

/**
 * Lists for which sources conflict: stacks deploy with one object in their place
 * (cdklabs/cdk-from-cfn#596), but a rejection has also been reported.
 */
const DISPUTED_LISTS = ['SecurityGroupIngress', 'SecurityGroupEgress'];

/**
 * Wraps a single object in a list where AWS has been seen to accept it.
 *
 * @param onViolation - receives an unconfirmed violation for each wrapped object
 */
export function wrapSingleItems(
  { schema }: TypeFacts,
  properties: JsonObject,
  onViolation?: (violation: SchemaViolation) => void,
): JsonObject {
  let wrapped = properties;
  for (const name of DISPUTED_LISTS) {
    const value = properties[name];
    if (!isObject(value) || isUnresolvedValue(value)) continue;
    if (findSchema([name], schema)['type'] !== 'array') continue;
    wrapped = { ...wrapped, [name]: [value] };
    onViolation?.({
      path: [name],
      keyword: 'type',
      message: `#/${name}: expected type: JSONArray, found: JSONObject`,
      isUnconfirmed: true,
    });
  }
  return wrapped;
}
