export type ScalarValue = string | number | boolean | null;

/**
 * Parses an unquoted scalar like CloudFormation (CloudFormation rule F35). This follows YAML 1.1,
 * except that dates, `y`, `n` and numbers that would not round-trip (`1.10`, `1e3`, `012345678901`,
 * integers above 2^53) remain strings until a property requires a number.
 */
export function parsePlainScalar(text: string): ScalarValue {
  const first = text.charCodeAt(0);
  if (first <= 0x39 || Number.isNaN(first)) return text === '' ? null : parseNumber(text);
  if (text.length > 5) return text;
  const word = KEYWORDS.get(text);
  return word === undefined ? text : word;
}

const KEYWORDS: ReadonlyMap<string, boolean | null> = new Map(
  [
    { value: true, words: ['true', 'yes', 'on'] },
    { value: false, words: ['false', 'no', 'off'] },
    { value: null, words: ['null', '~'] },
  ].flatMap(({ value, words }) => words.flatMap(getSpellings).map((word) => [word, value])),
);

/** YAML 1.1 keywords may be lowercase, capitalized or uppercase. */
function getSpellings(word: string): readonly string[] {
  return [word, word.charAt(0).toUpperCase() + word.slice(1), word.toUpperCase()];
}

/** Alternative notations of the YAML 1.1 `int` type. */
const NOTATIONS: readonly { readonly form: RegExp; digits(text: string): bigint }[] = [
  { form: /^[-+]?0_*[0-7][0-7_]*$/, digits: (text) => BigInt(`0o${text}`) },
  { form: /^[-+]?0x_*[\da-fA-F][\da-fA-F_]*$/, digits: BigInt },
  { form: /^[-+]?0b_*[01][01_]*$/, digits: BigInt },
  { form: /^[-+]?[1-9]\d*_[\d_]*$/, digits: BigInt },
  { form: /^[-+]?[1-9][\d_]*(:[0-5]?\d)+$/, digits: parseSexagesimal },
];

/** Longer strings are not plausible numbers and are slow to convert. */
const MAX_DIGITS = 60;

function parseNumber(text: string): ScalarValue {
  const value = Number(text);
  if (Number.isFinite(value) && String(value) === text) return value;
  const notation =
    text.length > MAX_DIGITS ? undefined : NOTATIONS.find((entry) => entry.form.test(text));
  if (notation === undefined) return text;
  const magnitude = notation.digits(text.replace(/[-+_]/g, ''));
  const integer = text.startsWith('-') ? -magnitude : magnitude;
  const number = Number(integer);
  return Number.isSafeInteger(number) ? number : String(integer);
}

function parseSexagesimal(text: string): bigint {
  return text.split(':').reduce((sum, part) => sum * 60n + BigInt(part), 0n);
}

/** Detects conversions such as `yes` to true or `0755` to 493. */
export function detectImplicitConversion(
  text: string,
  value: ScalarValue,
): 'word' | 'notation' | undefined {
  if (value === null || value === text || String(value) === text) return undefined;
  if (typeof value !== 'boolean') return 'notation';
  return text.toLowerCase() === String(value) ? undefined : 'word';
}
