import assert from 'node:assert/strict';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import { describeOrigin } from '../../../src/base/common/index.ts';
import { type CheckRequest, check, deploy } from '../../../src/features/index.ts';
import { formatOrigins } from '../../../src/output/render/origin-text.ts';
import type { ResultDocument } from '../../../src/output/result/index.ts';
import { writeProjectFolder } from '../../support/project-folder.ts';
import { createServiceResources, summarizeResult } from '../../support/stack-folder.ts';

const TEXT = { Type: 'String' };
const TargetGroupArn =
  'arn:aws:elasticloadbalancing:us-east-1:000000000000:targetgroup/api/0123456789abcdef';
const ON_EC2 = { task: { RequiresCompatibilities: ['EC2'] }, service: { LaunchType: 'EC2' } };
const UNDETERMINED = ['undetermined', 'warning VALUE-INVENTED'];
const TOO_SMALL = ['failed', 'error ECS-TASK-SIZE'];

function writeFiles(t: TestContext, files: Record<string, object | string>) {
  const texts = Object.entries(files).map(([name, body]) => [
    name,
    typeof body === 'string' ? body : JSON.stringify(body, null, 1),
  ]);
  return writeProjectFolder(t, Object.fromEntries(texts));
}

async function checkFiles(
  t: TestContext,
  files: Record<string, object | string>,
  options: CheckRequest = {},
) {
  return (await check({ directory: writeFiles(t, files), ...options })).result;
}

const listOrigins = ({ diagnosis }: ResultDocument) =>
  diagnosis.flatMap(({ severity, restsOn = [] }) =>
    severity === 'note' ? [] : restsOn.map(describeOrigin),
  );

const sized = (Cpu: unknown, rest: object = {}) => ({
  ...rest,
  Resources: createServiceResources({ task: { Cpu, Memory: '16384' } }),
});

describe('a finding names the origin of', () => {
  const CPU = { Ref: 'Cpu' };

  test('a default, with the option that overrides it', async (t) => {
    const result = await checkFiles(t, {
      'web.json': sized(CPU, { Parameters: { Cpu: { ...TEXT, Default: '256' } } }),
    });
    assert.deepEqual(summarizeResult(result), TOO_SMALL);
    assert.deepEqual(result.diagnosis.map(formatOrigins), [
      'Rests on: default of parameter Cpu = 256. If you deploy with another value, pass --parameter-overrides Cpu=<value>',
    ]);
  });

  test('the default of a nested template, which no option overrides', async (t) => {
    const Web = { Type: 'AWS::CloudFormation::Stack', Properties: { TemplateURL: './web.json' } };
    const result = await checkFiles(t, {
      'main.json': { Resources: { Web } },
      'web.json': sized(CPU, { Parameters: { Cpu: { ...TEXT, Default: '256' } } }),
    });
    assert.deepEqual(result.diagnosis.map(formatOrigins), [
      'Rests on: default of parameter Cpu = 256 from a nested template',
    ]);
  });

  test('a value from a discovered file, unless an option replaces it', async (t) => {
    const files = {
      'web.json': sized(CPU, { Parameters: { Cpu: TEXT } }),
      'web.parameters.json': [{ ParameterKey: 'Cpu', ParameterValue: '512' }],
    };
    const found = await checkFiles(t, files);
    assert.deepEqual(summarizeResult(found), TOO_SMALL);
    assert.deepEqual(listOrigins(found), ['discovered parameter Cpu from web.parameters.json']);
    const given = await checkFiles(t, files, { parameterOverrides: { Cpu: '256' } });
    assert.deepEqual(listOrigins(given), ['given parameter Cpu']);
  });

  test('the key of a mapping and the input of a condition', async (t) => {
    const cpu = {
      'Fn::If': ['IsSmall', { 'Fn::FindInMap': ['Sizes', { Ref: 'Tier' }, 'Cpu'] }, '4096'],
    };
    const template = sized(cpu, {
      Parameters: { Tier: { ...TEXT, Default: 'a' }, Stage: { ...TEXT, Default: 'dev' } },
      Mappings: { Sizes: { a: { Cpu: '256' } } },
      Conditions: {
        IsSmall: { 'Fn::Not': [{ Condition: 'IsLive' }] },
        IsLive: { 'Fn::Equals': [{ Ref: 'Stage' }, 'live'] },
      },
    });
    assert.deepEqual(listOrigins(await checkFiles(t, { 'web.json': template })), [
      'default of parameter Tier = a',
      'default of parameter Stage = dev',
    ]);
  });

  test('a NoEcho default, without its value', async (t) => {
    const Cpu = { ...TEXT, NoEcho: true, Default: 'hunter2', AllowedValues: ['256'] };
    const result = await checkFiles(t, { 'web.json': sized(CPU, { Parameters: { Cpu } }) });
    assert.deepEqual(listOrigins(result), ['default of parameter Cpu = ****']);
  });

  test('no value if the template has only literals', async (t) => {
    const result = await checkFiles(t, { 'web.json': sized('256') });
    assert.deepEqual([summarizeResult(result), listOrigins(result)], [TOO_SMALL, []]);
  });
});

