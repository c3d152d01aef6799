// @slow
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import {
  checkProject,
  checkPullRequest,
  createChooser,
  type Files,
  listNewCodes,
} from '../../support/generated-project.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';
import { createServiceResources } from '../../support/stack-folder.ts';

const createTable = (key: unknown, more = {}) => ({
  Type: 'AWS::DynamoDB::Table',
  Properties: {
    BillingMode: 'PAY_PER_REQUEST',
    AttributeDefinitions: [{ AttributeName: key, AttributeType: 'S' }],
    KeySchema: [{ AttributeName: key, KeyType: 'HASH' }],
    ...more,
  },
});
const NAMED = { TableName: 'invoices' };
const RESOURCES = { Orders: createTable('id'), Invoices: createTable('id', NAMED) };
const OUTSIDE = { 'Fn::ImportValue': 'shared-handler' };

/** The resources that a change sets, and the exit code of the check. */
const CHANGES: readonly (readonly [name: string, resources: object, code: number])[] = [
  ['a new key', { Orders: createTable('sku') }, 6],
  ['a new queue', { Jobs: { Type: 'AWS::SQS::Queue' } }, 0],
  ['a new key for a named table', { Invoices: createTable('sku', NAMED) }, 1],
  [
    'a custom resource',
    { Seed: { Type: 'Custom::Seed', Properties: { ServiceToken: OUTSIDE } } },
    0,
  ],
  ['a renamed table', { Orders: undefined, Sales: createTable('id') }, 6],
  ['a type of the registry', { Monitor: { Type: 'Example::Monitors::Monitor' } }, 0],
  ['a removed table', { Orders: undefined }, 6],
  ['an imported value', { Orders: createTable('id', { Tags: [{ Key: 'a', Value: OUTSIDE }] }) }, 0],
];

const deploy = (path: string, more = '') =>
  `aws cloudformation deploy --stack-name data --template-file ${path} ${more}\n`;
const PARENT = JSON.stringify({
  Resources: {
    Tables: { Type: 'AWS::CloudFormation::Stack', Properties: { TemplateURL: 'tables.json' } },
  },
});
/** The ways to deploy `data/tables.json`. */
const DEPLOYERS: readonly Files[] = [
  { 'data/deploy.sh': deploy('tables.json') },
  { Makefile: `data:\n\t${deploy('data/tables.json')}` },
  {
    'data/samconfig.toml':
      'version = 0.1\n[default.deploy.parameters]\nstack_name = "data"\ntemplate_file = "tables.json"\n',
  },
  {
    'data/main.json': PARENT,
    'data/deploy.sh': `aws cloudformation package --template-file main.json --s3-bucket templates --output-template-file out.json\n${deploy('out.json')}`,
  },
  { 'overcast-cfn.yml': 'stacks: { data: { template: data/tables.json } }\n' },
];
const WEB = { 'web.json': JSON.stringify({ Resources: createServiceResources() }) };

const toFiles = (resources: object, Parameters?: object) => ({
  'data/tables.json': JSON.stringify(
    { Parameters, Resources: { ...RESOURCES, ...resources } },
    null,
    1,
  ),
});

describe('a stack without a service', () => {
  for (const seed of listSeeds(Math.ceil(SEEDS / 200) * CHANGES.length)) {
    const [name, resources, expected] = CHANGES[seed % CHANGES.length] as (typeof CHANGES)[number];
    test(`is judged by its update with ${name} (SEED=${seed})`, (t) => {
      const { one } = createChooser(seed);
      // A stack that the configuration lists is judged as strictly as one with a service.
      const rest = {
        ...one(DEPLOYERS.slice(0, expected === 0 ? -1 : undefined)),
        ...one([WEB, {}]),
      };
      const [base, head] = [{}, resources].map((it) => ({ ...rest, ...toFiles(it) }));
      const { code, result } = checkPullRequest(t, base ?? {}, head ?? {});
      assert.equal(code, expected, `${Object.keys(rest)}: ${listNewCodes(result)}`);
    });
  }

  const project = { ...WEB, ...DEPLOYERS[0], ...toFiles({}) };

  test('is listed as updated, but only with a base', (t) => {
    const head = { ...project, ...toFiles({ Jobs: { Type: 'AWS::SQS::Queue' } }) };
    const { result } = checkPullRequest(t, project, head);
    const data = result.stacks.find(({ stackName }) => stackName === 'data');
    assert.deepEqual([data?.operation, result.project?.uncheckedChanges], ['UPDATE', undefined]);
    const plain = checkProject(t, head).result.stacks.map(({ stackName }) => stackName);
    assert.deepEqual(plain, ['web']);
  });

  test('loses data through a value that its command passes, but not through an unknown one', (t) => {
    const create = (Default: string, value: string) => ({
      ...WEB,
      ...toFiles({ Orders: createTable({ Ref: 'Key' }) }, { Key: { Type: 'String', Default } }),
      'data/deploy.sh': deploy('tables.json', `--parameter-overrides Key=${value}`),
    });
    assert.equal(checkPullRequest(t, create('id', 'id'), create('id', 'sku')).code, 6);
    assert.equal(checkPullRequest(t, create('id', '"$KEY"'), create('sku', '"$KEY"')).code, 0);
  });

  test('passes a change whose loss of data is accepted', (t) => {
    const Metadata = { 'overcast-cfn': { ignore: ['DATA-LOSS'] } };
    const head = { ...project, ...toFiles({ Orders: { ...createTable('sku'), Metadata } }) };
    const { code, result } = checkPullRequest(t, project, head);
    assert.deepEqual([code, result.suppressed?.map((one) => one.code)], [0, ['DATA-LOSS']]);
  });
});
