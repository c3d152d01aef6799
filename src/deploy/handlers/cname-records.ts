import {
  listKnownStrings,
  listResourcesOfType,
  putResource,
  type ResourceStore,
  removeResource,
  toKnownString,
} from '../../aws/resources/index.ts';
import type { JsonValue } from '../../base/common/index.ts';
import { checkRecordName } from '../../cloudformation/resources/index.ts';

const RECORD_SET = 'AWS::Route53::RecordSet';
const TTL_SECONDS = '60';

export interface HostedZone {
  readonly store: ResourceStore;
  readonly name: string;
  /** Undefined if no stack created the zone, so that it is assumed to exist. */
  readonly id: string | undefined;
}

export interface CnameRecord {
  readonly name: string;
  readonly value: string;
}

/** Route 53 ignores case and the trailing dot. */
function normalizeDnsName(name: JsonValue | undefined): string {
  return (toKnownString(name) ?? '').toLowerCase().replace(/\.$/, '');
}

/** Finds a public zone in any of the stores. A zone that is not found belongs to `own`. */
export function findHostedZone(
  own: ResourceStore,
  stores: readonly ResourceStore[],
  zoneName: string,
): HostedZone {
  const name = normalizeDnsName(zoneName);
  for (const store of stores) {
    for (const [id, { Name, VPCs }] of listResourcesOfType(store, 'AWS::Route53::HostedZone')) {
      if (VPCs === undefined && normalizeDnsName(Name) === name) return { store, name, id };
    }
  }
  return { store: own, name, id: undefined };
}

function findRecord({ store, name: zone, id }: HostedZone, name: string) {
  return listResourcesOfType(store, RECORD_SET).find(
    ([, record]) =>
      record['Type'] === 'CNAME' &&
      record['SetIdentifier'] === undefined &&
      normalizeDnsName(record['Name']) === normalizeDnsName(name) &&
      ((id !== undefined && record['HostedZoneId'] === id) ||
        normalizeDnsName(record['HostedZoneName']) === zone),
  );
}

/** Returns Route 53's error if a zone that a stack created cannot hold the record. */
export function upsertCname(zone: HostedZone, { name, value }: CnameRecord): string | undefined {
  const failure = zone.id && checkRecordName({ Name: name, Type: 'CNAME' }, `${zone.name}.`);
  if (failure) return failure.message;
  const owner =
    zone.id === undefined ? { HostedZoneName: `${zone.name}.` } : { HostedZoneId: zone.id };
  const [id, record] = findRecord(zone, name) ?? [
    `${name}|${zone.id ?? zone.name}|CNAME`,
    { ...owner, Name: name, Type: 'CNAME' },
  ];
  putResource(zone.store, RECORD_SET, id, {
    ...record,
    TTL: TTL_SECONDS,
    ResourceRecords: [value],
  });
  return undefined;
}

/** Route 53 deletes a record only if the request repeats its current value. */
export function deleteCname(
  zone: HostedZone,
  { name, value }: CnameRecord,
): 'deleted' | 'missing' | 'changed' {
  const [id, record] = findRecord(zone, name) ?? [];
  if (id === undefined) return 'missing';
  const values = listKnownStrings(record?.['ResourceRecords']).map(normalizeDnsName);
  if (values.join() !== normalizeDnsName(value)) return 'changed';
  removeResource(zone.store, RECORD_SET, id);
  return 'deleted';
}
