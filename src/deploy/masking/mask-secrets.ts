// Masks secrets in a text, a source line, a diff, or any document that has them.

import { MASK, maskOutput, maskValues } from '../../base/common/index.ts';
import { type Fix, omitDiffHeaders, withholdEdits } from '../../base/findings/index.ts';
import type { ResourceChange } from '../../cloudformation/change-sets/index.ts';
import type { Secrets } from './find-secrets.ts';
import { maskChange } from './mask-passwords.ts';

/** Programs match on these fields, and their values come from no parameter. */
const IDENTIFIER =
  /^(code|kind|input|severity|verdict|status|operation|type|runtime|source|file|directory|logicalId|environment|stackName|docs|textDigest)$/;

type Fields = { readonly [key: string]: unknown };

export function maskText(text: string, { distinctive }: Secrets): string {
  return maskOutput(text, distinctive);
}

/** Masks `Name=value` in a command, which also covers the values that are not distinctive. */
export function maskCommand(command: string, secrets: Secrets): string {
  const { names, values } = secrets;
  if (names.length === 0 || values.length === 0) return maskText(command, secrets);
  const forms = values.flatMap((value) => [value, value.replaceAll("'", String.raw`'\''`)]);
  const choose = (texts: readonly string[]) =>
    texts
      .toSorted((a, b) => b.length - a.length)
      .map(RegExp.escape)
      .join('|');
  const key = `\\b(?:${choose(names)})(?:,ParameterValue)?=`;
  const pattern = new RegExp(`(${key}["']?)(?:${choose(forms)})(?!\\w)`, 'g');
  return maskText(command.replace(pattern, `$1${MASK}`), secrets);
}

/** @param text - The line, or the part of it that is left between ellipses */
function isSecretLine(line: number, text: string, { lines }: Secrets): boolean {
  const part = text.replace(/^[…\uFEFF]|…$/g, '').trim();
  const matches = (whole: string) =>
    text.includes('…') ? whole.includes(part) : whole.trim() === part;
  return part !== '' && [...(lines.get(line) ?? [])].some(matches);
}

export function maskLine(line: number, text: string, secrets: Secrets): string {
  return isSecretLine(line, text, secrets) || maskText(text, secrets) !== text ? MASK : text;
}

/** A masked diff loses its header, so that Git does not apply it. */
function maskDiff(diff: string, secrets: Secrets): string {
  let [oldLine, newLine] = [0, 0];
  const hunks = omitDiffHeaders(diff);
  const lines = hunks.split('\n').map((line) => {
    const header = /^@@ -(\d+)\S* \+(\d+)/.exec(line);
    if (header) [oldLine, newLine] = [Number(header[1]), Number(header[2])];
    const sign = line.charAt(0);
    if (!/[-+ ]/.test(sign)) return line;
    const shown = maskLine(sign === '+' ? newLine : oldLine, line.slice(1), secrets);
    if (sign !== '+') oldLine += 1;
    if (sign !== '-') newLine += 1;
    return sign + shown;
  });
  const masked = lines.join('\n');
  return masked === hunks ? diff : masked.replace(/\r$/gm, '').replace(/\n$/, '');
}

function hasValue(data: unknown, secrets: Secrets): boolean {
  const text = JSON.stringify(data ?? null);
  return maskValues(text, secrets.distinctive) !== text;
}

/** The edits are never masked, because a program would write the mask. They are shown or withheld. */
function maskFix(fix: Fix, secrets: Secrets): Fix {
  const masked = {
    ...fix,
    summary: maskText(fix.summary, secrets),
    diff: maskDiff(fix.diff, secrets),
  };
  if ('reason' in masked) masked.reason = maskText(String(masked.reason), secrets);
  const listChanges = ({ diff }: Fix) => diff.match(/^[-+].*/gm)?.join('\n') ?? '';
  const changes = listChanges(fix);
  const isWithheld =
    hasValue([fix.patch, fix.textEdits, fix.parameters], secrets) ||
    listChanges(masked) !== changes ||
    (fix.textEdits !== undefined && changes.includes(MASK));
  if (!isWithheld) return masked;
  const changed = secrets.values.filter((value) => changes.includes(value));
  return withholdEdits(fix, { ...masked, summary: maskValues(masked.summary, changed) });
}

/** Returns a masked copy, which shares the parts that have no secret. */
export function maskData<T>(data: T, secrets: Secrets): T {
  return maskValue(data, '', secrets) as T;
}

function maskValue(value: unknown, key: string, secrets: Secrets): unknown {
  if (typeof value === 'string') {
    if (key === 'diff') return maskDiff(value, secrets);
    if (key === 'command' || key === 'next') return maskCommand(value, secrets);
    return IDENTIFIER.test(key) ? value : maskText(value, secrets);
  }
  // Code with a mask would be copied into the app.
  if (key === 'cdkFix') return hasValue(value, secrets) ? undefined : value;
  if (Array.isArray(value)) {
    const items = value.map((item) => maskValue(item, key, secrets));
    return items.every((item, index) => item === value[index]) ? value : items;
  }
  if (!value || Object.getPrototypeOf(value) !== Object.prototype) return value;
  if (key === 'ResourceChange') return maskChange(value as ResourceChange, secrets.distinctive);
  const isFix = (key === 'fix' || key === 'suggestedFix') && 'patch' in (value as Fields);
  return isFix ? maskFix(value as Fix, secrets) : maskFields(value as Fields, secrets);
}

function maskFields(fields: Fields, secrets: Secrets): Fields {
  const { line, lineText } = fields;
  if (typeof line === 'number' && typeof lineText === 'string') {
    // The end would reveal the length of the value.
    const { endLine, endColumn, ...rest } = fields;
    return maskLine(line, lineText, secrets) === lineText ? fields : { ...rest, lineText: MASK };
  }
  let copy: { [key: string]: unknown } | undefined;
  for (const key of Object.keys(fields)) {
    const masked = maskValue(fields[key], key, secrets);
    if (Object.is(masked, fields[key])) continue;
    copy = { ...(copy ?? fields), [key]: masked };
    if (masked === undefined) delete copy[key];
  }
  return copy ?? fields;
}
