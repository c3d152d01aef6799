// Gives the copy of a revision the line endings of the checkout. Git's own conversion would also
// run the repository's filters.

import { writeFileSync } from 'node:fs';
import { EOL } from 'node:os';
import { UserError } from '../../base/common/index.ts';
import { ignoreUnreadable, join, lstatSync, readFileSync } from '../../base/host/index.ts';
import { queryGit, runGit } from './run-git.ts';

/**
 * A file that Git converts follows the work tree, or the settings if it is no longer there. In any
 * other file, different line endings are a change.
 *
 * @param sizes - The bytes of each regular file in `target`, by its relative path
 */
export function matchLineEndings(
  root: string,
  target: string,
  sizes: ReadonlyMap<string, number>,
): void {
  const differing = [...sizes.keys()].filter((path) => {
    if (ignoreUnreadable(() => lstatSync(join(root, path)).size) === sizes.get(path)) return false;
    return readRawText(join(root, path))?.includes('\r\n') ?? true;
  });
  for (const { path, checksOutCrlf } of listConvertedFiles(root, differing)) {
    const stored = readRawText(join(target, path));
    // Git leaves binary files alone, and those that were committed with carriage returns.
    if (stored === undefined || /[\0\r]/.test(stored)) continue;
    const current = readRawText(join(root, path));
    if (current === undefined && !checksOutCrlf) continue;
    // An editor can leave both kinds in one file.
    const isSame = current !== undefined && current.replaceAll('\r\n', '\n') === stored;
    writeFileSync(join(target, path), isSame ? current : stored.replaceAll('\n', '\r\n'), 'latin1');
  }
}

function readRawText(file: string): string | undefined {
  return ignoreUnreadable(() =>
    lstatSync(file).isFile() ? readFileSync(file).toString('latin1') : undefined,
  );
}

/** Whether Git gives a file LF line endings on Linux, whatever it has here. Undefined without Git. */
export function isCheckedOutWithLf(directory: string, path: string): boolean | undefined {
  try {
    if (listConvertedFiles(directory, [path]).length === 0) return false;
    const [state] = queryGit(directory, ['ls-files', '--eol', '--cached', '--others', '--', path]);
    return state !== undefined && !/^i\/(crlf|mixed)|eol=crlf/.test(state);
  } catch (error) {
    if (error instanceof UserError) return undefined;
    throw error;
  }
}

function listConvertedFiles(
  root: string,
  paths: readonly string[],
): readonly { readonly path: string; readonly checksOutCrlf: boolean }[] {
  if (paths.length === 0) return [];
  const readSetting = (...args: string[]) => queryGit(root, ['config', ...args])[0]?.toLowerCase();
  const auto = readSetting('--bool', 'core.autocrlf') ?? readSetting('core.autocrlf') ?? 'false';
  const ending = readSetting('core.eol');
  const prefersCrlf =
    auto === 'false' ? ending === 'crlf' || (ending !== 'lf' && EOL === '\r\n') : auto === 'true';
  const query = ['check-attr', '-z', '--stdin', 'text', 'eol'];
  const fields = runGit(root, query, `${paths.join('\0')}\0`)
    .stdout.toString()
    .split('\0');
  return paths.flatMap((path, index) => {
    // Each attribute has three fields: the path, its name and its value.
    const [, , text, , , eol] = fields.slice(index * 6, index * 6 + 6);
    if (text === 'unset') return [];
    if (eol === 'crlf' || eol === 'lf') return { path, checksOutCrlf: eol === 'crlf' };
    const isConverted = text === 'set' || text === 'auto' || auto !== 'false';
    return isConverted ? { path, checksOutCrlf: prefersCrlf } : [];
  });
}
