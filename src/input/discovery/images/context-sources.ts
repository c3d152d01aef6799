// What a Dockerfile takes from its build context, and what `.dockerignore` keeps from it.

import { posix } from 'node:path';
import type { DockerfileInstruction } from '../../images/index.ts';

const COPY = /^(?:COPY|ADD)(?: --(?:chown|chmod|link)\S*)* (?!--)(.*)/;
/** More wildcards could make a match slow. */
const WILDCARDS_MAX = 4;

/** Lists the literal sources of a stage and of those that it needs. BuildKit skips the other stages. */
export function listContextSources(
  instructions: readonly DockerfileInstruction[],
  target: string | undefined,
): readonly { readonly source: string; readonly line: number }[] {
  const stages = instructions
    .filter(({ text }) => text.startsWith('FROM '))
    .map(({ stage }) => stage);
  const needed = new Set([target ?? stages.at(-1)]);
  for (const { text, stage } of instructions.toReversed()) {
    if (!needed.has(stage)) continue;
    for (const [, name = ''] of text.matchAll(/(?:^FROM (?:--\S+ )*|[-,]from=)([^\s,]+)/g))
      needed.add(stages[Number(name)] ?? name.toLowerCase());
  }
  return instructions.flatMap(({ text, line, stage }) => {
    const paths = COPY.exec(text)?.[1];
    if (paths === undefined || !needed.has(stage) || /<<|\\|\s#/.test(paths)) return [];
    const words = paths.match(/^\[\s*"/.test(paths) ? /"[^"]*"/g : /\S+/g) ?? [];
    return words
      .slice(0, -1)
      .map((word) => word.replace(/^"(.*)"$/, '$1'))
      .filter((word) => !/[$*?[\]{}%:'"<]/.test(word))
      .map((source) => ({ source, line }));
  });
}

/** Whether nothing at or below a path is sent to the builder. Unlike in Git, every pattern starts at the root. */
export function isExcluded(dockerignore: string, path: string, isFile: boolean): boolean {
  for (const line of dockerignore.split('\n').reverse()) {
    if (/^#|^\s*$/.test(line)) continue;
    const isException = line.trim().startsWith('!');
    const pattern = posix.join('/', line.replace(/^\s*!/, '').trim()).replace(/^\/|\/$/g, '');
    const matches = toExpression(pattern)?.test(path);
    const [start = ''] = pattern.split(/[*?]/);
    const isBelow = start.startsWith(`${path}/`) || (start !== pattern && path.startsWith(start));
    if (isException && (matches !== false || (isBelow && !isFile))) return false;
    if (matches) return true;
  }
  return false;
}

/** Returns undefined for a pattern that is not understood. */
function toExpression(pattern: string): RegExp | undefined {
  if (/[[\\]/.test(pattern) || pattern.split(/\*+/).length > WILDCARDS_MAX + 1) return undefined;
  const wildcards: Record<string, string> = { '**/': '(.*/)?', '*': '[^/]*', '?': '[^/]' };
  const source = pattern.replace(
    /\*\*\/|\*+|\W/g,
    (one) => wildcards[one] ?? (one.startsWith('*') ? '.*' : `\\${one}`),
  );
  return new RegExp(`^${source}(/|$)`);
}
