/**
 * Converts an AllowedPattern (Java syntax) to an anchored expression (CloudFormation rule P2).
 *
 * @returns undefined if JavaScript does not support the pattern
 */
export function compileAllowedPattern(source: string): RegExp | undefined {
  const ignoreCase = source.startsWith('(?i)');
  const body = (ignoreCase ? source.slice(4) : source)
    .replace(/\\A/g, '^')
    .replace(/\\[zZ]/g, '$')
    .replace(/\\p\{(\w+)\}/g, (match, name: string) => POSIX[name] ?? match)
    .replace(/\[\[:(\w+):\]\]/g, (match, name: string) => POSIX_LOWER[name] ?? match);
  const flags = (ignoreCase ? 'i' : '') + (/\\p\{/.test(body) ? 'u' : '');
  try {
    return new RegExp(`^(?:${body})$`, flags);
  } catch {
    return undefined; // such as possessive quantifiers; the caller records an assumption
  }
}

const POSIX: Readonly<Record<string, string>> = {
  Alnum: '[a-zA-Z0-9]',
  Alpha: '[a-zA-Z]',
  ASCII: '[\\x00-\\x7F]',
  Digit: '[0-9]',
  Lower: '[a-z]',
  Punct: '[!-\\/:-@\\[-`{-~]',
  Upper: '[A-Z]',
};
const POSIX_LOWER: Readonly<Record<string, string>> = Object.fromEntries(
  Object.entries(POSIX).map(([name, characters]) => [name.toLowerCase(), characters]),
);
