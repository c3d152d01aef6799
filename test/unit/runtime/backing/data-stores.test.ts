import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { createResourceStore, putResource } from '../../../../src/aws/resources/index.ts';
import type { JsonObject } from '../../../../src/base/common/index.ts';
import type { Stack } from '../../../../src/cloudformation/engine/index.ts';
import { describeAccess } from '../../../../src/runtime/backing/data/additions.ts';
import { findMountedDirectory } from '../../../../src/runtime/backing/data/file-systems.ts';
import { describeServer } from '../../../../src/runtime/backing/data/servers.ts';
import { listMissingSetup } from '../../../../src/runtime/backing/data/setup.ts';
import { findServerLimit } from '../../../../src/runtime/containers/backing/server-limits.ts';
import {
  type ContainerTask,
  issueCertificate,
  loadAuthority,
} from '../../../../src/runtime/containers/index.ts';
import { supports } from '../../../support/platform.ts';

type Resource = readonly [type: string, id: string, model: JsonObject];

const HOST = 'db.abc.us-east-1.rds.amazonaws.com';
const Endpoint = { Address: HOST, Port: '5432' };
const database = (more: JsonObject = {}): Resource => [
  'RDS::DBInstance',
  'db',
  { Engine: 'postgres', EngineVersion: '16.4', Endpoint, ...more },
];
const cache = (more: JsonObject, type = 'ReplicationGroup'): Resource => [
  `ElastiCache::${type}`,
  'cache',
  { Endpoint, ...more },
];
const proxy = (more: JsonObject = {}): readonly Resource[] => [
  ['RDS::DBProxy', 'Proxy', more],
  ['RDS::DBProxyTargetGroup', 'group', { DBProxyName: 'Proxy', DBInstanceIdentifiers: ['db'] }],
];

function createStore(resources: readonly Resource[]) {
  const store = createResourceStore();
  for (const [type, id, model] of resources) putResource(store, `AWS::${type}`, id, model);
  return store;
}

/** Describes the server behind the first resource. */
function findServer(resources: readonly Resource[]) {
  const [type, id = ''] = resources[0] ?? [];
  return describeServer(createStore(resources), { type: `AWS::${type}`, id });
}

const SERVERS: readonly [what: string, resources: readonly Resource[], expected: string][] = [
  ['PostgreSQL 16', [database()], 'db postgres:16 required'],
  ['PostgreSQL 14', [database({ EngineVersion: '14.9' })], 'db postgres:14 offered'],
  ['an unknown version', [database({ EngineVersion: 'x; y' })], 'db postgres:17 required'],
  ['an external group', [database({ DBParameterGroupName: 'x' })], 'db postgres:16 offered'],
  [
    'a group that turns TLS off',
    [
      database({ DBParameterGroupName: 'x' }),
      ['RDS::DBParameterGroup', 'x', { Parameters: { 'rds.force_ssl': '0' } }],
    ],
    'db postgres:16 offered',
  ],
  ['a proxy', [...proxy(), database()], 'db postgres:16 offered'],
  ['a proxy with TLS', [...proxy({ RequireTLS: true }), database()], 'db postgres:16 required'],
  ['a proxy of an external database', proxy(), 'its database is not in a local stack'],
  [
    'a read replica',
    [
      ['RDS::DBInstance', 'replica', { SourceDBInstanceIdentifier: 'arn:aws:rds:::db:db' }],
      database(),
    ],
    'db postgres:16 required',
  ],
  [
    'a replica of itself',
    [database({ SourceDBInstanceIdentifier: 'db' })],
    'its database is not in a local stack',
  ],
  [
    'an Aurora instance',
    [
      database({ DBClusterIdentifier: 'Main' }),
      [
        'RDS::DBCluster',
        'main',
        { Engine: 'aurora-mysql', EngineVersion: '5.7.mysql_aurora.2.12.1', Endpoint },
      ],
    ],
    'main mysql:5.7 offered',
  ],
  [
    'MariaDB',
    [database({ Engine: 'mariadb', EngineVersion: '10.11.9' })],
    'db mariadb:10.11 offered',
  ],
  ['Oracle', [database({ Engine: 'oracle-ee' })], 'the engine oracle-ee has no local server'],
  ['Redis 5', [cache({ EngineVersion: '5.0.6' })], 'cache redis:5 off'],
  [
    'Redis 5 with encryption',
    [cache({ EngineVersion: '5.0.6', TransitEncryptionEnabled: true })],
    'cache redis:6 required',
  ],
  ['Redis 6.x', [cache({ EngineVersion: '6.x' })], 'cache redis:6 off'],
  [
    'serverless Valkey',
    [cache({ Engine: 'valkey' }, 'ServerlessCache')],
    'cache valkey/valkey:8 required',
  ],
  ['Memcached', [cache({ Engine: 'memcached' })], 'the engine memcached has no local server'],
];

