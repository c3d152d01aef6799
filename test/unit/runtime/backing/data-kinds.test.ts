import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createResourceStore, putResource } from '../../../../src/aws/resources/index.ts';
import { getRegistry } from '../../../../src/deploy/workspace/transaction.ts';
import {
  canReceive,
  findDataKind,
  isStranded,
} from '../../../../src/runtime/backing/data/data-kinds.ts';

const SQL = {
  postgres: 'postgres',
  'aurora-postgresql': 'postgres',
  mysql: 'mysql',
  'aurora-mysql': 'mysql',
  mariadb: 'mariadb',
};
const CACHE = { none: 'redis', redis: 'redis', valkey: 'valkey' };
const ENGINES = [...Object.keys(SQL), ...Object.keys(CACHE), 'docdb', 'memcached', 'oracle-ee'];

/** The kind of data, or that of each engine. No other type or engine can receive any. */
const RECEIVERS = {
  'AWS::Cognito::UserPool': 'user pool',
  'AWS::DocDB::DBCluster': { none: 'mongo', docdb: 'mongo' },
  'AWS::DynamoDB::GlobalTable': 'table',
  'AWS::DynamoDB::Table': 'table',
  'AWS::EFS::FileSystem': 'file system',
  'AWS::ElastiCache::CacheCluster': CACHE,
  'AWS::ElastiCache::ReplicationGroup': CACHE,
  'AWS::ElastiCache::ServerlessCache': CACHE,
  'AWS::RDS::DBCluster': SQL,
  'AWS::RDS::DBInstance': SQL,
  'AWS::S3::Bucket': 'bucket',
};

/** Every resource looks like a server, so that only its type can rule it out. */
function create(type: string, engine = 'none', more = {}, store = createResourceStore()) {
  const id = `resource-${Object.keys(more).length}`;
  const model = {
    Endpoint: { Address: 'host', Port: '1' },
    ...(engine !== 'none' && { Engine: engine }),
    ...more,
  };
  putResource(store, type, id, model);
  return [store, { type, id }] as const;
}

const toVolume = (type: string, image?: string) => ({
  resource: { type, id: 'former' },
  name: 'Former',
  stackId: null,
  ...(image && { image }),
});

test('each resource type receives only its kind of data', () => {
  const types = getRegistry().typeNames();
  assert.ok(Object.keys(RECEIVERS).every((type) => types.includes(type)));
  for (const type of types)
    for (const engine of ENGINES) {
      const row = Object(RECEIVERS)[type];
      assert.equal(
        findDataKind(...create(type, engine)),
        typeof row === 'object' ? row[engine] : row,
        `${type} ${engine}`,
      );
    }
});

test('a member of a cluster and a read replica receive no data', () => {
  for (const [owner, type, engine, link] of [
    ['AWS::RDS::DBCluster', 'AWS::RDS::DBInstance', 'aurora-mysql', 'DBClusterIdentifier'],
    ['AWS::RDS::DBInstance', 'AWS::RDS::DBInstance', 'mysql', 'SourceDBInstanceIdentifier'],
    ['AWS::DocDB::DBCluster', 'AWS::DocDB::DBInstance', 'docdb', 'DBClusterIdentifier'],
  ] as const) {
    const [store, source] = create(owner, engine);
    const member = create(type, engine, { [link]: source.id }, store);
    assert.equal(canReceive(...member, toVolume(type)), false, link);
    assert.equal(canReceive(store, source, toVolume(owner)), true, link);
  }
});

test('a volume fits the resources of the engine or the kind that wrote it', () => {
  for (const [former, image, type, engine, fits] of [
    ['AWS::RDS::DBInstance', 'postgres:15', 'AWS::RDS::DBCluster', 'aurora-postgresql', true],
    ['AWS::RDS::DBInstance', 'postgres:15', 'AWS::RDS::DBInstance', 'mysql', false],
    [
      'AWS::ElastiCache::CacheCluster',
      'valkey/valkey:8',
      'AWS::ElastiCache::ServerlessCache',
      'valkey',
      true,
    ],
    ['AWS::DocDB::DBCluster', 'mongo:7.0', 'AWS::DocDB::DBSubnetGroup', 'none', false],
    ['AWS::DocDB::DBSubnetGroup', 'mongo:7.0', 'AWS::DocDB::DBCluster', 'none', true],
    ['AWS::DynamoDB::Table', undefined, 'AWS::DynamoDB::GlobalTable', 'none', true],
    ['AWS::DynamoDB::Table', undefined, 'AWS::S3::Bucket', 'none', false],
    ['AWS::EFS::FileSystem', undefined, 'AWS::EFS::AccessPoint', 'none', false],
  ] as const) {
    const volume = toVolume(former, image);
    assert.equal(canReceive(...create(type, engine), volume), fits, `${former} to ${type}`);
    assert.equal(isStranded(volume), former.endsWith('SubnetGroup'));
  }
});
