import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { deploy } from '../../../src/index.ts';
import { createFolder, manifest, stack } from '../../unit/input/assembly/support.ts';

// For a VPC lookup, cdk.context.json records the type of each subnet.

const SUBNET = 'subnet-0aa10bb2';
const service = (assignPublicIp: string) => ({
  Resources: {
    Task: {
      Type: 'AWS::ECS::TaskDefinition',
      Properties: {
        Cpu: '256',
        Memory: '512',
        NetworkMode: 'awsvpc',
        RequiresCompatibilities: ['FARGATE'],
        ContainerDefinitions: [{ Name: 'app', Image: 'redis:7' }],
      },
    },
    Web: {
      Type: 'AWS::ECS::Service',
      Properties: {
        LaunchType: 'FARGATE',
        TaskDefinition: { Ref: 'Task' },
        NetworkConfiguration: {
          AwsvpcConfiguration: { Subnets: [SUBNET], AssignPublicIp: assignPublicIp },
        },
      },
    },
  },
});
const context = (type: string) => ({
  'availability-zones:account=111122223333:region=eu-west-1': ['eu-west-1a'],
  'vpc-provider:account=111122223333:filter.isDefault=true:region=eu-west-1': {
    vpcId: 'vpc-0aa10bb2',
    subnetGroups: [{ name: type, type, subnets: [{ subnetId: SUBNET, cidr: '10.0.0.0/24' }] }],
  },
});

interface Row {
  readonly type: string;
  readonly publicIp?: 'ENABLED';
  readonly override?: string; // The subnet type in the scenario.
  readonly verdict: string;
  readonly finding?: RegExp;
}

const rows: readonly Row[] = [
  { type: 'Public', publicIp: 'ENABLED', verdict: 'stable' },
  { type: 'Public', verdict: 'would-hang', finding: /^error The task cannot reach .+ public IP/ },
  { type: 'Private', verdict: 'stable' },
  {
    type: 'Isolated',
    verdict: 'stable',
    finding: /^warning Web may not start on AWS: The task cannot reach the internet/,
  },
  { type: 'Isolated', override: 'nat', verdict: 'stable' },
  {
    type: 'Isolated',
    override: 'isolated',
    verdict: 'would-hang',
    finding: /^error The task cannot reach the internet/,
  },
];

for (const { type, publicIp = 'DISABLED', override, verdict, finding = /^$/ } of rows) {
  const scenario = override === undefined ? '' : `, ${override} in the scenario`;
  test(`a subnet is ${type} in the CDK context${scenario}; public IP ${publicIp}: ${verdict}`, async (t) => {
    const folder = createFolder(t, {
      'cdk.context.json': context(type),
      'cdk.out/manifest.json': manifest({ Shop: stack() }),
      'cdk.out/t.json': service(publicIp),
      'scenario.yml': `world: { subnets: { ${SUBNET}: ${override} } }`,
    });
    const { result } = await deploy({
      target: join(folder, 'cdk.out'),
      stateDir: join(folder, 'state'),
      runtime: 'simulation',
      ...(override && { scenario: join(folder, 'scenario.yml') }),
    });
    assert.equal(result.verdict, verdict);
    const problems = result.diagnosis.filter(({ severity }) => severity !== 'note');
    assert.match(
      problems.map((entry) => `${entry.severity} ${entry.title}. ${entry.hint}`).join('\n'),
      finding,
    );
  });
}

const DUMMY = 'dummy-value-for-/shop/policy';
const notLookedUp = (subnet: string) => {
  const text = JSON.stringify(service('DISABLED')).replace(SUBNET, subnet);
  const { Resources: resources } = JSON.parse(text) as ReturnType<typeof service>;
  return {
    Resources: {
      ...resources,
      Role: {
        Type: 'AWS::IAM::Role',
        Properties: { ManagedPolicyArns: [DUMMY], AssumeRolePolicyDocument: { Statement: [] } },
      },
      Target: {
        Type: 'AWS::EFS::MountTarget',
        Properties: {
          FileSystemId: 'fs-0aa10bb2',
          SubnetId: subnet,
          SecurityGroups: ['sg-12345678'],
        },
      },
    },
  };
};

for (const { subnet, verdict } of [
  { subnet: 'p-12345', verdict: 'stable' },
  { subnet: 's-12345', verdict: 'would-hang' },
]) {
  test(`dummy values of missing lookups are not validated: subnet ${subnet} is ${verdict}`, async (t) => {
    const missing = [{ key: 'vpc-provider:x', provider: 'vpc-provider', props: {} }];
    const folder = createFolder(t, {
      'cdk.out/manifest.json': manifest({ Shop: stack() }, { missing }),
      'cdk.out/t.json': notLookedUp(subnet),
    });
    const { result } = await deploy({
      target: join(folder, 'cdk.out'),
      stateDir: join(folder, 'state'),
      runtime: 'simulation',
    });
    assert.equal(result.verdict, verdict);
    const codes = result.diagnosis.flatMap(({ code, severity }) =>
      severity === 'error' ? code : [],
    );
    assert.deepEqual(codes, verdict === 'stable' ? [] : ['TASK-CANNOT-REACH']);
  });
}
