/** A migration directory of a release on the model of the account, and its operator. */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { readDocument } from '../../src/features/migrate/commands/documents.ts';
import { writeGeneratedFiles } from '../../src/features/migrate/commands/write-files.ts';
import { Encoded, formatHcl, resource } from '../../src/features/migrate/terraform/hcl.ts';
import { createAccount, passTime } from '../support/migration-model/account.ts';
import { createModelReader } from '../support/migration-model/reader.ts';
import { applyPlan, createPlan } from '../support/migration-model/terraform.ts';
import { type World, writeFile } from '../support/migration-model/world.ts';
import { runBlock, runCli } from './runbook-shell.ts';
import { FIXTURES } from './state-fixtures.ts';

const MANIFEST = 'rebuild/manifest.json';

/** Opens the directories `adopt` and `rebuild` of the working directory, after their adoption. */
export function openWorld(probes: World['access']): World {
  const { migration } = readDocument(MANIFEST, 'rebuild');
  const { adoptedRoot, instanceRole, appRunner } = migration;
  const world: World = {
    ...{ directory: '.', out: 'rebuild', manifest: MANIFEST, migration, files: new Map() },
    account: createAccount(),
    states: { adopted: {}, rebuild: {} },
    access: {
      ...probes,
      openReader: async () => createModelReader(world.account, migration),
      now: () => world.account.nowMs,
    },
  };
  assert.ok(instanceRole);
  // Terraform writes this file during the import.
  const trust = { assume_role_policy: new Encoded(instanceRole.trustBefore) };
  writeFile(join(adoptedRoot, 'generated.tf'), formatHcl([resource(instanceRole.address, trust)]));
  // The account starts with what a copy of the root without its imports creates.
  for (const name of readdirSync(adoptedRoot).filter((one) => /\.tf(vars)?$/.test(one))) {
    const text = readFileSync(join(adoptedRoot, name), 'utf8');
    writeFile(join('copilot', name), text.replace(/^import \{.*?^\}/gms, ''));
  }
  const { account, states } = world;
  Array.from(applyPlan(createPlan('copilot', {}, account), states.adopted, account));
  Object.assign(account.objects[appRunner.address] ?? {}, { arn: appRunner.arn });
  delete account.updatedAtMs;
  return world;
}

/** A stage writes the current runbook, which a directory lacks if its release ran that stage. */
export function restoreRunbook(fixture: string): void {
  const files = ['RUNBOOK.md', 'runbook.sh'].map((name) => ({
    name,
    content: readFileSync(join(FIXTURES, fixture, 'rebuild', name)),
  }));
  assert.deepEqual(writeGeneratedFiles('rebuild', files), []);
}

/** Returns the block of each step in the runbook, by ID. */
export function readBlocks(): Map<string, string> {
  const steps = /^### ([\w-]+): .*?^```bash\n(.*?)^```$/gms;
  const matches = readFileSync('rebuild/RUNBOOK.md', 'utf8').matchAll(steps);
  return new Map(Array.from(matches, ([, id = '', block = '']) => [id, block]));
}

export async function readStatus(world: World) {
  const args = ['migrate', 'status', '--manifest', MANIFEST];
  const { output: text } = await runCli(world, args);
  return { ...JSON.parse((await runCli(world, [...args, '--output', 'json'])).output), text };
}

/**
 * Runs what `status` prints until it names no change. After a blocked step, runs its hint's command.
 *
 * @returns the IDs of the steps
 */
export async function followStatus(world: World, intent = 'next'): Promise<string[]> {
  const taken: string[] = [];
  for (;;) {
    passTime(world.account, 60);
    const status = await readStatus(world);
    const field = status[intent] ? intent : 'next';
    if ([null, 'retire-evidence', 'prepare'].includes(status[field])) {
      assert.deepEqual(status.blockers, [], `After ${taken}: ${status.text}`);
      return taken;
    }
    taken.push(status[field]);
    const { exitCode, output } = await runBlock(world, status[`${field}Command`]);
    const [remedy] = /aws route53 .*|overcast-cfn migrate update-runbook [^"]*/.exec(output) ?? [];
    const result = exitCode !== 0 && remedy ? await runBlock(world, remedy) : { exitCode };
    assert.ok(result.exitCode === 0 && taken.length < 30, `${taken}: ${output}\n${status.text}`);
  }
}
