/** A side loses the host name or its certificate, and the operator restores it. */
import assert from 'node:assert/strict';
import { runStatus } from '../../../src/features/migrate/commands/status.ts';
import { ADDRESSES } from '../../../src/features/migrate/index.ts';
import { type Loss, listRecords, type Side, toRecordKey } from './account.ts';
import { runTrafficCommand } from './aws-cli.ts';
import { admitClients } from './clients.ts';
import type { Values } from './hcl.ts';
import type { World } from './world.ts';

export function removeFromSide({ account, migration }: World, side: Side, loss: Loss): void {
  const { objects } = account;
  const isPresent =
    side === 'ecs'
      ? objects[ADDRESSES.httpsListener]
      : migration.domain && objects[migration.appRunner.address];
  if (isPresent) account.lost[side] = loss;
}

/** Follows the hints of the blockers with these keys. Returns whether there was one. */
export async function restoreHost(world: World, keys: string): Promise<boolean> {
  const { account, migration, access, manifest } = world;
  if (account.lost.ecs && /host_not_forwarded|certificate_not_on_listener/.test(keys)) {
    delete account.lost.ecs;
    return true;
  }
  if (admitClients(world, keys)) return true;
  if (!keys.includes('domain_not_')) return false;
  const readCommand = async () =>
    (await runStatus({ ...access, manifest })).blockers[0]?.hint.split(/: (?=aws )/)[1] ?? '';
  if (account.lost.appRunner === 'domain')
    assert.match(await readCommand(), /^aws apprunner associate-custom-domain /);
  // A new certificate waits for its records.
  account.lost.appRunner = 'certificate';
  const list = () =>
    migration.domain?.validationRecords.flatMap(({ name }) => listRecords(account, name)) ?? [];
  const records = list();
  for (const record of records) delete account.objects[toRecordKey(record)];
  runTrafficCommand(world, await readCommand());
  const describe = ({ name, ttl, records: values }: Values) => [name, ttl, values];
  assert.deepEqual(list().map(describe), records.map(describe));
  delete account.lost.appRunner;
  return true;
}
