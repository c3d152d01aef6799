import {
  getOwnMember,
  type Hint,
  isObject,
  type JsonObject,
  type JsonValue,
  toObject,
  wrapInArray,
} from '../../../../base/common/index.ts';
import { didYouMean } from '../../errors.ts';
import { descend, type LinkedPath } from '../../linked-path.ts';
import type { NodeOrigin } from '../origins.ts';
import { getSamData, lookUp } from './data.ts';
import { type Expansion, SamError } from './expansion.ts';
import { isIntrinsic, type Optional, toText } from './values.ts';

export function validateGlobals(section: Optional): void {
  if (section === undefined) return;
  const fail = (message: string, hint: Hint, ...path: readonly string[]) =>
    new SamError(
      `'Globals' section is invalid. ${message}`,
      descend(undefined, 'Globals', ...path),
      hint,
    );
  const listValues = (names: readonly string[]) =>
    `Must be one of the following values - ['${names.join("', '")}']`;
  if (!isObject(section)) throw fail('It must be a non-empty dictionary', 'Remove Globals.');
  const { globals } = getSamData();
  for (const [type, properties] of Object.entries(section)) {
    const names = lookUp(globals, type);
    if (names === undefined) {
      const types = Object.keys(globals).sort();
      const hint = didYouMean(type, types, `Remove ${type}.`);
      throw fail(`'${type}' is not supported. ${listValues(types)}`, hint, type);
    }
    if (!isObject(properties))
      throw fail(`Value of \${section} must be a dictionary`, `Remove ${type}.`, type);
    const name = Object.keys(properties).find((key) => !names.includes(key));
    if (name === undefined) continue;
    const message = `'${name}' is not a supported property of '${type}'. ${listValues(names)}`;
    throw fail(message, didYouMean(name, names, `Set ${name} on each resource.`), type, name);
  }
}

/** Maps are merged, lists are concatenated, and any other value of the resource wins. */
export function applyGlobals(
  { template, origins }: Expansion,
  type: string,
  { Properties: properties, IgnoreGlobals: ignored }: JsonObject,
  at: LinkedPath,
): JsonObject {
  const merge = (
    global: JsonObject,
    globalAt: LinkedPath,
    local: JsonObject,
    localAt: LinkedPath,
  ) => {
    const sources = new Map<string, NodeOrigin>();
    const members = Object.entries({ ...global, ...local }).map(([key, value]) => {
      const isLocal = Object.hasOwn(local, key);
      sources.set(key, { template, at: descend(isLocal ? localAt : globalAt, key) });
      const base = isLocal && key !== 'Architectures' ? getOwnMember(global, key) : undefined;
      if (Array.isArray(base) && Array.isArray(value)) return [key, [...base, ...value]];
      if (!isPlainMap(base) || !isPlainMap(value)) return [key, value];
      return [key, merge(base, descend(globalAt, key), value, descend(localAt, key))];
    });
    const merged: JsonObject = Object.fromEntries(members);
    origins.set(merged, sources);
    return merged;
  };
  const section = getOwnMember(template.body['Globals'], type);
  const unknown = wrapInArray(ignored).find(
    (name) => name !== '*' && getOwnMember(section, toText(name)) === undefined,
  );
  if (section !== undefined && unknown !== undefined) {
    const [id, name] = [at?.step, toText(unknown)];
    const message = `Resource with id [${id}] is invalid. Resource ${id} has invalid resource attribute 'IgnoreGlobals' on item '${name}'.`;
    const hint = didYouMean(
      name,
      Object.keys(toObject(section)),
      `Remove ${name}, which Globals does not set.`,
    );
    throw new SamError(message, descend(at, 'IgnoreGlobals'), hint);
  }
  const shared = Object.entries(toObject(section)).filter(
    ([name]) => ignored !== '*' && !wrapInArray(ignored).includes(name),
  );
  const globalsAt = descend(undefined, 'Globals', type);
  return merge(
    Object.fromEntries(shared),
    globalsAt,
    toObject(properties),
    descend(at, 'Properties'),
  );
}

function isPlainMap(value: JsonValue | undefined): value is JsonObject {
  return isObject(value) && !isIntrinsic(value);
}
