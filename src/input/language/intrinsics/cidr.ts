import { parseCidrBlock } from '../../../base/common/index.ts';

/**
 * Implements `Fn::Cidr` for IPv4 and IPv6 (CloudFormation rule F20). For example, `('10.0.0.0/16',
 * 2, 8)` returns `['10.0.0.0/24', '10.0.1.0/24']`.
 *
 * @returns undefined if the block is malformed or too small
 */
export function splitCidrBlock(
  block: string,
  count: number,
  hostBits: number,
): string[] | undefined {
  const parsed = parseCidrBlock(block);
  if (parsed === undefined || !isInRange(count, 1, CIDR_COUNT_MAX)) return undefined;
  const { width, prefix, address } = parsed;
  const newPrefix = width - hostBits;
  if (!isInRange(hostBits, 1, width) || newPrefix < prefix) return undefined;
  const subnetBits = newPrefix - prefix;
  if (subnetBits < 9 && count > 2 ** subnetBits) return undefined;
  const step = 1n << BigInt(hostBits);
  const base = (address >> BigInt(width - prefix)) << BigInt(width - prefix);
  return Array.from({ length: count }, (_, index) => {
    const text = formatAddress(base + step * BigInt(index), width);
    return `${text}/${newPrefix}`;
  });
}

/** Explains a failed split. Returns undefined if the cause is an invalid argument. */
export function describeCidrShortage(
  block: string,
  count: number,
  hostBits: number,
): string | undefined {
  const parsed = parseCidrBlock(block);
  if (parsed === undefined || !isInRange(count, 1, CIDR_COUNT_MAX)) return undefined;
  if (!isInRange(hostBits, 1, parsed.width)) return undefined;
  const size = `of size /${parsed.width - hostBits}`;
  const subject = count === 1 ? `a block ${size} does` : `${count} blocks ${size} do`;
  return `${subject} not fit into a /${parsed.prefix} block`;
}

export const CIDR_COUNT_MAX = 256;

function formatAddress(address: bigint, width: 32 | 128): string {
  const bits = width === 32 ? 8 : 16;
  const parts = Array.from({ length: width / bits }, (_, index) => {
    const shift = BigInt(width - bits * (index + 1));
    return ((address >> shift) & ((1n << BigInt(bits)) - 1n)).toString(width === 32 ? 10 : 16);
  });
  return parts.join(width === 32 ? '.' : ':'); // CloudFormation never abbreviates zeros.
}

function isInRange(value: number, min: number, max: number): boolean {
  return Number.isInteger(value) && value >= min && value <= max;
}
