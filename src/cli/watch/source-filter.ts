import { isAbsolute, relative, resolve, sep } from 'node:path';
import picomatch from 'picomatch';
import { getMember, type JsonValue } from '../../base/common/index.ts';

/** Selects the source files of a CDK project or of a build context. Paths are absolute. */
export interface SourceFilter {
  /** The files and directories to scan. */
  readonly roots: readonly string[];
  /** Also applies to directories, which are then not scanned. */
  isExcluded(path: string): boolean;
  isIncluded(path: string): boolean;
}

const ALWAYS_EXCLUDED = /^(\.(?!\.$).+|node_modules|__pycache__|cdk\.out|.*(\.log|~))$/;

export function isWithin(directory: string, path: string): boolean {
  const rest = relative(directory, path);
  return rest.split(sep)[0] !== '..' && !isAbsolute(rest);
}

/**
 * @param settings - The `watch` key of `cdk.json`, whose patterns are relative to `directory`
 * @param outputs - What the command itself writes
 */
export function createSourceFilter(
  directory: string,
  settings: JsonValue | undefined,
  outputs: readonly string[],
): SourceFilter {
  const listed = listPatterns(getMember(settings, 'include'));
  const include = listed.length === 0 ? ['**'] : listed;
  const isIncluded = createMatcher(directory, include);
  const isListed = createMatcher(directory, listPatterns(getMember(settings, 'exclude')));
  const bases = include.map((pattern) => resolve(directory, picomatch.scan(pattern).base));
  return {
    // The project itself is scanned so that an included directory can be created later.
    roots: [resolve(directory), ...new Set(bases.filter((base) => !isWithin(directory, base)))],
    isIncluded,
    isExcluded: (path) =>
      !bases.some((base) => isWithin(base, path) || isWithin(path, base)) ||
      splitPath(directory, path).some((name) => ALWAYS_EXCLUDED.test(name)) ||
      outputs.some((output) => isWithin(output, path)) ||
      isListed(path),
  };
}

function listPatterns(value: JsonValue | undefined): readonly string[] {
  return [value]
    .flat()
    .flatMap((item) => (typeof item === 'string' && item !== '' ? item : []))
    .map((pattern) => pattern.replace(/^\.\/|\/+$/g, '').replace(/^\.?$/, '**'));
}

function splitPath(directory: string, path: string): readonly string[] {
  return relative(directory, path).split(sep);
}

/** A pattern that matches a directory also matches its contents. */
function createMatcher(directory: string, patterns: readonly string[]) {
  const matches = picomatch([...patterns], { dot: true });
  return (path: string): boolean =>
    splitPath(directory, path).some((_, index, names) =>
      matches(names.slice(0, index + 1).join('/')),
    );
}
