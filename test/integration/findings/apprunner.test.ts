import assert from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import type { JsonObject } from '../../../src/base/common/index.ts';
import { createWorkspace } from '../../../src/deploy/workspace/workspace.ts';
import { explainResponses } from '../../../src/features/explain/explain-responses.ts';
import { runDeploy } from '../../../src/features/stacks/deploy.ts';
import { REPORTS, renderResult, renderTreeFrame } from '../../../src/output/render/index.ts';
import type { ResultDocument } from '../../../src/output/result/index.ts';
import { startRegistry } from '../../support/image-registry.ts';
import { createStackFolder, summarizeResult } from '../../support/stack-folder.ts';

const IMAGE = 'public.ecr.aws/shop/web:1';
const NGINX = 'public.ecr.aws/docker/library/nginx:1.27';
const PRIVATE_IMAGE = '123456789012.dkr.ecr.us-east-1.amazonaws.com/web:1';
const REPOSITORY = 'Web/Properties/SourceConfiguration/ImageRepository';
const IDENTIFIER = `${REPOSITORY}/ImageIdentifier`;
const CONFIGURATION = `${REPOSITORY}/ImageConfiguration`;

interface Settings {
  readonly image?: string;
  readonly configuration?: object;
  readonly service?: object;
  readonly resources?: object;
}

function createTemplate({ image = IMAGE, configuration, service, resources }: Settings = {}) {
  const isPrivate = image === PRIVATE_IMAGE;
  const SourceConfiguration = {
    ...(isPrivate && { AuthenticationConfiguration: { AccessRoleArn: getAtt('Role.Arn') } }),
    ImageRepository: {
      ImageIdentifier: image,
      ImageRepositoryType: isPrivate ? 'ECR' : 'ECR_PUBLIC',
      ...(configuration && { ImageConfiguration: configuration }),
    },
  };
  const Web = { Type: 'AWS::AppRunner::Service', Properties: { SourceConfiguration, ...service } };
  return { Resources: { Web, ...resources } };
}

function getAtt(name: string) {
  return { 'Fn::GetAtt': name };
}

function createRole(Service: string, properties: object = {}) {
  const Statement = [{ Effect: 'Allow', Principal: { Service }, Action: 'sts:AssumeRole' }];
  const AssumeRolePolicyDocument = { Version: '2012-10-17', Statement };
  return {
    Role: { Type: 'AWS::IAM::Role', Properties: { AssumeRolePolicyDocument, ...properties } },
  };
}

function summarizeFirst({ diagnosis: [finding] }: ResultDocument) {
  const path = finding?.where?.path.replace('Resources/', '');
  return [finding?.code, path, ...(finding?.fix ? [finding.fix.summary] : [])];
}

function render(result: ResultDocument): string {
  return renderResult(result, { color: 0, verbose: false, width: undefined });
}

type Options = Partial<Parameters<typeof runDeploy>[1]>;

/** Returns a function that deploys the stack `web` to one account in memory. */
function createDeployer() {
  const workspace = createWorkspace();
  const request = {
    target: 'web',
    runtime: 'simulation',
    capabilities: ['CAPABILITY_IAM'],
  } as const;
  return async (template: object, options: Options = {}) => {
    const templateBody = JSON.stringify(template, null, 1);
    return (await runDeploy(workspace, { ...request, templateBody, ...options })).result;
  };
}

function describeImage(behavior: JsonObject): Options {
  return { scenario: { images: { [IMAGE]: behavior } } };
}

const TOKEN = { Type: 'AWS::SecretsManager::Secret', Properties: { GenerateSecretString: {} } };
const HTTP_CHECK = { HealthCheckConfiguration: { Protocol: 'HTTP', Path: '/health' } };
const withSecret = (Value: unknown, resources?: object): Settings => ({
  configuration: { RuntimeEnvironmentSecrets: [{ Name: 'TOKEN', Value }] },
  service: { InstanceConfiguration: { InstanceRoleArn: getAtt('Role.Arn') } },
  resources: { ...createRole('tasks.apprunner.amazonaws.com'), ...resources },
});

