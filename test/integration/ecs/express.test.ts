import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { ECS } from '@aws-sdk/client-ecs';
import { ElasticLoadBalancingV2 } from '@aws-sdk/client-elastic-load-balancing-v2';
import type { ResultDocument } from '../../../src/output/result/index.ts';
import {
  createExpressResource,
  createExpressRole,
  createExpressTemplate,
  INFRASTRUCTURE_POLICY,
} from '../../support/express.ts';
import { poll } from '../../support/poll.ts';
import { startTestServer } from '../../support/serve.ts';
import { createStackFolder, summarizeResult } from '../../support/stack-folder.ts';

const IMAGE = { listens: { port: 8080 }, paths: { '/health': 200, '/live': 200, '/': 404 } };
const SCENARIO = {
  images: { 'web:1': IMAGE, 'web:2': IMAGE, 'web:crash': { exits: { after: '1s', code: 3 } } },
};

function start(t: TestContext) {
  const folder = createStackFolder(t);
  const scenario = folder.write('scenario.json', SCENARIO);
  return { ...folder, deploy: (template: object) => folder.deploy(template, { scenario }) };
}

const container = (more: object) => ({
  PrimaryContainer: { Image: 'web:1', ContainerPort: 8080, ...more },
});
const ec2 = (type: string, Properties: object) => ({ Type: `AWS::EC2::${type}`, Properties });
const VpcId = { Ref: 'Vpc' };
const subnet = (index: number, zone: string) =>
  ec2('Subnet', { VpcId, CidrBlock: `10.0.${index}.0/24`, AvailabilityZone: `us-east-1${zone}` });
const associate = (id: string) =>
  ec2('SubnetRouteTableAssociation', { SubnetId: { Ref: id }, RouteTableId: { Ref: 'Table' } });

function createVpcTemplate(routed: readonly string[], more: object = {}, properties: object = {}) {
  const NetworkConfiguration = { Subnets: [{ Ref: 'Left' }, { Ref: 'Right' }] };
  const links = Object.fromEntries(routed.map((id) => [`${id}Link`, associate(id)]));
  const GatewayId = { Ref: 'Internet' };
  const route = { RouteTableId: { Ref: 'Table' }, DestinationCidrBlock: '0.0.0.0/0', GatewayId };
  return createExpressTemplate(
    {},
    {
      Vpc: ec2('VPC', { CidrBlock: '10.0.0.0/16' }),
      Internet: ec2('InternetGateway', {}),
      Attached: ec2('VPCGatewayAttachment', { VpcId, InternetGatewayId: GatewayId }),
      Table: ec2('RouteTable', { VpcId }),
      Route: { ...ec2('Route', route), DependsOn: 'Attached' },
      Left: subnet(0, 'a'),
      Right: subnet(1, 'b'),
      ...links,
      Web: {
        ...createExpressResource({ NetworkConfiguration, ...properties }),
        DependsOn: ['Route', ...Object.keys(links)],
      },
      ...more,
    },
  );
}

const BOTH = ['Left', 'Right'];

function summarizeCause({ verdict, diagnosis }: ResultDocument): string {
  const { code, where, fix, suggestedFix } =
    diagnosis.find(({ severity }) => severity === 'error') ?? {};
  const path = where?.path.replace(/^Resources\/|\/Properties/g, '');
  const change = fix?.summary ?? (suggestedFix && `suggested: ${suggestedFix.summary}`);
  return `${verdict} ${code} at ${path}${change ? `: ${change}` : ''}`;
}

