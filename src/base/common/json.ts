export type JsonValue = null | boolean | number | string | JsonValue[] | JsonObject;
export interface JsonObject {
  [key: string]: JsonValue;
}

/** Object keys and array indexes that lead from the root of a document to a value. */
export type Path = readonly (string | number)[];

export function isObject(value: unknown): value is JsonObject {
  return value !== null && typeof value === 'object' && !Array.isArray(value);
}

export function isScalar(value: JsonValue): boolean {
  return value === null || typeof value !== 'object';
}

// `as…` returns undefined for a value of another type, and `to…` always returns the named type.

export function asString(value: JsonValue | undefined): string | undefined {
  return typeof value === 'string' ? value : undefined;
}

export function asNonEmptyString(value: JsonValue | undefined): string | undefined {
  return asString(value) || undefined;
}

/** Like `asString`, but also accepts a number, as YAML gives for an unquoted ID or port. */
export function asText(value: JsonValue | undefined): string | undefined {
  return typeof value === 'number' ? String(value) : asString(value);
}

export function asNumber(value: JsonValue | undefined): number | undefined {
  return typeof value === 'number' ? value : undefined;
}

/** Anything but an object is empty. */
export function toObject(value: JsonValue | undefined): JsonObject {
  return isObject(value) ? value : {};
}

/** Anything but an array is empty. */
export function toArray(value: JsonValue | undefined): JsonValue[] {
  return Array.isArray(value) ? value : [];
}

/** Converts the items of an array to strings. Anything but an array is empty. */
export function toStrings(value: JsonValue | undefined): string[] {
  return toArray(value).map(String);
}

/** For a member that takes one value or a list of them. */
export function wrapInArray(value: JsonValue | undefined): JsonValue[] {
  return [value ?? []].flat();
}

/** Returns a string unchanged, and any other value as JSON. */
export function formatJsonValue(value: JsonValue): string {
  return asString(value) ?? JSON.stringify(value);
}

/** Converts a list of pairs, such as tags, to a map. Skips the items without a key. */
export function mapPairs<Item extends JsonObject>(
  items: readonly Item[] | undefined,
  key: keyof Item,
  value: keyof Item,
): { [key: string]: string } {
  const pairs = (items ?? []).filter((item) => item[key] !== undefined);
  return Object.fromEntries(pairs.map((item) => [item[key], String(item[value] ?? '')]));
}

/** Copies the members that are set. */
export function pickMembers<Source extends JsonObject>(
  source: Source | undefined,
  names: readonly (keyof Source)[],
): JsonObject {
  const entries = Object.entries(source ?? {});
  return Object.fromEntries(
    entries.filter(([name, item]) => names.includes(name) && item !== undefined),
  );
}

/** Returns the objects in an array, or an empty array for any other value. */
export function filterObjects(value: JsonValue | undefined): readonly JsonObject[] {
  return toArray(value).filter(isObject);
}

/** Flattens a list whose items may be comma-separated, such as Auto Scaling group subnets. */
export function splitNames(value: JsonValue | undefined): readonly string[] {
  return wrapInArray(value)
    .flatMap((item) => String(item).split(','))
    .map((name) => name.trim());
}

/** Whether Go's `strconv.ParseBool`, which container tools use, would return true. */
export function parseGoBool(value: JsonValue | undefined): boolean {
  return /^(1|[tT]|true|True|TRUE)$/.test(String(value));
}

export function getMember(value: JsonValue | undefined, name: string): JsonValue | undefined {
  return isObject(value) ? value[name] : undefined;
}

/** Like `getMember`, but ignores inherited members. Use it for names that come from user input. */
export function getOwnMember(value: JsonValue | undefined, name: string): JsonValue | undefined {
  return isObject(value) && Object.hasOwn(value, name) ? value[name] : undefined;
}

/** Like `getMember`, but accepts a key that differs in case, as the handler of a task definition does. */
export function getMemberInAnyCase(
  value: JsonValue | undefined,
  name: string,
): JsonValue | undefined {
  if (!isObject(value)) return undefined;
  const isSame = (key: string) => key.toLowerCase() === name.toLowerCase();
  return value[name] ?? value[Object.keys(value).find(isSame) ?? name];
}

/** Sets an own property, even if it is named `__proto__`. */
export function setMember(object: JsonObject, name: string, value: JsonValue): void {
  if (name !== '__proto__') {
    object[name] = value;
    return;
  }
  const descriptor = { value, enumerable: true, configurable: true, writable: true };
  Object.defineProperty(object, name, descriptor);
}

/** The key of data that stays with an object through spreads and copies, but is never in JSON. */
export const ATTACHMENT: unique symbol = Symbol('attachment');

