// A load-balanced Fargate service with everything that it needs, and the faults that it can have.

import type { JsonObject, JsonValue } from '../../src/base/common/index.ts';

/** A resource refers only to those of its own tier and of earlier ones. */
export const TIERS = ['network', 'access', 'balancer', 'task', 'service'] as const;

export interface Resource {
  tier: (typeof TIERS)[number];
  Type: string;
  Properties: JsonObject;
  DependsOn?: string[];
}

export interface Application {
  readonly name: string;
  readonly resources: Record<string, Resource>;
  dockerfile: string;
}

export const ref = (name: string) => ({ Ref: name });
export const getAtt = (name: string, attribute = 'Arn') => ({ 'Fn::GetAtt': [name, attribute] });

export function createApplication(name: string): Application {
  const resources: Application['resources'] = {};
  const inTier =
    (tier: Resource['tier']) =>
    (id: string, type: string, properties: JsonObject = {}, ...DependsOn: string[]) => {
      const Properties = structuredClone(properties);
      resources[id] = { tier, Type: `AWS::${type}`, Properties, DependsOn };
    };
  const VpcId = ref('Vpc');
  const network = inTier('network');
  network('Vpc', 'EC2::VPC', { CidrBlock: '10.0.0.0/16', EnableDnsHostnames: true });
  network('Gateway', 'EC2::InternetGateway');
  network('Attachment', 'EC2::VPCGatewayAttachment', { VpcId, InternetGatewayId: ref('Gateway') });
  for (const [index, id] of ['PublicA', 'PublicB', 'PrivateA'].entries()) {
    const AvailabilityZone = { 'Fn::Select': [index % 2, { 'Fn::GetAZs': '' }] };
    const table = `${id.slice(0, -1)}Routes`;
    network(table, 'EC2::RouteTable', { VpcId });
    network(id, 'EC2::Subnet', { VpcId, AvailabilityZone, CidrBlock: `10.0.${index}.0/24` });
    network(`${id}Link`, 'EC2::SubnetRouteTableAssociation', {
      SubnetId: ref(id),
      RouteTableId: ref(table),
    });
  }
  const route = (table: string) => ({
    RouteTableId: ref(table),
    DestinationCidrBlock: '0.0.0.0/0',
  });
  network(
    'PublicRoute',
    'EC2::Route',
    { ...route('PublicRoutes'), GatewayId: ref('Gateway') },
    'Attachment',
  );
  network('Address', 'EC2::EIP', { Domain: 'vpc' }, 'Attachment');
  network('Nat', 'EC2::NatGateway', {
    SubnetId: ref('PublicA'),
    AllocationId: getAtt('Address', 'AllocationId'),
  });
  network('NatRoute', 'EC2::Route', { ...route('PrivateRoutes'), NatGatewayId: ref('Nat') });
  const group = (port: number, source: JsonObject) => ({
    VpcId,
    GroupDescription: name,
    SecurityGroupIngress: [{ IpProtocol: 'tcp', FromPort: port, ToPort: port, ...source }],
  });
  network('BalancerGroup', 'EC2::SecurityGroup', group(80, { CidrIp: '0.0.0.0/0' }));
  network(
    'TaskGroup',
    'EC2::SecurityGroup',
    group(8080, { SourceSecurityGroupId: ref('BalancerGroup') }),
  );

  const access = inTier('access');
  access('Cluster', 'ECS::Cluster');
  access('Logs', 'Logs::LogGroup', { RetentionInDays: 7 });
  access('Secret', 'SecretsManager::Secret', { GenerateSecretString: {} });
  access('Orders', 'DynamoDB::Table', {
    BillingMode: 'PAY_PER_REQUEST',
    AttributeDefinitions: [{ AttributeName: 'id', AttributeType: 'S' }],
    KeySchema: [{ AttributeName: 'id', KeyType: 'HASH' }],
  });
  const allow = (statement: JsonObject) => ({
    Version: '2012-10-17',
    Statement: [{ Effect: 'Allow', ...statement }],
  });
  access('Role', 'IAM::Role', {
    AssumeRolePolicyDocument: allow({
      Action: 'sts:AssumeRole',
      Principal: { Service: 'ecs-tasks.amazonaws.com' },
    }),
    ManagedPolicyArns: ['arn:aws:iam::aws:policy/service-role/AmazonECSTaskExecutionRolePolicy'],
    Policies: [
      {
        PolicyName: 'secret',
        PolicyDocument: allow({ Action: 'secretsmanager:GetSecretValue', Resource: ref('Secret') }),
      },
    ],
  });

  const balancer = inTier('balancer');
  const placement = {
    Subnets: [ref('PublicA'), ref('PublicB')],
    SecurityGroups: [ref('BalancerGroup')],
  };
  balancer('Balancer', 'ElasticLoadBalancingV2::LoadBalancer', placement, 'PublicRoute');
  balancer('Targets', 'ElasticLoadBalancingV2::TargetGroup', {
    VpcId,
    Port: 8080,
    Protocol: 'HTTP',
    TargetType: 'ip',
  });
  balancer('Listener', 'ElasticLoadBalancingV2::Listener', {
    LoadBalancerArn: ref('Balancer'),
    Port: 80,
    Protocol: 'HTTP',
    DefaultActions: [{ Type: 'forward', TargetGroupArn: ref('Targets') }],
  });

  const Options = {
    'awslogs-group': ref('Logs'),
    'awslogs-region': ref('AWS::Region'),
    'awslogs-stream-prefix': name,
  };
  inTier('task')('Task', 'ECS::TaskDefinition', {
    RequiresCompatibilities: ['FARGATE'],
    NetworkMode: 'awsvpc',
    Cpu: '256',
    Memory: '512',
    ExecutionRoleArn: getAtt('Role'),
    ContainerDefinitions: [
      {
        Name: name,
        Image: { 'Fn::Sub': `\${AWS::AccountId}.dkr.ecr.\${AWS::Region}.amazonaws.com/${name}:1` },
        PortMappings: [{ ContainerPort: 8080 }],
        Secrets: [{ Name: 'TOKEN', ValueFrom: ref('Secret') }],
        LogConfiguration: { LogDriver: 'awslogs', Options },
      },
    ],
  });
  const service = {
    Cluster: ref('Cluster'),
    LaunchType: 'FARGATE',
    DesiredCount: 1,
    TaskDefinition: ref('Task'),
    LoadBalancers: [{ ContainerName: name, ContainerPort: 8080, TargetGroupArn: ref('Targets') }],
    NetworkConfiguration: {
      AwsvpcConfiguration: { Subnets: [ref('PrivateA')], SecurityGroups: [ref('TaskGroup')] },
    },
  };
  inTier('service')('Service', 'ECS::Service', service, 'Listener', 'NatRoute', 'PrivateALink');
  const dockerfile =
    'FROM node:22-alpine\nCOPY server.js .\nEXPOSE 8080\nCMD ["node", "server.js"]\n';
  return { name, resources, dockerfile };
}

