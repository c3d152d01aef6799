// Laws about what a container gets in place of its real values, and about the step after its crash.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { runCheck } from '../../src/features/check/run-check.ts';
import { resolveRequest } from '../../src/features/project/resolve-request.ts';
import { runDeploy } from '../../src/features/stacks/deploy.ts';
import { parseConfig } from '../../src/input/discovery/config-format.ts';
import { CLUSTER, toFargateService } from '../support/deployed-text.ts';
import { createChooser } from '../support/generated-project.ts';
import { writeProjectFolder } from '../support/project-folder.ts';
import { listSeeds, SEEDS } from '../support/seeds.ts';
import { createVirtualEngine } from '../support/virtual-engine.ts';

const POSTGRES = 'postgresql://test:test@postgres.test:5432/test';
const variables = (values: object) =>
  `Environment: [${Object.entries(values).map(([name, text]) => `{ Name: ${name}, Value: ${text} }`)}]`;
const secrets = (...names: readonly string[]) =>
  `Secrets: [${names.map((name) => `{ Name: ${name}, ValueFrom: /shop/${name} }`)}]`;

function openProject(
  t: TestContext,
  { container, head = '', more = '', files = {}, run = {}, service: settings = '' },
) {
  const service = toFargateService({
    container: `Image: public.ecr.aws/shop/web:1, ${container}`,
    service: settings,
    task: "ExecutionRoleArn: 'arn:aws:iam::000000000000:role/start'",
  });
  const template = `${head}\n${CLUSTER}${service}\n  ${more}`;
  const directory = writeProjectFolder(t, { 'web.yml': template, ...files });
  const { workspace, containers } = createVirtualEngine(() => run);
  const notes: string[] = [];
  const options = { runtime: 'docker', predict: false, note: (text) => void notes.push(text) };
  const conclude = ({ result }) => ({ result, notes, inputs: containers.at(-1)?.inputs ?? [] });
  return {
    directory,
    async deploy(given = {}) {
      const request = { target: join(directory, 'web.yml'), invent: true, ...options, ...given };
      return conclude(await runDeploy(workspace, await resolveRequest(request)));
    },
    check: async () => conclude(await runCheck(workspace, { directory, ...options })),
  };
}

/** The ways in which a URL is left open, with the scheme that the project shows. */
const OPEN_URLS = [
  (name, scheme) => ({
    head: 'Parameters: { ServerUrl: { Type: String, NoEcho: true } }',
    container: variables({ [name]: '!Ref ServerUrl' }),
    files: { '.env.example': `${name}=${scheme}://app@localhost/shop` },
  }),
  (name, scheme) => ({
    container: secrets(name),
    files: { '.env.example': `${name}=${scheme}://app@localhost/shop` },
  }),
  (name, scheme) => ({
    head: 'Parameters: { Address: { Type: String } }',
    container: variables({ [name]: '!Ref Address' }),
    files: {
      'compose.yml': `services:\n  web:\n    environment:\n      ${name}: ${scheme}://db/shop`,
    },
  }),
  (name, scheme) => ({
    head: 'Parameters: { Host: { Type: String } }',
    container: variables({ [name]: `!Sub '${scheme}://app:pw@\${Host}:1234/shop'` }),
  }),
  (name, scheme) => ({ container: variables({ [name]: `'${scheme}://app:pw@db.acme.com/shop'` }) }),
];
const DATABASE = (engine) =>
  `Own: { Type: AWS::RDS::DBInstance, Properties: { Engine: ${engine}, DBInstanceClass: db.t4g.micro, AllocatedStorage: '20', MasterUsername: app, ManageMasterUserPassword: true } }`;
const CACHE =
  'Own: { Type: AWS::ElastiCache::CacheCluster, Properties: { Engine: redis, CacheNodeType: cache.t4g.micro, NumCacheNodes: 1 } }';
