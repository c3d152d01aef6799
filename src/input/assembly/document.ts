import {
  decodeText,
  isError,
  isObject,
  type JsonObject,
  type JsonValue,
  type Path,
  requireDecoded,
  type SourceSpan,
  UserError,
} from '../../base/common/index.ts';
import { readFileSync } from '../../base/host/index.ts';
import { parseTemplate } from '../template/index.ts';

/** A JSON file of an assembly, with source locations. */
export interface AssemblyDocument {
  readonly file: string;
  readonly body: JsonObject;
  locate(path: Path): SourceSpan;
}

const SYNTH_HINT = 'Run `cdk synth` again and specify its output directory.';

/** Returns undefined if the file does not exist. */
export function readAssemblyDocument(file: string): AssemblyDocument | undefined {
  const text = readText(file);
  if (text === undefined) return undefined;
  if (!/^\s*\{/.test(text)) throw createCorruptFileError(`${file} is not a JSON object`);
  try {
    // The template parser is equally strict about JSON and keeps source locations.
    const { body, locate } = parseTemplate(text, file);
    return { file, body, locate };
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    const { span, hint } = error;
    const position = span === undefined ? '' : ` (line ${span.line}, column ${span.column})`;
    throw new UserError('InvalidAssembly', `${file} is not well-formed JSON${position}`, {
      hint: `${hint} ${SYNTH_HINT}`,
      span,
      cause: error,
    });
  }
}

function readText(file: string): string | undefined {
  try {
    return requireDecoded(decodeText(readFileSync(file)), file);
  } catch (error) {
    const code = isError(error) && 'code' in error ? error.code : undefined;
    if (code === 'ENOENT' || code === 'ENOTDIR') return undefined;
    if (code !== 'EACCES' && code !== 'EPERM' && code !== 'EISDIR') throw error;
    throw createCorruptFileError(`${file} cannot be read (${code})`);
  }
}

function createCorruptFileError(message: string): UserError {
  return new UserError('InvalidAssembly', message, { hint: SYNTH_HINT });
}

export function createAssemblyError(
  { file, locate }: AssemblyDocument,
  path: Path,
  problem: string,
  hint = SYNTH_HINT,
): UserError {
  const name = path.length === 0 ? file : `${path.join('.')} in ${file}`;
  return new UserError('InvalidAssembly', `${name} ${problem}`, { hint, span: locate(path) });
}

function getValue({ body }: AssemblyDocument, path: Path): JsonValue | undefined {
  let value: JsonValue | undefined = body;
  for (const step of path) {
    if (Array.isArray(value)) value = value[Number(step)];
    else value = isObject(value) && Object.hasOwn(value, step) ? value[step] : undefined;
  }
  return value ?? undefined; // treat null as missing
}

export function getStringAt(document: AssemblyDocument, path: Path): string | undefined {
  const value = getValue(document, path);
  if (value === undefined || typeof value === 'string') return value;
  throw createAssemblyError(document, path, 'must be a string');
}

export function isTrueAt(document: AssemblyDocument, path: Path): boolean {
  return getValue(document, path) === true;
}

export function requireStringAt(document: AssemblyDocument, path: Path): string {
  const text = getStringAt(document, path);
  if (text !== undefined && text !== '') return text;
  throw createAssemblyError(document, path, 'is missing');
}

export function getKeysAt(document: AssemblyDocument, path: Path): readonly string[] {
  const value = getValue(document, path);
  if (value === undefined) return [];
  if (isObject(value)) return Object.keys(value);
  throw createAssemblyError(document, path, 'must be a mapping');
}

export function listItemPaths(document: AssemblyDocument, path: Path): readonly Path[] {
  const value = getValue(document, path);
  if (value === undefined) return [];
  if (Array.isArray(value)) return value.map((_, index) => [...path, index]);
  throw createAssemblyError(document, path, 'must be a list');
}

export function getStringListAt(document: AssemblyDocument, path: Path): readonly string[] {
  return listItemPaths(document, path).map((item) => requireStringAt(document, item));
}

/** Converts numbers and booleans to strings. */
export function getStringMapAt(document: AssemblyDocument, path: Path): { [name: string]: string } {
  const entries = getKeysAt(document, path).map((key) => {
    const value = getValue(document, [...path, key]);
    if (typeof value === 'number' || typeof value === 'boolean') return [key, String(value)];
    return [key, getStringAt(document, [...path, key]) ?? ''];
  });
  return Object.fromEntries(entries);
}