export function keepAttachment<Copy extends object>(original: object, copy: Copy): Copy {
  return ATTACHMENT in original
    ? Object.assign(copy, { [ATTACHMENT]: original[ATTACHMENT] })
    : copy;
}

/** Copies a value and replaces its strings. Several times faster than `structuredClone`. */
export function mapStrings(value: JsonValue, replace: (text: string) => JsonValue): JsonValue {
  if (typeof value === 'string') return replace(value);
  if (Array.isArray(value)) return value.map((item) => mapStrings(item, replace));
  if (!isObject(value)) return value;
  const copy: JsonObject = {};
  for (const name of Object.keys(value)) {
    setMember(copy, name, mapStrings(value[name] as JsonValue, replace));
  }
  return keepAttachment(value, copy);
}

export function copyJson<T extends JsonValue>(value: T): T {
  return mapStrings(value, String) as T;
}

/** Deep equality that ignores key order. */
export function jsonEquals(a: JsonValue | undefined, b: JsonValue | undefined): boolean {
  if (a === b) return true;
  if (Array.isArray(a)) {
    return (
      Array.isArray(b) &&
      a.length === b.length &&
      a.every((item, index) => jsonEquals(item, b[index]))
    );
  }
  if (!isObject(a) || !isObject(b)) return false;
  const keys = Object.keys(a);
  return (
    keys.length === Object.keys(b).length &&
    keys.every((key) => Object.hasOwn(b, key) && jsonEquals(a[key], b[key]))
  );
}

/** Formats a path as a JSON pointer (RFC 6901), such as `/Resources/Service/Properties/0`. */
export function toPointer(path: Path): string {
  return path.map((step) => `/${String(step).replace(/~/g, '~0').replace(/\//g, '~1')}`).join('');
}

export function getAtPath(value: JsonValue | undefined, path: Path): JsonValue | undefined {
  return path.reduce<JsonValue | undefined>((current, step) => {
    if (Array.isArray(current)) return current[Number(step)];
    return isObject(current) ? current[step] : undefined;
  }, value);
}

/** Converts a JSON pointer to a path, using `value` to distinguish array indexes from keys. */
export function parsePointer(value: JsonValue, pointer: string): Path {
  const path: (string | number)[] = [];
  let current: JsonValue | undefined = value;
  for (const step of pointer.split('/').slice(1)) {
    const name = step.replace(/~1/g, '/').replace(/~0/g, '~');
    const isItem = Array.isArray(current) && name !== '-';
    path.push(isItem ? Number(name) : name);
    current = getAtPath(current, [name]);
  }
  return path;
}

/** Returns undefined for invalid input, because a syntax error would quote the text. */
export function parseObject(text: string): JsonObject | undefined {
  if (!text.includes('{')) return undefined; // An exception is slow.
  try {
    const content = JSON.parse(text) as JsonValue;
    return isObject(content) ? content : undefined;
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

/** Returns all values at a dotted path, flattening arrays along the way. */
export function collectAtPath(model: JsonObject, path: string): readonly JsonValue[] {
  return path.split('.').reduce<readonly JsonValue[]>(
    (parents, name) =>
      parents.flatMap((parent) => {
        const value = getMember(parent, name);
        if (value === undefined) return [];
        return Array.isArray(value) ? value : [value];
      }),
    [model],
  );
}

/** Converts the members of an object to strings. Anything else is an empty object. */
export function toStringMap(value: JsonValue | undefined): { readonly [key: string]: string } {
  const entries = Object.entries(toObject(value));
  return Object.fromEntries(entries.map(([key, member]) => [key, String(member)]));
}

/** Maps a path in a template to its value: Fn::If becomes its branch, and any other function ends it. */
export function toValuePath(path: Path): Path {
  const [step, ...rest] = path;
  if (step === undefined || step === 'Ref') return [];
  if (step === 'Fn::If') return toValuePath(rest.slice(1));
  if (typeof step === 'string' && step.startsWith('Fn::')) return [];
  return [step, ...toValuePath(rest)];
}

/** Like `mapStrings`, for a replacement that depends on where the string is. */
export function mapTexts(
  value: JsonValue,
  replace: (text: string, path: Path) => JsonValue,
  path: Path = [],
): JsonValue {
  if (typeof value === 'string') return replace(value, path);
  if (Array.isArray(value)) return value.map((item, at) => mapTexts(item, replace, [...path, at]));
  if (!isObject(value)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, one]) => [key, mapTexts(one, replace, [...path, key])]),
  );
}

export function replaceAtPath(node: JsonValue, [step, ...rest]: Path, value: JsonValue): JsonValue {
  if (step === undefined) return value;
  const member = replaceAtPath(getAtPath(node, [step]) ?? null, rest, value);
  return Array.isArray(node)
    ? node.with(Number(step), member)
    : { ...(isObject(node) && node), [step]: member };
}
