// @slow
// What a base lacked is no difference, and a repair passes. A real change beside either still blocks.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import { writeFiles } from '../../integration/check/sample-project.ts';
import { createRepository, git } from '../../integration/check/sample-repository.ts';
import { overcastJson } from '../../support/command.ts';
import { createChooser, type Files, listNewCodes } from '../../support/generated-project.ts';
import { toFiles } from '../../support/guessed-stacks.ts';
import { ROOT } from '../../support/root.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';
import { createServiceResources } from '../../support/stack-folder.ts';

function check(t: TestContext, [first = {}, ...later]: readonly Files[], head: Files) {
  const directory = createRepository(t, first);
  for (const files of later) {
    writeFiles(directory, files);
    git(directory, 'add', '--all');
    git(directory, 'commit', '--quiet', '--allow-empty', '--message', 'Change the stack');
  }
  writeFiles(directory, head);
  const { code, result } = overcastJson(
    ['check', '--base', 'HEAD', '--only-new', '--fail-on', 'warning'],
    directory,
  );
  return { code, result, codes: listNewCodes(result).filter((one) => one !== 'BASE-FAILED') };
}

const toTable = (key: string, TableName?: string) => ({
  Type: 'AWS::DynamoDB::Table',
  Properties: {
    TableName,
    BillingMode: 'PAY_PER_REQUEST',
    AttributeDefinitions: [{ AttributeName: key, AttributeType: 'S' }],
    KeySchema: [{ AttributeName: key, KeyType: 'HASH' }],
  },
});
const toSubnet = (AvailabilityZone?: string) => ({
  Type: 'AWS::EC2::Subnet',
  Properties: { VpcId: { Ref: 'Vpc' }, CidrBlock: '10.0.1.0/24', AvailabilityZone },
});
const VPC = { Type: 'AWS::EC2::VPC', Properties: { CidrBlock: '10.0.0.0/16' } };
const BAD_QUEUE = { Type: 'AWS::SQS::Queue', Properties: { FifoQueue: true, QueueName: 'plain' } };

const LACKS = ['an export', 'an SSM parameter', 'a misnamed template', 'a missing template'];
const HARMLESS = [
  {},
  { Tags: [{ Key: 'team', Value: 'shop' }] },
  { HealthCheckPath: '/health' },
] as const;

/** The name of the target group refuses its replacement, which a new VPC would cause. */
function buildProject(lack: string, isRepaired: boolean, { edit = {}, key = 'id', added = {} }) {
  const nest = (file: string, more = {}) => ({
    Type: 'AWS::CloudFormation::Stack',
    Properties: { TemplateURL: `https://templates.s3.amazonaws.com/stacks/${file}`, ...more },
  });
  const isNested = lack.endsWith('template');
  const name = isRepaired ? 'shop-vpc' : 'other-vpc';
  const reads = { 'an export': { 'Fn::ImportValue': 'shop-vpc' } }[lack];
  const VpcId = isNested ? { Ref: 'Vpc' } : (reads ?? '{{resolve:ssm:shop-vpc}}');
  const network = {
    Resources: {
      Vpc: VPC,
      Stored: {
        Type: 'AWS::SSM::Parameter',
        Properties: { Name: name, Type: 'String', Value: { Ref: 'Vpc' } },
      },
      ...added,
    },
    Outputs: { Vpc: { Value: { Ref: 'Vpc' }, Export: { Name: name } } },
  };
  const web = {
    ...(isNested && { Parameters: { Vpc: { Type: 'String' } } }),
    Resources: {
      ...createServiceResources(),
      Orders: toTable(key),
      Targets: {
        Type: 'AWS::ElasticLoadBalancingV2::TargetGroup',
        Properties: { Name: 'shop', VpcId, Port: 80, Protocol: 'HTTP', TargetType: 'ip', ...edit },
      },
    },
  };
  if (!isNested)
    return toFiles({
      'network.json': network,
      'web.json': web,
      'overcast-cfn.yml':
        'stacks:\n  network: { template: network.json }\n  web: { template: web.json, dependsOn: [network] }\n',
    });
  const isMisnamed = lack === 'a misnamed template' && !isRepaired;
  const Parameters = { Vpc: { 'Fn::GetAtt': ['Network', 'Outputs.Vpc'] } };
  return toFiles({
    'stacks/root.json': {
      Resources: {
        Network: nest(isMisnamed ? 'network.yml' : 'network.json'),
        Web: nest('web.json', { Parameters }),
      },
    },
    'stacks/web.json': web,
    ...((isRepaired || isMisnamed) && { 'stacks/network.json': network }),
  });
}

