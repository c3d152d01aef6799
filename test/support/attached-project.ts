// Generates a project whose resources can each be moved to another stack.
import type { Files } from './generated-project.ts';

type Resources = Record<string, { Type: string; Properties: object; DependsOn?: string[] }>;

export const ref = (Ref: string) => ({ Ref });
export const resource = (type: string, Properties: object = {}) => ({
  Type: `AWS::${type}`,
  Properties,
});
const VpcId = ref('Vpc');
const subnet = (index: number) =>
  resource('EC2::Subnet', {
    VpcId,
    CidrBlock: `10.0.${index}.0/24`,
    AvailabilityZone: `us-east-1${'ab'[index % 2]}`,
  });
const tcp = (port: number) => ({ IpProtocol: 'tcp', FromPort: port, ToPort: port });
const group = (...ports: number[]) =>
  resource('EC2::SecurityGroup', {
    VpcId,
    GroupDescription: 'shop',
    SecurityGroupIngress: ports.map((port) => ({ ...tcp(port), CidrIp: '10.0.0.0/16' })),
  });
const endpoint = (name: string) =>
  resource('EC2::VPCEndpoint', {
    VpcId,
    VpcEndpointType: 'Interface',
    ServiceName: `com.amazonaws.us-east-1.${name}`,
    SubnetIds: [ref('A')],
    SecurityGroupIds: [ref('Shared')],
    PrivateDnsEnabled: true,
  });
const ANSWER = [{ Type: 'fixed-response', FixedResponseConfig: { StatusCode: '404' } }];
export const rule = (Priority: number, Actions: object = ANSWER) =>
  resource('ElasticLoadBalancingV2::ListenerRule', {
    ListenerArn: ref('Listener'),
    Priority,
    Actions,
    Conditions: [{ Field: 'path-pattern', Values: ['/*'] }],
  });

/** The service needs each of these. */
export const ATTACHMENTS = ['Egress', 'Association', 'Ingress', 'Rule', 'Mount', 'Policy'];

