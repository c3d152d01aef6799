// Whether a step before `docker build` may provide what a Dockerfile needs and does not find.

import { posix } from 'node:path';
import { existsSync, join, relative, resolve } from '../../../base/host/index.ts';
import { parseDockerignore, readDockerignore } from '../../images/index.ts';
import { listProjectFiles } from '../files.ts';
import { findRepository } from '../git-index.ts';
import { createIgnoreTest, parseIgnoreRules } from '../ignore-rules.ts';
import type { ProjectFiles } from '../model.ts';
import { readSmallFile } from '../read-file.ts';
import { isDockerfile } from './dockerfiles.ts';

/** What compilers and package managers write without a command that names it, and local settings. */
export const USUAL_OUTPUT =
  /(^|\/)(_?build|_site|\.next|\.nuxt|\.output|\.env[^/]*|\.npmrc|\.?venv|artifacts?|bin|dist|lib|node_modules|obj|out|output|public|publish|release|target|vendor)(\/|$)|\.([jwe]ar|dll|exe|t?gz|tar|whl|zip)$/i;
/** Files that can hold a command, or name the output of a tool. */
export const SCRIPT =
  /(^|\/)[^./]+$|\.(bat|cmd|csproj|gradle|json|kts|md|mk|mod|ps1|py|sbt|(ba)?sh|toml|xml|ya?ml|[cm]?[jt]s)$/i;

interface BuildPlace {
  readonly context: string;
  /** Relative to the context. */
  readonly dockerFile: string;
  readonly isGuessed: boolean;
}

/**
 * Whether a source of `COPY` may be generated, kept out of Git, or in another build context.
 *
 * @param project - the project's directory, which stands for its whole repository
 */
export function mayProvidePath(
  project: string,
  { context, dockerFile, isGuessed }: BuildPlace,
  source: string,
): boolean {
  const path = posix.join('/', source).replace(/^\/|\/$/g, '');
  // The file exists, so the build excludes it.
  if (existsSync(join(context, path))) return false;
  const rules = readDockerignore(resolve(context, dockerFile), context, readSmallFile);
  // The builder would not receive a generated file either.
  if (!isGuessed && parseDockerignore(rules)(path, false)) return false;
  if (USUAL_OUTPUT.test(path) || /[*?[]/.test(path)) return true;
  const files = listRepositoryFiles(project);
  const inProject = relative(files.directory, resolve(context, path));
  if (inProject.startsWith('../') || files.unread.size > 0 || isIgnored(files, inProject))
    return true;
  if (isGuessed && files.paths.some((other) => `/${other}/`.includes(`/${path}/`))) return true;
  // A command can create the file, or the first of its directories that is missing.
  const segments = path.split('/');
  const absent = segments.filter(
    (_, end) => !existsSync(join(context, ...segments.slice(0, end + 1))),
  );
  return isMentioned(
    files,
    new RegExp(`(?<![\\w.-])(${absent.map(RegExp.escape).join('|')})(?![\\w-])`),
  );
}

/** Whether the project builds an image of this name, or passes a build context under it. */
export function mayProvideImage(project: string, name: string): boolean {
  const own = RegExp.escape(name);
  const pattern = `(-t|--tag|docker tag \\S+|image:|tags:)[ =]["']?${own}(:latest)?(["'\\s]|$)|build-context|additional_contexts`;
  return isMentioned(listRepositoryFiles(project), new RegExp(pattern));
}

function listRepositoryFiles(project: string): ProjectFiles {
  return listProjectFiles(findRepository(resolve(project))?.root ?? resolve(project));
}

function isMentioned(files: ProjectFiles, pattern: RegExp): boolean {
  return files.paths.some(
    (path) =>
      SCRIPT.test(path) &&
      !isDockerfile(path) &&
      pattern.test(files.read(path)?.replace(/^\s*(#|\/\/).*/gm, '') ?? ''),
  );
}

function isIgnored(files: ProjectFiles, path: string): boolean {
  const rules = [];
  let folder = '';
  for (const name of path.split('/')) {
    rules.push(parseIgnoreRules(files.read(`${folder}.gitignore`) ?? '', folder));
    const test = createIgnoreTest(rules, folder);
    if (test(name, true) || test(name, false)) return true;
    folder += `${name}/`;
  }
  return false;
}
