import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createResourceStore, putResource } from '../../../../src/aws/resources/index.ts';
import {
  createSecretsState,
  getSecretKeys,
  getSecretString,
} from '../../../../src/aws/secretsmanager/index.ts';
import type { JsonObject } from '../../../../src/base/common/index.ts';

const ARN = 'arn:aws:secretsmanager:us-east-1:123456789012:secret:shop-AbCdEf';
const LOGIN = '{"username":"shop","password":"p"}';

const attached: readonly {
  readonly type: string;
  readonly target: JsonObject;
  readonly secretId?: string;
  readonly adds: JsonObject;
}[] = [
  {
    type: 'AWS::RDS::DBInstance',
    target: { Engine: 'postgres', DBName: 'shop', Endpoint: { Address: 'db.host', Port: '5432' } },
    adds: {
      engine: 'postgres',
      host: 'db.host',
      port: 5432,
      dbname: 'shop',
      dbInstanceIdentifier: 'main',
    },
  },
  {
    type: 'AWS::RDS::DBCluster',
    target: { Engine: 'aurora-mysql', Endpoint: { Address: 'cluster.host', Port: '3306' } },
    secretId: 'shop',
    adds: {
      engine: 'aurora-mysql',
      host: 'cluster.host',
      port: 3306,
      dbClusterIdentifier: 'main',
    },
  },
  {
    type: 'AWS::DocDB::DBCluster',
    target: { Endpoint: 'docs.host', Port: 27017 },
    adds: { engine: 'mongo', host: 'docs.host', port: 27017, dbClusterIdentifier: 'main' },
  },
];

for (const { type, target, secretId = ARN, adds } of attached) {
  test(`a secret attached to an ${type} contains its connection details`, () => {
    const store = createResourceStore();
    const secret = { Id: ARN, Name: 'shop', SecretString: LOGIN };
    putResource(store, 'AWS::SecretsManager::Secret', ARN, secret);
    putResource(store, type, 'main', target);
    assert.equal(getSecretString(store, ARN), LOGIN);

    const attachment = { SecretId: secretId, TargetId: 'main', TargetType: type };
    putResource(store, 'AWS::SecretsManager::SecretTargetAttachment', ARN, attachment);
    const content = { ...JSON.parse(LOGIN), ...adds };
    assert.deepEqual(JSON.parse(getSecretString(store, ARN) ?? ''), content);
    assert.deepEqual(getSecretKeys(createSecretsState(), store, ARN), Object.keys(content));
  });
}
