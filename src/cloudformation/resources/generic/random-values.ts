import { HEX, nextInt, nextString, type RandomState } from '../../../base/common/index.ts';

const LOWER_ALPHANUMERIC = 'abcdefghijklmnopqrstuvwxyz0123456789';
const UPPER_ALPHANUMERIC = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789';

/** Uses the range reserved for benchmarking, so the address belongs to no real host. */
export function randomPublicIp(random: RandomState): string {
  return `198.18.${nextInt(random, 256)}.${1 + nextInt(random, 254)}`;
}

export function randomPrivateIp(random: RandomState): string {
  return `10.0.${nextInt(random, 256)}.${4 + nextInt(random, 250)}`;
}

export function randomLowercase(random: RandomState, length: number): string {
  return nextString(random, length, LOWER_ALPHANUMERIC);
}

export function randomUppercase(random: RandomState, length: number): string {
  return nextString(random, length, UPPER_ALPHANUMERIC);
}

/** Returns a prefix followed by 17 hex digits, such as `subnet-0f3a…`. */
export function randomHexId(prefix: string, random: RandomState): string {
  return `${prefix}-0${nextString(random, 16, HEX)}`;
}
