// Generates the resources of a service and of everything that it needs, with at most one fault.

import { nextInt, seedRandom } from '../../../src/base/common/index.ts';
import {
  allow,
  type Item,
  REGION,
  toPolicy,
  trust,
} from '../../integration/account/account-state.ts';

/** The account of moto. */
export const ACCOUNT = '123456789012';

/** By logical ID. A resource comes after those that it refers to. */
export type Resources = Record<string, Item>;

export interface Dice {
  pick<Value>(...values: readonly Value[]): Value;
  flip(): boolean;
}

export function createDice(seed: number): Dice {
  const random = seedRandom(String(seed));
  const pick = <Value>(...values: readonly Value[]) =>
    values[nextInt(random, values.length)] as Value;
  return { pick, flip: () => pick(true, false) };
}

/** Each fault with the choices that it needs, and the resource that has it. */
export const FAULTS = {
  'no default route': { network: 'nat', culprit: 'PrivateA' },
  'no public address': { network: 'public', culprit: 'PublicA' },
  'NAT gateway in a private subnet': { network: 'nat', culprit: 'PrivateA' },
  'no endpoint for logs': { network: 'endpoints', culprit: 'PrivateA' },
  'endpoints refuse the tasks': { network: 'endpoints', culprit: 'Endpointlogs' },
  'no egress': { culprit: 'TaskGroup' },
  'tasks refuse the load balancer': { culprit: 'Ingress' },
  'zone without the load balancer': { culprit: 'Listener' },
  'priority in use': { culprit: 'OtherRule' },
  'no default strategy': { network: 'nat', launch: 'default', culprit: 'Cluster' },
  'provider not on the cluster': { launch: 'strategy', culprit: 'Cluster' },
  'role trusts another service': { culprit: 'Role' },
  'role cannot pull': { culprit: 'Role' },
  'role cannot read the secret': { culprit: 'Secret' },
  'role cannot read the parameter': { culprit: 'Parameter' },
  'role cannot decrypt': { hasKey: true, culprit: 'Secret' },
  'tag not pushed': { culprit: 'Logs' },
} as const;

export type Fault = keyof typeof FAULTS;

export interface Project {
  /** Starts each name, so that projects can share an account. */
  readonly name: string;
  readonly fault: Fault | undefined;
  readonly network: 'public' | 'nat' | 'endpoints';
  readonly launch: 'type' | 'strategy' | 'default';
  readonly hasKey: boolean;
  readonly hasCertificate: boolean;
  readonly hasCustomNames: boolean;
  readonly text: string;
}

export function chooseProject({ pick, flip }: Dice, name: string, fault?: Fault): Project {
  return {
    name,
    fault,
    network: pick('public', 'nat', 'endpoints'),
    launch: pick('type', 'strategy', 'default'),
    hasKey: flip(),
    hasCertificate: flip(),
    hasCustomNames: flip(),
    text: pick('Shop', 'Café – 東京', 'Größe ✓'),
    ...(fault && FAULTS[fault]),
  };
}

export const toImage = ({ name }: Project) =>
  `${ACCOUNT}.dkr.ecr.${REGION}.amazonaws.com/${name}:v1`;

const ref = (Ref: string) => ({ Ref });
const get = (id: string, attribute: string) => ({ 'Fn::GetAtt': [id, attribute] });
const define = (type: string, Properties: Item, ...DependsOn: string[]) => ({
  Type: `AWS::${type.replace('ELB', 'ElasticLoadBalancingV2')}`,
  Properties,
  ...(DependsOn.length > 0 && { DependsOn }),
});
const tcp = (port: number) => ({ IpProtocol: 'tcp', FromPort: port, ToPort: port });
const VpcId = ref('Vpc');
const toName = (project: Project, property: string, suffix: string) =>
  project.hasCustomNames ? { [property]: `${project.name}-${suffix}` } : {};

export function generateResources(project: Project): Resources {
  const parts = [defineNetwork, defineGroups, defineBalancer, defineValues, defineService];
  return Object.assign({}, ...parts.map((definePart) => definePart(project)));
}

