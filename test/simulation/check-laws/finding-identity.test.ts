// @slow
import assert from 'node:assert/strict';
import { describe, type TestContext, test } from 'node:test';
import { createRepository } from '../../integration/check/sample-repository.ts';
import { overcastJson } from '../../support/command.ts';
import { createChooser } from '../../support/generated-project.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';

interface Fault {
  readonly code: string;
  /** Returns properties of a container. Each number gives another wrong value. */
  readonly create: (variant: number) => object;
  readonly count?: number;
  /** Set if the wrong value does not matter. */
  readonly hasOneVariant?: true;
}

const readSecret = (variant: number) => ({
  Secrets: [{ Name: 'TOKEN', ValueFrom: { 'Fn::Sub': `\${Secret}:key${variant}::` } }],
});

const FAULTS: readonly Fault[] = [
  {
    code: 'HEAP-EXCEEDS-MEMORY',
    create: () => ({ Memory: 128, Environment: [{ Name: 'JAVA_TOOL_OPTIONS', Value: '-Xmx2g' }] }),
    hasOneVariant: true,
  },
  {
    code: 'ECS-HEALTH-CHECK',
    create: (n) => ({ HealthCheck: { Command: ['CMD', 'true'], Interval: n } }),
  },
  { code: 'PROPERTY-UNKNOWN', create: (n) => ({ [`Setting${n}`]: true }) },
  { code: 'PROPERTY-TYPE', create: (n) => ({ StopTimeout: `long${n}` }) },
  {
    code: 'SUB-MISSING',
    create: (n) => ({ WorkingDirectory: `/\${Stage}/${n}` }),
    hasOneVariant: true,
  },
  // Running tasks of the base would show that the secret has other contents.
  { code: 'TASK-LACKS', create: readSecret, count: 0 },
];

interface Version {
  /** The variant of the fault in each container, or 0 for none. */
  readonly containers: Readonly<Record<string, number>>;
  /** Is appended to each other name. */
  readonly suffix?: string;
}

function writeTemplate({ create, count = 1 }: Fault, { containers, suffix = '' }: Version) {
  const Principal = { Service: 'ecs-tasks.amazonaws.com' };
  const allowRead = { Effect: 'Allow', Action: 'secretsmanager:GetSecretValue', Resource: '*' };
  const resource = (type: string, Properties: object) => ({ Type: `AWS::${type}`, Properties });
  const Resources = {
    [`Cluster${suffix}`]: resource('ECS::Cluster', { ClusterName: { Ref: `Team${suffix}` } }),
    Secret: resource('SecretsManager::Secret', { SecretString: '{"user":"shop"}' }),
    [`Role${suffix}`]: resource('IAM::Role', {
      AssumeRolePolicyDocument: {
        Statement: [{ Effect: 'Allow', Action: 'sts:AssumeRole', Principal }],
      },
      Policies: [{ PolicyName: `read${suffix}`, PolicyDocument: { Statement: [allowRead] } }],
    }),
    Task: resource('ECS::TaskDefinition', {
      Family: `web${suffix}`,
      RequiresCompatibilities: ['FARGATE'],
      NetworkMode: 'awsvpc',
      Cpu: 256,
      Memory: 512,
      ExecutionRoleArn: { 'Fn::GetAtt': [`Role${suffix}`, 'Arn'] },
      ContainerDefinitions: Object.entries(containers).map(([Name, variant]) => ({
        Name,
        Image: 'shop/web:1',
        ...(variant > 0 && create(variant)),
      })),
    }),
    Service: resource('ECS::Service', {
      Cluster: { Ref: `Cluster${suffix}` },
      TaskDefinition: { Ref: 'Task' },
      LaunchType: 'FARGATE',
      DesiredCount: count,
      DeploymentConfiguration: { DeploymentCircuitBreaker: { Enable: true, Rollback: true } },
      NetworkConfiguration: { AwsvpcConfiguration: { Subnets: ['subnet-0aa1'] } },
    }),
  };
  const Parameters = {
    Stage: { Type: 'String', Default: 'test' },
    [`Team${suffix}`]: { Type: 'String', Default: `shop${suffix}` },
  };
  return { 'web.json': JSON.stringify({ Parameters, Resources }, null, 2) };
}