for (const [Engine, before, from, parameter] of [
  ['postgres', '14.13', '15', 'rds.force_ssl'],
  ['aurora-postgresql', '16.9', '17.5', 'rds.force_ssl'],
  ['mariadb', '11.4.5', '11.8.3', 'require_secure_transport'],
  ['mariadb', '10.11.9', '12.3', 'require_secure_transport'],
  ['mysql', '8.4.5', '9.7.1', 'require_secure_transport'],
  ['aurora-mysql', '8.0.mysql_aurora.3.08.0', '8.4.mysql_aurora.8.4.7', 'require_secure_transport'],
] as const) {
  test(`${Engine} ${from} requires TLS and ${before} does not, unless its parameter group disagrees`, () => {
    const kind = Engine.startsWith('aurora') ? 'DBCluster' : 'DB';
    const findTls = (EngineVersion: string, Parameters: JsonObject) => {
      const model = { Engine, EngineVersion, Endpoint, [`${kind}ParameterGroupName`]: 'x' };
      const server = findServer([
        [kind === 'DB' ? 'RDS::DBInstance' : 'RDS::DBCluster', 'db', model],
        [`RDS::${kind}ParameterGroup`, 'x', { Parameters }],
      ]);
      return typeof server === 'string' ? server : server.tls;
    };
    assert.deepEqual([findTls(before, {}), findTls(from, {})], ['offered', 'required']);
    assert.equal(findTls(before, { [parameter]: 'ON' }), 'required');
    assert.equal(findTls(from, { [parameter]: 0 }), 'offered');
  });
}

for (const [what, resources, expected] of SERVERS) {
  test(`the local server for ${what}: ${expected}`, () => {
    const server = findServer(resources);
    assert.equal(
      typeof server === 'string' ? server : `${server.resource.id} ${server.image} ${server.tls}`,
      expected,
    );
  });
}

function findAccess(more: JsonObject, value: string, ports = [5432], port = 5432) {
  const server = findServer([database(more)]);
  assert(typeof server !== 'string');
  const containers = [
    { name: 'app', environment: [{ name: 'URL', value }], command: [], secrets: [] },
  ];
  const task = { spec: { networkMode: 'awsvpc', containers } } as unknown as ContainerTask;
  const endpoint = {
    kind: 'database',
    resource: server.resource,
    host: HOST,
    ports,
    location: null,
  } as const;
  const { image } = server;
  const local = { name: 'Db', image, official: image, address: '10.0.0.2', trust: 'volume' };
  return describeAccess(task, { container: 'app', endpoint, port }, server, local);
}

test('only what a local server lacks is reported as unavailable', () => {
  const list = (...args: Parameters<typeof findAccess>) =>
    findAccess(...args).unavailable?.map(({ name }) => name);
  assert.deepEqual(list({}, '?sslmode=require'), []);
  assert.deepEqual(list({}, '?sslmode=verify-full'), ['a certificate from Amazon for Db']);
  assert.deepEqual(list({}, '?sslrootcert=/overcast-cfn/tls/ca.pem'), []);
  assert.deepEqual(list({ DBSnapshotIdentifier: 'old' }, ''), ['the restored data of Db']);
  assert.deepEqual(list({ DBSnapshotIdentifier: '' }, ''), []);
  assert.deepEqual(list({ EnableIAMDatabaseAuthentication: true }, ''), [
    'IAM authentication of Db',
  ]);
  assert.deepEqual(list({}, '', [5432, 5433], 5433), [HOST]);
  assert.deepEqual(list({}, '', [5432], 3306), [], 'a wrong port fails on AWS too');
});

test('a container does not trust a database by default, as on AWS', () => {
  assert.equal(findAccess({}, '').environment, undefined);
});

test('a custom resource that is given a database may change it', () => {
  const list = (...resources: readonly [type: string, value: string][]) => {
    const entries = resources.map(([type, value], index) => {
      return { logicalId: `R${index}`, type, properties: { value } };
    });
    const stack = { deletedAtMs: null, resources: { ...entries } } as unknown as Stack;
    return listMissingSetup([stack], { hosts: [HOST], password: undefined });
  };
  assert.deepEqual(list(['Custom::User', HOST]), ['the changes that R0 may make to the data']);
  assert.equal(list(['Custom::User', ''], ['AWS::Lambda::Function', HOST]).length, 1);
  assert.deepEqual([list(['Custom::Other', '']), list(['AWS::Lambda::Function', HOST])], [[], []]);
});

test('a rejected certificate or missing extension is a limit of the local server', () => {
  const find = (line: string, provided = [HOST]) =>
    findServerLimit(
      'app',
      { logTail: [line] },
      { dependencies: { provided, emulated: [], unavailable: [], relays: [] } },
    )?.text;
  const untrusted = 'Error: self-signed certificate in certificate chain';
  assert.match(find(untrusted) ?? '', /rejects a certificate/);
  assert.match(find('ERROR: extension "vector" is not available') ?? '', /extension vector/);
  assert.equal(find(untrusted, ['api']), undefined);
  assert.equal(find('no pg_hba.conf entry for host "10.0.0.3", no encryption'), undefined);
});

test('a mounted directory stays inside its file system', () => {
  const find = (rootDirectory: string) => findMountedDirectory(createStore([]), { rootDirectory });
  assert.deepEqual(find('../../etc/'), { path: '/etc', uid: 0, gid: 0, mode: 0o755 });
  assert.equal(find('/a/..'), undefined);
});

test('a state directory keeps one private authority, which signs server certificates', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'overcast-tls-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const authority = await loadAuthority({ stateDir: folder, isEphemeral: true });
  assert.deepEqual(await loadAuthority({ stateDir: folder, isEphemeral: true }), authority);
  if (supports('fileModes')) {
    for (const path of ['tls', 'tls/ca.key', 'tls/ca.pem'])
      assert.equal(statSync(join(folder, path)).mode & 0o077, 0, path);
  }
  const issued = new X509Certificate((await issueCertificate(authority, [HOST])).certificate);
  assert(issued.verify(new X509Certificate(authority.certificate).publicKey));
  assert.deepEqual([issued.checkHost(HOST), issued.checkHost('other')], [HOST, undefined]);
});
