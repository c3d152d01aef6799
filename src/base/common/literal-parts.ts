// Decides whether the text around a placeholder is wrong whatever the real value is.

import type { JsonValue } from './json.ts';
import { containsPlaceholder, UNKNOWN_PART } from './placeholders.ts';

/** The text before, between and after the placeholders of a value. */
export type LiteralParts = readonly string[];

/** Each placeholder doubles the work of matching a pattern. */
const PLACEHOLDERS_MAX = 5;

/** Returns undefined unless the value has both a placeholder and text that is certainly literal. */
export function findLiteralParts(
  value: JsonValue | undefined,
  placeholders: readonly string[],
): LiteralParts | undefined {
  if (typeof value !== 'string' || value.includes('{{')) return undefined;
  const found = placeholders.filter((text) => containsPlaceholder(value, [text]));
  const isFragment = (text: string): boolean => /^-|-$/.test(text);
  // The default text of an attribute is known by its start, `Id-`, and its end, `-Attribute`.
  const fragments = found.filter(isFragment);
  const joined = fragments.flatMap((start) =>
    fragments.flatMap((end) =>
      start.endsWith('-') && end.startsWith('-') ? start + end.slice(1) : [],
    ),
  );
  const parts = [...found.filter((text) => !isFragment(text)), ...joined]
    .toSorted((a, b) => b.length - a.length)
    .reduce((all, text) => all.flatMap((part) => part.split(text)), [value]);
  if (parts.length < 2 || parts.some((part) => fragments.some((text) => part.includes(text))))
    return undefined;
  return parts.some(Boolean) && parts.length <= PLACEHOLDERS_MAX + 1 ? parts : undefined;
}

/** Counts code points. A real value can be empty, so this is the least length of the whole. */
export function measureLiteralParts(parts: LiteralParts): number {
  return [...parts.join('')].length;
}

/** Syntax, or else one character, class or escape, which is captured. */
const TOKEN =
  /\(\?(?:<?!|[:=]|<\w+>)|\{\d+,?\d*\}|[()|^$*+?]|(\[(?:\\.|[^\]\\])*\]|\\[pPu]\{[^}]*\}|\\u\w{4}|\\x\w{2}|\\?.)/gsu;
const CONTEXT_DEPENDENT = /\\[bBck1-9]|\(\?<=/;

/** Whether some values between the parts can make the whole match. True if that is not decidable. */
export function canMatchPattern(parts: LiteralParts, { source, flags }: RegExp): boolean {
  if (CONTEXT_DEPENDENT.test(source)) return true;
  // Any number of characters can match in front of the marker, and the last one consumes it.
  const widened = source.replace(TOKEN, (token, atom: string | undefined) => {
    if (atom !== undefined) return `(?:${atom}|${UNKNOWN_PART}|(?=${UNKNOWN_PART}))`;
    return token.endsWith('!') ? `${token.slice(0, -1)}=|` : token;
  });
  const pattern = new RegExp(widened, flags);
  const [first = '', ...rest] = parts;
  return rest
    .reduce((all, part) => all.flatMap((one) => [one + UNKNOWN_PART + part, one + part]), [first])
    .some((text) => pattern.test(text));
}

const PLAIN = 'a';
/** The forms of value that give the text around them another meaning. */
const SAMPLES = [
  ...['', PLAIN, '1', '/a', 'a/', 'a.a', 'us-east-1', '123456789012', 'https://a.a'],
  'arn:aws:a:us-east-1:123456789012:a',
];

/**
 * Decides for a rule that can only be tried. The rule must reject the parts with every sample, and
 * accept a plain name until that gets one of their characters, one of their ends or their length.
 */
export function isAlwaysRejected(parts: LiteralParts, rejects: (text: string) => boolean): boolean {
  const plain = PLAIN.repeat(3);
  if (rejects(plain)) return false;
  const filled = SAMPLES.flatMap((sample) => [
    parts.join(sample),
    ...parts
      .slice(1)
      .map(
        (_, at) => parts.slice(0, at + 1).join(PLAIN) + sample + parts.slice(at + 1).join(PLAIN),
      ),
  ]);
  const inner = parts.flatMap((part) => [...part, ...(part.match(/[\W_]{2}/gu) ?? [])]);
  const probes = [
    ...inner.map((text) => PLAIN + text + PLAIN),
    `${parts[0]?.slice(0, 1)}${plain}`,
    `${plain}${parts.at(-1)?.slice(-1)}`,
    plain.padEnd(measureLiteralParts(parts), PLAIN),
  ];
  return [...new Set(filled)].every(rejects) && [...new Set(probes)].some(rejects);
}