/** The template, the image's behavior in a scenario, and the code, location and tried fix. */
const FAILURES: Record<string, readonly [Settings, JsonObject | null, readonly string[]]> = {
  'a missing tag': [{}, { pull: 'not-found' }, ['IMAGE-NOT-PULLED', IDENTIFIER]],
  'an ARM image': [{}, { platforms: ['linux/arm64'] }, ['WRONG-PLATFORM', IDENTIFIER]],
  'a crash': [{}, { exits: { after: '1s', code: 1 } }, ['CONTAINER-EXITED', IDENTIFIER]],
  'a missing program': [
    { configuration: { StartCommand: 'serve --fast' } },
    { executables: ['node'] },
    ['PROGRAM-MISSING', `${CONFIGURATION}/StartCommand`],
  ],
  'too little memory': [
    {},
    { memory: '5000MiB' },
    [
      'OUT-OF-MEMORY',
      'Web/Properties/InstanceConfiguration/Memory',
      'Raise Memory to 8 GB and Cpu to 4 vCPU',
    ],
  ],
  'a wrong port': [
    { configuration: { Port: '80' } },
    { listens: { port: 3000 } },
    ['TARGET-UNHEALTHY', `${CONFIGURATION}/Port`, 'Set Port to 3000'],
  ],
  'a health check path that returns 404': [
    { service: HTTP_CHECK },
    { paths: { '/health': 404, '/up': 200 } },
    [
      'TARGET-UNHEALTHY',
      'Web/Properties/HealthCheckConfiguration/Path',
      'Set the health check Path to /up',
    ],
  ],
  'a slow start': [
    {},
    { listens: { port: 8080, after: '150s' } },
    [
      'TARGET-UNHEALTHY',
      'Web/Properties/HealthCheckConfiguration',
      'Allow 20 failed health checks, 10 s apart',
    ],
  ],
  'nginx on the default port': [
    { image: NGINX },
    null,
    ['TARGET-UNHEALTHY', `${CONFIGURATION}/Port`, 'Set Port to 80'],
  ],
  'a loopback bind': [
    {
      image: 'public.ecr.aws/docker/library/python:3.12',
      configuration: { StartCommand: 'python -m http.server 8080 --bind 127.0.0.1' },
    },
    null,
    ['TARGET-UNHEALTHY', `${CONFIGURATION}/StartCommand`, 'Listen on 0.0.0.0'],
  ],
  'an access role that ECS would assume': [
    {
      image: PRIVATE_IMAGE,
      resources: createRole('ecs-tasks.amazonaws.com', {
        ManagedPolicyArns: [
          'arn:aws:iam::aws:policy/service-role/AWSAppRunnerServicePolicyForECRAccess',
        ],
      }),
    },
    null,
    [
      'TASK-NOT-ALLOWED',
      'Role/Properties/AssumeRolePolicyDocument',
      'Allow App Runner to assume Role',
    ],
  ],
  'an access role without a policy': [
    { image: PRIVATE_IMAGE, resources: createRole('build.apprunner.amazonaws.com') },
    null,
    ['TASK-NOT-ALLOWED', 'Role/Properties', 'Grant AWSAppRunnerServicePolicyForECRAccess to Role'],
  ],
  'an access role without trust or a policy': [
    { image: PRIVATE_IMAGE, resources: createRole('ecs-tasks.amazonaws.com') },
    null,
    [
      'TASK-NOT-ALLOWED',
      'Role/Properties/AssumeRolePolicyDocument',
      'Allow App Runner to assume Role, and grant AWSAppRunnerServicePolicyForECRAccess to Role',
    ],
  ],
  'a wrong port and a wrong path': [
    { service: HTTP_CHECK },
    { listens: { port: 3000 }, paths: { '/health': 404, '/up': 200 } },
    [
      'TARGET-UNHEALTHY',
      `${CONFIGURATION}/Port`,
      'Set Port to 3000, and set the health check Path to /up',
    ],
  ],
  'the behavior of its command': [
    { configuration: { StartCommand: 'npm run migrate' } },
    { commands: { 'npm run *': { exits: { code: 0 } } } },
    ['ESSENTIAL-ENDED', `${CONFIGURATION}/StartCommand`],
  ],
  'the behavior of its container': [
    {},
    { containers: { 'Web/app': { memory: '3GiB', memory_after: '2s' } } },
    ['OUT-OF-MEMORY', 'Web/Properties/InstanceConfiguration/Memory', 'Raise Memory to 4 GB'],
  ],
  'a secret without an instance role': [
    { ...withSecret({ Ref: 'Token' }), service: {}, resources: { Token: TOKEN } },
    null,
    [
      'TASK-NOT-ALLOWED',
      'Web/Properties/InstanceConfiguration/InstanceRoleArn',
      'Add the instance role WebInstanceRole, and grant secretsmanager:GetSecretValue to WebInstanceRole',
    ],
  ],
  'the name of a role in place of its ARN': [
    {
      service: { InstanceConfiguration: { InstanceRoleArn: { Ref: 'Role' } } },
      resources: createRole('tasks.apprunner.amazonaws.com'),
    },
    null,
    ['RESOURCE-FAILED', 'Web/Properties/InstanceConfiguration/InstanceRoleArn'],
  ],
  'a denied pull': [{}, { pull: 'denied' }, ['IMAGE-NOT-PULLED', IDENTIFIER]],
  'a secret that the instance role may not read': [
    withSecret({ Ref: 'Token' }, { Token: TOKEN }),
    null,
    ['TASK-NOT-ALLOWED', 'Role/Properties', 'Grant secretsmanager:GetSecretValue to Role'],
  ],
};

