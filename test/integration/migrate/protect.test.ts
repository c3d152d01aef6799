import assert from 'node:assert/strict';
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { JsonObject } from '../../../src/base/common/index.ts';
import {
  formatDocument,
  readDocument,
  readDocumentWithoutValues,
} from '../../../src/features/migrate/commands/documents.ts';
import { runGenerateAdoption } from '../../../src/features/migrate/commands/generate-adoption.ts';
import { ignoreInGit } from '../../../src/features/migrate/commands/ignore-in-git.ts';
import {
  runProtectData,
  runProtectionCheck,
  runProtectValues,
} from '../../../src/features/migrate/commands/protect.ts';
import { addProtectionWarning } from '../../../src/features/migrate/commands/protection-warning.ts';
import type { MigrationReport } from '../../../src/features/migrate/index.ts';
import { createTempDir, overcast } from '../../support/command.ts';
import { readUnignoredFiles } from '../../support/git-files.ts';
import {
  createHandoff,
  createInventory,
  createRebuildInventory,
  createResource,
} from '../../support/inventory.ts';
import { NOW, SERVICE_ARN } from '../../support/migration.ts';
import { createRebuildDirectory } from '../../support/rebuild.ts';
import { ROOT } from '../../support/root.ts';

const CLUSTER = 'aws_rds_cluster.env_cluster';
const STORES = ['RDS::DBCluster', 'RDS::DBInstance', 'DynamoDB::Table', 'S3::Bucket']
  .concat('SecretsManager::Secret', 'SQS::Queue', 'EFS::FileSystem', 'KMS::Key', 'Logs::LogGroup')
  .concat('Route53::HostedZone', 'ECR::Repository')
  .map((type) => createResource(type.replace(/.*::(DB)?/, ''), `AWS::${type}`, 'orders'));
const FUNCTION = `resource "aws_lambda_function" "a" {
  environment {
    variables = {
      TOKEN = "hello"
    }
  }
}
`;
const SNAPSHOT = { skip_final_snapshot: false, final_snapshot_identifier: 'last' };
const RECOVERY = { recovery_window_in_days: 7 };
const PASSED = { blockers: [], summary: [], details: {} };

const listKeys = ({ blockers }: MigrationReport) => [...new Set(blockers.map(({ key }) => key))];

function openDirectory(t: TestContext) {
  const directory = createTempDir(t);
  const path = (name: string) => join(directory, name);
  const write = (name: string, content: string) => {
    mkdirSync(dirname(path(name)), { recursive: true });
    writeFileSync(path(name), content);
    return path(name);
  };
  const manifest = path('adopt/manifest.json');
  const listResources = (database: JsonObject, secret: JsonObject = RECOVERY) =>
    readDocument(manifest, 'adoption').imports.map(({ address }) => {
      const [type = '', name] = address.split('.');
      const provider_name = 'registry.terraform.io/hashicorp/aws';
      const other = type === 'aws_secretsmanager_secret' ? secret : { arn: SERVICE_ARN };
      const values = /rds_cluster$|db_instance/.test(type) ? database : other;
      return { address, mode: 'managed', type, name, provider_name, values };
    });
  const writeState = (
    database: JsonObject = { skip_final_snapshot: true },
    secret?: JsonObject,
  ) => {
    const resources = listResources(database, secret).map((one) => ({
      ...one,
      instances: [{ attributes: one.values }],
    }));
    return write('adopt/work/state.json', JSON.stringify({ version: 4, lineage: 'l', resources }));
  };
  return {
    directory,
    manifest,
    path,
    write,
    writeState,
    checkState: (database?: JsonObject, secret?: JsonObject) =>
      runProtectionCheck({ manifest, file: writeState(database, secret), isState: true }),
    checkPlan(after: JsonObject, actions = ['update']) {
      const before = { skip_final_snapshot: true, forwarding: null, deletion_protection: true };
      const resource_changes = listResources(before).map(({ values, ...one }) => ({
        ...one,
        change:
          values === before
            ? { actions, before, after: { ...before, ...after } }
            : { actions: ['no-op'], before: values, after: values },
      }));
      const plan = {
        format_version: '1.2',
        planned_values: {},
        configuration: {},
        resource_changes,
      };
      const file = write('adopt/work/plan.json', JSON.stringify(plan));
      return runProtectionCheck({ manifest, file, isState: false });
    },
  };
}

function adopt(t: TestContext, rules: { [directory: string]: string } = {}) {
  const opened = openDirectory(t);
  const { write, path, manifest } = opened;
  for (const [directory, text] of Object.entries(rules)) write(`${directory}/.gitignore`, text);
  const stacks = createInventory().stacks.map((stack) =>
    stack.name === 'shop-test' ? { ...stack, resources: [...stack.resources, ...STORES] } : stack,
  );
  const inventory = write('inventory.json', formatDocument(createInventory({ stacks })));
  ignoreInGit(opened.directory, 'inventory.json');
  const now = () => Date.parse(NOW);
  assert.deepEqual(runGenerateAdoption({ inventory, out: path('adopt'), now }).blockers, []);
  assert.deepEqual(runProtectValues(manifest, write('adopt/work/a.tf', FUNCTION)).blockers, []);
  return opened;
}

