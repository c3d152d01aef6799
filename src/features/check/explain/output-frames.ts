// Finds the files and lines that the output of a container names.

import type { ChangedFile } from '../../../input/discovery/index.ts';

export interface Frame {
  readonly path: string;
  /** Undefined if the output has only the name of the file. */
  readonly line: number | undefined;
}

const PATH = String.raw`(?<![\w@.+/-])([\w@.+/-]{1,300})`;
/** In order: Python, .NET, PHP, Bash and BusyBox, Dash, and all that write `file:line`. */
const LINE = String.raw`(?:", line |:line | on line |: (?:[^\s:]{1,40}: )?line |: (?=\d+: )|:)(\d+)`;
const FRAME = new RegExp(`${PATH}(?:${LINE})?`, 'g');
const LIBRARY = /(^|\/)(node_modules|(site|dist)-packages|gems|pkg\/mod|usr\/(local\/)?(lib|go))\//;

/** Puts the innermost frame first, and the files without a line last. */
export function listFrames(output: string): readonly Frame[] {
  const frames = [...output.replaceAll('file://', '').matchAll(FRAME)]
    .map(([, path = '', line]) => ({
      path: path.replace(/^\.\/|\.$/g, ''),
      line: line === undefined ? undefined : Number(line),
    }))
    .filter(({ path }) => /[./]/.test(path));
  if (output.includes('most recent call last')) frames.reverse();
  return [...frames.filter(({ line }) => line), ...frames.filter(({ line }) => !line)];
}

/**
 * Maps a path in a container to a changed file. A compiler or a later stage can move a file, so the
 * end of the path is enough if it fits no other source.
 *
 * @param sources - All files that the build copies
 */
export function findNamedFile<File extends ChangedFile>(
  path: string,
  files: readonly File[],
  sources: readonly string[],
): File | undefined {
  const exact = files.find(({ imagePaths }) => imagePaths.includes(path));
  if (exact || LIBRARY.test(path)) return exact;
  const fits = (source: string) =>
    `/${path}`.endsWith(`/${source}`) || `/${source}`.endsWith(`/${path}`);
  const file = files.find((one) => fits(one.path));
  return file && sources.every((one) => one === file.path || !fits(one)) ? file : undefined;
}