for (const [name, [settings, behavior, expected]] of Object.entries(FAILURES)) {
  test(`an App Runner create fails because of ${name}`, async () => {
    // With AWS timing, the run needs no separate prediction.
    const options = { ...(behavior && describeImage(behavior)), timing: 'aws' } as const;
    const result = await createDeployer()(createTemplate(settings), options);
    assert.ok(result.diagnosis[0]?.evidence.every(({ source }) => source !== 'task'));
    assert.deepEqual(summarizeResult(result), ['failed', `error ${expected[0]}`]);
    assert.deepEqual(summarizeFirst(result), expected);
    assert.doesNotMatch(result.diagnosis[0]?.hint ?? '', /\bECS\b|execution role|load balancer/);
  });
}

test('a reverted update names its cause, also when it is deployed again', async () => {
  const deploy = createDeployer();
  const first = await deploy(createTemplate());
  assert.deepEqual(summarizeResult(first), ['stable']);
  assert.match(render(first), /App Runner service Web +RUNNING, 1 healthy instance +https:\/\/\w/);
  const result = await deploy(createTemplate({ image: NGINX }));
  assert.deepEqual(summarizeResult(result), ['reverted', 'error TARGET-UNHEALTHY']);
  assert.equal(result.diagnosis[0]?.fix?.summary, 'Set Port to 80');
  assert.equal(result.stacks[0]?.onAws?.verdict, 'reverted');
  assert.match(render(result), /reports UPDATE_COMPLETE, but .* still runs the previous version/);
  const again = await deploy(createTemplate({ image: NGINX }));
  assert.deepEqual(summarizeResult(again), ['reverted', 'error TARGET-UNHEALTHY']);
  assert.deepEqual(again.diagnosis[0]?.where, result.diagnosis[0]?.where);
});

test('replacing an App Runner service warns that its URL changes', async () => {
  const deploy = createDeployer();
  await deploy(createTemplate());
  const result = await deploy(createTemplate({ service: { Tags: [{ Key: 'a', Value: 'b' }] } }));
  assert.deepEqual(summarizeResult(result), ['stable', 'warning DOWNTIME']);
  assert.match(result.diagnosis[0]?.title ?? '', /^Changing Tags replaces Web/);
});

test('validate warns about the port and path of a stock image, unless they are right', async (t) => {
  const { validate } = createStackFolder(t);
  const check = async (settings: Settings) =>
    summarizeResult(await validate(createTemplate({ image: NGINX, ...settings }))).slice(1);
  const configuration = { Port: '80' };
  assert.deepEqual(await check({}), ['warning PORT-NOT-EXPOSED']);
  assert.deepEqual(await check({ configuration, service: HTTP_CHECK }), [
    'warning PATH-NOT-SERVED',
  ]);
  assert.deepEqual(await check({ configuration }), []);
});

