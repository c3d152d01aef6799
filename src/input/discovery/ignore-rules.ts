import ignore, { type Ignore } from 'ignore';

/** The patterns of one `.gitignore` file. Paths are relative to the repository's root. */
export interface IgnoreRules {
  /** The file's directory with a trailing slash, or empty. */
  readonly base: string;
  readonly matcher: Ignore;
  /** Matches every name that a pattern could match, much faster than `matcher`. */
  readonly names: RegExp;
  /** Matches the directories in which a pattern such as `logs/*` could match any name. */
  readonly folders: RegExp;
}

export function parseIgnoreRules(text: string, base: string, ignoresCase = false): IgnoreRules {
  const names: string[] = [];
  const folders: string[] = [];
  // The package cannot compile a pattern with an unclosed bracket, which matches nothing in Git.
  const lines = text.split(/\r?\n/).filter((line) => !/^#|^\s*$|(?<!\\)\[[^\]]*$/.test(line));
  for (const line of lines) {
    const segments = line.trimEnd().replace(/^!/, '').split('/').filter(Boolean);
    const last = segments.findLastIndex((segment) => !/^\*+$/.test(segment));
    const expression = toLooseExpression(segments[last] ?? '*');
    (last >= 0 && last === segments.length - 1 ? names : folders).push(expression);
  }
  const flags = ignoresCase ? 'si' : 's';
  return {
    base,
    matcher: ignore({ ignorecase: ignoresCase, allowRelativePaths: true }).add(lines),
    names: new RegExp(`^${toAlternatives(names)}$`, flags),
    folders: new RegExp(`(?:^|/)${toAlternatives(folders)}(?:/|$)`, flags),
  };
}

/** Expressions that start with a wildcard share it, so that a name is scanned once for all of them. */
function toAlternatives(expressions: readonly string[]): string {
  const endings = expressions.filter((one) => one.startsWith('.*')).map((one) => one.slice(2));
  const others = expressions.filter((one) => !one.startsWith('.*'));
  const shared = endings.length > 0 ? [`.*(?:${endings.join('|')})`] : [];
  return `(?:${[...others, ...shared].join('|') || '(?!)'})`;
}

/** Accepts at least what a segment matches. It has one wildcard at most, so it cannot be slow. */
function toLooseExpression(segment: string): string {
  const plain = segment.replace(/\[\w[\w-]*\]/g, '?');
  if (/[\\[]/.test(plain)) return '.*';
  const escaped = plain.replace(/[.+^${}()|\]]/g, '\\$&').replaceAll('?', '.');
  const [, start, middle, end] = /^([^*]*)\*([^*]+)\*([^*]*)$/.exec(escaped) ?? [];
  return middle ? `(?=.*${middle})${start}.*${end}` : escaped.replace(/\*(.*\*)?/, '.*');
}

/**
 * Returns a test for the entries of a directory. Later rules take precedence.
 *
 * @param folder - with a trailing slash, or empty
 */
export function createIgnoreTest(
  rules: readonly IgnoreRules[],
  folder: string,
): (name: string, isDirectory: boolean) => boolean {
  const levels = rules.toReversed().map(({ base, matcher, names, folders }) => {
    const prefix = folder.slice(base.length);
    // A deeper file included this directory again, which the matcher has to know.
    if (prefix !== '' && matcher.ignores(prefix)) {
      matcher.add(`!/${prefix.replace(/[\\*?[\]]/g, '\\$&')}`);
    }
    return { prefix, matcher, names, isOpen: folders.test(prefix) };
  });
  return (name, isDirectory) => {
    for (const { prefix, matcher, names, isOpen } of levels) {
      if (!isOpen && !names.test(name)) continue;
      const { ignored, unignored } = matcher.test(`${prefix}${name}${isDirectory ? '/' : ''}`);
      if (ignored || unignored) return ignored;
    }
    return false;
  };
}
