/** The emergency procedure after the hand-over, and the steps that `status` then names. */
import assert from 'node:assert/strict';
import { listHostRecords, takeDnsBatches } from './runbooks.ts';
import type { Session } from './workstation.ts';

export async function readStatus({ attempt }: Session) {
  const { stdout } = await attempt(
    'overcast-cfn migrate status --manifest rebuild/manifest.json --output json',
  );
  const status = JSON.parse(stdout);
  return { ...status, keys: status.blockers.map(({ key }: { key: string }) => key) };
}

/**
 * Ends with all traffic on ECS again, so that the caller can also roll it back with Terraform.
 *
 * @param returnWork - Runs the runbook from hand-over-rollback through worker-off-rollback.
 */
export async function returnInEmergency(session: Session, returnWork: () => Promise<void>) {
  const [, command = ''] = /```sh\n(.*)\n/.exec(session.read('rebuild/RUNBOOK.md')) ?? [];
  await session.run(`cd /\n${command}`);
  const returned = ['CNAME 0 elb', 'CNAME 100 awsapprunner'];
  assert.deepEqual(await listHostRecords(session), returned);
  takeDnsBatches(session);

  await session.run('rm -r rebuild/work/applied');
  const status = await readStatus(session);
  assert.deepEqual([status.next, status.keys], ['cutover-2-rollback', ['manual_change']]);
  await session.run(status.nextCommand);
  assert.equal((await readStatus(session)).next, 'hand-over-rollback');
  await returnWork();
  assert.deepEqual(takeDnsBatches(session), [], 'no step moved traffic');
  assert.deepEqual(await listHostRecords(session), returned);

  await session.run(
    command.replace(/"Weight":(\d+)/g, (_, weight) => `"Weight":${100 - Number(weight)}`),
  );
  const { next, emergencyCommand } = await readStatus(session);
  assert.deepEqual([next, emergencyCommand], ['cutover-1-rollback', command]);
}
