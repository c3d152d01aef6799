// What a pull request check blocks without `--fail-on warning`, and the similar changes that pass.

import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { createTempDir, overcast, overcastJson } from '../../support/command.ts';
import { createServiceResources } from '../../support/stack-folder.ts';
import { writeFiles } from './sample-project.ts';
import { createRepository } from './sample-repository.ts';

type Files = Record<string, string>;

const toTemplate = (Resources: object) => JSON.stringify({ Resources }, null, 1);
const declare = (type: string, Properties: object) => ({ Type: `AWS::${type}`, Properties });
const WEB = { 'web.json': toTemplate(createServiceResources()) };

function checkChange(t: TestContext, base: Files, head: Files, ...args: string[]) {
  return overcastJson(['check', '--base', 'HEAD', ...args], createRepository(t, base, head));
}

function grant(Action: string, DesiredCount = 1): Files {
  const Principal = { Service: 'ecs-tasks.amazonaws.com' };
  const allow = (statement: object) => ({ Statement: [{ Effect: 'Allow', ...statement }] });
  const Role = declare('IAM::Role', {
    AssumeRolePolicyDocument: allow({ Action: 'sts:AssumeRole', Principal }),
    Policies: [{ PolicyName: 'start', PolicyDocument: allow({ Action, Resource: '*' }) }],
  });
  const service = createServiceResources({
    task: { ExecutionRoleArn: { 'Fn::GetAtt': ['Role', 'Arn'] } },
    container: { Secrets: [{ Name: 'KEY', ValueFrom: '/shop/key' }] },
    service: { DesiredCount },
  });
  return { 'web.json': toTemplate({ Role, ...service }) };
}

test('a change that keeps the next task from starting fails the check, and keeps its verdict', (t) => {
  const directory = createRepository(t, grant('ssm:*'), grant('logs:*'));
  const run = (...args: string[]) => overcastJson(['check', '--base', 'HEAD', ...args], directory);
  const { code, result } = run('--only-new');
  assert.deepEqual([code, result.verdict, result.failedOnOutage], [6, 'stable', true]);
  assert.equal(run('--fail-on', 'error').code, 0);
  assert.equal(run('--ignore', 'TASK-NOT-ALLOWED').code, 0);

  const { stdout } = overcast(['check', '--base', 'HEAD', '--only-new'], directory);
  const [entry = ''] = /^ *accept:\n( +.*\n)+/m.exec(stdout) ?? assert.fail(stdout);
  writeFiles(directory, { 'overcast-cfn.yml': entry.replace(/<.*>/, 'It is retired') });
  assert.equal(run('--only-new').code, 0);
});

test('an old outage passes, and so does a service without tasks', (t) => {
  assert.equal(checkChange(t, grant('logs:*'), grant('sqs:*'), '--only-new').code, 0);
  assert.equal(checkChange(t, grant('ssm:*', 0), grant('logs:*', 0)).code, 0);
});

for (const [type, property] of [
  ['SQS::Queue', 'QueueName'],
  ['Logs::LogGroup', 'LogGroupName'],
] as const) {
  test(`two stacks of one script cannot have the same ${property} in one Region`, (t) => {
    const deploy = (name: string, options = '') =>
      `aws cloudformation deploy --stack-name ${name} --template-file ${name}.json ${options}\n`;
    const name = (text: string) => toTemplate({ Item: declare(type, { [property]: text }) });
    const script = deploy('web') + deploy('mail');
    const copy = (text: string, options?: string) =>
      checkChange(
        t,
        { ...WEB, 'mail.json': name('mail'), 'deploy.sh': script },
        { 'fax.json': name(text), 'deploy.sh': script + deploy('fax', options) },
      ).code;
    assert.deepEqual([copy('mail'), copy('fax'), copy('mail', '--region eu-west-1')], [2, 0, 0]);
  });
}

test('--strict does not pass the edit of a stack name that depends on a condition', (t) => {
  const script = (name: string) => ({
    'deploy.sh': `if [ -n "$TAG" ]; then NAME=${name}; else NAME=preview; fi
aws cloudformation deploy --stack-name "$NAME" --template-file web.json\n`,
  });
  const edit = (name: string) =>
    checkChange(t, { ...WEB, ...script('live') }, script(name), '--only-new', '--strict').code;
  assert.deepEqual([edit('release'), edit('"live"')], [5, 0]);
});

test('the repair of an assembly that could never be created passes, and the mistake does not', (t) => {
  const directory = createTempDir(t);
  const Web = { type: 'aws:cloudformation:stack', properties: { templateFile: 'web.json' } };
  for (const [name, blocks] of Object.entries({ one: ['0/24'], two: ['0/25', '128/25'] })) {
    const subnets = blocks.map((block, index) => [
      `Subnet${index}`,
      declare('EC2::Subnet', {
        VpcId: { Ref: 'Vpc' },
        CidrBlock: `10.1.0.${block}`,
        AvailabilityZone: `us-east-1${'ab'[index]}`,
      }),
    ]);
    writeFiles(directory, {
      [`${name}/manifest.json`]: JSON.stringify({ version: '36.0.0', artifacts: { Web } }),
      [`${name}/web.json`]: toTemplate({
        ...createServiceResources(),
        ...Object.fromEntries(subnets),
        Vpc: declare('EC2::VPC', { CidrBlock: '10.1.0.0/24' }),
        Balancer: declare('ElasticLoadBalancingV2::LoadBalancer', {
          Scheme: 'internal',
          Subnets: subnets.map(([Ref]) => ({ Ref })),
        }),
      }),
    });
  }
  const run = (base: string, head: string) =>
    overcast(['check', head, '--base-assembly', base, '--only-new'], directory).code;
  assert.deepEqual([run('one', 'two'), run('two', 'one')], [0, 1]);
});

test('the notes of one code take one line, unless --verbose is given', (t) => {
  const Environment = ['A', 'B', 'C'].map((Name) => ({ Name, Value: `{{resolve:ssm:/${Name}}}` }));
  const template = toTemplate(createServiceResources({ container: { Environment } }));
  const directory = createRepository(t, WEB, { 'web.json': template });
  const count = (...args: string[]) =>
    overcast(['check', '--base', 'HEAD', ...args], directory).stdout.match(/^note\[OUTSIDE/gm)
      ?.length;
  assert.deepEqual([count(), count('--verbose')], [1, 3]);
});
