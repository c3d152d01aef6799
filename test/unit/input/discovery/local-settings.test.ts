import assert from 'node:assert/strict';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { nextInt, seedRandom, UserError } from '../../../../src/base/common/index.ts';
import { loadProject } from '../../../../src/deploy/project/load-project.ts';
import { findOnlyTarget } from '../../../../src/features/project/only-target.ts';
import { formatEntries } from '../../../../src/features/stacks/setup/format-entry.ts';
import { check } from '../../../../src/index.ts';
import { findBundlePath } from '../../../../src/input/discovery/bundle-paths.ts';
import {
  listProjectFiles,
  readProjectConfig,
  readSetupHints,
} from '../../../../src/input/discovery/index.ts';
import { inventSecret } from '../../../../src/runtime/backends/containers/invented-secrets.ts';
import { generateFiles } from '../../../docker/setup-project.ts';
import { writeFiles } from '../../../integration/check/sample-project.ts';
import { createTempDir } from '../../../support/command.ts';
import { forEachSeed } from '../../../support/seeds.ts';

const PROJECT = {
  database: 'other stack',
  wiring: 'parameters',
  migration: 'task',
  image: 'beside',
} as const;

function write(t: TestContext, files: Record<string, string>): string {
  const directory = createTempDir(t);
  writeFiles(directory, files);
  return directory;
}

test('an appended block adds its entries to any earlier file, with their lines', (t) => {
  const texts = [
    'a b',
    'true',
    '{{database:data/Db:url}}',
    '# no comment',
    'say "x"',
    '1.0',
    'ü: \\',
  ];
  const earlier = [
    '',
    'region: eu-west-1\r\n',
    '{\n  "region": "eu-west-1"\n}\n',
    'containers:\n  web:\n    environment: { OLD: x }\nsecrets: { a: b }\n',
  ];
  forEachSeed(30, (seed) => {
    const random = seedRandom(String(seed));
    const pick = (from: readonly string[]) => from[nextInt(random, from.length)] ?? '';
    const [before, value, name] = [pick(earlier), pick(texts), pick(['/a/b', 'arn:aws:x', 'null'])];
    const block = formatEntries([
      { path: ['secrets', name], value },
      { path: ['containers', 'web', 'environment', 'NEW'], value },
      { path: ['containers', 'web', 'preStart', 'command'], value: [value, 'x'] },
      { path: ['containers', 'job', 'environment', 'OPEN'], value, isOpen: true },
    ]);
    const config = readProjectConfig(
      write(t, { 'overcast-cfn.yml': `${before}${block.join('\n')}\n` }),
    );
    const { containers, secrets } = config?.settings ?? {};
    assert.deepEqual(containers?.['web']?.environment, {
      ...(before.includes('OLD') && { OLD: 'x' }),
      NEW: value,
    });
    assert.deepEqual(
      [secrets?.[name], containers?.['web']?.preStart?.command],
      [value, [value, 'x']],
    );
    assert.equal(containers?.['job'], undefined);
    assert.equal(config?.locate(['secrets', name]).line, before.split('\n').length + 1);
  });
});

test('a wrong setting is an error with its line', (t) => {
  const cases = [
    ['secrets:\n  a: "{{database:Db:uri}}"', /malformed reference/, 2],
    ['parameters:\n  Host: "{{database:Db}}"', /malformed reference/, 2],
    ['containers:\n  web:\n    preStart: { timeout: 1m }', /missing "command"/, 3],
    ['containers:\n  web:\n    scale: 1.5', /from 0 to 20/, 3],
    ['region: eu-west-1\nsecrets: {}\nsecrets: {}\nregion: eu-west-2', /region twice/, 4],
  ] as const;
  for (const [text, message, line] of cases)
    assert.throws(
      () => readProjectConfig(write(t, { 'overcast-cfn.yml': text })),
      (error) =>
        error instanceof UserError && message.test(error.message) && error.span?.line === line,
      text,
    );
});

test('the settings for containers change nothing in a simulation', async (t) => {
  const settings = `parameters:\n  DbHost: "{{database:data/Database:host}}"\nsecrets: { /shop/login: x }\ncontainers:\n  web: { scale: 2, preStart: { task: Schema } }\n`;
  const run = async (config: string) => {
    const directory = write(t, {
      ...generateFiles({ ...PROJECT, isIdle: true }),
      'overcast-cfn.yml': config,
    });
    const { result } = await check({ directory });
    const { project } = await loadProject({ directory });
    const summary = [
      result.verdict,
      result.stacks.map((one) => one.stackName),
      result.diagnosis.map((one) => one.code),
      result.inventions,
    ];
    return { summary, providers: project.local?.providers };
  };
  const [plain, configured] = [await run(''), await run(settings)];
  assert.deepEqual(configured.summary, plain.summary);
  assert.deepEqual(configured.providers, [['data'], ['web']]);
});

