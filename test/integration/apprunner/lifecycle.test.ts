import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import {
  APP_RUNNER_OPERATIONS,
  createAppRunnerContext,
  stepAppRunner,
} from '../../../src/aws/apprunner/index.ts';
import { putResource } from '../../../src/aws/resources/index.ts';
import { filterObjects, getAtPath, type JsonObject } from '../../../src/base/common/index.ts';
import { deploy as deployTarget } from '../../../src/features/index.ts';
import type { ResultDocument } from '../../../src/output/result/index.ts';
import { createEcsContext, getAccount } from '../../../src/runtime/world/index.ts';
import { createExpressRole as createRole } from '../../support/express.ts';
import {
  createServiceResources,
  createStackFolder,
  summarizeResult,
} from '../../support/stack-folder.ts';
import { createSession, deployText, ENV_KEY } from '../../support/world.ts';
import { manifest, stack } from '../../unit/input/assembly/support.ts';

const PUBLIC = 'public.ecr.aws/shop/web';
const PRIVATE = '000000000000.dkr.ecr.us-east-1.amazonaws.com/web:1';
const SCENARIO = {
  images: {
    [`${PUBLIC}:*`]: { listens: { port: 8080 }, paths: { '/health': 200, '/': 404 } },
    [`${PUBLIC}:crash`]: { exits: { after: '1s', code: 3 } },
    [`${PUBLIC}:slow`]: { listens: { port: 8080, after: '40s' } },
    [`${PUBLIC}:gone`]: { pull: 'not-found' },
    [`${PUBLIC}:flaky`]: { pull: ['timeout', 'ok'] },
    [`${PUBLIC}:db`]: { needs: ['DB_HOST'] },
  },
};

const getArn = (logicalId: string) => ({ 'Fn::GetAtt': [logicalId, 'Arn'] });

function source(tag: string, ImageConfiguration: JsonObject = {}) {
  const image = { ImageIdentifier: `${PUBLIC}:${tag}`, ImageRepositoryType: 'ECR_PUBLIC' };
  return { SourceConfiguration: { ImageRepository: { ...image, ImageConfiguration } } };
}

function createTemplate(properties: object = {}, resources: object = {}) {
  const Web = { Type: 'AWS::AppRunner::Service', Properties: { ...source('1'), ...properties } };
  return { Resources: { Web, ...resources } };
}

function createPrivateTemplate(Access: JsonObject | undefined) {
  const SourceConfiguration = {
    ImageRepository: { ImageIdentifier: PRIVATE, ImageRepositoryType: 'ECR' },
    ...(Access && { AuthenticationConfiguration: { AccessRoleArn: getArn('Access') } }),
  };
  return createTemplate({ SourceConfiguration }, { Access });
}

function createSecretTemplate(isAllowed: boolean) {
  const role = createRole('tasks.apprunner');
  const Statement = [{ Effect: 'Allow', Action: 'secretsmanager:GetSecretValue', Resource: '*' }];
  const Policies = isAllowed ? [{ PolicyName: 'read', PolicyDocument: { Statement } }] : [];
  return createTemplate(
    {
      ...source('1', { RuntimeEnvironmentSecrets: [{ Name: 'KEY', Value: { Ref: 'Key' } }] }),
      InstanceConfiguration: { InstanceRoleArn: getArn('Role') },
    },
    {
      Key: { Type: 'AWS::SecretsManager::Secret', Properties: { GenerateSecretString: {} } },
      Role: { ...role, Properties: { ...(role['Properties'] as JsonObject), Policies } },
    },
  );
}

