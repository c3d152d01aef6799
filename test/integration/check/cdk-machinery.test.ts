import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { type Edit, set } from '../../support/generated-application.ts';
import {
  checkProject,
  checkPullRequest,
  createChooser,
  generateProject,
  type Layout,
  listNewCodes,
} from '../../support/generated-project.ts';
import { forEachSeed, SEEDS } from '../../support/seeds.ts';

const CONTAINER = 'Task/ContainerDefinitions/0';
const SPLIT: Layout = { link: 'exports', cuts: ['task'] };
const surround = (before: string, after: string) => ({
  'Fn::Join': ['', [before, { Ref: 'Secret' }, after]],
});
const inject = (key: string) =>
  set({ [`${CONTAINER}/Secrets/0/ValueFrom`]: surround('', `:${key}::`) });
const embed = (key: string) =>
  set({ [`${CONTAINER}/User`]: surround('{{resolve:secretsmanager:', `:SecretString:${key}::}}`) });
const generate = (GenerateStringKey: string) =>
  set({ 'Secret/GenerateSecretString': { SecretStringTemplate: '{}', GenerateStringKey } });
const createShop = (layout: Layout, ...edits: Edit[]) =>
  generateProject({ name: 'shop', layout, edits: [generate('password'), ...edits] });

describe('a key that a secret lacks', () => {
  test('is a warning exactly if the secret is deployed separately, and otherwise an error', (t) => {
    forEachSeed(SEEDS / 25, (seed) => {
      const choose = createChooser(seed);
      const layout = choose.layout(['access', 'balancer', 'task']);
      const edit = choose.one([inject, embed])(choose.one(['url', 'pasword']));
      const { result } = checkProject(t, createShop(layout, edit));
      const isSeparate = layout.link !== 'nesting' && layout.cuts.some((cut) => cut !== 'access');
      assert.equal(result.verdict === 'stable', isSeparate);
      const found = result.diagnosis.find((one) => JSON.stringify(one).includes('has no key'));
      assert.equal(found?.severity, isSeparate ? 'warning' : 'error');
    });
  });

  for (const read of [inject, embed]) {
    test(`is new only if the change causes it (${read.name})`, (t) => {
      const listNew = (key: string, edit: Edit) =>
        listNewCodes(
          checkPullRequest(t, createShop(SPLIT, read(key)), createShop(SPLIT, read(key), edit))
            .result,
        );
      assert.deepEqual(listNew('url', set({ 'Logs/RetentionInDays': 14 })), []);
      assert.deepEqual(
        listNew('url', set({ 'Secret/Description': 'Login', 'Task/Memory': '1024' })),
        [],
      );
      assert.deepEqual(listNew('url', read('address')), ['TASK-LACKS']);
    });
  }

  test('is reported if an update of the secret removes it', (t) => {
    const read = inject('password');
    const { result } = checkPullRequest(
      t,
      createShop(SPLIT, read),
      createShop(SPLIT, read, generate('token')),
    );
    assert.notDeepEqual(listNewCodes(result), []);
  });

  test("is an error if it misspells a key of a database's secret", (t) => {
    const attach: Edit = ({ resources }) => {
      resources['Database'] = {
        tier: 'access',
        Type: 'AWS::RDS::DBCluster',
        Properties: {
          Engine: 'aurora-postgresql',
          MasterUsername: 'shop',
          MasterUserPassword: surround('{{resolve:secretsmanager:', ':SecretString:password::}}'),
        },
      };
      resources['Login'] = {
        tier: 'access',
        Type: 'AWS::SecretsManager::SecretTargetAttachment',
        Properties: {
          SecretId: { Ref: 'Secret' },
          TargetId: { Ref: 'Database' },
          TargetType: 'AWS::RDS::DBCluster',
        },
      };
    };
    const severities = ['pasword', 'DATABASE_URL'].map(
      (key) =>
        checkProject(t, createShop(SPLIT, attach, inject(key))).result.diagnosis.find(
          ({ code }) => code === 'TASK-LACKS',
        )?.severity,
    );
    assert.deepEqual(severities, ['error', 'warning']);
  });
});

