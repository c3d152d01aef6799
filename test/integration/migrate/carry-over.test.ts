import assert from 'node:assert/strict';
import { appendFileSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, type TestContext, test } from 'node:test';
import { runCarryOver } from '../../../src/features/migrate/commands/amend/carry-over.ts';
import { runStatus } from '../../../src/features/migrate/commands/status.ts';
import {
  ADDRESSES,
  getAdoptedNames,
  listSteps,
  PATHS,
} from '../../../src/features/migrate/index.ts';
import { createTempDir } from '../../support/command.ts';
import { listKeys } from '../../support/dns-account.ts';
import { createServiceError, createTableReader, IMAGE } from '../../support/migration.ts';
import { followStatus, readStatus } from '../../support/migration-model/follow.ts';
import type { Values } from '../../support/migration-model/hcl.ts';
import { takeStep } from '../../support/migration-model/moves.ts';
import { createModelReader } from '../../support/migration-model/reader.ts';
import { startProbeServers } from '../../support/migration-model/walk.ts';
import {
  createWorld,
  restoreWorld,
  saveWorld,
  type Variant,
  writeFile,
} from '../../support/migration-model/world.ts';
import { createStubReader } from '../../support/stub-reader.ts';

const toImage = (letter: string) => IMAGE.replace(/a{64}/, letter.repeat(64));
const toDigest = (letter: string) => `sha256:${letter.repeat(64)}`;
const HOTFIX = toImage('b');
const SECRET = 'arn:aws:secretsmanager:us-east-1:123456789012:secret:token-AbCdEf';
const KEY = 'arn:aws:kms:us-east-1:123456789012:key/token';

let probes: Awaited<ReturnType<typeof startProbeServers>>;

/** The tag `fix` is a manifest list, `same` is the first image, and `denied` cannot be read. */
function readRegistry(operation: string, { imageIds: [id] }: Values): Values {
  if (id.imageTag === 'denied') throw createServiceError('AccessDeniedException');
  const letter = { fix: 'c', same: 'a' }[id.imageTag as string];
  if (operation === 'DescribeImages')
    return { imageDetails: letter ? [{ imageDigest: toDigest(letter) }] : [] };
  const manifests = [{ digest: toDigest('b'), platform: { os: 'linux', architecture: 'amd64' } }];
  const manifest = id.imageDigest === toDigest('c') ? { manifests } : {};
  return { images: [{ imageManifest: JSON.stringify(manifest) }] };
}

/** Runs a migration through a step. */
async function open(t: TestContext, last: string, variant: Partial<Variant> = {}) {
  const options = { cutover: 'weighted', hasWork: true, ...variant } as const;
  const world = createWorld(createTempDir(t), options, probes.access);
  const { migration } = world;
  // The model shares the parsed configuration between tests.
  world.account = structuredClone(world.account);
  const getRepository = (): Values =>
    world.account.objects[migration.appRunner.address]?.['source_configuration'][0]
      .image_repository[0];
  const getSettings = (): Values => getRepository()['image_configuration'][0];
  const registry: Values = createTableReader({
    'ecr:DescribeImages': (input) => readRegistry('DescribeImages', input),
    'ecr:BatchGetImage': (input) => readRegistry('BatchGetImage', input),
  });
  const openReader = async () => {
    const model: Values = createModelReader(world.account, migration);
    return createStubReader(migration.region, async (service, operation, input) => {
      if (service === 'ecr') return registry['read'](service, operation, input);
      if (operation === 'DescribeSecret') return { KmsKeyId: KEY };
      const response = await model['read'](service, operation, input);
      if (operation !== 'DescribeService') return response;
      const { ImageRepository } = response.Service.SourceConfiguration;
      const { port, start_command, runtime_environment_secrets } = getSettings();
      ImageRepository.ImageIdentifier = getRepository()['image_identifier'];
      Object.assign(ImageRepository.ImageConfiguration, {
        Port: port,
        ...(start_command && { StartCommand: start_command }),
        ...(runtime_environment_secrets && {
          RuntimeEnvironmentSecrets: runtime_environment_secrets,
        }),
      });
      return response;
    });
  };
  Object.assign(world.access, { openReader });
  const ids = listSteps(migration).map(({ id }) => id);
  for (const id of ids.slice(0, ids.indexOf(last) + 1))
    assert.equal(await takeStep(world, id), 'passed', id);
  world.account = structuredClone(world.account);
  const getContainer = (): Values => {
    const { objects } = world.account;
    const revision = objects[objects[ADDRESSES.service]?.['task_definition']];
    return JSON.parse(revision?.['container_definitions'])[0];
  };
  return {
    world,
    getRepository,
    getSettings,
    getContainer,
    deploy: (image: string) => Object.assign(getRepository(), { image_identifier: image }),
    status: () => runStatus({ ...world.access, manifest: world.manifest }),
    follow: async (intent: 'next' | 'rollback' = 'next') => {
      const log: string[] = [];
      await followStatus(world, intent, log).catch((cause) => {
        throw new Error(log.join('\n'), { cause });
      });
      return log;
    },
  };
}