describe('an input that the base lacked', () => {
  for (const seed of listSeeds(Math.ceil(SEEDS / 200) * LACKS.length)) {
    const lack = LACKS[seed % LACKS.length] ?? '';
    test(`is no difference if it is ${lack}, but a real change blocks (SEED=${seed})`, (t) => {
      const { one } = createChooser(seed);
      const base = [buildProject(lack, false, {})];
      for (const isRepaired of [false, true]) {
        const { code, codes } = check(
          t,
          base,
          buildProject(lack, isRepaired, { edit: one(HARMLESS) }),
        );
        assert.deepEqual([code, codes], [0, []], `${isRepaired}`);
      }
      const run = (change: object) => check(t, base, buildProject(lack, true, change)).codes;
      assert.deepEqual(run({ key: 'other' }), ['DATA-LOSS']);
      // A nested stack has no change set, so its conflict is reported as the failure of the resource.
      const conflict = lack.endsWith('template') ? 'RESOURCE-FAILED' : 'NAME-TAKEN';
      assert.ok(run({ edit: { VpcId: 'vpc-0aa10aa1' } }).includes(conflict));
      assert.ok(run({ added: { Queue: BAD_QUEUE } }).includes('SERVICE-REQUEST'));
    });
  }
});

describe('a base whose update failed', () => {
  const toVersion = (resources: object, config = '') =>
    toFiles({
      'web.json': {
        Resources: { ...createServiceResources(), Orders: toTable('id'), ...resources },
      },
      'overcast-cfn.yml': `${config}ignore: []\n`,
    });
  const failed = { Vpc: VPC, Subnet: toSubnet(), Queue: BAD_QUEUE };
  const repair = { Vpc: VPC, Subnet: toSubnet('us-east-1b') };

  for (const seed of listSeeds(Math.ceil(SEEDS / 200) * 2))
    test(`has rolled back, also after ${seed % 2} later commits (SEED=${seed})`, (t) => {
      const later = seed % 2 ? [toVersion({ ...failed, Topic: { Type: 'AWS::SNS::Topic' } })] : [];
      const history = [toVersion({}), toVersion(failed), ...later];
      const { Queue, ...rest } = failed;
      const valid = { ...Queue, Properties: { ...Queue.Properties, QueueName: 'plain.fifo' } };
      const head = { ...rest, ...repair, Queue: valid };
      assert.equal(check(t, history, toVersion(head)).code, 0);
      const lossy = check(t, history, toVersion({ ...head, Orders: toTable('other') }));
      assert.deepEqual(lossy.codes, ['DATA-LOSS']);
    });

  test('has not yet lost the data that its repair loses', (t) => {
    const valid = { ...BAD_QUEUE, Properties: { FifoQueue: true, QueueName: 'plain.fifo' } };
    for (const Orders of [toTable('other'), undefined, toTable('id')]) {
      const history = [toVersion({}), toVersion({ Orders, Queue: BAD_QUEUE })];
      const { codes } = check(t, history, toVersion({ Orders, Queue: valid }));
      const isKept = Orders?.Properties.KeySchema[0]?.AttributeName === 'id';
      assert.deepEqual(codes, isKept ? [] : ['DATA-LOSS']);
    }
  });

  test('has not yet lost data if its service hung, and the repair edits another resource', (t) => {
    const sample = readFileSync(join(ROOT, 'templates/tutorial/web.yml'), 'utf8');
    const toStack = (tag: string, port: string, key: string) => ({
      'web.yml': sample
        .replace('nginx:1.27', `nginx:${tag}`)
        .replaceAll('8080', port)
        .replace('Resources:\n', `$&  Notes: ${JSON.stringify(toTable(key))}\n`),
    });
    // Without a new image, the base's update completes, and has already replaced the table.
    for (const [tag, expected] of [
      ['1.28', ['DATA-LOSS']],
      ['1.27', []],
    ] as const) {
      const history = [toStack('1.27', '80', 'id'), toStack(tag, '8080', 'other')];
      assert.deepEqual(check(t, history, toStack(tag, '80', 'other')).codes, expected);
    }
  });

  const toDatabase = (EngineVersion: string, DBName: string) => ({
    Database: {
      Type: 'AWS::RDS::DBInstance',
      Properties: {
        Engine: 'postgres',
        EngineVersion,
        DBName,
        DBInstanceClass: 'db.t4g.micro',
        AllocatedStorage: '20',
        MasterUsername: 'shop',
        ManageMasterUserPassword: true,
      },
    },
  });

  test('is taken as deployed if AWS has only retired its version since', (t) => {
    const history = [toVersion({}), toVersion(toDatabase('15.8', 'shop'))];
    assert.ok(check(t, history, toVersion(toDatabase('17', 'other'))).codes.includes('DATA-LOSS'));
  });

  test('is taken as deployed if its error was accepted', (t) => {
    const config =
      'accept:\n  - { finding: SERVICE-REQUEST, subject: web/Queue, change: "0ef4e0dc3cd6", reason: Known }\n';
    const valid = { ...BAD_QUEUE, Properties: { FifoQueue: true, QueueName: 'plain.fifo' } };
    const history = [toVersion({}), toVersion(failed, config)];
    assert.equal(check(t, history, toVersion({ ...repair, Queue: valid }, config)).code, 1);
  });
});

