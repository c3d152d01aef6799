import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createStackFolder, summarizeResult } from '../../support/stack-folder.ts';

const Topic = { Type: 'AWS::SNS::Topic' };

function createVolume(properties: object = {}, attributes: object = {}) {
  return { Type: 'AWS::EFS::FileSystem', ...attributes, Properties: properties };
}

for (const [policy, saved] of [
  ['Delete', /the old resource and its data are lost/],
  ['Retain', /Retain keeps the old resource/],
] as const) {
  test(`a replacement names its cause and the effect of ${policy}`, async (t) => {
    const { deploy } = createStackFolder(t);
    const attributes = { UpdateReplacePolicy: policy };
    await deploy({ Resources: { Files: createVolume({}, attributes) } });
    const result = await deploy({
      Resources: { Files: createVolume({ Encrypted: true }, attributes) },
    });
    assert.deepEqual(summarizeResult(result), ['stable', 'warning DATA-LOSS']);
    const [finding] = result.diagnosis;
    assert.match(finding?.title ?? '', /^Changing Encrypted replaces Files/);
    assert.equal(finding?.where?.path, 'Resources/Files/Properties/Encrypted');
    assert.match(finding?.hint ?? '', saved);
    assert.equal(result.stacks[0]?.onAws?.risks, undefined);
  });
}

test('a renamed database is removed with a snapshot, and its successor starts empty', async (t) => {
  const { deploy } = createStackFolder(t);
  const Properties = {
    Engine: 'aurora-postgresql',
    MasterUsername: 'app',
    ManageMasterUserPassword: true,
  };
  const database = { Type: 'AWS::RDS::DBCluster', Properties };
  await deploy({ Resources: { Old: database } });
  const result = await deploy({ Resources: { New: database } });
  assert.deepEqual(summarizeResult(result), ['stable', 'warning DATA-LOSS']);
  assert.match(
    result.diagnosis[0]?.hint ?? '',
    /Snapshot saves a final snapshot.* New starts empty/,
  );
});

test('an update in place and the removal of a stateless resource lose nothing', async (t) => {
  const { deploy } = createStackFolder(t);
  await deploy({ Resources: { Topic, Files: createVolume() } });
  const result = await deploy({
    Resources: { Files: createVolume({ ThroughputMode: 'elastic' }) },
  });
  assert.deepEqual(summarizeResult(result), ['stable']);
});

test('a nested stack loses data when its resource is replaced or the stack is removed', async (t) => {
  const { deploy, diff, write } = createStackFolder(t);
  const Child = { Type: 'AWS::CloudFormation::Stack', Properties: { TemplateURL: 'child.json' } };
  write('child.json', { Resources: { Files: createVolume() } });
  await deploy({ Resources: { Topic, Child } });
  write('child.json', { Resources: { Files: createVolume({ Encrypted: true }) } });
  for (const Resources of [{ Topic, Child }, { Topic }]) {
    const { stacks, diagnosis } = await diff({ Resources });
    assert.deepEqual(
      diagnosis.map(({ code, stackName }) => [code, stackName]),
      [['DATA-LOSS', stacks[0]?.nestedStacks?.[0]]],
    );
    assert.deepEqual(summarizeResult(await deploy({ Resources })), ['stable', 'warning DATA-LOSS']);
  }
});

function createDatabase(properties: object = {}) {
  const Properties = {
    Engine: 'postgres',
    DBInstanceClass: 'db.t4g.micro',
    AllocatedStorage: '20',
    MasterUsername: 'app',
    ManageMasterUserPassword: true,
    ...properties,
  };
  return { Type: 'AWS::RDS::DBInstance', Properties };
}

function createTable(key: string) {
  const Properties = {
    BillingMode: 'PAY_PER_REQUEST',
    AttributeDefinitions: [{ AttributeName: key, AttributeType: 'S' }],
    KeySchema: [{ AttributeName: key, KeyType: 'HASH' }],
  };
  return { Type: 'AWS::DynamoDB::Table', Properties };
}

