import { relative } from 'node:path';

/** Results use paths relative to the working directory, so that they are reproducible. */
export function toDisplayPath(file: string): string {
  const path = relative(process.cwd(), file);
  return path.startsWith('..') ? file : path;
}
