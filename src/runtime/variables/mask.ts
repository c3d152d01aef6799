// Keeps secrets and the values of an environment file out of a container's output.

import { isDistinctive, MASK } from '../../base/common/index.ts';
import { classifyVariable } from './classify.ts';

export interface Variable {
  readonly name: string;
  readonly value: string;
}

/** What to hide of some variables. */
export interface VariableMasks {
  /** These can be masked in any text. */
  readonly values: readonly string[];
  /** Masks the short secrets as whole words, and each other value after its name. */
  maskRest(text: string): string;
}

const REFERENCE = /^(?<file>arn:[\w-]+:s3:::.+)#(?<name>[^#]+)$/;
const QUOTE = String.raw`(?:\\?["'])?`;
/** A shorter secret could be part of any Base64 text. */
const BASE64_BYTES_MIN = 8;

export function parseFileReference(
  valueFrom: string,
): { readonly file: string; readonly name: string } | undefined {
  const { file, name } = REFERENCE.exec(valueFrom)?.groups ?? {};
  return file && name ? { file, name } : undefined;
}

/** Masks the long secrets of a variable anywhere. A short one is masked only after the variable's name. */
export function createSecretMasks(variable: Variable, secrets: readonly string[]): VariableMasks {
  const pattern = secrets.includes(variable.value) && toAssignmentPattern(variable);
  return {
    values: [...new Set(secrets.filter(isDistinctive).flatMap(listEncodings))],
    maskRest: (text) => (pattern ? text.replace(pattern, `$1${MASK}`) : text),
  };
}

/** @param stated - What the templates say, which is no secret */
export function createVariableMasks(variables: readonly Variable[], stated: string): VariableMasks {
  const secrets = variables.flatMap(({ name, value }) => classifyVariable(name, value).secrets);
  const forms = [...new Set(secrets.flatMap(listEncodings))];
  const words = forms.filter((one) => !isDistinctive(one) && !toWordPattern([one]).test(stated));
  const anyWord = words[0] && toWordPattern(words);
  const assignments = variables.map((one) => ({ ...one, pattern: toAssignmentPattern(one) }));
  return {
    values: forms.filter(isDistinctive),
    maskRest: (text) =>
      assignments.reduce(
        (rest, { name, pattern }) =>
          rest.includes(name) ? rest.replace(pattern, `$1${MASK}`) : rest,
        anyWord ? text.replace(anyWord, MASK) : text,
      ),
  };
}

/** As in a URL, in JSON with and without Unicode escapes, in Python's `repr`, in HTML and in Base64. */
function listEncodings(text: string): readonly string[] {
  const json = JSON.stringify(text).slice(1, -1);
  const toHex = (unit: string): string => unit.charCodeAt(0).toString(16);
  const python = text.replaceAll('\\', '\\\\');
  const bytes = Buffer.from(text);
  // A lone surrogate cannot be encoded.
  const url = encodeURIComponent(bytes.toString());
  const strict = url.replace(/[!'()*]/g, (unit) => `%${toHex(unit).toUpperCase()}`);
  const html = text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
  const base64 = bytes.length < BASE64_BYTES_MIN ? [] : listBase64Forms(bytes);
  return [
    ...[text, url, strict, strict.replaceAll('%2F', '/'), strict.replaceAll('%20', '+')],
    ...[json, json.replaceAll('/', '\\/')],
    json.replace(/[^ -~]/g, (unit) => `\\u${toHex(unit).padStart(4, '0')}`),
    ...[python, python.replaceAll("'", "\\'"), html, html.replaceAll('"', '&quot;')],
    ...base64.flatMap((one) => [one, one.replaceAll('+', '-').replaceAll('/', '_')]),
  ];
}

/** Inside a longer text, a value has one of three encodings, whose ends depend on its neighbors. */
function listBase64Forms(bytes: Buffer): readonly string[] {
  return [0, 1, 2].map((offset) =>
    Buffer.concat([Buffer.alloc(offset), bytes])
      .toString('base64')
      .slice(Math.ceil((offset * 4) / 3), Math.floor(((offset + bytes.length) * 4) / 3)),
  );
}

/** A color code, an escape or the option `-p` can precede a word. */
function toWordPattern(words: readonly string[]): RegExp {
  const choice = words.toSorted((a, b) => b.length - a.length).map(RegExp.escape);
  const start = String.raw`(?<=^|[^A-Za-z\d]|\[[\d;]*m|\\[nrt]|%[\dA-F]{2}| -p)`;
  return new RegExp(`${start}(?:${choice.join('|')})(?![A-Za-z\\d])`, 'g');
}

/** As `env`, JSON, YAML, Python and Ruby print a variable. */
function toAssignmentPattern({ name, value }: Variable): RegExp {
  const text = value.trim().replace(/^(["'])(.+)\1$/, '$2');
  const forms = [JSON.stringify(text).slice(1, -1), text].map(RegExp.escape).join('|');
  const label = String.raw`(?<![A-Za-z\d_])${RegExp.escape(name)}${QUOTE} ?(?:=>|[:=]) ?${QUOTE}${QUOTE}`;
  return new RegExp(String.raw`(${label})(?:${forms})(?![A-Za-z\d])`, 'g');
}
