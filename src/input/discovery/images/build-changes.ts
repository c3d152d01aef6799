// Compares the files that two versions of a Docker build take from their contexts.

import { posix } from 'node:path';
import { isDotenvFile, jsonEquals, memoize, memoizeWeakly } from '../../../base/common/index.ts';
import {
  existsSync,
  ignoreUnreadable,
  isOutside,
  readFileSync,
  relative,
  resolve,
  statSync,
} from '../../../base/host/index.ts';
import { isAssetCopy } from '../../assembly/index.ts';
import {
  type BaseImage,
  type BuildPrerequisites,
  type DockerfileInstruction,
  parseDockerignore,
  readDockerignore,
} from '../../images/index.ts';
import type { SourceVersions } from '../agreements/model.ts';
import { listUntouched } from '../agreements/source-lines.ts';
import { listChangedFiles } from '../changed-files.ts';
import { listProjectFiles } from '../files.ts';
import type { ProjectFiles } from '../model.ts';
import { readSmallFile } from '../read-file.ts';
import { findAssetSource } from './asset-source.ts';
import { findImagePath, isCopied, listCopies } from './context-sources.ts';

export interface ImageBuild extends Pick<BuildPrerequisites, 'bases'> {
  readonly context: string;
  readonly dockerfile: string;
  readonly target?: string | undefined;
  readonly buildArgs: { readonly [name: string]: string };
  /** Set for a CDK asset. It covers everything that the image is built from. */
  readonly hash?: string | undefined;
}

export interface ChangedFile {
  /** Relative to the build context. */
  readonly path: string;
  /** The absolute path of the file to edit. */
  readonly file: string;
  /** `file`, relative to the working directory. */
  readonly shown: string;
  /** Where the Dockerfile copies it. */
  readonly imagePaths: readonly string[];
  /** Returns undefined for a file that is absent, is not text, or is a `.env` file. */
  read(version: 'base' | 'head'): string | undefined;
}

export interface BuildChange {
  /** The added, edited and removed files, including the Dockerfile. */
  readonly files: readonly ChangedFile[];
  /** All files that the new build copies, relative to its context. */
  readonly sources: readonly string[];
  /** Whether the stage, the arguments or the asset's hash changed. */
  readonly changesOptions: boolean;
  /** A source that Git does not have, so that it can be the output of any other file. */
  readonly generated?: string | undefined;
  /** A file or directory that could not be compared. */
  readonly unread?: string | undefined;
}

type Parser = (text: string) => readonly DockerfileInstruction[];

const getCache = memoizeWeakly((_: SourceVersions) => new Map<string, BuildChange>());

/** Lists every changed file of a project, except its `.env` files. */
export const listChangedSources = memoizeWeakly((project: SourceVersions): readonly string[] =>
  listChangedFiles(
    project.base,
    project.head,
    (path) => !listUntouched(project).has(path) && !isDotenvFile(path),
  ),
);

/** Untracked and uncommitted files count. Those that Git ignores have no earlier version. */
export function compareBuilds(
  parse: Parser,
  old: ImageBuild,
  next: ImageBuild,
  project?: SourceVersions,
): BuildChange {
  const compare = (): BuildChange => {
    const own = compareContexts(parse, old, next, project);
    const bases = (next.bases ?? []).map((base): BuildChange => {
      const earlier = old.bases?.find(({ written }) => written === base.written);
      if (earlier === undefined) return { files: [], sources: [], changesOptions: true };
      return compareBuilds(parse, toImageBuild(earlier), toImageBuild(base), project);
    });
    const all = [own, ...bases];
    return {
      files: [...new Map(all.flatMap(({ files }) => files).map((one) => [one.file, one])).values()],
      sources: own.sources,
      changesOptions: all.some(({ changesOptions }) => changesOptions),
      generated: all.find(({ generated }) => generated !== undefined)?.generated,
      unread: all.find(({ unread }) => unread)?.unread,
    };
  };
  return memoize(compare, project && getCache(project))(JSON.stringify([old, next]));
}

function toImageBuild({ directory, dockerFile, ...base }: BaseImage): ImageBuild {
  return { ...base, context: directory, dockerfile: resolve(directory, dockerFile) };
}

