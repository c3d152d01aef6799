/** Reads Route 53, and checks that the internet uses what it reads. */
import {
  type AccountReader,
  ReadError,
  type ReadInput,
  type ReadOutput,
  readAll,
} from '../../../base/sdk/index.ts';
import {
  type Blocker,
  findClosestZones,
  listAncestors,
  normalizeName,
  type RecordSet,
  toRecordSet,
  type Zone,
} from '../index.ts';
import type { LiveAccess } from './account.ts';
import { queryNameServers } from './probes/dns.ts';

export async function readPublicZones(reader: AccountReader): Promise<readonly Zone[]> {
  const { HostedZones = [] } = await readAll(reader, 'route53', 'ListHostedZones', {});
  return HostedZones.filter(({ Config }) => !Config?.PrivateZone).map(({ Id = '', Name = '' }) => ({
    id: Id.replace('/hostedzone/', ''),
    name: normalizeName(Name),
  }));
}

/**
 * Finds the only public zone of the account that serves a host name to the internet. Returns
 * either the zone or blockers.
 *
 * @throws ReadError
 */
export async function readZone(
  reader: AccountReader,
  access: LiveAccess,
  host: string,
): Promise<{ readonly zone?: Zone; readonly blockers: readonly Blocker[] }> {
  const block = (key: string, message: string, hint: string) => ({
    blockers: [{ key, message, hint }],
  });
  const zones = findClosestZones(await readPublicZones(reader), normalizeName(host));
  const [zone] = zones;
  if (zone === undefined)
    return block(
      'zone_not_found',
      `The account has no public hosted zone for ${host}.`,
      'Move the zone to this account. Private zones, zones of other accounts and other DNS providers are not supported.',
    );
  if (zones.length > 1)
    return block(
      'zone_ambiguous',
      `The account has ${zones.length} public hosted zones named ${zone.name}: ${zones.map(({ id }) => id).join(', ')}.`,
      'Delete the zones that the domain is not delegated to.',
    );
  const { DelegationSet } = await reader.read('route53', 'GetHostedZone', { Id: zone.id });
  const expected = (DelegationSet?.NameServers ?? []).map(normalizeName).sort();
  const { records, blockers } = await queryNameServers(access, zone.name);
  if (blockers.length > 0) return { blockers };
  if (records.length === 0 || [...records].sort().join() !== expected.join())
    return block(
      'zone_not_delegated',
      `Public DNS has ${records.join(', ') || 'no name servers'} for ${zone.name}, but hosted zone ${zone.id} has ${expected.join(', ')}.`,
      "Delegate the domain to the zone's name servers. If your network has its own view of the domain, specify a public DNS server with --resolver.",
    );
  const names = listAncestors(normalizeName(host));
  for (const name of names.slice(0, names.indexOf(zone.name))) {
    if ((await readRecords(reader, zone, name)).some(({ type }) => type === 'NS'))
      return block(
        'zone_not_found',
        `Hosted zone ${zone.id} delegates ${name} to a zone that is not in this account.`,
        'Move that zone to this account.',
      );
  }
  return { zone, blockers: [] };
}

/**
 * Reads the record sets of every type at exactly one name. Without a zone, Route 53 has none.
 *
 * @throws ReadError
 */
export async function readRecords(
  reader: AccountReader,
  zone: Zone | undefined,
  recordName: string,
): Promise<readonly RecordSet[]> {
  return zone ? listRecordSets(reader, zone, normalizeName(recordName)) : [];
}

/**
 * Reads the record sets at a name, or else those of the whole zone.
 *
 * @throws ReadError
 */
export async function listRecordSets(
  reader: AccountReader,
  zone: Zone,
  name?: string,
): Promise<readonly RecordSet[]> {
  const isWanted = (other: string) => name === undefined || other === name;
  const found: RecordSet[] = [];
  const starts = new Set<string>();
  let input: ReadInput<'route53', 'ListResourceRecordSets'> = {
    HostedZoneId: zone.id,
    ...(name !== undefined && { StartRecordName: `${name.replace('*', '\\052')}.` }),
  };
  // The SDK has no paginator for this operation.
  while (!starts.has(JSON.stringify(input))) {
    starts.add(JSON.stringify(input));
    const page: ReadOutput<'route53', 'ListResourceRecordSets'> = await reader.read(
      'route53',
      'ListResourceRecordSets',
      input,
    );
    const sets = (page.ResourceRecordSets ?? []).map(toRecordSet);
    found.push(...sets.filter((set) => isWanted(set.name)));
    const { IsTruncated, NextRecordName, NextRecordType, NextRecordIdentifier } = page;
    if (IsTruncated !== true) return found;
    if (NextRecordName === undefined) break;
    // The list is sorted, and starts at the name.
    if (!isWanted(normalizeName(NextRecordName))) return found;
    input = {
      HostedZoneId: zone.id,
      StartRecordName: NextRecordName,
      ...(NextRecordType && { StartRecordType: NextRecordType }),
      ...(NextRecordIdentifier && { StartRecordIdentifier: NextRecordIdentifier }),
    };
  }
  throw new ReadError('route53:ListResourceRecordSets', new Error('The list is truncated'));
}
