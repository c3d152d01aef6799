import { nextInt, type RandomState } from '../src/base/common/index.ts';

/** Picks a template and applies one to four random mutations. */
export function mutateTemplate(texts: readonly string[], random: RandomState): string {
  const pick = <Item>(items: readonly Item[]) => items[nextInt(random, items.length)];
  let text = pick(texts) ?? '';
  for (let left = 1 + nextInt(random, 4); left > 0; left -= 1) {
    const other = pick(texts) ?? '';
    text = pick(MUTATIONS)?.(text, random, other) ?? text;
  }
  return text.slice(0, MAX_LENGTH);
}

/** Twice CloudFormation's template size limit. */
const MAX_LENGTH = 2_000_000;

type Mutation = (text: string, random: RandomState, other: string) => string;

const TOKENS = [
  '\0',
  '\t',
  '\r',
  '\uFEFF',
  '\uD800',
  '🙂',
  '"',
  "'",
  '\\',
  '{',
  '}',
  '[',
  ']',
  ',',
  ':',
  ': ',
  '\n',
  '\n\n',
  '- ',
  '|',
  '>',
  '#',
  '&a ',
  '*a',
  '<<: *a',
  '!Ref ',
  '!Sub ',
  '!Foo ',
  '---\n',
  'null',
  '~',
  'yes',
  '0755',
  '1:30',
  '1e999',
  '-0',
  '99999999999999999999',
  '__proto__',
  '${',
  '}',
  'Fn::If',
  'Fn::Sub',
  'Fn::Transform',
  'Fn::ForEach::L',
  'AWS::NoValue',
  '{{resolve:ssm:a}}',
];

const insertToken: Mutation = (text, random) => {
  const at = nextInt(random, text.length + 1);
  const token = TOKENS[nextInt(random, TOKENS.length)] ?? '';
  return text.slice(0, at) + token + text.slice(at + nextInt(random, 8));
};

/** Copies lines from this or another template to a random position and indentation. */
const spliceLines: Mutation = (text, random, other) => {
  const lines = text.split('\n');
  const source = nextInt(random, 2) === 0 ? lines : other.split('\n');
  const from = nextInt(random, source.length);
  const indent = ' '.repeat(nextInt(random, 5));
  const copied = source.slice(from, from + 1 + nextInt(random, 20)).map((line) => indent + line);
  const times = nextInt(random, 50) === 0 ? 500 : 1;
  const inserted = Array.from({ length: times }, () => copied).flat();
  return lines.toSpliced(nextInt(random, lines.length), nextInt(random, 4), ...inserted).join('\n');
};

const replaceWord: Mutation = (text, random, other) => {
  const words = text.match(WORD) ?? [];
  const old = words[nextInt(random, words.length || 1)] ?? '';
  const others = nextInt(random, 2) === 0 ? words : (other.match(WORD) ?? []);
  const replacement = others[nextInt(random, others.length || 1)] ?? '';
  return nextInt(random, 2) === 0
    ? text.replace(old, () => replacement)
    : text.replaceAll(old, () => replacement);
};

const WORD = /[\w:.]+/g;

const insertNesting: Mutation = (text, random) => {
  const at = nextInt(random, text.length + 1);
  const depth = nextInt(random, 10) === 0 ? 20_000 : nextInt(random, 300);
  const open = ['[', '{"a":', '- ', '{a: ', '!Sub ['][nextInt(random, 5)] ?? '';
  return text.slice(0, at) + open.repeat(depth) + text.slice(at);
};

const MUTATIONS: readonly Mutation[] = [
  insertToken,
  insertToken,
  spliceLines,
  spliceLines,
  replaceWord,
  insertNesting,
];
