// Decides what the files mean whose objects a clone lacks.

import { createHash } from 'node:crypto';
import { basename } from 'node:path';
import {
  existsSync,
  ignoreUnreadable,
  join,
  lstatSync,
  readFileSync,
} from '../../base/host/index.ts';
import { queryGit } from './run-git.ts';

const SHA1_LENGTH = 40;
const DEPLOY_INPUT =
  /\.(ya?ml|json|template|cfn?|toml|ini|properties|params|sh|bash|ps1|bat|cmd|mk)$|(docker|container|make|just|jenkins)file/i;

/** Whether a file can be a template, or can say how one is deployed. */
export function isDeployInput(path: string): boolean {
  return DEPLOY_INPUT.test(basename(path));
}

/**
 * The work tree has the content of an `intact` file. A file that could not be checked out either is
 * in neither list, because neither version has it.
 */
export function sortMissingFiles<Entry extends { readonly id: string; readonly path: string }>(
  root: string,
  entries: readonly Entry[],
): { intact: readonly (Entry & { readonly content: Buffer })[]; changed: readonly Entry[] } {
  const listing = entries.length === 0 ? [] : queryGit(root, ['ls-tree', '-r', '-z', 'HEAD'], '\0');
  const current = new Set(listing.map((line) => line.replace(/^\d+ \w+ /, '')));
  const intact: (Entry & { readonly content: Buffer })[] = [];
  const changed: Entry[] = [];
  for (const entry of entries) {
    const file = join(root, entry.path);
    const content = ignoreUnreadable(() => lstatSync(file).isFile() && readFileSync(file));
    if (content && hasId(content, entry.id)) intact.push({ ...entry, content });
    else if (existsSync(file) || !current.has(`${entry.id}\t${entry.path}`)) changed.push(entry);
  }
  return { intact, changed };
}

function hasId(content: Buffer, id: string): boolean {
  const hash = createHash(id.length === SHA1_LENGTH ? 'sha1' : 'sha256');
  return hash.update(`blob ${content.length}\0`).update(content).digest('hex') === id;
}
