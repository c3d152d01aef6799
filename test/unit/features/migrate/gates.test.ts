// @slow
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import {
  filterObjects,
  getAtPath,
  type JsonObject,
  UserError,
} from '../../../../src/base/common/index.ts';
import { flatten } from '../../../../src/features/migrate/gates/values.ts';
import {
  ADDRESSES as A,
  checkPlan,
  checkSteady,
  checkWeightPlan,
  listGates,
  parsePlan,
  parseState,
  type WeightPair,
} from '../../../../src/features/migrate/index.ts';
import { createMigration, STAGED } from '../../../support/migration.ts';
import {
  type Edit,
  findEntry,
  loadPhase,
  RECORDED_PHASES,
  set,
  setAt,
} from '../../../support/recorded-plans.ts';

const ROLE = 'aws_iam_role.api_instance_role';
const CNAME = 'aws_route53_record.api_example_com';
const RUNNER = 'aws_apprunner_service.api';
const IMAGE = 'source_configuration.0.image_repository.0';
const VARIABLES = `${IMAGE}.image_configuration.0.runtime_environment_variables`;
const WEIGHT = 'weighted_routing_policy.0.weight';
const CONFIGURED = 'configuration.root_module.resources.0';
const SECRET = 'value-that-stays-private';

const parse = (plan: JsonObject) => parsePlan(JSON.stringify(plan), 'plan.json');

function check(id: string, ...edits: Edit[]) {
  const { plan, gate } = loadPhase(id, ...edits);
  if (!gate.weights) return checkPlan(parse(plan), gate);
  return checkWeightPlan(parse(plan), gate, gate.weights, id === 'cutover-1' ? [100, 0] : [90, 10]);
}

const act = (address: string, ...actions: string[]) => set(address, 'actions', actions);
const after = (address: string, path: string, value: JsonObject[string]) =>
  set(address, `after.${path}`, value);
const entry =
  (address: string, name: string, value: string): Edit =>
  (plan) =>
    setAt(name, value)(findEntry(plan, address));
const omit =
  (address: string): Edit =>
  (plan) => {
    const changes = filterObjects(plan['resource_changes']);
    plan['resource_changes'] = changes.filter((change) => change['address'] !== address);
  };
const copy =
  (from: string, address: string): Edit =>
  (plan) => {
    const added = { ...findEntry(plan, from), address };
    plan['resource_changes'] = [...filterObjects(plan['resource_changes']), added];
  };
const drift = (address: string) =>
  setAt('resource_drift', [{ address, change: { actions: ['delete'] } }]);
const empty = (address: string): Edit[] => [act(address, 'no-op'), set(address, 'before', null)];
const rewrite =
  (address: string, from: string, to: string): Edit =>
  (plan) => {
    const path = ['change', 'after', 'container_definitions'];
    const text = String(getAtPath(findEntry(plan, address), path));
    after(address, 'container_definitions', text.replace(from, to))(plan);
  };

for (const id of RECORDED_PHASES) {
  test(`the recorded plan of ${id} passes its gate and no other`, () => {
    assert.deepEqual(check(id), []);
    const { plan, gates } = loadPhase(id);
    const parsed = parse(plan);
    const others = Object.entries(gates).filter(
      ([other, gate]) => other !== id && checkPlan(parsed, gate).length === 0,
    );
    // Both directions of the hand-over change nothing.
    assert.deepEqual(
      others.map(([other]) => other),
      id === 'hand-over-rollback' ? ['hand-over'] : [],
    );
  });
}

