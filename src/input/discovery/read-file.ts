import { decodeText, isDotenvFile } from '../../base/common/index.ts';
import {
  ignoreUnreadable,
  noteText,
  readFileSync,
  readFirstBytes,
  statSync,
} from '../../base/host/index.ts';
import type { ProjectFiles } from './model.ts';

/** Five times CloudFormation's limit for a template, as in the template parser. */
export const FILE_BYTES_MAX = 5_000_000;
const START_BYTES = 16_384;

/** Returns undefined unless the path is a readable text file of a usual size, and no `.env` file. */
export function readSmallFile(file: string): string | undefined {
  if (isDotenvFile(file)) return undefined;
  return ignoreUnreadable(() => {
    const stats = statSync(file, { throwIfNoEntry: false });
    if (!stats?.isFile() || stats.size > FILE_BYTES_MAX) return undefined;
    const text = decodeText(readFileSync(file));
    return text.includes('\0') ? undefined : noteText(text, file);
  });
}

/** Reads enough of a file to recognize its kind. */
export function readFileStart(files: ProjectFiles, path: string): string {
  if (isDotenvFile(path)) return '';
  const text = ignoreUnreadable(() =>
    decodeText(readFirstBytes(`${files.directory}/${path}`, START_BYTES)),
  );
  return text ?? files.read(path) ?? '';
}
