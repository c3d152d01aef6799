// Six stacks without a configuration. Exports, an SSM parameter and a deploy script link them.

import assert from 'node:assert/strict';
import type { Files } from './generated-project.ts';

export type FileEdit = (files: Files) => void;

const NETWORK = `Resources:
  Vpc: { Type: AWS::EC2::VPC, Properties: { CidrBlock: 10.0.0.0/16, EnableDnsHostnames: true } }
  Gateway: { Type: AWS::EC2::InternetGateway }
  Attachment: { Type: AWS::EC2::VPCGatewayAttachment, Properties: { VpcId: !Ref Vpc, InternetGatewayId: !Ref Gateway } }
  Routes: { Type: AWS::EC2::RouteTable, Properties: { VpcId: !Ref Vpc } }
  Left: { Type: AWS::EC2::Subnet, Properties: { VpcId: !Ref Vpc, CidrBlock: 10.0.0.0/24, AvailabilityZone: !Select [0, !GetAZs ""] } }
  Right: { Type: AWS::EC2::Subnet, Properties: { VpcId: !Ref Vpc, CidrBlock: 10.0.1.0/24, AvailabilityZone: !Select [1, !GetAZs ""] } }
  LeftRoutes: { Type: AWS::EC2::SubnetRouteTableAssociation, Properties: { SubnetId: !Ref Left, RouteTableId: !Ref Routes } }
  RightRoutes: { Type: AWS::EC2::SubnetRouteTableAssociation, Properties: { SubnetId: !Ref Right, RouteTableId: !Ref Routes } }
Outputs:
  VpcId: { Value: !Ref Vpc, Export: { Name: shop-Vpc } }
  LeftId: { Value: !Ref Left, Export: { Name: shop-Left } }
  RightId: { Value: !Ref Right, Export: { Name: shop-Right } }
  RoutesId: { Value: !Ref Routes, Export: { Name: shop-Routes } }
  GatewayId: { Value: !Ref Gateway, Export: { Name: shop-Gateway } }
`;

const PLATFORM = `Resources:
  Cluster: { Type: AWS::ECS::Cluster }
  Role: { Type: AWS::IAM::Role, Properties: { RoleName: shop-execution, AssumeRolePolicyDocument: { Statement: [{ Effect: Allow, Principal: { Service: ecs-tasks.amazonaws.com }, Action: "sts:AssumeRole" }] }, ManagedPolicyArns: ["arn:aws:iam::aws:policy/service-role/AmazonECSTaskExecutionRolePolicy"] } }
  Tasks: { Type: AWS::EC2::SecurityGroup, Properties: { GroupDescription: Tasks, VpcId: !ImportValue shop-Vpc } }
  Edge: { Type: AWS::EC2::SecurityGroup, Properties: { GroupDescription: Edge, VpcId: !ImportValue shop-Vpc, SecurityGroupIngress: [{ IpProtocol: tcp, FromPort: 80, ToPort: 80, CidrIp: 0.0.0.0/0 }] } }
  Balancer: { Type: AWS::ElasticLoadBalancingV2::LoadBalancer, Properties: { Scheme: internal, Subnets: [!ImportValue shop-Left, !ImportValue shop-Right], SecurityGroups: [!Ref Edge] } }
  Targets: { Type: AWS::ElasticLoadBalancingV2::TargetGroup, Properties: { VpcId: !ImportValue shop-Vpc, Port: 8080, Protocol: HTTP, TargetType: ip } }
  Listener: { Type: AWS::ElasticLoadBalancingV2::Listener, Properties: { LoadBalancerArn: !Ref Balancer, Port: 80, Protocol: HTTP, DefaultActions: [{ Type: fixed-response, FixedResponseConfig: { StatusCode: "404" } }] } }
Outputs:
  ClusterName: { Value: !Ref Cluster }
  RoleArn: { Value: !GetAtt Role.Arn, Export: { Name: shop-RoleArn } }
  RoleName: { Value: !Ref Role, Export: { Name: shop-RoleName } }
  TasksId: { Value: !Ref Tasks, Export: { Name: shop-Tasks } }
  EdgeId: { Value: !Ref Edge, Export: { Name: shop-Edge } }
  TargetsArn: { Value: !Ref Targets, Export: { Name: shop-Targets } }
  ListenerArn: { Value: !Ref Listener, Export: { Name: shop-Listener } }
`;

const DATA = `Resources:
  Secret: { Type: AWS::SecretsManager::Secret, Properties: { GenerateSecretString: {} } }
  Files: { Type: AWS::EFS::FileSystem }
  FilesName: { Type: AWS::SSM::Parameter, Properties: { Name: /shop/files, Type: String, Value: !Ref Files } }
  Queue: { Type: AWS::SQS::Queue }
Outputs:
  SecretArn: { Value: !Ref Secret, Export: { Name: shop-Secret } }
  QueueUrl: { Value: !Ref Queue, Export: { Name: shop-Queue } }
`;

