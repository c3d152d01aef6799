// biome-ignore-all lint/suspicious/noTemplateCurlyInString: tokens and Fn::Sub use this syntax
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createWorkspace } from '../../../src/deploy/workspace/workspace.ts';
import { runChangeSet } from '../../../src/features/stacks/change-sets.ts';
import { runDeploy } from '../../../src/features/stacks/deploy.ts';
import { runDiff } from '../../../src/features/stacks/diff.ts';
import { runValidate } from '../../../src/features/stacks/validate.ts';
import type { ResultDocument } from '../../../src/output/result/index.ts';
import { simulate } from '../../../src/testing/index.ts';
import { createServiceResources } from '../../support/stack-folder.ts';

const TEXT = { Type: 'String' };
const REQUEST = { target: 'shop.json', runtime: 'simulation', invent: true } as const;

async function deploy(template: object, options = {}, workspace = createWorkspace()) {
  const templateBody = JSON.stringify(template);
  return (await runDeploy(workspace, { ...REQUEST, templateBody, ...options })).result;
}

function withImage(Image: unknown, Parameters = {}) {
  return { Parameters, Resources: createServiceResources({ container: { Image } }) };
}

function getValues({ inventions }: ResultDocument) {
  return Object.fromEntries(inventions.map(({ name, value }) => [name, value]));
}

function assertStable({ verdict, diagnosis }: ResultDocument) {
  assert.equal(verdict, 'stable', diagnosis.map(({ title }) => title).join('\n'));
}

for (const [token, expected] of [
  ['APP-IMAGE-PLACEHOLDER', /^invented\.example\.com\/app-image-placeholder:latest$/],
  ['${IMAGE}', /^invented\.example\.com\/image:latest$/],
  ['$IMAGE', /^invented/],
  ['<image>', /^invented/],
  ['{{ image }}', /^invented/],
  ['__IMAGE__', /^invented/],
  ['%IMAGE%', /^invented/],
  ['REPLACE_ME', /^invented/],
  ['example.com/shop:${TAG}', /^example\.com\/shop:latest$/],
  ['example.com/shop@<digest>', /^example\.com\/shop@sha256:0+$/],
  ['${REGISTRY}/shop:1', /^invented\.example\.com\/shop:1$/],
  ['$REPOSITORY:$TAG', /^invented\.example\.com\/repository-tag:latest$/],
] as const) {
  test(`--invent stands in for the image token in ${token}`, async () => {
    const result = await deploy(withImage(token));
    assertStable(result);
    assert.equal(result.inventions[0]?.kind, 'image');
    assert.match(getValues(result)[token] ?? '', expected);
  });
}

for (const image of [
  'Shop:1',
  'MY-SHOP',
  'shop:',
  'https://example.com/shop:${TAG}',
  '${Release}',
  'shop:${Relaese}',
  'shop:${Cluster.Arn}',
  '${AWS::AccountId}/shop',
]) {
  test(`the image ${image} stays a fault with --invent`, async () => {
    const result = await deploy(withImage(image, { Release: { ...TEXT, Default: '1' } }));
    const verdict = image.includes('$') ? 'failed' : 'would-hang'; // ECS does not register a $.
    assert.deepEqual([result.verdict, result.inventions], [verdict, []]);
  });
}

for (const token of ['IMAGE_URI', '${IMAGE}', '<image>', '{{image}}']) {
  test(`without --invent, the finding for ${token} names both options`, async () => {
    const { verdict, diagnosis } = await deploy(withImage(token), { invent: false });
    assert.equal(verdict, token === 'IMAGE_URI' ? 'would-hang' : 'failed');
    assert.match(diagnosis[0]?.hint ?? '', /--invent.*--image/);
  });
}

test('a scenario entry applies to the image that replaces a token', async () => {
  const images = { '<image>': 'example.com/shop:2' };
  assertStable(await simulate(withImage('<image>'), { images }));
  const scenario = { images: { 'example.com/shop:2': { exits: { after: '1s', code: 1 } } } };
  const { diagnosis } = await simulate(withImage('<image>'), { images, scenario });
  assert.equal(diagnosis[0]?.code, 'CONTAINER-EXITED');
});

