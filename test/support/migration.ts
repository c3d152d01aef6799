/** One Copilot service in the middle of its migration, and an account that answers from a table. */

import type { JsonObject } from '../../src/base/common/index.ts';
import { type AccountReader, ReadError } from '../../src/base/sdk/index.ts';
import type { Migration, Staged } from '../../src/features/migrate/index.ts';
import { createStubReader } from './stub-reader.ts';

export const LOCATION = { partition: 'aws', account: '123456789012', region: 'us-east-1' };
export const NOW = '2026-03-02T12:00:00.000Z';
export const IMAGE = `123456789012.dkr.ecr.us-east-1.amazonaws.com/shop/api@sha256:${'a'.repeat(64)}`;
export const toArn = (service: string, name: string) =>
  `arn:aws:${service}:us-east-1:123456789012:${name}`;
export const SERVICE_ARN = toArn('apprunner', `service/shop-test-api/${'1'.repeat(32)}`);
export const ROLE_ARN = 'arn:aws:iam::123456789012:role/shop-test-api-InstanceRole';

type Responses = { [action: string]: JsonObject | ((input: JsonObject) => JsonObject) };

/** The error of a service, such as `AccessDeniedException`, for a response function to throw. */
export function createServiceError(name: string, message = name): Error {
  return Object.assign(new Error(message), { name, $metadata: { httpStatusCode: 400 } });
}

/** Answers by action, such as `ecs:DescribeServices`, with one page. Any other action is denied. */
export function createTableReader(responses: Responses): AccountReader {
  const read = async (service: string, operation: string, input: JsonObject = {}) => {
    const action = `${service}:${operation}`;
    const response = { 'sts:GetCallerIdentity': { Account: LOCATION.account }, ...responses }[
      action
    ] as Responses[string] | undefined;
    try {
      if (response === undefined) throw createServiceError('AccessDeniedException');
      return structuredClone(typeof response === 'function' ? response(input) : response);
    } catch (error) {
      throw error instanceof Error && '$metadata' in error
        ? new ReadError(action, error as Error)
        : error;
    }
  };
  return createStubReader(LOCATION.region, read);
}

const allow = (Service: string, others = {}) => ({
  Effect: 'Allow',
  Principal: { Service },
  Action: 'sts:AssumeRole',
  ...others,
});

export function createAppRunnerService(): JsonObject {
  return {
    ServiceName: 'shop-test-api',
    ServiceId: '1'.repeat(32),
    ServiceArn: SERVICE_ARN,
    ServiceUrl: 'abcdefghij.us-east-1.awsapprunner.com',
    Status: 'RUNNING',
    SourceConfiguration: {
      AutoDeploymentsEnabled: false,
      AuthenticationConfiguration: {
        AccessRoleArn: 'arn:aws:iam::123456789012:role/shop-test-api-AccessRole',
      },
      ImageRepository: {
        ImageIdentifier: IMAGE,
        ImageRepositoryType: 'ECR',
        ImageConfiguration: {
          Port: '8080',
          RuntimeEnvironmentVariables: { GREETING: 'hello', RUN_JOBS: '1' },
        },
      },
    },
    InstanceConfiguration: { Cpu: '1024', Memory: '2048', InstanceRoleArn: ROLE_ARN },
    HealthCheckConfiguration: {
      Protocol: 'HTTP',
      Path: '/health',
      Interval: 5,
      Timeout: 2,
      HealthyThreshold: 2,
      UnhealthyThreshold: 5,
    },
    AutoScalingConfigurationSummary: {
      AutoScalingConfigurationArn: toArn(
        'apprunner',
        `autoscalingconfiguration/high-availability/3/${'2'.repeat(32)}`,
      ),
    },
    NetworkConfiguration: {
      EgressConfiguration: {
        EgressType: 'VPC',
        VpcConnectorArn: toArn('apprunner', `vpcconnector/shop-test-api/1/${'3'.repeat(32)}`),
      },
      IngressConfiguration: { IsPubliclyAccessible: true },
      IpAddressType: 'IPV4',
    },
  };
}