/** Returns the `introduced` of each finding with the code. */
function compare(
  t: TestContext,
  code: string,
  ...versions: [Record<string, string>, Record<string, string>]
) {
  const argv = ['check', '--base', 'HEAD', '--only-new', '--no-predict'];
  const { result } = overcastJson(argv, createRepository(t, ...versions));
  const found = result.diagnosis.filter((one) => one.code === code);
  assert.notDeepEqual(found, [], `there is no ${code}`);
  return found.map(({ introduced }) => introduced);
}

const BASE: Version = { containers: { web: 1, jobs: 0 } };
const COUNT = Math.ceil(SEEDS / 34);

describe('a consistent rename introduces nothing', () => {
  const changes = [
    { api: 1, jobs: 0 },
    { worker: 0, api: 1 },
    { proxy: 0, jobs: 0, api: 1 },
  ];
  for (const seed of listSeeds(COUNT)) {
    test(`SEED=${seed}`, (t) => {
      const { one } = createChooser(seed);
      const fault = FAULTS[seed % FAULTS.length] as Fault;
      const head = writeTemplate(fault, { containers: one(changes), suffix: one(['', 'New']) });
      assert(!compare(t, fault.code, writeTemplate(fault, BASE), head).includes(true));
    });
  }
});

describe('a second fault in one resource is new', () => {
  const changes = [
    { web: 1, jobs: 1 },
    { jobs: 2, web: 1 },
    { web: 0, jobs: 1 },
    { jobs: 1, web: 0 },
  ];
  const values = [
    { web: 2, jobs: 0 },
    { api: 2, jobs: 0 },
  ];
  for (const seed of listSeeds(COUNT)) {
    test(`SEED=${seed}`, (t) => {
      const { one } = createChooser(seed);
      const fault = FAULTS[seed % FAULTS.length] as Fault;
      const others = fault.hasOneVariant ? [] : values;
      const head = writeTemplate(fault, { containers: one([...changes, ...others]) });
      assert(compare(t, fault.code, writeTemplate(fault, BASE), head).includes(true));
    });
  }
});

describe('a cluster without instances', () => {
  interface Hosts {
    readonly size?: number;
    readonly joins?: string;
    readonly services?: readonly string[];
    readonly others?: object;
  }
  const write = ({ size = 1, joins = `\${Cluster}`, services = ['Web'], others }: Hosts) => ({
    'web.yml': `
Resources:
  Cluster: { Type: AWS::ECS::Cluster }
  Launch:
    Type: AWS::EC2::LaunchTemplate
    Properties:
      LaunchTemplateData:
        ImageId: ami-0aa1
        InstanceType: m5.large
        IamInstanceProfile: { Name: hosts }
        UserData: { Fn::Base64: !Sub "#!/bin/bash\\necho ECS_CLUSTER=${joins} >> /etc/ecs/ecs.config" }
  Hosts:
    Type: AWS::AutoScaling::AutoScalingGroup
    Properties:
      { MinSize: 0, MaxSize: 2, DesiredCapacity: ${size}, VPCZoneIdentifier: [subnet-0aa1],
        LaunchTemplate: { LaunchTemplateId: !Ref Launch, Version: "1" } }
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties: { ContainerDefinitions: [{ Name: web, Image: "shop/web:1", Memory: 128 }] }
${services.map((id) => `  ${id}: { Type: AWS::ECS::Service, Properties: { Cluster: !Ref Cluster, TaskDefinition: !Ref Task, LaunchType: EC2, DesiredCount: 1 } }`).join('\n')}
${others ? `  Other: ${JSON.stringify(others)}` : ''}
`,
  });
  const others = { Type: 'AWS::SQS::Queue' };
  const bases: Record<string, Hosts> = {
    'an empty group': { size: 0 },
    'an empty group for two services': { size: 0, services: ['Web', 'Jobs'] },
    'instances that join another cluster': { joins: 'other' },
  };
  for (const [title, base] of Object.entries(bases)) {
    test(`is old if the base has ${title}`, (t) => {
      assert(!compare(t, 'NO-INSTANCES', write(base), write({ ...base, others })).includes(true));
    });
  }

  test('is new if the change empties the group', (t) => {
    assert(compare(t, 'NO-INSTANCES', write({}), write({ size: 0 })).includes(true));
  });
});
