import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MINUTE_MS } from '../../src/base/common/index.ts';
import type { FindingResult } from '../../src/output/result/index.ts';
import {
  addCapacity,
  drawIncident,
  type Incident,
  listHealthyTasks,
  startIncident,
} from '../support/recovery-incidents.ts';
import {
  type Account,
  explainAccount,
  getRoot,
  listCommands,
  runCommand,
} from '../support/recovery-timeline.ts';
import { listSeeds, SEEDS } from '../support/seeds.ts';

const FREE = /^(CREATE|UPDATE|UPDATE_ROLLBACK|DELETE)_COMPLETE$/;
/** Well before CloudFormation's timeout of three hours, which would also end a wait. */
const MAX_WAIT_MS = 75 * MINUTE_MS;
/** Incidents that few seeds produce, such as a rollback that keeps some tasks or cannot place any. */
const RARE_SEEDS = [14, 18, 27, 28, 33, 43, 83];
const MAX_COMMANDS = 9;
const HORIZON_MS = 12 * MINUTE_MS;

/**
 * Runs the command in one copy, waits in another, and compares the healthy tasks of each service.
 * A rollback may return a service to its previous size.
 */
async function checkCommand(account: Account, incident: Incident, command: string): Promise<void> {
  const [acted, waited] = [account.copy(), account.copy()];
  const before = await listHealthyTasks(account);
  await runCommand(acted, command);
  await acted.advance(HORIZON_MS);
  await waited.advance(HORIZON_MS);
  const [after, otherwise] = [await listHealthyTasks(acted), await listHealthyTasks(waited)];
  const isResized = /cancel-update|continue-update/.test(command) && incident.kind !== 'daemon';
  const size = isResized ? incident.previousCount : Number.POSITIVE_INFINITY;
  for (const group of new Set(before.map((task) => task.group))) {
    const [had, has, would] = [before, after, otherwise].map(
      (tasks) => tasks.filter((task) => task.group === group).length,
    ) as [number, number, number];
    assert(
      has >= Math.min(had, would, size),
      `${group} has ${has} healthy tasks instead of ${would}`,
    );
  }
}

/** Nobody is told to wait for a service whose deployment has failed, or has been rolled back. */
async function checkWaiting({ call }: Account, advice: readonly FindingResult[]): Promise<boolean> {
  let hasFailure = false;
  for (const { code, logicalId, hint } of advice) {
    if (code !== 'STACK-WAITS') continue;
    const request = { cluster: 'shop', services: [logicalId] };
    const [service] = (await call('ecs', 'DescribeServices', request)).services;
    if (service?.status !== 'ACTIVE' || service.deployments[0].rolloutState !== 'FAILED') continue;
    assert.doesNotMatch(hint ?? '', /\bWait\b/);
    hasFailure = true;
  }
  return hasFailure;
}

/** Runs the steps that follow the first one, in a copy whose stack is free. */
async function checkLaterSteps(account: Account, hint: string, seen: Set<string>): Promise<void> {
  const [first = '', ...later] = listCommands(hint);
  if (later.length === 0) return;
  const acted = account.copy();
  await runCommand(acted, first);
  await acted.advance(HORIZON_MS);
  await addCapacity(acted);
  for (const command of later) await runCommand(acted, command);
  await acted.advance(HORIZON_MS);
  for (const command of later) {
    const [, name = ''] = /(?:--service |service\/shop\/)(\w+)/.exec(command) ?? [];
    const request = { cluster: 'shop', services: [name] };
    const [service] = (await acted.call('ecs', 'DescribeServices', request)).services;
    const count = /--desired-count (\d+)/.exec(command)?.[1];
    seen.add(count ? 'restore the count' : 'repair a skipped service');
    if (count) assert(service.desiredCount === Number(count) && service.desiredCount > 0);
    else assert.equal(service.deployments[0].rolloutState, 'COMPLETED');
  }
}