function createCache(AuthToken: string) {
  const Properties = {
    ReplicationGroupDescription: 'Sessions',
    Engine: 'redis',
    CacheNodeType: 'cache.t4g.micro',
    NumCacheClusters: 2,
    TransitEncryptionEnabled: true,
    AuthToken,
  };
  return { Type: 'AWS::ElastiCache::ReplicationGroup', Properties };
}

function createGroupedDatabase(DBSubnetGroupName: string) {
  const Properties = {
    DBSubnetGroupName,
    DBSubnetGroupDescription: 'Data',
    SubnetIds: ['subnet-0123abcd', 'subnet-4567abcd'],
  };
  return {
    Group: { Type: 'AWS::RDS::DBSubnetGroup', Properties },
    Data: createDatabase({ DBSubnetGroupName: { Ref: 'Group' } }),
  };
}

const UPDATES: readonly (readonly [string, object, object, RegExp])[] = [
  [
    'a conditional replacement that AWS documents is certain',
    { Data: createTable('id') },
    { Data: createTable('key') },
    /^Changing KeySchema replaces Data .* The replacement starts empty/,
  ],
  [
    'a conditional replacement that is not simulated is possible',
    { Data: createCache('a'.repeat(20)) },
    { Data: createCache('b'.repeat(20)) },
    /^Changing AuthToken may replace Data/,
  ],
  [
    'conditional properties that change in place lose nothing',
    { Data: createDatabase() },
    { Data: createDatabase({ MultiAZ: true, BackupRetentionPeriod: 14 }) },
    /^$/,
  ],
  [
    'a replacement through a reference names the referenced resource',
    createGroupedDatabase('a'),
    createGroupedDatabase('b'),
    /^Changing DBSubnetGroupName replaces Data .* DBSubnetGroupName refers to Group/,
  ],
  [
    'a restored database does not start empty',
    { Data: createDatabase() },
    { Data: createDatabase({ DBSnapshotIdentifier: 'nightly' }) },
    /starts with only the data from its DBSnapshotIdentifier/,
  ],
  [
    'a false condition is named',
    { Topic, Data: createVolume() },
    { Topic, Data: createVolume({}, { Condition: 'Never' }) },
    /^The update removes Data .* Its condition Never is now false/,
  ],
];

for (const [title, before, after, expected] of UPDATES) {
  test(`${title}, in diff, a change set and the update`, async (t) => {
    const { deploy, diff } = createStackFolder(t);
    const Conditions = { Never: { 'Fn::Equals': ['a', 'b'] } };
    await deploy({ Conditions, Resources: before }, { predict: false });
    const template = { Conditions, Resources: after };
    for (const { diagnosis } of [
      await diff(template),
      await deploy(template, { execute: false }),
      await deploy(template, { predict: false }),
    ]) {
      const findings = diagnosis.filter(({ severity }) => severity !== 'note');
      assert.match(findings.map(({ title, hint }) => `${title} ${hint}`).join('\n'), expected);
      assert.ok(findings.length <= 1);
    }
  });
}

// An accepted error passes the check, so it must not make a loss beside it uncertain.
for (const [title, before, after, expected] of UPDATES)
  test(`${title}, also if another resource fails the update`, async (t) => {
    const { deploy } = createStackFolder(t);
    const Conditions = { Never: { 'Fn::Equals': ['a', 'b'] } };
    await deploy({ Conditions, Resources: before }, { predict: false });
    const Logs = { Type: 'AWS::Logs::LogGroup', Properties: { RetentionInDays: 8 } };
    const { verdict, diagnosis } = await deploy({ Conditions, Resources: { ...after, Logs } });
    assert.notEqual(verdict, 'stable');
    const losses = diagnosis.filter(({ code }) => code === 'DATA-LOSS');
    assert.match(losses.map(({ title, hint }) => `${title} ${hint}`).join('\n'), expected);
  });
