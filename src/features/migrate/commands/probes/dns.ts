/** Public DNS queries. A name without records is an answer, and anything else blocks. */
import { Resolver } from 'node:dns/promises';
import { isIP } from 'node:net';
import { SECOND_MS, scaleTimeout, UserError } from '../../../../base/common/index.ts';
import { type Blocker, type CaaRecord, normalizeName } from '../../index.ts';
import type { LiveAccess } from '../account.ts';

export const PROBE_TIMEOUT_MS = 10 * SECOND_MS;
export const MAX_PORT = 65_535;
const RETRY_MS = 2 * SECOND_MS;

/** There are no records if there is a blocker. */
interface Answer<T> {
  readonly records: readonly T[];
  readonly blockers: readonly Blocker[];
}

/** @throws UserError if `--resolver` is invalid */
export function createResolver({ resolver: server }: LiveAccess): Resolver {
  const resolver = new Resolver({ timeout: RETRY_MS });
  if (server === undefined) return resolver;
  const [, v6, v4, port = '53'] = /^(?:\[(.+)\]|([\d.]+)):(\d+)$/.exec(server) ?? [];
  if (!isIP(v6 ?? v4 ?? server) || Number(port) < 1 || Number(port) > MAX_PORT)
    throw new UserError('InvalidOption', '--resolver must be an IP address with an optional port', {
      hint: 'Specify an address such as 192.0.2.53, 127.0.0.1:5353 or [::1]:5353.',
    });
  resolver.setServers([server]);
  return resolver;
}

async function query<T>(
  access: LiveAccess,
  subject: string,
  send: (resolver: Resolver) => Promise<readonly T[]>,
): Promise<Answer<T>> {
  const resolver = createResolver(access);
  const timer = setTimeout(
    () => resolver.cancel(),
    access.probeTimeoutMs ?? scaleTimeout(PROBE_TIMEOUT_MS),
  );
  try {
    return { records: await send(resolver), blockers: [] };
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENODATA' || code === 'ENOTFOUND') return { records: [], blockers: [] };
    const message = `The DNS query for ${subject} ${code === 'ECANCELLED' ? 'timed out' : `failed (${code})`}.`;
    const hint = 'Try again, or specify a public DNS server with --resolver.';
    return { records: [], blockers: [{ key: 'dns_failed', message, hint }] };
  } finally {
    clearTimeout(timer);
  }
}

/** Returns a name that a wildcard host covers, or the host itself. */
export function toProbeName(host: string): string {
  return host.replace(/^\*/, 'overcast-cfn-probe');
}

export function queryAddresses(access: LiveAccess, name: string): Promise<Answer<string>> {
  return query(access, `the addresses of ${name}`, (resolver) => resolver.resolve4(name));
}

export function queryCname(access: LiveAccess, name: string): Promise<Answer<string>> {
  return query(access, `the CNAME record of ${name}`, (resolver) => resolver.resolveCname(name));
}

export function queryNameServers(access: LiveAccess, name: string): Promise<Answer<string>> {
  return query(access, `the name servers of ${name}`, async (resolver) =>
    (await resolver.resolveNs(name)).map(normalizeName),
  );
}

/** If the name is a CNAME, returns the records of its target. */
export function queryCaa(access: LiveAccess, name: string): Promise<Answer<CaaRecord>> {
  return query(access, `the CAA records of ${name}`, async (resolver) =>
    (await resolver.resolveCaa(name)).flatMap(({ critical, ...properties }) =>
      Object.entries(properties)
        // Later versions of Node.js add the record type.
        .filter(([tag]) => tag !== 'type')
        .map(([tag, value]) => ({ flags: critical, tag: tag.toLowerCase(), value: `${value}` })),
    ),
  );
}