function compareContexts(
  parse: Parser,
  old: ImageBuild,
  next: ImageBuild,
  project: SourceVersions | undefined,
): BuildChange {
  const changesOptions =
    old.hash !== next.hash ||
    old.target !== next.target ||
    !jsonEquals(old.buildArgs, next.buildArgs);
  const none = { files: [], sources: [], changesOptions };
  if (next.hash !== undefined && !changesOptions) return none;
  const [before, after] = [
    readBuild(parse, old, project?.base),
    readBuild(parse, next, project?.head),
  ];
  if (!before || !after) return { ...none, unread: relative('.', next.context) || '.' };
  const isUntouched = (file: string, earlier: string) => {
    const path = project && relative(project.head.directory, file);
    const isSamePath = project && path === relative(project.base.directory, earlier);
    return isSamePath && listUntouched(project).has(path ?? '');
  };
  const [had, has] = [new Set(before.sources), new Set(after.sources)];
  const pairs = [
    ...[...new Set([...has, ...had])].map((path) => ({ path, oldPath: path })),
    { path: after.dockerfile, oldPath: before.dockerfile },
  ].filter((pair, index, all) => index === all.length - 1 || pair.path !== after.dockerfile);
  const compared = pairs.map(({ path, oldPath }) => {
    const [base, head] = [resolve(old.context, oldPath), resolve(next.context, path)];
    const isMoved = path !== after.dockerfile && had.has(path) !== has.has(path);
    // Git can list a file in one version only, although both have it.
    const isSelected = !isMoved || before.isSource(path) === after.isSource(path);
    const state = isSelected ? compareFiles(base, head, isUntouched) : 'changed';
    return { path, base, head, state };
  });
  const changed = compared.filter(({ state }) => state === 'changed');
  const source =
    changed.length > 0 && isAssetCopy(next.context)
      ? findAssetSource(next.context, after.dockerfile, [project?.head.directory ?? '.'])
      : undefined;
  const toFile = (path: string) => resolve(source ?? next.context, path);
  const unread = compared.find(({ state }) => state === 'unknown');
  return {
    files: changed.map(({ path, ...versions }) => ({
      path,
      file: toFile(path),
      shown: relative('.', toFile(path)),
      imagePaths: after.copies.flatMap((copy) => findImagePath(copy, path) ?? []),
      read: (version) => readSmallFile(versions[version]),
    })),
    sources: after.sources,
    changesOptions: changesOptions || before.rules !== after.rules,
    generated: next.hash === undefined ? after.generated : undefined,
    unread: unread && relative('.', toFile(unread.path)),
  };
}

function readBuild(parse: Parser, build: ImageBuild, project: ProjectFiles | undefined) {
  const { context, dockerfile, target } = build;
  const text = isOutside(context) ? undefined : readSmallFile(dockerfile);
  if (text === undefined || !existsSync(context)) return undefined;
  const rules = readDockerignore(dockerfile, context, readSmallFile);
  const isExcluded = parseDockerignore(rules);
  const copies = listCopies(parse(text), target);
  const paths = listContext(context, project);
  const isSource = (path: string) =>
    copies.some((copy) => isCopied(copy, path)) && !isExcluded(path, true);
  return {
    dockerfile: relative(context, dockerfile),
    rules: rules.replaceAll('\r\n', '\n'),
    copies,
    isSource,
    sources: paths.filter(isSource),
    generated: copies.find((copy) => !paths.some((path) => isCopied(copy, path)))?.source,
  };
}

function listContext(context: string, project: ProjectFiles | undefined): readonly string[] {
  const prefix = project && posix.join(relative(project.directory, context), '.', '/');
  const start = prefix?.replace(/^\.?\//, '') ?? '../';
  const isListed = project && !start.startsWith('../') && !isAssetCopy(context);
  const own = isListed ? project.paths.filter((path) => path.startsWith(start)) : [];
  return own.length > 0
    ? own.map((path) => path.slice(start.length))
    : listProjectFiles(context).paths;
}

/** A `.env` file is not opened. A script that loses its permission to execute has changed. */
function compareFiles(
  base: string,
  head: string,
  isUntouched: (head: string, base: string) => boolean | undefined,
): 'same' | 'changed' | 'unknown' {
  const [old, next] = [base, head].map((file) => ignoreUnreadable(() => statSync(file)));
  if (!old || !next) return old === next ? 'unknown' : 'changed';
  const [could, can] = [old.mode, next.mode ?? old.mode].map((mode = 0) => (mode & 0o100) !== 0);
  // Some file systems show every file as executable.
  if (isUntouched(head, base) && (can || !could)) return 'same';
  if (old.size !== next.size || could !== can) return 'changed';
  if (isDotenvFile(head)) return 'unknown';
  const isSame = ignoreUnreadable(() => readFileSync(base).equals(readFileSync(head)));
  if (isSame === undefined) return 'unknown';
  return isSame ? 'same' : 'changed';
}