test('a proposed migration never erases data', (t) => {
  const scripts = {
    'migrate:reset': 'prisma migrate reset',
    'db:migrate': 'knex migrate:rollback --all && knex migrate:latest',
    'migration:generate': 'typeorm migration:generate',
    migrate: 'node migrate.js',
    'db:setup': 'npm run start-over && npm run migrate',
    'start-over': 'knex migrate:rollback',
    'migrate:prod': 'node dist/migrate.js',
  };
  const overrides = (command: string[]) =>
    JSON.stringify({ containerOverrides: [{ name: 'api', command }] });
  const directory = write(t, {
    'package.json': JSON.stringify({ scripts }),
    'api/alembic.ini': '',
    'migrate.js': "console.error('Usage: migrate.js <file.sql>');",
    'db/schema.sql': 'CREATE TABLE IF NOT EXISTS notes (id int);',
    'overrides.json': overrides(['rake', 'db:migrate']),
    'release.sh': `docker push x\naws ecs run-task --overrides '${overrides(['php', 'artisan', 'migrate:fresh'])}'\naws ecs run-task --overrides file://overrides.json\n`,
    '.env.example':
      'DATABASE_URL=postgresql+asyncpg://app:hunter2@localhost/app\nAPI_KEY=real-key\nMAIL_PORT=587\n',
  });
  const hints = readSetupHints(listProjectFiles(directory));
  assert.deepEqual(
    hints.migrations.map(({ command }) => command),
    [
      ['rake', 'db:migrate'],
      'alembic upgrade head',
      'npm run migrate:prod',
      'npm run migrate -- db/schema.sql',
    ],
  );
  assert.deepEqual(['DATABASE_URL', 'API_KEY', 'MAIL_PORT'].map(hints.listExamples), [
    [],
    [],
    ['587'],
  ]);
  const harmful = [
    'npm run db:migrate',
    'manage.py migrate notes zero',
    'goose redo',
    'URL=postgres://a@db/b migrate',
  ];
  assert.deepEqual([...harmful, 'npm run migrate'].filter(hints.isHarmful), harmful);
  assert.equal(hints.findScheme('DATABASE_URL'), 'postgresql+asyncpg');
});

test('without a target, the only template that has a service is taken', async (t) => {
  const files = generateFiles(PROJECT);
  const directory = write(t, files);
  assert.match(String(await findOnlyTarget({ target: directory })), /web\.yml$/);
  writeFiles(directory, { 'other.yml': files['./web.yml'] });
  assert.equal(await findOnlyTarget({ target: directory }), undefined);
});

test('an invented secret has the form that its name promises', () => {
  const world = { accounts: {}, docker: {}, engine: { stacks: {} } };
  const invent = (id: string) => inventSecret({ service: 'secretsmanager', id }, [], [world]);
  assert.ok(URL.canParse(invent('shop/corsOrigin')));
  assert.match(`${invent('shop/smtp-port')} ${invent('JWT_TTL')}`, /^\d+ \d+$/);
  for (const id of ['shop/database-url', 'shop/report', 'shop/discount'])
    assert.match(invent(id), /^[a-z\d]{32}$/);
});

test('the directory of a bucket stays inside the repository', async (t) => {
  const directory = write(t, generateFiles(PROJECT));
  symlinkSync(createTempDir(t), join(directory, 'linked'), 'junction');
  for (const path of ['../site', 'linked', 'linked/site']) {
    writeFiles(directory, { 'overcast-cfn.yml': `buckets:\n  Site: ${path}\n` });
    await assert.rejects(
      loadProject({ directory }),
      (error) => /outside the repository/.test(error.message) && error.span.line === 2,
    );
  }
});

test('the place of the RDS bundle is read from each form of a Dockerfile', () => {
  const url = 'https://truststore.pki.rds.amazonaws.com/global/global-bundle.pem';
  const cases = [
    [`ADD --chmod=644 ${url} certs/`, '/app/certs/global-bundle.pem'],
    [`ADD ${url} /etc/ca.pem`, '/etc/ca.pem'],
    ['COPY ["keys/rds-ca.pem", "."]', '/app/rds-ca.pem'],
    [`RUN apk add curl && \\\r\n  curl -fsSLo /tls/db.pem "${url}"`, '/tls/db.pem'],
    [`RUN curl -O ${url} && echo a > b.pem`, '/app/global-bundle.pem'],
    [`RUN wget -P /opt ${url}`, '/opt/global-bundle.pem'],
    [`RUN wget --output-document=$HOME/a.pem ${url}`, undefined],
    [`# ADD ${url} /\nCOPY records.pem /`, undefined],
  ];
  for (const [line, path] of cases)
    assert.equal(findBundlePath(`FROM node\nWORKDIR /app\n${line}\n`), path, line);
});
