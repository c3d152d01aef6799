// @slow
// A nested stack reads an SSM parameter that its sibling creates. A deployed base has read the same value.

import assert from 'node:assert/strict';
import { describe, type TestContext, test } from 'node:test';
import { checkPullRequest, createChooser, listNewCodes } from '../../support/generated-project.ts';
import { toFiles } from '../../support/guessed-stacks.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';

const NAME = '/shop/database/host';
const REFERENCE = `{{resolve:ssm:${NAME}}}`;
const READS = {
  'a dynamic reference': REFERENCE,
  'a part of a text': { 'Fn::Sub': `postgres://${REFERENCE}/\${Cluster}` },
  'an SSM parameter type': { Ref: 'Stored' },
  'a parameter from the parent': { Ref: 'Passed' },
};
const ADDRESS = { 'Fn::GetAtt': ['Database', 'Endpoint.Address'] };

interface Version {
  readonly read: keyof typeof READS;
  readonly engineVersion: string;
  readonly value?: object | string;
  readonly isOrdered?: boolean;
  readonly added?: object;
  readonly cpu?: string;
}

function buildProject({ read, engineVersion, value = ADDRESS, isOrdered, added, cpu }: Version) {
  const nest = (file: string, Parameters = {}) => ({
    Type: 'AWS::CloudFormation::Stack',
    Properties: { TemplateURL: file, Parameters },
  });
  const isPassed = read === 'a parameter from the parent';
  const container = {
    Name: 'app',
    Image: 'example.com/shop:1',
    PortMappings: [{ ContainerPort: 80 }],
    Environment: [{ Name: 'DATABASE', Value: READS[read] }],
  };
  return toFiles({
    'root.json': {
      Resources: {
        App: {
          ...nest('app.json', isPassed ? { Passed: REFERENCE } : {}),
          ...(isOrdered && { DependsOn: 'Data' }),
        },
        Data: nest('data.json'),
      },
    },
    'data.json': {
      Resources: {
        Database: {
          Type: 'AWS::RDS::DBInstance',
          Properties: {
            Engine: 'postgres',
            EngineVersion: engineVersion,
            DBInstanceClass: 'db.t4g.micro',
            AllocatedStorage: '20',
            MasterUsername: 'shop',
            ManageMasterUserPassword: true,
          },
        },
        Host: {
          Type: 'AWS::SSM::Parameter',
          Properties: { Name: NAME, Type: 'String', Value: value },
        },
      },
    },
    'app.json': {
      Parameters: {
        ...(isPassed && { Passed: { Type: 'String' } }),
        ...(read === 'an SSM parameter type' && {
          Stored: { Type: 'AWS::SSM::Parameter::Value<String>', Default: NAME },
        }),
      },
      Resources: {
        Cluster: { Type: 'AWS::ECS::Cluster' },
        Task: {
          Type: 'AWS::ECS::TaskDefinition',
          Properties: {
            RequiresCompatibilities: ['FARGATE'],
            NetworkMode: 'awsvpc',
            Cpu: cpu ?? '256',
            Memory: '1024',
            ContainerDefinitions: [container],
          },
        },
        Targets: {
          Type: 'AWS::ElasticLoadBalancingV2::TargetGroup',
          Properties: { VpcId: 'vpc-0aa10aa1', Port: 80, Protocol: 'HTTP', TargetType: 'ip' },
        },
        Balancer: {
          Type: 'AWS::ElasticLoadBalancingV2::LoadBalancer',
          Properties: { Subnets: ['subnet-0aa10aa1', 'subnet-0bb20bb2'] },
        },
        Listener: {
          Type: 'AWS::ElasticLoadBalancingV2::Listener',
          Properties: {
            LoadBalancerArn: { Ref: 'Balancer' },
            Port: 80,
            Protocol: 'HTTP',
            DefaultActions: [{ Type: 'forward', TargetGroupArn: { Ref: 'Targets' } }],
          },
        },
        // CloudFormation refuses to change the task definition of this service.
        Web: {
          Type: 'AWS::ECS::Service',
          DependsOn: 'Listener',
          Properties: {
            Cluster: { Ref: 'Cluster' },
            DeploymentController: { Type: 'CODE_DEPLOY' },
            LaunchType: 'FARGATE',
            TaskDefinition: { Ref: 'Task' },
            LoadBalancers: [
              { ContainerName: 'app', ContainerPort: 80, TargetGroupArn: { Ref: 'Targets' } },
            ],
            NetworkConfiguration: {
              AwsvpcConfiguration: {
                Subnets: ['subnet-0aa10aa1'],
                SecurityGroups: ['sg-0aa10aa1'],
              },
            },
          },
        },
        ...added,
      },
    },
  });
}

function check(t: TestContext, base: Version, change: Partial<Version>) {
  const head = buildProject({ ...base, ...change });
  const { code, result } = checkPullRequest(t, buildProject(base), head, '--fail-on', 'error');
  return { code, codes: listNewCodes(result) };
}

const HARMLESS = [{ added: { Audit: { Type: 'AWS::Logs::LogGroup' } } }, { isOrdered: true }];
const NEW_VALUE = { isOrdered: true, value: 'db.example.com' };

describe('a parameter that the base creates after it has read it', () => {
  const reads = Object.keys(READS) as Version['read'][];
  for (const seed of listSeeds(Math.ceil(SEEDS / 200) * reads.length)) {
    const { one } = createChooser(seed);
    // AWS has retired the first version, so the base waives the creation of its database.
    const base = {
      read: reads[seed % reads.length],
      engineVersion: one(['15.8', '17']),
    } as Version;
    test(`is no change if it is read as ${base.read}, but a real change blocks (SEED=${seed})`, (t) => {
      for (const change of HARMLESS) {
        const { code, codes } = check(t, base, change);
        assert.equal(code, 0, `${JSON.stringify(change)}: ${codes}`);
      }
      const isWhole = ['a dynamic reference', 'an SSM parameter type'].includes(base.read);
      for (const change of [{ cpu: '512' }, ...(isWhole ? [NEW_VALUE] : [])]) {
        const { code, codes } = check(t, base, change);
        assert.deepEqual(
          [code, codes.includes('RESOURCE-FAILED')],
          [1, true],
          JSON.stringify(change),
        );
      }
    });
  }
});
