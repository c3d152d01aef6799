// The base is known to work. What its task and its source both had must still be in both.

import { memoize, memoizeWeakly } from '../../../base/common/index.ts';
import { existsSync, isOutside } from '../../../base/host/index.ts';
import { listProjectFiles } from '../files.ts';
import { createSourceTest, toListedPath } from './image-source.ts';
import type { ContainerTerms, Disagreement, SourceLine, SourceVersions, Term } from './model.ts';
import { comparePath, toPathPattern } from './paths.ts';
import { comparePort } from './ports.ts';
import { listEdits, searchSource } from './source-lines.ts';
import { compareVariable } from './variables.ts';

export { listLostTerms } from './source-lines.ts';

type Build = Pick<ContainerTerms, 'context' | 'dockerfile'>;

/** Predictions, trials and further environments repeat the same searches. */
const getCache = memoizeWeakly((_: SourceVersions) => ({
  searches: new Map<string, readonly SourceLine[]>(),
  openContexts: memoize((base: string) =>
    memoize((head: string) => ({ base: listProjectFiles(base), head: listProjectFiles(head) })),
  ),
}));

/** Searches the source only if the task's terms changed, or if an edited line had one of them. */
export function findDisagreements<Item extends Term>(
  project: SourceVersions,
  deployed: ContainerTerms,
  container: ContainerTerms<Item>,
): readonly Disagreement<Item>[] {
  const versions = selectVersions(project, deployed, container);
  if (versions === undefined) return [];
  const { base, head } = versions;
  const edits = listEdits(versions);
  const pairs = pairTerms(deployed.terms, container.terms).filter(({ old, next }) => {
    const pattern = new RegExp(toPattern(old));
    return (
      old.value !== next?.value ||
      edits.removed.some(({ text, path }) => pattern.test(text || `/${path}`))
    );
  });
  if (pairs.length === 0) return [];
  const [wasSource, isSource] = [
    createSourceTest(base, deployed),
    createSourceTest(head, container),
  ];
  const words = new Set(pairs.flatMap(({ old, next = old }) => [old, next].map(toPattern)));
  const pattern = new RegExp([...words].join('|'));
  const search = () => searchSource(head, head.paths.filter(isSource), pattern);
  const after = memoize(
    search,
    getCache(project).searches,
  )(`${container.context} ${container.dockerfile} ${pattern}`);
  const edited = base.paths.filter((path) => edits.paths.has(path) && wasSource(path));
  const change = {
    before: [
      ...searchSource(base, edited, pattern),
      ...after.filter(({ path }) => !edits.paths.has(path) && wasSource(path)),
    ],
    after,
    removed: edits.removed.filter(({ path }) => wasSource(path)),
    added: edits.added.filter(({ path }) => isSource(path)),
  };
  const context = toListedPath(head, container.context);
  return pairs.flatMap(({ old, next }) => {
    const compare = old.kind === 'path' ? comparePath : comparePort;
    const result =
      old.kind === 'variable'
        ? compareVariable(old.value, next?.value, change, container)
        : next && compare(old.value, next.value, change, container);
    // Another program of the repository can read a variable that this one never used.
    return result && (next || result.at.path.startsWith(context)) ? { old, next, ...result } : [];
  });
}

/** Whether the change adds or removes a line of an image's source. */
export function editsSource(project: SourceVersions, old: Build, next: Build): boolean {
  const versions = selectVersions(project, old, next);
  if (versions === undefined) return false;
  const { removed, added } = listEdits(versions);
  const paths = [...new Set([...removed, ...added].map(({ path }) => path))];
  return (
    paths.length > 0 &&
    (paths.some(createSourceTest(versions.base, old)) ||
      paths.some(createSourceTest(versions.head, next)))
  );
}

/** A build context can be outside the project's files, as the staged copy of a CDK asset is. */
function selectVersions(
  project: SourceVersions,
  old: Build,
  next: Build,
): SourceVersions | undefined {
  const { base, head } = project;
  if (
    base.paths.includes(toListedPath(base, old.dockerfile)) &&
    head.paths.includes(toListedPath(head, next.dockerfile))
  )
    return project;
  const isReadable = [old, next].every(({ context }) => existsSync(context) && !isOutside(context));
  return isReadable ? getCache(project).openContexts(old.context)(next.context) : undefined;
}

function pairTerms<Item extends Term>(
  before: readonly Term[],
  after: readonly Item[],
): readonly Pick<Disagreement<Item>, 'old' | 'next'>[] {
  const isSame = (a: Term, b: Term) =>
    a.kind === b.kind && a.value === b.value && (a.kind === 'variable' || a.role === b.role);
  const added = after.filter((next) => !before.some((old) => isSame(old, next)));
  return before.flatMap((old) => {
    // Unrelated flags often have equal values.
    const isFlag = /^"?(true|false|\d?)"?$/i.test(old.role);
    const next =
      after.find((one) => isSame(old, one)) ??
      added.find(({ kind, role }) => !isFlag && kind === old.kind && role === old.role);
    return next || old.kind === 'variable' ? { old, next } : [];
  });
}

function toPattern({ kind, value }: Term): string {
  return kind === 'path' ? toPathPattern(value) : `\\b${RegExp.escape(value)}\\b`;
}