const MISTAKES: readonly (readonly [string, object, RegExp])[] = [
  [
    'the default port',
    createExpressTemplate(container({ ContainerPort: undefined })),
    /^failed TARGET-UNHEALTHY at Web\/PrimaryContainer\/ContainerPort: Set ContainerPort to 8080/,
  ],
  [
    'the default health check path',
    createExpressTemplate({ HealthCheckPath: undefined }),
    /^failed TARGET-UNHEALTHY at Web\/HealthCheckPath: suggested: Set HealthCheckPath to \/health/,
  ],
  [
    'a path without a slash',
    createExpressTemplate({ HealthCheckPath: 'health' }),
    /^failed \S+ at Web\/HealthCheckPath: Set HealthCheckPath to \/health/,
  ],
  [
    'an invalid size',
    createExpressTemplate({ Cpu: '1024', Memory: '512' }),
    /^failed ECS-TASK-SIZE at Web\/(Cpu|Memory): Set/,
  ],
  [
    'reversed scaling bounds',
    createExpressTemplate({ ScalingTarget: { MinTaskCount: 3, MaxTaskCount: 2 } }),
    /^failed \S+ at Web\/ScalingTarget\/MaxTaskCount: Set MaxTaskCount to 3/,
  ],
  [
    'no execution role',
    createExpressTemplate({ ExecutionRoleArn: undefined }),
    /^failed \S+ at Web\/ExecutionRoleArn: Use Execution/,
  ],
  [
    'an execution role without permissions',
    createExpressTemplate({}, { Execution: createExpressRole('ecs-tasks') }),
    /^failed TASK-NOT-ALLOWED at Execution.*: /,
  ],
  [
    'an infrastructure role that trusts tasks',
    createExpressTemplate(
      {},
      { Infrastructure: createExpressRole('ecs-tasks', INFRASTRUCTURE_POLICY) },
    ),
    /^failed RESOURCE-FAILED at Web\/InfrastructureRoleArn: Allow ECS to assume Infrastructure/,
  ],
  [
    'an infrastructure role with the wrong policy',
    createExpressTemplate(
      {},
      { Infrastructure: createExpressRole('ecs', 'AmazonECSTaskExecutionRolePolicy') },
    ),
    /^failed RESOURCE-FAILED at Web\/InfrastructureRoleArn: Attach AmazonECSInfra/,
  ],
  [
    'mixed subnets',
    createVpcTemplate(['Left']),
    /^failed RESOURCE-FAILED at Web\/NetworkConfiguration\/Subnets: Associate Right with Table/,
  ],
  [
    'subnets in one zone',
    createVpcTemplate(BOTH, { Right: subnet(1, 'a') }),
    /^failed RESOURCE-FAILED at Web\/NetworkConfiguration\/Subnets$/,
  ],
  ['private subnets without a route', createVpcTemplate([]), /^failed TASK-CANNOT-REACH at [^:]+$/],
];

for (const [name, template, expected] of MISTAKES) {
  test(`an Express service fails with ${name}`, async (t) => {
    assert.match(summarizeCause(await start(t).deploy(template)), expected);
  });
}

test('an Express service rolls back without downtime, but changes its endpoint when replaced', async (t) => {
  const { deploy } = start(t);
  const update = async (properties: object) => {
    const result = await deploy(createExpressTemplate(properties));
    return [result.stacks[0]?.status, ...summarizeResult(result)].join(' ');
  };
  const created = await deploy(createExpressTemplate({ Cpu: '1024' }));
  assert.deepEqual(summarizeResult(created), ['stable']);
  assert.match(
    `${created.stacks[0]?.outputs['Url']}`,
    /^https:\/\/we-\w{32}\.ecs\.us-east-1\.on\.aws$/,
  );
  assert.equal(await update({ HealthCheckPath: 'HTTP:8080/live' }), 'UPDATE_COMPLETE stable');
  for (const [mistake, code] of [
    [{ HealthCheckPath: '/' }, 'TARGET-UNHEALTHY'],
    [container({ ContainerPort: 81 }), 'TARGET-UNHEALTHY'],
    [container({ Image: 'web:crash' }), 'CONTAINER-EXITED'],
  ] as const) {
    assert.equal(await update(mistake), `UPDATE_ROLLBACK_COMPLETE failed error ${code}`);
  }
  assert.equal(await update(container({ Image: 'web:2' })), 'UPDATE_COMPLETE stable');
  assert.equal(await update({ ServiceName: 'renamed' }), 'UPDATE_COMPLETE stable warning DOWNTIME');
  const stopped = { ServiceName: 'renamed', ScalingTarget: { MinTaskCount: 0, MaxTaskCount: 0 } };
  assert.equal(await update(stopped), 'UPDATE_COMPLETE stable warning DOWNTIME');
});

test('an Express service that races its routes is stable, with a warning', async (t) => {
  const template = createVpcTemplate(BOTH);
  assert.deepEqual(summarizeResult(await start(t).deploy(template)), ['stable']);
  Object.assign(template.Resources.Web, { DependsOn: [] });
  const result = await start(t).deploy(template);
  assert.deepEqual(summarizeResult(result), ['stable', 'warning CREATED-TOO-EARLY']);
});

