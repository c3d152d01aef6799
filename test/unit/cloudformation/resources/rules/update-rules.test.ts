import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject, JsonValue } from '../../../../../src/base/common/index.ts';
import { getResourceDefinition } from '../../../../../src/cloudformation/resources/registry.ts';

interface Row {
  readonly what: string;
  readonly type: string;
  readonly from: JsonObject;
  readonly to: JsonObject;
  readonly expected?: RegExp;
}

const TABLE = 'AWS::DynamoDB::Table';
const DATABASE = 'AWS::RDS::DBInstance';
const USERS = 'AWS::Cognito::UserPool';
const indexes = (...names: string[]) => ({
  GlobalSecondaryIndexes: names.map((IndexName) => ({ IndexName, KeySchema: [] })),
});
const postgres = (more: JsonObject) => ({ Engine: 'postgres', ...more });
const attribute = (Name: string, AttributeDataType: JsonValue = 'String') => ({
  Name,
  AttributeDataType,
});

const rows: readonly Row[] = [
  { what: 'an added index', type: TABLE, from: {}, to: indexes('a') },
  {
    what: 'a renamed index',
    type: TABLE,
    from: indexes('a', 'b'),
    to: indexes('a', 'c'),
    expected: /^Cannot perform more than one GSI creation or deletion in a single update$/,
  },
  {
    what: 'an index with another key',
    type: TABLE,
    from: indexes('a'),
    to: { GlobalSecondaryIndexes: [{ IndexName: 'a', KeySchema: [{ AttributeName: 'day' }] }] },
    expected: /^Cannot update GSI's properties other than Provisioned Throughput/,
  },
  {
    what: 'more storage',
    type: DATABASE,
    from: postgres({ AllocatedStorage: '20' }),
    to: postgres({ AllocatedStorage: '100' }),
  },
  {
    what: 'less storage',
    type: DATABASE,
    from: postgres({ AllocatedStorage: '100' }),
    to: postgres({ AllocatedStorage: '20', StorageType: 'gp3' }),
    expected: /^Invalid storage size for engine name postgres and storage type gp3: 20$/,
  },
  {
    what: 'a newer engine',
    type: DATABASE,
    from: postgres({ EngineVersion: '16.9' }),
    to: postgres({ EngineVersion: '16.10' }),
  },
  {
    what: 'the latest minor version',
    type: DATABASE,
    from: postgres({ EngineVersion: '16.9' }),
    to: postgres({ EngineVersion: '16' }),
  },
  {
    what: 'an older engine',
    type: DATABASE,
    from: postgres({ EngineVersion: '16.10' }),
    to: postgres({ EngineVersion: '16.9' }),
    expected: /^Cannot upgrade postgres from 16\.10 to 16\.9$/,
  },
  {
    what: 'the next major version',
    type: DATABASE,
    from: postgres({ EngineVersion: '15.4' }),
    to: postgres({ EngineVersion: '16.1' }),
    expected: /^The AllowMajorVersionUpgrade flag must be present/,
  },
  {
    what: 'an allowed major upgrade',
    type: DATABASE,
    from: postgres({ EngineVersion: '15.4' }),
    to: postgres({ EngineVersion: '16.1', AllowMajorVersionUpgrade: 'true' }),
  },
  {
    what: 'the next major version of MySQL',
    type: DATABASE,
    from: { Engine: 'mysql', EngineVersion: '8.0.39' },
    to: { Engine: 'mysql', EngineVersion: '8.4.3' },
    expected: /^The AllowMajorVersionUpgrade flag must be present/,
  },
  {
    what: 'the newest of the same major version of MySQL',
    type: DATABASE,
    from: { Engine: 'mysql', EngineVersion: '8.0.39' },
    to: { Engine: 'mysql', EngineVersion: '8.0' },
  },
  {
    what: 'an added attribute',
    type: USERS,
    from: { Schema: [attribute('shop')] },
    to: { Schema: [attribute('shop'), attribute('team')] },
  },
  {
    what: 'an attribute of another type',
    type: USERS,
    from: { Schema: [attribute('shop')] },
    to: { Schema: [attribute('shop', 'Number')] },
    expected: /^Existing schema attributes cannot be modified or deleted\.$/,
  },
];

for (const { what, type, from, to, expected } of rows) {
  test(`${type}, ${what}: ${expected === undefined ? 'accepted' : 'rejected'}`, () => {
    const failure = getResourceDefinition(type).updateRule?.(from, to)?.message;
    if (expected === undefined) assert.equal(failure, undefined);
    else assert.match(failure ?? '', expected);
  });
}
