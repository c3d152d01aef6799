/**
 * CI systems read commands from the log. GitHub Actions takes a line that starts with `::` after
 * white space, and `##[` anywhere in a line. Azure Pipelines and TeamCity use `##name[`.
 *
 * @see https://github.com/actions/runner/blob/main/src/Runner.Common/ActionCommand.cs
 */

/** Culture-sensitive string comparisons skip these characters. */
const IGNORED = String.raw`\p{Default_Ignorable_Code_Point}`;
const LINE_COMMAND = new RegExp(
  String.raw`^((?:[^\S\n]|${IGNORED})*):(?=${IGNORED}*:.*:${IGNORED}*:)`,
  'gmu',
);
const INLINE_COMMAND = new RegExp(String.raw`(#${IGNORED}*#(?:[a-z]|${IGNORED})*)\[`, 'giu');
/** Line separators and control characters, other than a newline, a tab or the start of a color. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: the pattern exists to find them
const CONTROL = /[\0-\x08\x0b-\x1a\x1c-\x1f\x7f-\x9f\u2028\u2029]|\x1b(?!\[[\d;]*m)/g;

const NOTATIONS = {
  json: (code: number) => `\\u${code.toString(16).padStart(4, '0')}`,
  markup: (code: number) => `&#${code};`,
};

/**
 * Escapes what a CI system would run as a command, and control characters that could hide one. JSON
 * keeps its value in the default notation, and HTML and XML keep theirs in `markup`.
 */
export function escapeLogCommands(text: string, notation: keyof typeof NOTATIONS = 'json'): string {
  const encode = (character: string) => NOTATIONS[notation](character.charCodeAt(0));
  return text
    .replaceAll('\r\n', '\n')
    .replace(CONTROL, encode)
    .replace(LINE_COMMAND, (_, indent: string) => `${indent}${encode(':')}`)
    .replace(INLINE_COMMAND, (_, prefix: string) => `${prefix}${encode('[')}`);
}
