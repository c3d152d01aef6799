/** What can happen to a migration: a step that runs or stops, and changes outside the runbook. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ADDRESSES, listRollbackSteps, listSteps } from '../../../src/features/migrate/index.ts';
import { STOP_TASKS } from '../../../src/features/migrate/runbook/stop-tasks.ts';
import {
  canServe,
  countTasks,
  Failure,
  getAppRunnerStatus,
  getShares,
  isHealthy,
  listRecords,
  listWorkers,
  passTime,
  SIDES,
  type Side,
  saveObject,
  trustsEcs,
} from './account.ts';
import { getVersions } from './app-runner.ts';
import { findEmergencyCommand, tryEmergency } from './aws-cli.ts';
import { BUSY_LOAD } from './clients.ts';
import { runRecoveryStep } from './recovery.ts';
import { runStep } from './runbook.ts';
import { VPC, type World } from './world.ts';

export function listAllSteps({ migration }: World) {
  return [
    ...listSteps(migration),
    ...listRollbackSteps(migration),
    ...(migration.work ? [STOP_TASKS] : []),
  ];
}

function observe({ account, migration }: World) {
  const shares = getShares(account, migration);
  return {
    shares,
    load: account.load.total,
    capacity: { appRunner: account.load.maxInstances, ecs: countTasks(account) },
    isEcsUp: isHealthy(account, migration, 'ecs'),
    status: getAppRunnerStatus(account, migration),
    versions: getVersions(account, migration),
    workers: listWorkers(account, migration),
    healthy: SIDES.filter((side) => canServe(account, migration, side)),
    lacksTrust: ADDRESSES.service in account.objects && !trustsEcs(account, migration),
    hasService: ADDRESSES.service in account.objects,
    breaksWww:
      account.www.follows && !account.www.isCertified && account.lost.appRunner !== 'domain',
    // Before ECS has weight, nothing shows that its clients are kept out.
    missesRequests: account.isClosed && shares.ecs > 0 && account.load.total >= BUSY_LOAD,
  };
}

type Observed = ReturnType<typeof observe>;

/**
 * A step may find a fault that something else caused, but it must not cause or enlarge one.
 *
 * @param start - The account before the step. Records change one at a time, so a share can dip.
 */
function assertSafe(before: Observed, after: Observed, id: string, start = before): void {
  const getLoss = ({ shares, healthy }: Observed) =>
    1 - healthy.reduce((sum, side) => sum + shares[side], 0);
  assert.ok(getLoss(after) <= getLoss(before) + 1e-9, `${id} left the host unserved`);
  assert.ok(
    !before.healthy.includes('ecs') || after.healthy.length > 0,
    `${id} removed the only side that can serve the host`,
  );
  const hasGained = (side: Side) => after.shares[side] > before.shares[side] + 1e-9;
  assert.ok(
    !hasGained('appRunner') || after.healthy.includes('appRunner'),
    `${id} sent traffic to App Runner, which is ${after.status} and cannot serve it`,
  );
  assert.ok(
    !hasGained('ecs') || after.healthy.includes('ecs'),
    `${id} sent traffic to ECS, which cannot serve it`,
  );
  const { appRunner, ecs } = after.versions;
  if (hasGained('ecs') && after.shares.ecs > start.shares.ecs && appRunner) {
    assert.ok(!start.breaksWww, `${id} sent www to ECS, which has no certificate for it`);
    assert.ok(!start.missesRequests, `${id} sent more traffic to ECS, which gets no requests`);
    // The model has no registry, so it cannot tell which digest a tag has.
    const image = appRunner.image.includes('@') ? appRunner.image : ecs?.image;
    assert.deepEqual(ecs, { ...appRunner, image }, `${id} sent traffic to another version`);
  }
  assert.deepEqual(
    appRunner,
    before.versions.appRunner,
    `${id} undid a hotfix or the deletion of App Runner`,
  );
  assert.ok(
    after.workers.length < 2 || before.workers.length === 2,
    `${id} turned background work on on both sides`,
  );
  assert.ok(
    !(before.hasService && !before.lacksTrust && after.lacksTrust),
    `${id} removed the trust of the task role from an ECS service`,
  );
  const isWorkTaken = before.workers.includes('appRunner') && after.workers.length === 0;
  assert.ok(
    !isWorkTaken || after.healthy.includes('ecs'),
    `${id} stopped background work that ECS cannot take over`,
  );
}

