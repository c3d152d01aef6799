import assert from 'node:assert/strict';
import { basename, join } from 'node:path';
import { test } from 'node:test';
import { findNestedTemplate, parseS3Url } from '../../../src/deploy/targets/nested-template.ts';
import { deploy, validate } from '../../../src/features/index.ts';
import { createFolder, manifest, stack } from '../../unit/input/assembly/support.ts';

const addresses: readonly (readonly [url: string, address: string | undefined])[] = [
  ['https://s3.amazonaws.com/b/k/a.yml', 'b k/a.yml'],
  ['https://s3.eu-west-1.amazonaws.com/b/a.yml?versionId=1', 'b a.yml'],
  ['https://s3-eu-west-1.amazonaws.com/b/a.yml', 'b a.yml'],
  ['https://b.s3.amazonaws.com/k/a%20b.yml', 'b k/a b.yml'],
  ['https://b.c.s3.cn-north-1.amazonaws.com.cn/a.yml', 'b.c a.yml'],
  ['s3://b/k/a.yml', 'b k/a.yml'],
  ['https://example.com/a.yml', undefined],
  ['nested/a.yml', undefined],
];

test('C16: parses S3 object URLs', () => {
  for (const [url, expected] of addresses) {
    const address = parseS3Url(url);
    assert.equal(address && `${address.bucket} ${address.key}`, expected, url);
  }
});

test('finds a nested template in the scenario, the assets or the parent directory', (t) => {
  const folder = createFolder(t, { 'nested/a.yml': '' });
  const url = 'https://b.s3.amazonaws.com/a.yml';
  const found = (location: string, artifacts = {}) =>
    findNestedTemplate(location, {
      folder,
      assets: { 'a.yml': { path: 'asset.yml' } },
      world: { artifacts },
    });
  assert.equal(found('./nested/a.yml'), join(folder, 'nested/a.yml'));
  assert.equal(found('nested/b.yml'), undefined);
  assert.equal(found(url), 'asset.yml');
  assert.equal(found(url, { 's3://b/a.yml': 'given.yml' }), 'given.yml');
  assert.equal(found('https://x/a.yml', { 'https://x/a.yml': 'given.yml' }), 'given.yml');
  assert.equal(found('https://b.s3.amazonaws.com/b.yml'), undefined);
});

const NESTED_URL = ['https://s3.', { Ref: 'AWS::Region' }, '.amazonaws.com/cdk-assets/hash.json'];
const ROOT_TEMPLATE = {
  Resources: {
    Topic: { Type: 'AWS::SNS::Topic' },
    Jobs: {
      Type: 'AWS::CloudFormation::Stack',
      Properties: {
        TemplateURL: { 'Fn::Join': ['', NESTED_URL] },
        Parameters: { Topic: { Ref: 'Topic' } },
      },
    },
  },
};
const nested = (properties: object) => ({
  Parameters: { Topic: { Type: 'String', AllowedPattern: 'arn:.*' } },
  Resources: { P: { Type: 'AWS::SSM::Parameter', Properties: properties } },
});

function createAssembly(t: Parameters<typeof createFolder>[0], properties: object): string {
  const source = { path: 'jobs.nested.template.json', packaging: 'file' };
  const destinations = { here: { bucketName: 'cdk-assets', objectKey: 'hash.json' } };
  return createFolder(t, {
    'manifest.json': manifest({
      'web.assets': { type: 'cdk:asset-manifest', properties: { file: 'web.assets.json' } },
      web: stack(['web.assets']),
    }),
    'web.assets.json': { version: '54.0.0', files: { hash: { source, destinations } } },
    't.json': ROOT_TEMPLATE,
    'jobs.nested.template.json': nested(properties),
  });
}

test('deploys a nested stack from its asset and skips it when unchanged', async (t) => {
  const target = createAssembly(t, { Type: 'String', Value: { Ref: 'Topic' } });
  const request = { target, stateDir: join(target, 'state'), runtime: 'simulation' } as const;
  const { result } = await deploy(request);
  assert.deepEqual(
    result.stacks.map(({ status, verdict }) => `${status} ${verdict}`),
    ['CREATE_COMPLETE stable', 'CREATE_COMPLETE stable'],
  );
  const again = await deploy(request);
  assert.deepEqual(
    again.result.stacks.map(({ changes, verdict }) => `${changes} ${verdict}`),
    ['0 stable'],
  );
});

test('validate checks nested stacks whose parameters come from other resources', async (t) => {
  const good = createAssembly(t, { Type: 'String', Value: { Ref: 'Topic' } });
  assert.equal((await validate({ target: good })).result.verdict, 'stable');
  const target = createAssembly(t, { Type: 'String', Valeu: 'a' });
  const { result } = await validate({ target, stateDir: join(target, 'state') });
  assert.deepEqual(
    result.stacks.map(({ stackName, parent, verdict }) => [stackName, parent, verdict]),
    [
      ['web', null, 'stable'],
      ['web-Jobs', 'web', 'failed'],
    ],
  );
  assert.deepEqual([...new Set(result.diagnosis.map(({ stackName }) => stackName))], ['web-Jobs']);
  const wrong = createAssembly(t, { Value: { Ref: 'Tropic' } });
  const rejected = await validate({ target: wrong, stateDir: join(wrong, 'state') });
  assert.equal(
    rejected.result.verdict,
    'failed',
    'AWS accepts the parent, then fails the nested stack',
  );
});

