// @slow
// An unknown has one value in all stacks and revisions of an environment.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { overcastJson } from '../../support/command.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';
import { createRepository } from './sample-repository.ts';

const NAME = 'InstallationRandomSuffix';

const UNKNOWNS = {
  'a parameter': { value: { Ref: NAME }, Parameters: { [NAME]: { Type: 'String' } } },
  'an import': { value: { 'Fn::ImportValue': `outside-${NAME}` } },
  'an SSM parameter': {
    value: { Ref: NAME },
    Parameters: { [NAME]: { Type: 'AWS::SSM::Parameter::Value<String>', Default: '/a/suffix' } },
  },
  'an attribute of a custom resource': {
    value: { 'Fn::GetAtt': [NAME, 'Value'] },
    Resources: {
      [NAME]: {
        Type: 'Custom::Text',
        Properties: { ServiceToken: 'arn:aws:lambda:us-east-1:000000000000:function:text' },
      },
    },
  },
  'an output of an unavailable nested stack': {
    verdict: 'undetermined',
    value: { 'Fn::GetAtt': [NAME, 'Outputs.Suffix'] },
    Resources: {
      [NAME]: {
        Type: 'AWS::CloudFormation::Stack',
        Properties: { TemplateURL: 'https://other.s3.amazonaws.com/suffix.yml' },
      },
    },
  },
};

const join = (...parts) => ({ 'Fn::Join': ['', parts] });

/** Each use restricts the value in another way. The value `ab12` suits all of them. */
const USES = {
  Queue: (value) => ['SQS::Queue', { QueueName: join('orders-', value) }],
  Bucket: (value) => ['S3::Bucket', { BucketName: join('shop-covers-', value) }],
  Logs: (value) => ['Logs::LogGroup', { LogGroupName: join('/shop/', value) }],
  Images: (value) => ['ECR::Repository', { RepositoryName: join('shop/', value) }],
  Cluster: (value) => ['ECS::Cluster', { ClusterName: value }],
  Targets: (value) => [
    'ElasticLoadBalancingV2::TargetGroup',
    { Name: join('shop-storefront-web-', value), TargetType: 'lambda' },
  ],
  Admin: (value) => [
    'ElasticLoadBalancingV2::TargetGroup',
    { Name: join('shop-storefront-back-office-', value), TargetType: 'lambda' },
  ],
};

function createTemplate(unknown, uses, hasService = true) {
  const resources = uses.map((id) => {
    const [type, Properties] = USES[id](unknown.value);
    return [id, { Type: `AWS::${type}`, Properties }];
  });
  const service = {
    Type: 'AWS::ECS::Service',
    Properties: { Cluster: 'shop', TaskDefinition: 'shop:1', DesiredCount: 0 },
  };
  return {
    Parameters: { ...unknown.Parameters },
    Resources: {
      ...unknown.Resources,
      ...Object.fromEntries(resources),
      ...(hasService && { Service: service }),
    },
    Outputs: { Seen: { Value: unknown.value } },
  };
}

/** Splits the uses into four sets, of which the first is not empty. */
function splitUses(seed) {
  const ids = Object.keys(USES);
  const bits = Math.imul(seed, 0x9e3779b1) >>> 8;
  return [0, 1, 2, 3].map((set) =>
    ids.filter((_, at) => (at === seed % 5 ? 0 : (bits >>> (2 * at)) & 3) === set),
  );
}

describe('an edit changes no resource that it does not reach', () => {
  for (const [index, [kind, unknown]] of Object.entries(UNKNOWNS).entries())
    for (const seed of listSeeds(SEEDS / 50))
      test(`with ${kind}, SEED=${seed}`, (t) => {
        const [kept, removed, added] = splitUses(seed * 7 + index);
        const [base, head] = [removed, added].map((own) => ({
          'stack.json': JSON.stringify(createTemplate(unknown, [...own, ...kept]), null, 1),
        }));
        const argv = ['check', '--base', 'HEAD'];
        const { result } = overcastJson(argv, createRepository(t, base, head));
        assert.deepEqual(
          [result.verdict, result.stacks[0].changes],
          [unknown.verdict ?? 'stable', removed.length + added.length],
        );
      });
});

describe('linked stacks see the same value', () => {
  for (const [index, [kind, unknown]] of Object.entries(UNKNOWNS).slice(0, 3).entries())
    for (const seed of listSeeds(SEEDS / 50))
      test(`of ${kind}, SEED=${seed}`, (t) => {
        const [first, second] = splitUses(seed * 7 + index);
        const platform = createTemplate(unknown, first, false);
        const web = createTemplate(unknown, second);
        platform.Outputs.Zone = { Value: 'a', Export: { Name: 'platform-zone' } };
        web.Outputs.Zone = { Value: { 'Fn::ImportValue': 'platform-zone' } };
        const files = {
          'platform.json': JSON.stringify(platform),
          'web.json': JSON.stringify(web),
        };
        const { result } = overcastJson(['check'], createRepository(t, files));
        const [one, other] = result.stacks.map(({ outputs }) => outputs.Seen);
        assert.ok(one);
        assert.deepEqual([result.verdict, one], ['stable', other]);
      });
});