test('an image from a repository that the stack creates gets a warning', async (t) => {
  const template = createTemplate({
    image: PRIVATE_IMAGE,
    resources: {
      ...createRole('build.apprunner.amazonaws.com'),
      Repository: { Type: 'AWS::ECR::Repository', Properties: { RepositoryName: 'web' } },
    },
  });
  const result = await createStackFolder(t).validate(template);
  assert.deepEqual(summarizeFirst(result), ['IMAGE-NOT-PULLED', IDENTIFIER]);
});

test('another exposed port is only a warning, and none if the image reads PORT', async (t) => {
  for (const [command, warnings] of [
    ['["node", "server.js"]', ['warning PORT-NOT-EXPOSED']],
    ['node server.js --port $PORT', []],
  ] as const) {
    const { deploy, write, folder } = createStackFolder(t);
    write('Dockerfile', `FROM node:22\nCOPY . .\nEXPOSE 3000\nCMD ${command}\n`);
    const dockerfiles = { [IMAGE]: join(folder, 'Dockerfile') };
    const result = await deploy(createTemplate(), { dockerfiles });
    assert.deepEqual(summarizeResult(result), ['stable', ...warnings]);
    for (const { hint } of result.diagnosis)
      assert.match(hint ?? '', /check the application first/);
  }
});

function createDatabaseTemplate(usesConnector: boolean) {
  const VpcId = { Ref: 'Vpc' };
  const Subnets = [{ Ref: 'A' }, { Ref: 'B' }];
  const subnet = (CidrBlock: string, AvailabilityZone: string) => ({
    Type: 'AWS::EC2::Subnet',
    Properties: { VpcId, CidrBlock, AvailabilityZone },
  });
  const group = { Type: 'AWS::EC2::SecurityGroup', Properties: { VpcId, GroupDescription: 'a' } };
  const EgressConfiguration = { EgressType: 'VPC', VpcConnectorArn: { Ref: 'Connector' } };
  return createTemplate({
    configuration: {
      RuntimeEnvironmentVariables: [{ Name: 'DB_HOST', Value: getAtt('Db.Endpoint.Address') }],
    },
    ...(usesConnector && { service: { NetworkConfiguration: { EgressConfiguration } } }),
    resources: {
      Vpc: { Type: 'AWS::EC2::VPC', Properties: { CidrBlock: '10.0.0.0/16' } },
      A: subnet('10.0.0.0/24', 'us-east-1a'),
      B: subnet('10.0.1.0/24', 'us-east-1b'),
      WebGroup: group,
      DbGroup: group,
      Connector: {
        Type: 'AWS::AppRunner::VpcConnector',
        Properties: { Subnets, SecurityGroups: [{ Ref: 'WebGroup' }] },
      },
      DbSubnets: {
        Type: 'AWS::RDS::DBSubnetGroup',
        Properties: { SubnetIds: Subnets, DBSubnetGroupDescription: 'a' },
      },
      Db: {
        Type: 'AWS::RDS::DBCluster',
        Properties: {
          Engine: 'aurora-postgresql',
          Port: 5432,
          MasterUsername: 'app',
          ManageMasterUserPassword: true,
          DBSubnetGroupName: { Ref: 'DbSubnets' },
          VpcSecurityGroupIds: [{ Ref: 'DbGroup' }],
        },
      },
      Writer: {
        Type: 'AWS::RDS::DBInstance',
        Properties: {
          Engine: 'aurora-postgresql',
          DBClusterIdentifier: { Ref: 'Db' },
          DBInstanceClass: 'db.t4g.medium',
        },
      },
    },
  });
}

test('a connector without a database rule or a NAT gateway gets a warning for each', async () => {
  const result = await createDeployer()(createDatabaseTemplate(true));
  assert.deepEqual(summarizeResult(result), [
    'stable',
    'warning CONNECTION-BLOCKED',
    'warning TASK-CANNOT-REACH',
  ]);
  assert.match(result.diagnosis[0]?.fix?.summary ?? '', /5432/);
});

