/** What the operator does about a hotfix that comes before the carry-over step can. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { createServiceBlocks } from '../../../src/features/migrate/adopt/service-blocks.ts';
import { formatDocument, readDocument } from '../../../src/features/migrate/commands/documents.ts';
import { runGenerateOrAmend } from '../../../src/features/migrate/commands/generate-rebuild.ts';
import { formatHcl, resource } from '../../../src/features/migrate/terraform/hcl.ts';
import { listAddressedBlocks } from '../../../src/features/migrate/terraform/syntax.ts';
import { getImageRepository } from './account.ts';
import { describeAppRunner } from './reader.ts';
import { requirePass } from './runbook.ts';
import { type World, writeFile } from './world.ts';

/** Returns whether the outcome of the step has such a hint. */
export async function followEarlyHint(world: World, id: string, outcome: string): Promise<boolean> {
  if (id !== 'prepare' && id !== 'adopt-validation') return false;
  if (outcome.includes('image_changed:')) await generateAgain(world);
  else if (outcome.includes(`unexpected_change: ${world.migration.appRunner.address}:`))
    writeLiveService(world);
  else return false;
  return true;
}

async function generateAgain({ access, account, directory, migration, out }: World): Promise<void> {
  const inventory = join(directory, 'inventory.json');
  const old = readDocument(inventory, 'inventory');
  const services = [{ ...old.services[0], Service: describeAppRunner(account, migration) }];
  const image = getImageRepository(account, migration)?.['image_identifier'];
  const renewed = { ...old, services, rebuild: { ...old.rebuild, image } } as unknown as typeof old;
  writeFile(inventory, formatDocument(renewed));
  const decisions = join(directory, 'decisions.yml');
  requirePass(await runGenerateOrAmend({ ...access, inventory, decisions, out }));
}

function writeLiveService({ account, migration }: World): void {
  const { address } = migration.appRunner;
  const file = join(migration.adoptedRoot, 'main.tf');
  const text = readFileSync(file, 'utf8');
  const { start, end } = listAddressedBlocks(text).find((it) => it.address === address) ?? {};
  const live = resource(address, {}, ...createServiceBlocks(describeAppRunner(account, migration)));
  writeFile(file, text.slice(0, start) + formatHcl([live]) + text.slice(end));
}