// biome-ignore format: one case per line
const REJECTED: readonly (readonly [phase: string, key: string, title: string, ...Edit[]])[] = [
  ['start', 'errored_plan', 'an error', setAt('errored', true)],
  ['start', 'incomplete_plan', "Terraform's mark of a target", setAt('complete', false)],
  ['prepare', 'incomplete_plan', 'an unmarked target', omit(RUNNER)],
  ['start', 'incomplete_plan', 'deferred changes', setAt('deferred_changes', [{}])],
  ['start', 'side_effect', 'an action', setAt('action_invocations', [{}])],
  ['start', 'side_effect', 'a provisioner', setAt(`${CONFIGURED}.provisioners`, [{ type: 'local-exec' }])],
  ['start', 'side_effect', 'a provisioner in a module', setAt('configuration.root_module.module_calls', { m: { module: { resources: [{ address: 'a.b', mode: 'managed', provisioners: [{}] }] } } })],
  ['start', 'data_source', 'a data source', setAt(`${CONFIGURED}.mode`, 'data')],
  ['start', 'other_provider', 'a fork of the provider', entry(A.service, 'provider_name', 'registry.terraform.io/other/aws')],
  ['start', 'deposed_object', 'a deposed object', entry(A.service, 'deposed', '00000001')],
  ['start', 'moved_address', 'a move', entry(A.service, 'previous_address', 'aws_ecs_service.old')],
  ['start', 'unexpected_change', 'a change in a module', copy(A.scalableTarget, `module.m.${A.scalableTarget}`)],
  ['start', 'wrong_value', 'another capacity', after(A.scalableTarget, 'max_capacity', 99)],
  ['start', 'unexpected_attribute', 'another attribute', after(A.scalableTarget, 'role_arn', 'x')],
  ['prepare', 'wrong_value', 'another trust policy', after(ROLE, 'assume_role_policy', '{"Statement":[]}')],
  ['prepare', 'wrong_value', 'another TTL', after(CNAME, 'ttl', 120)],
  ['prepare', 'unexpected_attribute', 'another attribute', after(ROLE, 'max_session_duration', 7200)],
  ['prepare', 'unexpected_change', 'another resource', act(RUNNER, 'update')],
  ['prepare', 'replacement', 'a new App Runner service', act(RUNNER, 'delete', 'create')],
  ['cert-request', 'wrong_value', 'another name', after(A.certificate, 'subject_alternative_names', ['api.example.com', 'www.example.com'])],
  ['cert-request', 'wrong_value', 'no names', after(A.certificate, 'subject_alternative_names', [])],
  ['cert-request', 'wrong_value', 'validation by email', after(A.certificate, 'validation_method', 'EMAIL')],
  ['cert-request', 'unexpected_change', 'a second resource', copy(A.certificate, 'aws_acm_certificate.b')],
  ['rebuild', 'unexpected_change', 'an update', act(A.certificate, 'update')],
  ['rebuild', 'unexpected_change', 'a deletion', act(A.certificate, 'delete')],
  ['rebuild', 'replacement', 'a replacement', act(A.certificate, 'create', 'delete')],
  ['rebuild', 'unexpected_change', 'an import', set(A.certificate, 'importing', { id: 'x' })],
  ['rebuild', 'unexpected_resource', 'another no-op', copy(A.certificate, 'aws_acm_certificate.b')],
  ['rebuild', 'unexpected_change', 'the on revision', copy(A.offRevision, A.onRevision)],
  ['rebuild', 'unexpected_change', 'the new host record', copy(A.validationRecord, A.newHostRecord)],
  ['rebuild', 'missing_change', 'a missing resource', omit(A.taskIngress)],
  ['rebuild', 'wrong_value', 'tasks', after(A.service, 'desired_count', 1)],
  ['rebuild', 'wrong_value', 'capacity', after(A.scalableTarget, 'max_capacity', 1)],
  ['rebuild', 'wrong_value', 'an overwrite', after(A.validationRecord, 'allow_overwrite', true)],
  ['rebuild', 'wrong_value', 'another validation value', after(A.validationRecord, 'records', ['x'])],
  ['rebuild', 'wrong_value', 'background work', rewrite(A.offRevision, '"value":"0"', '"value":"1"')],
  ['rebuild', 'wrong_value', 'deregistration', after(A.offRevision, 'skip_destroy', false)],
  ['rebuild', 'unknown_value', 'unknown containers', set(A.offRevision, 'after_unknown.container_definitions', true)],
  ['new-host', 'unknown_value', 'an unknown target', set(A.newHostRecord, 'after_unknown.alias', [{ name: true }])],
  ...['name', 'type', 'zone_id', 'alias.0.name', 'alias.0.zone_id', 'ttl', 'records', 'set_identifier'].map(
    (path) => ['new-host', 'wrong_value', `another ${path}`, after(A.newHostRecord, path, 'x')] as const,
  ),
  ['new-host', 'wrong_value', 'an overwrite', after(A.newHostRecord, 'allow_overwrite', true)],
  ['new-host', 'wrong_value', 'no allow_overwrite', after(A.newHostRecord, 'allow_overwrite', null)],
  ['new-host', 'unexpected_change', 'another change', act(A.loadBalancer, 'update')],
  ['new-host', 'unexpected_resource', 'a foreign no-op', copy(A.loadBalancer, 'aws_lb.other')],
  ['convert', 'unexpected_change', 'an import with an update', act(A.ecsRecord, 'update')],
  ['convert', 'import_id', 'another import ID', set(A.ecsRecord, 'importing', { id: 'x' })],
  ['convert', 'unexpected_change', 'a deletion of the simple record', act(CNAME, 'delete')],
  ['convert', 'missing_change', 'an empty no-op without drift', ...empty(CNAME)],
  ['convert', 'unexpected_change', 'another forgotten address', act(ROLE, 'forget')],
  ['convert', 'unexpected_change', 'another empty no-op', ...empty(ROLE), set(ROLE, 'after', null)],
  ['convert', 'vanished_resource', 'drift of another address', drift(ROLE)],
  ['cutover-1', 'missing_change', 'one record only', omit(A.ecsRecord)],
  ['cutover-1', 'missing_change', 'a no-op of a changed weight', act(A.ecsRecord, 'no-op')],
  ['cutover-1', 'wrong_start', 'a stale weight', set(A.ecsRecord, `before.${WEIGHT}`, 5)],
  ...[WEIGHT, 'name', 'type', 'set_identifier', 'records', 'ttl'].map(
    (path) => ['cutover-1', 'wrong_value', `another ${path}`, after(A.ecsRecord, path, 'x')] as const,
  ),
  ['switch', 'replacement', 'a replacement', act(CNAME, 'delete', 'create')],
  ['switch', 'wrong_value', 'another target', after(CNAME, 'records', ['x'])],
  ...['ttl', 'name', 'type'].map(
    (path) => ['switch', 'unexpected_attribute', `another ${path}`, after(CNAME, path, 'x')] as const,
  ),
  ['taskdef-on', 'unexpected_change', 'a change of the service', act(A.service, 'update')],
  ['taskdef-on', 'wrong_value', 'another variable', rewrite(A.onRevision, 'hello', SECRET)],
  ['worker-off', 'unexpected_attribute', 'another variable', after(RUNNER, `${VARIABLES}.GREETING`, SECRET)],
  ['worker-off', 'wrong_value', 'another switch value', after(RUNNER, `${VARIABLES}.RUN_JOBS`, SECRET)],
  ['worker-off', 'wrong_value', 'another image', after(RUNNER, `${IMAGE}.image_identifier`, 'x')],
  ['worker-on', 'unknown_value', 'an unknown revision', set(A.service, 'after_unknown.task_definition', true)],
  ['worker-on', 'wrong_start', 'another old revision', set(A.service, 'before.task_definition', 'x')],
  ['worker-on', 'unexpected_attribute', 'another attribute', after(A.service, 'desired_count', 5)],
  ['worker-on', 'wrong_value', 'a sensitive value', after(A.service, 'task_definition', SECRET), set(A.service, 'after_sensitive.task_definition', true)],
  ['taskdef-off', 'wrong_value', 'another live revision', after(A.service, 'task_definition', 'x')],
  ['taskdef-off', 'wrong_value', 'another image', rewrite(A.offTwin, 'sha256:a', 'sha256:b')],
  ['hand-over', 'unexpected_change', 'a change', act(A.service, 'update')],
  ['rollback-rebuild', 'validation_record_delete', 'a deleted validation record', act(A.validationRecord, 'delete')],
  ['rollback-rebuild', 'unexpected_change', 'deleted logs', act(A.logGroup, 'delete')],
  ['rollback-rebuild', 'unexpected_change', 'a foreign deletion', copy(A.service, 'aws_ecs_service.b')],
  ['rollback-rebuild', 'wrong_start', 'the state of another migration', set(A.service, 'before.name', 'b')],
  ['rollback-rebuild', 'empty_plan', 'an empty state', setAt('resource_changes', []), setAt('prior_state', null)],
];

