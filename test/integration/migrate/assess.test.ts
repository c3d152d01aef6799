import assert from 'node:assert/strict';
import { Resolver } from 'node:dns/promises';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { nextInt, seedRandom } from '../../../src/base/common/index.ts';
import { runApplication } from '../../../src/features/migrate/commands/application.ts';
import { runAssess } from '../../../src/features/migrate/commands/assess/assess.ts';
import type { Part } from '../../../src/features/migrate/commands/assess/part.ts';
import { readDocument } from '../../../src/features/migrate/commands/documents.ts';
import { runGenerateAdoption } from '../../../src/features/migrate/commands/generate-adoption.ts';
import { runGenerateRebuild } from '../../../src/features/migrate/commands/generate-rebuild.ts';
import { runInventory } from '../../../src/features/migrate/commands/inventory.ts';
import { runRetain } from '../../../src/features/migrate/commands/retain.ts';
import { runVerifyCutover } from '../../../src/features/migrate/commands/verify-cutover.ts';
import { runVerifyHandoff } from '../../../src/features/migrate/commands/verify-handoff.ts';
import type { MigrationReport } from '../../../src/features/migrate/index.ts';
import { writeAdoptedState } from '../../support/adopted-state.ts';
import {
  type AssessedAccount,
  createAssessedAccount,
  formatTemplate,
  OBSTACLES,
} from '../../support/assessed-account.ts';
import { createTempDir } from '../../support/command.ts';
import { listKeys } from '../../support/dns-account.ts';
import { assertGuideCommands } from '../../support/guides.ts';
import { NOW } from '../../support/migration.ts';
import { REBUILD_DECISIONS } from '../../support/rebuild.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';

const now = () => Date.parse(NOW);

async function assess(t: TestContext, account: AssessedAccount, options = {}) {
  t.mock.reset();
  t.mock.method(Resolver.prototype, 'resolveNs', async () => account.nameServers);
  t.mock.method(Resolver.prototype, 'resolveCaa', async () => [
    { critical: 0, issue: account.issuer },
  ]);
  const report = await runAssess({ app: 'shop', openReader: account.openReader, now, ...options });
  const parts = report.details['parts'] as unknown as Part[];
  const keys = parts
    .flatMap(({ blockers, manual = [] }) => [...blockers, ...manual])
    .map(({ key }) => key);
  return {
    ...report,
    keys,
    text: report.summary.join('\n'),
    reaches: parts.map(({ name, reach }) => `${name} ${reach}`),
  };
}

/** Runs the commands of the guide as far as they pass, and returns the keys of their blockers. */
async function migrate(t: TestContext, account: AssessedAccount): Promise<string[]> {
  const keys: string[] = [];
  const passes = (report: MigrationReport) => {
    keys.push(...listKeys(report));
    return report.blockers.length === 0;
  };
  const access = { openReader: account.openReader, now };
  const directory = createTempDir(t);
  const at = (name: string) => join(directory, name);
  const [inventory, handoff, decisions, target] = [
    at('i.json'),
    at('h.json'),
    at('d.yml'),
    at('t.json'),
  ];
  writeFileSync(decisions, JSON.stringify({ ...REBUILD_DECISIONS, log_retention_days: 30 }));
  writeFileSync(target, formatTemplate(account.worker));
  passes(
    await runRetain({
      target,
      out: at('retained'),
      nested: {},
      notDeployed: [],
      stack: undefined,
      uploadUrl: undefined,
    }),
  );
  for (const service of ['shop-test', 'shop-prod']) {
    if (!passes(await runInventory({ ...access, service, mode: 'adopt', out: inventory })))
      continue;
    if (!passes(runGenerateAdoption({ inventory, out: at(service), now }))) continue;
    const manifest = at(`${service}/manifest.json`);
    const adoption = readDocument(manifest, 'adoption');
    account.stacks = account.stacks.filter(
      (one) => !adoption.handoffStacks.includes(one.description.StackName),
    );
    const image = account.Service.SourceConfiguration?.ImageRepository?.ImageIdentifier;
    const state = writeAdoptedState(directory, adoption, image);
    const isGenerated =
      passes(await runVerifyHandoff({ ...access, ...state, manifest, out: handoff })) &&
      adoption.services.length > 0 &&
      passes(await runInventory({ ...access, mode: 'rebuild', handoff, out: inventory })) &&
      passes(runGenerateRebuild({ inventory, decisions, out: at('rebuild'), now }));
    if (isGenerated)
      passes(
        await runVerifyCutover({
          ...access,
          manifest: at('rebuild/manifest.json'),
          step: 'pre-create',
        }),
      );
  }
  passes(await runApplication({ ...access, app: 'shop', out: at('application') }));
  return keys;
}

