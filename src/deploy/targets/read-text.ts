import { basename, dirname, parse } from 'node:path';
import {
  decodeText,
  isMisspelling,
  type JsonValue,
  reportInput,
  requireDecoded,
  UserError,
} from '../../base/common/index.ts';
import {
  existsSync,
  noteText,
  readdirSync,
  readFileSync,
  requireInside,
} from '../../base/host/index.ts';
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
  return noteText(requireDecoded(decodeText(readBytes(file, hint)), file), file);
}

/** Returns a question that names the template beside a missing file with nearly its name. */
export function suggestTemplateFile(file: string): string | undefined {
  if (existsSync(file)) return undefined;
  const typed = basename(file);
  const names = listNames(dirname(file)).filter((name) => /\.(ya?ml|json|template)$/.test(name));
  const meant =
    names.find((name) => parse(name).name === parse(typed).name) ??
    names.find((name) => isMisspelling(typed, name));
  return meant && `Did you mean ${file.slice(0, file.lastIndexOf(typed))}${meant}?`;
}

function listNames(directory: string): readonly string[] {
  try {
    return readdirSync(directory);
  } catch (error) {
    // The error about the file itself says more than one about its directory.
    if ((error as NodeJS.ErrnoException).syscall === undefined) throw error;
    return [];
  }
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
