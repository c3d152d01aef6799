import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createTempDir, overcastJson } from '../../support/command.ts';
import { CLUSTER, toFargateService } from '../../support/deployed-text.ts';

const DEPLOY = ['deploy', 'web.yml', '--ephemeral'];
const toStack = (image: string) => CLUSTER + toFargateService({ container: `Image: ${image}` });

function run(t: TestContext, args: readonly string[], images: object, files: object = {}) {
  const folder = createTempDir(t);
  const all = {
    'web.yml': toStack('shop/orders:1'),
    'scenario.yml': JSON.stringify({ images }),
    ...files,
  };
  for (const [name, text] of Object.entries(all)) writeFileSync(join(folder, name), text);
  const { result, stderr } = overcastJson([...args, '--scenario', 'scenario.yml'], folder);
  assert.equal(result.verdict, 'stable');
  return { stderr, warnings: result.diagnosis.filter(({ code }) => code === 'SETTING-NOT-USED') };
}

for (const args of [DEPLOY, ['check']]) {
  for (const key of ['shop/orders', 'shop/orders:2', 'orders:1', 'shop/odrers:*']) {
    test(`${args[0]} warns that the key ${key} matches no image`, (t) => {
      const { warnings } = run(t, args, { [key]: { exits: { code: 1 } } });
      assert.deepEqual(
        warnings.map(({ severity, title, where }) => [severity, title, where?.file]),
        [['warning', `The scenario entry images.${key} matches no image`, 'scenario.yml']],
      );
      assert.match(warnings[0]?.hint ?? '', /images: shop\/orders:1\.$/);
    });
  }

  test(`${args[0]} warns about an entry for a container that the image does not have`, (t) => {
    const { warnings } = run(t, args, { 'shop/*': { containers: { cron: { output: 'x' } } } });
    assert.match(warnings[0]?.title ?? '', /containers\.cron matches no container$/);
  });

  test(`${args[0]} notes the keys that match no command`, (t) => {
    const files = { 'web.yml': toStack('shop/orders:1, EntryPoint: [npm], Command: [run, web]') };
    const commands = { 'npm run web': {}, 'npm *': {}, 'run web': {} };
    const { warnings, stderr } = run(t, args, { 'shop/orders:1': { commands } }, files);
    assert.deepEqual(warnings, []);
    assert.deepEqual(stderr.match(/commands\..* matches no/g), ['commands.run web matches no']);
  });

  test(`${args[0]} only notes the other entries of a shared scenario`, (t) => {
    const { warnings, stderr } = run(t, args, { 'shop/orders:1': {}, 'shop/orders:2': {} });
    assert.deepEqual(warnings, []);
    assert.match(stderr, /note: .*images\.shop\/orders:2 matches no image/);
  });
}

test('a saved stack can have an entry for a later version of its image', (t) => {
  const { warnings, stderr } = run(t, ['deploy', 'web.yml'], { 'shop/orders:2': {} });
  assert.deepEqual(warnings, []);
  assert.match(stderr, /note: .*images\.shop\/orders:2 matches no image/);
  assert.equal(run(t, ['deploy', 'web.yml'], { 'shop/orders': {} }).warnings.length, 1);
});

test('an unrelated entry is a warning only for a whole project', (t) => {
  assert.equal(run(t, ['check'], { 'billing:1': {} }).warnings.length, 1);
  const { warnings, stderr } = run(t, DEPLOY, { 'billing:1': {} });
  assert.deepEqual(warnings, []);
  assert.match(stderr, /note: .*images\.billing:1 matches no image/);
});

test('an entry is used if any stack has its image', (t) => {
  const files = { 'jobs.yml': toStack('shop/orders:2') };
  const { warnings, stderr } = run(t, ['check'], { 'shop/orders:2': {} }, files);
  assert.deepEqual(warnings, []);
  assert.doesNotMatch(stderr, /matches no/);
});

test('a parameter of the scenario is used if any stack declares it', (t) => {
  const files = {
    'jobs.yml': `Parameters: { Size: { Type: String } }\n${toStack('shop/orders:2')}`,
    'scenario.yml': 'parameters: { Size: 1, Other: 2 }',
  };
  const { stderr } = run(t, ['check'], {}, files);
  assert.deepEqual(stderr.match(/parameters refers to "\w+"/g), ['parameters refers to "Other"']);
});

test('check notes the options for an app in a project that has none', (t) => {
  const { stderr } = run(t, ['check', '-c', 'a=b', '--allow-app-credentials'], {});
  const options = stderr.match(/\S+(?= has no effect because no CDK app runs)/g);
  assert.deepEqual(options, ['--context', '--allow-app-credentials']);
});