/** The service needs each of these, and its stack refers to none. */
export const CONNECTIONS = {
  'ingress rule': `  Ingress: { Type: AWS::EC2::SecurityGroupIngress, Properties: { GroupId: !ImportValue shop-Tasks, IpProtocol: tcp, FromPort: 8080, ToPort: 8080, SourceSecurityGroupId: !ImportValue shop-Edge } }\n`,
  'listener rule': `  Rule: { Type: AWS::ElasticLoadBalancingV2::ListenerRule, Properties: { ListenerArn: !ImportValue shop-Listener, Priority: 1, Conditions: [{ Field: path-pattern, Values: ["/*"] }], Actions: [{ Type: forward, TargetGroupArn: !ImportValue shop-Targets }] } }\n`,
  'mount target': `  Nfs: { Type: AWS::EC2::SecurityGroup, Properties: { GroupDescription: Files, VpcId: !ImportValue shop-Vpc, SecurityGroupIngress: [{ IpProtocol: tcp, FromPort: 2049, ToPort: 2049, CidrIp: 10.0.0.0/16 }] } }
  Mount: { Type: AWS::EFS::MountTarget, Properties: { FileSystemId: "{{resolve:ssm:/shop/files}}", SubnetId: !ImportValue shop-Left, SecurityGroups: [!Ref Nfs] } }\n`,
  route: `  Default: { Type: AWS::EC2::Route, Properties: { RouteTableId: !ImportValue shop-Routes, DestinationCidrBlock: 0.0.0.0/0, GatewayId: !ImportValue shop-Gateway } }\n`,
  policy: `  Read: { Type: AWS::IAM::Policy, Properties: { PolicyName: read, Roles: [!ImportValue shop-RoleName], PolicyDocument: { Statement: [{ Effect: Allow, Action: "secretsmanager:GetSecretValue", Resource: "*" }] } } }\n`,
} as const;

export type Connection = keyof typeof CONNECTIONS;

export const CONNECTION_NAMES = Object.keys(CONNECTIONS) as readonly Connection[];

const WEB = `Parameters:
  Cluster: { Type: String }
  Count: { Type: Number, Default: 1 }
  Files: { Type: "AWS::SSM::Parameter::Value<String>", Default: /shop/files }
Resources:
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      RequiresCompatibilities: [FARGATE]
      NetworkMode: awsvpc
      Cpu: "256"
      Memory: "512"
      ExecutionRoleArn: !ImportValue shop-RoleArn
      Volumes: [{ Name: files, EFSVolumeConfiguration: { FilesystemId: !Ref Files } }]
      ContainerDefinitions:
        - Name: web
          Image: !Sub \${AWS::AccountId}.dkr.ecr.\${AWS::Region}.amazonaws.com/web:1
          PortMappings: [{ ContainerPort: 8080 }]
          MountPoints: [{ SourceVolume: files, ContainerPath: /files }]
          Secrets: [{ Name: TOKEN, ValueFrom: !ImportValue shop-Secret }]
          DockerLabels: { queue: !ImportValue shop-Queue }
  Service:
    Type: AWS::ECS::Service
    Properties:
      Cluster: !Ref Cluster
      TaskDefinition: !Ref Task
      LaunchType: FARGATE
      DesiredCount: !Ref Count
      NetworkConfiguration:
        AwsvpcConfiguration: { AssignPublicIp: ENABLED, Subnets: [!ImportValue shop-Left], SecurityGroups: [!ImportValue shop-Tasks] }
      LoadBalancers: [{ ContainerName: web, ContainerPort: 8080, TargetGroupArn: !ImportValue shop-Targets }]
`;

export function formatDeployCommand(name: string): string {
  return `aws cloudformation deploy --stack-name ${name} --template-file infra/${name}.yml --capabilities CAPABILITY_NAMED_IAM\n`;
}

/** @param alone - The only connection of the stack `access`. The others are in `wiring` */
export function createScriptedProject(alone: Connection, ...edits: readonly FileEdit[]): Files {
  const others = Object.values(CONNECTIONS).filter((text) => text !== CONNECTIONS[alone]);
  const files = {
    'infra/network.yml': NETWORK,
    'infra/platform.yml': PLATFORM,
    'infra/data.yml': DATA,
    'infra/wiring.yml': `Resources:\n${others.join('')}`,
    'infra/access.yml': `Resources:\n  Alerts: { Type: AWS::SNS::Topic }\n${CONNECTIONS[alone]}`,
    'infra/web.yml': WEB,
    'web/Dockerfile': 'FROM node:22\nEXPOSE 8080\nCMD ["node", "server.js"]\n',
    'deploy.sh': `#!/bin/sh
set -e
${['network', 'platform', 'data', 'wiring', 'access'].map(formatDeployCommand).join('')}CLUSTER=$(aws cloudformation describe-stacks --stack-name platform --query "Stacks[0].Outputs[?OutputKey=='ClusterName'].OutputValue" --output text)
aws cloudformation deploy --stack-name web --template-file infra/web.yml --parameter-overrides Cluster="$CLUSTER"
`,
  };
  return applyEdits(files, edits);
}

export function applyEdits(files: Files, edits: readonly FileEdit[]): Files {
  const edited = { ...files };
  for (const edit of edits) edit(edited);
  return edited;
}

export function replaceText(path: string, from: string | RegExp, to = ''): FileEdit {
  return (files) => {
    const text = files[path]?.replace(from, to);
    assert.ok(text !== undefined && text !== files[path], `${path} has ${from}`);
    files[path] = text;
  };
}

export function copyFile(from: string, to: string): FileEdit {
  return (files) => {
    files[to] = files[from] ?? assert.fail(`${from} exists`);
  };
}

export function deleteFile(path: string): FileEdit {
  return (files) => {
    assert.ok(path in files && delete files[path]);
  };
}