test('inference and connection checks point at the Express properties', async (t) => {
  const { deploy, validate } = createStackFolder(t);
  const nginx = createExpressTemplate({ ...container({ Image: 'nginx' }), HealthCheckPath: '/' });
  const [warning] = (await validate(nginx)).diagnosis;
  assert.equal(warning?.where?.path, 'Resources/Web/Properties/PrimaryContainer/ContainerPort');
  assert.match(summarizeCause(await deploy(nginx)), /ContainerPort: Set ContainerPort to 80/);

  const Environment = [{ Name: 'DB', Value: { 'Fn::GetAtt': ['Db', 'Endpoint.Address'] } }];
  const Db = {
    Type: 'AWS::RDS::DBInstance',
    Properties: {
      Engine: 'postgres',
      DBInstanceClass: 'db.t3.micro',
      AllocatedStorage: '20',
      MasterUsername: 'app',
      ManageMasterUserPassword: true,
      VPCSecurityGroups: [{ Ref: 'DbGroup' }],
      DBSubnetGroupName: { Ref: 'DbSubnets' },
    },
  };
  const DbSubnets = {
    Type: 'AWS::RDS::DBSubnetGroup',
    Properties: { DBSubnetGroupDescription: 'db', SubnetIds: BOTH.map((Ref) => ({ Ref })) },
  };
  const DbGroup = ec2('SecurityGroup', { VpcId, GroupDescription: 'db' });
  const blocked = await start(t).deploy(
    createVpcTemplate(BOTH, { Db, DbGroup, DbSubnets }, container({ Environment })),
  );
  assert.deepEqual(summarizeResult(blocked), ['stable', 'warning CONNECTION-BLOCKED']);
  assert.match(JSON.stringify(blocked.diagnosis[0]?.fix), /ServiceSecurityGroups/);
});

test('a custom task definition needs a container named Main', async (t) => {
  const deploy = (Name: string) => {
    const PortMappings = [{ ContainerPort: 8080, Name: 'http' }];
    const Properties = {
      Cpu: '256',
      Memory: '512',
      NetworkMode: 'awsvpc',
      RequiresCompatibilities: ['FARGATE'],
      ContainerDefinitions: [{ Name, Image: 'web:1', PortMappings }],
    };
    const own = { PrimaryContainer: undefined, ExecutionRoleArn: undefined };
    const Task = { Type: 'AWS::ECS::TaskDefinition', Properties };
    return start(t).deploy(
      createExpressTemplate({ ...own, TaskDefinitionArn: { Ref: 'Task' } }, { Task }),
    );
  };
  assert.deepEqual(summarizeResult(await deploy('Main')), ['stable']);
  assert.equal(
    summarizeCause(await deploy('app')),
    'failed RESOURCE-FAILED at Web/TaskDefinitionArn',
  );
});

test('serve runs Express services, which share a load balancer until the last is deleted', async (t) => {
  const { config } = await startTestServer(t, { speed: 1_000 });
  const [ecs, elb] = [new ECS(config), new ElasticLoadBalancingV2(config)];
  const countLoadBalancers = async () =>
    (await elb.describeLoadBalancers({})).LoadBalancers?.length;
  const create = async (serviceName: string, healthCheckPath = '/') => {
    const { service } = await ecs.createExpressGatewayService({
      serviceName,
      healthCheckPath,
      executionRoleArn: 'arn:aws:iam::000000000000:role/execution',
      infrastructureRoleArn: 'arn:aws:iam::000000000000:role/infrastructure',
      primaryContainer: { image: 'web:1' },
    });
    return { serviceArn: service?.serviceArn };
  };
  await assert.rejects(create('web', 'ping'), { name: 'InvalidParameterException' });
  const [web, api] = [await create('web'), await create('api')];
  assert.equal(await countLoadBalancers(), 1);
  const { service } = await ecs.updateExpressGatewayService({ ...web, memory: '1024' });
  assert.equal(service?.targetConfiguration?.primaryContainer?.image, 'web:1');
  const settled = await poll(async () => {
    const described = (await ecs.describeExpressGatewayService(web)).service;
    return described?.currentDeployment === undefined ? described : undefined;
  });
  const [active] = settled.activeConfigurations ?? [];
  assert.deepEqual([active?.memory, active?.ingressPaths?.[0]?.accessType], ['1024', 'PUBLIC']);
  assert.equal(
    (await ecs.deleteExpressGatewayService(web)).service?.status?.statusCode,
    'DRAINING',
  );
  assert.equal(await countLoadBalancers(), 1);
  await ecs.deleteExpressGatewayService(api);
  assert.equal(await countLoadBalancers(), 0);
});
