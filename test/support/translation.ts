import type { JsonObject } from '../../src/base/common/index.ts';

export const IMAGE = `111122223333.dkr.ecr.eu-west-1.amazonaws.com/shop/web@sha256:${'ab'.repeat(32)}`;
export const ROLE = 'arn:aws:iam::111122223333:role/shop-instance';
export const SECRET = 'arn:aws:secretsmanager:eu-west-1:111122223333:secret:db-AbCdEf';
export const KEY = 'arn:aws:kms:eu-west-1:111122223333:key/1234abcd';
export const WEB_ACL = 'arn:aws:wafv2:eu-west-1:111122223333:regional/webacl/shop/a1b2';
export const CONNECTOR = 'arn:aws:apprunner:eu-west-1:111122223333:vpcconnector/shop/1/c0ffee';

/** Returns the output of describe-service for a service with an HTTP check and default egress. */
export function describeService(fields: JsonObject = {}, image: JsonObject = {}): JsonObject {
  return {
    Service: {
      ServiceName: 'shop',
      ServiceUrl: 'abc123.eu-west-1.awsapprunner.com',
      Status: 'RUNNING',
      SourceConfiguration: {
        ImageRepository: {
          ImageIdentifier: IMAGE,
          ImageRepositoryType: 'ECR',
          ImageConfiguration: { Port: '3000', ...image },
        },
      },
      InstanceConfiguration: { Cpu: '1024', Memory: '2048', InstanceRoleArn: ROLE },
      HealthCheckConfiguration: {
        Protocol: 'HTTP',
        Path: '/up',
        Interval: 10,
        Timeout: 4,
        HealthyThreshold: 2,
        UnhealthyThreshold: 3,
      },
      ...fields,
    },
  };
}

/** Every decision that the service of `describeService` requires. */
export const ANSWERS: JsonObject = {
  subnets: ['subnet-0123456789abcdef0', 'subnet-0123456789abcdef1'],
  assign_public_ip: false,
  health_check_grace_period_seconds: 45,
  min_size: 2,
  max_size: 6,
  scaling_metric: 'cpu',
  scaling_target: 70,
  idle_timeout: 90,
  background_work: 'none',
  log_retention_days: 14,
  web_acl: 'none',
  new_host: 'shop.example.com',
};

export const SWITCH = {
  switch: { variable: 'JOBS', off: 'no', on: 'yes', stops_migrations: true },
  lock: 'advisory lock',
};

/** A template whose role, network and some values are known only once it is deployed. */
export const TEMPLATE = `
Parameters:
  Image: { Type: String, Default: "${IMAGE}" }
  Token: { Type: String, NoEcho: true, Default: hunter2-token }
  Stage: { Type: String, Default: test }
Conditions:
  IsProd: !Equals [!Ref Stage, prod]
Resources:
  Role:
    Type: AWS::IAM::Role
    Properties: { AssumeRolePolicyDocument: { Statement: [] } }
  Password: { Type: AWS::SecretsManager::Secret }
  ServiceSecurityGroup:
    Type: AWS::EC2::SecurityGroup
    Properties: { GroupDescription: service }
  Connector:
    Type: AWS::AppRunner::VpcConnector
    Properties:
      Subnets: !Split [",", !ImportValue net-subnets]
      SecurityGroups: [!Ref ServiceSecurityGroup, !ImportValue net-group]
  Scaling:
    Type: AWS::AppRunner::AutoScalingConfiguration
    Properties: { MinSize: 3 }
  Web:
    Type: AWS::AppRunner::Service
    Properties:
      AutoScalingConfigurationArn: !Ref Scaling
      InstanceConfiguration: { InstanceRoleArn: !GetAtt Role.Arn }
      NetworkConfiguration:
        EgressConfiguration: { EgressType: VPC, VpcConnectorArn: !Ref Connector }
      SourceConfiguration:
        ImageRepository:
          ImageIdentifier: !Ref Image
          ImageRepositoryType: ECR
          ImageConfiguration:
            RuntimeEnvironmentVariables:
              - { Name: MODE, Value: !If [IsProd, strict-mode, relaxed-mode] }
              - { Name: API_TOKEN, Value: !Ref Token }
              - { Name: FLAGS, Value: "{{resolve:ssm:/shop/flags}}" }
              - { Name: BLANK, Value: null }
            RuntimeEnvironmentSecrets:
              - { Name: PASSWORD, Value: !Sub "\${Password}:password::" }
`;

/** Every decision that `TEMPLATE` requires. */
export const TEMPLATE_ANSWERS: JsonObject = {
  ...ANSWERS,
  subnets: null,
  assign_public_ip: null,
  min_size: null,
  max_size: null,
  env_sg: { 'net-group': 'join' },
  secrets_kms_keys: [],
  health_check_path: '/',
  health_check_healthy_threshold: 2,
};