describe('a change of App Runner during the migration', () => {
  before(async () => {
    probes = await startProbeServers();
  });
  after(() => probes.close());

  const cases: readonly (readonly [last: string, blocked: string, Partial<Variant>?])[] = [
    ['created', ''],
    ['convert-dns', ''],
    ['cutover-1', 'cutover-2'],
    ['taskdef-on', 'worker-off'],
    ['worker-off', 'worker-on'],
    ['cutover-4', 'hand-over', { hasWork: false }],
    ['ready', 'switch', { cutover: 'switch' }],
    ['start', 'ready', { cutover: 'new-host', hasWork: false }],
  ];
  for (const [last, blocked, variant] of cases) {
    test(`is carried over after ${last}`, async (t) => {
      const { world, deploy, follow, getSettings, getContainer, getRepository } = await open(
        t,
        last,
        variant,
      );
      deploy(HOTFIX);
      getSettings()['runtime_environment_variables'].DB_HOST = 'hunter2';
      if (blocked)
        assert.match(
          await takeStep(world, blocked),
          /^blocked \(source_differs: App Runner and ECS revision \S+ differ in the image, variable DB_HOST\.\)$/,
        );
      assert.equal((await readStatus(world)).next, 'carry-over');
      const log = await follow();
      assert.deepEqual(
        log.filter((line) => !line.endsWith('passed')),
        [],
      );
      assert.equal(getContainer()['image'], HOTFIX);
      assert.ok(JSON.stringify(getContainer()).includes('{"name":"DB_HOST","value":"hunter2"}'));
      assert.equal(getRepository()['image_identifier'], HOTFIX);
      assert.equal(getSettings()['runtime_environment_variables'].DB_HOST, 'hunter2');
      assert.ok(!readFileSync(world.manifest, 'utf8').includes('hunter2'));
    });
  }

  for (const last of ['cutover-1', 'worker-off']) {
    test(`ends in either direction if carry-over stops at any point after ${last}`, async (t) => {
      const { world, deploy, follow, getContainer, getRepository } = await open(t, last);
      deploy(HOTFIX);
      const start = saveWorld(world);
      for (let stop = 1, outcome = ''; outcome !== 'passed'; stop += 1) {
        restoreWorld(world, start);
        outcome = await takeStep(world, 'carry-over', stop);
        assert.doesNotMatch(outcome, /^blocked/);
        const stopped = saveWorld(world);
        await follow();
        assert.equal(getContainer()['image'], HOTFIX, outcome);
        restoreWorld(world, stopped);
        await follow('rollback');
        assert.equal(getRepository()['image_identifier'], HOTFIX, outcome);
      }
    });
  }

  test('resolves a tag to its amd64 digest', async (t) => {
    const { world, deploy, follow, getContainer, status } = await open(t, 'cutover-1');
    for (const [tag, key] of [
      ['gone', 'image_unknown'],
      ['denied', 'read_failed'],
    ]) {
      deploy(IMAGE.replace(/@.*/, `:${tag}`));
      const report = await status();
      assert.deepEqual(listKeys(report), [key]);
      assert.equal(report.details['rollback'], 'cutover-2-rollback');
      assert.match(await takeStep(world, 'cutover-2').catch(String), new RegExp(`${key}: `));
    }
    deploy(IMAGE.replace(/@.*/, ':same'));
    assert.match((await status()).blockers[0]?.message ?? '', /worker-off patch would undo/);
    assert.equal(await takeStep(world, 'carry-over'), 'passed');
    assert.equal(getContainer()['image'], IMAGE);
    deploy(IMAGE.replace(/@.*/, ':fix'));
    await follow();
    assert.equal(getContainer()['image'], HOTFIX);
  });

  test('asks for a new command, grants a new secret, and prints no value', async (t) => {
    const { world, follow, getSettings, getContainer, status } = await open(t, 'cutover-1');
    Object.assign(getSettings(), {
      start_command: 'serve --key hunter2',
      runtime_environment_secrets: { TOKEN: `${SECRET}:token::` },
    });
    const report = await status();
    assert.match(report.blockers[0]?.message ?? '', /differ in the start command, .*secret TOKEN/);
    assert.doesNotMatch(JSON.stringify(report), /hunter2|token-AbCdEf/);
    assert.match(await takeStep(world, 'carry-over'), /^blocked \(command: /);
    const decisions = writeFile(
      join(world.directory, 'new.yml'),
      'command: [serve, --key, hunter2]',
    );
    const request = { ...world.access, manifest: world.manifest, decisions };
    assert.deepEqual((await runCarryOver(request)).blockers, []);
    await follow();
    assert.deepEqual(getContainer()['command'], ['serve', '--key', 'hunter2']);
    assert.deepEqual(getContainer()['secrets'], [
      { name: 'TOKEN', valueFrom: `${SECRET}:token::` },
    ]);
    const policy = world.account.objects[ADDRESSES.executionPolicy]?.['policy'];
    assert.ok(policy.includes(SECRET) && policy.includes(KEY));
  });

  test('leads to the rollback if the port has changed', async (t) => {
    const { world, getSettings } = await open(t, 'cutover-1');
    getSettings()['port'] = '9000';
    assert.match(await takeStep(world, 'cutover-2'), /^blocked \(source_unsupported: /);
    const { next, blockers } = await readStatus(world);
    assert.deepEqual([next, blockers], ['cutover-2-rollback', ['source_unsupported']]);
    assert.equal(await takeStep(world, 'cutover-2-rollback'), 'passed');
  });

  test('keeps an edited override, and reports in a clone without the private values', async (t) => {
    const { world, deploy } = await open(t, 'worker-off');
    deploy(HOTFIX);
    const override = join(world.migration.adoptedRoot, getAdoptedNames(world.migration).workerFile);
    appendFileSync(override, '# Mine\n');
    assert.match(await takeStep(world, 'carry-over'), /^blocked \(edited_file: /);
    assert.match(readFileSync(override, 'utf8'), /# Mine/);
    rmSync(join(world.out, 'manifest.private.json'));
    assert.deepEqual((await readStatus(world)).blockers, ['source_differs']);
    deploy(IMAGE);
    assert.deepEqual((await readStatus(world)).blockers, []);
  });

  test('is not carried over without the state of the rebuild root', async (t) => {
    const { world, deploy, status } = await open(t, 'cutover-1');
    deploy(HOTFIX);
    writeFile(join(world.out, PATHS.rebuild, 'terraform.tfstate'), '');
    const report = await status();
    const { next, rollback } = report.details;
    assert.deepEqual(
      [next, rollback, listKeys(report)],
      [null, 'cutover-2-rollback', ['state_lost']],
    );
  });

  test('is not carried over once ECS has taken over', async (t) => {
    const { world, deploy } = await open(t, 'hand-over');
    deploy(HOTFIX);
    assert.deepEqual((await readStatus(world)).blockers, []);
    const report = await runCarryOver({ ...world.access, manifest: world.manifest });
    assert.deepEqual(listKeys(report), ['step_not_applicable']);
  });
});
