// @slow
// Each case is checked with its real value and without it. Only the literal text can fail both.

import assert from 'node:assert/strict';
import { describe, type TestContext, test } from 'node:test';
import { overcastJson } from '../../support/command.ts';
import {
  checkProject,
  checkPullRequest,
  createChooser,
  listNewCodes,
} from '../../support/generated-project.ts';
import { TEXT, toFiles, VALUE } from '../../support/guessed-stacks.ts';
import { writeProjectFolder } from '../../support/project-folder.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';
import { createServiceResources } from '../../support/stack-folder.ts';

type Parts = NonNullable<Parameters<typeof createServiceResources>[0]>;
type Use = (value: unknown) => object;

const inService = (parts: Parts) => createServiceResources(parts);
const beside = (Type: string, Properties: object) => ({
  ...createServiceResources(),
  Subject: { Type: `AWS::${Type}`, Properties },
});

const description: Use = (GroupDescription) =>
  beside('EC2::SecurityGroup', { GroupDescription, VpcId: 'vpc-1' });
const ruleDescription: Use = (Description) =>
  beside('EC2::SecurityGroup', {
    GroupDescription: 'web',
    VpcId: 'vpc-1',
    SecurityGroupIngress: [{ IpProtocol: '-1', CidrIp: '10.0.0.0/8', Description }],
  });
const balancer: Use = (Name) =>
  beside('ElasticLoadBalancingV2::LoadBalancer', { Name, Subnets: ['subnet-1', 'subnet-2'] });
const queue: Use = (QueueName) => beside('SQS::Queue', { QueueName });
const repository: Use = (RepositoryName) => beside('ECR::Repository', { RepositoryName });
const logGroup: Use = (LogGroupName) => beside('Logs::LogGroup', { LogGroupName });
const logKey: Use = (KmsKeyId) => beside('Logs::LogGroup', { KmsKeyId });
const parameter: Use = (Name) => beside('SSM::Parameter', { Name, Type: 'String', Value: 'v' });
const endpoint: Use = (ServiceName) => beside('EC2::VPCEndpoint', { ServiceName, VpcId: 'vpc-1' });
const family: Use = (Family) => inService({ task: { Family } });
const serviceName: Use = (ServiceName) => inService({ service: { ServiceName } });

/** A use, its text with `%` for the parameter, and the real value. */
type TextCase = readonly [Use, string, string];

const FAULTY: readonly TextCase[] = [
  [description, '% — administrators', 'shop'],
  [description, `% ${'a'.repeat(256)}`, 'shop'],
  [ruleDescription, "%'s office", 'shop'],
  [balancer, '%_public', 'shop'],
  [balancer, '%-public-load-balancer-of-the-storefront', 'shop'],
  [balancer, '%-public-', 'shop'],
  [queue, 'jobs of %', 'shop'],
  [repository, '%/Web', 'shop'],
  [logGroup, '/ecs/%:web', 'shop'],
  [logGroup, `/%/${'a'.repeat(512)}`, 'shop'],
  [family, '%.web', 'shop'],
  [serviceName, 'web %', 'shop'],
];

const CURABLE: readonly TextCase[] = [
  [description, '% - administrators', 'shop'],
  [balancer, '%-public-load-balancer-of-a-shop', 'a'],
  [balancer, '%public-load-balancer-of-the-shop', ''],
  [repository, '%/web', 'shop'],
  [logKey, '%:key/1234', 'arn:aws:kms:us-east-1:123456789012'],
  [logKey, 'arn:aws:kms:%:123456789012:key/1234', 'us-east-1'],
  [parameter, '%/database/host', '/shop'],
  [endpoint, 'com.amazonaws.us-east-1.%', 's3'],
  [family, '%-web', 'shop'],
];

/** Returns the verdicts with the real value and with a placeholder. */
function checkText(t: TestContext, [use, text, real]: TextCase, isJoined: boolean) {
  const [before, after] = text.split('%');
  const value = isJoined
    ? { 'Fn::Join': ['', [before, VALUE, after]] }
    : { 'Fn::Sub': `${before}\${Value}${after}` };
  return [{ Default: real }, {}].map((declaration) => {
    const template = { Parameters: { Value: { ...TEXT, ...declaration } }, Resources: use(value) };
    const folder = writeProjectFolder(t, toFiles({ 'web.json': template }));
    const command = isJoined ? ['check'] : ['deploy', 'web.json', '--invent', ...SIMULATED];
    return overcastJson(command, folder).result.verdict;
  });
}

const SIMULATED = ['--runtime', 'simulation', '--ephemeral'];
const COUNT = Math.ceil(SEEDS / 16);

describe('a fault in the literal text fails with and without a placeholder', () => {
  for (const seed of listSeeds(COUNT)) {
    test(`SEED=${seed}`, (t) => {
      const chosen = FAULTY[seed % FAULTY.length] ?? assert.fail();
      const verdicts = checkText(t, chosen, createChooser(seed).one([true, false]));
      assert.deepEqual(verdicts, ['failed', 'failed'], chosen[1]);
    });
  }
});

describe('text that a real value completes does not fail with a placeholder', () => {
  for (const seed of listSeeds(COUNT)) {
    test(`SEED=${seed}`, (t) => {
      const chosen = CURABLE[seed % CURABLE.length] ?? assert.fail();
      const verdicts = checkText(t, chosen, createChooser(seed).one([true, false]));
      assert.deepEqual(verdicts, ['stable', 'stable'], chosen[1]);
    });
  }
});

