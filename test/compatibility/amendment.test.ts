import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { formatDocument, readDocument } from '../../src/features/migrate/commands/documents.ts';
import { runGenerateOrAmend } from '../../src/features/migrate/commands/generate-rebuild.ts';
import { createTempDir } from '../support/command.ts';
import { createRecord, DNS_TARGET, HOST } from '../support/dns-account.ts';
import { createRebuildInventory } from '../support/inventory.ts';
import { createLiveAccount, createLiveReader } from '../support/live-account.ts';
import { REBUILD_DECISIONS } from '../support/rebuild.ts';
import { copyFixture, listFixtures } from './state-fixtures.ts';

for (const fixture of listFixtures('migration')) {
  test(`${fixture}: an amendment changes only its decision, and keeps the evidence valid`, async (t) => {
    const cwd = createTempDir(t);
    copyFixture(fixture, cwd);
    const out = join(cwd, 'rebuild');
    const read = () => ({
      ...readDocument(join(out, 'manifest.json'), 'rebuild'),
      task: readFileSync(join(out, 'infra-patches/rebuild/task.tf'), 'utf8'),
    });
    const earlier = read();
    const [inventory, decisions] = [join(cwd, 'inventory.json'), join(cwd, 'decisions.yml')];
    writeFileSync(inventory, formatDocument(createRebuildInventory()));
    writeFileSync(decisions, JSON.stringify({ ...REBUILD_DECISIONS, alarm_5xx_threshold: 4 }));
    const account = createLiveAccount(earlier.migration);
    account.records = [createRecord(HOST, DNS_TARGET)];
    const openReader = async () => createLiveReader(account);

    const { blockers, details } = await runGenerateOrAmend({
      inventory,
      decisions,
      out,
      openReader,
    });
    assert.deepEqual([blockers, details['changedDecisions']], [[], ['alarm_5xx_threshold']]);
    const { migrationHash, staged, task, gates } = read();
    assert.deepEqual(
      [migrationHash, staged, task],
      [earlier.migrationHash, earlier.staged, earlier.task],
    );
    const updates = gates['amend']?.changes.filter(({ action }) => action !== 'no-op');
    assert.deepEqual(
      updates?.map(({ after }) => after),
      [{ threshold: 4 }, { threshold: 4 }],
    );
    assert.match(readFileSync(join(out, 'RUNBOOK.md'), 'utf8'), /^### amend: /m);
  });
}
