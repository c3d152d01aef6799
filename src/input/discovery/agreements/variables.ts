// Compares the name of a container's variable with the names that the source reads.

import type { ContainerTerms, Disagreement, SourceChange, SourceLine } from './model.ts';
import { listReplacements } from './replacement.ts';

/** ECS can set these itself. */
const PROVIDED = /^(AWS_(DEFAULT_)?REGION|HOSTNAME|HOME|PATH)$/;
const OPTIONAL = /\|\||\?|[=!]=|&&|\b(if|unless|or|ok)\b|default|_or|orelse|optional|lookup|bool/i;

/** @param next - Undefined if the variable was deleted */
export function compareVariable(
  old: string,
  next: string | undefined,
  { before, after, added, removed }: SourceChange,
  { terms, hasEnvironmentFiles }: ContainerTerms,
): Pick<Disagreement, 'found' | 'at'> | undefined {
  if (hasEnvironmentFiles || PROVIDED.test(old)) return undefined;
  const agreed = select(before, old).filter((one) => mayRead(one, old));
  if (agreed.length === 0) return undefined;
  if (next !== undefined && select(after, next).some((one) => mayRead(one, next))) return undefined;
  const kept = select(after, old);
  if (next === undefined) {
    const at = kept.find((one) => reads(one, old));
    return at && !kept.some((one) => isOptional(one, old)) ? { found: old, at } : undefined;
  }
  const at = kept.find((one) => mayRead(one, old));
  if (at) return { found: old, at };
  // A variable that is no longer read does no harm, unless another name took its place.
  const names = /[a-z]/.test(old) ? /\b[A-Za-z]\w+/g : /\b[A-Z][A-Z\d_]+\b/g;
  return listReplacements(agreed, added, names, (name) => name === old).find(
    ({ found, at: line }) =>
      mayRead(line, found) &&
      (!isOptional(line, found) ||
        found.split('_').some((word) => old.split('_').includes(word))) &&
      !PROVIDED.test(found) &&
      !terms.some(({ value }) => value === found) &&
      select(removed, found).length === 0 &&
      !select(added, found).some(({ text }) => /^(ENV|export) [A-Z]/.test(text)),
  );
}

function select(lines: readonly SourceLine[], name: string): readonly SourceLine[] {
  const word = new RegExp(`\\b${RegExp.escape(name)}\\b`);
  return lines.filter(({ text }) => word.test(text));
}

function reads({ text, path }: SourceLine, name: string): boolean {
  const word = `${RegExp.escape(name)}\\b`;
  // In these languages, a dollar sign starts a variable of the program.
  const isExpanded =
    !/\.([cm]?[jt]sx?|php)$/.test(path) && new RegExp(`\\$\\{?\\??${word}`).test(text);
  return (
    isExpanded ||
    (new RegExp(
      `([eE]nv|ENV)[\\w.:!]*(\\.|[(\\[ :=]+['"]|[( ]:?)${word}|\\b${word}.*\\} = .*env`,
    ).test(text) &&
      !text.startsWith('ENV '))
  );
}

/** A distinctive name also counts as a string or as a key of a settings schema. */
function mayRead(line: SourceLine, name: string): boolean {
  const word = RegExp.escape(name);
  const key = new RegExp(`['"]${word}['"]|^${word}(,?$|:(?!.*env))`);
  return reads(line, name) || (/[A-Z]_|__/.test(name) && key.test(line.text));
}

function isOptional({ text, following = '' }: SourceLine, name: string): boolean {
  const fallback = new RegExp(
    `${RegExp.escape(name)}(:(?!\\?)|-|=|['"], ?\\S|['"]\\) ?\\{)|^(ENV|ARG) `,
  );
  const isTested = OPTIONAL.test(text) || /^\s*(if\b|\|\||\?|\.\w*or)/.test(following);
  return (
    fallback.test(text) || (isTested && !/throw|raise|fatal|panic|exit|:\?/i.test(text + following))
  );
}
