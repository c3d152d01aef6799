/** Separates what a program printed from what a terminal, a CI log or a web page added. */
import { removeEscapes, removeLogPrefixes } from './text-lines.ts';

const ENTITIES: { readonly [name: string]: string } = {
  quot: '"',
  apos: "'",
  lt: '<',
  gt: '>',
  amp: '&',
  nbsp: ' ',
};
const ESCAPED: { readonly [letter: string]: string } = { n: '\n', r: '', t: '\t' };
/** Markdown quotes, and the left border of a box or a table. */
const MARGIN = /^(?: {0,40}(?!>=)[>|\u2500-\u257f] ?){1,8}/;
const BORDER = /[|\u2500-\u257f]/;
const MAX_PREFIX_LENGTH = 256;
/** Limits the text that a pattern searches. The parts of a message are joined again. */
const MAX_LINE_LENGTH = 2_000;
/** A time, an ID, a tag or a log level. */
const PREFIX_END = /0|[\]|:>]$|^(?:[AP]M|ERROR|FATAL|INFO|WARN)$/;
const MESSAGE_WORD = /^[("]|^#\/|^service$|Error|Exception|(?:sh|word|token|secret|key):$/;

export interface Line {
  /** What a log put before the text. */
  readonly prefix: string;
  /** Without its margin and indentation. */
  readonly text: string;
  /** Whether a wrap left a space before the text. */
  readonly followsSpace: boolean;
}

/** Removes colors, escapes, entities and markup. An escaped line break becomes a real one. */
function decode(text: string): string {
  const unescaped = text
    .replace(/\r\n?/g, '\n')
    .replace(/\\{1,7}(?:u([\da-fA-F]{4})|([nrt"'/]))/g, (_, code?: string, letter = '') =>
      code ? String.fromCharCode(Number.parseInt(code, 16)) : (ESCAPED[letter] ?? letter),
    )
    .replace(/<br ?\/?>|<\/(?:tr|p|div|li)>|%0A/g, '\n')
    .replace(/<\/t[dh]>/g, '\t')
    .replace(/<\/?(?:a|b|code|pre|span|strong|p|div|li|t[dhr])(?: [^<>\n]{0,500})?>/g, '')
    .replace(
      /&(?:amp;)?(?:#(x[\da-fA-F]{1,4}|\d{1,4})|([a-z]{2,4}));/g,
      (all, code?: string, name = '') =>
        code ? String.fromCharCode(Number(`0${code}`)) : (ENTITIES[name] ?? all),
    );
  return removeEscapes(unescaped)
    .replace(/[\ufffd␛]?\[(?:\d\d?(?:;\d{1,3}){0,4})m|[\ufeff\u200b]/g, '')
    .replace(/\[([\w:/.-]{1,200})\]\(https?:[^\s()]{1,500}\)/g, '$1')
    .replace(/(?<!\*)\*\*(?!\*)/g, '')
    .replace(/[“”]/g, '"')
    .replace(/[‘’](?!t\b)/g, "'");
}

export function toLines(input: string): readonly Line[] {
  const all = decode(input)
    .split('\n')
    .map((line) => line.replace(MARGIN, ''));
  const heads = all.map((line) => line.slice(0, MAX_PREFIX_LENGTH));
  const stripped = removeLogPrefixes(heads);
  const words = heads.map((head) => head.match(/\S+(?=\s)/g)?.slice(0, 10) ?? []);
  let above = { indent: 0, endsWithSpace: false };
  return all.flatMap((line, index) => {
    const known = line.slice(0, (heads[index]?.length ?? 0) - (stripped[index]?.length ?? 0));
    const start = Math.max(
      /\d:\d\d:\d|^#/.test(known) ? known.length : 0,
      ...[index - 1, index + 1].map((at) => measureSharedPrefix(line, words[index], words[at])),
    );
    const rest = line.slice(start).replace(MARGIN, '');
    const filled = rest.trimEnd();
    // The last bar of a wrapped row precedes its next cell.
    const hasBorder = BORDER.test(filled.slice(-1)) && !/::\w+ +\|$/.test(filled.slice(-80));
    const text = (hasBorder ? filled.slice(0, -1) : filled).trim();
    const indent = rest.length - rest.trimStart().length;
    const followsSpace = above.endsWithSpace || indent === above.indent + 1;
    above = { indent, endsWithSpace: rest.length === filled.length + 1 };
    return splitLongLine({ prefix: line.slice(0, start), text, followsSpace });
  });
}

/** Any log starts adjacent lines alike, apart from their numbers. */
function measureSharedPrefix(
  line: string,
  own: readonly string[] = [],
  other: readonly string[] = [],
): number {
  let [offset, end] = [0, 0];
  for (const [index, word] of own.entries()) {
    const shape = word.replace(/\d+/g, '0');
    if (shape !== other[index]?.replace(/\d+/g, '0') || MESSAGE_WORD.test(word)) break;
    if (word === ':' && index === 1) break; // A wrap before a colon looks like the end of a prefix.
    offset = line.indexOf(word, offset) + word.length;
    if (PREFIX_END.test(shape)) end = offset + 1;
    // A log names its job or host in few words, unlike a message that it repeats.
    else if (end > 0 && /^[a-z]+ [a-z]+$/i.test(`${word} ${own[index + 1]}`)) break;
  }
  return end;
}

function splitLongLine(line: Line): readonly Line[] {
  const parts: Line[] = [];
  let rest = line;
  while (rest.text.length > MAX_LINE_LENGTH) {
    const end = rest.text.lastIndexOf(' ', MAX_LINE_LENGTH) + 1;
    parts.push({ ...rest, text: rest.text.slice(0, end || MAX_LINE_LENGTH).trim() });
    rest = { prefix: '', text: rest.text.slice(end || MAX_LINE_LENGTH), followsSpace: end > 0 };
  }
  return [...parts, rest];
}