async function runIncident(seed: number, seen: Set<string>): Promise<void> {
  const { incident, pick } = drawIncident(seed);
  const log = [JSON.stringify(incident)];
  try {
    const account = await startIncident(incident);
    const isFree = () => FREE.test(getRoot(account).status);
    const commands: string[] = [];
    let sinceMs = account.world.nowMs;
    let previous = '';
    for (;;) {
      const minutes = pick(6, 12, 25);
      await account.advance(minutes * MINUTE_MS, isFree);
      if (isFree()) return;
      const { status } = getRoot(account);
      if (status !== previous) [previous, sinceMs] = [status, account.world.nowMs];
      const { diagnosis } = await explainAccount(account);
      const advice = diagnosis.filter(({ code }) => /^STACK-(WAITS|BLOCKED)$/.test(code));
      log.push(`+${minutes}m ${status}`, ...advice.map((item) => `  ${item.title}: ${item.hint}`));
      await checkWaiting(account, advice);
      const { command, hint } = advice.find((item) => item.command) ?? {};
      if (command === undefined) {
        if (advice.some(({ hint }) => hint?.includes('Add capacity'))) {
          seen.add(`${incident.kind} ${status} add capacity`);
          await addCapacity(account);
        }
        assert(account.world.nowMs - sinceMs < MAX_WAIT_MS, 'no command ends the wait');
        continue;
      }
      const action = /--(?!cluster|service|stack-name|region)\S+/;
      seen.add(`${incident.kind} ${status} ${action.exec(command)?.[0] ?? command.split(' ')[2]}`);
      // ECS sets the desired count of a daemon service, and Express Mode that of its service.
      if (incident.kind === 'daemon') assert.doesNotMatch(command, /--desired-count/);
      if (incident.kind === 'express') assert.doesNotMatch(command, /update-service/);
      assert.notEqual(command, commands.at(-1), 'the command had no effect');
      assert(commands.push(command) <= MAX_COMMANDS, 'the commands do not free the stack');
      await checkCommand(account, incident, command);
      await checkLaterSteps(account, hint ?? '', seen);
      await runCommand(account, command);
      sinceMs = account.world.nowMs;
    }
  } catch (error) {
    throw new Error(`SEED=${seed}: ${String(error)}\n${log.join('\n')}`, { cause: error });
  }
}

test('the printed commands free a stack of daemon, Express or EC2 services and stop no healthy task', async () => {
  const seen = new Set<string>();
  const isRepeat = process.env['SEED'] !== undefined;
  const seeds = new Set([...listSeeds(Math.ceil(SEEDS / 50)), ...(isRepeat ? [] : RARE_SEEDS)]);
  for (const seed of seeds) await runIncident(seed, seen);
  if (isRepeat) return;
  // Checks that the seeds cover each kind of advice.
  const missing = [
    'daemon CREATE_IN_PROGRESS --placement-constraints',
    'express UPDATE_ROLLBACK_IN_PROGRESS --scaling-target',
    'express UPDATE_ROLLBACK_IN_PROGRESS --primary-container',
    'express UPDATE_ROLLBACK_FAILED --resources-to-skip',
    'replica UPDATE_ROLLBACK_IN_PROGRESS --task-definition',
    'shortage UPDATE_IN_PROGRESS --desired-count',
    'shortage UPDATE_ROLLBACK_IN_PROGRESS --desired-count',
    'shortage UPDATE_ROLLBACK_IN_PROGRESS add capacity',
    'restore the count',
  ].filter((advice) => !seen.has(advice));
  assert.deepEqual(missing, []);
});

test('from the moment that a deployment has failed, no advice is to wait for it', async () => {
  let checked = 0;
  for (const seed of listSeeds(Math.ceil(SEEDS / 50))) {
    const { incident } = drawIncident(seed);
    const account = await startIncident({ ...incident, breaker: 'fail', image: 'missing' });
    const hasFailed = () =>
      Object.values(account.world.accounts)
        .flatMap(({ ecs }) => Object.values(ecs.services))
        .some(({ deployments }) => deployments[0]?.rolloutState === 'FAILED');
    await account.advance(MAX_WAIT_MS, hasFailed);
    const { diagnosis } = await explainAccount(account);
    const hasFailure = await checkWaiting(account, diagnosis).catch((cause) => {
      throw new Error(`SEED=${seed}: ${String(cause)}`, { cause });
    });
    checked += Number(hasFailure);
  }
  assert(checked > 0 || process.env['SEED'] !== undefined);
});

test('after a failed rollback, the steps free the stack and then repair the service', async () => {
  const account = await startIncident({
    ...drawIncident(4).incident,
    ...({ breaker: 'fail', image: 'missing', previous: 'missing', stoppedTasks: 9 } as const),
  });
  await account.advance(
    2 * MAX_WAIT_MS,
    () => getRoot(account).status === 'UPDATE_ROLLBACK_FAILED',
  );
  const { diagnosis } = await explainAccount(account);
  const { hint } = diagnosis.find(({ code }) => code === 'STACK-BLOCKED') ?? assert.fail();
  const seen = new Set<string>();
  await checkLaterSteps(account, hint ?? '', seen);
  assert.deepEqual([...seen], ['repair a skipped service']);
});