describe('instances fail a deployment only if they are known', () => {
  const FIXED_PORT = { PortMappings: [{ ContainerPort: 80, HostPort: 80 }] };
  const NEEDS: readonly Parts[] = [
    { container: FIXED_PORT },
    { container: FIXED_PORT, task: { NetworkMode: 'host' } },
    { service: { PlacementConstraints: [{ Type: 'distinctInstance' }] } },
    { container: { Memory: 3000 } },
  ];
  const BREAKER = { DeploymentCircuitBreaker: { Enable: true, Rollback: true } };
  for (const seed of listSeeds(COUNT)) {
    test(`SEED=${seed}`, (t) => {
      const { one } = createChooser(seed);
      const { container, task, service } = NEEDS[seed % NEEDS.length] ?? assert.fail();
      const [count, minimum, names] = [one([1, 2, 3]), one([0, 100]), one([['A'], ['A', 'B']])];
      const create = (Image: string) => {
        const ContainerDefinitions = [{ Name: 'web', Image, Memory: 128, ...container }];
        const Properties = {
          Cluster: 'shared',
          LaunchType: 'EC2',
          TaskDefinition: { Ref: 'Task' },
          DesiredCount: count,
          DeploymentConfiguration: {
            MinimumHealthyPercent: minimum,
            ...(minimum === 0 && BREAKER),
          },
          ...service,
        };
        const Resources = {
          Task: { Type: 'AWS::ECS::TaskDefinition', Properties: { ContainerDefinitions, ...task } },
          ...Object.fromEntries(names.map((id) => [id, { Type: 'AWS::ECS::Service', Properties }])),
        };
        return { Resources };
      };
      const describeCluster = (size: number) =>
        `world: { instances: [{ cluster: shared, count: ${size}, memory: 3800 }] }`;
      const folder = writeProjectFolder(
        t,
        toFiles({
          'before.json': create('web:1'),
          'after.json': create('web:2'),
          'large.yml': describeCluster(12),
          'full.yml': describeCluster(count),
        }),
      );
      const update = (...args: string[]) =>
        overcastJson(['deploy', 'after.json', '--base', 'before.json', ...args], folder).result;
      assert.equal(update('--scenario', 'large.yml').verdict, 'stable');
      const unknown = update();
      assert.equal(unknown.verdict, 'stable');
      assert.match(unknown.assumptions.join('\n'), /Cluster shared has enough instances/);
      assert.deepEqual(
        listNewCodes(unknown).includes('PORT-TAKEN'),
        container === FIXED_PORT && minimum === 100,
      );
      if (names.length > 1) return;
      const full = update('--scenario', 'full.yml');
      assert.equal(full.verdict, minimum === 100 ? 'would-hang' : 'stable');
    });
  }
});

describe('the first value of an SSM parameter of an earlier stack fails no later stack', () => {
  const USES: readonly (readonly [Use, dummy: string, real: string])[] = [
    [(RetentionInDays) => beside('Logs::LogGroup', { RetentionInDays }), '0', '7'],
    [logKey, 'changeme', 'arn:aws:kms:us-east-1:123456789012:key/1234'],
    [family, 'set by hand', 'web'],
    [queue, '<name>', 'jobs'],
  ];
  const create = (use: Use, Value: unknown, isTyped: boolean) =>
    toFiles({
      'settings.json': {
        Resources: {
          Topic: { Type: 'AWS::SNS::Topic' },
          Setting: {
            Type: 'AWS::SSM::Parameter',
            Properties: { Name: '/shop/value', Type: 'String', Value },
          },
        },
      },
      'web.json': isTyped
        ? {
            Parameters: {
              Value: { Type: 'AWS::SSM::Parameter::Value<String>', Default: '/shop/value' },
            },
            Resources: use(VALUE),
          }
        : { Resources: use('{{resolve:ssm:/shop/value}}') },
    });
  for (const seed of listSeeds(COUNT)) {
    test(`SEED=${seed}`, (t) => {
      const [use, dummy, real] = USES[(seed >> 1) % USES.length] ?? assert.fail();
      const check = (value: unknown) => checkProject(t, create(use, value, seed % 2 === 0)).result;
      const [filled, seeded] = [check(real), check(dummy)];
      assert.deepEqual([filled.verdict, listNewCodes(filled)], ['stable', []]);
      assert.deepEqual([seeded.verdict, listNewCodes(seeded)], ['stable', ['TASK-LACKS']]);
      assert.deepEqual(seeded.diagnosis.find(({ code }) => code === 'TASK-LACKS')?.restsOn, [
        { kind: 'assumed', input: 'ssm', name: '/shop/value', source: 'settings', value: dummy },
      ]);
    });
  }

  for (const isTyped of [true, false]) {
    const how = isTyped ? 'a typed parameter' : 'a dynamic reference';
    test(`a value from a resource of the earlier stack fails ${how}`, (t) => {
      const { result } = checkProject(t, create(family, { Ref: 'Topic' }, isTyped));
      assert.equal(result.verdict, 'failed');
      assert.deepEqual(result.diagnosis[0]?.restsOn, [
        { kind: 'given', input: 'ssm', name: '/shop/value', source: 'settings' },
      ]);
    });

    test(`a value that a change writes fails ${how}`, (t) => {
      const [base, head] = [create(family, 'web', isTyped), create(family, 'w b', isTyped)];
      assert.equal(checkPullRequest(t, base, head).result.verdict, 'failed');
    });

    test(`a fault in the text beside ${how} fails`, (t) => {
      const use: Use = (value) => family({ 'Fn::Join': ['.', [value, 'web']] });
      assert.equal(checkProject(t, create(use, 'shop', isTyped)).result.verdict, 'failed');
    });
  }
});