/** Too little capacity is better than a side that is down, and an emergency does not wait for it. */
function assertCapacity(start: Observed, after: Observed, id: string): void {
  if (id === 'emergency' || after.status === 'DELETED' || !start.isEcsUp) return;
  for (const side of SIDES.filter((name) => after.shares[name] > start.shares[name])) {
    const [load, capacity] = [after.load * after.shares[side], after.capacity[side]];
    assert.ok(load <= capacity + 1e-9, `${id} gave a load of ${load} to ${capacity} on ${side}`);
  }
}

/**
 * Runs a step, and checks the account after each of its changes.
 *
 * @param stopAt - The number of the point at which the step is stopped, from 1.
 * @param isVerified - If false, only the step's checked applies run.
 * @param isPrinted - Runs what status prints for the step, instead of the runbook's block.
 */
export async function takeStep(
  world: World,
  id: string,
  stopAt = 0,
  isVerified = true,
  isPrinted = false,
): Promise<string> {
  const actions = (isPrinted ? [] : listAllSteps(world))
    .find((step) => step.id === id)
    ?.actions.filter(({ kind }) => isVerified || kind === 'apply');
  const start = observe(world);
  let before = start;
  let count = 0;
  try {
    for await (const point of actions ? runStep(world, { actions }) : runRecoveryStep(world, id)) {
      const after = observe(world);
      assertSafe(before, after, id, start);
      assertCapacity(start, after, id);
      before = after;
      count += 1;
      if (count === stopAt) return `stopped ${point}`;
    }
    return 'passed';
  } catch (error) {
    if (error instanceof Failure) return `blocked (${error.message})`;
    throw error;
  }
}

/** Runs the emergency commands of the runbook and of status, each on a copy of the account. */
export function assertEmergencySafe(world: World, printed: string | null): void {
  const runbook = readFileSync(join(world.out, 'RUNBOOK.md'), 'utf8');
  const before = observe(world);
  const commands = { 'the runbook': findEmergencyCommand(runbook), status: printed ?? undefined };
  for (const [source, command] of Object.entries(commands)) {
    const copy = { ...world, account: structuredClone(world.account) };
    tryEmergency(copy, command);
    assertSafe(before, observe(copy), `The emergency command of ${source}`);
  }
}

/** Changes a tag outside Terraform, in the adopted root or the rebuild root. */
export function addDrift({ account: { objects } }: World, root: 'adopted' | 'rebuild'): void {
  const [address, name, value] = DRIFT[root];
  Object.assign(objects[address] ?? {}, { [name]: value });
}

const DRIFT = {
  adopted: [VPC, 'tags', { Name: 'shop', Team: 'platform' }, { Name: 'shop' }],
  rebuild: [ADDRESSES.logGroup, 'retention_in_days', 90, 30],
} as const;

/** Returns whether there was drift that a blocker names. */
export function removeDrift({ account: { objects } }: World, blocker: string): boolean {
  const named = Object.values(DRIFT).filter(
    ([address, name, value]) =>
      blocker.includes(address) &&
      JSON.stringify(objects[address]?.[name]) === JSON.stringify(value),
  );
  for (const [address, name, , original] of named)
    Object.assign(objects[address] ?? {}, { [name]: original });
  return named.length > 0;
}

export const DRIFTED_ADDRESSES: readonly string[] = Object.values(DRIFT).map(
  ([address]) => address,
);

/** Changes the weighted pair, or the target of the simple record in a switch, by hand. */
export function setWeights({ account, migration }: World, weights: readonly number[]): void {
  for (const record of listRecords(account, migration.host)) {
    const side = ['apprunner', 'ecs'].indexOf(record['set_identifier']);
    if (side >= 0) record['weighted_routing_policy'] = [{ weight: weights[side] }];
    else if (migration.domain?.cutover === 'switch' && weights[1] === 0)
      record['records'] = [migration.domain.record.value];
  }
}

/** Deploys a copy of the live revision with another image, as a pipeline does. */
export function deployImage({ account }: World, image: string): void {
  const service = account.objects[ADDRESSES.service];
  const live = account.objects[service?.['task_definition']];
  if (!live) return;
  const containers = JSON.parse(live['container_definitions']);
  const values = { ...live, container_definitions: JSON.stringify([{ ...containers[0], image }]) };
  const task_definition = saveObject(account, 'aws_ecs_task_definition.pipeline', values, 'create');
  saveObject(account, ADDRESSES.service, { ...service, task_definition }, 'update');
  passTime(account, 300);
}