function createDatabaseTemplate(usesConnector: boolean) {
  const VpcId = { Ref: 'Vpc' };
  const subnet = (index: number) => ({
    Type: 'AWS::EC2::Subnet',
    Properties: {
      VpcId,
      CidrBlock: `10.0.${index}.0/24`,
      AvailabilityZone: `us-east-1${'ab'[index]}`,
    },
  });
  const Subnets = [{ Ref: 'Left' }, { Ref: 'Right' }];
  const groups = [{ Ref: 'Group' }];
  const rule = { IpProtocol: 'tcp', FromPort: 5432, ToPort: 5432, CidrIp: '10.0.0.0/16' };
  const EgressConfiguration = { EgressType: 'VPC', VpcConnectorArn: { Ref: 'Connector' } };
  const host = { Name: 'DB_HOST', Value: { 'Fn::GetAtt': ['Db', 'Endpoint.Address'] } };
  return createTemplate(
    {
      ...source('db', { RuntimeEnvironmentVariables: [host] }),
      ...(usesConnector && { NetworkConfiguration: { EgressConfiguration } }),
    },
    {
      Vpc: { Type: 'AWS::EC2::VPC', Properties: { CidrBlock: '10.0.0.0/16' } },
      Left: subnet(0),
      Right: subnet(1),
      Group: {
        Type: 'AWS::EC2::SecurityGroup',
        Properties: { VpcId, GroupDescription: 'db', SecurityGroupIngress: [rule] },
      },
      Connector: {
        Type: 'AWS::AppRunner::VpcConnector',
        Properties: { Subnets, SecurityGroups: groups },
      },
      Zones: {
        Type: 'AWS::RDS::DBSubnetGroup',
        Properties: { DBSubnetGroupDescription: 'db', SubnetIds: Subnets },
      },
      Db: {
        Type: 'AWS::RDS::DBInstance',
        Properties: {
          Engine: 'postgres',
          DBInstanceClass: 'db.t3.micro',
          AllocatedStorage: '20',
          MasterUsername: 'shop',
          ManageMasterUserPassword: true,
          DBSubnetGroupName: { Ref: 'Zones' },
          VPCSecurityGroups: groups,
        },
      },
    },
  );
}

const http = (Path: string) => ({ HealthCheckConfiguration: { Protocol: 'HTTP', Path } });
const ECR_POLICY = 'AWSAppRunnerServicePolicyForECRAccess';

/** Deploys in memory, and returns the verdict with the first failure of an instance or resource. */
async function deployIn(session: ReturnType<typeof createSession>, template: object) {
  const { result } = await deployText(session, JSON.stringify(template), {
    scenario: JSON.stringify(SCENARIO),
  });
  const failure = result.appRunnerServices?.[0]?.failures[0]?.message ?? result.failure?.reason;
  return `${result.verdict}${failure === undefined ? '' : `: ${failure}`}`;
}

