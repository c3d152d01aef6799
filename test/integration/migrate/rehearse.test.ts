import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { Traffic } from '../../../src/features/migrate/commands/rehearsal/traffic.ts';
import { rehearse } from '../../../src/features/migrate/commands/rehearse.ts';
import {
  listRollbackSteps,
  listSteps,
  type Migration,
  type MigrationReport,
  type Step,
} from '../../../src/features/migrate/index.ts';
import { createTempDir } from '../../support/command.ts';
import { createMigration, IMAGE } from '../../support/migration.ts';

const migration = createMigration();
const { domain, work: _, ...rest } = migration;
const plain = {
  ...rest,
  service: { ...rest.service, container: { ...rest.service.container, workSwitch: undefined } },
};
const steps = listSteps(migration);
const rollback = listRollbackSteps(migration);

const listKeys = ({ blockers }: MigrationReport) => blockers.map(({ key }) => key);
const listIds = (list: unknown) => (list as readonly Step[]).map(({ id }) => id);

function describeImage(t: TestContext, behavior: object, image = IMAGE) {
  const scenario = join(createTempDir(t), 'scenario.yml');
  writeFileSync(scenario, JSON.stringify({ images: { [image]: behavior } }));
  return { scenario };
}

const onEcs = (behavior: object) => ({ containers: { 'Service/app': behavior } });

/** Keeps only the changes of the named steps, as an operator who skips the gates would. */
function skipGates<T extends Step>(all: readonly T[], ...ids: string[]): T[] {
  return ids.flatMap((id) =>
    all
      .filter((step) => step.id === id)
      .map((step) => ({ ...step, actions: step.actions.filter(({ kind }) => kind === 'apply') })),
  );
}

const upTo = (id: string) => steps.slice(0, listIds(steps).indexOf(id) + 1);

assert.ok(domain);
const VARIANTS: { readonly [name: string]: Migration } = {
  'weighted records and work': migration,
  'a switch and a long TTL': {
    ...migration,
    domain: { ...domain, cutover: 'switch', record: { ...domain.record, ttl: 3600 } },
  },
  'a new host and no work': plain,
};

for (const [name, variant] of Object.entries(VARIANTS)) {
  test(`plays every step and the rollback with ${name}`, async () => {
    const report = await rehearse(variant, {});
    assert.deepEqual(report.blockers, []);
    const expected = [...listSteps(variant), ...listRollbackSteps(variant)];
    assert.deepEqual(listIds(report.details['steps']), listIds(expected));
    assert.equal(/No background work runs for/.test(report.summary.join()), variant !== plain);
  });
}

test('stops at the gate and rolls back if the image fails only on ECS', async (t) => {
  const report = await rehearse(migration, describeImage(t, onEcs({ exits: { code: 1 } })));
  assert.deepEqual(listKeys(report), ['step_blocked']);
  assert.match(report.blockers[0]?.message ?? '', /step ready .*Essential container/);
  assert.deepEqual(listIds(report.details['steps']).slice(-3), [
    'ready',
    'rollback-rebuild',
    'prepare-rollback',
  ]);
});

test('reports traffic without a target if the image fails after the gates', async (t) => {
  const image = onEcs({ exits: { after: '4m', code: 1 } });
  const report = await rehearse(migration, describeImage(t, image));
  assert.ok(listKeys(report).includes('no_healthy_target'), listKeys(report).join());
  assert.match(JSON.stringify(report.blockers), /Requests reach ECS without a healthy target/);
});

test('refuses an image that does not run on App Runner', async (t) => {
  const report = await rehearse(migration, describeImage(t, { exits: { code: 1 } }));
  assert.deepEqual(listKeys(report), ['app_runner_failed']);
});

test('refuses a scenario that describes only another image', async (t) => {
  const report = await rehearse(migration, describeImage(t, { exits: { code: 1 } }, 'other:1'));
  assert.deepEqual(listKeys(report), ['image_not_described']);
});

test('reports traffic that moves before the tasks start', async () => {
  const wrong = [...upTo('created'), ...skipGates(steps, 'cutover-1', 'start')];
  const report = await rehearse(migration, {}, { steps: wrong, rollback });
  assert.deepEqual(listKeys(report), ['no_healthy_target']);
  assert.match(report.blockers[0]?.message ?? '', /\(cutover-1\)/);
});

test('reports cached answers that outlive the ECS service', async () => {
  const hasty = skipGates(rollback, 'cutover-2-rollback', 'rollback-rebuild');
  const report = await rehearse(migration, {}, { steps: upTo('cutover-2'), rollback: hasty });
  assert.deepEqual(listKeys(report), ['no_healthy_target']);
  assert.match(report.blockers[0]?.message ?? '', /for 5\d(\.\d)? s .*\(rollback-rebuild\)/);
});

test('reports work that starts on ECS before it stops on App Runner', async () => {
  const wrong = [...upTo('taskdef-on'), ...skipGates(steps, 'worker-on', 'worker-off')];
  const report = await rehearse(migration, {}, { steps: wrong, rollback });
  assert.deepEqual(listKeys(report), ['work_on_both_sides']);
});

test('counts the work of draining tasks in a rollback that does not wait', async () => {
  const hasty = skipGates(rollback, 'worker-on-rollback', 'worker-off-rollback');
  const report = await rehearse(migration, {}, { steps, rollback: hasty });
  assert.deepEqual(listKeys(report), ['work_on_both_sides']);
  assert.match(report.blockers[0]?.message ?? '', /\(worker-off-rollback\)/);
});

test('a target receives traffic for one TTL after DNS returns it, in either order of an update', () => {
  const traffic = new Traffic(60);
  assert.equal(traffic.reaches(1, 0), false);
  traffic.setWeights([50, 0], 0); // Passes through no pair that answers with ECS.
  assert.equal(traffic.reaches(1, 0), false);
  traffic.setWeights([0, 100], 1000);
  assert.deepEqual([traffic.reaches(0, 60_999), traffic.reaches(0, 61_000)], [true, false]);
});
