// Finds the values that a text assigns to given names. It needs no parser, so the text can be malformed.

/** The secrets of one text. */
export interface FileSecrets {
  readonly values: readonly string[];
  /** The numbers of the lines that hold them. */
  readonly lines: readonly number[];
}

/** A value, in each form that it can have, and the part of the text that assigns it. */
interface Assignment {
  readonly values: readonly string[];
  readonly start: number;
  readonly end: number;
}

const QUOTE = String.raw`\\?["']?`;
/** What lies between two members of one entry of a parameter list. */
const GAP = String.raw`(?:[\s,"'\\]|#.*\n|UsePreviousValue\W+\w+)+`;
const QUOTED = /^(?:\\"(.*?)\\"|"((?:\\.|[^"\\])*)"|'((?:''|[^'])*)')/s;
const REFERENCE = /^(\$[{(]|\$[A-Za-z_]\w*$|%\w+%$|\{\{|![A-Za-z_]+\s|\[$)/;
/** A value that is one variable of a shell, a Makefile or a workflow. */
const VARIABLE = /^\$(?:(\w+)|[{(](\w+)(?::?[-=?].*)?[})]|\{\{ *env\.(\w+) *\}\})$/;
/** CloudFormation accepts 4,096 bytes, which escapes and indentation can multiply. */
const VALUE_LENGTH_MAX = 16_384;
const VARIABLE_DEPTH_MAX = 3;

/** Reads JSON, YAML, TOML and commands, and follows the variables that a value refers to. */
export function findAssignedSecrets(text: string, names: readonly string[]): FileSecrets {
  const found: Assignment[] = [];
  const known = new Set(names);
  let wanted = names.filter((name) => text.includes(name));
  for (let depth = 0; depth < VARIABLE_DEPTH_MAX && wanted.length > 0; depth += 1) {
    const assignments = wanted.flatMap((name) => listAssignments(text, name));
    found.push(...assignments);
    const variables = assignments
      .flatMap(({ values }) => values)
      .flatMap((value) => VARIABLE.exec(value)?.slice(1).join('') ?? []);
    wanted = [...new Set(variables)].filter((name) => !known.has(name));
    for (const name of wanted) known.add(name);
  }
  const literals = found
    .map((one) => ({ ...one, values: one.values.flatMap(toLiteral) }))
    .filter(({ values }) => values.length > 0);
  return {
    values: literals.flatMap(({ values }) => values),
    lines: literals.flatMap(({ start, end }) => listLines(text, start, end)),
  };
}

/** Returns the numbers of the lines that a part of a text touches. */
export function listLines(text: string, start: number, end: number): readonly number[] {
  const first = text.slice(0, start).split('\n').length;
  return text
    .slice(start, end)
    .split('\n')
    .map((_, index) => first + index);
}

/** Of a reference, only the default of a shell variable is a value. */
function toLiteral(value: string): readonly string[] {
  const fallback = /^\$\{\w+:?[-=]([^$]+)\}$/.exec(value)?.[1];
  if (fallback !== undefined) return [fallback];
  return value === '' || REFERENCE.test(value) ? [] : [value];
}

function listAssignments(text: string, name: string): readonly Assignment[] {
  const word = `(?<![\\w$-])${RegExp.escape(name)}(?![\\w-])`;
  const read = ({ index, 0: key }: RegExpExecArray) => readValue(text, index, key);
  const direct = new RegExp(`${word}(?:${GAP}ParameterValue)?${QUOTE}[ \\t]*(?:[:?]?=|:)`, 'g');
  const keyAfter = new RegExp(`^${GAP}ParameterKey\\W+${word}`);
  const reversed = [...text.matchAll(/ParameterValue\\?["']?[ \t]*[:=]/g)]
    .map(read)
    .filter(({ end }) => keyAfter.test(text.slice(end, end + 500)));
  return [...[...text.matchAll(direct)].map(read), ...reversed];
}

/** @param key - The text at `start`, up to the `:` or `=` before the value */
function readValue(text: string, start: number, key: string): Assignment {
  const isArgument = key.endsWith('=');
  const after = text.slice(start + key.length, start + key.length + VALUE_LENGTH_MAX);
  const rest = after.replace(isArgument ? /^[ \t]*(?=["'])/ : /^\s*(?=["'])|^[ \t]*/, '');
  const from = start + key.length + after.length - rest.length;
  const quoted = QUOTED.exec(rest);
  if (quoted) {
    const raw = quoted.slice(1).join('');
    return { values: [raw, unescapeValue(raw)], start, end: from + quoted[0].length };
  }
  if (isArgument) {
    const [word = ''] = /^ ?(?:\$\{\{.*?\}\}|\\ |[^\s"'])*/.exec(rest) ?? [];
    const values = [word.trim(), word.trim().replace(/,Parameter\w+=.*|[,;\\\]]+$/, '')];
    // The quotes can enclose the name too.
    const quote = text.charAt(start - 1);
    const enclosed = /["']/.test(quote)
      ? (rest.split(/\r?\n| \w+=/)[0]?.split(quote)[0] ?? '')
      : '';
    return { values: [...values, enclosed], start, end: from + word.length };
  }
  const keyAt = start + key.search(/[\w"'\\]+[ \t]*:$/);
  const indent = keyAt - text.lastIndexOf('\n', keyAt) - 1;
  const before = text.slice(keyAt - indent, keyAt);
  const isInFlow = /[{,]/.test(before);
  const block = new RegExp(`^.*(?:(?:\\r?\\n[ \\t]*)*\\n[ \\t]{${indent + 1}}.*\\S)*`);
  const [plain = ''] = (isInFlow ? /^(?:\$\{\{.*?\}\}|[^,}\r\n])*/ : block).exec(rest) ?? [];
  // A mapping under the name is a declaration or a function.
  if (/^\{|^\s*\n\s*"?[\w:]+"?:\s/.test(plain)) return { values: [], start, end: from };
  const value = plain.replace(/^[|>][-+\d]*|[ \t]#.*/g, '').trim();
  return { values: [value], start, end: from + plain.length };
}

function unescapeValue(raw: string): string {
  return raw
    .replaceAll("''", "'")
    .replace(/\\(?:u([\da-f]{4})|x([\da-f]{2})|(.))/gis, (_, long, short, character) => {
      if (character === undefined) return String.fromCharCode(Number.parseInt(long ?? short, 16));
      return { n: '\n', t: '\t', r: '\r' }[character as string] ?? character;
    });
}

export function mergeSecrets(all: readonly FileSecrets[]): FileSecrets {
  return { values: all.flatMap((one) => one.values), lines: all.flatMap((one) => one.lines) };
}