const CREATES: readonly (readonly [string, object, RegExp])[] = [
  ['the defaults', createTemplate(), /^stable$/],
  ['a container that exits', createTemplate(source('crash')), /^failed: .*exit code: 3/],
  ['a missing image', createTemplate(source('gone')), /^failed: Failed to start an instance/],
  ['one failed pull', createTemplate(source('flaky')), /^stable/],
  ['the wrong port', createTemplate(source('1', { Port: '80' })), /^failed: .*TCP \[Port: '80'/],
  ['a path that is not found', createTemplate(http('/')), /^failed: .*HTTP.*Path: '\/'/],
  ['a path that answers', createTemplate(http('/health')), /^stable$/],
  ['a start that outlasts five checks', createTemplate(source('slow')), /^failed: Health check/],
  [
    'a slow start and a longer interval',
    createTemplate({ ...source('slow'), HealthCheckConfiguration: { Interval: 10 } }),
    /^stable$/,
  ],
  ['an access role', createPrivateTemplate(createRole('build.apprunner', ECR_POLICY)), /^stable$/],
  ['no access role', createPrivateTemplate(undefined), /^failed: .*Authentication configuration/],
  [
    'an access role for the wrong principal',
    createPrivateTemplate(createRole('tasks.apprunner', ECR_POLICY)),
    /^failed: .*Error in assuming access role/,
  ],
  [
    'an access role without permissions',
    createPrivateTemplate(createRole('build.apprunner')),
    /^failed: .*Failed to pull.*ecr:GetAuthorizationToken/,
  ],
  [
    'automatic deployments from ECR Public',
    createTemplate({
      SourceConfiguration: { ...source('1').SourceConfiguration, AutoDeploymentsEnabled: true },
    }),
    /^failed: .*automatic deployments/,
  ],
  [
    'a private image that is declared public',
    createTemplate({
      SourceConfiguration: {
        ImageRepository: { ImageIdentifier: PRIVATE, ImageRepositoryType: 'ECR_PUBLIC' },
      },
    }),
    /^failed: .*private ECR repository/,
  ],
  ['a readable secret', createSecretTemplate(true), /^stable$/],
  ['an unreadable secret', createSecretTemplate(false), /^failed: .*secretsmanager:GetSecretValue/],
  [
    'a secret without an instance role',
    createTemplate(source('1', { RuntimeEnvironmentSecrets: [{ Name: 'KEY', Value: '/key' }] })),
    /^failed: .*Instance Role/,
  ],
  [
    'a reserved variable',
    createTemplate(
      source('1', { RuntimeEnvironmentVariables: [{ Name: 'AWSAPPRUNNER_A', Value: '1' }] }),
    ),
    /^failed: .*is reserved/,
  ],
  [
    'a size in both spellings',
    createTemplate({ InstanceConfiguration: { Cpu: '0.25 vCPU', Memory: '1024' } }),
    /^stable$/,
  ],
  [
    'too little CPU for the default memory',
    createTemplate({ InstanceConfiguration: { Cpu: '256' } }),
    /^failed: .*0.25 vCPU and 2 GB/,
  ],
  ['a private database and a connector', createDatabaseTemplate(true), /^stable$/],
  ['a private database and no connector', createDatabaseTemplate(false), /^failed: .*exit code/],
  [
    'source code',
    createTemplate({
      SourceConfiguration: {
        CodeRepository: {
          RepositoryUrl: 'https://example.com/shop',
          SourceCodeVersion: { Type: 'BRANCH', Value: 'main' },
        },
      },
    }),
    /^undetermined$/,
  ],
];

for (const [name, template, expected] of CREATES) {
  test(`creates an App Runner service with ${name}`, async () => {
    assert.match(await deployIn(createSession(), template), expected);
  });
}

function start(t: TestContext) {
  const folder = createStackFolder(t);
  const scenario = folder.write('scenario.json', SCENARIO);
  return (template: object) => folder.deploy(template, { scenario });
}

function summarize({ verdict, stacks: [stack] }: ResultDocument) {
  const [service] = stack?.appRunnerServices ?? [];
  return [verdict, stack?.status, service?.operations[0]?.status, service?.image];
}

test('a rolled back update is reverted until the template and the service agree', async (t) => {
  const deploy = start(t);
  await deploy(createTemplate());
  const reverted = ['reverted', 'UPDATE_COMPLETE', 'ROLLBACK_SUCCEEDED', `${PUBLIC}:1`];
  assert.deepEqual(summarize(await deploy(createTemplate(source('crash')))), reverted);
  assert.deepEqual(summarize(await deploy(createTemplate(source('crash')))), reverted);
  const withQueue = createTemplate(source('crash'), { Queue: { Type: 'AWS::SQS::Queue' } });
  assert.deepEqual(summarize(await deploy(withQueue)), reverted);
  const stable = ['stable', 'UPDATE_COMPLETE', 'SUCCEEDED', `${PUBLIC}:2`];
  assert.deepEqual(summarize(await deploy(createTemplate(source('2')))), stable);
  assert.deepEqual(summarize(await deploy(createTemplate(source('2')))), stable);
});

test('a resource that is not simulated keeps an unchanged stack undetermined', async (t) => {
  const SourceCodeVersion = { Type: 'BRANCH', Value: 'main' };
  const CodeRepository = { RepositoryUrl: 'https://example.com/shop', SourceCodeVersion };
  const built = createTemplate({ SourceConfiguration: { CodeRepository } });
  const Child = { Type: 'AWS::CloudFormation::Stack', Properties: { TemplateURL: 'child.json' } };
  for (const template of [built, { Resources: { Child } }]) {
    const { write, deploy } = createStackFolder(t);
    write('child.json', built);
    await deploy(template, { predict: false });
    const repeated = await deploy(template, { predict: false });
    assert.deepEqual(summarizeResult(repeated), ['undetermined', 'warning NOT-SIMULATED']);
  }
});

test('replacing a service that was never created causes no downtime', async (t) => {
  const { write, deploy } = createStackFolder(t);
  const options = { scenario: write('s.json', SCENARIO), disableRollback: true, predict: false };
  await deploy(createTemplate(source('crash')), options);
  assert.deepEqual(summarizeResult(await deploy(createTemplate(), options)), ['stable']);
});

test('a dependent stack follows a rollback by App Runner, but not one by ECS', async (t) => {
  const DeploymentCircuitBreaker = { Enable: true, Rollback: true };
  const createEcsTemplate = (tag: string) => ({
    Resources: createServiceResources({
      container: { Image: `${PUBLIC}:${tag}` },
      service: { DeploymentConfiguration: { DeploymentCircuitBreaker } },
    }),
  });
  for (const [create, expected] of [
    [(tag: string) => createTemplate(source(tag)), ['reverted', 'stable']],
    [createEcsTemplate, ['failed']],
  ] as const) {
    const { folder, write } = createStackFolder(t);
    const dependent = stack(['Web'], { properties: { templateFile: 'jobs.json' } });
    write('manifest.json', manifest({ Web: stack(), Jobs: dependent }));
    write('jobs.json', { Resources: { Queue: { Type: 'AWS::SQS::Queue' } } });
    const request = {
      target: folder,
      stateDir: join(folder, 'state'),
      scenario: write('s.json', SCENARIO),
      runtime: 'simulation',
      predict: false,
    } as const;
    write('t.json', create('1'));
    await deployTarget(request);
    write('t.json', create('gone'));
    const { stacks } = (await deployTarget(request)).result;
    assert.deepEqual(
      stacks.map(({ verdict }) => verdict),
      expected,
    );
  }
});

test('a request that App Runner rejects fails the update instead of reverting it', async () => {
  const session = createSession();
  await deployIn(session, createTemplate());
  const template = createPrivateTemplate(createRole('tasks.apprunner', ECR_POLICY));
  assert.match(await deployIn(session, template), /^failed: .*Error in assuming access role/);
  assert.equal(await deployIn(session, createTemplate(source('2'))), 'stable');
});

test('a service has the tags of its stack, unless it overrides them', async () => {
  const session = createSession();
  const template = createTemplate({ Tags: [{ Key: 'team', Value: 'web' }] });
  await deployText(session, JSON.stringify(template), { tags: { team: 'shop', stage: 'test' } });
  const { apprunner } = getAccount(session.world, ENV_KEY);
  assert.deepEqual(Object.values(apprunner?.tags ?? {}), [{ team: 'web', stage: 'test' }]);
});

test('a health check that an update omits stays in place', async () => {
  const session = createSession();
  await deployIn(session, createTemplate({ ...source('flaky'), ...http('/') }));
  assert.match(await deployIn(session, createTemplate()), /^reverted: .*HTTP/);
});

test('a replacement collides only with a fixed name', async () => {
  const Tags = [{ Key: 'team', Value: 'shop' }];
  for (const [name, expected] of [
    [{ ServiceName: 'shop' }, /^failed: .*already exists: shop/],
    [{}, /^stable$/],
  ] as const) {
    const session = createSession();
    await deployIn(session, createTemplate(name));
    assert.match(await deployIn(session, createTemplate({ ...name, Tags })), expected);
  }
});

test('App Runner and ECS share a runtime without seeing each other', async () => {
  const session = createSession();
  const Scaling = { Type: 'AWS::AppRunner::AutoScalingConfiguration', Properties: { MinSize: 3 } };
  const template = createTemplate(
    { AutoScalingConfigurationArn: { Ref: 'Scaling' } },
    { Scaling, ...createServiceResources() },
  );
  assert.equal(await deployIn(session, template), 'stable');
  const { ecs, apprunner } = getAccount(session.world, ENV_KEY);
  assert.equal(Object.keys(apprunner?.owners ?? {}).length, 3);
  assert.doesNotMatch(JSON.stringify(ecs), /apprunner/);
  assert.equal(await deployIn(session, { Resources: createServiceResources() }), 'stable');
  assert.deepEqual(apprunner?.owners, {});
});

test('a service that an earlier release stored can be updated or removed', async () => {
  for (const next of [
    createTemplate(source('2')),
    { Resources: { Queue: { Type: 'AWS::SQS::Queue' } } },
  ]) {
    const session = createSession();
    await deployIn(session, createTemplate());
    const account = getAccount(session.world, ENV_KEY);
    delete account.apprunner;
    assert.equal(await deployIn(session, next), 'stable');
    const stored = Object.keys(account.other.resources['AWS::AppRunner::Service'] ?? {});
    assert.equal(stored.length, 'Web' in next.Resources ? 1 : 0);
  }
});

/** Source code services have no instances, so their operations end without a runtime. */
async function createApi() {
  const session = createSession();
  await deployIn(session, { Resources: { Queue: { Type: 'AWS::SQS::Queue' } } });
  const account = getAccount(session.world, ENV_KEY);
  const unused = () => assert.fail('a source code service has no instances');
  const context = Object.assign(
    createAppRunnerContext(account, createEcsContext(session.world, ENV_KEY)),
    {
      runtime: { start: unused, stop: unused, isStillUp: unused },
      probe: { send: unused },
    },
  );
  const call = (name: keyof typeof APP_RUNNER_OPERATIONS, request: JsonObject): JsonObject =>
    APP_RUNNER_OPERATIONS[name](context, request);
  const create = (more: JsonObject = {}) => {
    const created = call('createService', {
      ServiceName: 'shop',
      SourceConfiguration: { CodeRepository: {} },
      ...more,
    });
    return { ServiceArn: String(getAtPath(created, ['Service', 'ServiceArn'])) };
  };
  return { account, call, create, finish: () => stepAppRunner(context) };
}

test('a service accepts one operation at a time and lists them newest first', async () => {
  const { call, create, finish } = await createApi();
  const service = create();
  assert.throws(() => call('pauseService', service), { code: 'InvalidStateException' });
  finish();
  call('pauseService', service);
  finish();
  assert.throws(() => call('updateService', service), /is PAUSED/);
  for (const name of ['resumeService', 'startDeployment', 'deleteService'] as const) {
    call(name, service);
    finish();
  }
  const page = call('listOperations', { ...service, MaxResults: 4 });
  assert.deepEqual(
    filterObjects(page['OperationSummaryList']).map(({ Type, Status }) => `${Type} ${Status}`),
    ['DELETE_SERVICE', 'START_DEPLOYMENT', 'RESUME_SERVICE', 'PAUSE_SERVICE'].map(
      (type) => `${type} SUCCEEDED`,
    ),
  );
  assert.equal(page['NextToken'], '4');
  assert.deepEqual(call('listServices', {}), { ServiceSummaryList: [] });
});

test('resources in use cannot be deleted', async () => {
  const { call, create, finish } = await createApi();
  const created = call('createVpcConnector', { VpcConnectorName: 'shop', Subnets: ['subnet-1'] });
  const connector = {
    VpcConnectorArn: String(getAtPath(created, ['VpcConnector', 'VpcConnectorArn'])),
  };
  const service = create({
    NetworkConfiguration: { EgressConfiguration: { EgressType: 'VPC', ...connector } },
  });
  finish();
  const ingress = call('createVpcIngressConnection', {
    ...service,
    VpcIngressConnectionName: 'shop',
    IngressVpcConfiguration: {},
  });
  assert.throws(() => call('deleteVpcConnector', connector), /service\/shop.* uses it/);
  assert.throws(() => call('deleteService', service), /vpcingressconnection\/shop.* uses it/);
  call('deleteVpcIngressConnection', ingress['VpcIngressConnection'] as JsonObject);
  call('deleteService', service);
  finish();
  assert.equal(
    getAtPath(call('deleteVpcConnector', connector), ['VpcConnector', 'Status']),
    'INACTIVE',
  );
});

test('a custom domain becomes active when its validation records exist', async () => {
  const { account, call, create, finish } = await createApi();
  const domain = { ...create(), DomainName: 'shop.example.com' };
  finish();
  call('associateCustomDomain', domain);
  assert.throws(() => call('associateCustomDomain', domain), /already associated/);
  const describe = () => filterObjects(call('describeCustomDomains', domain)['CustomDomains'])[0];
  const records = filterObjects(describe()?.['CertificateValidationRecords']);
  assert.equal(records.length, 3);
  for (const { Name = '', Value = '' } of records) {
    assert.equal(describe()?.['Status'], 'pending_certificate_dns_validation');
    putResource(account.other, 'AWS::Route53::RecordSet', String(Name), {
      Name,
      Type: 'CNAME',
      ResourceRecords: [Value],
    });
  }
  assert.equal(describe()?.['Status'], 'active');
  call('disassociateCustomDomain', domain);
  assert.throws(() => call('disassociateCustomDomain', domain), /No custom domain/);
});
