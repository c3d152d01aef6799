import {
  hasReadObserver,
  ignoreUnreadable,
  join,
  readdirSync,
  readUnconfined,
  reportRead,
  resolve,
} from '../../base/host/index.ts';
import { findRepository } from './git-index.ts';

const REF_FILES = [
  'HEAD',
  'FETCH_HEAD',
  'ORIG_HEAD',
  'packed-refs',
  'shallow',
  'reftable/tables.list',
];

/** Reports the files from which Git resolves a revision, so that an editor notices when it moves. */
export function reportRefs(directory: string): void {
  const repository = hasReadObserver() && findRepository(resolve(directory));
  if (!repository) return;
  for (const folder of new Set([repository.gitDirectory, repository.commonDirectory])) {
    for (const name of REF_FILES) reportRead(join(folder, name), 'content');
    readUnconfined(() => reportTree(join(folder, 'refs')));
  }
}

function reportTree(folder: string): void {
  for (const entry of ignoreUnreadable(() => readdirSync(folder, { withFileTypes: true })) ?? []) {
    if (entry.isDirectory()) reportTree(join(folder, entry.name));
    else reportRead(join(folder, entry.name), 'content');
  }
}