test('a service with the default egress cannot connect to a private database', async () => {
  const result = await createDeployer()(createDatabaseTemplate(false));
  assert.deepEqual(summarizeResult(result), ['stable', 'warning CONNECTION-BLOCKED']);
  assert.match(result.diagnosis[0]?.hint ?? '', /AWS::AppRunner::VpcConnector/);
});

test('a connection in the needs of a scenario fails the service while it is blocked', async () => {
  const options = describeImage({ needs: ['database'] });
  const result = await createDeployer()(createDatabaseTemplate(true), options);
  assert.deepEqual(summarizeResult(result), ['failed', 'error CONNECTION-BLOCKED']);
  assert.match(result.diagnosis[0]?.fix?.summary ?? '', /5432/);
});

test('a scenario that does not prevent the start leaves the service stable', async () => {
  const behavior = { pull: ['timeout', 'ok'], needs: ['cache'], healthcheck: 'fail' };
  const result = await createDeployer()(createTemplate(), describeImage(behavior));
  assert.deepEqual(summarizeResult(result), ['stable']);
});

test('the live tree and the reports show a reverted update', async () => {
  const deploy = createDeployer();
  await deploy(createTemplate());
  const frames: string[] = [];
  const size = { width: 120, height: 30, color: 0 } as const;
  const result = await deploy(createTemplate({ image: NGINX }), {
    view: (snapshot) => frames.push(...renderTreeFrame(snapshot(), size)),
  });
  for (const row of [
    /UPDATE_SERVICE IN_PROGRESS +nginx:1.27/,
    /\w+ healthy/,
    /Health check failed/,
  ])
    assert.match(frames.join('\n'), row);
  for (const format of ['html', 'markdown', 'junit'] as const) {
    const report = REPORTS[format](result);
    assert.match(report, /reverted/i);
    assert.match(report, /receives traffic on the default port 8080/);
    assert.match(report, /Set Port to 80/);
  }
  assert.match(REPORTS.html(result), /UPDATE_SERVICE ROLLBACK_SUCCEEDED/);
  assert.match(REPORTS.junit(result), /<failure /);
});

/** The part of an assembly that `Source.fromAsset` of @aws-cdk/aws-apprunner-alpha produces. */
function writeAssembly(folder: ReturnType<typeof createStackFolder>, source: object): string {
  const imageTag = 'a'.repeat(64);
  const image = `123456789012.dkr.ecr.us-east-1.amazonaws.com/assets:${imageTag}`;
  const { Web } = createTemplate({ image }).Resources;
  const SourceConfiguration = {
    AuthenticationConfiguration: { AccessRoleArn: 'arn:aws:iam::000000000000:role/pull' },
    ImageRepository: { ImageIdentifier: image, ImageRepositoryType: 'ECR' },
  };
  const Metadata = { 'aws:cdk:path': 'Shop/Web/Resource' };
  const toNode = (path: string, fqn: string) => ({ path, constructInfo: { fqn } });
  mkdirSync(join(folder.folder, 'image'));
  folder.write('image/Dockerfile', 'FROM nginx:1.27\n');
  folder.write('Shop.template.json', {
    Resources: { Web3C8945DB: { ...Web, Properties: { SourceConfiguration }, Metadata } },
  });
  const destinations = { own: { repositoryName: 'assets', imageTag } };
  folder.write('assets.json', {
    dockerImages: { [imageTag]: { source: { directory: 'image', ...source }, destinations } },
  });
  const children = {
    Image: toNode('Shop/Image', 'aws-cdk-lib.aws_ecr_assets.DockerImageAsset'),
    Web: toNode('Shop/Web', '@aws-cdk/aws-apprunner-alpha.Service'),
  };
  folder.write('tree.json', { tree: { children: { Shop: { path: 'Shop', children } } } });
  folder.write('manifest.json', {
    version: '36.0.0',
    artifacts: {
      Assets: { type: 'cdk:asset-manifest', properties: { file: 'assets.json' } },
      Shop: {
        type: 'aws:cloudformation:stack',
        properties: { templateFile: 'Shop.template.json' },
        dependencies: ['Assets'],
      },
    },
  });
  return folder.folder;
}

