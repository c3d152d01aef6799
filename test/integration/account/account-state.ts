// A sound account, in the shapes of the SDK's responses, and a template that uses it.

export const ACCOUNT = '111122223333';
export const REGION = 'eu-west-1';
export const VPC = 'vpc-0123456789abcdef0';
export const SUBNETS = ['subnet-0123456789abcdef0', 'subnet-0123456789abcdef1'] as const;
export const TASK_GROUP = 'sg-0123456789abcdef0';
export const BALANCER_GROUP = 'sg-0123456789abcdef1';
export const REPOSITORY = `${ACCOUNT}.dkr.ecr.${REGION}.amazonaws.com/shop`;

export const toArn = (service: string, resource: string) =>
  `arn:aws:${service}:${service === 'iam' ? '' : REGION}:${ACCOUNT}:${resource}`;
export const toStackId = (name: string) => toArn('cloudformation', `stack/${name}/5f0c9a10`);

export const BALANCER = toArn('elasticloadbalancing', 'loadbalancer/app/shared/50dc6c495c0c9188');
export const LISTENER = `${BALANCER.replace(':loadbalancer/', ':listener/')}/f2f7dc8efc522ab2`;
export const SECRET = toArn('secretsmanager', 'secret:shop/db-a1B2c3');

/** Tests edit responses and templates freely. */
// biome-ignore lint/suspicious/noExplicitAny: each test knows the shape that it edits
export type Item = Record<string, any>;

export const toPolicy = (...Statement: Item[]) => ({ Version: '2012-10-17', Statement });
export const allow = (...Action: string[]) => ({ Effect: 'Allow', Action, Resource: '*' });
export const trust = (Service: string) =>
  toPolicy({ Effect: 'Allow', Principal: { Service }, Action: 'sts:AssumeRole' });

export const admit = (port: number, source: string) => ({
  IpProtocol: 'tcp',
  FromPort: port,
  ToPort: port,
  ...(source.startsWith('sg-')
    ? { UserIdGroupPairs: [{ GroupId: source, UserId: ACCOUNT }] }
    : { IpRanges: [{ CidrIp: source }] }),
});

export const createGroup = (GroupId: string, ...IpPermissions: Item[]): Item => ({
  GroupId,
  GroupName: GroupId.slice(3),
  VpcId: VPC,
  OwnerId: ACCOUNT,
  IpPermissions,
  IpPermissionsEgress: [{ IpProtocol: '-1', IpRanges: [{ CidrIp: '0.0.0.0/0' }] }],
});

export interface DeployedStack {
  template: Item | string;
  /** Physical IDs by logical ID. The default is the logical ID. */
  ids?: Record<string, string>;
  /** Further members of DescribeStacks, such as `StackStatus` and `Parameters`. */
  description?: Item;
}

export type AccountState = ReturnType<typeof createAccountState>;

