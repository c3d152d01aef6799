import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { deploy } from '../../../../../src/index.ts';
import { createTempDir } from '../../../../support/command.ts';

// Fixes for capacity settings that ECS rejects based on the service's cluster.

interface Case {
  readonly name: string;
  readonly service: string;
  readonly task?: string;
  readonly more?: string;
  readonly reason: RegExp;
  readonly fix: string;
}

const FARGATE = 'NetworkMode: awsvpc, RequiresCompatibilities: [FARGATE], Cpu: 256, Memory: 512';
const NETWORK =
  'NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-1], AssignPublicIp: ENABLED } }';
const defaults = (provider: string) => `
  Providers:
    Type: AWS::ECS::ClusterCapacityProviderAssociations
    Properties:
      Cluster: !Ref Cluster
      CapacityProviders: [${provider}]
      DefaultCapacityProviderStrategy: [{ CapacityProvider: ${provider}, Weight: 1 }]`;
const GROUP = `
  Hosts:
    Type: AWS::AutoScaling::AutoScalingGroup
    Properties: { MinSize: '1', MaxSize: '1', AvailabilityZones: [us-east-1a], InstanceId: i-1 }
  Provider:
    Type: AWS::ECS::CapacityProvider
    Properties: { AutoScalingGroupProvider: { AutoScalingGroupArn: !Ref Hosts, ManagedTerminationProtection: DISABLED } }`;

const cases: readonly Case[] = [
  {
    name: '1.119: a DAEMON without a launch type, and a cluster with a default strategy',
    service: 'SchedulingStrategy: DAEMON',
    more: GROUP + defaults('!Ref Provider'),
    reason: /using the DAEMON scheduling strategy/,
    fix: 'Set LaunchType to EC2',
  },
  {
    name: '1.90: a public IP with an EC2 capacity provider',
    service: `${NETWORK}, CapacityProviderStrategy: [{ CapacityProvider: !Ref Provider, Weight: 1 }]`,
    task: 'NetworkMode: awsvpc',
    more: GROUP + defaults('!Ref Provider'),
    reason: /Assign public IP is not supported/,
    fix: 'Set AssignPublicIp to DISABLED',
  },
  {
    name: '1.90: a public IP without a launch type',
    service: NETWORK,
    task: FARGATE,
    reason: /Assign public IP is not supported/,
    fix: 'Run the service on Fargate',
  },
  {
    name: '1.89: a provider that the cluster does not have',
    service: 'CapacityProviderStrategy: [{ CapacityProvider: !Ref Provider, Weight: 1 }]',
    more: GROUP,
    reason: /not associated with the cluster/,
    fix: 'Associate Provider with the cluster',
  },
  {
    name: '1.89: a provider missing from the associations resource',
    service: 'CapacityProviderStrategy: [{ CapacityProvider: !Ref Provider, Weight: 1 }]',
    more: GROUP + defaults('FARGATE'),
    reason: /not associated with the cluster/,
    fix: 'Associate Provider with the cluster',
  },
  {
    name: '7.28: termination protection without scale-in protection',
    service: 'LaunchType: EC2',
    more: GROUP.replace('DISABLED', 'ENABLED'),
    reason: /managed termination protection setting/,
    fix: 'Protect the instances of Hosts from scale-in',
  },
];

const template = ({ service, task = 'Family: web', more = '' }: Case) => `
Resources:
  Cluster: { Type: AWS::ECS::Cluster }${more}
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties: { ${task}, ContainerDefinitions: [{ Name: app, Image: 'app:1', Memory: 128 }] }
  Web:
    Type: AWS::ECS::Service
    ${more === '' ? '' : `DependsOn: ${more.includes('Providers:') ? 'Providers' : 'Provider'}`}
    Properties: { Cluster: !Ref Cluster, TaskDefinition: !Ref Task, ${service} }
`;

for (const row of cases) {
  test(`${row.name}: ${row.fix}`, async (t) => {
    const folder = createTempDir(t);
    const [target, scenario] = [join(folder, 'web.yml'), join(folder, 's.yml')];
    writeFileSync(target, template(row));
    writeFileSync(scenario, 'world: { instances: [{ cluster: Cluster, group: Hosts }] }');
    const request = { target, scenario, stateDir: join(folder, 'state') };
    const { result } = await deploy(request);
    assert.match(result.stacks[0]?.failure?.reason ?? '', row.reason);
    const [first] = result.diagnosis.filter(({ severity }) => severity === 'error');
    assert.equal(first?.fix?.summary, row.fix);
    assert.equal(first?.fix?.tried.verdict, 'stable');
  });
}
