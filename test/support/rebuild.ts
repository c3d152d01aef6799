/** Generates a rebuild and its stages in a temporary directory. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { formatDocument, readDocument } from '../../src/features/migrate/commands/documents.ts';
import {
  runGenerateRebuild,
  runGenerateStage,
} from '../../src/features/migrate/commands/generate-rebuild.ts';
import type { Evidence, EvidenceKind, Inventory, Stage } from '../../src/features/migrate/index.ts';
import { createRebuildInventory } from './inventory.ts';
import { createTableReader, LOCATION, NOW, STAGED } from './migration.ts';

export const REBUILD_DECISIONS = {
  env_sg: 'omit',
  health_check_grace_period_seconds: 60,
  scaling_metric: 'requests',
  scaling_target: 500,
  idle_timeout: 120,
  background_work: {
    switch: { variable: 'RUN_JOBS', off: '0', on: '1', stops_migrations: true },
    lock: 'a row lock',
  },
  safe_path: '/health',
  safe_status: 200,
  cutover: 'weighted',
  ingress_sources: ['0.0.0.0/0'],
};

export function createRebuildDirectory(
  t: Pick<TestContext, 'after'>,
  inventory: Inventory = createRebuildInventory(),
) {
  const directory = mkdtempSync(join(tmpdir(), 'overcast-rebuild-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const out = join(directory, 'rebuild');
  const write = (name: string, content: string) => {
    writeFileSync(join(directory, name), content);
    return join(directory, name);
  };
  const decide = (changes: object) =>
    write('decisions.yml', JSON.stringify({ ...REBUILD_DECISIONS, ...changes }));
  const readManifest = () => readDocument(join(out, 'manifest.json'), 'rebuild');
  const live = {
    nowMs: Date.parse(NOW),
    certificate: { Status: 'PENDING_VALIDATION', CreatedAt: NOW },
  };
  const now = () => live.nowMs;
  return {
    out,
    live,
    readManifest,
    read: (path: string) => readFileSync(join(out, path), 'utf8'),
    generate: (changes: object = {}) =>
      runGenerateRebuild({
        inventory: write('inventory.json', formatDocument(inventory)),
        decisions: decide(changes),
        out,
        now,
      }),
    stage(stage: Stage, kind: EvidenceKind, changes: object = {}, decisions?: object) {
      const { account, region } = LOCATION;
      const binding = {
        kind,
        account,
        region,
        manifestHash: readManifest().migrationHash,
        checkedAt: NOW,
      };
      const values = { ...binding, ...STAGED[kind as keyof typeof STAGED], ...changes };
      const reader = createTableReader({
        'acm:DescribeCertificate': { Certificate: live.certificate },
      });
      return runGenerateStage({
        stage,
        evidence: write('evidence.json', formatDocument(values as Evidence)),
        decisions: decisions && decide(decisions),
        out,
        now,
        openReader: async () => reader,
      });
    },
  };
}
