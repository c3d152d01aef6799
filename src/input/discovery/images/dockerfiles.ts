import { posix } from 'node:path';
import { memoizeWeakly } from '../../../base/common/index.ts';
import { existsSync, join } from '../../../base/host/index.ts';
import { listCopySources } from '../../images/index.ts';
import type { ProjectFiles } from '../model.ts';
import { readOrMark } from '../unread.ts';
import { isSidecarName, listKeywords, splitWords } from './names.ts';

const FILE_NAME = /^(?:(?:docker|container)file(?:[._-](.+))?|(.+)[._-]dockerfile)$/i;
const OTHER_FILE =
  /\.(dockerignore|md|txt|sh|py|[jt]s|go|json|ya?ml|bak|old|orig|j2|tpl|template)$/i;
const NOT_DEPLOYED =
  /^(dev|develop|development|devcontainer|local|debug|tests?|tester|testing|e2e|cypress|playwright|fixtures?|mocks?|ci|github|circleci|gitpod|codebuild|lambdas?|examples?|scripts|tools|vendor)$/;
const OTHER_RUNTIME =
  /^\s*FROM\s.*(ecr\.aws\/lambda\/|amazon\/aws-lambda-|\/devcontainers\/)|awslambdaric|aws-lambda-ric/im;

export function isDockerfile(path: string): boolean {
  return FILE_NAME.test(path.slice(path.lastIndexOf('/') + 1)) && !OTHER_FILE.test(path);
}

/** Returns the file that a build reads. Docker falls back from `Dockerfile` to `dockerfile`. */
export function findDockerfile(path: string, dockerfiles: ReadonlySet<string>): string | undefined {
  const fallback = path.replace(/(?<=^|\/)Dockerfile$/, 'dockerfile');
  return [path, fallback].find((one) => dockerfiles.has(one));
}

/** Whether a name says that something is for development, tests, CI or Lambda. */
export function isAuxiliaryName(name: string): boolean {
  return splitWords(name).some((word) => NOT_DEPLOYED.test(word));
}

/** Counts the directories that two paths start with. */
export function countSharedDirectories(a: string, b: string): number {
  const others = b.split('/').slice(0, -1);
  const own = a.split('/').slice(0, -1);
  const index = own.findIndex((segment, position) => segment !== others[position]);
  return index < 0 ? own.length : index;
}

/** Whether a Dockerfile can be that of a service. Directories that also hold the template say nothing. */
export function isDeployable(files: ProjectFiles, dockerfile: string, template: string): boolean {
  return isDeployableBelow(files, dockerfile, countSharedDirectories(dockerfile, template));
}

/** @param shared - The number of leading directories to ignore */
export function isDeployableBelow(
  files: ProjectFiles,
  dockerfile: string,
  shared: number,
): boolean {
  const path = dockerfile.split('/').slice(shared).join('/');
  if (isAuxiliaryName(path) || isSidecarName(path)) return false;
  const text = readOrMark(files, dockerfile);
  return /^\s*FROM\s/im.test(text) && !OTHER_RUNTIME.test(text);
}

/** Whether a Dockerfile copies files of the project, and starts a server on one of the ports. */
export function packagesServer(
  files: ProjectFiles,
  dockerfile: string,
  ports: readonly string[],
): boolean {
  const text = (files.read(dockerfile) ?? '').replace(/\\\r?\n/g, ' ');
  const list = (instruction: string) =>
    text.match(new RegExp(`^[ \\t]*(${instruction})\\s.*`, 'gim')) ?? [];
  const numbers: readonly string[] = `${list('EXPOSE|ENV|CMD|ENTRYPOINT')}`.match(/\b\d+\b/g) ?? [];
  // A directory such as /usr/local says nothing about the program.
  const start =
    list('CMD|ENTRYPOINT')
      .at(-1)
      ?.replace(/\/\S*\//g, '') ?? '';
  return (
    list('COPY|ADD').some((line) => !line.includes('--from')) &&
    ports.some((port) => numbers.includes(port)) &&
    !isAuxiliaryName(start)
  );
}

/** Returns the name of the stage that is built by default, or an empty string. */
export function findLastStage(files: ProjectFiles, dockerfile: string): string {
  const from = files.read(dockerfile)?.match(/^[ \t]*FROM\s.*/gim) ?? [];
  return /\sAS\s+(\S+)/i.exec(from.at(-1) ?? '')?.[1] ?? '';
}

/** The keywords of `x` in `Dockerfile.x` or `x.Dockerfile`, or else of the nearest directory with any. */
export function listDockerfileKeywords(dockerfile: string): readonly string[] {
  const [name = '', ...directories] = dockerfile.split('/').reverse();
  const [, suffix, prefix] = FILE_NAME.exec(name) ?? [];
  const names = [suffix ?? prefix ?? '', ...directories];
  return names.map(listKeywords).find((words) => words.length > 0) ?? [];
}

/**
 * Returns the first context with the most files that the Dockerfile copies.
 *
 * @param stated - By default, the directories from the Dockerfile's upward
 */
export function inferContext(
  files: ProjectFiles,
  dockerfile: string,
  stated: readonly string[] = [],
): string {
  if (new Set(stated).size === 1) return stated[0] as string;
  const sources = listCopySources(files.read(dockerfile) ?? '')
    .filter((source) => !/^\.\/?$/.test(source))
    .map((source) => source.replace(/\/?(\*.*)?$/, ''));
  const countFound = (directory: string): number =>
    sources.filter((source) => {
      const prefix = posix.join(directory, source);
      return files.paths.some((path) => path.startsWith(prefix));
    }).length;
  const upward = [posix.dirname(dockerfile)];
  for (const directory of upward) if (directory !== '.') upward.push(posix.dirname(directory));
  return (stated.length > 0 ? stated : upward).reduce((best, directory) =>
    countFound(directory) > countFound(best) ? directory : best,
  );
}

/** Whether a Dockerfile copies something that no directory of the project has, and that `root` has. */
export function copiesFromAbove(files: ProjectFiles, dockerfile: string, root: string): boolean {
  const context = inferContext(files, dockerfile);
  return listCopySources(files.read(dockerfile) ?? '')
    .filter((source) => /^[\w@./-]*\w\/?$/.test(source))
    .some(
      (source) =>
        !existsSync(join(files.directory, context, source)) && existsSync(join(root, source)),
    );
}

/** Many stacks ask for this list, and a project can have 100,000 files. */
export const listDockerfiles = memoizeWeakly(({ paths }: ProjectFiles): readonly string[] =>
  paths.filter(isDockerfile),
);
