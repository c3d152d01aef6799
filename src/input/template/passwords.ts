// Recognizes the passwords that a template contains as literals.

import { isObject, type JsonValue, type Path, type SourceSpan } from '../../base/common/index.ts';

const NAMES =
  'passw(?:or)?d|passphrase|(?<![a-z])(?:pass|pwd)|secret(?:string)?|token|(?:api|access|private|secret)[_-]?key(?:_base)?';
const PASSWORD_NAME = new RegExp(`(?:${NAMES})$`, 'i');
/** A password in a URL, a connection string, a command or embedded JSON. */
const EMBEDDED_PASSWORD = new RegExp(
  String.raw`://[^\s/:@]*:[^\s/@$\{][^\s/@]*@|(?:${NAMES})(?:=["']?|": ?")[^\s"'$\{]`,
  'i',
);
/** A switch, or a reference to a value that is stored elsewhere. */
const HARMLESS_VALUE = /^(true|false|arn:.*|\{\{resolve:.*|\$\{[^}]*\}|)$/is;
/** These members have the meaning of the name above or beside them. */
const VALUE_HOLDER = /^(Default|AllowedValues|(Parameter)?Value|Fn::(Sub|If|Join|Base64))$/;
const POSSIBLE_PASSWORD = new RegExp(`${NAMES}|Value|Default|@`, 'i');

/** A quick test of one line, which avoids a search of the whole template. */
export function mayHoldPassword(line: string): boolean {
  return POSSIBLE_PASSWORD.test(line);
}

export function findPasswordPaths(
  value: JsonValue,
  path: Path = [],
  isNamed = false,
): readonly Path[] {
  if (Array.isArray(value))
    return value.flatMap((item, index) => findPasswordPaths(item, [...path, index], isNamed));
  if (!isObject(value)) {
    const text = String(value ?? '');
    return (isNamed && !HARMLESS_VALUE.test(text)) || EMBEDDED_PASSWORD.test(text) ? [path] : [];
  }
  const label = value['Name'] ?? value['Key'] ?? value['ParameterKey'];
  const isLabeled = isNamed || (typeof label === 'string' && PASSWORD_NAME.test(label));
  return Object.entries(value).flatMap(([key, member]) =>
    findPasswordPaths(
      member,
      [...path, key],
      VALUE_HOLDER.test(key) ? isLabeled : PASSWORD_NAME.test(key),
    ),
  );
}

/** Whether a syntax error is in an unquoted secret. Without a parsed template, the nearby lines decide. */
export function isUnquotedSecret(text: string, { line, column, lineText }: SourceSpan): boolean {
  const [, key = ''] =
    /([\w-]+)["']?: +\S*$/.exec(lineText.slice(Math.max(0, column - 200), column - 1)) ?? [];
  if (!/^[!*&@%`|>]\S*\s*($|[,}#])|^[!*&@%`|>]\S*,/.test(lineText.slice(column - 1))) return false;
  if (!VALUE_HOLDER.test(key)) return PASSWORD_NAME.test(key);
  const nearby = text.split('\n').slice(Math.max(0, line - 9), line + 8);
  return new RegExp(`NoEcho|${NAMES}`, 'i').test(nearby.join());
}