export function createResources(egress: 'route' | 'endpoints' = 'route'): Resources {
  return {
    Vpc: resource('EC2::VPC', { CidrBlock: '10.0.0.0/16', EnableDnsHostnames: true }),
    Gateway: resource('EC2::InternetGateway'),
    Attached: resource('EC2::VPCGatewayAttachment', { VpcId, InternetGatewayId: ref('Gateway') }),
    A: subnet(0),
    B: subnet(1),
    Table: resource('EC2::RouteTable', { VpcId }),
    Association: resource('EC2::SubnetRouteTableAssociation', {
      SubnetId: ref('A'),
      RouteTableId: ref('Table'),
    }),
    ...(egress === 'route'
      ? {
          Egress: resource('EC2::Route', {
            RouteTableId: ref('Table'),
            DestinationCidrBlock: '0.0.0.0/0',
            GatewayId: ref('Gateway'),
          }),
        }
      : {
          Egress: endpoint('ecr.api'),
          Registry: endpoint('ecr.dkr'),
          Layers: resource('EC2::VPCEndpoint', {
            VpcId,
            ServiceName: 'com.amazonaws.us-east-1.s3',
            RouteTableIds: [ref('Table')],
          }),
        }),
    Shared: group(80, 443, 2049),
    Tasks: group(),
    Ingress: resource('EC2::SecurityGroupIngress', {
      ...tcp(3000),
      GroupId: ref('Tasks'),
      SourceSecurityGroupId: ref('Shared'),
    }),
    Balancer: resource('ElasticLoadBalancingV2::LoadBalancer', {
      Scheme: 'internal',
      Subnets: [ref('A'), ref('B')],
      SecurityGroups: [ref('Shared')],
    }),
    Listener: resource('ElasticLoadBalancingV2::Listener', {
      LoadBalancerArn: ref('Balancer'),
      Port: 80,
      Protocol: 'HTTP',
      DefaultActions: ANSWER,
    }),
    Targets: resource('ElasticLoadBalancingV2::TargetGroup', {
      VpcId,
      Port: 3000,
      Protocol: 'HTTP',
      TargetType: 'ip',
    }),
    Rule: rule(1, [{ Type: 'forward', TargetGroupArn: ref('Targets') }]),
    Disk: resource('EFS::FileSystem'),
    Mount: resource('EFS::MountTarget', {
      FileSystemId: ref('Disk'),
      SubnetId: ref('A'),
      SecurityGroups: [ref('Shared')],
    }),
    Role: resource('IAM::Role', {
      AssumeRolePolicyDocument: {
        Statement: [
          {
            Effect: 'Allow',
            Action: 'sts:AssumeRole',
            Principal: { Service: 'ecs-tasks.amazonaws.com' },
          },
        ],
      },
    }),
    Policy: resource('IAM::Policy', {
      PolicyName: 'pull',
      Roles: [ref('Role')],
      PolicyDocument: { Statement: [{ Effect: 'Allow', Action: 'ecr:*', Resource: '*' }] },
    }),
    Cluster: resource('ECS::Cluster'),
    Task: resource('ECS::TaskDefinition', {
      RequiresCompatibilities: ['FARGATE'],
      NetworkMode: 'awsvpc',
      Cpu: '256',
      Memory: '512',
      ExecutionRoleArn: ref('Role'),
      Volumes: [{ Name: 'files', EFSVolumeConfiguration: { FilesystemId: ref('Disk') } }],
      ContainerDefinitions: [
        {
          Name: 'web',
          Image: '000000000000.dkr.ecr.us-east-1.amazonaws.com/web:1',
          PortMappings: [{ ContainerPort: 3000 }],
        },
      ],
    }),
    Service: resource('ECS::Service', {
      Cluster: ref('Cluster'),
      LaunchType: 'FARGATE',
      TaskDefinition: ref('Task'),
      HealthCheckGracePeriodSeconds: 60,
      DeploymentConfiguration: { DeploymentCircuitBreaker: { Enable: true, Rollback: true } },
      LoadBalancers: [
        { ContainerName: 'web', ContainerPort: 3000, TargetGroupArn: ref('Targets') },
      ],
      NetworkConfiguration: {
        AwsvpcConfiguration: {
          AssignPublicIp: 'ENABLED',
          Subnets: [ref('A')],
          SecurityGroups: [ref('Tasks')],
        },
      },
    }),
  };
}

/** @param places - The file of each resource. By default, the service is in `web` and the rest in `platform` */
export function splitIntoStacks(
  resources: Resources,
  places: Record<string, string> = {},
  link = 'export',
): Files {
  const getPlace = (id: string) =>
    places[id] ?? (['Task', 'Service'].includes(id) ? 'web' : 'platform');
  const templates = Object.fromEntries(
    Object.keys(resources).map((id) => [getPlace(id), { Resources: {} }]),
  );
  for (const [id, one] of Object.entries(resources))
    templates[getPlace(id)].Resources[id] = JSON.parse(JSON.stringify(one), (_, Value) => {
      if (!resources[Value?.Ref] || getPlace(Value.Ref) === getPlace(id)) return Value;
      const [owner, Name] = [templates[getPlace(Value.Ref)], `shop-${Value.Ref}`];
      if (link === 'export') {
        owner.Outputs = { ...owner.Outputs, [Value.Ref]: { Value, Export: { Name } } };
        return { 'Fn::ImportValue': Name };
      }
      owner.Resources[`${Value.Ref}Id`] = resource('SSM::Parameter', {
        Name,
        Value,
        Type: 'String',
      });
      const user = templates[getPlace(id)];
      user.Parameters = {
        ...user.Parameters,
        [Value.Ref]: { Type: 'AWS::SSM::Parameter::Value<String>', Default: Name },
      };
      return Value;
    });
  return Object.fromEntries(
    Object.entries(templates).map(([name, body]) => [
      `${name}.json`,
      JSON.stringify(body, null, 2),
    ]),
  );
}

export function deployInOrder(...names: string[]): Files {
  return {
    'deploy.sh': names
      .map(
        (name) =>
          `aws cloudformation deploy --stack-name ${name} --template-file ${name}.json --capabilities CAPABILITY_IAM\n`,
      )
      .join(''),
  };
}
