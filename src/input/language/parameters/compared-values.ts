// An omitted NoEcho value is known only by its digest. That is enough to tell which text of the template it equals.

import { getAtPath, isObject, type JsonValue, toObject } from '../../../base/common/index.ts';
import { scalarToString } from '../intrinsics/functions.ts';
import { flattenPath } from '../linked-path.ts';
import type { ParameterContext } from '../placeholders/generate.ts';
import { findToken, hasDigest } from './no-echo.ts';

/** Returns the text with which a condition or a mapping compares a parameter, if its token stands for that text. */
export function findComparedValue(
  name: string,
  token: string,
  { template: { body }, uses, inputs: { digest, parentResource } }: ParameterContext,
): string | undefined {
  // The tokens of a nested stack have the digests of its parent.
  if (digest === undefined || parentResource || findToken(token) === undefined) return undefined;
  const candidates = (uses.get(name) ?? []).flatMap((at) => {
    const path = flattenPath(at);
    const [call, position] = path.slice(-3);
    if (call === 'Fn::FindInMap') return listMapKeys(body['Mappings'] ?? null, Number(position));
    const operands = call === 'Fn::Equals' && getAtPath(body, path.slice(0, -2));
    return Array.isArray(operands) ? operands.flatMap((one) => scalarToString(one) ?? []) : [];
  });
  return [...new Set(candidates)].find((one) => hasDigest(token, digest(name, one)));
}

function listMapKeys(mappings: JsonValue, depth: number): readonly string[] {
  if (depth === 0) return Object.keys(toObject(mappings));
  return Object.values(isObject(mappings) ? mappings : {}).flatMap((one) =>
    listMapKeys(one, depth - 1),
  );
}