describe('an error is undetermined if its value is', () => {
  const Parameters = { Units: { ...TEXT, AllowedPattern: '256|512' } };
  const UNITS = { Ref: 'Units' };
  const Topic = { Type: 'AWS::SNS::Topic' };
  const exporting = (Value: unknown, rest: object = {}) => ({
    ...rest,
    Resources: { Topic },
    Outputs: { Units: { Value, Export: { Name: 'shared-units' } } },
  });
  const IMPORT = { 'Fn::ImportValue': 'shared-units' };

  test('invented in the stack that exports it', async (t) => {
    const result = await checkFiles(t, {
      'sizes.json': exporting(UNITS, { Parameters }),
      'web.json': sized(IMPORT),
    });
    assert.deepEqual(summarizeResult(result), UNDETERMINED);
    assert.match(
      result.diagnosis[0]?.title ?? '',
      /invented parameter Units = 256 in stack sizes$/,
    );
    assert.equal(result.diagnosis[0]?.fix, undefined);
  });

  test('invented in the parent of a nested stack, and passed through the output of another', async (t) => {
    const nest = (TemplateURL: string, Units: unknown) => ({
      Type: 'AWS::CloudFormation::Stack',
      Properties: { TemplateURL, Parameters: { Units } },
    });
    const result = await checkFiles(t, {
      'root.json': {
        Parameters,
        Resources: {
          Sizes: nest('sizes.json', UNITS),
          Web: nest('web.json', { 'Fn::GetAtt': ['Sizes', 'Outputs.Units'] }),
        },
      },
      'sizes.json': exporting(UNITS, { Parameters }),
      'web.json': sized(UNITS, { Parameters }),
    });
    assert.deepEqual(summarizeResult(result), UNDETERMINED);
    assert.deepEqual(listOrigins(result), ['invented parameter Units = 256 in stack root']);
    assert(result.stacks.every(({ verdict }) => verdict !== 'failed'));
  });

  test('inlined by the language extensions', async (t) => {
    const template = sized(UNITS, { Transform: 'AWS::LanguageExtensions', Parameters });
    assert.deepEqual(summarizeResult(await checkFiles(t, { 'web.json': template })), UNDETERMINED);
  });

  test('behind a list item that a condition removes', async (t) => {
    const removed = {
      'Fn::If': ['Never', { Name: 'extra', Image: 'extra:1' }, { Ref: 'AWS::NoValue' }],
    };
    const container = { Name: 'api', Image: 'api:1', Memory: UNITS, MemoryReservation: 4096 };
    const task = { Cpu: '1024', Memory: '8192', ContainerDefinitions: [removed, container] };
    const template = {
      Parameters,
      Conditions: { Never: { 'Fn::Equals': ['a', 'b'] } },
      Resources: createServiceResources({ task }),
    };
    assert.deepEqual(summarizeResult(await checkFiles(t, { 'web.json': template })), UNDETERMINED);
  });

  test('the argument of a function that rejects it', async (t) => {
    const Range = { ...TEXT, AllowedPattern: '10\\.0\\.0\\.0/28' };
    const Family = { 'Fn::Select': [0, { 'Fn::Cidr': [{ Ref: 'Range' }, 6, 8] }] };
    const template = {
      Parameters: { Range },
      Resources: createServiceResources({ task: { Family } }),
    };
    const result = await checkFiles(t, { 'web.json': template });
    assert.deepEqual(summarizeResult(result), UNDETERMINED);
    assert.equal(
      result.diagnosis[0]?.hint,
      'Pass the real value with --parameter-overrides Range=<value>. In overcast-cfn.yml, that is under stacks: web: { parameters: { Range: <value> } }.',
    );
  });

  test('imported from one of two templates that fit, until the configuration names it', async (t) => {
    const files = {
      'app/sizes.json': exporting('256'),
      'other/sizes-large.json': exporting('4096'),
      'app/web.json': sized(IMPORT),
    };
    const guessed = await checkFiles(t, files);
    assert.deepEqual(summarizeResult(guessed), UNDETERMINED);
    assert.deepEqual(listOrigins(guessed), ['assumed link to stack sizes from app/sizes.json']);
    const configuration = 'stacks:\n  web:\n    dependsOn: [sizes]\n';
    assert.deepEqual(
      summarizeResult(await checkFiles(t, { ...files, 'overcast-cfn.yml': configuration })),
      TOO_SMALL,
    );
  });
});

