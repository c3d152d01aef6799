import { zstdDecompressSync } from 'node:zlib';
import { assert, isObject, type JsonObject, type JsonValue } from '../../src/base/common/index.ts';

/**
 * Extracts the CloudFormation registry schemas embedded in the AWS validator, because no package
 * publishes them directly. They use `min_length` for `minLength` and `ref_name` for `$ref`.
 *
 * @param program - the validator's WebAssembly binary
 */
export function readRegistrySchemas(program: Buffer): ReadonlyMap<string, JsonObject> {
  const [largest] = findFrames(program).toSorted((a, b) => b.length - a.length);
  assert(largest !== undefined, 'The validator must contain compressed data');
  const schemas: JsonValue = JSON.parse(zstdDecompressSync(largest).toString('utf8'));
  assert(isObject(schemas), 'The largest frame must contain the schemas');
  return new Map(
    Object.entries(schemas).map(([typeName, schema]) => {
      assert(
        isObject(schema) && schema['type_name'] === typeName,
        `${typeName} must have a schema`,
      );
      return [typeName, schema];
    }),
  );
}

const FRAME_START = Buffer.from([0x28, 0xb5, 0x2f, 0xfd]);

/** Finds the Zstandard frames embedded in a binary. */
function findFrames(file: Buffer): readonly Buffer[] {
  const frames: Buffer[] = [];
  let start = file.indexOf(FRAME_START);
  while (start >= 0) {
    const end = findFrameEnd(file, start);
    frames.push(file.subarray(start, end));
    start = file.indexOf(FRAME_START, end);
  }
  return frames;
}

/** Frames have no length field, so this adds up the blocks (RFC 8878, section 3.1.1). */
function findFrameEnd(file: Buffer, start: number): number {
  const descriptor = file.readUInt8(start + FRAME_START.length);
  const isSingleSegment = (descriptor & 0b10_0000) !== 0;
  const windowBytes = isSingleSegment ? 0 : 1;
  const dictionaryBytes = [0, 1, 2, 4][descriptor & 0b11] ?? 0;
  const sizeBytes = [isSingleSegment ? 1 : 0, 2, 4, 8][descriptor >> 6] ?? 0;
  const checksumBytes = (descriptor & 0b100) === 0 ? 0 : 4;
  let at = start + FRAME_START.length + 1 + windowBytes + dictionaryBytes + sizeBytes;
  for (;;) {
    const header = file.readUIntLE(at, 3);
    const isRepeatedByte = ((header >> 1) & 0b11) === 1;
    at += 3 + (isRepeatedByte ? 1 : header >> 3);
    if ((header & 1) === 1) return at + checksumBytes;
  }
}
