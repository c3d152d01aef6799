import { nextInt, seedRandom } from './random.ts';

/** All addresses of `width` bits that share their first `prefix` bits with `address`. */
export interface CidrBlock {
  readonly width: 32 | 128;
  readonly prefix: number;
  readonly address: bigint;
}

/** Parses `10.0.0.0/16` or `2001:db8::/56`. Returns undefined for an invalid block. */
export function parseCidrBlock(block: string): CidrBlock | undefined {
  const [text = '', length = '', ...rest] = block.trim().split('/');
  if (rest.length > 0 || !/^\d{1,3}$/.test(length)) return undefined;
  const width = text.includes(':') ? 128 : 32;
  const address = width === 128 ? parseIpv6(text) : parseIpv4(text);
  const prefix = Number(length);
  return address === undefined || prefix > width ? undefined : { width, prefix, address };
}

function parseIpv4(text: string): bigint | undefined {
  const parts = text.split('.');
  if (parts.length !== 4) return undefined;
  return joinParts(parts, 8, (part) => (/^\d{1,3}$/.test(part) ? Number(part) : Number.NaN));
}

function parseIpv6(text: string): bigint | undefined {
  const [head = '', tail, ...rest] = text.split('::');
  if (rest.length > 0) return undefined;
  const before = head === '' ? [] : head.split(':');
  const after = tail === undefined || tail === '' ? [] : tail.split(':');
  const missing = 8 - before.length - after.length;
  if (tail === undefined ? missing !== 0 : missing < 1) return undefined;
  const parts = [...before, ...Array.from({ length: missing }, () => '0'), ...after];
  return joinParts(parts, 16, (part) =>
    /^[0-9a-f]{1,4}$/i.test(part) ? Number.parseInt(part, 16) : Number.NaN,
  );
}

function joinParts(
  parts: readonly string[],
  bits: number,
  read: (part: string) => number,
): bigint | undefined {
  let address = 0n;
  for (const part of parts) {
    const value = read(part);
    if (!(value >= 0 && value < 2 ** bits)) return undefined; // also rejects NaN
    address = (address << BigInt(bits)) | BigInt(value);
  }
  return address;
}

export function containsBlock(outer: CidrBlock, inner: CidrBlock): boolean {
  if (outer.width !== inner.width || outer.prefix > inner.prefix) return false;
  const rest = BigInt(outer.width - outer.prefix);
  return outer.address >> rest === inner.address >> rest;
}

/** AWS reserves the first four addresses of a subnet, and the last. */
const FIRST_HOST = 4;

/**
 * Returns an address that AWS can assign in an IPv4 block.
 *
 * @param choose - Returns an index below the number of those addresses
 */
export function pickHost(
  { address, prefix }: CidrBlock,
  choose: (count: number) => number,
): string {
  const size = 2 ** (32 - prefix);
  const first = Number(address) - (Number(address) % size) + FIRST_HOST;
  const host = first + choose(Math.max(1, size - FIRST_HOST - 1));
  return [24, 16, 8, 0].map((shift) => (host >>> shift) & 255).join('.');
}

/** Derives such an address from a seed. */
export function pickAddress(block: CidrBlock, seed: string): string {
  return pickHost(block, (count) => nextInt(seedRandom(seed), count));
}
