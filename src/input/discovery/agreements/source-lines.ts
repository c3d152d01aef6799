// Reads an application's source as lines of text, in any language.

import { isDotenvFile, memoizeWeakly } from '../../../base/common/index.ts';
import {
  ignoreUnreadable,
  readFirstBytes,
  statSync,
  throwIfAborted,
} from '../../../base/host/index.ts';
import type { ProjectFiles } from '../model.ts';
import { queryGit, runGit } from '../run-git.ts';
import type { SourceEdits, SourceLine, SourceVersions } from './model.ts';

const NOT_SOURCE = [
  /\.(md|mdx|rst|adoc|csv|svg|png|jpe?g|gif|ico|pdf|woff2?|zip|jar|s?css|map|lock|log|snap|http|tf|tfvars|tpl|sample|example|d\.ts|min\.js)$|-lock\./i,
  /(^|\/)(\.[^/]+|tests?|specs?|e2e|cypress|docs?|fixtures?|__\w+__|[^/]+\.tests?)\//i,
  /[._-](test|spec)\.\w+$|(^|\/)test_[^/]+$|Tests?\.\w+$|[./-](dev|[dD]evelopment|local|test)\.\w+$/,
  /(^|\/)(\.|readme|makefile|(docker-)?compose\.|docker-compose|buildspec|overcast-cfn|samconfig|cdk\.|launchSettings|(vite|webpack|playwright|cypress)\.)[^/]*$/i,
  /(^|\/)(infra|deploy|helm|cloudformation|cfn|param|openapi|swagger).*\.(json|ya?ml)$/i,
];
const INFRASTRUCTURE =
  /AWS::\w+::|aws[-_]?cdk|Amazon\.CDK|ParameterKey|containerDefinitions|aws\s+(cloudformation|ecs)\s|sam deploy|docker run\s|^apiVersion:/m;
const COMMENT = /^\s*(#(?!\[|define)|\/\/|\/?\*|<!--|--\s|;|""").*|\s(#|\/\/)\s.*/;
/** A route that answers every path. */
export const CATCH_ALL =
  /try_files.*index|proxy_pass|get\(['"]\/?\{?\*|Handle(Func)?\("\/"|['"]\/<path:|MapFallback/;
const ENTRY_FILE =
  /\.conf|\b(app|main|server|routes?|router|Program|Startup|__init__)\.\w+$|^(\w+\/){0,2}index\./;
/** Node.js takes a buffer of this size from a pool. */
const SMALL_FILE_BYTES = 4000;
/** Longer lines are data or generated code. */
const LINE_LENGTH_MAX = 1000;

function isSource(path: string): boolean {
  return !NOT_SOURCE.some((pattern) => pattern.test(path)) && !isDotenvFile(path);
}

function readSource(files: ProjectFiles, path: string): string {
  throwIfAborted();
  const file = `${files.directory}/${path}`;
  const start = ignoreUnreadable(() => readFirstBytes(file, SMALL_FILE_BYTES));
  if (start === undefined || start.includes(0)) return '';
  return start.length < SMALL_FILE_BYTES ? start.toString() : (files.read(path) ?? '');
}

function splitLines(path: string, content: string, pattern = /\S/): readonly SourceLine[] {
  if (!pattern.test(content)) return [];
  const lines = content.split(/\r?\n/).map((text) => text.replace(COMMENT, '').trim());
  if (INFRASTRUCTURE.test(lines.join('\n'))) return [];
  return lines.flatMap((text, index) =>
    text.length <= LINE_LENGTH_MAX && pattern.test(text)
      ? {
          path,
          line: index + 1,
          text,
          following: `${lines[index + 1] ?? ''} ${lines[index + 2] ?? ''}`,
        }
      : [],
  );
}

/** Finds the lines and file names that match. Tests, documents and deployment files are left out. */
export function searchSource(
  files: ProjectFiles,
  paths: readonly string[],
  pattern: RegExp,
): readonly SourceLine[] {
  const wider = new RegExp(`${pattern.source}|${CATCH_ALL.source}`);
  return paths.filter(isSource).flatMap((path) => {
    const content = readSource(files, path);
    // Searching every file for a catch-all route would be slow.
    const lines =
      pattern.test(content) || ENTRY_FILE.test(path) ? splitLines(path, content, wider) : [];
    return pattern.test(`/${path}`) ? [...lines, { path, line: 0, text: '' }] : lines;
  });
}

/** Lists the lines that only one version of a file has. */
export const listEdits = memoizeWeakly((versions: SourceVersions): SourceEdits => {
  const untouched = listUntouched(versions);
  const [before = [], after = []] = [versions.base, versions.head].map(({ paths }) =>
    paths.filter((path) => !untouched.has(path) && isSource(path)),
  );
  const [inBase, inHead] = [new Set(before), new Set(after)];
  const edits = [...new Set([...before, ...after])].flatMap((path) => {
    const old = inBase.has(path) ? readSource(versions.base, path) : undefined;
    const next = inHead.has(path) ? readSource(versions.head, path) : undefined;
    if (old === next) return [];
    const [a = [], b = []] = [old, next].map((content) =>
      content === undefined ? [] : [{ path, line: 0, text: '' }, ...splitLines(path, content)],
    );
    return { path, removed: subtractLines(a, b), added: subtractLines(b, a) };
  });
  return {
    paths: new Set(edits.map(({ path }) => path)),
    removed: edits.flatMap(({ removed }) => removed),
    added: edits.flatMap(({ added }) => added),
  };
});

function subtractLines(all: readonly SourceLine[], others: readonly SourceLine[]): SourceLine[] {
  const texts = new Set(others.map(({ text }) => text));
  return all.filter(({ text }) => !texts.has(text));
}

/** Git's index spares reading most files. Asking Git about the work tree could run a filter. */
export const listUntouched = memoizeWeakly((versions: SourceVersions): ReadonlySet<string> => {
  const { revision } = versions;
  const { directory } = versions.head;
  const untouched = new Set<string>();
  if (revision === undefined) return untouched;
  const query = ['diff-index', '--cached', '--relative', '--name-only', '-z', revision.commit];
  const staged = new Set(queryGit(directory, query, '\0'));
  const index = runGit(directory, ['ls-files', '--debug', '-z']).stdout.toString();
  const entries = index.matchAll(/([^\0]+)\0.*\n +mtime: (\d+):(\d+)\n.*\n.*\n +size: (\d+).*\n/gy);
  for (const [, path = '', seconds, nanoseconds, size] of entries) {
    const stats = ignoreUnreadable(() => statSync(`${directory}/${path}`));
    const savedMs = Number(seconds) * 1000 + Number(nanoseconds) / 1e6;
    if (stats?.size === Number(size) && stats.mtimeMs === savedMs && !staged.has(path))
      untouched.add(path);
  }
  return untouched;
});

/** Lists what the edited lines lose that looks like a variable name, a path or a port. */
export function listLostTerms(versions: SourceVersions): readonly string[] {
  const pattern =
    /\b[A-Z][A-Z\d]*_\w+|(?<=(env|ENV|environ)\W{1,2})[A-Z]\w+|(?<=['"`])\/[\w/.-]+|\b\d{4,5}\b/g;
  const listTerms = (lines: readonly SourceLine[]) =>
    new Set(lines.flatMap(({ text }) => text.match(pattern) ?? []));
  const { removed, added } = listEdits(versions);
  const kept = listTerms(added);
  return [...listTerms(removed)].filter((term) => !kept.has(term));
}
