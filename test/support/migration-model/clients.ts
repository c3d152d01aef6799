/** How clients reach the host: through other names, and through a network that can be closed. */
import assert from 'node:assert/strict';
import { passTime } from './account.ts';
import type { Values } from './hcl.ts';
import { setLoad } from './load.ts';
import type { World } from './world.ts';

/** From this load on, every weight of the model is due enough requests to miss them. */
export const BUSY_LOAD = 8;

const cname = (name: string, value: string) => ({ name, type: 'CNAME', records: [value] });

/** The records of each layout, and whether they lead `www` to the host. */
const LAYOUTS: { readonly [name: string]: (host: string) => readonly [boolean, ...Values[]] } = {
  cname: (host) => [true, cname(`www.${host}`, `${host.toUpperCase()}.`)],
  chain: (host) => [
    true,
    cname(`www.${host}`, 'edge.example.com'),
    { name: 'edge.example.com', type: 'CNAME', alias: [{ name: host }] },
  ],
  wildcard: (host) => [true, cname(`\\052.${host}`, host)],
  shadowed: (host) => [false, cname(`\\052.${host}`, host), cname(`www.${host}`, 'example.com')],
  unserved: (host) => [false, cname('origin.example.com', host)],
  loop: (host) => [false, cname(`www.${host}`, `a.${host}`), cname(`a.${host}`, `www.${host}`)],
};

export const LAYOUT_NAMES = Object.keys(LAYOUTS);

export function setAliases({ account, migration }: World, layout: string): void {
  if (!migration.domain) return;
  const [follows, ...records] = LAYOUTS[layout]?.(migration.host) ?? assert.fail(layout);
  account.aliases = records;
  account.www.follows = follows;
}

/** Keeps the clients of a busy service from the load balancer, for long enough that metrics show it. */
export function closeNetwork(world: World, load = Math.max(world.account.load.total, BUSY_LOAD)) {
  setLoad(world, load);
  world.account.isClosed = true;
  passTime(world.account, 600);
}

/** Follows the hint of a blocker, which must have its cause. Returns whether there was one. */
export function admitClients({ account }: World, keys: string): boolean {
  if (keys.includes('alias_not_covered')) {
    assert.ok(account.www.follows && !account.www.isCertified, 'A served name blocked');
    account.www.isCertified = true;
  } else if (keys.includes('no_requests')) {
    assert.ok(account.isClosed, 'A side that gets its requests blocked');
    account.isClosed = false;
  } else return false;
  return true;
}
