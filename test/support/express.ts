import type { JsonObject } from '../../src/base/common/index.ts';

export function createExpressRole(service: string, ...policies: readonly string[]): JsonObject {
  const Principal = { Service: `${service}.amazonaws.com` };
  const Statement = [{ Effect: 'Allow', Principal, Action: 'sts:AssumeRole' }];
  return {
    Type: 'AWS::IAM::Role',
    Properties: {
      AssumeRolePolicyDocument: { Statement },
      ManagedPolicyArns: policies.map((name) => `arn:aws:iam::aws:policy/service-role/${name}`),
    },
  };
}

export const INFRASTRUCTURE_POLICY = 'AmazonECSInfrastructureRoleforExpressGatewayServices';

/** A service that uses the roles of `createExpressTemplate`. Undefined removes a property. */
export function createExpressResource(properties: object = {}) {
  return {
    Type: 'AWS::ECS::ExpressGatewayService',
    Properties: {
      ExecutionRoleArn: { 'Fn::GetAtt': ['Execution', 'Arn'] },
      InfrastructureRoleArn: { 'Fn::GetAtt': ['Infrastructure', 'Arn'] },
      PrimaryContainer: { Image: 'web:1', ContainerPort: 8080 },
      HealthCheckPath: '/health',
      ...properties,
    },
  };
}

/** An Express service named `Web` in the default VPC, with its endpoint as the output `Url`. */
export function createExpressTemplate(properties: object = {}, resources: object = {}) {
  return {
    Resources: {
      Execution: createExpressRole('ecs-tasks', 'AmazonECSTaskExecutionRolePolicy'),
      Infrastructure: createExpressRole('ecs', INFRASTRUCTURE_POLICY),
      Web: createExpressResource(properties),
      ...resources,
    },
    Outputs: {
      Url: { Value: { 'Fn::Join': ['', ['https://', { 'Fn::GetAtt': ['Web', 'Endpoint'] }]] } },
    },
  };
}