export type Edit = (application: Application) => void;

/** Sets properties by paths such as `Task/ContainerDefinitions/0/Name`. */
export function set(values: Record<string, JsonValue>): Edit {
  return ({ resources }) => {
    for (const [path, value] of Object.entries(values)) {
      const [id = '', ...keys] = path.split('/');
      const last = keys.pop() ?? '';
      const owner = keys.reduce((node, key) => Object(node)[key], resources[id]?.Properties);
      Object.assign(owner as object, { [last]: value });
    }
  };
}

export interface Fault {
  readonly name: string;
  /** What `check` reports if the application has one template and no other fault. */
  readonly code: string;
  readonly severity: 'error' | 'warning';
  readonly apply: Edit;
}

function fault(
  name: string,
  code: string,
  apply: Edit,
  severity: Fault['severity'] = 'error',
): Fault {
  return { name, code, severity, apply };
}

/** No fault is a consequence of another, so an application can have any set of them. */
export const FAULTS: readonly Fault[] = [
  fault('no route', 'TASK-CANNOT-REACH', ({ resources }) =>
    Reflect.deleteProperty(resources, 'NatRoute'),
  ),
  fault(
    'closed port',
    'TASK-CANNOT-REACH',
    set({
      'TaskGroup/SecurityGroupIngress/0/FromPort': 9090,
      'TaskGroup/SecurityGroupIngress/0/ToPort': 9090,
    }),
  ),
  fault(
    'lost permission',
    'TASK-NOT-ALLOWED',
    set({ 'Role/Policies/0/PolicyDocument/Statement/0/Action': 'secretsmanager:DescribeSecret' }),
  ),
  fault('task size', 'ECS-TASK-SIZE', set({ 'Task/Memory': '4096' })),
  fault(
    'container name',
    'ECS-LOAD-BALANCER',
    set({ 'Service/LoadBalancers/0/ContainerName': 'other' }),
  ),
  fault('property type', 'PROPERTY-TYPE', set({ 'Cluster/ClusterSettings': 'enabled' })),
  fault(
    'undefined reference',
    'TEMPLATE-REFUSED',
    set({ 'Orders/Tags': [{ Key: 'team', Value: ref('Gone') }] }),
  ),
  fault(
    'health check timeout',
    'SERVICE-REQUEST',
    set({ 'Targets/HealthCheckIntervalSeconds': 10, 'Targets/HealthCheckTimeoutSeconds': 20 }),
  ),
  fault(
    'no curl',
    'CHECK-FAILS',
    set({
      'Task/ContainerDefinitions/0/HealthCheck': {
        Command: ['CMD-SHELL', 'curl -f http://localhost:8080/'],
      },
    }),
  ),
  fault(
    'other exposed port',
    'PORT-NOT-EXPOSED',
    (application) => {
      application.dockerfile = application.dockerfile.replace('EXPOSE 8080', 'EXPOSE 3000');
    },
    'warning',
  ),
];

export function getFault(name: string): Fault {
  const found = FAULTS.find((one) => one.name === name);
  if (found === undefined) throw new Error(`There is no fault "${name}"`);
  return found;
}

/** Replaces the table, which an update reports as `DATA-LOSS`. */
export const changeTableKey = set({
  'Orders/AttributeDefinitions/0/AttributeName': 'sku',
  'Orders/KeySchema/0/AttributeName': 'sku',
});
