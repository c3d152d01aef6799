import { sanitizeText } from '../text.ts';

/** A command or a line of YAML does not start with a capitalized word. */
const CODE_LINES = /((?:\n(?![A-Z][a-z]*,? )[^\n]*)+)/;

/** Escapes text for XML or HTML, dropping characters that XML does not allow. */
export function escapeMarkup(text: string): string {
  return text
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll('"', '&quot;')
    .replace(/[^\t\n\r\u0020-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu, '');
}

/** Also collapses the text to a single line. */
export function escapeMarkdown(text: string): string {
  return text.replace(/\s+/g, ' ').replace(/[\\`*_[\]<>|#~$]|&(?=#?\w+;)/g, '\\$&');
}

/** Returns the lines of a list item. After the first line, commands and settings go into code blocks, so that a user can paste them. */
export function toListItemLines(text: string): string[] {
  return sanitizeText(text)
    .trim()
    .split(CODE_LINES)
    .flatMap((part, at) => {
      if (part.trim() === '') return [];
      return at % 2 === 0
        ? escapeMarkdown(part.trim())
        : toCodeBlock(part.slice(1).split('\n'), 'text');
    });
}

export function toCodeSpan(text: string): string {
  const fence = createFence(text, 1);
  const padding = fence.length > 1 ? ' ' : '';
  return `${fence}${padding}${text.replace(/\s+/g, ' ')}${padding}${fence}`;
}

export function toCodeBlock(lines: readonly string[], language: string): readonly string[] {
  const fence = createFence(lines.join('\n'), 3);
  return [`${fence}${language}`, ...lines, fence];
}

/** The fence is longer than any run of backticks in the text, which therefore cannot close it. */
function createFence(text: string, minLength: number): string {
  return '`'.repeat(
    Math.max(minLength, ...[...text.matchAll(/`+/g)].map(([run]) => run.length + 1)),
  );
}
