/** An operator who does what `migrate status` says, until the migration or the rollback is complete. */
import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { computeDigest } from '../../../src/base/common/index.ts';
import { readDocument } from '../../../src/features/migrate/commands/documents.ts';
import { runStatus } from '../../../src/features/migrate/commands/status.ts';
import { ADDRESSES, APPLIED_LOG } from '../../../src/features/migrate/index.ts';
import {
  canServe,
  getAppRunnerStatus,
  getShares,
  listRecords,
  listWorkers,
  passTime,
  trustsEcs,
} from './account.ts';
import { runApproved } from './approved.ts';
import { followHint } from './hints.ts';
import { restoreHost } from './host.ts';
import { DRIFTED_ADDRESSES, removeDrift, takeStep } from './moves.ts';
import { getRoot } from './runbook.ts';
import { createPlan } from './terraform.ts';
import type { World } from './world.ts';

/** `next` takes the step that status names, and `rollback` the first step of its rollback. */
export type Intent = 'next' | 'rollback';

export async function readStatus({ access, manifest }: World) {
  const { details, blockers } = await runStatus({ ...access, manifest });
  assert.equal(details['mode'], 'rebuild', JSON.stringify(blockers));
  const { next, rollback } = details as { [Name in Intent]: string | null };
  const emergency = details['emergencyCommand'] as string | null;
  const restore = details['restoreCommand'] as string | undefined;
  return { next, rollback, emergency, restore, blockers: blockers.map(({ key }) => key) };
}

function listPending(world: World, root: 'adopted' | 'rebuild'): string[] {
  const { path, state } = getRoot(world, root);
  // Terraform reports a hotfix that no step had to carry over as drift.
  const hotfixed = world.account.hotfixCount > 0 && world.migration.appRunner.address;
  return createPlan(path, state, world.account)
    .changes.filter(({ action, imported }) => action !== 'no-op' || imported)
    .filter(({ address }) => !DRIFTED_ADDRESSES.includes(address))
    .filter(({ address }) => address !== hotfixed)
    .map(({ address, action }) => `${action} ${address}`);
}

function isDeleted({ account, migration }: World): boolean {
  return getAppRunnerStatus(account, migration) === 'DELETED';
}

/** Judges by the account and the roots, not by what status reports. */
function assertComplete(world: World, side: 'appRunner' | 'ecs'): void {
  const { account, migration } = world;
  const isMigrated = side === 'ecs';
  const records = listRecords(account, migration.host);
  const actual = {
    traffic: migration.domain ? getShares(account, migration)[side] : 1,
    records: records.length,
    canServe: canServe(account, migration, side),
    workers: listWorkers(account, migration),
    trustsEcs: trustsEcs(account, migration),
    hasRebuild: Object.keys(world.states.rebuild).length > 0,
    hasService: ADDRESSES.service in account.objects,
    pending: [
      ...listPending(world, 'adopted'),
      ...(isMigrated ? listPending(world, 'rebuild') : []),
    ],
  };
  const isPair = migration.domain?.cutover === 'weighted' && !isDeleted(world);
  const migratedRecords = isPair ? 2 : 1;
  assert.deepEqual(actual, {
    traffic: 1,
    records: isMigrated ? migratedRecords : Number(migration.domain !== undefined),
    canServe: true,
    workers: migration.work ? [side] : [],
    trustsEcs: isMigrated,
    hasRebuild: isMigrated,
    hasService: isMigrated,
    pending: [],
  });
}

/** If the rollback had deleted what later steps are bound to, the last command creates the service. */
async function assertRestorable(world: World, status: Awaited<ReturnType<typeof readStatus>>) {
  const { account, migration } = world;
  const has = (name: keyof typeof ADDRESSES) => ADDRESSES[name] in account.objects;
  assert.ok(readDocument(world.manifest, 'rebuild').staged['alb-created']);
  assert.ok(!has('certificate') || !has('loadBalancer'));
  assert.deepEqual(status.blockers, ['app_runner_deleted']);
  for await (const _ of runApproved(world, status.restore ?? assert.fail('No command is left')));
  assert.deepEqual(
    [
      has('service'),
      trustsEcs(account, migration),
      isDeleted(world),
      listPending(world, 'rebuild'),
    ],
    [true, true, true, []],
  );
}