test('a first default of a parameter is no difference, but a changed expression is', (t) => {
  const toVersion = (Default?: string, suffix = '') => {
    const { Type, Properties } = toTable('id');
    const TableName = { 'Fn::Sub': `\${Table}${suffix}` };
    const Orders = { Type, Properties: { ...Properties, TableName } };
    return toFiles({
      'web.json': {
        Parameters: { Table: { Type: 'String', Default } },
        Resources: { ...createServiceResources(), Orders },
      },
    });
  };
  assert.deepEqual(check(t, [toVersion()], toVersion('orders')).codes, []);
  assert.deepEqual(check(t, [toVersion()], toVersion('orders', '-2')).codes, ['DATA-LOSS']);
});

test('a new environment is created, and the old one is still updated', (t) => {
  const toValues = (ParameterValue: string) => [{ ParameterKey: 'Environment', ParameterValue }];
  const toVersion = (names: string[], key: string) =>
    toFiles({
      'web.json': {
        Parameters: {
          Environment: { Type: 'String', Default: 'dev', AllowedValues: [...names, 'prod'] },
        },
        Resources: {
          ...createServiceResources(),
          Orders: toTable(key),
          Files: {
            Type: 'AWS::S3::Bucket',
            Properties: { BucketName: { 'Fn::Sub': `files-\${Environment}` } },
          },
        },
      },
      ...Object.fromEntries(names.map((name) => [`parameters/${name}.json`, toValues(name)])),
    });
  const base = [toVersion(['dev'], 'id')];
  assert.equal(check(t, base, toVersion(['dev', 'stage'], 'id')).code, 0);
  const { diagnosis } = check(t, base, toVersion(['dev', 'stage'], 'other')).result;
  assert.deepEqual(
    diagnosis
      .filter(({ code }) => code === 'DATA-LOSS')
      .map(({ logicalId, environments }) => [logicalId, environments]),
    [['Orders', ['dev']]],
  );
});
