import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

export const NETWORK = `Resources:
  Cluster: { Type: AWS::ECS::Cluster }
Outputs:
  Cluster: { Value: !Ref Cluster, Export: { Name: !Sub '\${AWS::StackName}-Cluster' } }
`;

export const TABLE = `Parameters:
  NetworkStack: { Type: String }
  Subnets: { Type: List<AWS::EC2::Subnet::Id> }
  TableName: { Type: String }
  Token: { Type: String, NoEcho: true }
  Count: { Type: Number, Default: 1 }
Outputs:
  Count: { Value: !Ref Count }
Resources:
  Orders:
    Type: AWS::DynamoDB::Table
    Properties:
      BillingMode: PAY_PER_REQUEST
      AttributeDefinitions: [{ AttributeName: id, AttributeType: S }]
      KeySchema: [{ AttributeName: id, KeyType: HASH }]
`;

export const WEB = `${TABLE}  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      RequiresCompatibilities: [FARGATE]
      NetworkMode: awsvpc
      ExecutionRoleArn: !Sub arn:aws:iam::\${AWS::AccountId}:role/execution
      Cpu: '256'
      Memory: '512'
      ContainerDefinitions:
        - Name: web
          Image: 000000000000.dkr.ecr.us-east-1.amazonaws.com/web:1
          Environment:
            - { Name: TABLE, Value: !Ref TableName }
            - { Name: TOKEN, Value: !Ref Token }
  Service:
    Type: AWS::ECS::Service
    Properties:
      Cluster: { Fn::ImportValue: !Sub '\${NetworkStack}-Cluster' }
      LaunchType: FARGATE
      DesiredCount: !Ref Count
      TaskDefinition: !Ref Task
      NetworkConfiguration:
        AwsvpcConfiguration: { Subnets: !Ref Subnets, AssignPublicIp: ENABLED }
`;

export const PROJECT = { 'infra/network.yml': NETWORK, 'infra/web.yml': WEB };

export function writeFiles(directory: string, files: Readonly<Record<string, string>>): string {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), text);
  }
  return directory;
}
