import type { JsonObject, JsonValue } from '../../src/base/common/index.ts';

export const ACCOUNT = '123456789012';
export const REGION = 'eu-west-1';
export const IMAGE = `${ACCOUNT}.dkr.ecr.${REGION}.amazonaws.com/shop`;

export const toPolicy = (...Statement: JsonObject[]) =>
  JSON.stringify({ Version: '2012-10-17', Statement });
export const TRUST = toPolicy({
  Effect: 'Allow',
  Principal: { Service: 'ecs-tasks.amazonaws.com' },
  Action: 'sts:AssumeRole',
});

/** A service that takes everything from outside its template. The subnet comes from an export. */
export function createDependentStack(
  group: string,
  service: JsonObject = {},
  resources: JsonObject = {},
) {
  const secret = `arn:aws:secretsmanager:${REGION}:${ACCOUNT}:secret:shop/db`;
  const Secrets: JsonValue = [
    { Name: 'DB', ValueFrom: `${secret}:password::` },
    { Name: 'KEY', ValueFrom: '/shop/key' },
  ];
  const Options = {
    'awslogs-group': '/shop/web',
    'awslogs-region': REGION,
    'awslogs-stream-prefix': 'web',
  };
  return {
    Parameters: {
      Tag: { Type: 'AWS::SSM::Parameter::Value<String>', Default: '/shop/tag' },
      Count: { Type: 'Number', Default: 1 },
    },
    Resources: {
      Task: {
        Type: 'AWS::ECS::TaskDefinition',
        Properties: {
          RequiresCompatibilities: ['FARGATE'],
          NetworkMode: 'awsvpc',
          Cpu: '256',
          Memory: '512',
          ExecutionRoleArn: `arn:aws:iam::${ACCOUNT}:role/execution`,
          ContainerDefinitions: [
            {
              Name: 'web',
              Image: { 'Fn::Join': [':', [IMAGE, { Ref: 'Tag' }]] },
              Secrets,
              LogConfiguration: { LogDriver: 'awslogs', Options },
            },
          ],
        },
      },
      Web: {
        Type: 'AWS::ECS::Service',
        Properties: {
          Cluster: 'shared',
          LaunchType: 'FARGATE',
          DesiredCount: { Ref: 'Count' },
          TaskDefinition: { Ref: 'Task' },
          DeploymentConfiguration: { DeploymentCircuitBreaker: { Enable: true, Rollback: false } },
          NetworkConfiguration: {
            AwsvpcConfiguration: {
              Subnets: [{ 'Fn::ImportValue': 'subnet' }],
              SecurityGroups: [group],
            },
          },
          ...service,
        },
      },
      ...resources,
    },
  };
}
