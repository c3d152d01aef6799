// Copies the work tree as if it were a revision, so that a build can write to the copy.

import { cpSync, lstatSync, mkdirSync, realpathSync, rmSync } from 'node:fs';
import { basename } from 'node:path';
import { confineCopy, join, readUnconfined } from '../../base/host/index.ts';
import { type BaseInstallation, installBase } from './base-installation.ts';
import { exportRevision, type Revision, resolveRevision } from './git-revision.ts';
import { queryGit } from './run-git.ts';
import { isFree } from './work-tree-copy.ts';

const LIST_EDITED = ['diff-index', '-z', '--name-only', 'HEAD', '--'];
const LIST_UNTRACKED = ['ls-files', '-z', '--others', '--exclude-standard'];

/**
 * @param root - A directory that does not exist yet
 * @param apps - Their directories, from the root of the repository
 * @throws UserError `InvalidOption` if a file cannot be copied
 */
export async function copyWorkTree(
  { root: workTree }: Revision,
  root: string,
  apps: readonly string[],
): Promise<BaseInstallation & { readonly root: string }> {
  const head = resolveRevision(workTree, 'HEAD');
  mkdirSync(root);
  const exported = readUnconfined(() => exportRevision(head, root));
  exported.complete();
  confineCopy(root, workTree);
  const edited = [LIST_EDITED, LIST_UNTRACKED]
    .flatMap((query) => queryGit(workTree, query, '\0'))
    .filter((path) => !/(^|\/)(node_modules|cdk\.out)\//.test(path));
  const links = new Set(
    exported.links.filter((link) => !edited.some((one) => link === join(root, one))),
  );
  for (const path of edited) rmSync(join(root, path), { recursive: true, force: true });
  for (const path of edited.filter((one) => !isFree(join(workTree, one))))
    cpSync(join(workTree, path), join(root, path), {
      recursive: true,
      verbatimSymlinks: true,
      filter(source, target) {
        if (isLink(source)) links.add(target);
        return !['.git', 'node_modules'].includes(basename(source));
      },
    });
  const installation = await installBase(head, root, {
    apps,
    files: [...new Set([...exported.paths, ...edited])].filter((one) => !isFree(join(root, one))),
    exported: { ...exported, links: [...links].filter((link) => !isFree(link)) },
    moves: [],
  });
  return { ...installation, root: realpathSync.native(root) };
}

function isLink(path: string): boolean {
  return lstatSync(path).isSymbolicLink();
}
