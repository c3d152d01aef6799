/** The Route 53 change batches that convert the simple CNAME to a weighted pair and back. */
import {
  filterObjects,
  getMember,
  isObject,
  type JsonObject,
  type JsonValue,
  jsonEquals,
} from '../../base/index.ts';
import { reject } from '../gates/blockers.ts';
import { normalizeDnsName } from '../gates/values.ts';
import type { DnsRecord } from '../inventory/model.ts';
import { CUTOVER_TTL_SECONDS, INITIAL_WEIGHTS, SET_IDENTIFIERS } from '../manifest/layout.ts';
import type { Migration } from '../manifest/model.ts';
import type { Blocker } from '../report.ts';

/** Returns the TTL of the simple record after `prepare`, which never raises it. */
export function getPreparedTtl({ ttl }: DnsRecord): number {
  return Math.min(ttl, CUTOVER_TTL_SECONDS);
}

/** Returns the record sets of App Runner and ECS, as ListResourceRecordSets returns them. */
export function createWeightedRecords(
  { name, value }: DnsRecord,
  albDnsName: string,
  weights: readonly number[],
): JsonObject[] {
  return SET_IDENTIFIERS.map((SetIdentifier, side) => ({
    Name: name,
    Type: 'CNAME',
    SetIdentifier,
    Weight: weights[side] ?? null,
    TTL: CUTOVER_TTL_SECONDS,
    ResourceRecords: [{ Value: side === 0 ? value : albDnsName }],
  }));
}

/** Returns the values of `--change-batch`. They have no changes without a custom domain. */
export function createDnsBatches(
  { domain }: Migration,
  albDnsName: string,
): { readonly convert: JsonObject; readonly revert: JsonObject } {
  const records = domain ? [domain.record] : [];
  const simple = records.map((record) => ({
    Name: record.name,
    Type: 'CNAME',
    TTL: getPreparedTtl(record),
    ResourceRecords: [{ Value: record.value }],
  }));
  const weighted = records.flatMap((record) =>
    createWeightedRecords(record, albDnsName, INITIAL_WEIGHTS),
  );
  const swap = (deleted: JsonObject[], created: JsonObject[]) => ({
    Changes: [
      ...deleted.map((ResourceRecordSet) => ({ Action: 'DELETE', ResourceRecordSet })),
      ...created.map((ResourceRecordSet) => ({ Action: 'CREATE', ResourceRecordSet })),
    ],
  });
  return { convert: swap(simple, weighted), revert: swap(weighted, simple) };
}

/** Accepts only the expected batch, and only if it deletes exactly the live records at the name. */
export function checkDnsBatch(
  { Comment: _, ...batch }: JsonObject,
  expected: JsonObject,
  live: readonly JsonObject[],
): Blocker[] {
  const changes = filterObjects(expected['Changes']);
  const deleted = changes.flatMap(({ Action, ResourceRecordSet }) =>
    Action === 'DELETE' && isObject(ResourceRecordSet) ? [ResourceRecordSet] : [],
  );
  const list = changes.map(
    ({ Action, ResourceRecordSet }) => `${Action} ${describeRecord(ResourceRecordSet)}`,
  );
  const message = `The batch must have exactly these changes, in this order: ${list.join('; ')}.`;
  return [
    ...(jsonEquals(batch, expected) ? [] : [reject('wrong_batch', message)]),
    ...compareLiveRecords(live, deleted),
  ];
}

/** Route 53 deletes a record only if every value is the same, so only the name is normalized. */
export function compareLiveRecords(
  live: readonly JsonObject[],
  expected: readonly JsonObject[],
): Blocker[] {
  const normalize = (record: JsonObject) => ({ ...record, Name: normalizeDnsName(record['Name']) });
  const isLive = (record: JsonObject) =>
    live.some((other) => jsonEquals(normalize(record), normalize(other)));
  if (live.length === expected.length && expected.every(isLive)) return [];
  const [is, must] = [live, expected].map((records) => records.map(describeRecord).join('; '));
  return [reject('live_records', `Route 53 has ${is || 'no record'}. Expected exactly: ${must}.`)];
}

function describeRecord(record: JsonValue | undefined): string {
  const { Name, Type, ResourceRecords, ...settings } = isObject(record) ? record : {};
  const values = filterObjects(ResourceRecords).map((item) => getMember(item, 'Value'));
  const details = Object.entries(settings).map(([key, value]) => `${key} ${JSON.stringify(value)}`);
  return `${normalizeDnsName(Name)} ${Type} ${values.join(' ')} (${details.join(', ')})`;
}
