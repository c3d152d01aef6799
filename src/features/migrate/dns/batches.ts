/** The Route 53 change batches that convert the simple CNAME to a weighted pair and back. */
import {
  filterObjects,
  isObject,
  type JsonObject,
  jsonEquals,
} from '../../../base/common/index.ts';
import { reject } from '../gates/blockers.ts';
import type { DnsRecord } from '../inventory/model.ts';
import { CUTOVER_TTL_SECONDS, INITIAL_WEIGHTS, SET_IDENTIFIERS } from '../manifest/layout.ts';
import type { Migration } from '../manifest/model.ts';
import type { Blocker } from '../report.ts';
import { describeRecords, type RecordSet, toRecordSet } from './records.ts';

/** Returns the TTL of the simple record after `prepare`, which never raises it. */
export function getPreparedTtl({ ttl }: DnsRecord): number {
  return Math.min(ttl, CUTOVER_TTL_SECONDS);
}

/** Returns the record set of App Runner after `prepare`. */
export function createSimpleRecord(record: DnsRecord): JsonObject {
  return {
    Name: record.name,
    Type: 'CNAME',
    TTL: getPreparedTtl(record),
    ResourceRecords: [{ Value: record.value }],
  };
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
  const simple = records.map(createSimpleRecord);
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
  live: readonly RecordSet[],
): Blocker[] {
  const [deleted = [], created = []] = ['DELETE', 'CREATE'].map((action) =>
    filterObjects(expected['Changes'])
      .filter(({ Action }) => Action === action)
      .map(({ ResourceRecordSet }) => ResourceRecordSet)
      .filter(isObject),
  );
  const message = `The batch must only delete ${describe(deleted.map(toRecordSet))}, and then create ${describe(created.map(toRecordSet))}.`;
  return [
    ...(jsonEquals(batch, expected) ? [] : [reject('wrong_batch', message)]),
    ...compareLiveRecords(live, deleted),
  ];
}

/** Route 53 deletes a record only if its TTL, weight and value are exactly the same. */
export function compareLiveRecords(
  live: readonly RecordSet[],
  expected: readonly JsonObject[],
): Blocker[] {
  const sets = expected.map(toRecordSet);
  const [is, must] = [live, sets].map((list) => list.map((set) => JSON.stringify(set)).sort());
  if (jsonEquals(is, must)) return [];
  const message = `Route 53 has ${describe(live)} at ${sets[0]?.name}. Expected exactly: ${describe(sets)}.`;
  return [reject('live_records', message)];
}

function describe(sets: readonly RecordSet[]): string {
  const texts = sets.map((set) => {
    const check = set.healthCheckId ? ' and a health check' : '';
    return `${describeRecords([set])} with TTL ${set.ttl ?? 'none'}${check}`;
  });
  return texts.join(', ') || 'no record';
}
