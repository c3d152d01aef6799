/**
 * Converts template text to words of an HAProxy configuration. Every character with a meaning to
 * HAProxy is written as a hexadecimal escape, so the text cannot end a word or a line.
 */

function escapeBytes(text: string, prefix = '\\x'): string {
  const toEscape = (byte: number) => `${prefix}${byte.toString(16).padStart(2, '0').toUpperCase()}`;
  return [...Buffer.from(text)].map(toEscape).join('');
}

/** Returns a regular expression that matches exactly this text. */
export function toLiteralRegex(text: string): string {
  return text.replace(/[^\w/]/gu, (character) => escapeBytes(character));
}

/**
 * Returns a regular expression for a pattern with the wildcards `*` and `?`.
 *
 * @param any - the expression for one character
 */
export function toWildcardRegex(pattern: string, any = '.'): string {
  return pattern.replace(/\\([*?])|\*+|[^\w/]/gu, (match, escaped?: string) => {
    if (match.startsWith('*')) return `${any}*`;
    return match === '?' ? any : toLiteralRegex(escaped ?? match);
  });
}

/** Returns one word that HAProxy reads as `text`, which must not contain a null character. */
export function toWord(text: string): string {
  return text.replace(/[^\w/.:*^?()[\]|&=%,+-]/gu, (character) => escapeBytes(character));
}

/** Returns literal text for a URL in a log-format string, where `%` starts an expression. */
export function toUrlFormat(text: string): string {
  return text.replace(/[^!-~]/gu, (character) => escapeBytes(character, '%')).replaceAll('%', '%%');
}