/** The variable, its scheme, the value of the test server, and a resource that has such a server. */
const SERVERS = [
  ['DATABASE_URL', 'postgresql', POSTGRES, DATABASE('postgres')],
  ['DB_URL', 'postgresql+asyncpg', POSTGRES.replace(':', '+asyncpg:'), DATABASE('postgres')],
  ['DATABASE_URL', 'mysql', 'mysql://test:test@mysql.test:3306/test', DATABASE('mysql')],
  ['CACHE_URL', 'redis', 'redis://redis.test:6379/', CACHE],
] as const;

for (const seed of listSeeds(Math.ceil(SEEDS / 12)))
  test(`an open URL gets a test server, unless a stack has one or the user says otherwise (SEED=${seed})`, async (t) => {
    const { one } = createChooser(seed);
    const [name, scheme, value, resource] = one(SERVERS);
    const project = OPEN_URLS[seed % OPEN_URLS.length](name, scheme);
    const story = JSON.stringify(project);
    const { inputs, result } = await openProject(t, project)[one(['deploy', 'check'])]();
    assert.deepEqual(inputs, [`${name}=${value}`], story);
    assert.match(result.assumptions.join(), new RegExp(`empty test server in ${name}`));

    const files = one([
      { 'overcast-cfn.yml': 'containers: { storefront: { servers: [] } }' },
      { 'overcast-cfn.yml': `containers: { storefront: { environment: { ${name}: own } } }` },
      { 'data.yml': `Resources:\n  ${resource}` },
    ]);
    const twin = await openProject(t, {
      ...project,
      files: { ...project.files, ...files },
    }).deploy();
    assert.doesNotMatch(twin.inputs.join(), /\.test:|acme/, JSON.stringify([project, files]));
  });

for (const [title, project, given] of [
  ['nothing shows the engine', { container: secrets('DATABASE_URL') }],
  [
    'the engine does not run here',
    {
      container: secrets('DATABASE_URL', 'PGUSER'),
      files: { '.env.example': 'DATABASE_URL=sqlserver://db' },
    },
  ],
  [
    'only the password for a sidecar is invented',
    {
      head: 'Parameters: { Password: { Type: String, NoEcho: true } }',
      container: variables({
        DATABASE_URL: `!Sub 'postgres://app:\${Password}@localhost:5432/shop'`,
      }),
    },
  ],
  [
    'a stack runs that database as a container',
    {
      container: secrets('POSTGRES_URL'),
      files: { 'data.yml': CLUSTER + toFargateService({ container: "Image: 'postgres:17'" }) },
    },
  ],
  [
    'nothing is to be invented',
    { container: variables({ DATABASE_URL: "'postgres://app:pw@db.acme.com/shop'" }) },
    { invent: false },
  ],
] as const)
  test(`a container gets no test server if ${title}`, async (t) => {
    const { inputs, result } = await openProject(t, project).deploy(given);
    assert.equal(result.verdict, 'stable');
    assert.doesNotMatch(inputs.join(), /\.test:|acme/);
  });

test('the login beside a JDBC URL is that of the test server', async (t) => {
  const login = variables({
    SPRING_DATASOURCE_URL: "'jdbc:postgresql://db.acme.com/shop'",
    SPRING_DATASOURCE_USERNAME: 'app',
  });
  const { inputs } = await openProject(t, { container: login }).deploy();
  assert.deepEqual(inputs, [
    'SPRING_DATASOURCE_URL=jdbc:postgresql://postgres.test:5432/test',
    'SPRING_DATASOURCE_USERNAME=test',
  ]);
});

test('the numbered databases of a cache stay apart', async (t) => {
  const urls = {
    CACHE_URL: "'redis://cache.acme.com/0'",
    BROKER_URL: "'redis://cache.acme.com/1'",
  };
  const { inputs } = await openProject(t, { container: variables(urls) }).deploy();
  assert.deepEqual(inputs, [
    'CACHE_URL=redis://redis.test:6379/0',
    'BROKER_URL=redis://redis.test:6379/1',
  ]);
});

test('a service without tasks gets its step although the stack is removed', async (t) => {
  const project = { container: 'Essential: true', service: 'DesiredCount: 0' };
  const { result } = await openProject(t, project).deploy({ remove: true });
  assert.deepEqual(result.setup.options, ['--scale', 'Web=1']);
});