test('the gate passes only with prevent_destroy on every store and with final snapshots', (t) => {
  const { manifest, writeState, checkState, path } = adopt(t);
  const { blockers } = checkState();
  // The inventory also has a topic and a table.
  const unprotected = blockers.filter(({ key }) => key === 'unprotected_resource');
  assert.equal(unprotected.length, STORES.length + 2);
  assert.deepEqual(runProtectData(manifest, writeState()).blockers, []);
  assert.match(
    readFileSync(path('adopt/infra/protect_override.tf'), 'utf8'),
    /"aws_db_instance" "env_instance" \{\n +skip_final_snapshot += false\n.* = "orders-final-\w{8}"/,
  );
  assert.deepEqual(listKeys(checkState()), ['no_final_snapshot']);
  assert.deepEqual(listKeys(checkState({ skip_final_snapshot: false })), ['no_final_snapshot']);
  assert.deepEqual(listKeys(checkState(SNAPSHOT)), []);
});

test('a secret gets a recovery window, or keeps the one that it has', (t) => {
  const imported = { recovery_window_in_days: null };
  for (const [secret, days] of [
    [imported, 30],
    [RECOVERY, 7],
  ] as const) {
    const { manifest, writeState, checkState, path } = adopt(t);
    runProtectData(manifest, writeState(SNAPSHOT, secret));
    assert.match(
      readFileSync(path('adopt/infra/protect_override.tf'), 'utf8'),
      RegExp(
        `recovery_window_in_days = ${days}\\s[^}]*ignore_changes += \\[force_overwrite_\\w+\\]`,
      ),
    );
    assert.deepEqual(listKeys(checkState(SNAPSHOT, imported)), ['no_recovery_window']);
    assert.deepEqual(listKeys(checkState(SNAPSHOT)), []);
  }
});

test('a later override or a comment that removes the protection blocks', (t) => {
  const header = `resource "${CLUSTER.replace('.', '" "')}" {\n`;
  const lifecycle = { prevent_destroy: false };
  const cases: readonly [string, (protection: string) => string][] = [
    ['z_override.tf', () => `${header}  lifecycle { prevent_destroy = false }\n}\n`],
    ['z_override.tf', () => `${header}  skip_final_snapshot = true\n}\n`],
    [
      'z_override.tf.json',
      () => JSON.stringify({ resource: { aws_rds_cluster: { env_cluster: { lifecycle } } } }),
    ],
    ['protect_override.tf', (text) => `/*\n${text}*/\n`],
    ['protect_override.tf', (text) => text.replaceAll('prevent_destroy', '# $&')],
  ];
  for (const [name, edit] of cases) {
    const { manifest, writeState, checkState, write, path } = adopt(t);
    runProtectData(manifest, writeState());
    write(
      `adopt/infra/${name}`,
      edit(readFileSync(path('adopt/infra/protect_override.tf'), 'utf8')),
    );
    const report = checkState(SNAPSHOT);
    assert.deepEqual(listKeys(report), ['unprotected_resource'], name);
    assert.ok(report.blockers.some(({ message }) => message.includes(CLUSTER)));
  }
});

test('the plan of the protection may change only the final snapshots', (t) => {
  const { manifest, writeState, checkPlan } = adopt(t);
  runProtectData(manifest, writeState());
  assert.deepEqual(listKeys(checkPlan({ ...SNAPSHOT, forwarding: false })), []);
  for (const other of [{ deletion_protection: false }, { forwarding: true }])
    assert.deepEqual(listKeys(checkPlan({ ...SNAPSHOT, ...other })), ['unexpected_attribute']);
  assert.deepEqual(listKeys(checkPlan({}, ['no-op'])), ['wrong_value']);
  assert.deepEqual(listKeys(checkPlan(SNAPSHOT, ['delete', 'create'])), ['replacement']);
});

test('nothing is protected with a state from before the import', (t) => {
  const { manifest, write, path } = adopt(t);
  const state = write('state.json', '{"version": 4, "lineage": "l", "resources": []}');
  assert.deepEqual(listKeys(runProtectData(manifest, state)), ['not_in_state']);
  assert.equal(existsSync(path('adopt/infra/protect_override.tf')), false);
  assert.equal(overcast(['migrate', 'protect', '--manifest', manifest]).code, 2);
});

test('a clone that lacks the configuration is not upgraded', (t) => {
  const { manifest, writeState, path } = adopt(t);
  rmSync(path('adopt/infra/service-api.tf'));
  assert.deepEqual(listKeys(runProtectData(manifest, writeState())), ['missing_configuration']);
});

test('Git takes the whole configuration and no value, whatever rules exist', (t) => {
  const { manifest, writeState, write, directory } = adopt(t, {
    '.': '/inventory.json\n!*.json\n*_override.tf\n.terraform.lock.hcl',
    adopt: '*.private.auto.tfvars\r\n!*.tfvars\r\n',
  });
  runProtectData(manifest, writeState());
  for (const name of ['terraform.tfstate', 'backend_override.tf'])
    write(`adopt/infra/${name}`, 'hello');
  write('adopt/infra/.terraform.lock.hcl', '');
  const files = readUnignoredFiles(directory);
  assert.doesNotMatch([...files.values()].join(), /hello/);
  for (const name of [
    'generated.tf',
    'service-api.tf',
    'protect_override.tf',
    '.terraform.lock.hcl',
  ])
    assert.ok(files.has(`adopt/infra/${name}`), name);
});

test('a root of an earlier release gets a warning until it is protected', (t) => {
  const { manifest, directory, path, write, writeState } = openDirectory(t);
  cpSync(join(ROOT, 'test/fixtures/state/format-11/migration/adopt'), path('adopt'), {
    recursive: true,
  });
  write(
    'adopt/.gitignore',
    '/infra/service-*.tf\n/infra/generated.tf\n/infra/*_override.tf\n/work/\n',
  );
  write('adopt/infra/ecs_worker_override.tf', '# hello');
  const generated = `${FUNCTION}resource "aws_dynamodb_table" "api_addons_table" {\n}\n`;
  write(
    'adopt/infra/generated.tf',
    generated.replace('"hello"', '"hello"\n      B = aws_vpc.a.id'),
  );
  const warn = () => addProtectionWarning(PASSED, manifest);
  assert.deepEqual(warn().blockers, []);
  assert.match(
    warn().summary.join('\n'),
    /^Warning: Git ignores.*aws_dynamodb_table.*migrate protect/s,
  );

  assert.deepEqual(listKeys(runProtectData(manifest, writeState())), ['mixed_value']);
  assert.doesNotMatch([...readUnignoredFiles(directory).values()].join(), /hello/);
  write('adopt/infra/generated.tf', generated);
  assert.deepEqual(runProtectData(manifest, writeState()).blockers, []);
  assert.deepEqual(runProtectData(manifest, writeState()).blockers, []);
  const files = readUnignoredFiles(directory);
  assert.doesNotMatch([...files.values()].join(), /hello/);
  for (const name of ['generated.tf', 'service-api.tf', 'protect_override.tf'])
    assert.ok(files.has(`adopt/infra/${name}`), name);
  assert.deepEqual(warn(), PASSED);
});

test('a rebuild and the patches that it copies can be committed without a value', async (t) => {
  const adopted = openDirectory(t);
  // The rules of an earlier release do not cover variable files.
  adopted.write('adopt/.gitignore', '/infra/*_override.tf\n');
  const root = dirname(adopted.write('adopt/infra/provider.tf', ''));
  const inventory = createRebuildInventory({}, { handoff: { ...createHandoff(), root } });
  const { out, generate, stage, read, readManifest } = createRebuildDirectory(t, inventory);
  mkdirSync(out);
  writeFileSync(join(out, '.gitignore'), '*_override.tf\n!*.json');
  assert.deepEqual((await generate()).blockers, []);
  assert.deepEqual((await stage('rebuild', 'cert-requested')).blockers, []);
  cpSync(join(out, 'infra-patches/rebuild'), join(out, 'infra-rebuild'), { recursive: true });
  cpSync(join(out, 'infra-patches/worker-off'), root, { recursive: true });

  const files = new Map([...readUnignoredFiles(out), ...readUnignoredFiles(adopted.directory)]);
  assert.doesNotMatch([...files.values()].join(), /hello/);
  const names = Object.keys(readManifest().files).filter((name) => !name.includes('.private.'));
  for (const name of [...names, 'manifest.json', 'infra-rebuild/task.tf'])
    assert.ok(files.has(name), name);
  assert.match(
    `${files.get('adopt/infra/ecs_worker_override.tf')}`,
    /var\.\w+, \{ RUN_JOBS = "0" \}/,
  );
  assert.equal(
    read('infra-patches/worker-off/ecs_worker_override.private.auto.tfvars'),
    read('infra-patches/worker-off-rollback/ecs_worker_override.private.auto.tfvars'),
  );

  assert.match(JSON.stringify(readManifest()), /hello/);
  writeFileSync(join(out, 'manifest.private.json'), '{"values": ["other"]}');
  assert.throws(readManifest, /does not belong to this version/);
  rmSync(join(out, 'manifest.private.json'));
  assert.throws(readManifest, /manifest\.private\.json is missing/);
  const { migration } = readDocumentWithoutValues(join(out, 'manifest.json'), 'rebuild');
  assert.equal(migration.work?.on, '1');
});
