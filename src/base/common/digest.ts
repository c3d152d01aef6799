/** Loads `node:crypto` on first use, because that takes longer than parsing a small template. */
export function computeDigest(
  algorithm: 'md5' | 'sha1' | 'sha256',
  data: string | Uint8Array,
  encoding: 'base64' | 'hex' = 'hex',
): string {
  const { createHash } = process.getBuiltinModule('node:crypto');
  return createHash(algorithm).update(data).digest(encoding);
}