function defineNetwork({ network, fault }: Project): Resources {
  const defineSubnets = (tier: string, offset: number) =>
    [...'ABC'].flatMap((zone, index) => [
      [
        tier + zone,
        define('EC2::Subnet', {
          VpcId,
          CidrBlock: `10.0.${offset + index}.0/24`,
          AvailabilityZone: REGION + zone.toLowerCase(),
        }),
      ],
      [
        `${tier}${zone}Association`,
        define('EC2::SubnetRouteTableAssociation', {
          SubnetId: ref(tier + zone),
          RouteTableId: ref(`${tier}Table`),
        }),
      ],
    ]);
  const defineRoute = (table: string, target: Item, ...after: string[]) =>
    define(
      'EC2::Route',
      { RouteTableId: ref(table), DestinationCidrBlock: '0.0.0.0/0', ...target },
      ...after,
    );
  return {
    Vpc: define('EC2::VPC', {
      CidrBlock: '10.0.0.0/16',
      EnableDnsSupport: true,
      EnableDnsHostnames: true,
    }),
    Gateway: define('EC2::InternetGateway', {}),
    Attachment: define('EC2::VPCGatewayAttachment', { VpcId, InternetGatewayId: ref('Gateway') }),
    PublicTable: define('EC2::RouteTable', { VpcId }),
    PublicRoute: defineRoute('PublicTable', { GatewayId: ref('Gateway') }, 'Attachment'),
    ...Object.fromEntries(defineSubnets('Public', 0)),
    ...(network !== 'public' && {
      PrivateTable: define('EC2::RouteTable', { VpcId }),
      ...Object.fromEntries(defineSubnets('Private', 10)),
    }),
    ...(network === 'nat' &&
      fault !== 'no default route' && {
        Address: define('EC2::EIP', { Domain: 'vpc' }, 'Attachment'),
        Nat: define('EC2::NatGateway', {
          AllocationId: get('Address', 'AllocationId'),
          SubnetId: ref(fault === 'NAT gateway in a private subnet' ? 'PrivateA' : 'PublicA'),
        }),
        PrivateRoute: defineRoute('PrivateTable', { NatGatewayId: ref('Nat') }),
      }),
  };
}

function defineGroups(project: Project): Resources {
  const { network, fault } = project;
  const defineGroup = (GroupDescription: string, rules: Item) =>
    define('EC2::SecurityGroup', {
      GroupDescription,
      VpcId,
      ...toName(project, 'GroupName', GroupDescription),
      ...rules,
    });
  const defineEndpoint = (service: string, properties: Item) =>
    define('EC2::VPCEndpoint', {
      VpcId,
      ServiceName: `com.amazonaws.${REGION}.${service}`,
      ...properties,
    });
  const interfaces = ['ecr.api', 'ecr.dkr', 'secretsmanager', 'ssm', 'logs']
    .filter((service) => service !== 'logs' || fault !== 'no endpoint for logs')
    .map((service) => [
      `Endpoint${service.replace('.', '')}`,
      defineEndpoint(service, {
        VpcEndpointType: 'Interface',
        PrivateDnsEnabled: true,
        SubnetIds: [ref('PrivateA'), ref('PrivateB')],
        SecurityGroupIds: [ref('EndpointGroup')],
      }),
    ]);
  const anywhere = { CidrIp: '0.0.0.0/0' };
  return {
    BalancerGroup: defineGroup('balancer', {
      SecurityGroupIngress: [80, 443].map((port) => ({ ...tcp(port), ...anywhere })),
    }),
    TaskGroup: defineGroup(
      'tasks',
      fault === 'no egress' ? { SecurityGroupEgress: [{ ...tcp(5432), ...anywhere }] } : {},
    ),
    Ingress: define('EC2::SecurityGroupIngress', {
      GroupId: ref('TaskGroup'),
      SourceSecurityGroupId: ref('BalancerGroup'),
      ...tcp(fault === 'tasks refuse the load balancer' ? 80 : 8080),
    }),
    ...(network === 'endpoints' && {
      EndpointGroup: defineGroup('endpoints', {
        SecurityGroupIngress: [
          {
            ...tcp(443),
            SourceSecurityGroupId: ref(
              fault === 'endpoints refuse the tasks' ? 'BalancerGroup' : 'TaskGroup',
            ),
          },
        ],
      }),
      Endpoints3: defineEndpoint('s3', {
        VpcEndpointType: 'Gateway',
        RouteTableIds: [ref('PrivateTable')],
      }),
      ...Object.fromEntries(interfaces),
    }),
  };
}

function defineBalancer(project: Project): Resources {
  const { name, fault, hasCertificate } = project;
  const refuse = [
    {
      Type: 'fixed-response',
      FixedResponseConfig: { StatusCode: '404', ContentType: 'text/plain' },
    },
  ];
  const defineRule = (Priority: number, path: string, Actions: Item[], ...after: string[]) => {
    const Conditions = [{ Field: 'path-pattern', Values: [path] }];
    const properties = { ListenerArn: ref('Listener'), Priority, Conditions, Actions };
    return define('ELB::ListenerRule', properties, ...after);
  };
  const DomainName = `${name}.example.com`;
  return {
    ...(hasCertificate && {
      Certificate: define('CertificateManager::Certificate', {
        DomainName,
        ValidationMethod: 'DNS',
        DomainValidationOptions: [{ DomainName, HostedZoneId: 'Z0123456789ABCDEFGHIJ' }],
      }),
    }),
    Balancer: define(
      'ELB::LoadBalancer',
      {
        ...toName(project, 'Name', 'shared'),
        Subnets: [ref('PublicA'), ref('PublicB')],
        SecurityGroups: [ref('BalancerGroup')],
      },
      'Attachment',
    ),
    Listener: define('ELB::Listener', {
      LoadBalancerArn: ref('Balancer'),
      DefaultActions: refuse,
      ...(hasCertificate
        ? { Port: 443, Protocol: 'HTTPS', Certificates: [{ CertificateArn: ref('Certificate') }] }
        : { Port: 80, Protocol: 'HTTP' }),
    }),
    OtherRule: defineRule(fault === 'priority in use' ? 10 : 20, '/admin/*', refuse),
    Targets: define('ELB::TargetGroup', {
      ...toName(project, 'Name', 'targets'),
      VpcId,
      Port: 8080,
      Protocol: 'HTTP',
      TargetType: 'ip',
    }),
    Rule: defineRule(
      10,
      '/shop/*',
      [{ Type: 'forward', TargetGroupArn: ref('Targets') }],
      'OtherRule',
    ),
  };
}

