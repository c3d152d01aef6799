import {
  isObject,
  type JsonObject,
  type JsonValue,
  keepAttachment,
  MASK,
  setMember,
} from '../../../base/common/index.ts';

const PREFIX = '{{resolve:noecho:';
const SUFFIX = '}}';
const DERIVED_PREFIX = `${PREFIX}made of `;
const TOKEN = /\{\{resolve:noecho:[^{}]+\}\}/;
const ALL_TOKENS = new RegExp(TOKEN, 'g');

/** Real values by token name. Held in memory for one command and never persisted. */
export interface NoEchoValues {
  readonly [name: string]: string;
}

/**
 * Replaces tokens with their real values.
 *
 * @param onUnknown - called for each token without a value, which remains in place
 */
export function revealTokens(
  text: string,
  values: NoEchoValues,
  onUnknown: (name: string) => void,
): string {
  return text.replace(ALL_TOKENS, (token) => {
    const name = token.slice(PREFIX.length, -SUFFIX.length);
    const value = Object.hasOwn(values, name) ? values[name] : undefined;
    if (value === undefined) onUnknown(name);
    return value ?? token;
  });
}

/**
 * Creates the tokens that replace a NoEcho value wherever it is persisted or displayed
 * (CloudFormation rule P17). Tokens look like dynamic references, so validation skips them. They
 * include the stack name because exports carry them to other stacks. The format is persisted.
 */
export function createNoEchoTokens(
  stackName: string,
  name: string,
  value: string | readonly string[],
): string | readonly string[] {
  if (typeof value === 'string') return `${PREFIX}${stackName}/${name}${SUFFIX}`;
  return value.map((_, index) => `${PREFIX}${stackName}/${name}/${index}${SUFFIX}`);
}

/** Maps the token names from `createNoEchoTokens` to their values. */
export function indexNoEchoValues(
  stackName: string,
  name: string,
  value: string | readonly string[],
): NoEchoValues {
  if (typeof value === 'string') return { [`${stackName}/${name}`]: value };
  return Object.fromEntries(value.map((item, index) => [`${stackName}/${name}/${index}`, item]));
}

const DIGEST_SUFFIX = /@[0-9a-f]+/;

/** Makes a token name specific to one value, such as `Password@1f0c…`. */
export function appendDigest(name: string, digest: string): string {
  return `${name}@${digest}`;
}

/** Returns the display name of a token, such as `web/Password`. */
export function stripDigest(name: string): string {
  return name.replace(DIGEST_SUFFIX, '');
}

export function hasDigest(value: string | readonly string[], digest: string): boolean {
  return [value].flat().every((text) => text.includes(`@${digest}`));
}

const PENDING_PREFIX = `${PREFIX}export `;

/**
 * Creates a token for an export or output that another stack in the same command will produce.
 * Functions can split, select and join it, and validation skips it.
 */
export function createPendingToken(name: string): string {
  return `${PENDING_PREFIX}${name.replace(/[{}]/g, '')}${SUFFIX}`;
}

export function hasPendingToken(text: string): boolean {
  return text.includes(PENDING_PREFIX);
}

/**
 * Marks tokens as the result of a function that needed the real value. Validation still skips them,
 * but they no longer resolve to the original value.
 */
export function markTokensDerived(text: string): string {
  return text.replace(ALL_TOKENS, (token) =>
    token.startsWith(DERIVED_PREFIX) ? token : DERIVED_PREFIX + token.slice(PREFIX.length),
  );
}

/** Returns the first token in a string or list. */
export function findToken(value: JsonValue | undefined): string | undefined {
  if (typeof value === 'string') return TOKEN.exec(value)?.[0];
  if (!Array.isArray(value)) return undefined;
  for (const item of value) {
    const found = findToken(item);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Splits a string, ignoring delimiters within tokens. */
export function splitOutsideTokens(text: string, delimiter: string): string[] {
  const literals = text.split(ALL_TOKENS);
  const tokens = text.match(ALL_TOKENS) ?? [];
  const parts = literals[0]?.split(delimiter) ?? [];
  tokens.forEach((token, index) => {
    const [first = '', ...more] = literals[index + 1]?.split(delimiter) ?? [];
    parts.push(`${parts.pop() ?? ''}${token}${first}`, ...more);
  });
  return parts;
}

/** Replaces each token with `****` for display (CloudFormation rule P17). */
export function maskNoEcho(text: string): string {
  return text.includes(PREFIX) ? text.replace(ALL_TOKENS, MASK) : text;
}

/** Copies plain data, masking tokens in all strings and keys. */
export function maskNoEchoDeep<T>(data: T): T {
  return maskValue(data as JsonValue) as T;
}

function maskValue(value: JsonValue): JsonValue {
  if (typeof value === 'string') return maskNoEcho(value);
  if (Array.isArray(value)) return value.map(maskValue);
  if (!isObject(value)) return value;
  const masked: JsonObject = {};
  for (const key of Object.keys(value)) {
    setMember(masked, maskNoEcho(key), maskValue(value[key] as JsonValue));
  }
  return keepAttachment(value, masked);
}