test('a CDK image asset is diagnosed in terms of the App Runner construct', async (t) => {
  for (const [source, expected] of [
    [{}, ['Shop/Web', 'imageConfiguration: { port: 80 },']],
    [
      { platform: 'linux/arm64' },
      ['Shop/Image', 'platform: cdk.aws_ecr_assets.Platform.LINUX_AMD64,'],
    ],
  ] as const) {
    const target = writeAssembly(createStackFolder(t), source);
    const request = { target, runtime: 'simulation', timing: 'aws' } as const;
    const { diagnosis } = (await runDeploy(createWorkspace(), request)).result;
    const changes = diagnosis[0]?.cdkFix?.map(({ constructPath, code }) => [constructPath, code]);
    assert.deepEqual(changes, [expected]);
  }
});

test('explain does not call a stack stable without seeing its App Runner or Express service', async () => {
  const StackId = 'arn:aws:cloudformation:us-east-1:210987654321:stack/web/1';
  const explain = async (ResourceType: string) => {
    const stack = {
      LogicalResourceId: 'web',
      PhysicalResourceId: StackId,
      ResourceType: 'AWS::CloudFormation::Stack',
    };
    const resource = { LogicalResourceId: 'Web', PhysicalResourceId: 'arn:web', ResourceType };
    const StackEvents = [
      { ...stack, ResourceStatus: 'UPDATE_IN_PROGRESS', ResourceStatusReason: 'User Initiated' },
      { ...resource, ResourceStatus: 'UPDATE_IN_PROGRESS' },
      { ...resource, ResourceStatus: 'UPDATE_COMPLETE' },
      { ...stack, ResourceStatus: 'UPDATE_COMPLETE' },
    ].map((event, index) => ({
      ...event,
      StackId,
      StackName: 'web',
      EventId: String(index),
      Timestamp: `2025-03-01T10:0${index}:00Z`,
    }));
    const responses = [{ StackEvents: StackEvents.toReversed() }];
    const { verdict, assumptions } = (await explainResponses({ responses }, {})).result;
    return `${verdict}: ${assumptions.join(' ')}`;
  };
  assert.match(await explain('AWS::SQS::Queue'), /^stable/);
  assert.match(
    await explain('AWS::AppRunner::Service'),
    /^undetermined: The state of App Runner service Web is unknown.* --service-arn arn:web/,
  );
  assert.match(
    await explain('AWS::ECS::ExpressGatewayService'),
    /^undetermined: The state of service Web is unknown/,
  );
});

test('--check-images finds a missing tag and a wrong platform', async (t) => {
  const { host, push } = await startRegistry(t);
  push('arm', ['linux/arm64']);
  push('both', ['linux/arm64', 'linux/amd64']);
  const check = async (tag: string) => {
    // The path satisfies the pattern of ImageIdentifier.
    const image = `${host}/${PRIVATE_IMAGE.replace(/1$/, tag)}`;
    const options = { checkImages: true, timing: 'aws' } as const;
    return summarizeResult(await createDeployer()(createTemplate({ image }), options));
  };
  assert.deepEqual(await check('both'), ['stable']);
  assert.deepEqual(await check('arm'), ['failed', 'error WRONG-PLATFORM']);
  assert.deepEqual(await check('none'), ['failed', 'error IMAGE-NOT-PULLED']);
});

test('CDK fixes use the size and health check classes of the App Runner construct', async (t) => {
  const target = writeAssembly(createStackFolder(t), {});
  const scenario = {
    images: { '*': { memory: '3GiB', memory_after: '50s', listens: { port: 8080, after: '40s' } } },
  };
  const request = { target, scenario, runtime: 'simulation', timing: 'aws' } as const;
  const { diagnosis } = (await runDeploy(createWorkspace(), request)).result;
  assert.deepEqual(
    diagnosis[0]?.cdkFix?.map(({ code }) => code),
    [
      'healthCheck: apprunner.HealthCheck.tcp({ unhealthyThreshold: 20 }),',
      "memory: apprunner.Memory.of('4 GB'),",
    ],
  );
});