/** Identifies a state by everything but the clock and the history of the runbook's log. */
function identify(world: World, status: object): string {
  const { account, states, out, manifest } = world;
  const log = join(out, APPLIED_LOG);
  const applied = existsSync(log) ? readFileSync(log, 'utf8').split('\n') : [];
  const inEffect = applied.filter(
    (id, index) =>
      !id.endsWith('-rollback') &&
      !applied.includes(id, index + 1) &&
      !applied.includes(`${id}-rollback`, index),
  );
  const plans = (['adopted', 'rebuild'] as const).map((root) => {
    const { path } = getRoot(world, root);
    return readdirSync(path).map(
      (name) => name.endsWith('.tf') && readFileSync(join(path, name), 'utf8'),
    );
  });
  const parts = [
    Object.entries(account.objects).sort(([a], [b]) => (a < b ? -1 : 1)),
    [account.isDown, account.lost, account.draining, states, status, inEffect.sort(), plans],
    [account.load, account.aliases, account.www, account.isClosed],
    readFileSync(manifest, 'utf8').slice(-100),
  ];
  return computeDigest('sha256', JSON.stringify(parts));
}

/**
 * Fails if a state repeats. The operator resumes App Runner, repairs ECS only to go forward, and
 * corrects drift only if it blocks a forward step. A domain or certificate is restored as late as possible.
 *
 * @param proven - The states from which this has already succeeded. New ones are added.
 */
export async function followStatus(
  world: World,
  intent: Intent,
  log: string[],
  proven = new Set<string>(),
): Promise<void> {
  const { account } = world;
  account.isDown.appRunner = false;
  const isForward = intent === 'next' || isDeleted(world);
  if (isForward) account.isDown.ecs = false;
  const visited = new Set<string>();
  for (;;) {
    passTime(account, 60);
    const status = await readStatus(world);
    const key = intent + identify(world, status);
    if (proven.has(key)) break;
    assert.ok(!visited.has(key) && visited.size < 60, 'Following status makes no progress');
    visited.add(key);
    const id = status[intent] ?? status.next ?? status.rollback;
    if (isDeleted(world))
      assert.deepEqual([status.rollback, status.emergency], [null, null], 'App Runner is deleted');
    if (id === null && isDeleted(world) && !account.objects[ADDRESSES.service]) {
      await assertRestorable(world, status);
      break;
    }
    const isMigrated = isDeleted(world) ? id === null : isForward && id === 'retire-evidence';
    const isRolledBack =
      id === null || (intent === 'rollback' && id === 'prepare' && !status.rollback);
    if (isMigrated || isRolledBack) {
      if (await restoreHost(world, status.blockers.join())) continue;
      assert.deepEqual(status.blockers, []);
      assertComplete(world, isMigrated ? 'ecs' : 'appRunner');
      break;
    }
    log.push(`  ${intent}: ${id} [${status.blockers}]`);
    // In these states, status prints a step of the runbook with other actions.
    const isPrinted =
      isDeleted(world) || (id === status.next && status.blockers.includes('source_differs'));
    const outcome = await takeStep(world, id, 0, true, isPrinted);
    log.push(`${log.pop()} ${outcome}`);
    if (!id.includes('rollback') && isForward && removeDrift(world, outcome))
      log.push('  drift corrected');
    if (outcome !== 'passed' && (await restoreHost(world, outcome + status.blockers)))
      log.push('  host restored');
    if (await followHint(world, id, outcome)) log.push('  hint followed');
  }
  for (const key of visited) proven.add(key);
}