test('outputs of an unavailable nested template are not validated in a sibling stack', async (t) => {
  const folder = createFolder(t, {
    'web.yml': `
Resources:
  Net: { Type: AWS::CloudFormation::Stack, Properties: { TemplateURL: https://s3.amazonaws.com/b/net.yml } }
  App:
    Type: AWS::CloudFormation::Stack
    Properties: { TemplateURL: app.yml, Parameters: { VpcId: !GetAtt Net.Outputs.VpcId } }
`,
    'app.yml': `
Parameters: { VpcId: { Type: AWS::EC2::VPC::Id } }
Resources:
  Group: { Type: AWS::EC2::SecurityGroup, Properties: { GroupDescription: g, VpcId: !Ref VpcId } }
`,
  });
  const request = { target: join(folder, 'web.yml'), stateDir: join(folder, 'state') };
  const { result } = await deploy({ ...request, runtime: 'simulation' });
  assert.deepEqual(
    result.stacks.map(({ status }) => status),
    ['CREATE_COMPLETE', 'CREATE_COMPLETE'],
  );
});

test('warnings for a nested stack appear only when it is created', async (t) => {
  const folder = createFolder(t, {
    'web.yml':
      'Resources: { Inner: { Type: AWS::CloudFormation::Stack, Properties: { TemplateURL: inner.yml } } }',
    'inner.yml':
      'Resources: { Proof: { Type: AWS::CertificateManager::Certificate, Properties: { DomainName: a.example } } }',
  });
  const request = {
    target: join(folder, 'web.yml'),
    stateDir: join(folder, 'state'),
    runtime: 'simulation',
  } as const;
  const deployForCodes = async () =>
    (await deploy(request)).result.diagnosis.map(({ code }) => code);
  assert.deepEqual(await deployForCodes(), ['CERTIFICATE-WAITS']);
  assert.deepEqual(await deployForCodes(), []);
});

const CHILD = `Parameters:
  Name: { Type: String }
  Size: { Type: String, AllowedValues: [small, large], Default: small }
Resources:
  Topic: { Type: AWS::SNS::Topic, Properties: { TopicName: !Ref Name, DisplayName: !Ref Size } }
`;
const rejections = [
  {
    what: 'malformed YAML',
    child: 'Resources:\n  Topic:\n    Type: AWS::SNS::Topic\n   Metadata: {}\n',
    title: /^Template format error: YAML not well-formed/,
    location: 'child.yml:4',
    hint: /Align this line/,
  },
  {
    what: 'an unresolved reference',
    parameters: 'Name: a',
    child: CHILD.replace('Ref Size', 'Ref Sise'),
    title: /Unresolved resource dependencies \[Sise\]/,
    location: 'child.yml:5',
    hint: /"Size"/,
  },
  {
    what: 'a parameter without a value',
    title: /^Parameters: \[Name\] must have values/,
    location: 'root.yml:6',
    hint: /^Set the missing values \(Name=…\) under Parameters of Child\.$/,
  },
  {
    what: 'a value that is not allowed',
    parameters: 'Name: a, Size: huge',
    title: /^Parameter 'Size' must be one of AllowedValues/,
    location: 'root.yml:6',
    hint: /^The value "huge" is not allowed\. Use one of small, large\.$/,
  },
  {
    what: 'an undeclared parameter',
    parameters: 'Name: a, Sizes: large',
    title: /^Parameters: \[Sizes\] do not exist/,
    location: 'root.yml:6',
    hint: /"Size"/,
  },
];

for (const { what, parameters = '', child = CHILD, title, location, hint } of rejections) {
  test(`locates a validation error of a nested template: ${what}`, async (t) => {
    const folder = createFolder(t, {
      'root.yml': `Resources:
  Child:
    Type: AWS::CloudFormation::Stack
    Properties:
      TemplateURL: child.yml
      Parameters: { ${parameters} }
`,
      'child.yml': child,
    });
    // A nested stack gets parameters only from its parent, never placeholders.
    const request = { target: join(folder, 'root.yml'), stateDir: join(folder, 's'), invent: true };
    for (const run of [validate, deploy]) {
      const { result } = await run(request);
      assert.equal(result.verdict, 'failed');
      const [finding, ...others] = result.diagnosis;
      assert.deepEqual(others, []);
      assert.match(finding?.title ?? '', title);
      assert.match(finding?.hint ?? '', hint);
      const { file = '', line } = finding?.where ?? {};
      assert.equal(`${basename(file)}:${line}`, location);
    }
  });
}
