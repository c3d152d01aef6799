// Reads the options and the parameter values of a deploy command.

import { posix } from 'node:path';
import { UNKNOWN } from '../../images/index.ts';
import type { CommandText, ProjectCommand, UnknownOrigin } from '../commands/index.ts';
import { parseParameterFile } from '../parameter-values.ts';

export interface PassedParameters {
  /** Null stands for `UsePreviousValue`. */
  readonly values: ReadonlyMap<string, CommandText | null>;
  /** The words that may name a file with further values. */
  readonly paths: readonly string[];
  /** Whether something unknown can add further values. */
  readonly isOpenEnded: boolean;
}

/** Each tool separates its `Name=Value` pairs in another way. */
export type ParameterSyntax = 'aws' | 'sam' | 'action';

const OVERRIDES = '--parameter-overrides';
const QUOTED = String.raw`"(?:\\.|[^"\\])*"|'[^']*'`;
const SAM_PAIR = new RegExp(String.raw`(?:${QUOTED}|\\.|[^\s\\])+`, 'gs');
const ACTION_PAIR = new RegExp(`(?:${QUOTED}|[^,])+`, 'gs');
const KEY_FIRST =
  /^ParameterKey=["']?(\w+)["']?,\s*(?:ParameterValue=(.*?)|UsePreviousValue=\w+)$/ds;
const VALUE_FIRST = /^ParameterValue=(.*),\s*ParameterKey=(\w+)$/ds;
const PAIR = /^["']?(?!ParameterKey=)(\w+)["']?=(.*)$/ds;
const TAKES_NO_VALUE = /^--(no-|disable-|enable-|force-|fail-on-|resolve-|debug|guided|confirm-)/;

export function sliceText(
  { text, origins }: CommandText,
  start: number,
  end?: number,
): CommandText {
  const count = (part: string) => part.split(UNKNOWN).length - 1;
  const [first, part] = [count(text.slice(0, start)), text.slice(start, end)];
  return { text: part, origins: origins.slice(first, first + count(part)) };
}

/** Returns the words of a command, with `--name=value` as two words. */
export function listArguments({ words, origins }: ProjectCommand): readonly CommandText[] {
  return words.flatMap((written, index) => {
    // The AWS CLI accepts any unambiguous start of an option's name.
    const text =
      words.includes('cloudformation') && words.includes('deploy')
        ? written.replace(/^--par[\w-]*/, (name) => (OVERRIDES.startsWith(name) ? OVERRIDES : name))
        : written;
    const word = { text, origins: origins[index] ?? [] };
    const end = /^--[\w-]+=/.exec(text)?.[0].length;
    return end === undefined ? word : [sliceText(word, 0, end - 1), sliceText(word, end)];
  });
}

/** Returns the words between the last use of an option and the next option. */
export function getOption(words: readonly CommandText[], name: RegExp): readonly CommandText[] {
  const start = words.findLastIndex(({ text }) => name.test(text));
  const rest = start < 0 ? [] : words.slice(start + 1);
  const end = rest.findIndex(({ text }) => /^-(-|[a-z]$)/.test(text));
  return end < 0 ? rest : rest.slice(0, end);
}

/** Whether a variable or an input file can add options. */
export function hasUnknownOptions(words: readonly CommandText[]): boolean {
  return words.some(({ text }, index) => {
    const previous = words[index - 1]?.text ?? '-t';
    const isValue = /^(-t$|--)/.test(previous) && !TAKES_NO_VALUE.test(previous);
    const isRead = getOption(words, /^--parameter/).includes(words[index] as CommandText);
    return text.startsWith('--cli-input') || (text.startsWith(UNKNOWN) && !isValue && !isRead);
  });
}

export function readPassedParameters(
  words: readonly CommandText[],
  syntax: ParameterSyntax,
): PassedParameters {
  const values = new Map<string, CommandText | null>();
  const paths: string[] = [];
  let isOpenEnded = false;
  for (const word of words.flatMap((one) => splitPairs(one, syntax))) {
    const pairs = readPairs(word, syntax);
    for (const [name, value] of pairs ?? []) {
      // The action joins the values of a repeated name to a list.
      const earlier = syntax === 'action' ? values.get(name) : undefined;
      values.set(name, earlier && value ? joinTexts(earlier, value) : value);
    }
    if (pairs !== undefined) continue;
    const named = word.text.startsWith('file://')
      ? [word.text.slice('file://'.length)]
      : word.origins.flatMap(listPrintedFiles);
    paths.push(...named);
    isOpenEnded ||= named.length === 0;
  }
  return { values, paths, isOpenEnded };
}

function splitPairs(word: CommandText, syntax: ParameterSyntax): readonly CommandText[] {
  if (syntax === 'aws') return [word];
  return [...word.text.matchAll(syntax === 'sam' ? SAM_PAIR : ACTION_PAIR)]
    .filter(([text]) => text.trim() !== '')
    .map(({ 0: text, index }) =>
      sliceText(word, index + text.search(/\S/), index + text.trimEnd().length),
    );
}

function readPairs(
  word: CommandText,
  syntax: ParameterSyntax,
): readonly (readonly [string, CommandText | null])[] | undefined {
  const { text } = word;
  if (/^\s*[[{]/.test(text)) {
    const { entries, unread } = parseParameterFile('inline.json', text);
    if (unread) return undefined;
    return [...entries].map(([name, one]) => [
      name,
      one === null ? null : { text: one, origins: [] },
    ]);
  }
  const reversed = VALUE_FIRST.exec(text);
  const match = KEY_FIRST.exec(text) ?? reversed ?? PAIR.exec(text);
  if (match === null) return undefined;
  const [name = '', range] = [match[reversed ? 2 : 1], match.indices?.[reversed ? 1 : 2]];
  if (range === undefined) return [[name, null]];
  const value = sliceText(word, ...range);
  // `aws cloudformation deploy` takes the text after the first `=` as it is.
  if (syntax === 'aws' && !text.startsWith('Parameter')) return [[name, value]];
  const plain = value.text
    .replace(/,\s*UsePreviousValue=false$/i, '')
    .replace(/^(["'])(.*)\1$/s, '$2')
    .replace(/\\([, "'])/g, '$1');
  return [[name, { ...value, text: plain }]];
}

function joinTexts(a: CommandText, b: CommandText): CommandText {
  return { text: `${a.text},${b.text}`, origins: [...a.origins, ...b.origins] };
}

/** Finds the file in `$(cat file)`, and in `$(jq <filter> file)` if the filter only changes its format. */
function listPrintedFiles(origin: UnknownOrigin): readonly string[] {
  const [first, ...others] = origin.kind === 'output' ? origin.commands : [];
  const [program = '', ...rest] = first?.words ?? [];
  const isWhole = (words: readonly string[]) =>
    /^(cat|tr|xargs)$/.test(posix.basename(words[0] ?? '')) ||
    (words[0] === 'jq' && words.some((word) => /^(\.\[\]|map\(|to_entries)/.test(word)));
  const isPrinted = first && [first, ...others].every(({ words }) => isWhole(words));
  if (!isPrinted) return [];
  return program === 'jq' ? rest.slice(-1) : rest.filter((word) => !word.startsWith('-'));
}