test('another value is tried if a subnet conflicts with one whose range is invented', async (t) => {
  const subnet = (index: unknown) => ({
    Type: 'AWS::EC2::Subnet',
    Properties: {
      VpcId: { Ref: 'Vpc' },
      CidrBlock: { 'Fn::Select': [index, { 'Fn::Cidr': ['10.0.0.0/16', 6, 8] }] },
    },
  });
  const Vpc = { Type: 'AWS::EC2::VPC', Properties: { CidrBlock: '10.0.0.0/16' } };
  const Resources = {
    Vpc,
    One: subnet({ Ref: 'Index' }),
    Two: subnet(0),
    ...createServiceResources(),
  };
  const checkUpTo = (MaxValue: number) =>
    checkFiles(t, {
      'web.json': { Parameters: { Index: { Type: 'Number', MinValue: 0, MaxValue } }, Resources },
    });
  assert.equal((await checkUpTo(5)).verdict, 'stable');
  assert.deepEqual(summarizeResult(await checkUpTo(0)), UNDETERMINED);
});

describe('an invented value does not hide or excuse', () => {
  test('an invalid literal that contains it', async (t) => {
    const Tags = [{ Key: 'stage', Value: { Ref: 'Stage' } }];
    const Images = {
      Type: 'AWS::ECR::Repository',
      Properties: { RepositoryName: 'My products', Tags },
    };
    const result = await checkFiles(t, {
      'web.json': {
        Parameters: { Stage: { ...TEXT, AllowedPattern: 'prod|live' } },
        Resources: { Images, ...createServiceResources() },
      },
    });
    assert.deepEqual(
      result.inventions.map(({ value }) => value),
      ['prod'],
    );
    assert.deepEqual(summarizeResult(result), ['failed', 'error PROPERTY-VALUE']);
  });

  test('a wrong port, if a variable has the right one', async (t) => {
    const container = {
      Image: 'nginx:1.27',
      PortMappings: [{ ContainerPort: 8080 }],
      HealthCheck: { Command: ['CMD', 'curl', '-f', 'http://localhost:8080/'] },
      Environment: [{ Name: 'PEER_PORT', Value: { Ref: 'PeerPort' } }],
    };
    const Parameters = { PeerPort: { Type: 'Number', MinValue: 80, MaxValue: 80 } };
    const result = await checkFiles(t, {
      'web.json': { Parameters, Resources: createServiceResources({ container }) },
    });
    assert.deepEqual(summarizeResult(result), ['would-hang', 'error CHECK-FAILS']);
  });

  test('a wrong container name beside an invented port', async (t) => {
    const ContainerPort = { Ref: 'Port' };
    const Resources = createServiceResources({
      container: { PortMappings: [{ ContainerPort }] },
      service: { LoadBalancers: [{ ContainerName: 'other', ContainerPort, TargetGroupArn }] },
    });
    const result = await checkFiles(t, {
      'web.json': { Parameters: { Port: { Type: 'Number' } }, Resources },
    });
    assert.deepEqual(summarizeResult(result), ['failed', 'error ECS-LOAD-BALANCER']);
  });

  test('a container with more memory than its task, beside an invented CPU value', async (t) => {
    const Resources = createServiceResources({
      task: { Cpu: { Ref: 'Cpu' } },
      container: { Memory: 4096 },
    });
    const result = await checkFiles(t, { 'web.json': { Parameters: { Cpu: TEXT }, Resources } });
    assert.deepEqual([summarizeResult(result), listOrigins(result)], [TOO_SMALL, []]);
  });

  test('an empty cluster beside another server', async (t) => {
    const Properties = { ImageId: 'ami-0123456789abcdef0', InstanceType: { Ref: 'JumpType' } };
    const Resources = {
      Jump: { Type: 'AWS::EC2::Instance', Properties },
      ...createServiceResources(ON_EC2),
    };
    const result = await checkFiles(t, {
      'web.json': { Parameters: { JumpType: TEXT }, Resources },
    });
    assert.deepEqual(summarizeResult(result), ['would-hang', 'error NO-INSTANCES']);
  });

  test('an error that occurs with each allowed value', async (t) => {
    const Parameters = { Cpu: { ...TEXT, AllowedValues: ['256', '512', '1024'] } };
    const result = await checkFiles(t, { 'web.json': sized({ Ref: 'Cpu' }, { Parameters }) });
    assert.deepEqual([summarizeResult(result), listOrigins(result)], [TOO_SMALL, []]);
  });
});