for (const [id, key, title, ...edits] of REJECTED) {
  test(`${id} rejects ${title} as ${key}`, () => {
    const blockers = check(id, ...edits);
    const text = JSON.stringify(blockers);
    assert.ok(
      blockers.some((blocker) => blocker.key === key),
      text,
    );
    assert.doesNotMatch(text, new RegExp(`${SECRET}|hello`));
  });
}

test('a forgotten record can be an empty no-op with drift', () => {
  assert.deepEqual(check('convert', ...empty(CNAME), drift(CNAME)), []);
});

test('both registries name the AWS provider', () => {
  for (const host of ['registry.terraform.io', 'registry.opentofu.org'])
    assert.deepEqual(check('switch', entry(CNAME, 'provider_name', `${host}/hashicorp/aws`)), []);
});

test('steady accepts only a plan without changes that has the required addresses', () => {
  const listKeys = (id: string, address: string) =>
    checkSteady(parse(loadPhase(id).plan), [address]).map(({ key }) => key);
  assert.deepEqual(listKeys('hand-over', A.service), []);
  assert.deepEqual(listKeys('hand-over', RUNNER), ['missing_change']);
  assert.deepEqual(listKeys('start', A.service), ['unexpected_change']);
});

test('only an unowned validation record that the user adopts has an import gate', () => {
  const staged = { 'cert-requested': { ...STAGED['cert-requested'], outcome: 'unowned' as const } };
  const getImport = (unownedValidationRecord: 'import' | 'reference') =>
    listGates(createMigration({ unownedValidationRecord }), staged)['adopt-validation']?.changes[0];
  assert.equal(getImport('import')?.importId, 'Z0123456789__3.api.example.com_CNAME');
  assert.equal(getImport('reference'), undefined);
});

