/** ACM uses one validation record per domain name and account, for all of its certificates. */
import type { Aws } from '../../../base/sdk/index.ts';
import type { DnsRecord } from '../inventory/model.ts';
import { CUTOVER_TTL_SECONDS } from '../manifest/layout.ts';
import type { Blocker } from '../report.ts';
import { describeRecords, findSimpleCname, normalizeName, type RecordSet } from './records.ts';

/** A name and its wildcard have the same validation record. */
const toValidatedName = (name: string) => normalizeName(name).replace(/^\*\./, '');

/** Lists the validation records that the results of DescribeCertificate have for a host. */
export function listValidationRecords(
  host: string,
  certificates: readonly Aws.CertificateDetail[],
): readonly DnsRecord[] {
  return certificates
    .flatMap(({ DomainValidationOptions = [] }) => DomainValidationOptions)
    .filter(({ DomainName = '' }) => toValidatedName(DomainName) === toValidatedName(host))
    .flatMap(({ ResourceRecord }) => ResourceRecord ?? [])
    .map(({ Name = '', Type = 'CNAME', Value = '' }) => ({
      name: normalizeName(Name),
      type: Type,
      value: Value,
      ttl: CUTOVER_TTL_SECONDS,
    }));
}

/**
 * Predicts the validation record of a new certificate from the existing ones. No records means
 * that it is unknown, which is allowed. The prediction never decides what is created.
 *
 * @param imported - The validation records that the adopted root owns.
 * @param live - The live records at the predicted names, if the caller has read them.
 */
export function predictValidation(
  host: string,
  certificates: readonly Aws.CertificateDetail[],
  imported: readonly DnsRecord[],
  live: readonly RecordSet[] = [],
): { readonly records: readonly DnsRecord[]; readonly blockers: readonly Blocker[] } {
  const all = listValidationRecords(host, certificates);
  const records = [...new Map(all.map((record) => [record.name, record])).values()];
  const blockers = records.flatMap((record) =>
    findValidationConflicts(record, [...all, ...imported], live),
  );
  return { records, blockers };
}

export function findValidationConflicts(
  { name, value }: DnsRecord,
  known: readonly DnsRecord[],
  live: readonly RecordSet[],
): readonly Blocker[] {
  const sets = live.filter((set) => set.name === name);
  const other = known.find(
    (record) => record.name === name && normalizeName(record.value) !== normalizeName(value),
  );
  const conflict =
    sets.length > 0 && !findSimpleCname(sets, value)
      ? `the zone has ${describeRecords(sets)}`
      : other && `another certificate needs ${other.value}`;
  if (conflict === undefined) return [];
  return [
    {
      key: 'validation_conflict',
      message: `ACM validates the certificate with a CNAME from ${name} to ${value}, but ${conflict} at that name.`,
      hint: 'Find out what uses the record before you correct it. To abandon a requested certificate, run the rollback-rebuild phase.',
    },
  ];
}