test('a later secrets file takes a running container from its test server', async (t) => {
  const files = { 'secrets.json': '{ "/shop/POSTGRES_URL": "postgres://mine/shop" }' };
  const { deploy, directory } = openProject(t, { container: secrets('POSTGRES_URL'), files });
  assert.deepEqual((await deploy()).inputs, [`POSTGRES_URL=${POSTGRES}`]);
  const { inputs } = await deploy({ secretsFile: join(directory, 'secrets.json') });
  assert.deepEqual(inputs, ['POSTGRES_URL=postgres://mine/shop']);
});

test('the details name the origin of each input, and no value', async (t) => {
  const environment = variables({
    MODE: 'sesame',
    CLUSTER: '!Ref Cluster',
    WORKERS: 2,
    REGION: '!Ref Given',
    SEARCH: "'amqps://mq.acme.com'",
  }).replace('[', "[!If [IsLive, { Name: TRACING, Value: 'on' }, !Ref AWS::NoValue], ");
  const { notes } = await openProject(t, {
    head: 'Parameters: { Given: { Type: String } }\nConditions: { IsLive: !Equals [!Ref Given, live] }',
    container: `${environment}, ${secrets('SIGNING_KEY', 'REDIS_URL')}`,
    files: { 'overcast-cfn.yml': 'containers: { storefront: { environment: { WORKERS: 4711 } } }' },
  }).deploy({ parameterOverrides: { Given: 'north' } });
  assert.deepEqual(
    notes.filter((one) => one.startsWith('Inputs of')),
    [
      'Inputs of container storefront: MODE (from the template); CLUSTER (from a local resource); REGION, WORKERS (from you); REDIS_URL (from an empty test server); SIGNING_KEY (invented); SEARCH (withheld as possibly live); TRACING (left out by a condition)',
    ],
  );
});

const ENTRIES = /^(# )?containers:[\s\S]*/m;

for (const [names, error, servers, values] of [
  [
    ['DATABASE_URL'],
    'sqlalchemy.exc.ArgumentError: bad URL',
    ['postgres'],
    { DATABASE_URL: POSTGRES },
  ],
  [
    ['DB_HOST', 'DB_USER'],
    'pymysql.err.OperationalError: no host',
    ['mysql'],
    { DB_HOST: 'mysql.test', DB_USER: 'test' },
  ],
  [
    ['DATABASE_URL'],
    'MongoParseError: Invalid scheme in the database URL',
    ['mongo'],
    { DATABASE_URL: 'mongodb://test:test@mongo.test:27017/test' },
  ],
  [
    ['SIGNING_KEY', 'API_TOKEN'],
    'ValueError: SIGNING_KEY must be a PEM key',
    undefined,
    { SIGNING_KEY: '<test value>' },
  ],
] as const)
  test(`deploy and check print the same entries for "${error}"`, async (t) => {
    const project = {
      container: secrets(...names),
      run: { exitsAfter: 0.5, isExcused: true, error },
    };
    const { block } = (await openProject(t, project).deploy()).result.setup;
    const { diagnosis } = (await openProject(t, project).check()).result;
    const { hint } = diagnosis.find(({ code }) => code === 'ONLY-HERE');
    assert.equal(ENTRIES.exec(hint)?.[0], block);
    const entry = parseConfig(block.replaceAll('# ', ''), 'overcast-cfn.yml').containers.storefront;
    assert.deepEqual(
      [entry.servers?.map(({ engine }) => engine), entry.environment],
      [servers, values],
    );
  });

for (const [error, advice] of [
  ['DOCKER ERROR: .env file not found in container!', /The container reports a missing file/],
  ['urllib.error.URLError: Temporary failure in name resolution', /The container cannot reach/],
  ['ValueError: SIGNING_KEY must be a PEM key', /SIGNING_KEY, which its error points to/],
] as const)
  test(`the advice of check for "${error}" blames an input only if the error names it`, async (t) => {
    const run = { exitsAfter: 0.5, isExcused: true, error };
    const { result } = await openProject(t, { container: secrets('SIGNING_KEY'), run }).check();
    assert.match(result.diagnosis.find(({ code }) => code === 'ONLY-HERE').hint, advice);
  });
