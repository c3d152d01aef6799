type TextEncoding = 'utf-8' | 'utf-16le' | 'utf-16be';

const BYTE_ORDER_MARK = '\uFEFF';

/**
 * Decodes a user's file as UTF-8 or UTF-16, which `>` writes in Windows PowerShell, and removes the
 * byte order mark. Invalid bytes become U+FFFD.
 */
export function decodeText(bytes: Uint8Array): string {
  const text = decodeWithMark(bytes);
  return text.startsWith(BYTE_ORDER_MARK) ? text.slice(1) : text;
}

/**
 * Encodes a text with the encoding and byte order mark of the file that it replaces.
 *
 * @returns undefined if that file has invalid bytes, which decoding has lost
 */
export function encodeTextLike(text: string, original: Uint8Array): Uint8Array | undefined {
  const encoding = detectEncoding(original);
  const before = decodeWithMark(original);
  if (!encode(before, encoding).equals(original)) return undefined;
  return encode(before.startsWith(BYTE_ORDER_MARK) ? BYTE_ORDER_MARK + text : text, encoding);
}

/** Without a byte order mark, the first character is assumed to be ASCII (YAML 1.2, section 5.2). */
function detectEncoding([first, second]: Uint8Array): TextEncoding {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return 'utf-16le';
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) return 'utf-16be';
  return 'utf-8';
}

function decodeWithMark(bytes: Uint8Array): string {
  const encoding = detectEncoding(bytes);
  if (encoding === 'utf-8')
    return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString();
  return new TextDecoder(encoding, { ignoreBOM: true }).decode(bytes);
}

function encode(text: string, encoding: TextEncoding): Buffer {
  if (encoding === 'utf-8') return Buffer.from(text, 'utf8');
  const bytes = Buffer.from(text, 'utf16le');
  return encoding === 'utf-16le' ? bytes : bytes.swap16();
}
