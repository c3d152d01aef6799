// Judges from the source of a CDK app whether it can do without an input.

import type { AppInput } from '../../../../deploy/project/supplied.ts';

/** The text around the name of an input. */
interface Read {
  readonly before: string;
  readonly after: string;
}

type Need = 'required' | 'optional' | 'unknown';

const READ_START =
  /(?:env\.|[([,]\s*["'`]|(?:if|not|or|assert) ["']|(?:const|let|var) \{[\w\s,:='"]*)$/;
/** The rest of a read, with what leaves a missing value empty. */
const READ_END =
  /^(?:["'`](?:, ?(?:""|''|None))?[\])]?)?(?: as \w+(?: \| \w+)*)?(?:\?\.trim\(\))?(?:\s*(?:\?\?|\|\||or) (?:""|''))?/;
const STOP = /\b(?:throw|raise|exit|panic|fail(?!over)|fatal|die\b|abort|missing|errors\.)/i;
const STRICT_CALL = /require\w|must|need|throw|assert|ensure|^get_?context$/i;
const PLAIN_CALL = /^(try\w+|get|getenv|LookupEnv|require)$/;
const CALL_START = /(\w+)\(\s*(?:[\w.]+,\s*)?["'`]$/;
const NEGATION = /(?:!|\bnot )\(?[\w.]*[([]?["']?$/;
const COMPARISON = /^ (?:===? ?(?:undefined|null|""|'')|is None|not in)/;
const DIRECT_NAME =
  /(?:env\.|(?:env|environ|environ\.get)[([]\s*["'])(\w+)|(?:etContext|get_context)\(\s*["']([\w:.-]+)|\b([A-Z][A-Z\d_]{2,})\b/g;

function listReads(name: string, source: string): readonly Read[] {
  const pattern = new RegExp(`(?<![\\w-])${RegExp.escape(name)}(?![\\w-])`, 'g');
  return [...source.matchAll(pattern)].flatMap(({ index }) => {
    const before = source.slice(Math.max(0, index - 2000), index);
    const after = source.slice(index + name.length, index + 6000);
    const isWhole = /["'`]$/.test(before)
      ? /^["'`]/.test(after)
      : before.endsWith('.') || /^[^{};]*\} = (process\.)?env/.test(after);
    const isComment = /^\s*(\/\/|#|\*)/.test(getLastLine(before));
    return isWhole && !isComment && READ_START.test(before) ? { before, after } : [];
  });
}

function getLastLine(text: string): string {
  return text.slice(text.lastIndexOf('\n') + 1);
}

/** @param proven - Inputs for which the app has failed. Others that it reads alike are required too. */
export function judgeNeed(name: string, source: string, proven: readonly AppInput[] = []): Need {
  const models = proven.slice(-5).flatMap((one) => listReads(one.name, source));
  const reads = listReads(name, source);
  const acceptsEmpty = reads.some(({ after }) => /""|''/.test(READ_END.exec(after)?.[0] ?? ''));
  const needs = reads.map((read) => judgeRead(name, read, source, models));
  return (
    (['optional', 'required'] as const).find((need) => needs.includes(need)) ??
    (acceptsEmpty ? 'optional' : 'unknown')
  );
}

function judgeRead(name: string, read: Read, source: string, models: readonly Read[]): Need {
  const { before, after } = read;
  const rest = after.replace(READ_END, '');
  const tested = judgeTest(before, rest);
  if (tested !== undefined) return tested;
  const fallback = /^\)?\s*(?:\?\?|\|\||or\b|=(?!=))\s*([^"'`;\n]*)/.exec(rest)?.[1];
  if (fallback !== undefined) return STOP.test(fallback) ? 'required' : 'optional';
  if (/\btry:\s+.*$/.test(before)) return 'optional';
  const call = CALL_START.exec(before.slice(-100))?.[1];
  if (call !== undefined) {
    const hasDefault = new RegExp(`\\b${RegExp.escape(name)}["']?: ["'\\d]`).test(source);
    const isAlike = models.some((model) => describeCall(model) === describeCall(read));
    const hasMore = /^.,(?! ?(""|''|None))/.test(after);
    if (!PLAIN_CALL.test(call) && (isAlike || (!hasMore && isStrictFunction(call, source))))
      return hasDefault ? 'unknown' : 'required';
    if (hasMore) return 'optional';
  }
  const list = findList(read);
  if (list !== undefined && models.some((model) => findList(model) === list)) return 'required';
  const isDirect = /(env\.|(env|environ\.get|ontext)[([]["'])$/.test(before);
  const isUsed = isDirect && !/^["'],/.test(after) && /^(!(?!=)|\.\w)/.test(rest);
  if (isUsed || /environ\[["']$/.test(before) || rest.startsWith('.required()')) return 'required';
  if (/^\s*(\?|&&|[!=]=)/.test(rest)) return 'optional';
  const assigned = /(\w+)(?:: [\w |]+)? :?= [^=;{,]*$/.exec(getLastLine(before))?.[1];
  const alias = /["'`.]$/.test(before) ? isDirect && assigned : name;
  return (alias && judgeAlias(alias, rest)) || 'unknown';
}

/** The first test of the variable that holds the value decides. */
function judgeAlias(alias: string, code: string): Need | undefined {
  return [...code.matchAll(new RegExp(`\\b${RegExp.escape(alias)}\\b`, 'g'))]
    .map(({ index }) => {
      const rest = code.slice(index + alias.length).replace(/^\?\.trim\(\)/, '');
      const hasFallback = /^ (\?|&&|\|\||or\b)/.test(rest);
      return judgeTest(code.slice(0, index), rest) ?? (hasFallback ? 'optional' : undefined);
    })
    .find((need) => need !== undefined);
}

/** Returns undefined unless the value is in a condition. */
function judgeTest(before: string, rest: string): Need | undefined {
  if (/\bassert(\.ok)?[( ][\w.]*[([]?["']?$/.test(before)) return 'required';
  const start =
    /\b(?:el)?if\b((?:\(\n|(?:\|\||&&)\n|\) (?=[|&=!]|or|and|is)|(?!\) )[^\n;{:])*)$/.exec(
      before.slice(-600),
    )?.[1];
  if (start === undefined) return undefined;
  const [, end = '', block, suite, statement = ''] =
    /^([^;{]*?)(?:\{((?:\$\{[^}]*\}|[^}])*)|:\s+((?:(?:print|log).*\s+)*.*)|\)\s+(?!or |and |is )(\w[^;\n]*))/.exec(
      rest,
    ) ?? [];
  const action = (block ?? suite ?? statement).replace(/(["'`]).*?\1/g, '');
  if (!NEGATION.test(start) && !COMPARISON.test(rest))
    return /\|\||\bor\b/.test(start) && STOP.test(action) ? 'unknown' : 'optional';
  if (/&&|\band\b/.test(start + end) || /\b(return|continue)\b|[\w\]] = /.test(action))
    return 'optional';
  return STOP.test(action) ? 'required' : /warn|log|print/i.test(action) ? 'optional' : 'unknown';
}

/** A second argument of a strict function is a description. For another, it can be a default. */
function describeCall({ before, after }: Read): string {
  const call = CALL_START.exec(before.slice(-100))?.[1] ?? '';
  const others = /^.([^)]*)/.exec(after)?.[1] ?? '';
  return call + (STRICT_CALL.test(call) ? others.replace(/(["'`])[^"'`]* .*?\1/g, '') : others);
}

/** Whether its name says so, or it starts by passing its argument to a function with such a name. */
function isStrictFunction(name: string, source: string): boolean {
  const definition = `(?:function |def |const )${name}(?: = )?\\((\\w+)[^,)]*\\).*\\n?.*`;
  const [body = '', parameter] = new RegExp(definition).exec(source) ?? [];
  const calls = [...body.matchAll(new RegExp(`(\\w+)\\(${parameter}\\)`, 'g'))];
  const inner = /\bif\b|\?/.test(body) ? [] : calls.map(([, call = '']) => call);
  return [name, ...inner].some((call) => STRICT_CALL.test(call));
}

/** Identifies the list of names that has the read, by the text around it. */
function findList({ before, after }: Read): string | undefined {
  const start = /(?<!\w)[[(]\s*((?:["'][\w:.-]+["'],\s*)*)["']$/.exec(before)?.[1];
  return start === undefined
    ? undefined
    : `${before
        .slice(0, -start.length - 1)
        .trimEnd()
        .slice(-30)}${/[\])].{0,30}/s.exec(after)?.[0]}`;
}

/** Lists what the source requires, whether or not a run has reached it. */
export function listDemanded(source: string, proven: readonly AppInput[]): readonly AppInput[] {
  const kinds = new Map<string, AppInput['kind']>();
  for (const [, variable, key, word = ''] of source.matchAll(DIRECT_NAME))
    if (key !== undefined) kinds.set(key, 'context');
    else if (!kinds.has(variable ?? word)) kinds.set(variable ?? word, 'variable');
  for (const { kind, name } of proven)
    for (const { before } of listReads(name, source)) {
      const call = CALL_START.exec(before.slice(-100))?.[0];
      const others = call
        ? source.matchAll(new RegExp(`${RegExp.escape(call)}([\\w:.-]+)`, 'g'))
        : [];
      for (const [, other = ''] of others) kinds.set(other, kind);
    }
  return [...kinds].flatMap(([name, kind]) =>
    judgeNeed(name, source, proven) === 'required' ? { kind, name } : [],
  );
}

/** Returns the type to which the source converts the value. */
export function findConversion(
  name: string,
  source: string,
): 'number' | 'boolean' | 'json' | undefined {
  const calls = listReads(name, source)
    .map(({ before }) => /(?:[\w.]+\()+(?=[\w.]*\[?["'`]?$)/.exec(before.slice(-100))?.[0])
    .join(' ');
  if (/(Num(ber)?|Int(eger)?|Float|(?<![a-zA-Z])(num(ber)?|int|float))(?![a-z])/.test(calls))
    return 'number';
  if (/bool/i.test(calls)) return 'boolean';
  return /json\.(parse|loads)/i.test(calls) ? 'json' : undefined;
}
