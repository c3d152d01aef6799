import type { JsonObject } from '../../src/base/common/index.ts';

/** Describes the images of `createWebTemplate`. Any other image starts and keeps running. */
export const WEB_SCENARIO = {
  images: {
    'web:crash': { exits: { after: '1s', code: 3 }, output: 'starting\nfatal: no DATABASE_URL' },
    'migrate:1': { exits: { after: '2s', code: 0 }, output: 'applied 3 migrations' },
  },
};

/** A load-balanced Fargate service named `web`. The stack's name is the cluster's and the log group's. */
export function createWebTemplate(service: JsonObject = {}, group: JsonObject = {}): JsonObject {
  const subnets = ['subnet-0a1b2c3d', 'subnet-1a2b3c4d'];
  const name = { Ref: 'AWS::StackName' };
  const container = {
    Name: 'app',
    Image: { Ref: 'Image' },
    PortMappings: [{ ContainerPort: 8080 }],
    LogConfiguration: {
      LogDriver: 'awslogs',
      Options: {
        'awslogs-group': { Ref: 'Logs' },
        'awslogs-region': { Ref: 'AWS::Region' },
        'awslogs-stream-prefix': 'web',
      },
    },
  };
  return {
    Parameters: { Image: { Type: 'String', Default: 'web:1' } },
    Resources: {
      Cluster: { Type: 'AWS::ECS::Cluster', Properties: { ClusterName: name } },
      Logs: { Type: 'AWS::Logs::LogGroup', Properties: { LogGroupName: name, RetentionInDays: 7 } },
      Balancer: {
        Type: 'AWS::ElasticLoadBalancingV2::LoadBalancer',
        Properties: { Name: name, Subnets: subnets },
      },
      Group: {
        Type: 'AWS::ElasticLoadBalancingV2::TargetGroup',
        Properties: {
          Name: name,
          VpcId: 'vpc-0a1b2c3d',
          Protocol: 'HTTP',
          Port: 80,
          TargetType: 'ip',
          ...group,
        },
      },
      Listener: {
        Type: 'AWS::ElasticLoadBalancingV2::Listener',
        Properties: {
          LoadBalancerArn: { Ref: 'Balancer' },
          Protocol: 'HTTP',
          Port: 80,
          DefaultActions: [{ Type: 'forward', TargetGroupArn: { Ref: 'Group' } }],
        },
      },
      Task: {
        Type: 'AWS::ECS::TaskDefinition',
        Properties: {
          Family: name,
          NetworkMode: 'awsvpc',
          Cpu: '256',
          Memory: '512',
          ExecutionRoleArn: 'arn:aws:iam::000000000000:role/execution',
          ContainerDefinitions: [container],
        },
      },
      Service: {
        Type: 'AWS::ECS::Service',
        DependsOn: 'Listener',
        Properties: {
          ServiceName: 'web',
          Cluster: { Ref: 'Cluster' },
          TaskDefinition: { Ref: 'Task' },
          LaunchType: 'FARGATE',
          DesiredCount: 2,
          NetworkConfiguration: { AwsvpcConfiguration: { Subnets: subnets } },
          LoadBalancers: [
            { ContainerName: 'app', ContainerPort: 8080, TargetGroupArn: { Ref: 'Group' } },
          ],
          ...service,
        },
      },
    },
  };
}
