// Decides which files are the source of an image.

import { posix } from 'node:path';
import { relative } from '../../../base/host/index.ts';
import { listCopySources, parseDockerignore, readDockerignore } from '../../images/index.ts';
import { toSourcePattern } from '../images/context-sources.ts';
import { listDockerfiles } from '../images/dockerfiles.ts';
import type { ProjectFiles } from '../model.ts';
import type { ContainerTerms } from './model.ts';

export function toListedPath({ directory }: ProjectFiles, path: string): string {
  return relative(directory, path);
}

const ANY_PATH = /^/;

/**
 * Selects the Dockerfile and what it copies. If it copies the output of an earlier build, any file
 * can be a source, except in the directory of another Dockerfile.
 */
export function createSourceTest(
  files: ProjectFiles,
  container: Pick<ContainerTerms, 'context' | 'dockerfile'>,
): (path: string) => boolean {
  const context = toListedPath(files, container.context);
  const dockerfile = toListedPath(files, container.dockerfile);
  const toPattern = (glob: string): RegExp => {
    const path = posix.join('.', context, glob).replace(/^\.\/?$|\/$/, '');
    return (path && toSourcePattern(path)) || ANY_PATH;
  };
  const text = files.read(dockerfile) ?? '';
  const sources = listCopySources(text);
  const copied = (text.includes('type=bind') ? ['.'] : sources).map(toPattern);
  const isPrebuilt = sources
    .filter((source) =>
      /\b(bin|build|dist|out|publish|target|[jw]ar)\b|\$|^(\.\/)?[\w-]+$/.test(source),
    )
    .map(toPattern)
    .some((pattern) => !files.paths.some((path) => pattern.test(path)));
  const isExcluded = parseDockerignore(
    readDockerignore(dockerfile, context, (path) => files.read(path)),
  );
  const dockerfiles = new Set(listDockerfiles(files));
  const others = [...dockerfiles]
    .map((path) => path.slice(0, path.lastIndexOf('/') + 1))
    .filter((folder) => !dockerfile.startsWith(folder));
  return (path) => {
    if (path === dockerfile || dockerfiles.has(path)) return path === dockerfile;
    const other = others.find((folder) => path.startsWith(folder));
    if (isPrebuilt && other === undefined) return true;
    // In a monorepo, each image can copy all applications.
    const isCopied = (pattern: RegExp) =>
      pattern.test(path) && !(other && pattern.test(posix.dirname(other)));
    if (!copied.some(isCopied)) return false;
    return !isExcluded(context === '' ? path : posix.relative(`/${context}`, `/${path}`), true);
  };
}
