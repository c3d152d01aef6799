import { closeSync, openSync, readSync, statSync } from 'node:fs';
import {
  createInputSizeError,
  decodeText,
  MAX_INPUT_BYTES,
  reportInput,
  requireDecoded,
  UserError,
} from '../../base/common/index.ts';
import { describeFileError } from './read-text.ts';

const HINT =
  'Specify files or a directory with the output of AWS describe calls, or "-" for standard input.';
const CHUNK_BYTES = 65_536;

/**
 * Checks the total size of the evidence before any of it is read. The size of a pipe is unknown, so
 * the returned function also stops reading at the limit.
 *
 * @param files - `-` stands for `standardInput`.
 * @throws UserError `InvalidTarget` if the evidence is too large, or a file cannot be read
 */
export function createEvidenceReader(
  files: readonly string[],
  standardInput: string,
): (file: string) => string {
  const inputBytes = files.includes('-') ? Buffer.byteLength(standardInput) : 0;
  const createError = (file: string) => {
    const name = file === '-' ? 'standard input' : file;
    return createInputSizeError(`The evidence ${files.length > 1 ? 'with' : 'in'} ${name}`);
  };
  const sizes = files.map((file) =>
    file === '-' ? inputBytes : accessFile(file, () => statSync(file).size),
  );
  if (sizes.reduce((sum, bytes) => sum + bytes, 0) > MAX_INPUT_BYTES)
    throw createError(files[sizes.indexOf(sizes.reduce((a, b) => Math.max(a, b)))] ?? '');
  let remainingBytes = MAX_INPUT_BYTES - inputBytes;
  return (file) => {
    if (file === '-') return standardInput;
    reportInput(file);
    const bytes = accessFile(file, () => readUpTo(file, remainingBytes));
    if (bytes === undefined) throw createError(file);
    remainingBytes -= bytes.length;
    return requireDecoded(decodeText(bytes), file);
  };
}

function accessFile<T>(file: string, access: () => T): T {
  try {
    return access();
  } catch (cause) {
    throw new UserError('InvalidTarget', `Cannot read ${file}: ${describeFileError(cause)}`, {
      hint: HINT,
      cause,
    });
  }
}

/** Returns undefined if the file has more bytes. */
function readUpTo(file: string, maxBytes: number): Buffer | undefined {
  const descriptor = openSync(file, 'r');
  try {
    const buffer = Buffer.allocUnsafe(CHUNK_BYTES);
    const chunks: Buffer[] = [];
    for (let total = 0; total <= maxBytes;) {
      const length = readSync(descriptor, buffer);
      if (length === 0) return Buffer.concat(chunks);
      chunks.push(Buffer.from(buffer.subarray(0, length)));
      total += length;
    }
    return undefined;
  } finally {
    closeSync(descriptor);
  }
}
