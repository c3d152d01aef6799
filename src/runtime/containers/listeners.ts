import type { ProcessBehavior } from '../../input/scenario/index.ts';

type ListenBehavior = NonNullable<ProcessBehavior['listens']>;

/** Models a loopback listener, which never responds to a load balancer. */
const NEVER_MS = 24 * 60 * 60 * 1000;
/** Matches the address and port of a socket in state 0A (LISTEN), except Docker's DNS server. */
const LISTENING = /^ *\d+: (?!0B00007F:)([0-9A-F]+):([0-9A-F]{4}) \S+ 0A /gm;
const LOCAL = /^(?:0{16}FFFF0000)?[0-9A-F]{6}7F$|^0{24}01000000$/;

/** Finds where a container listens after it refused `port`. Returns null if inconclusive. */
export function parseActualListener(port: number, table: string): ListenBehavior | null {
  const sockets = [...table.matchAll(LISTENING)].map(([, address = '', hex = '']) => ({
    port: Number.parseInt(hex, 16),
    isLocal: LOCAL.test(address),
  }));
  const matching = sockets.filter((socket) => socket.port === port);
  if (matching.length > 0) {
    return matching.every(({ isLocal }) => isLocal)
      ? { port, afterMs: NEVER_MS, isLocal: true }
      : null;
  }
  const [other, ...more] = new Set(
    sockets.filter((socket) => !socket.isLocal).map((socket) => socket.port),
  );
  return other === undefined || more.length > 0 ? null : { port: other, afterMs: 0 };
}

/** Whether a port is open at an address other than a loopback address. */
export function isOpenToNetwork(port: number, table: string): boolean {
  return [...table.matchAll(LISTENING)].some(
    ([, address = '', hex = '']) => Number.parseInt(hex, 16) === port && !LOCAL.test(address),
  );
}

export function listOpenPorts(table: string): readonly number[] {
  return [
    ...new Set([...table.matchAll(LISTENING)].map(([, , hex = '']) => Number.parseInt(hex, 16))),
  ];
}

export function hasListeningSocket(table: string): boolean {
  return table.search(LISTENING) >= 0;
}

/** Lists the ports that are open at a specific address only, so that localhost refuses them. */
export function listPortsWithoutLoopback(table: string): readonly number[] {
  const sockets = [...table.matchAll(LISTENING)].map(([, address = '', hex = '']) => ({
    port: Number.parseInt(hex, 16),
    hasLoopback: LOCAL.test(address) || /^0+$/.test(address),
  }));
  const reachable = sockets.filter(({ hasLoopback }) => hasLoopback).map(({ port }) => port);
  return [...new Set(sockets.map(({ port }) => port))].filter((port) => !reachable.includes(port));
}
