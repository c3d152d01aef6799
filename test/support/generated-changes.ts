// Changes around a generated service that leave its own resources as they are.

import type { JsonObject } from '../../src/base/common/index.ts';
import { type Edit, getAtt, getFault, type Resource, ref, set } from './generated-application.ts';

export interface Change {
  readonly name: string;
  /** Applies to the base and to the work tree. */
  readonly setup?: readonly Edit[];
  readonly apply: Edit;
}

export function add(
  id: string,
  tier: Resource['tier'],
  type: string,
  properties: JsonObject,
  ...DependsOn: string[]
): Edit {
  return ({ resources }) => {
    resources[id] = {
      tier,
      Type: `AWS::${type}`,
      Properties: structuredClone(properties),
      DependsOn,
    };
  };
}

export function remove(id: string): Edit {
  return ({ resources }) => Reflect.deleteProperty(resources, id);
}

/** Gives a resource another logical ID, also in each reference. An update then replaces it. */
export function rename(id: string, next: string): Edit {
  return ({ resources }) => {
    const text = JSON.stringify(resources).replaceAll(`"${id}":{"tier"`, `"${next}":{"tier"`);
    const reference = new RegExp(`("Ref":|"Fn::GetAtt":\\[|"DependsOn":\\[[^\\]]*)"${id}"`, 'g');
    Reflect.deleteProperty(resources, id);
    Object.assign(resources, JSON.parse(text.replace(reference, `$1"${next}"`)));
  };
}

export function run(command: string): Edit {
  return (application) => {
    application.dockerfile = `FROM python:3.12-slim\nCMD ${JSON.stringify(command.split(' '))}\n`;
  };
}

function trust(Service: string): JsonObject {
  return { Statement: [{ Effect: 'Allow', Action: 'sts:AssumeRole', Principal: { Service } }] };
}

export const LISTENS = run('gunicorn --bind 0.0.0.0:8080 app:app');
export const LISTENS_ELSEWHERE = run('gunicorn --bind 0.0.0.0:5000 app:app');

export const ON_INSTANCES: readonly Edit[] = [
  add('HostRole', 'access', 'IAM::Role', {
    AssumeRolePolicyDocument: trust('ec2.amazonaws.com'),
    ManagedPolicyArns: ['arn:aws:iam::aws:policy/service-role/AmazonEC2ContainerServiceforEC2Role'],
  }),
  add('Profile', 'access', 'IAM::InstanceProfile', { Roles: [ref('HostRole')] }),
  add('Launch', 'access', 'EC2::LaunchTemplate', {
    LaunchTemplateData: {
      ImageId:
        '{{resolve:ssm:/aws/service/ecs/optimized-ami/amazon-linux-2023/recommended/image_id}}',
      InstanceType: 'm5.large',
      IamInstanceProfile: { Arn: getAtt('Profile') },
      UserData: {
        'Fn::Base64': {
          'Fn::Join': [
            '',
            ['#!/bin/bash\necho ECS_CLUSTER=', ref('Cluster'), ' >> /etc/ecs/ecs.config'],
          ],
        },
      },
    },
  }),
  add('Hosts', 'access', 'AutoScaling::AutoScalingGroup', {
    MinSize: '1',
    MaxSize: '1',
    VPCZoneIdentifier: [ref('PrivateA')],
    LaunchTemplate: {
      LaunchTemplateId: ref('Launch'),
      Version: getAtt('Launch', 'LatestVersionNumber'),
    },
  }),
  set({
    'Service/LaunchType': 'EC2',
    'Task/RequiresCompatibilities': ['EC2'],
    'Task/Memory': '6144',
  }),
];

export const ON_APP_RUNNER: readonly Edit[] = [
  set({ 'Role/AssumeRolePolicyDocument': trust('build.apprunner.amazonaws.com') }),
  add('Service', 'service', 'AppRunner::Service', {
    SourceConfiguration: {
      AuthenticationConfiguration: { AccessRoleArn: getAtt('Role') },
      ImageRepository: {
        ImageRepositoryType: 'ECR',
        ImageIdentifier: {
          'Fn::Sub': `\${AWS::AccountId}.dkr.ecr.\${AWS::Region}.amazonaws.com/shop:1`,
        },
        ImageConfiguration: { Port: '8080' },
      },
    },
  }),
];

const DISTRUST = set({ 'Role/AssumeRolePolicyDocument': trust('lambda.amazonaws.com') });
const DETACH_POLICY = set({ 'Role/ManagedPolicyArns': [] });

export const BREAKING_CHANGES: readonly Change[] = [
  ...['no route', 'closed port', 'lost permission'].map(getFault),
  { name: 'a detached policy', apply: DETACH_POLICY },
  { name: 'another trusted service', apply: DISTRUST },
  {
    name: 'closed egress',
    apply: set({
      'TaskGroup/SecurityGroupEgress': [
        { IpProtocol: 'tcp', FromPort: 25, ToPort: 25, CidrIp: '0.0.0.0/0' },
      ],
    }),
  },
  {
    name: 'an endpoint that admits no task',
    apply: add('Endpoint', 'network', 'EC2::VPCEndpoint', {
      VpcId: ref('Vpc'),
      VpcEndpointType: 'Interface',
      PrivateDnsEnabled: true,
      ServiceName: { 'Fn::Sub': `com.amazonaws.\${AWS::Region}.secretsmanager` },
      SubnetIds: [ref('PrivateA')],
      SecurityGroupIds: [ref('BalancerGroup')],
    }),
  },
  { name: 'another health check port', apply: set({ 'Targets/HealthCheckPort': '9000' }) },
  {
    name: 'a detached target group',
    apply: set({
      'Listener/DefaultActions': [
        { Type: 'fixed-response', FixedResponseConfig: { StatusCode: '404' } },
      ],
    }),
  },
  {
    name: 'a renamed secret key',
    setup: [
      add('Secret', 'access', 'SecretsManager::Secret', { SecretString: '{"mode":"live"}' }),
      set({
        'Task/ContainerDefinitions/0/Secrets/0/ValueFrom': {
          'Fn::Join': ['', [ref('Secret'), ':mode::']],
        },
      }),
    ],
    apply: set({ 'Secret/SecretString': '{"stage":"live"}' }),
  },
  { name: 'another port in the Dockerfile', setup: [LISTENS], apply: LISTENS_ELSEWHERE },
  { ...getFault('no route'), name: 'no route for a failing service', setup: [LISTENS_ELSEWHERE] },
  {
    name: 'a detached policy after a lost permission',
    setup: [getFault('lost permission').apply],
    apply: DETACH_POLICY,
  },
  {
    name: 'smaller instances',
    setup: ON_INSTANCES,
    apply: set({ 'Launch/LaunchTemplateData/InstanceType': 't3.small' }),
  },
  {
    name: 'instances that cannot register',
    setup: ON_INSTANCES,
    apply: set({ 'HostRole/ManagedPolicyArns': [] }),
  },
  { name: 'a detached policy on App Runner', setup: ON_APP_RUNNER, apply: DETACH_POLICY },
  { name: 'another trusted service on App Runner', setup: ON_APP_RUNNER, apply: DISTRUST },
  {
    name: 'another port on App Runner',
    setup: [...ON_APP_RUNNER, LISTENS],
    apply: LISTENS_ELSEWHERE,
  },
];
