// Finds what is secret in the value of a variable.

import querystring from 'node:querystring';
import {
  isDistinctive,
  isObject,
  isSettingName,
  type JsonValue,
  namesSecretVariable,
} from '../../base/common/index.ts';

const SWITCH = /^(true|false|none|null|[-*.\s]*)$/i;
const URL_LOGIN = /:\/\/(?:[^\s:/@]*:(\S{1,256})|([^\s:/@]{8,}))@/g;
/** As in `-Ddb.password=x`, `Password=x;`, `--token x` or `?key=x`. */
const FIELD = /(?<![\w.-])(?:([\w.-]{1,80})=|(--[\w.-]{1,80}) (?!-))("[^"]*"|'[^']*'|[^\s;&]+)/g;
const BARE_LOGIN = /^[^\s:/@]+[:/](?!\/)(\S+)@(?=tcp\(|[\w.-]+[:/])/;
const MAILBOX = /(?<![\w.+-])[\w.+-]{1,64}@[\w-]{1,63}(?:\.[\w-]{1,63})+/g;
const MODULE_PATH =
  /^([a-z][a-z_]{0,19}\d?\.){2}([a-z][a-z\d_]{0,11}\.)*([A-Z][a-z\d][A-Za-z\d]*|[a-z_]{1,20}\d?)$/;
const VARIABLE_OR_FORMAT = /\$\{\w+\}|%\w\b/g;
const LONG_LENGTH = 12;
const RANDOM_LENGTH_MIN = 8;
const SAMPLE_LENGTH = 500;

/** Lists the value and the parts that a program can take from it, as far as they can be secret. */
export function listSecretParts(name: string, value: string): readonly string[] {
  const text = value.trim().replace(/^["']|["']$/g, '');
  const json = parseStructure(text);
  const isNamed = namesSecretVariable(name) && !SWITCH.test(text);
  const inner = json
    ? listMembers(json, isNamed)
    : [...listPasswords(text), ...listItems(text, isNamed)];
  const whole = isNamed || inner.length > 0 ? [value, text] : [];
  return [...new Set([...whole, ...inner])].filter((part) => !SWITCH.test(part));
}

function parseStructure(text: string): JsonValue | undefined {
  if (!/^[[{]/.test(text)) return undefined;
  try {
    return JSON.parse(text);
  } catch (error) {
    if (error instanceof SyntaxError) return undefined; // It is read as text.
    throw error;
  }
}

/** In a secret, a member such as `type` or `port` still is a setting. */
function listMembers(json: JsonValue, isSecret: boolean, key = ''): readonly string[] {
  const isOwn = namesSecretVariable(key) || (isSecret && !isSettingName(key));
  if (Array.isArray(json)) return json.flatMap((item) => listMembers(item, isOwn));
  if (isObject(json))
    return Object.entries(json).flatMap(([name, member]) => listMembers(member ?? '', isOwn, name));
  return listSecretParts(isOwn ? 'secret' : '', String(json));
}

function listPasswords(text: string): readonly string[] {
  const logins = [...text.matchAll(URL_LOGIN)].map(([, password, token = '']) => password ?? token);
  const fields = [...text.matchAll(FIELD)].flatMap(([, name, option = '', value = '']) =>
    namesSecretVariable(name ?? option) ? value.replace(/^["']|["']$/g, '') : [],
  );
  return [...logins, ...fields, ...(BARE_LOGIN.exec(text)?.slice(1) ?? [])].flatMap((one) => [
    one,
    querystring.unescape(one),
  ]);
}

function listItems(text: string, isSecret: boolean): readonly string[] {
  const lines = text.split(/\\r\\n|\\n|\r?\n/);
  const pieces = lines.flatMap((line) => line.split(/[\s,;|:=&?"'[\]()<>]+/));
  if (isSecret && !text.includes('://')) {
    const items = lines.flatMap((line) => line.split(/[,;|]/)).map((item) => item.trim());
    // A random password can have a comma beside a single letter.
    const isList = items.every((item) => /^[\w.:-]*$/.test(item));
    return [
      ...(isList ? items : [...lines, ...items].filter((item) => item.length > 3)),
      ...pieces.filter(isDistinctive),
    ];
  }
  if (text.length < LONG_LENGTH) return [];
  // The host of a URL is for the address to decide, and a path is random only in its steps.
  const hosts = new Set(text.match(/(?<=:\/\/|@)[\w.-]+|(?<![\w.-])[\w.-]+\.amazonaws\.com/g));
  const random = pieces
    .flatMap((piece) => (/^[/.]|\.[a-z]+\//.test(piece) ? piece.split(/[/@]/) : piece))
    .filter((piece) => !hosts.has(piece) && looksRandom(piece));
  const personal = text.includes('://') ? [] : (text.match(MAILBOX) ?? []);
  const isPrivate = /^\+?\d[\d ()-]{9,}$/.test(text) && !/^\d{4}-\d\d-\d\d/.test(text);
  return [...random, ...personal, ...(isPrivate ? [text] : [])];
}

/** Words, short numbers, module paths and names such as `s3boto3` or `Xmx512m` are not random. */
function looksRandom(piece: string): boolean {
  const text = piece.slice(0, SAMPLE_LENGTH).replace(VARIABLE_OR_FORMAT, '');
  if (MODULE_PATH.test(text)) return false;
  const isLong = text.length >= LONG_LENGTH;
  const hasId = /[a-z][_-](?!20\d{6}$)\d{4,}$/i.test(text);
  const hasSymbols = /[!#$^~]/.test(text) && /\d/.test(text) && /[a-z]/i.test(text);
  return (isLong && (hasId || hasSymbols)) || text.split(/[^A-Za-z\d]+/).some(isRandomRun);
}

function isRandomRun(run: string): boolean {
  if (run.length < RANDOM_LENGTH_MIN) return false;
  const groups = run.match(/\d+|[A-Z]?[a-z]+|[A-Z]+(?![a-z])/g) ?? [];
  const isHex = /^(?=.*\d)(?=.*[a-f])[\da-f]+$/i.test(run);
  const isMixed = groups.length > 3 && run.length / groups.length < 3;
  const isCoded = /\d[a-z]+\d|[a-z]\d{4}|\d{4}[a-z]{2}|\d{11}|[^aeiouy\d]{7}/i.test(run);
  const isTooLong = /[a-z]{24}|[A-Z]{20}/.test(run) || (run.length >= 20 && /\d/.test(run));
  return isHex || isMixed || isTooLong || (run.length >= LONG_LENGTH && isCoded);
}
