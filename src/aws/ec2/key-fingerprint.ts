import { computeDigest } from '../../base/common/index.ts';

/**
 * Computes EC2's fingerprint of an imported OpenSSH public key: SHA-256 for ED25519, MD5 of the DER
 * encoding for RSA. Returns undefined for any other input.
 * Source: EC2 user guide, "Verify the fingerprint of your key pair".
 */
export function computeKeyFingerprint(publicKey: string): string | undefined {
  const [type, encoded = ''] = publicKey.trim().split(/\s+/);
  const key = Buffer.from(encoded, 'base64');
  if (type === 'ssh-ed25519') return computeDigest('sha256', key, 'base64');
  const [, exponent, modulus] = type === 'ssh-rsa' ? parseKeyFields(key) : [];
  if (exponent === undefined || modulus === undefined) return undefined;
  const numbers = encodeDer(0x30, encodeDer(0x02, modulus), encodeDer(0x02, exponent));
  const info = encodeDer(0x30, RSA, encodeDer(0x03, Buffer.from([0]), numbers));
  return formatFingerprint(computeDigest('md5', info));
}

/** `1f:51:ae:…` */
export function formatFingerprint(hex: string): string {
  return (hex.match(/../g) ?? []).join(':');
}

/** Splits a key into its length-prefixed algorithm name and numbers (RFC 4251). */
function parseKeyFields(key: Buffer): readonly Buffer[] {
  const parts: Buffer[] = [];
  for (let offset = 0; offset + 4 <= key.length;) {
    const end = offset + 4 + key.readUInt32BE(offset);
    parts.push(key.subarray(offset + 4, end));
    offset = end;
  }
  return parts;
}

/** rsaEncryption without parameters (RFC 3279). */
const RSA = Buffer.from('300d06092a864886f70d0101010500', 'hex');

/** Encodes a tag, length and value (X.690). */
function encodeDer(tag: number, ...contents: readonly Buffer[]): Buffer {
  const content = Buffer.concat(contents);
  const size = content.length;
  const length = size < 128 ? [size] : size < 256 ? [0x81, size] : [0x82, size >> 8, size & 255];
  return Buffer.concat([Buffer.from([tag, ...length]), content]);
}