/** A rebuild with a custom domain, a dedicated load balancer and background work. */
export function createMigration(changes: Partial<Migration> = {}): Migration {
  const name = 'shop-test-api';
  const workSwitch = { variable: 'RUN_JOBS', off: '0', on: '1' };
  const appRunnerTrust = allow('tasks.apprunner.amazonaws.com');
  const ecsTrust = allow('ecs-tasks.amazonaws.com', {
    Condition: { StringEquals: { 'aws:SourceAccount': LOCATION.account } },
  });
  return {
    ...LOCATION,
    generatedAt: NOW,
    adoptedRoot: 'adopt/infra',
    appRunner: {
      arn: SERVICE_ARN,
      name,
      id: '1'.repeat(32),
      address: 'aws_apprunner_service.api',
      Service: createAppRunnerService(),
    },
    service: {
      name,
      cluster: 'shop-test-Cluster',
      cpuUnits: 1024,
      memoryMiB: 2048,
      container: {
        image: IMAGE,
        isPrivateImage: true,
        port: 8080,
        command: undefined,
        entryPoint: undefined,
        environment: [{ name: 'GREETING', value: 'hello' }],
        secrets: [],
        workSwitch,
      },
      taskRole: ROLE_ARN,
      secretKeys: [],
      logRetentionDays: 30,
      network: {
        vpc: 'vpc-01',
        subnets: ['subnet-03', 'subnet-04'],
        securityGroups: ['sg-01'],
        assignPublicIp: false,
      },
      loadBalancer: {
        subnets: ['subnet-01', 'subnet-02'],
        isDualStack: false,
        idleTimeoutSeconds: 120,
        hosts: ['api.example.com'],
        certificate: '',
        webAcl: undefined,
      },
      healthCheck: {
        path: '/health',
        intervalSeconds: 5,
        timeoutSeconds: 2,
        healthyThreshold: 2,
        unhealthyThreshold: 5,
        gracePeriodSeconds: 60,
      },
      scaling: { minSize: 2, maxSize: 10, metric: 'cpu', target: 60 },
      inputs: [],
    },
    containerDefinition: {
      name,
      image: IMAGE,
      essential: true,
      portMappings: [{ containerPort: 8080, hostPort: 8080, protocol: 'tcp' }],
      environment: [
        { name: 'GREETING', value: 'hello' },
        { name: 'RUN_JOBS', value: '0' },
      ],
      logConfiguration: {
        logDriver: 'awslogs',
        options: {
          'awslogs-group': `/ecs/${name}`,
          'awslogs-region': 'us-east-1',
          'awslogs-stream-prefix': 'ecs',
        },
      },
    },
    names: {
      service: name,
      family: name,
      loadBalancer: name,
      targetGroup: name,
      logGroup: `/ecs/${name}`,
      executionRole: `${name}-execution`,
      taskSecurityGroup: `${name}-task`,
      loadBalancerSecurityGroup: `${name}-load-balancer`,
      loadBalancerAlarm: `${name}-load-balancer-5xx`,
      appRunnerAlarm: `${name}-app-runner-5xx`,
    },
    host: 'api.example.com',
    zone: { id: 'Z0123456789', name: 'example.com' },
    domain: {
      record: {
        name: 'api.example.com',
        type: 'CNAME',
        value: 'abcdefghij.us-east-1.awsapprunner.com',
        ttl: 60,
      },
      address: 'aws_route53_record.api_example_com',
      cutover: 'weighted',
      validationRecords: [
        { name: '_1.api.example.com', type: 'CNAME', value: '_2.acm-validations.aws.', ttl: 60 },
      ],
    },
    instanceRole: {
      arn: ROLE_ARN,
      address: 'aws_iam_role.api_instance_role',
      trustBefore: { Version: '2012-10-17', Statement: [appRunnerTrust] },
      trustAfter: { Version: '2012-10-17', Statement: [appRunnerTrust, ecsTrust] },
      grants: [{ action: 'sns:Publish', resource: toArn('sns', 'orders') }],
    },
    work: {
      ...workSwitch,
      stopsMigrations: true,
      guard: { kind: 'idle_check', text: './queue-is-empty' },
    },
    ingressSources: ['0.0.0.0/0'],
    probe: { path: '/health', status: 200 },
    ...changes,
  };
}

const toRevision = (revision: number) => ({
  arn: toArn('ecs', `task-definition/shop-test-api:${revision}`),
  family: 'shop-test-api',
  revision,
});

/** The evidence of every stage before the hand-over. */
export const STAGED = {
  'cert-requested': {
    arn: toArn('acm', 'certificate/00000000-0000-4000-8000-000000000001'),
    createdAt: NOW,
    record: {
      name: '_3.api.example.com',
      type: 'CNAME',
      value: '_4.acm-validations.aws.',
      ttl: 60,
    },
    outcome: 'absent',
  },
  'alb-created': {
    arn: toArn('elasticloadbalancing', 'loadbalancer/app/shop-test-api/50dc6c495c0c9188'),
    dnsName: 'shop-test-api-1.us-east-1.elb.amazonaws.com',
    hostedZoneId: 'Z35SXDOTRQ7X7K',
    taskDefinition: toRevision(1).arn,
  },
  'taskdef-on': toRevision(2),
} as const satisfies Staged;