test('capitals that name a parameter lack a Ref, and are not a token', async () => {
  const result = await deploy(withImage('IMAGE', { IMAGE: { ...TEXT, Default: 'shop:1' } }));
  assert.deepEqual([result.verdict, result.inventions], ['would-hang', []]);
});

test('validate checks the image that replaces a token', async () => {
  const validate = async (image: string) => {
    const templateBody = JSON.stringify(withImage('<image>'));
    const request = { target: 'shop.json', templateBody, images: { '<image>': image } };
    return (await runValidate(createWorkspace(), request)).result;
  };
  const sound = await validate('example.com/shop:2');
  assertStable(sound);
  assert.match(JSON.stringify(sound.assumptions), /replaced with example\.com\/shop:2/);
  const { diagnosis } = await validate('');
  assert.match(diagnosis[0]?.title ?? '', /image/i);
});

test('diff compares the image that replaces a token', async () => {
  const workspace = createWorkspace();
  const template = withImage('<image>');
  await deploy(template, { invent: false, images: { '<image>': 'shop:1' } }, workspace);
  const diff = async (image: string) => {
    const request = { target: 'shop.json', templateBody: JSON.stringify(template) };
    return JSON.stringify(await runDiff(workspace, { ...request, images: { '<image>': image } }));
  };
  assert.match(await diff('shop:2'), /Modify.*shop:2/);
  assert.doesNotMatch(await diff('shop:1'), /Modify/);
});

test('a stack keeps the replacement of a token', async () => {
  const workspace = createWorkspace();
  const template = withImage('example.com/shop:${TAG}');
  await deploy(template, { invent: false, images: { '${TAG}': '7' } }, workspace);
  const again = await deploy(template, { invent: false }, workspace);
  assert.deepEqual([again.verdict, again.stacks[0]?.changes], ['stable', 0]);
});

for (const [Default, Image] of [
  ['', { Ref: 'Source' }],
  ['', { 'Fn::Sub': 'example.com/shop:${Source}' }],
  ['<image>', { Ref: 'Source' }],
  [undefined, { 'Fn::Sub': '${Source}:1' }],
  [undefined, { 'Fn::Join': ['/', [{ Ref: 'Source' }, 'shop']] }],
] as const) {
  test(`--invent completes ${JSON.stringify(Image)} with the default "${Default}"`, async () => {
    const result = await deploy(withImage(Image, { Source: { ...TEXT, Default } }));
    assertStable(result);
    assert.equal(result.inventions.length, 1);
  });
}

test('an empty image that the user passes stays a fault', async () => {
  const template = withImage({ Ref: 'Source' }, { Source: { ...TEXT, Default: '' } });
  const result = await deploy(template, { parameterOverrides: { Source: '' } });
  assert.equal(result.verdict, 'failed');
});

test('--invent stands in for the tokens of App Runner and Express services', async () => {
  const ImageRepository = { ImageIdentifier: '<api>', ImageRepositoryType: 'ECR_PUBLIC' };
  const role = 'arn:aws:iam::000000000000:role/shop';
  const result = await deploy({
    Resources: {
      Api: {
        Type: 'AWS::AppRunner::Service',
        Properties: { SourceConfiguration: { ImageRepository } },
      },
      Web: {
        Type: 'AWS::ECS::ExpressGatewayService',
        Properties: {
          ExecutionRoleArn: role,
          InfrastructureRoleArn: role,
          PrimaryContainer: { Image: '<web>' },
        },
      },
    },
  });
  assertStable(result);
  assert.deepEqual(Object.keys(getValues(result)), ['<api>', '<web>']);
});

function nest(t: TestContext, child: object, Parameters = {}, passed = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'placeholders-'));
  t.after(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'child.json'), JSON.stringify(child));
  const Properties = { TemplateURL: 'child.json', Parameters: passed };
  const Resources = { Child: { Type: 'AWS::CloudFormation::Stack', Properties } };
  return (options = {}) =>
    deploy({ Parameters, Resources }, { target: join(folder, 'shop.json'), ...options });
}

test('both options apply to a token in a nested stack', async (t) => {
  const run = nest(t, withImage('<image>'));
  const result = await run();
  assertStable(result);
  assert.deepEqual(Object.keys(getValues(result)), ['<image>']);
  assertStable(await run({ invent: false, images: { '<image>': 'example.com/shop:2' } }));
});