describe('in an assembly whose lookups are missing', () => {
  const deployAssembly = async (t: TestContext, provider: string, Resources: object) => {
    const artifact = {
      type: 'aws:cloudformation:stack',
      environment: 'aws://111122223333/eu-west-1',
      properties: { templateFile: 'Web.json' },
    };
    const folder = writeFiles(t, {
      'out/manifest.json': {
        version: '36.0.0',
        artifacts: { Web: artifact },
        missing: provider ? [{ key: 'k', provider, props: {} }] : [],
      },
      'out/Web.json': { Resources },
    });
    return (await deploy({ target: join(folder, 'out'), runtime: 'simulation', ephemeral: true }))
      .result;
  };

  test('an empty selection of subnets is undetermined', async (t) => {
    const service = { NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [] } } };
    const Resources = createServiceResources({ service });
    const result = await deployAssembly(t, 'vpc-provider', Resources);
    assert.deepEqual(
      [summarizeResult(result), listOrigins(result)],
      [UNDETERMINED, ['assumed context lookup (vpc-provider)']],
    );
    assert.deepEqual(summarizeResult(await deployAssembly(t, '', Resources)), [
      'failed',
      'error ECS-NETWORK',
    ]);
  });

  test('a dummy value that a service rejects is undetermined, and another fault still fails', async (t) => {
    const dummy = sized('DUMMY').Resources;
    assert.deepEqual(summarizeResult(await deployAssembly(t, 'ssm', dummy)), UNDETERMINED);
    assert.deepEqual(
      summarizeResult(await deployAssembly(t, 'ssm', sized('256').Resources)),
      TOO_SMALL,
    );
  });

  test('the dummy ARN of a role is accepted', async (t) => {
    const task = { ExecutionRoleArn: 'arn:aws:iam:eu-west-1:123456789012:role/DUMMY_ARN' };
    const result = await deployAssembly(t, 'cc-api-provider', createServiceResources({ task }));
    assert.equal(result.verdict, 'stable');
  });
});
