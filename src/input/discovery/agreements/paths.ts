// Compares the path of a health check with the routes in the source.

import type { ContainerTerms, Disagreement, SourceChange, SourceLine } from './model.ts';
import { listReplacements } from './replacement.ts';
import { CATCH_ALL } from './source-lines.ts';

const ROUTE =
  /route|path\b|mapping|controller|prefix|group|scope|mount|url\(|^(get|namespace) |[@[]\w*get\(|mapget/i;
const ROOT =
  /([rR]oute|[gG]et|GET|Mapping|path|Handle\w*|all|use)[( ]+['"`]\/?['"`]|^root\b|@Get\(\)/;
/** Such a line names a path without serving it. */
const CLIENT =
  /\b(fetch|axios|curl|wget|href|redirect|console|print\w*|HEALTHCHECK|COPY|WORKDIR|RUN)\b|Matchers|exclude|ignore|skip/;
const LITERAL = /(?<=[\s'"`])\/[\w./-]*|(?<=['"])\w[\w./-]*/g;
const MANIFEST =
  /(package\.json|pom\.xml|\.gradle(\.kts)?|\.csproj|Gemfile|go\.mod|\.toml|requirements\.txt)$/;

export function listSegments(path: string): readonly string[] {
  return path.split('/').filter(Boolean);
}

/** Matches every line and file name that can be a part of the route. */
export function toPathPattern(path: string): string {
  const words = listSegments(path).map(
    (word) => `\\b${RegExp.escape(word)}\\b|${RegExp.escape(word.slice(1))}Controller\\.cs`,
  );
  const root = [ROOT.source, '/(index|page)\\.'];
  return (words.length > 0 ? words : root).join('|');
}

/** Finds the last part of a route, which can have its prefixes in other lines. */
export function findRoutes(
  segments: readonly string[],
  all: readonly SourceLine[],
): readonly SourceLine[] {
  const lines = all.filter(({ text }) => !CLIENT.test(text));
  if (segments.length === 0)
    return lines.filter(({ text, path, line }) =>
      line > 0
        ? ROOT.test(text)
        : /(^|\/)(index\.(html|php)|pages\/index\.|app\/page\.)/.test(path),
    );
  const starts = [0];
  let found: readonly SourceLine[] = [];
  for (let end = 1; end <= segments.length; end++) {
    const parts = starts.map((start) => RegExp.escape(segments.slice(start, end).join('/')));
    const part = `(${parts.join('|')})`;
    const literal = new RegExp(`(^|[\\s'"\`=^}])/${part}/?($|[\\s'"\`$;,?])`);
    const bare = new RegExp(`['"\`^:]${part}/?[\\s'"\`$]`);
    const file = new RegExp(
      `(^|/)((pages|routes|public)/${part}(/index)?\\.\\w+|${part}(/(route|page|\\+server)\\.\\w+|/index\\.(html|php)|Controller\\.cs)?)$`,
      'i',
    );
    const named = lines.filter(({ line, path }) => line === 0 && file.test(path));
    found = lines.filter(({ text }) => literal.test(text) || (bare.test(text) && ROUTE.test(text)));
    // A module under routes/ is a route only in a framework that never spells it out.
    if (found.length === 0) found = named;
    if (found.length > 0) starts.push(end);
  }
  return found;
}

export function comparePath(
  old: string,
  next: string,
  change: SourceChange,
  container: ContainerTerms,
): Pick<Disagreement, 'found' | 'at'> | undefined {
  const { before, after, added, removed } = change;
  const [from, to] = [listSegments(old), listSegments(next)];
  const fresh = to.filter((word) => old === next || !from.includes(word));
  const parameter = new RegExp(`/${RegExp.escape(to.at(-2) ?? ' ')}/[:{<*]`);
  if (after.some(({ text }) => CATCH_ALL.test(text) || parameter.test(text))) return undefined;
  if (fresh.some((word) => isPassed(word, container))) return undefined;
  const agreed = findRoutes(from, before);
  // The name of a file that spelled out the route is not a route.
  const current = after.filter(
    ({ line, path }) => line > 0 || !agreed.some((one) => one.line > 0 && one.path === path),
  );
  const [kept] = findRoutes(from, current);
  const served = findRoutes(to, current);
  // An unchanged route does not answer both with and without its prefix.
  const isSameRoute =
    added.length + removed.length === 0 &&
    from.length !== to.length &&
    served.every((one) => one === kept && !one.text.includes(from.length > to.length ? old : next));
  if (served.length > 0 && !isSameRoute) return undefined;
  if (agreed.length > 0 && !kept) return findLostRoute(agreed, from, added);
  const providers = [...added, ...after.filter(({ path }) => MANIFEST.test(path))];
  if (old === next || providers.some((one) => mentions(one, fresh))) return undefined;
  const at = agreed.length > 0 ? kept : findProbe(old, before) && findProbe(old, after);
  return at && !findProbe(next, after) ? { found: old, at } : undefined;
}

/** Returns undefined if a library or an expression may provide the route now. */
function findLostRoute(
  agreed: readonly SourceLine[],
  segments: readonly string[],
  added: readonly SourceLine[],
): Pick<Disagreement, 'found' | 'at'> | undefined {
  const isOld = (value: string) =>
    `/${segments.join('/')}`.endsWith(`/${listSegments(value).join('/')}`);
  const replacements = listReplacements(agreed, added, LITERAL, isOld);
  const isComputed = replacements.some(({ at, found }) =>
    /^([?([{:<*]|\$\{|['"] ?\+)/.test(at.text.slice(at.text.indexOf(found) + found.length)),
  );
  if (isComputed) return undefined;
  const renamed = replacements.find(({ at, found }) =>
    agreed.some(
      ({ text }) => at.text === text.replace(LITERAL, (one) => (isOld(one) ? found : one)),
    ),
  );
  const isMoved = added
    .filter((one) => !replacements.some(({ at }) => at === one))
    .some((one) => MANIFEST.test(one.path) || mentions(one, [segments.at(-1) ?? '']));
  return renamed ?? (isMoved ? undefined : agreed[0] && { found: undefined, at: agreed[0] });
}

/** Whether the task configures a path that has the segment. */
function isPassed(segment: string, { command, terms }: ContainerTerms): boolean {
  const path = new RegExp(`[" =]/([\\w/-]*/)?${RegExp.escape(segment)}\\b`);
  return path.test(command) || terms.some(({ role }) => path.test(role));
}

function mentions({ text, path }: SourceLine, words: readonly string[]): boolean {
  return words.some((word) => (text || path).toLowerCase().includes(word.toLowerCase()));
}

/** Without a route, the image's own health check shows what a library serves. */
function findProbe(path: string, lines: readonly SourceLine[]): SourceLine | undefined {
  const url = new RegExp(`//(localhost|127\\.0\\.0\\.1)[^/\\s]*${RegExp.escape(path)}(?![\\w/.-])`);
  return lines.find(({ text }) => url.test(text));
}