test('a value that a parent passes down suits the nested stack', async (t) => {
  const child = withImage(
    { 'Fn::Sub': '${Url}:1' },
    { Url: TEXT, Tier: { ...TEXT, AllowedValues: ['gold'] } },
  );
  const Parameters = { Url: TEXT, Level: { ...TEXT, AllowedValues: ['tin', 'gold'] }, Other: TEXT };
  assertStable(await nest(t, child, Parameters, { Url: { Ref: 'Url' }, Tier: { Ref: 'Level' } })());
  assertStable(await nest(t, child, Parameters, { Url: { Ref: 'Url' }, Tier: { Ref: 'Other' } })());
});

const SIZED = {
  Parameters: { Size: { ...TEXT, AllowedValues: ['odd', 'even'] } },
  Conditions: { IsOdd: { 'Fn::Equals': [{ Ref: 'Size' }, 'odd'] } },
  Resources: createServiceResources({ task: { Cpu: { 'Fn::If': ['IsOdd', '333', '256'] } } }),
};

test('a failed choice leaves no trace, and a second deployment changes nothing', async () => {
  const workspace = createWorkspace();
  const events: unknown[] = [];
  const result = await deploy(
    SIZED,
    { recorded: (batch: unknown[]) => events.push(...batch) },
    workspace,
  );
  assertStable(result);
  assert.deepEqual(getValues(result), { Size: 'even' });
  assert.doesNotMatch(JSON.stringify([events, result]), /FAILED/);
  assert.equal(Object.keys(workspace.store.readWorld('simulation')?.engine.stacks ?? {}).length, 1);
  assert.equal((await deploy(SIZED, {}, workspace)).stacks[0]?.changes, 0);
});

test('validate, a change set and a deployment without a prediction try other values too', async () => {
  const workspace = createWorkspace();
  const validated = await runValidate(workspace, { ...REQUEST, templateBody: SIZED });
  const names = { stackName: 'shop', changeSet: 'next' };
  await deploy(SIZED, { ...names, execute: false }, workspace);
  const executed = await runChangeSet(workspace, names);
  for (const result of [
    validated.result,
    executed.result,
    await deploy(SIZED, { predict: false }),
  ]) {
    assertStable(result);
    assert.deepEqual(getValues(result), { Size: 'even' });
  }
});

test('a value that turns off the service is not tried', async () => {
  const { Service, ...others } = createServiceResources({ container: { Image: 'Shop' } });
  const counted = { ...Service.Properties, DesiredCount: { 'Fn::If': ['IsOdd', 1, 0] } };
  for (const changed of [{ Condition: 'IsOdd' }, { Properties: counted }]) {
    const Resources = { ...others, Service: { ...Service, ...changed } };
    assert.equal((await deploy({ ...SIZED, Resources })).verdict, 'would-hang');
  }
});

test('a fault behind a failed choice is reported', async () => {
  const task = { Cpu: { 'Fn::If': ['IsOdd', '333', '256'] } };
  const Resources = createServiceResources({ task, container: { Image: 'Shop' } });
  const { verdict, diagnosis } = await deploy({ ...SIZED, Resources });
  assert.deepEqual([verdict, diagnosis[0]?.code], ['would-hang', 'TASK-LACKS']);
});

test('if no value works, the finding names the one that selects the branch', async () => {
  const network = { AwsvpcConfiguration: { Subnets: [{ Ref: 'Subnet' }] } };
  const NetworkConfiguration = { 'Fn::If': ['IsOdd', { Ref: 'AWS::NoValue' }, network] };
  const { verdict, diagnosis } = await deploy({
    ...SIZED,
    Parameters: { Size: { ...TEXT, AllowedPattern: 'odd' }, Subnet: TEXT },
    Resources: createServiceResources({ service: { NetworkConfiguration } }),
  });
  assert.equal(verdict, 'undetermined');
  assert.match(diagnosis[0]?.title ?? '', /invented parameter Size = odd$/);
});

