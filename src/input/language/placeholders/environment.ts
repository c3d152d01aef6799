import {
  type Environment,
  isObject,
  type JsonObject,
  type JsonValue,
} from '../../../base/common/index.ts';
import { parseIntrinsic } from '../intrinsics/functions.ts';

const ENVIRONMENT_FIELDS = {
  'AWS::Region': { part: 'region', pattern: /^[a-z]{2,4}(-[a-z]+)+-\d+$/ },
  'AWS::AccountId': { part: 'accountId', pattern: /^\d{12}$/ },
} as const;

type PseudoParameter = keyof typeof ENVIRONMENT_FIELDS;

/** An Fn::FindInMap call. A key is undefined unless it is a literal, the region or the account. */
interface Lookup {
  readonly mapping: JsonObject;
  readonly keys: readonly (string | { readonly ref: PseudoParameter } | undefined)[];
}

/** Picks the first account and region that satisfy the most Fn::FindInMap calls. */
export function inferEnvironmentFromMappings(
  body: JsonObject,
  env: Environment,
  unspecified: readonly (keyof Environment)[],
): Environment {
  const mappings = body['Mappings'];
  if (!isObject(mappings) || unspecified.length === 0) return env;
  const lookups = findLookups(body, mappings);
  const listValues = (name: PseudoParameter): readonly string[] => {
    const { part, pattern } = ENVIRONMENT_FIELDS[name];
    if (!unspecified.includes(part)) return [env[part]];
    const keys = lookups.flatMap((lookup) => listKeys(lookup, name));
    return [...new Set([env[part], ...keys.filter((key) => pattern.test(key))])];
  };
  const regions = listValues('AWS::Region');
  const candidates = listValues('AWS::AccountId').flatMap((accountId) =>
    regions.map((region) => ({ accountId, region })),
  );
  const countMatches = (candidate: Environment) =>
    lookups.filter((lookup) => hasKeys(lookup, candidate)).length;
  const maxMatches = Math.max(...candidates.map(countMatches));
  return candidates.find((candidate) => countMatches(candidate) === maxMatches) ?? env;
}

function findLookups(value: JsonValue, mappings: JsonObject): readonly Lookup[] {
  if (Array.isArray(value)) return value.flatMap((item) => findLookups(item, mappings));
  if (!isObject(value)) return [];
  const nested = Object.values(value).flatMap((item) => findLookups(item, mappings));
  const call = parseIntrinsic(value);
  if (call?.name !== 'Fn::FindInMap' || !Array.isArray(call.argument)) return nested;
  const [map, ...keys] = call.argument;
  const mapping = typeof map === 'string' ? mappings[map] : undefined;
  // Ignore calls with a DefaultValue (a fourth argument), which always succeed.
  if (!isObject(mapping) || keys.length !== 2) return nested;
  return [...nested, { mapping, keys: keys.map(parseKey) }];
}

function parseKey(value: JsonValue): Lookup['keys'][number] {
  if (typeof value === 'string') return value;
  const call = parseIntrinsic(value);
  const ref = call?.name === 'Ref' ? String(call.argument) : '';
  return isPseudoParameter(ref) ? { ref } : undefined;
}

function isPseudoParameter(name: string): name is PseudoParameter {
  return Object.hasOwn(ENVIRONMENT_FIELDS, name);
}

/** Lists the mapping's keys at the level that the pseudo parameter selects from. */
function listKeys({ mapping, keys: [first, second] }: Lookup, name: PseudoParameter): string[] {
  const isReference = (key: Lookup['keys'][number]) => typeof key === 'object' && key.ref === name;
  if (isReference(first)) return Object.keys(mapping);
  if (!isReference(second)) return [];
  return Object.values(mapping).flatMap((entry) => (isObject(entry) ? Object.keys(entry) : []));
}

function hasKeys({ mapping, keys }: Lookup, env: Environment): boolean {
  let entries: readonly JsonValue[] = [mapping];
  for (const key of keys) {
    const name = typeof key === 'object' ? env[ENVIRONMENT_FIELDS[key.ref].part] : key;
    entries = entries.flatMap((entry) => {
      if (!isObject(entry)) return [];
      if (name === undefined) return Object.values(entry);
      return Object.hasOwn(entry, name) ? [entry[name] ?? null] : [];
    });
  }
  return entries.length > 0;
}
