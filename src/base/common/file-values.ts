// Keeps the values of an environment file out of a container's output.

import querystring from 'node:querystring';
import { escapeRegExp } from './escape-regexp.ts';
import { mapStrings, parseObject } from './json.ts';
import { MASK } from './mask-output.ts';
import { isDistinctive } from './redact.ts';

const REFERENCE = /^(?<file>arn:[\w-]+:s3:::.+)#(?<name>[^#]+)$/;
const URL_PASSWORD = /:\/\/[^\s:/@]*:(\S+)@/;
/** Values that any program prints for other reasons, and that tell nothing about a file. */
const COMMON_SETTING =
  /^(.{0,2}|[-*.]*|true|false|yes|off|none|null|trace|debug|info|warn(ing)?|error|fatal|dev(elopment)?|test|staging|prod(uction)?|local(host)?|https?|json|utf-?8)$/is;

export function parseFileReference(
  valueFrom: string,
): { readonly file: string; readonly name: string } | undefined {
  const { file, name } = REFERENCE.exec(valueFrom)?.groups ?? {};
  return file && name ? { file, name } : undefined;
}

/** @param variables - Those of the container, as `NAME=value` */
export function listFileValues(
  secrets: readonly { readonly name: string; readonly valueFrom: string }[],
  variables: readonly string[],
): readonly { readonly valueFrom: string; readonly value: string }[] {
  return secrets.flatMap(({ name, valueFrom }) => {
    const value = variables.find((one) => one.startsWith(`${name}=`))?.slice(name.length + 1);
    return value && parseFileReference(valueFrom) ? { valueFrom, value } : [];
  });
}

/** Lists a value and the parts that a program can take from it, each in the encodings that programs print. */
export function listPrintedForms(value: string): readonly string[] {
  const text = value.replace(/^["']|["']$/g, '');
  const [, password] = URL_PASSWORD.exec(text) ?? [];
  const parts = [text, ...(password ? [password, querystring.unescape(password)] : [])];
  mapStrings(parseObject(text) ?? {}, (member) => {
    parts.push(member);
    return member;
  });
  return [...new Set([value, ...parts.flatMap(listEncodings)])];
}

/** As in a URL, in JSON with and without Unicode escapes, and in Python's `repr`. */
function listEncodings(text: string): readonly string[] {
  const json = JSON.stringify(text).slice(1, -1);
  const toEscape = (unit: string): string =>
    `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
  const python = text.replaceAll('\\', '\\\\');
  return [
    text,
    // A lone surrogate cannot be encoded.
    encodeURIComponent(Buffer.from(text).toString()),
    json,
    json.replace(/[^ -~]/g, toEscape),
    python,
    python.replaceAll("'", "\\'"),
  ];
}

/**
 * Whether a value is too short to be masked in any text, but must be masked in a container's output.
 *
 * @param stated - What the templates say, which is no secret
 */
export function isPrivateWord(value: string, stated: string): boolean {
  return (
    !isDistinctive(value) && !COMMON_SETTING.test(value) && maskWords(stated, [value]) === stated
  );
}

/** A color code can precede a word. */
export function maskWords(text: string, words: readonly string[]): string {
  if (words.length === 0) return text;
  const choice = words.toSorted((a, b) => b.length - a.length).map(escapeRegExp);
  const pattern = String.raw`(?<=^|[^A-Za-z\d]|\[[\d;]*m|\\[nrt])(?:${choice.join('|')})(?![A-Za-z\d])`;
  return text.replace(new RegExp(pattern, 'g'), MASK);
}
