/** The same name in two regions. Titles cite aws/aws-emulator-evaluation-suite. */
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { deploy } from '../../../src/index.ts';
import { createTempDir } from '../../support/command.ts';
import { toReader, toSecret } from '../../support/execution-roles.ts';

for (const [source, Item, isGlobal] of [
  ['iam/duplicate_role_name_across_regional_clients_rejected', toReader(), true],
  ['secretsmanager/same_name_secrets_in_two_regions_are_independent', toSecret(), false],
] as const) {
  test(`the name of an ${Item.Type} is ${isGlobal ? 'global' : 'regional'} (${source})`, async (t) => {
    const stateDir = createTempDir(t);
    const target = join(createTempDir(t), 'app.json');
    writeFileSync(target, JSON.stringify({ Resources: { Item } }));
    const capabilities = ['CAPABILITY_NAMED_IAM'];
    const run = async (region: string) =>
      (await deploy({ target, stateDir, region, capabilities, runtime: 'simulation' })).result;
    assert.equal((await run('us-east-1')).verdict, 'stable');
    const second = await run('eu-central-1');
    assert.equal(second.verdict === 'stable', !isGlobal);
    assert.equal(JSON.stringify(second).includes('already exists'), isGlobal);
  });
}
