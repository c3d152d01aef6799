import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { filterObjects } from '../../../../src/base/common/index.ts';
import { formatDocument, hashJson } from '../../../../src/features/migrate/commands/documents.ts';
import { runScope } from '../../../../src/features/migrate/commands/scope.ts';
import {
  checkPlan,
  formatDriftOverrides,
  parsePlan,
  scopeGate,
} from '../../../../src/features/migrate/index.ts';
import { createTempDir } from '../../../support/command.ts';
import { type Edit, findEntry, loadPhase, set, setAt } from '../../../support/recorded-plans.ts';

const SERVICE = 'aws_ecs_service.service';
const GROUP = 'aws_lb_target_group.service';
const ALARM = 'aws_cloudwatch_metric_alarm.app_runner_5xx';
const APP_RUNNER = loadPhase('worker-off').migration.appRunner.address;
const IMAGE = 'source_configuration.0.image_repository.0';

function load(id: string, ...edits: Edit[]) {
  const recorded = loadPhase(id, ...edits);
  const [plan, gate] = [parsePlan(JSON.stringify(recorded.plan), id), scopeGate(id, recorded.gate)];
  const keys = [...new Set(checkPlan(plan, gate).map(({ key }) => key))].sort();
  return { keys, ...formatDriftOverrides(plan, gate) };
}

const target =
  (...addresses: string[]): Edit =>
  (plan) => {
    const changes = filterObjects(plan['resource_changes']);
    plan['resource_changes'] = changes.filter(({ address }) => addresses.includes(`${address}`));
    plan['complete'] = false;
  };
const revertTag = (address: string) => [
  set(address, 'actions', ['update']),
  set(address, 'before.tags', { team: 'payments' }),
];
const vanish = (...addresses: string[]) =>
  setAt(
    'resource_drift',
    addresses.map((address) => ({ address, change: { actions: ['delete'] } })),
  );

test('only a rollback accepts a targeted plan', () => {
  assert.deepEqual(load('worker-on-rollback', target(SERVICE)).keys, []);
  assert.deepEqual(load('worker-on', target(SERVICE)).keys, ['incomplete_plan', 'missing_change']);
});

test('a targeted plan must have every resource that the phase changes', () => {
  assert.deepEqual(load('worker-on-rollback', target(GROUP)).keys, [
    'incomplete_plan',
    'missing_change',
  ]);
  assert.deepEqual(load('rollback-rebuild', target(SERVICE)).keys, ['incomplete_plan']);
});

test('scope records the deleted dependencies of the ECS service until they are restored', (t) => {
  const directory = createTempDir(t);
  const [manifest, file] = [join(directory, 'manifest.json'), join(directory, 'plan.json')];
  const record = (phase: string, ...edits: Edit[]) => {
    const { migration, staged, gates, plan } = loadPhase(`${phase}-rollback`, ...edits);
    const document = { migration, migrationHash: hashJson(migration), staged, gates, files: {} };
    writeFileSync(manifest, formatDocument({ kind: 'rebuild', ...document }));
    writeFileSync(file, JSON.stringify(plan));
    runScope({ manifest, file, phase, rollback: true, out: join(directory, 'scope') });
    return readFileSync(join(directory, 'work/deleted'), 'utf8');
  };
  const recreate = [set(GROUP, 'actions', ['create']), set(GROUP, 'before', null)];
  assert.equal(record('worker-on', ...recreate), GROUP);
  assert.equal(record('worker-off'), GROUP, 'a plan of the adopted root does not show them');
  assert.equal(record('worker-on'), '');
});

test('a deleted resource blocks a rollback only if the plan would create it again', () => {
  assert.deepEqual(load('worker-on-rollback', target(SERVICE), vanish(ALARM)).keys, []);
  const recreate = [set(GROUP, 'actions', ['create']), set(GROUP, 'before', null), vanish(GROUP)];
  assert.deepEqual(load('worker-on-rollback', ...recreate).keys, [
    'unexpected_change',
    'vanished_resource',
  ]);
});

test('the deletion passes if everything is already gone', () => {
  const empty = [target(), setAt('prior_state', {})];
  assert.deepEqual(load('rollback-rebuild', ...empty, vanish(SERVICE)).keys, []);
  assert.deepEqual(load('rollback-rebuild', ...empty).keys, ['empty_plan']);
});

test('a plan without drift needs no override', () => {
  for (const id of ['worker-on-rollback', 'worker-off-rollback', 'rollback-rebuild'])
    assert.equal(load(id).content, undefined);
});

test('a plan that reverts drift blocks, and its override keeps all but the gated value', () => {
  const {
    keys,
    addresses,
    content = '',
  } = load('worker-on-rollback', ...revertTag(GROUP), ...revertTag(SERVICE));
  assert.deepEqual(keys, ['unexpected_attribute', 'unexpected_change']);
  assert.deepEqual(addresses, [SERVICE, GROUP]);
  assert.match(content, /"aws_lb_target_group" "service" \{\s+lifecycle \{\s+ignore_changes = all/);
  assert.match(content, /\bdesired_count, .*\btags, /);
  assert.doesNotMatch(content, /task_definition/);
});

test('an override names the other variables of App Runner as literal text, without values', () => {
  const addVariable: Edit = (plan) => {
    const path = `change.before.${IMAGE}.image_configuration.0.runtime_environment_variables`;
    setAt(path, { RUN_JOBS: '0', [`a.b"\${c}`]: 'hunter2' })(findEntry(plan, APP_RUNNER));
  };
  const { content = '' } = load('worker-off-rollback', addVariable);
  assert.ok(
    content.includes(`.image_configuration[0].runtime_environment_variables["a.b\\"$\${c}"]`),
  );
  assert.ok(content.includes('source_configuration[0].image_repository[0].image_identifier'));
  assert.doesNotMatch(content, /RUN_JOBS|hunter2/);
});
