import { UserError } from '../common/index.ts';
import { getContext, runInContext } from './context.ts';
import { isWithin, relative, resolve, toRealPath } from './paths.ts';
import { logRead } from './read-log.ts';

export const OUTSIDE_REASON = 'it is outside the working directory';

/** Whether the call is confined, and a path leads out of its directories. */
export function isOutside(file: string): boolean {
  return logRead(`outside ${file}`, () => {
    const { roots } = getContext();
    if (roots === undefined) return false;
    const real = toRealPath(resolve(file));
    return !roots.some((root) => isWithin(root, real));
  });
}

/** @throws UserError `InvalidTarget` if the call may not read the path */
export function requireInside(file: string): void {
  if (!isOutside(file)) return;
  throw new UserError('InvalidTarget', `Cannot read ${relative('.', file)}: ${OUTSIDE_REASON}`, {
    hint: 'This check reads only files in its working directory, and follows no link out of it. Move the file there, or run the check in a directory that contains it.',
  });
}

/** Lets a confined action also read a directory that this package created. */
export function allowDirectory<T>(directory: string, action: () => Promise<T>): Promise<T> {
  const { roots } = getContext();
  return roots ? runInContext({ roots: [...roots, toRealPath(directory)] }, action) : action();
}
