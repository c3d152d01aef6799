// Reads the plain commands and variables of PowerShell and cmd scripts. Control flow is not followed.

import { posix } from 'node:path';
import { addCommand, findDirectory, type Shell, spend, spendText } from '../shell-state.ts';
import { recordEdit } from '../unread-effects.ts';
import { OTHER, ROOT } from '../values.ts';

type LookUp = (name: string) => string;

interface Dialect {
  /** Matches a comment or line continuation as its first group, or else a separator or a word. */
  readonly token: RegExp;
  /** Matches the name of each variable that a text may change. */
  readonly write: RegExp;
  /** Matches a statement that can change any variable. */
  readonly opaque: RegExp;
  /** Returns the name and value of a plain assignment. */
  assign(statement: string, lookUp: LookUp): readonly [string, string] | undefined;
  expand(word: string, lookUp: LookUp): string;
}

const REDIRECTION = /^[\d*]?>+/;
const WRITES_FILE = /^((set|add)-content|out-file|(copy|move)(-item)?|cp|mv|xcopy)$/;
const QUOTED = /"(?:`.|[^"`])*"|'[^']*'/.source;
const GROUP = String.raw`\((?:[^()]|\((?:[^()]|\([^()]*\))*\))*\)`;
const LITERAL = String.raw`${QUOTED}|[1-9]\d*|0|\$[\w:]+`;
const ASSIGNMENT = new RegExp(
  String.raw`^(?:\[(?:string|int)\] ?)?\$([\w:]+) ?= ?(${LITERAL})$`,
  'i',
);
const DEFAULT = new RegExp(String.raw`\$(\w+)\s*=\s*(${LITERAL})\s*(?=[,)#])`, 'g');

const POWERSHELL: Dialect = {
  token: new RegExp(
    String.raw`(<#.*?#>|#[^\n]*|\x60\n)|[\n;{}|]|&&|(?:@["']\n.*?\n["']@|${QUOTED}|${GROUP}|\$\{[\w:]+\}|\x60[^\n]|[^\s;{}|\x60])+`,
    'gs',
  ),
  write:
    /(?<=\$)(?<=(?:\bparam|\bfunction [\w-]+)\s{0,9}\((?:[^()]|\([^()]{0,200}\)){0,2000})\w+|(?<=\$\{?)[\w:]+(?=\}?(?:\s*,\s*\$\w+)*\s*(?:[-+*/%?]*=|\+\+|--|\bin\b))|(?<=(?:\[ref\] ?|\+\+|--)\$|Variable )\w+/gi,
  opaque:
    /^\. |^&? ?\S+\.ps1\b|\b(iex|Invoke-Expression|\w+-Variable|Set-Item|SetEnvironmentVariable)\b/i,
  assign(statement, lookUp) {
    const [, name, value = ''] = ASSIGNMENT.exec(statement) ?? [];
    return name === undefined ? undefined : [name, this.expand(value, lookUp)];
  },
  expand(word, lookUp) {
    const substitute = (text: string) =>
      text.replace(/\$\{([\w:]+)\}|\$(\w+(?::\w+)?)/g, (_, a?: string, b?: string) =>
        lookUp(a ?? b ?? ''),
      );
    // Escapes, subexpressions, arrays, members, splatting and nested quotes.
    if (/[`(]|["'],["'$]|,$|^@|^\$[\w:]+[.[]|.""[^"]|.''[^']|'.*".*'/s.test(word))
      return `${/^"?((ParameterKey=\w+,)?\w+=)/.exec(word)?.[1] ?? ''}${OTHER}`;
    return word.replace(
      /'([^']*)'|"([^"]*)"|[^"']+/g,
      (bare, single?: string, double?: string) => single ?? substitute(double ?? bare),
    );
  },
};

const CMD: Dialect = {
  token:
    /(^[ \t]*@?(?:rem\b|::).*|\^\n)|[\n()|]|&&?|\bset [^"\n&|()^]*$|(?:"[^"\n]*"|\^.|[^\s()&|^])+/gim,
  write: /(?<=\bset\s+(?:\/[ap]\s+)?"?)\w+/gi,
  opaque: /\bcall (?!aws|sam)|\bendlocal\b|\bset "?[%!]/i,
  assign(statement, lookUp) {
    const [, , name, value = ''] = /^@?set ("?)(\w+)=([^"]*)\1$/i.exec(statement) ?? [];
    return name === undefined ? undefined : [name, this.expand(value, lookUp)];
  },
  expand: (word, lookUp) =>
    word.replace(
      /%~dp0|%%~?\w+|%~?[a-z]*?(?<=%|~[a-z]*)[\d*]|%([^%]+)%|![^!]+!|(?:\^|\\").*/gi,
      (all, name?: string) => (all === '%~dp0' ? `${lookUp('PSScriptRoot')}/` : lookUp(name ?? '')),
    ),
};

/** @param usesDefaults - Whether no other file can pass arguments to the script */
export function runWindowsScript(file: string, usesDefaults: boolean, shell: Shell): void {
  const { run } = shell;
  const text = spendText(run, run.reader.read(file));
  const dialect = /\.ps1$/i.test(file) ? POWERSHELL : CMD;
  const toKey = (name: string) => name.toLowerCase().replace(/^(script|global|local):/, '');
  const listWrites = (part: string) => (part.match(dialect.write) ?? []).map(toKey);
  const repeated = listWrites(text)
    .sort()
    .filter((name, index, all) => name === all[index - 1]);
  // A function can change a variable of the script at any call.
  const shared = (text.match(/(?<=\$)(script|global):\w+/gi) ?? [])
    .map(toKey)
    .filter((name) => repeated.includes(name));
  const variables = new Map<string, { readonly value: string; readonly depth: number }>();
  const lookUp: LookUp = (name) =>
    toKey(name) === 'psscriptroot'
      ? posix.join(ROOT, posix.dirname(file))
      : spendText(run, variables.get(toKey(name))?.value ?? OTHER);
  let depth = 0;
  let isChained = false;
  for (const { words, line, end } of splitStatements(text, dialect)) {
    const statement = words.join(' ');
    const assignment = dialect.assign(statement, lookUp);
    const start = words.findIndex(
      (word, index) => !/^(&|@?call|=|\$\w+=)$/i.test(word) && words[index + 1] !== '=',
    );
    const [program = '', ...args] = words
      .slice(start)
      .flatMap((word) => toArguments(dialect.expand(word, lookUp), dialect));
    const name = program.toLowerCase().replace(/^@|\.(exe|cmd)$/g, '');
    shell.isConditional = depth > 0;
    const redirected = args.findIndex((word) => REDIRECTION.test(word));
    const targets = redirected < 0 ? [] : args.splice(redirected);
    for (const path of WRITES_FILE.test(name) ? args : targets)
      recordEdit(shell, path.replace(REDIRECTION, ''));
    if (/^(aws|sam)$/.test(name)) addCommand(shell, [name, ...args], line);
    if (/^(cd|chdir|pushd|popd|(set|push|pop)-location)$/.test(name))
      shell.place = findDirectory(shell, (depth === 0 && args.at(-1)) || OTHER);
    if (dialect.opaque.test(statement)) variables.clear();
    for (const key of listWrites(statement)) variables.delete(key);
    if (usesDefaults && depth === 0 && /^(\[.*\] ?)?param ?\(/i.test(statement))
      for (const [, key = '', value = ''] of statement.matchAll(DEFAULT))
        variables.set(toKey(key), { value: dialect.expand(value, lookUp), depth });
    // cmd expands a whole block or line before it runs any assignment in it.
    const isDeferred = dialect === CMD && (depth > 0 || end !== '\n' || isChained);
    if (assignment && !isDeferred)
      variables.set(toKey(assignment[0]), { value: assignment[1], depth });
    isChained = end !== '\n';
    depth = Math.max(0, depth + Number(/[{(]/.test(end)) - Number(/[})]/.test(end)));
    // A block may run never or repeatedly, and a label can be reached from anywhere.
    const isBoundary = /[{}()]/.test(end) || statement.startsWith(':');
    spend(run, (variables.size + repeated.length) / 30);
    for (const key of isBoundary ? repeated : shared) variables.delete(key);
    for (const [key, one] of variables) if (one.depth > depth) variables.delete(key);
  }
}

function* splitStatements(
  text: string,
  { token }: Dialect,
): Generator<{ words: readonly string[]; line: number; end: string }> {
  let words: string[] = [];
  let [line, current] = [0, 0];
  for (const [word, skipped] of `${text}\n`.matchAll(token)) {
    if (words.length === 0) line = current;
    current += word.split('\n').length - 1;
    if (/^([\n;{}()|]|&&?)$/.test(word)) {
      yield { words, line, end: word };
      words = [];
    } else if (skipped === undefined) words.push(word);
  }
}

/** cmd splits a word after it expands the variables. Backslashes become slashes, except in values. */
function toArguments(text: string, dialect: Dialect): readonly string[] {
  const words =
    dialect === CMD
      ? (text.match(/(?:"[^"]*"|[^\s"])+/g) ?? []).map((one) => one.replaceAll('"', ''))
      : [text];
  return words.map((word) => (/^\w+=/.test(word) ? word : word.replaceAll('\\', '/')));
}