/** An assembly with one stack in each Region, in this order. The first has a service. */
function createAssembly(stacks: Record<string, object>) {
  const shop = JSON.parse(createShop({ link: 'exports', cuts: [] })['shop/network.json'] ?? '');
  const files: Record<string, string> = {};
  const artifacts: Record<string, object> = {};
  for (const [region, resources] of Object.entries(stacks)) {
    const dependencies = Object.keys(artifacts);
    const templateFile = `${region}.template.json`;
    const Resources = { ...(dependencies.length === 0 && shop.Resources), ...resources };
    files[`cdk.out/${templateFile}`] = JSON.stringify({ Resources });
    artifacts[region] = {
      type: 'aws:cloudformation:stack',
      environment: `aws://111122223333/${region}`,
      properties: { templateFile },
      dependencies,
    };
  }
  return { ...files, 'cdk.out/manifest.json': JSON.stringify({ version: '36.0.0', artifacts }) };
}

describe('cross-Region references', () => {
  const NAMES = ['/cdk/exports/Edge/A', '/cdk/exports/Edge/B'];
  const ServiceToken = {
    'Fn::Join': [':', ['arn:aws:lambda', { Ref: 'AWS::Region' }, '111122223333:function:helper']],
  };
  for (const [title, region, values, verdict] of [
    ['carry distinct values', 'eu-west-1', ['pages/a', 'media/a'], 'stable'],
    ['carry values that really collide', 'eu-west-1', ['pages/a', 'pages/b'], 'failed'],
    [
      'get distinct placeholders without a writer for the Region',
      'eu-west-2',
      ['a', 'a'],
      'stable',
    ],
  ] as const) {
    test(title, (t) => {
      const exports = Object.fromEntries(NAMES.map((name, index) => [name, values[index]]));
      const imports = Object.fromEntries(NAMES.map((name) => [name, `{{resolve:ssm:${name}}}`]));
      const [First, Second] = NAMES.map((name) => ({
        Type: 'AWS::Logs::LogGroup',
        Properties: {
          LogGroupName: {
            'Fn::Select': [0, { 'Fn::Split': ['/', { 'Fn::GetAtt': ['Reader', name] }] }],
          },
        },
      }));
      const Writer = {
        Type: 'Custom::CrossRegionExportWriter',
        Properties: { ServiceToken, WriterProps: { region, exports } },
      };
      const Reader = {
        Type: 'Custom::CrossRegionExportReader',
        Properties: { ServiceToken, ReaderProps: { imports } },
      };
      const { result } = checkProject(
        t,
        createAssembly({ 'us-east-1': { Writer }, 'eu-west-1': { Reader, First, Second } }),
      );
      assert.equal(result.verdict, verdict);
    });
  }
});

describe('a retired runtime', () => {
  for (const [path, isHelper] of [
    ['LogRetentionaae0aa3c5b4d4f87b02d85b201efdd8a/Resource', true],
    ['Custom::S3AutoDeleteObjectsCustomResourceProvider/Handler', true],
    ['Seed/framework-onEvent/Resource', true],
    ['Custom::SeedCustomResourceProvider/Handler', false],
    ['Worker/Resource', false],
  ] as const) {
    test(`in ${path} needs ${isHelper ? 'an' : 'no'} upgrade of the CDK`, (t) => {
      const Handler = {
        Type: 'AWS::Lambda::Function',
        Metadata: { 'aws:cdk:path': `Shop/${path}` },
        Properties: {
          Runtime: 'nodejs14.x',
          Handler: 'index.handler',
          Role: 'arn:aws:iam::111122223333:role/helper',
          Code: { ZipFile: ';' },
        },
      };
      const { diagnosis } = checkProject(t, createAssembly({ 'us-east-1': { Handler } })).result;
      const hint = diagnosis.find(({ severity }) => severity === 'error')?.hint ?? '';
      assert.match(hint, isHelper ? /Upgrade aws-cdk-lib/ : /Use a supported Lambda runtime/);
    });
  }
});