const withSubnets = (Subnets: unknown) => ({
  service: { NetworkConfiguration: { AwsvpcConfiguration: { Subnets } } },
});
type Overrides = Parameters<typeof createServiceResources>[0];
const CHOICES: Record<string, [parameters: object, overrides: Overrides]> = {
  'a CPU value for the memory': [{ Cpu: TEXT }, { task: { Cpu: { Ref: 'Cpu' }, Memory: '16384' } }],
  'a task size for the container': [
    { Cpu: TEXT, Memory: TEXT },
    { task: { Cpu: { Ref: 'Cpu' }, Memory: { Ref: 'Memory' } }, container: { Memory: 4096 } },
  ],
  'an imported CPU value': [{}, { task: { Cpu: { 'Fn::ImportValue': 'units' }, Memory: '8192' } }],
  'a network mode': [{ Mode: TEXT }, { task: { NetworkMode: { Ref: 'Mode' } } }],
  'a launch type': [{ Launch: TEXT }, { service: { LaunchType: { Ref: 'Launch' } } }],
  'a mapping key': [
    { Tier: TEXT },
    { task: { Cpu: { 'Fn::FindInMap': ['Tiers', { Ref: 'Tier' }, 'Cpu'] } } },
  ],
  'a name that differs from another': [
    { Proxy: TEXT },
    {
      task: {
        ContainerDefinitions: ['proxy', { Ref: 'Proxy' }].map((Name) => ({
          Name,
          Image: 'example.com/a:1',
        })),
      },
    },
  ],
  'subnets for an empty default': [
    { Nets: { Type: 'CommaDelimitedList', Default: '' } },
    withSubnets({ Ref: 'Nets' }),
  ],
  'a subnet for a token as a default': [
    { Net: { ...TEXT, Default: '<subnet>' } },
    withSubnets([{ Ref: 'Net' }]),
  ],
  'a subnet for a token': [{}, withSubnets(['${SUBNET_A}'])],
  'a number for a token': [{}, { service: { DesiredCount: '{{count}}' } }],
};

for (const [what, [Parameters, overrides]] of Object.entries(CHOICES)) {
  test(`--invent finds ${what}`, async () => {
    const Mappings = {
      Tiers: { none: { Label: 'x' }, odd: { Cpu: '333' }, small: { Cpu: '256' } },
    };
    assertStable(
      await deploy({ Parameters, Mappings, Resources: createServiceResources(overrides) }),
    );
  });
}

test('a second attempt names the resource that the first one retained', async () => {
  const workspace = createWorkspace();
  const { Parameters, Resources } = withImage('Shop', { Stage: TEXT });
  const Properties = { LogGroupName: { 'Fn::Sub': '${Stage}-audit' } };
  const Audit = { Type: 'AWS::Logs::LogGroup', DeletionPolicy: 'Retain', Properties };
  const template = { Parameters, Resources: { ...Resources, Audit } };
  await deploy(template, {}, workspace);
  const { verdict, diagnosis } = await deploy(template, {}, workspace);
  assert.equal(verdict, 'failed');
  assert.match(diagnosis[0]?.title ?? '', /an earlier attempt retained stage-audit/);
});

test('a missing Region in a mapping suggests --region with the language extensions too', async () => {
  const ClusterName = { 'Fn::FindInMap': ['Sites', { Ref: 'AWS::Region' }, 'Name'] };
  const template = {
    Transform: 'AWS::LanguageExtensions',
    Mappings: { Sites: { 'eu-north-1': { Name: 'north' } } },
    Resources: { Cluster: { Type: 'AWS::ECS::Cluster', Properties: { ClusterName } } },
  };
  const { diagnosis } = await deploy(template, { invent: false });
  assert.match(diagnosis[0]?.hint ?? '', /eu-north-1.*--region/);
});

test('--invent gives an imported service registry the ARN of a Cloud Map service', async () => {
  const ServiceRegistries = [{ RegistryArn: { 'Fn::ImportValue': 'shared-entry' } }];
  const result = await deploy({
    Resources: createServiceResources({ service: { ServiceRegistries } }),
  });
  assertStable(result);
  assert.match(getValues(result)['shared-entry'] ?? '', /:servicediscovery:.*:service\/srv-/);
});

const select = (index: number, delimiter: string, value: unknown) => ({
  'Fn::Select': [index, { 'Fn::Split': [delimiter, value] }],
});

function withVariables(values: readonly unknown[], Parameters = {}) {
  const Environment = values.map((Value, index) => ({ Name: `V${index}`, Value }));
  return { Parameters, Resources: createServiceResources({ container: { Environment } }) };
}