export function createAccountState() {
  const list = (...items: Item[]) => items;
  const zones = SUBNETS.map((SubnetId, index) => ({ SubnetId, ZoneName: REGION + 'ab'[index] }));
  return {
    stacks: {} as Record<string, DeployedStack>,
    /** An export can have `importers`. */
    exports: list(),
    subnets: zones.map(
      ({ SubnetId, ZoneName }, index): Item => ({
        SubnetId,
        VpcId: VPC,
        OwnerId: ACCOUNT,
        AvailabilityZone: ZoneName,
        CidrBlock: `10.0.${index}.0/24`,
      }),
    ),
    routeTables: list({
      RouteTableId: 'rtb-0123456789abcdef0',
      VpcId: VPC,
      Associations: [{ Main: true }],
      Routes: [
        { DestinationCidrBlock: '10.0.0.0/16', GatewayId: 'local', State: 'active' },
        { DestinationCidrBlock: '0.0.0.0/0', GatewayId: 'igw-0123456789abcdef0', State: 'active' },
      ],
    }),
    natGateways: list(),
    endpoints: list(),
    groups: list(
      createGroup(TASK_GROUP, admit(8080, BALANCER_GROUP)),
      createGroup(BALANCER_GROUP, admit(80, '0.0.0.0/0')),
    ),
    balancers: list({
      LoadBalancerArn: BALANCER,
      LoadBalancerName: 'shared',
      Type: 'application',
      Scheme: 'internet-facing',
      VpcId: VPC,
      State: { Code: 'active' },
      AvailabilityZones: zones,
      SecurityGroups: [BALANCER_GROUP],
    }),
    listeners: list({
      ListenerArn: LISTENER,
      LoadBalancerArn: BALANCER,
      Port: 80,
      Protocol: 'HTTP',
      DefaultActions: [{ Type: 'fixed-response', FixedResponseConfig: { StatusCode: '404' } }],
    }),
    /** A rule also has its `ListenerArn`. */
    rules: list(),
    targetGroups: list(),
    /** A role has its `trust` policy, and its inline `policies` by name. */
    roles: list({
      RoleName: 'execution',
      trust: trust('ecs-tasks.amazonaws.com'),
      policies: { start: toPolicy(allow('ecr:*', 'logs:*', 'ssm:*', 'secretsmanager:*')) },
    }),
    /** A repository has its `images`. */
    repositories: list({
      repositoryName: 'shop',
      images: [{ imageTags: ['v1', 'v2'], imageDigest: `sha256:${'a'.repeat(64)}` }],
    }),
    clusters: list({ clusterName: 'shared', capacityProviders: [] }),
    services: list(),
    taskDefinitions: list(),
    logGroups: ['/shop/web'],
    secrets: list({ Name: 'shop/db', ARN: SECRET, VersionIdsToStages: { v1: ['AWSCURRENT'] } }),
    parameters: list({ Name: '/shop/key', Type: 'SecureString', KeyId: 'alias/aws/ssm' }),
  };
}

/** A Fargate service that takes everything but its task definition from the account. */
export function createTemplate(): Item {
  const Options = {
    'awslogs-group': '/shop/web',
    'awslogs-region': REGION,
    'awslogs-stream-prefix': 'web',
  };
  const container = {
    Name: 'web',
    Image: `${REPOSITORY}:v1`,
    PortMappings: [{ ContainerPort: 8080 }],
    LogConfiguration: { LogDriver: 'awslogs', Options },
  };
  const network = { Subnets: [...SUBNETS], SecurityGroups: [TASK_GROUP] };
  return {
    Resources: {
      Task: {
        Type: 'AWS::ECS::TaskDefinition',
        Properties: {
          Family: 'web',
          RequiresCompatibilities: ['FARGATE'],
          NetworkMode: 'awsvpc',
          Cpu: '256',
          Memory: '512',
          ExecutionRoleArn: toArn('iam', 'role/execution'),
          ContainerDefinitions: [container],
        },
      },
      Service: {
        Type: 'AWS::ECS::Service',
        Properties: {
          Cluster: 'shared',
          LaunchType: 'FARGATE',
          DesiredCount: 1,
          TaskDefinition: { Ref: 'Task' },
          DeploymentConfiguration: { DeploymentCircuitBreaker: { Enable: true, Rollback: false } },
          NetworkConfiguration: { AwsvpcConfiguration: { ...network, AssignPublicIp: 'ENABLED' } },
        },
      },
    },
  };
}

/** Puts the service behind the account's listener. */
export function addListenerRule({ Resources }: Item): void {
  Resources.Targets = {
    Type: 'AWS::ElasticLoadBalancingV2::TargetGroup',
    Properties: { VpcId: VPC, Port: 8080, Protocol: 'HTTP', TargetType: 'ip' },
  };
  Resources.Rule = {
    Type: 'AWS::ElasticLoadBalancingV2::ListenerRule',
    Properties: {
      ListenerArn: LISTENER,
      Priority: 10,
      Conditions: [{ Field: 'path-pattern', Values: ['/shop/*'] }],
      Actions: [{ Type: 'forward', TargetGroupArn: { Ref: 'Targets' } }],
    },
  };
  Resources.Service.DependsOn = 'Rule';
  Resources.Service.Properties.LoadBalancers = [
    { ContainerName: 'web', ContainerPort: 8080, TargetGroupArn: { Ref: 'Targets' } },
  ];
}
