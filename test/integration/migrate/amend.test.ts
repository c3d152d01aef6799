import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, type TestContext, test } from 'node:test';
import { HOUR_MS } from '../../../src/base/common/index.ts';
import { listAmendmentSteps } from '../../../src/features/migrate/amend/step.ts';
import { formatDocument, readDocument } from '../../../src/features/migrate/commands/documents.ts';
import { runGenerateOrAmend } from '../../../src/features/migrate/commands/generate-rebuild.ts';
import { ADDRESSES, type Inventory, listSteps } from '../../../src/features/migrate/index.ts';
import { createTempDir } from '../../support/command.ts';
import { listKeys } from '../../support/dns-account.ts';
import { withDefaultEgress } from '../../support/inventory.ts';
import { Failure } from '../../support/migration-model/account.ts';
import { readStatus } from '../../support/migration-model/follow.ts';
import { setWeights, takeStep } from '../../support/migration-model/moves.ts';
import { runStep } from '../../support/migration-model/runbook.ts';
import { startProbeServers } from '../../support/migration-model/walk.ts';
import {
  createWorld,
  saveWorld,
  type Variant,
  writeFile,
} from '../../support/migration-model/world.ts';
import { createStubReader } from '../../support/stub-reader.ts';

const PRIVATE = { subnets: ['subnet-03', 'subnet-04'], assign_public_ip: false };
const CHANGES = {
  subnets: ['subnet-01', 'subnet-02'],
  assign_public_ip: true,
  health_check_grace_period_seconds: 300,
  health_check_path: '/ready',
  scaling_metric: 'cpu',
  scaling_target: 70,
  ingress_sources: ['0.0.0.0/0', '10.0.0.0/8'],
  idle_timeout: 30,
  alarm_5xx_threshold: 12,
};

let probes: Awaited<ReturnType<typeof startProbeServers>>;

/** Runs a migration of a service without a VPC connector through a step. */
async function open(t: TestContext, last: string, variant: Partial<Variant> = {}) {
  const directory = createTempDir(t);
  const world = createWorld(
    directory,
    { cutover: 'weighted', hasWork: true, ...variant },
    probes.access,
  );
  const [inventory, decisions] = [
    join(directory, 'inventory.json'),
    join(directory, 'decisions.yml'),
  ];
  const first = JSON.parse(readFileSync(decisions, 'utf8'));
  const editInventory = (edit: (value: Inventory) => Inventory) =>
    writeFile(inventory, formatDocument(edit(readDocument(inventory, 'inventory'))));
  const readManifest = () => readDocument(world.manifest, 'rebuild');
  const generate = async (changes: object, access = world.access) => {
    writeFile(decisions, JSON.stringify({ ...first, ...PRIVATE, ...changes }));
    const report = await runGenerateOrAmend({ ...access, inventory, decisions, out: world.out });
    Object.assign(world.migration, readManifest().migration);
    return report;
  };
  const take = async (id: string, stopAt = 0) => {
    if (id !== 'amend') return takeStep(world, id, stopAt);
    const [step = assert.fail('The runbook has no amend step')] = listAmendmentSteps(
      world.migration,
    );
    let count = 0;
    try {
      for await (const _ of runStep(world, step)) if (++count === stopAt) return 'stopped';
    } catch (error) {
      if (error instanceof Failure) return `blocked (${error.message})`;
      throw error;
    }
    return 'passed';
  };
  /** Takes the steps that status names, and returns their IDs. */
  const follow = async (intent: 'next' | 'rollback', end: string) => {
    const ids: string[] = [];
    while (ids.at(-1) !== end) {
      const id = (await readStatus(world))[intent] ?? assert.fail(`No step follows ${ids}`);
      assert.equal(await take(id), 'passed', `${ids} ${id}`);
      assert.ok(ids.push(id) < 30, `${ids}`);
    }
    return ids;
  };
  editInventory(withDefaultEgress);
  assert.deepEqual((await generate({})).blockers, []);
  const ids = listSteps(world.migration).map(({ id }) => id);
  for (const id of ids.slice(0, ids.indexOf(last) + 1)) assert.equal(await take(id), 'passed', id);
  const getObject = (name: keyof typeof ADDRESSES) => world.account.objects[ADDRESSES[name]] ?? {};
  return { world, generate, take, follow, editInventory, readManifest, getObject };
}

