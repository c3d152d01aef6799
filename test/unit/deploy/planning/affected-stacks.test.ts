import assert from 'node:assert/strict';
import { dirname } from 'node:path';
import { describe, it } from 'node:test';
import { selectAffectedStacks } from '../../../../src/deploy/planning/affected-stacks.ts';
import type { LinkedTarget } from '../../../../src/deploy/planning/parameter-sources.ts';
import { parseTemplate } from '../../../../src/input/template/index.ts';
import { writeProjectFolder } from '../../../support/project-folder.ts';

function toStack(stackName: string, text: string, file = `${stackName}.yml`): LinkedTarget {
  return {
    stackName,
    place: { accountId: '123456789012', region: 'us-east-1' },
    template: parseTemplate(text, file),
    files: { folder: dirname(file), assets: {}, world: {} },
    parameters: {},
    tags: {},
    fromAssembly: false,
  };
}

const one = (type: string, properties = '') => `Resources:
  Own: { Type: AWS::EC2::SecurityGroup }
  It: { Type: AWS::${type}, Properties: { ${properties} } }\n`;
const SHARED = toStack(
  'shared',
  `Resources:
  Group: { Type: AWS::EC2::SecurityGroup }
  Role: { Type: AWS::IAM::Role, Properties: { RoleName: tasks } }
  Cluster: { Type: AWS::ECS::Cluster }
  Listener: { Type: AWS::ElasticLoadBalancingV2::Listener }
  Stored: { Type: AWS::SSM::Parameter, Properties: { Name: /net/listener, Value: !Ref Listener } }
Outputs:
  A: { Value: !Ref Group, Export: { Name: group } }
  B: { Value: !Ref Listener, Export: { Name: listener } }
  C: { Value: !Ref Cluster, Export: { Name: cluster } }`,
);
const EMPTY = one('SQS::Queue');
const service = (rest = 'LaunchType: FARGATE') =>
  one('ECS::Service', `Cluster: !ImportValue cluster, ${rest}`);
const rule = (priority: string, listener = '!ImportValue listener') =>
  one('ElasticLoadBalancingV2::ListenerRule', `ListenerArn: ${listener}, Priority: ${priority}`);
const ingress = (source: string, group = '!ImportValue group') =>
  one('EC2::SecurityGroupIngress', `GroupId: ${group}, ${source}`);
const task = (value: string) =>
  one('ECS::TaskDefinition', `ContainerDefinitions: [{ Command: [${value}] }]`);
const withNumber = (rest: string) =>
  `Parameters: { N: { Type: Number, ${rest} } }\n${rule('!Ref N')}`;
const exporting = (name: string) =>
  `${EMPTY}Outputs: { A: { Value: a, Export: { Name: ${name} } } }`;
const SCALING = one(
  'ApplicationAutoScaling::ScalableTarget',
  'ResourceId: !Join [/, [service, !ImportValue cluster, !Ref Own]]',
);

/** The changed stack, another stack, and any earlier version of the first. */
type Cases = Record<string, readonly [string, string, string?]>;

const AFFECTED: Cases = {
  'a priority on a listener from SSM': [rule('1'), rule('1', '"{{resolve:ssm:/net/listener}}"')],
  'a priority that it gives up': [rule('2'), rule('1'), rule('1')],
  'an unknown priority': [withNumber(''), rule('1')],
  'an export name': [exporting('url'), exporting('url')],
  'an export that resembles an import': [exporting('database'), task('!ImportValue databse')],
  instances: [service('LaunchType: EC2'), service('')],
  'a rule of a shared group': [ingress('CidrIp: 10.0.0.0/8'), service()],
  'a rule of a group from a list': [
    ingress('', '!Select [0, !Split [",", !ImportValue group]]'),
    service(),
  ],
  'a rule of an outside group': [ingress('', 'sg-0abc'), task('sg-0abc')],
  'a policy of a named role': [one('IAM::Policy', 'Roles: [tasks]'), service()],
  'a removed association': [
    EMPTY,
    service(),
    one('ECS::ClusterCapacityProviderAssociations', 'Cluster: !ImportValue cluster'),
  ],
  'a secret in an ARN': [
    one('SecretsManager::Secret', 'Name: shop/db'),
    task('"arn:aws:secretsmanager:::secret:shop/db-AbCdEf"'),
  ],
  'a DNS name': [
    one('Route53::RecordSet', 'Name: DB.shop.internal.'),
    task('"db.shop.internal:5432"'),
  ],
  'a Service Connect name': [
    service('ServiceConnectConfiguration: { Services: [{ PortName: api }] }'),
    task('"http://api"'),
  ],
  'a custom resource': [one('CloudFormation::CustomResource'), EMPTY],
  'a macro': [`Transform: Mine\n${EMPTY}`, EMPTY],
  'a missing nested template': [one('CloudFormation::Stack', 'TemplateURL: none.yml'), EMPTY],
};

const UNAFFECTED: Cases = {
  'another priority': [withNumber('Default: 2'), rule('1')],
  'a Fargate service in the same cluster': [service(), service('LaunchType: EC2')],
  'a rule that admits its own group': [ingress('SourceSecurityGroupId: !Ref Own'), service()],
  'its own scaling': [SCALING, SCALING],
  'a similar name': [
    one('SQS::Queue', 'QueueName: jobs-1'),
    one('SQS::Queue', 'QueueName: jobs-10'),
  ],
};

describe('selectAffectedStacks', () => {
  for (const cases of [AFFECTED, UNAFFECTED])
    for (const [title, [next, other, old = next]] of Object.entries(cases))
      it(`${cases === AFFECTED ? 'selects' : 'omits'} another stack for ${title}`, () => {
        const list = (text: string) => [SHARED, toStack('a', text), toStack('b', other)];
        const { affected } = selectAffectedStacks(list(next), ['a'], list(old));
        assert.equal(affected.has('b'), cases === AFFECTED);
      });

  it('simulates dependencies and what is attached to them, without counting them as affected', () => {
    const stacks = [
      SHARED,
      toStack('a', service()),
      toStack('b', service()),
      toStack('rules', ingress('')),
    ];
    const { affected, simulated } = selectAffectedStacks(stacks, ['a']);
    assert.deepEqual([...affected], ['a']);
    assert.deepEqual(
      simulated.map(({ stackName }) => stackName),
      ['shared', 'a', 'rules'],
    );
  });

  it('follows the dependencies of an assembly', () => {
    const stacks = ['a', 'b', 'c'].map((id) => ({
      ...toStack(id, EMPTY),
      artifact: { id, dependsOn: id === 'c' ? ['a'] : [] },
    }));
    assert.deepEqual([...selectAffectedStacks(stacks, ['a']).affected], ['a', 'c']);
  });

  it('follows an output through a parameter into a nested stack', (t) => {
    const declared = 'Parameters: { Arn: { Type: String } }\n';
    const folder = writeProjectFolder(t, { 'child.yml': `${declared}${rule('1', '!Ref Arn')}` });
    const nested = one(
      'CloudFormation::Stack',
      'TemplateURL: child.yml, Parameters: { Arn: !Ref Arn }',
    );
    const parent = {
      ...toStack('a', `${declared}${nested}`, `${folder}/a.yml`),
      parameterSources: { Arn: { stack: 'shared', output: 'B' } },
    };
    const stacks = [SHARED, parent, toStack('b', rule('1')), toStack('c', rule('2'))];
    assert.deepEqual([...selectAffectedStacks(stacks, ['a']).affected], ['a', 'b']);
  });
});