test('an entry can be for an environment that is not checked', (t) => {
  const files = {
    'web.yml': `Parameters: { Tag: { Type: String } }\n${toStack("!Join [':', [shop/orders, !Ref Tag]]")}`,
    'overcast-cfn.yml': `stacks: { web: { template: web.yml } }
environments:
  test: { stacks: { web: { parameters: { Tag: next } } } }
  prod: { stacks: { web: { parameters: { Tag: live } } } }`,
  };
  for (const option of ['--environment=test', '--all-environments'])
    assert.deepEqual(run(t, ['check', option], { 'shop/orders:live': {} }, files).warnings, []);
});

test('a command that an entry under containers hides gets a note', (t) => {
  const images = { 'shop/orders:1': { commands: { '*': {} }, containers: { storefront: {} } } };
  const { warnings, stderr } = run(t, DEPLOY, images);
  assert.deepEqual(warnings, []);
  assert.match(stderr, /commands\.\* has no effect, because an entry under containers/);
});

interface Schema {
  readonly properties?: { readonly [key: string]: Schema };
  readonly additionalProperties?: Schema | boolean;
}

/** Lists the sections of `world`, and every other mapping whose keys the user chooses. */
function listSections({ properties = {}, additionalProperties: entry }: Schema, at = ''): string[] {
  if (at === 'world') return Object.keys(properties).map((key) => `world.${key}`);
  if (typeof entry === 'object') return [at, ...listSections(entry, at)];
  return Object.entries(properties).flatMap(([key, one]) =>
    listSections(one, at === '' ? key : `${at}.${key}`),
  );
}

/** An account has more than one stack uses, and `--save-scenario` writes most of these. */
const ACCOUNT_SECTIONS =
  `subnets vpc_cidr vpc_dns clusters image_platforms log_groups secrets secret_metadata subnet_metadata
  ssm buckets service_linked_roles importers exports resources deploying_roles missing unchecked
  split_rules taken unread rolled_back stacks`.split(/\s+/);

const UNUSED_SCENARIO = `parameters: { UnusedParameter: 1 }
images:
  unused-image:1: {}
  shop/orders:1:
    paths: { /unused-path: 500 }
    commands: { unused-command: { paths: { /unused-in-command: 500 } } }
    containers: { unused-container: { paths: { /unused-in-container: 500 } } }
world:
  instances: [{ cluster: Clster }]
  running_tasks: [{ cluster: Clustr, task_definition: job }]
  not_empty: [UnusedBucket]
  functions: { UnusedFunction: { responds: never } }
  pauses: { UnusedPause: { responds: never } }
  signals: { UnusedSignal: 1 }
  alarms: { unused-alarm: [{ state: ALARM }] }
  create_times: { UnusedTime: 1s }
  artifacts: { s3://bucket/unused.yml: web.yml }`;

const UNUSED_NAMES = {
  parameters: 'UnusedParameter',
  images: 'unused-image',
  'images.paths': '/unused-path',
  'images.commands': 'unused-command',
  'images.commands.paths': '/unused-in-command',
  'images.containers': 'unused-container',
  'images.containers.paths': '/unused-in-container',
  'world.instances': 'Clster',
  'world.running_tasks': 'Clustr',
  'world.not_empty': 'UnusedBucket',
  'world.functions': 'UnusedFunction',
  'world.pauses': 'UnusedPause',
  'world.signals': 'UnusedSignal',
  'world.alarms': 'unused-alarm',
  'world.create_times': 'UnusedTime',
  'world.artifacts': 's3://bucket/unused.yml',
};

test('every section of the schema reports unused entries or describes the account', () => {
  const schema: Schema = JSON.parse(readFileSync('data/scenario.schema.json', 'utf8'));
  const covered = [...Object.keys(UNUSED_NAMES), ...ACCOUNT_SECTIONS.map((key) => `world.${key}`)];
  assert.deepEqual(listSections(schema).sort(), covered.sort());
});

for (const args of [DEPLOY, ['check']]) {
  test(`${args[0]} reports an unused entry in every section`, (t) => {
    const files = {
      'web.yml': `Parameters: { Size: { Type: String, Default: a } }\n${toStack('shop/orders:1')}`,
      'scenario.yml': args === DEPLOY ? UNUSED_SCENARIO.replace(/^.*\n/, '') : UNUSED_SCENARIO,
    };
    const { stderr, warnings } = run(t, args, {}, files);
    const text = [stderr, ...warnings.map(({ title }) => title)].join('\n');
    const silent = Object.values(UNUSED_NAMES).filter((name) => !text.includes(name));
    // For a single template, an undeclared parameter is an error.
    assert.deepEqual(silent, args === DEPLOY ? [UNUSED_NAMES.parameters] : []);
  });
}
