/** The hosted zone, certificates and load balancer of the migration in `migration.ts`. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { JsonObject } from '../../src/base/common/index.ts';
import { formatDocument, hashJson } from '../../src/features/migrate/commands/documents.ts';
import type { Migration, MigrationReport, Staged } from '../../src/features/migrate/index.ts';
import { createTempDir } from './command.ts';
import { STAGED } from './migration.ts';

export const HOST = 'api.example.com';
export const DNS_TARGET = 'abcdefghij.us-east-1.awsapprunner.com';
export const BALANCER = STAGED['alb-created'];

export const listKeys = ({ blockers }: Pick<MigrationReport, 'blockers'>) =>
  blockers.map(({ key }) => key);

export function createRecord(name: string, value: string, others: JsonObject = {}): JsonObject {
  return {
    Name: `${name}.`,
    Type: 'CNAME',
    TTL: 60,
    ResourceRecords: [{ Value: value }],
    ...others,
  };
}

export function createPair(appRunner: number, ecs: number, others: JsonObject = {}): JsonObject[] {
  return [
    createRecord(HOST, DNS_TARGET, { SetIdentifier: 'apprunner', Weight: appRunner }),
    createRecord(HOST, BALANCER.dnsName, { SetIdentifier: 'ecs', Weight: ecs, ...others }),
  ];
}

/** Answers ListResourceRecordSets in the order of Route 53, with one record set per page. */
export function listRecordSets(sets: readonly JsonObject[], input: JsonObject): JsonObject {
  const toKey = (name: unknown, ...rest: unknown[]) =>
    [String(name).split('.').reverse().join('.'), ...rest].join(' ');
  const getKey = (set: JsonObject) => toKey(set['Name'], set['Type'], set['SetIdentifier']);
  const start = toKey(
    input['StartRecordName'],
    input['StartRecordType'],
    input['StartRecordIdentifier'],
  );
  const [first, next] = sets
    .filter((set) => getKey(set) >= start)
    .sort((a, b) => (getKey(a) < getKey(b) ? -1 : 1));
  return {
    ResourceRecordSets: first ? [first] : [],
    IsTruncated: next !== undefined,
    NextRecordName: next?.['Name'] ?? null,
    NextRecordType: next?.['Type'] ?? null,
    NextRecordIdentifier: next?.['SetIdentifier'] ?? null,
  };
}

export function writeManifest(t: TestContext, migration: Migration, staged: Staged = STAGED) {
  const directory = createTempDir(t);
  const manifest = join(directory, 'manifest.json');
  const content = { migrationHash: hashJson(migration), migration, staged, gates: {}, files: {} };
  writeFileSync(manifest, formatDocument({ kind: 'rebuild', ...content }));
  return { directory, manifest };
}
