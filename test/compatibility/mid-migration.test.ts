import assert from 'node:assert/strict';
import { appendFileSync, rmSync, writeFileSync } from 'node:fs';
import { after, before, describe, type TestContext, test } from 'node:test';
import { formatDocument } from '../../src/features/migrate/commands/documents.ts';
import { createTempDir } from '../support/command.ts';
import { createRebuildInventory } from '../support/inventory.ts';
import { getShares, listWorkers } from '../support/migration-model/account.ts';
import {
  deleteAppRunner,
  deployHotfix,
  getVersions,
} from '../support/migration-model/app-runner.ts';
import { addCapacity, setLoad } from '../support/migration-model/load.ts';
import { setWeights } from '../support/migration-model/moves.ts';
import { startProbeServers } from '../support/migration-model/walk.ts';
import type { World } from '../support/migration-model/world.ts';
import { supports } from '../support/platform.ts';
import { REBUILD_DECISIONS } from '../support/rebuild.ts';
import {
  followStatus,
  openWorld,
  readBlocks,
  readStatus,
  restoreRunbook,
} from './released-migration.ts';
import { runBlock } from './runbook-shell.ts';
import { copyFixture, listFixtures } from './state-fixtures.ts';

function assertServes({ account, migration }: World, side: 'appRunner' | 'ecs'): void {
  assert.deepEqual(
    [getShares(account, migration)[side], listWorkers(account, migration)],
    [1, [side]],
  );
}

if (supports('posixShell')) {
  describe('a migration that a release began', () => {
    let probes: Awaited<ReturnType<typeof startProbeServers>>;
    before(async () => {
      probes = await startProbeServers();
    });
    after(() => probes.close());

    /** Runs the blocks of the release through a step, and leaves its runbook in the directory. */
    async function reach(t: TestContext, fixture: string, last: string) {
      const cwd = process.cwd();
      t.after(() => process.chdir(cwd));
      process.chdir(createTempDir(t));
      copyFixture(fixture, '.');
      // The recording supplied this evidence, which the steps now write.
      rmSync('rebuild/evidence', { recursive: true });
      const world = openWorld(probes.access);
      const blocks = readBlocks();
      const run = (id: string) => runBlock(world, blocks.get(id) ?? assert.fail(id));
      for (const id of blocks.keys()) {
        const { exitCode, output } = await run(id);
        assert.equal(exitCode, 0, `${id}: ${output}`);
        restoreRunbook(fixture);
        if (id === last) break;
      }
      return { world, run };
    }

    for (const fixture of listFixtures('migration')) {
      test(`${fixture}: the cutover waits for the carry-over of a hotfix, and for more tasks`, async (t) => {
        const { world, run } = await reach(t, fixture, 'cutover-1');
        deployHotfix(world, 'image');
        deployHotfix(world, 'variable');
        assert.match((await run('cutover-2')).output, /source_differs/);
        const { next, nextCommand } = await readStatus(world);
        assert.deepEqual([next, (await runBlock(world, nextCommand)).exitCode], ['carry-over', 0]);
        assert.equal((await run('cutover-2')).exitCode, 0);
        const { appRunner, ecs } = getVersions(world.account, world.migration);
        assert.deepEqual(ecs, appRunner);

        setLoad(world, 20);
        writeFileSync('inventory.json', formatDocument(createRebuildInventory()));
        writeFileSync('decisions.yml', JSON.stringify(REBUILD_DECISIONS));
        await addCapacity(world, (await run('cutover-3')).output);
        const amended = await runBlock(world, (await readStatus(world)).nextCommand);
        assert.equal(amended.exitCode, 0, amended.output);
        assert.equal((await run('cutover-3')).exitCode, 0);
      });

      test(`${fixture}: without App Runner, no rollback passes, and the migration ends`, async (t) => {
        const { world, run } = await reach(t, fixture, 'hand-over');
        const { emergencyCommand: saved } = await readStatus(world);
        world.account.lost.appRunner = 'domain';
        assert.match((await run('cutover-1-rollback')).output, /domain_not_associated/);
        deleteAppRunner(world, false);
        assert.equal((await run('cutover-1-rollback')).exitCode, 1);
        assert.match((await runBlock(world, saved)).output, /No record was changed/);
        // This is the effect of an emergency command without a check.
        setWeights(world, [100, 0]);
        assert.deepEqual(await followStatus(world), [
          'move-traffic',
          'remove-app-runner',
          'confirm-end',
        ]);
        assertServes(world, 'ecs');
        const { text, emergencyCommand, emergencyWarning } = await readStatus(world);
        assert.match(text, /is complete/);
        assert.equal(emergencyCommand, null);
        // Since 0.5.0, the runbook's emergency command checks its destination.
        if (/^format-(11|12|12-0\.4\.0)\//.test(fixture))
          assert.match(emergencyWarning, /migrate update-runbook/);
        else assert.equal(emergencyWarning, undefined);
        const protect = `terraform -chdir=adopt/infra state pull >state.json
        overcast-cfn migrate protect --manifest adopt/manifest.json --state state.json`;
        assert.deepEqual(await runBlock(world, protect), { exitCode: 0, output: '' });
      });

      test(`${fixture}: the rollback ends without the state of the rebuild`, async (t) => {
        const { world } = await reach(t, fixture, 'ready');
        rmSync('rebuild/infra-rebuild/terraform.tfstate');
        world.states.rebuild = {};
        assert.deepEqual(await followStatus(world, 'rollback'), [
          'remove-rebuild',
          'prepare-rollback',
        ]);
        assertServes(world, 'appRunner');
      });
    }

    test('an emergency command without a check gets a warning until it is replaced', async (t) => {
      const { world, run } = await reach(t, 'format-12/migration', 'cutover-1');
      const WARNING = /Warning: Do not run the emergency command of rebuild\/RUNBOOK\.md/;
      assert.match((await run('stop-tasks')).output, WARNING);
      const { text, emergencyWarning } = await readStatus(world);
      assert.match(text, WARNING);
      const update = () => runBlock(world, emergencyWarning.split('\n')[1]);

      appendFileSync('rebuild/RUNBOOK.md', 'A note of the operator.\n');
      assert.match((await update()).output, /edited_file/);
      assert.match((await readStatus(world)).text, WARNING);
      rmSync('rebuild/RUNBOOK.md');
      assert.equal((await update()).exitCode, 0);
      appendFileSync(
        'rebuild/RUNBOOK.md',
        '```sh\naws route53 change-resource-record-sets help\n```\n',
      );
      assert.doesNotMatch((await readStatus(world)).text, WARNING);
    });
  });
}
