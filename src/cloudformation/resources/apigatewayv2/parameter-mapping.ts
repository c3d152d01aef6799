import { listEntries } from '../../../aws/resources/index.ts';
import {
  getMember,
  isObject,
  type JsonObject,
  type JsonValue,
  type Path,
} from '../../../base/common/index.ts';
import type { RuleViolation } from '../definition.ts';
import { readString, rejectIf } from '../generic/rules.ts';
import { withSource } from '../generic/sources.ts';

const RESERVED_HEADER =
  /^((access-control|apigw|x-amzn?)-.*|authorization|connection|content-(encoding|length|location)|forwarded|keep-alive|origin|proxy-(authenticate|authorization)|te|trailers|transfer-encoding|upgrade|x-forwarded-(for|host|proto)|via)$/;

/**
 * An HTTP API cannot map a reserved header.
 * Source: API Gateway developer guide, "Transform API requests and responses"; the message is
 * observed on AWS for requests.
 */
export function validateMappedHeaders(integration: JsonObject): readonly RuleViolation[] {
  const responses = listMembers(integration['ResponseParameters']).flatMap(([status, mappings]) =>
    listEntries(getMember(mappings, 'ResponseParameters')).flatMap(([index, mapping]) =>
      validateKey(readString(mapping, 'Destination') ?? '', [
        'ResponseParameters',
        status,
        'ResponseParameters',
        index,
      ]),
    ),
  );
  return [
    ...listMembers(integration['RequestParameters'])
      // An empty value removes the mapping.
      .filter(([, value]) => value !== '')
      .flatMap(([key]) => validateKey(key, ['RequestParameters', key])),
    ...withSource('documented', responses),
  ];
}

function validateKey(key: string, path: Path): readonly RuleViolation[] {
  const header = /^(?:append|overwrite|remove):header\.(.+)/.exec(key)?.[1]?.toLowerCase() ?? '';
  return rejectIf(
    RESERVED_HEADER.test(header),
    `Invalid mapping expression specified: Validation Result: warnings : [], errors : [Operations on header ${header} are restricted]`,
    path,
    'API Gateway reserves this header. Remove the mapping, or use a header name of your own.',
  );
}

function listMembers(value: JsonValue | undefined): readonly [string, JsonValue][] {
  return Object.entries(isObject(value) ? value : {});
}
