import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { formatDocument } from '../../src/features/migrate/commands/documents.ts';
import type { Evidence } from '../../src/features/migrate/index.ts';
import { startMigrationAccount } from '../../test/compatibility/migration-account.ts';
import { createInventory, createRebuildInventory } from '../../test/support/inventory.ts';
import { LOCATION, STAGED } from '../../test/support/migration.ts';
import { REBUILD_DECISIONS } from '../../test/support/rebuild.ts';
import type { Recording } from './recording.ts';

/**
 * Records a new adoption, and a rebuild whose service is created but whose cutover is not staged.
 * The release generates both from the inventories and the evidence of `test/support`.
 */
export async function recordMigration({ project, run, save, saveJson }: Recording): Promise<void> {
  const cleanups: (() => void)[] = [];
  const endpoint = await startMigrationAccount({ after: (fn) => cleanups.push(fn as () => void) });
  const now = new Date().toISOString();
  const write = (name: string, content: string): void => {
    mkdirSync(dirname(join(project, name)), { recursive: true });
    writeFileSync(join(project, name), content);
  };
  try {
    write('inventory.json', formatDocument(createInventory({ capturedAt: now })));
    await run('migrate generate inventory.json');
    write('inventory.json', formatDocument(createRebuildInventory({ capturedAt: now })));
    write('decisions.yml', JSON.stringify(REBUILD_DECISIONS));
    await run('migrate generate inventory.json --mode rebuild --decisions decisions.yml');

    const manifest = JSON.parse(readFileSync(join(project, 'rebuild/manifest.json'), 'utf8'));
    const { account, region } = LOCATION;
    const binding = { account, region, manifestHash: manifest.migrationHash, checkedAt: now };
    for (const kind of ['cert-requested', 'alb-created'] as const) {
      const evidence = { kind, ...binding, ...STAGED[kind] } as Evidence;
      write(`rebuild/evidence/${kind}.json`, formatDocument(evidence));
    }
    const evidence = 'rebuild/evidence/cert-requested.json';
    await run(`migrate generate --stage rebuild --evidence ${evidence} --endpoint-url ${endpoint}`);

    const statuses: { [directory: string]: unknown } = {};
    for (const directory of ['adopt', 'rebuild']) {
      save(directory);
      const options = `--manifest ${directory}/manifest.json --endpoint-url ${endpoint}`;
      statuses[directory] = JSON.parse(await run(`migrate status ${options} --output json`));
    }
    saveJson('status.json', statuses);
  } finally {
    for (const cleanup of cleanups) cleanup();
  }
}
