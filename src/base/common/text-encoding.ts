import { getBOMEncoding, legacyHookDecode } from '@exodus/bytes/encoding-lite.js';
import { UserError } from './user-error.ts';

/**
 * Decodes a user's file as UTF-8, or as the UTF-16 that its byte order mark names, and removes the
 * mark. Windows PowerShell writes such files with `>`. Invalid bytes become U+FFFD.
 */
export function decodeText(bytes: Uint8Array): string {
  return legacyHookDecode(bytes as Uint8Array<ArrayBuffer>, 'utf-8');
}

/** Whether a text looks as UTF-16 does if it is decoded as UTF-8. Binary data has longer runs of nulls. */
export function hasNullLetters(text: string): boolean {
  return text.includes('\0') && !text.includes('\0\0\0') && /(?:[\t-~]\0){4}/.test(text);
}

export const NULL_LETTERS = 'it has null bytes between its letters';

/** @throws UserError if the file was in UTF-16 without a byte order mark */
export function requireDecoded(text: string, file: string): string {
  if (!hasNullLetters(text)) return text;
  throw new UserError('InvalidTarget', `Cannot read ${file}: ${NULL_LETTERS}`, {
    hint: 'Save the file as UTF-8, or as UTF-16 with a byte order mark.',
  });
}

/**
 * Encodes a text with the encoding and byte order mark of the file that it replaces.
 *
 * @returns undefined if that file has invalid bytes, which decoding has lost
 */
export function encodeTextLike(text: string, original: Uint8Array): Uint8Array | undefined {
  const encoding = getBOMEncoding(original as Uint8Array<ArrayBuffer>);
  const encode = (content: string): Buffer => {
    const marked = encoding === null ? content : `\uFEFF${content}`;
    const bytes = Buffer.from(marked, encoding?.startsWith('utf-16') ? 'utf16le' : 'utf8');
    return encoding === 'utf-16be' ? bytes.swap16() : bytes;
  };
  return encode(decodeText(original)).equals(original) ? encode(text) : undefined;
}