test('an import is an ARN if any of its uses takes it apart like one', async () => {
  const role = { 'Fn::ImportValue': 'shop-role-blue' };
  const result = await deploy(withVariables([role, select(1, '/', select(5, ':', role))]));
  assertStable(result);
  assert.match(
    getValues(result)['shop-role-blue'] ?? '',
    /^arn:aws:iam::\d+:role\/shop-role-blue$/,
  );
});

test('a parameter has the parts that each of its uses selects', async () => {
  const uses = [select(2, '.', { Ref: 'Key' }), select(1, '|', { 'Fn::Sub': '${Key}' })];
  assertStable(await deploy(withVariables(uses, { Key: TEXT })));
});

test('empty defaults that cause rejections are replaced, and a written value is not', async () => {
  const uses = [
    select(3, '/', { Ref: 'Issuer' }),
    { 'Fn::Sub': '{{resolve:secretsmanager:${SecretArn}:SecretString:user}}' },
  ];
  const empty = { ...TEXT, Default: '' };
  const template = withVariables(uses, { Issuer: empty, SecretArn: empty, Unused: empty });
  const result = await deploy(template, { templateBody: JSON.stringify(template, null, 1) });
  assertStable(result);
  assert.deepEqual(Object.keys(getValues(result)).sort(), ['Issuer', 'SecretArn']);
  assert.equal(getValues(result)['Issuer'], 'https://issuer.example.com/issuer');
  const Issuer = { ...TEXT, Default: 'https://id.example.com' };
  assert.equal(
    (await deploy(withVariables(uses, { Issuer, SecretArn: empty }))).verdict,
    'invalid',
  );
});

for (const [Type, Default, verdict] of [
  ['AWS::EC2::VPC::Id', 'vpc', 'stable'],
  ['String', 'enter your VPC', 'stable'],
  ['String', 'production', 'failed'],
]) {
  test(`the ${Type} default "${Default}" for a VPC ends ${verdict}`, async () => {
    const Properties = { VpcId: { Ref: 'Network' }, CidrBlock: '10.0.0.0/24' };
    const Resources = { Subnet: { Type: 'AWS::EC2::Subnet', Properties } };
    const result = await deploy({ Parameters: { Network: { Type, Default } }, Resources });
    assert.equal(result.verdict, verdict);
  });
}

test('capitals in a stack name fail a bucket only if the user chose the name', async () => {
  const Properties = { BucketName: { 'Fn::Sub': '${AWS::StackName}-logs' } };
  const template = { Resources: { Logs: { Type: 'AWS::S3::Bucket', Properties } } };
  assertStable(await deploy(template, { target: 'WebShop.json' }));
  assert.equal((await deploy(template, { stackName: 'WebShop' })).verdict, 'failed');
});

test('R23: a task definition reads keys in any case, and validates their values', async () => {
  const withContainer = (container: object) => {
    const resources = JSON.stringify(createServiceResources({ container }));
    const keys = /"(ContainerDefinitions|Image|Name|Cpu|Memory|NetworkMode)":/g;
    return { Resources: JSON.parse(resources.replace(keys, (key) => key.toLowerCase())) };
  };
  const result = await deploy(withContainer({}));
  assertStable(result);
  assert.deepEqual(result.diagnosis, []);
  assert.equal((await deploy(withContainer({ command: 'serve' }))).verdict, 'failed');
});

test('R23: a service reads a key in another case with a warning, and rejects a misspelled one', async () => {
  const withKey = (name: string, key: string) => {
    const resources = JSON.stringify(createServiceResources({ service: { DesiredCount: 2 } }));
    return { Resources: JSON.parse(resources.replace(`"${name}":`, `"${key}":`)) };
  };
  for (const [name, key] of [
    ['DesiredCount', 'desiredCount'],
    ['NetworkConfiguration', 'networkConfiguration'],
    ['AwsvpcConfiguration', 'AwsVpcConfiguration'],
  ] as const) {
    const result = await deploy(withKey(name, key));
    assertStable(result);
    assert.deepEqual(
      result.diagnosis.map(({ code, severity }) => [code, severity]),
      [['MAY-BE-REJECTED', 'warning']],
    );
    assert.match(JSON.stringify(result.diagnosis), new RegExp(`Did you mean ..${name}`));
  }
  assert.equal((await deploy(withKey('DesiredCount', 'desiredCont'))).verdict, 'failed');
});
