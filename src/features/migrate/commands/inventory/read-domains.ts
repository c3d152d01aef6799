import { type Aws, readAll, tryRead } from '../../../../base/sdk/index.ts';
import {
  type Blocker,
  type CustomDomain,
  type DnsRecord,
  findSimpleCname,
  normalizeName,
  type Zone,
} from '../../index.ts';
import { readRecords, readZone } from '../zones.ts';
import type { InventoryContext } from './reading.ts';

/** @throws ReadError if the domains cannot be listed */
export async function readDomains(reading: InventoryContext, ServiceArn: string) {
  const { DNSTarget = '', CustomDomains = [] } = await readAll(
    reading.reader,
    'apprunner',
    'DescribeCustomDomains',
    { ServiceArn },
  );
  const blockers: Blocker[] = [];
  const domains: CustomDomain[] = [];
  for (const association of CustomDomains) {
    const name = normalizeName(association.DomainName ?? '');
    const status = association.Status ?? '';
    if (status.toUpperCase() !== 'ACTIVE') {
      const hint = 'Complete its certificate validation, or disassociate it.';
      blockers.push({ key: 'domain_status', message: `The status of ${name} is ${status}.`, hint });
    }
    const records = await tryRead(`the DNS records of ${name}`, reading.gaps, () =>
      readDomainRecords(reading, { name, association, target: DNSTarget }, blockers),
    );
    const hasWwwSubdomain = association.EnableWWWSubdomain !== false;
    domains.push({ name, hasWwwSubdomain, validationRecords: [], ...records });
  }
  return { DNSTarget, domains, blockers };
}

async function readDomainRecords(
  reading: InventoryContext,
  { name, association, target }: { name: string; association: Aws.CustomDomain; target: string },
  blockers: Blocker[],
): Promise<Partial<CustomDomain>> {
  const { zone, blockers: found } = await readZone(reading.reader, reading.access, name);
  blockers.push(...found);
  if (zone === undefined) return {};
  const record = await readCname(reading, zone, name, target);
  if (record === undefined) {
    blockers.push({
      key: 'domain_record',
      message: `Hosted zone ${zone.id} has no simple CNAME from ${name} to ${target}.`,
      hint: 'Restore the record that Copilot created. Alias and weighted records are not adopted.',
    });
  }
  const validationRecords: DnsRecord[] = [];
  for (const { Name: from = '', Value: to = '' } of association.CertificateValidationRecords ??
    []) {
    const live = await readCname(reading, zone, normalizeName(from), to);
    if (live) validationRecords.push(live);
    else
      blockers.push({
        key: 'validation_record_missing',
        message: `Hosted zone ${zone.id} has no CNAME from ${from} to ${to}, so App Runner cannot renew the certificate of ${name}.`,
        hint: 'Create the record.',
      });
  }
  return { zone, ...(record && { record }), validationRecords };
}

async function readCname({ reader }: InventoryContext, zone: Zone, name: string, target: string) {
  return findSimpleCname(await readRecords(reader, zone, name), target);
}