test('a sound application has no blocker, and production precedes only the application', async (t) => {
  const account = createAssessedAccount();
  const { blockers, reaches, text } = await assess(t, account, { profile: 'my shop' });
  assert.deepEqual(blockers, []);
  assert.deepEqual(reaches, [
    'shop-test adopt',
    'shop-test-api rebuild',
    'shop-test-worker adopt',
    'shop-prod adopt',
    'shop adopt',
  ]);
  assert.match(
    text,
    /inventory shop-prod --out inventory-shop-prod.json --region us-east-1 --profile 'my shop'/,
  );
  assert.doesNotMatch(text, /hello/);
  assert.deepEqual(await migrate(t, account), []);
});

test('the guide shows the assessment of a sound application', async (t) => {
  await assertGuideCommands('migrate-from-app-runner', async ([, , app]) => {
    return `${(await assess(t, createAssessedAccount(), { app })).text}\n`;
  });
});

test('no later command raises a blocker that the assessment omits, and no obstacle hides another', async (t) => {
  for (const seed of listSeeds(SEEDS / 5)) {
    const random = seedRandom(`${seed}`);
    const account = createAssessedAccount();
    const chosen = OBSTACLES.filter((_, index) =>
      seed <= OBSTACLES.length ? index === seed - 1 : nextInt(random, 6) === 0,
    );
    for (const [, add] of chosen) add(account);
    const { keys } = await assess(t, account);
    const raised = await migrate(t, account);
    const omitted = [...chosen.map(([key]) => key), ...raised].filter((key) => !keys.includes(key));
    assert.deepEqual(omitted, [], `SEED=${seed}: ${omitted} is not among ${keys}`);
    assert.equal(raised.length > 0, keys.length > 0, `SEED=${seed}: ${keys}`);
  }
});

test('an unsupported type in another workload prevents the rebuild until its import is supplied', async (t) => {
  const account = createAssessedAccount();
  account.worker.resources.push({
    logicalId: 'Feed',
    type: 'AWS::Kinesis::Stream',
    physicalId: 'feed',
  });
  assert.deepEqual((await assess(t, account)).reaches, [
    'shop-test none',
    'shop-test-api adopt',
    'shop-test-worker none',
    'shop-prod adopt',
    'shop none',
  ]);
  const imports = join(createTempDir(t), 'imports.yml');
  writeFileSync(imports, 'shop-test-worker/Feed: [{ type: aws_kinesis_stream, id: feed }]');
  assert.deepEqual((await assess(t, account, { imports })).keys, []);
});

test('a missing hosted zone, a pipeline and an image tag are reported without blocking', async (t) => {
  const account = createAssessedAccount();
  account.responses = { 'route53:ListHostedZones': {}, 'apprunner:DescribeCustomDomains': {} };
  Object.assign(account.responses, { 'ecr:DescribeImages': undefined });
  for (const [key, add] of OBSTACLES) if (/^(pipeline|Image)/.test(key)) add(account);
  const { blockers, text } = await assess(t, account);
  assert.deepEqual(blockers, []);
  assert.match(text, /1\. pipeline-shop .*by digest.*new_host.*no public Route 53 hosted zone/s);
  assert.doesNotMatch(text, /Not checked until/);
});

test('a denied read blocks only its part, and an unknown application blocks', async (t) => {
  const account = createAssessedAccount();
  assert.deepEqual((await assess(t, account, { app: 'blog' })).keys, ['no_stack']);
  Object.assign(account.responses, { 'cloudformation:ListStackInstances': undefined });
  const { keys, reaches } = await assess(t, account);
  assert.deepEqual([keys, reaches.slice(-2)], [['read_failed'], ['shop-prod adopt', 'shop none']]);
});
