import { isObject, type JsonValue, type Path } from '../../../base/common/index.ts';
import { parseIntrinsic } from './functions.ts';

/** A parsed `{{resolve:…}}` reference (CloudFormation rule D1). */
export type DynamicReference =
  | { readonly service: 'ssm' | 'ssm-secure'; readonly name: string; readonly version?: string }
  | {
      readonly service: 'secretsmanager';
      readonly secretId: string;
      readonly jsonKey?: string;
      readonly secretVersion?: { readonly stage: string; readonly id: string };
    }
  | { readonly service: 'malformed' };

const REFERENCE = /\{\{resolve:((?:ssm|ssm-secure|secretsmanager):[^{}]*)\}\}/g;

/**
 * Replaces dynamic references anywhere within strings (CloudFormation rule D2). Skips unresolved
 * functions, whose strings are incomplete.
 *
 * @param replacer - returns the replacement, or undefined to keep the reference
 * @returns the original value if it contains no references
 */
export function replaceDynamicReferences(value: JsonValue, replacer: Replacer): JsonValue {
  return hasDynamicReference(value) ? replaceDeep(value, replacer, []) : value;
}

type Replacer = (reference: DynamicReference, source: string, path: Path) => string | undefined;

/** Few values contain references, so checking first is cheaper than copying everything. */
function hasDynamicReference(value: JsonValue): boolean {
  if (typeof value === 'string') return value.includes('{{resolve:');
  return (
    typeof value === 'object' && value !== null && Object.values(value).some(hasDynamicReference)
  );
}

function replaceDeep(value: JsonValue, replacer: Replacer, path: Path): JsonValue {
  if (typeof value === 'string') {
    return value.replace(
      REFERENCE,
      (source, body: string) => replacer(parseReference(body), source, path) ?? source,
    );
  }
  if (Array.isArray(value))
    return value.map((item, index) => replaceDeep(item, replacer, [...path, index]));
  if (!isObject(value) || parseIntrinsic(value) !== undefined) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, member]) => [
      key,
      replaceDeep(member, replacer, [...path, key]),
    ]),
  );
}

/** Parses the text between `{{resolve:` and `}}`. */
function parseReference(body: string): DynamicReference {
  const [service = '', ...rest] = body.split(':');
  if (service === 'ssm' || service === 'ssm-secure') {
    const [, name, version] = /^([a-zA-Z0-9_.\-/]+)(?::(\d+))?$/.exec(rest.join(':')) ?? [];
    if (name === undefined) return { service: 'malformed' };
    return { service, name, ...(version === undefined ? {} : { version }) };
  }
  if (service !== 'secretsmanager') return { service: 'malformed' };
  const idParts = rest[0] === 'arn' ? 7 : 1;
  const secretId = rest.slice(0, idParts).join(':');
  const [kind = '', jsonKey = '', stage = '', id = ''] = rest.slice(idParts);
  if (secretId === '' || (kind !== '' && kind !== 'SecretString')) return { service: 'malformed' };
  return {
    service,
    secretId,
    ...(jsonKey === '' ? {} : { jsonKey }),
    ...(stage + id !== '' && { secretVersion: { stage, id } }),
  };
}
