import { decodeText, type JsonValue, reportInput, UserError } from '../../base/common/index.ts';
import { noteText, readFileSync, requireInside } from '../../base/host/index.ts';
import { parseData } from '../../input/template/index.ts';

/** @throws UserError `InvalidTarget`, with `hint`, if the file cannot be read */
export function readBytes(file: string, hint: string): Buffer {
  reportInput(file);
  requireInside(file);
  try {
    return readFileSync(file);
  } catch (cause) {
    throw new UserError('InvalidTarget', `Cannot read ${file}: ${describeFileError(cause)}`, {
      hint,
      cause,
    });
  }
}

/** Like `readBytes`, for a file in UTF-8 or UTF-16. */
export function readText(file: string, hint: string): string {
  return noteText(decodeText(readBytes(file, hint)), file);
}

export function describeFileError(cause: unknown): string {
  const { code } = cause as NodeJS.ErrnoException;
  const reasons: { readonly [code: string]: string } = {
    ENOENT: 'no such file',
    EACCES: 'permission denied',
    EISDIR: 'it is a directory',
  };
  return reasons[code ?? ''] ?? String(code ?? cause);
}

/** Reads a JSON or YAML file. The reason passed to `createError` never quotes the content. */
export function readData(
  file: string,
  hint: string,
  createError: (file: string, why: string) => UserError,
): JsonValue {
  const result = parseData(readText(file, hint));
  if ('problem' in result) throw createError(file, result.problem);
  return result.body;
}