describe('amendments', () => {
  before(async () => {
    probes = await startProbeServers();
  });
  after(() => probes.close());

  for (const [last, hasTags, hasBoundary] of [
    ['', true, true],
    ['cert-requested', false, true],
    ['created', false, false],
  ] as const)
    test(`new tags and a boundary change no resource that exists after ${last || 'no step'}`, async (t) => {
      const { world, generate, follow, editInventory } = await open(t, last);
      editInventory((inventory) => {
        const { tags, Service } = inventory.services[0];
        Object.assign(tags[Service.ServiceArn ?? ''] ?? {}, { 'cost center': 'sales' });
        Object.assign(inventory.rebuild?.instanceRole ?? {}, { boundary: 'arn:fence' });
        return inventory;
      });
      const { blockers, summary } = await generate({});
      assert.deepEqual([blockers, /has other tags/.test(summary.join())], [[], !hasTags]);
      await follow('next', 'hand-over');
      const read = (file: string) => readFileSync(join(world.out, 'infra-rebuild', file), 'utf8');
      assert.deepEqual(
        [
          /default_tags.*"cost center" = "sales"/s.test(read('provider.tf')),
          /propagate_tags += "SERVICE"/.test(read('service.tf')),
          /permissions_boundary += "arn:fence"/.test(read('task.tf')),
        ],
        [hasTags, hasTags, hasBoundary],
      );
      assert.doesNotMatch(read('provider.tf'), /copilot/);
      assert.match(read('service.tf'), /ignore_changes = \[\s*desired_count/);
    });

  const POINTS = [
    '',
    'prepare',
    'cert-request',
    'cert-requested',
    'rebuild',
    'created',
    'ready',
    'convert',
  ];
  for (const [index, last] of POINTS.entries()) {
    test(`the migration completes with decisions that change after ${last || 'no step'}`, async (t) => {
      const { generate, follow, readManifest, getObject } = await open(t, last);
      const earlier = readManifest();
      assert.deepEqual((await generate(CHANGES)).blockers, []);
      assert.deepEqual(readManifest().staged, earlier.staged);
      assert.equal(readManifest().migrationHash === earlier.migrationHash, last !== '');
      const ids = await follow('next', 'hand-over');
      assert.equal(ids.lastIndexOf('amend'), index < POINTS.indexOf('rebuild') ? -1 : 0);
      const [network] = getObject('service')['network_configuration'];
      assert.deepEqual(
        [
          network.subnets,
          network.assign_public_ip,
          getObject('service')['health_check_grace_period_seconds'],
          getObject('targetGroup')['health_check'][0].path,
          getObject('balancerGroup')['ingress'][0].cidr_blocks,
          getObject('loadBalancer')['idle_timeout'],
          getObject('appRunnerAlarm')['threshold'],
          getObject('balancerAlarm')['threshold'],
        ],
        [CHANGES.subnets, true, 300, '/ready', CHANGES.ingress_sources, 30, 12, 12],
      );
    });
  }

  for (const stopAt of [undefined, 1, 3, 0]) {
    const point = { 0: 'after its step', 1: 'before its apply', 3: 'in its apply' }[stopAt ?? -1];
    test(`the rollback of an amendment works ${point ?? 'before its step'}`, async (t) => {
      const { world, generate, take, follow } = await open(t, 'convert');
      await generate(CHANGES);
      if (stopAt !== undefined) assert.doesNotMatch(await take('amend', stopAt), /blocked/);
      await follow('rollback', 'prepare-rollback');
      assert.deepEqual(world.states.rebuild, {});
      assert.deepEqual(listKeys(await generate({})), ['migration_in_progress']);
    });
  }

  test('an interrupted amendment holds the migration, and another one can replace it', async (t) => {
    const { generate, take, follow, getObject } = await open(t, 'convert');
    await generate(CHANGES);
    assert.match(await take('cutover-1'), /amendment_pending/);
    assert.equal(await take('amend', 4), 'stopped');
    await generate({ idle_timeout: 45, scaling_metric: 'cpu', scaling_target: 50 });
    assert.deepEqual(await follow('next', 'cutover-1'), ['amend', 'cutover-1']);
    assert.equal(getObject('loadBalancer')['idle_timeout'], 45);
    assert.equal(getObject('targetGroup')['health_check'][0].path, '/health');
  });

  test('the amend step accepts no change beyond the decisions', async (t) => {
    const { generate, take, getObject } = await open(t, 'ready');
    await generate({ health_check_grace_period_seconds: 300 });
    getObject('loadBalancer')['idle_timeout'] = 7;
    assert.match(await take('amend'), /unexpected_change: aws_lb.service/);
  });

  test('the probe and the kind of cutover change without a step', async (t) => {
    const { generate, follow, world } = await open(t, 'ready');
    const { details } = await generate({ safe_path: '/other', cutover: 'switch' });
    assert.deepEqual(details['changedDecisions'], ['safe_path', 'cutover']);
    assert.match(readFileSync(join(world.out, 'RUNBOOK.md'), 'utf8'), /`\/other`/);
    assert.deepEqual(await follow('next', 'switch'), ['switch']);
  });

  test('the threshold changes between two shifts, and the subnets after the weights return', async (t) => {
    const { generate, follow, take } = await open(t, 'cutover-2');
    assert.deepEqual((await generate({ alarm_5xx_threshold: 9 })).blockers, []);
    assert.deepEqual(await follow('next', 'cutover-3'), ['amend', 'cutover-3']);
    assert.equal(await take('cutover-2-rollback'), 'passed');
    assert.deepEqual((await generate(CHANGES)).blockers, []);
    assert.deepEqual(await follow('next', 'cutover-1'), ['amend', 'cutover-1']);
  });

  const REFUSED = ['migration_in_progress', 'decision_in_use'];
  const REFUSALS: readonly [last: string, object, RegExp, Partial<Variant>?][] = [
    ['cutover-1', { subnets: ['subnet-03'] }, /subnets, .* traffic.* step cutover-2-rollback,/],
    [
      'switch',
      { idle_timeout: 5 },
      /idle_timeout, .* step switch-rollback,/,
      { cutover: 'switch' },
    ],
    ['convert', { cutover: 'switch' }, /cutover, .* convert-dns-rollback through convert-rollback/],
    ['worker-on', { alarm_5xx_threshold: 1 }, /worker-on-rollback through worker-off-rollback/],
    [
      'hand-over',
      { alarm_5xx_threshold: 1 },
      /pipeline.* hand-over-rollback through rollback-rebuild/,
    ],
    [
      'created',
      { background_work: 'none' },
      /background_work, .* in place.* step rollback-rebuild,/,
    ],
    [
      'cert-request',
      { new_host: 'b.example.com' },
      /new_host, .* rollback-rebuild/,
      { cutover: 'new-host' },
    ],
  ];
  for (const [last, changes, expected, variant] of REFUSALS) {
    test(`${Object.keys(changes)} cannot change after ${last}, and nothing is written`, async (t) => {
      const { world, generate } = await open(t, last, variant);
      const listFiles = () =>
        new Map([...saveWorld(world).files].filter(([path]) => path.startsWith(world.out)));
      const files = listFiles();
      const { blockers } = await generate(changes);
      assert.deepEqual([...new Set(blockers.map(({ key }) => key))], REFUSED);
      assert.match(blockers.map(({ message, hint }) => `${message} ${hint}`).join(), expected);
      assert.deepEqual(listFiles(), files);
    });
  }

  test('weights that are set by hand count as traffic, before and after generate', async (t) => {
    const { world, generate, take } = await open(t, 'convert');
    assert.deepEqual((await generate({ idle_timeout: 30 })).blockers, []);
    setWeights(world, [50, 50]);
    assert.match(await take('amend'), /decision_in_use/);
    assert.notEqual((await readStatus(world)).next, 'amend');
    assert.deepEqual(listKeys(await generate({ idle_timeout: 31 })), REFUSED);
  });

  test('a new host counts as traffic once it has requests', async (t) => {
    const { world, generate, follow } = await open(t, 'ready', { cutover: 'new-host' });
    const openReader: typeof world.access.openReader = async (options) => {
      const reader = await (world.access.openReader ?? assert.fail())(options);
      return createStubReader(reader.region, async (service, operation, input) =>
        operation === 'GetMetricStatistics'
          ? { Datapoints: [{ Timestamp: new Date(world.account.nowMs).toISOString(), Sum: 500 }] }
          : (reader.read as CallableFunction)(service, operation, input),
      );
    };
    const { blockers } = await generate({ idle_timeout: 30 }, { ...world.access, openReader });
    assert.match(blockers[1]?.hint ?? '', /move the clients of new.example.com back/);
    assert.deepEqual((await generate({ idle_timeout: 30 })).blockers, []);
    assert.deepEqual(await follow('next', 'taskdef-on'), ['amend', 'taskdef-on']);
  });

  test('an amendment checks the live routes, and accepts an old inventory', async (t) => {
    const { world, generate } = await open(t, 'created');
    world.account.nowMs += 48 * HOUR_MS;
    assert.deepEqual(listKeys(await generate({ subnets: ['subnet-01'] })), ['no_route']);
    assert.deepEqual((await generate({ subnets: ['subnet-03'] })).blockers, []);
  });

  for (const last of ['prepare', 'cutover-1']) {
    test(`an inventory from after ${last} does not change what the rollback restores`, async (t) => {
      const { world, generate, editInventory, readManifest, follow } = await open(t, last);
      const earlier = readManifest().migration;
      editInventory((inventory) => {
        const copy = JSON.parse(JSON.stringify(inventory).replaceAll('"ttl":300', '"ttl":60'));
        copy.rebuild.instanceRole.trustPolicy = earlier.instanceRole?.trustAfter;
        copy.capturedAt = new Date(world.account.nowMs).toISOString();
        if (last !== 'prepare') delete copy.services[0].domains[0].record;
        return copy;
      });
      assert.deepEqual((await generate({ safe_status: 204 })).blockers, []);
      const { instanceRole, domain, generatedAt } = readManifest().migration;
      assert.deepEqual(
        [instanceRole, domain, generatedAt],
        [earlier.instanceRole, earlier.domain, earlier.generatedAt],
      );
      await follow('rollback', 'prepare-rollback');
    });
  }
});