function defineValues(project: Project): Resources {
  const { fault, hasKey, text } = project;
  const grants: [Fault | undefined, Item][] = [
    [undefined, allow('logs:CreateLogStream', 'logs:PutLogEvents')],
    ['role cannot pull', allow('ecr:*')],
    ['role cannot read the parameter', allow('ssm:GetParameters')],
    ['role cannot decrypt', allow('kms:Decrypt')],
    [
      'role cannot read the secret',
      { ...allow('secretsmanager:GetSecretValue'), Resource: ref('Secret') },
    ],
  ];
  const statements = grants.flatMap(([lost, grant]) => (lost && lost === fault ? [] : [grant]));
  const owner = { ...allow('kms:*'), Principal: { AWS: `arn:aws:iam::${ACCOUNT}:root` } };
  const principal = fault === 'role trusts another service' ? 'ecs' : 'ecs-tasks';
  return {
    ...(hasKey && { Key: define('KMS::Key', { KeyPolicy: toPolicy(owner) }) }),
    Secret: define('SecretsManager::Secret', {
      ...toName(project, 'Name', 'db'),
      ...(hasKey && { KmsKeyId: get('Key', 'Arn') }),
      GenerateSecretString: {},
    }),
    Parameter: define('SSM::Parameter', {
      Name: `/${project.name}/greeting`,
      Type: 'String',
      Value: text,
    }),
    Logs: define('Logs::LogGroup', toName(project, 'LogGroupName', 'logs')),
    Role: define('IAM::Role', {
      ...toName(project, 'RoleName', 'execution'),
      AssumeRolePolicyDocument: trust(`${principal}.amazonaws.com`),
      Policies: [{ PolicyName: 'start', PolicyDocument: toPolicy(...statements) }],
    }),
  };
}

function defineService(project: Project): Resources {
  const { network, launch, fault, text } = project;
  const CapacityProvider = fault === 'provider not on the cluster' ? 'large' : 'FARGATE_SPOT';
  const strategy = [{ CapacityProvider, Weight: 1 }];
  const tier = network === 'public' ? 'Public' : 'Private';
  const zones = fault === 'zone without the load balancer' ? ['C'] : ['A', 'B'];
  const isPublic = network === 'public' && fault !== 'no public address';
  const Options = {
    'awslogs-group': ref('Logs'),
    'awslogs-region': REGION,
    'awslogs-stream-prefix': 'web',
  };
  const container = {
    Name: 'web',
    Image: toImage(project),
    PortMappings: [{ ContainerPort: 8080 }],
    Environment: [{ Name: 'TITLE', Value: text }],
    Secrets: [
      { Name: 'PASSWORD', ValueFrom: ref('Secret') },
      { Name: 'GREETING', ValueFrom: ref('Parameter') },
    ],
    LogConfiguration: { LogDriver: 'awslogs', Options },
  };
  const routes = Object.keys({ ...defineNetwork(project), ...defineGroups(project) });
  return {
    Cluster: define('ECS::Cluster', {
      ...toName(project, 'ClusterName', 'cluster'),
      ...(launch !== 'type' && {
        CapacityProviders: ['FARGATE_SPOT'],
      }),
      ...(launch === 'default' &&
        fault !== 'no default strategy' && { DefaultCapacityProviderStrategy: strategy }),
    }),
    Task: define('ECS::TaskDefinition', {
      ...toName(project, 'Family', 'web'),
      RequiresCompatibilities: ['FARGATE'],
      NetworkMode: 'awsvpc',
      Cpu: '256',
      Memory: '512',
      ExecutionRoleArn: get('Role', 'Arn'),
      ContainerDefinitions: [container],
    }),
    Service: define(
      'ECS::Service',
      {
        ...toName(project, 'ServiceName', 'web'),
        ...(launch === 'type' && { LaunchType: 'FARGATE' }),
        ...(launch === 'strategy' && { CapacityProviderStrategy: strategy }),
        Cluster: ref('Cluster'),
        TaskDefinition: ref('Task'),
        DesiredCount: 1,
        DeploymentConfiguration: { DeploymentCircuitBreaker: { Enable: true, Rollback: false } },
        NetworkConfiguration: {
          AwsvpcConfiguration: {
            Subnets: zones.map((zone) => ref(tier + zone)),
            SecurityGroups: [ref('TaskGroup')],
            AssignPublicIp: isPublic ? 'ENABLED' : 'DISABLED',
          },
        },
        LoadBalancers: [
          { ContainerName: 'web', ContainerPort: 8080, TargetGroupArn: ref('Targets') },
        ],
      },
      'Rule',
      ...routes.filter((id) => /Route$|Association$|^Ingress|^Endpoint[a-z]/.test(id)),
    ),
  };
}
