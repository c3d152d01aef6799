import { chmodSync, lstatSync, readdirSync } from 'node:fs';
import { join } from '../host/index.ts';
import { DIRECTORY_MODE, FILE_MODE, getErrno, hasGeneratedGitignore } from './files.ts';

/** Everything that a release writes, relative to the state directory. */
const STATE_PATHS = [
  /^((world|docker|kubernetes)\.json|world\.changes|docker\.journal|lock(\.claim)?)$/,
  /^(records|results)(\/[\w-]+\.json)?$/,
  /^objects(\/[\da-f]{64}){0,2}$/,
  /^backups(\/(incomplete|format-\d+-\w+)(\/.*)?)?$/,
  /^tls(\/(ca|public)\.(pem|key))?$/,
];
const TEMPORARY_SUFFIX = /(\.\d+)?\.tmp$/;

/** Another user owns the file, the file system has no modes, or another command removed the file. */
const UNCHANGEABLE = /^E(PERM|ACCES|NOTSUP|NOSYS|INVAL|ROFS|NOENT)$/;

/**
 * Makes the state of an earlier release private. A directory is changed only if it holds nothing but
 * state, and the state directory only if this tool also created it: it may be `.` or `/tmp`.
 */
export function restrictPermissions(dir: string): void {
  if (process.platform === 'win32') return; // Files inherit the directory's access control list.
  unlessUnchangeable(() => {
    const isGenerated = unlessUnchangeable(() => hasGeneratedGitignore(dir));
    // Elsewhere, `tls/` may be the user's. Every release has written its own key as private.
    const names = readdirSync(dir).filter((name) => isGenerated || name !== 'tls');
    const others = names.filter((name) => !restrictEntry(dir, name));
    if (!isGenerated || others.join() !== '.gitignore') return false;
    chmodSync(join(dir, '.gitignore'), FILE_MODE);
    chmodSync(dir, DIRECTORY_MODE);
    return true;
  });
}

/** Returns whether the entry and everything in it is state. Symbolic links are not followed. */
function restrictEntry(dir: string, entry: string): boolean {
  const name = entry.replace(TEMPORARY_SUFFIX, '');
  if (!STATE_PATHS.some((pattern) => pattern.test(name))) return false;
  const path = join(dir, entry);
  return unlessUnchangeable(() => {
    const stats = lstatSync(path);
    if (stats.isSymbolicLink()) return false;
    const children = stats.isDirectory() ? readdirSync(path) : [];
    if (children.filter((child) => !restrictEntry(dir, `${entry}/${child}`)).length > 0)
      return false;
    const mode = stats.isDirectory() ? DIRECTORY_MODE : FILE_MODE;
    if ((stats.mode & 0o077) !== 0) chmodSync(path, mode);
    return true;
  });
}

function unlessUnchangeable(change: () => boolean): boolean {
  try {
    return change();
  } catch (error) {
    if (UNCHANGEABLE.test(getErrno(error) ?? '')) return false;
    throw error;
  }
}
