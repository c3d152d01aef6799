// Recognizes the passwords that a template contains as literals.

import {
  isObject,
  isSecretName,
  type JsonValue,
  listLabeledSecrets,
  type Path,
  SECRET_WORD,
  type SourceSpan,
} from '../../base/common/index.ts';

/** A switch, or a reference to a value that is stored elsewhere. */
const HARMLESS_VALUE = /^(true|false|arn:.*|\{\{(resolve|changeSet):.*|\$\{[^}]*\}|)$/is;
/** These members have the meaning of the name above or beside them. */
const VALUE_HOLDER = /^(Default|AllowedValues|(Parameter)?Value|Fn::(Sub|If|Join|Base64))$/;
const POSSIBLE_PASSWORD = new RegExp(`${SECRET_WORD}|Value|Default|@`, 'i');

/** A quick test of one line, which avoids a search of the whole template. */
export function mayHoldPassword(line: string): boolean {
  return POSSIBLE_PASSWORD.test(line);
}

/** A literal with a password. */
export interface PasswordLiteral {
  readonly path: Path;
  /** The whole literal, or the passwords within a URL, a command or embedded JSON. */
  readonly values: readonly string[];
}

export function findPasswordPaths(value: JsonValue): readonly Path[] {
  return findPasswords(value).map(({ path }) => path);
}

export function findPasswords(data: JsonValue): readonly PasswordLiteral[] {
  const found: PasswordLiteral[] = [];
  const path: (string | number)[] = [];
  const enter = (step: string | number, value: JsonValue, isNamed: boolean): void => {
    path.push(step);
    visit(value, isNamed);
    path.pop();
  };
  const visit = (value: JsonValue, isNamed: boolean): void => {
    if (Array.isArray(value)) {
      // The first argument of `Fn::If` names a condition.
      const first = path.at(-1) === 'Fn::If' ? 1 : 0;
      for (const [at, item] of value.entries())
        enter(at, item, (isNamed && at >= first) || isPasswordOption(value[at - 1]));
    } else if (isObject(value)) {
      const label = value['Name'] ?? value['Key'] ?? value['ParameterKey'];
      const isLabeled = isNamed || (typeof label === 'string' && isSecretName(label));
      // An output named `ApiKey` often holds an ID, which programs read.
      const canMark = path[0] !== 'Outputs' || path.includes('Value');
      for (const [key, member] of Object.entries(value))
        enter(key, member, VALUE_HOLDER.test(key) ? isLabeled : canMark && isSecretName(key));
    } else {
      const text = String(value ?? '');
      const whole = isNamed && !HARMLESS_VALUE.test(text) ? [text] : [];
      const values = [...whole, ...listLabeledSecrets(text)];
      if (values.length > 0) found.push({ path: [...path], values });
    }
  };
  visit(data, false);
  return found;
}

function isPasswordOption(word: JsonValue | undefined): boolean {
  return typeof word === 'string' && /^--[\w-]+$/.test(word) && isSecretName(word);
}

/** Whether a syntax error is in an unquoted secret. Without a parsed template, the nearby lines decide. */
export function isUnquotedSecret(text: string, { line, column, lineText }: SourceSpan): boolean {
  const [, key = ''] =
    /([\w-]+)["']?: +\S*$/.exec(lineText.slice(Math.max(0, column - 200), column - 1)) ?? [];
  if (!/^[!*&@%`|>]\S*\s*($|[,}#])|^[!*&@%`|>]\S*,/.test(lineText.slice(column - 1))) return false;
  if (!VALUE_HOLDER.test(key)) return isSecretName(key);
  const nearby = text.split('\n').slice(Math.max(0, line - 9), line + 8);
  return new RegExp(`NoEcho|${SECRET_WORD}`, 'i').test(nearby.join());
}