test('sets and policies are equal in any order, but a command is not', () => {
  const toLeaves = (items: string[]) =>
    flatten('aws_route53_record', {
      records: items,
      assume_role_policy: JSON.stringify({ Statement: [{ Action: items }] }),
      container_definitions: JSON.stringify([{ command: items }]),
    });
  const [a, b] = [toLeaves(['a', 'b']), toLeaves(['b', 'a'])];
  assert.deepEqual(
    [...a.keys()].filter((path) => a.get(path) !== b.get(path)),
    ['container_definitions'],
  );
});

test('no accepted change of weights passes through (0, 0), and each can be rolled back', async () => {
  const { plan, gates } = loadPhase('cutover-1');
  const steps = Object.entries(gates).filter(([, { weights }]) => weights);
  const listAccepting = (from: WeightPair, to: WeightPair) => {
    for (const [side, address] of [A.appRunnerRecord, A.ecsRecord].entries()) {
      set(address, `before.${WEIGHT}`, Number(from[side]))(plan);
      after(address, WEIGHT, Number(to[side]))(plan);
      act(address, from[side] === to[side] ? 'no-op' : 'update')(plan);
    }
    const parsed = parse(plan);
    return steps.flatMap(([id, gate]) =>
      gate.weights && checkWeightPlan(parsed, gate, gate.weights, from).length === 0 ? id : [],
    );
  };
  const canReturn = (pair: WeightPair) =>
    pair.join() === '100,0' ||
    listAccepting(pair, [100, 0]).length + listAccepting(pair, [100, 100]).length > 0;
  const weight = fc.constantFrom(0, 10, 50, 90, 100);
  const targets = steps.flatMap(([, { weights }]) => (weights ? [weights.to] : []));
  const pair = fc.oneof(fc.constantFrom(...targets), fc.tuple(weight, weight));
  let accepted = 0;
  const property = fc.property(pair, pair, (from, to) => {
    if (listAccepting(from, to).length === 0) return;
    accepted += 1;
    for (const visited of [[to[0], from[1]], [from[0], to[1]], to] as const) {
      assert.notDeepEqual([...visited], [0, 0]);
      assert.ok(canReturn(visited), `no rollback from ${visited}`);
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 100 });
  assert.ok(accepted >= 5, `${accepted} accepted`);
  assert.deepEqual(listAccepting([0, 100], [100, 0]), []);
  assert.deepEqual(listAccepting([0, 100], [100, 100]), ['cutover-1-rollback']);
  assert.deepEqual(listAccepting([100, 100], [100, 0]), ['cutover-2-rollback']);
  assert.deepEqual(listAccepting([100, 0], [50, 50]), []);
});

test('a file of another kind is named', async () => {
  const { plan } = loadPhase('switch');
  const text = JSON.stringify(plan);
  assert.throws(() => parsePlan('PK\x03\x04', 'p'), /binary plan/);
  assert.throws(() => parsePlan('{"@level":"info"}\n{}', 'p'), /log of "plan -json"/);
  assert.throws(() => parsePlan(JSON.stringify(plan['prior_state']), 'p'), /state, not a plan/);
  assert.throws(() => parse({ ...plan, format_version: '2.0' }), /format other than 1/);
  assert.throws(() => parseState(text, 's'), /plan, not a state/);
  const truncated = fc.property(fc.nat(text.length - 1), (length) =>
    assert.throws(() => parsePlan(text.slice(0, length), 'p'), UserError),
  );
  await fc.assert(truncated, { seed: 1, numRuns: 50 });
});
