import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { overcast, overcastJson } from '../support/command.ts';
import { writeProjectFolder } from '../support/project-folder.ts';

const WEB = `Parameters:
  VpcId: { Type: 'AWS::EC2::VPC::Id' }
  Subnets: { Type: 'List<AWS::EC2::Subnet::Id>' }
  Memory: { Type: Number, Default: 512 }
Resources:
  Cluster: { Type: 'AWS::ECS::Cluster' }
  Group:
    Type: AWS::EC2::SecurityGroup
    Properties: { GroupDescription: web, VpcId: !Ref VpcId }
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      Cpu: 256
      Memory: !Ref Memory
      NetworkMode: awsvpc
      RequiresCompatibilities: [FARGATE]
      ContainerDefinitions: [{ Name: web, Image: nginx }]
  Service:
    Type: AWS::ECS::Service
    Properties:
      Cluster: !Ref Cluster
      TaskDefinition: !Ref Task
      LaunchType: FARGATE
      DesiredCount: 1
      NetworkConfiguration:
        AwsvpcConfiguration: { Subnets: !Ref Subnets, SecurityGroups: [!Ref Group] }
`;

function openProject(t: TestContext, files: Record<string, string> = {}) {
  const folder = writeProjectFolder(t, { 'web.yml': WEB, ...files });
  return {
    run: (line: string) => overcast(line.split(' '), folder),
    read: (line: string) => overcastJson(line.split(' '), folder).result,
  };
}

test('an update keeps the placeholders of its parameters, and generates no others', (t) => {
  const more = WEB.replace('Parameters:\n', 'Parameters:\n  Team: { Type: String }\n');
  const { run, read } = openProject(t, { 'more.yml': more });
  const { inventions } = read('deploy web.yml --invent');
  assert.equal(run('diff web.yml --fail').code, 0);
  const update = read('deploy web.yml --parameter-overrides Memory=1024');
  assert.deepEqual([update.verdict, update.inventions], ['stable', inventions]);
  assert.equal(run('diff web.yml --fail').code, 0);
  assert.match(run('deploy more.yml --stack-name web').stdout, /\[Team\] must have values/);
  const given = read('deploy web.yml --parameter-overrides Subnets=subnet-0123456789abcdef0');
  assert.deepEqual(
    given.inventions.map(({ name }) => name),
    ['VpcId'],
  );
});

test('list and logs say that a stack is simulated', (t) => {
  const { run } = openProject(t);
  run('deploy web.yml --invent');
  assert.match(run('list').stdout, /^web +CREATE_COMPLETE +\(simulated\)$/m);
  assert.match(run('list --output json').stdout, /"CreationTime": "2000-01-01T/);
  assert.match(run('logs').stderr, /No container ran/);
});

test('a misspelled reference hides no other mistake', (t) => {
  const faulty = WEB.replace('!Ref Cluster', '!Ref Clustr')
    .replace('DesiredCount', 'DesiredCont')
    .replace('GroupDescription: web, ', '')
    .replace('Default: 512', 'Default: 9000');
  const { read } = openProject(t, { 'web.yml': faulty });
  for (const line of ['check', 'deploy web.yml --invent']) {
    const { verdict, diagnosis } = read(line);
    const errors = diagnosis.filter(({ severity }) => severity === 'error');
    assert.deepEqual(
      [verdict, errors.map(({ code }) => code).sort()],
      ['invalid', ['ECS-TASK-SIZE', 'PROPERTY-MISSING', 'PROPERTY-UNKNOWN', 'TEMPLATE-REFUSED']],
      line,
    );
  }
});

test('explain takes a finding code, unless a stack has that name', (t) => {
  const { run } = openProject(t);
  assert.deepEqual(run('explain DATA-LOSS'), run('explain --code DATA-LOSS'));
  assert.equal(run('explain DATA-LOSS --print-scenario').code, 2);
  assert.equal(run('explain NO-SUCH-CODE').code, 2);
  run('deploy web.yml --invent --stack-name DATA-LOSS');
  assert.match(run('explain DATA-LOSS').stdout, /STABLE/);
});

test('a missing template names the file that was probably meant', (t) => {
  const { run } = openProject(t);
  for (const typed of ['web.yaml', 'wbe.yml', 'web'])
    assert.match(run(`deploy ${typed}`).stdout, /Did you mean web\.yml\?/);
  for (const typed of ['orders.yml', 'absent/web.yml'])
    assert.match(run(`deploy ${typed}`).stdout, /no such file(?!.*Did you mean)/s);
});

test('check selects the only environment, unless the top level is a deployment of its own', (t) => {
  const only = 'environments: { prod: { parameters: { Memory: 9000 } } }\n';
  const check = (config: string) =>
    openProject(t, { 'overcast-cfn.yml': config }).read('check').verdict;
  assert.equal(check(only), 'failed');
  assert.equal(check(`${only}stacks: { web: { template: web.yml } }`), 'stable');
  assert.equal(check(`${only}parameters: { Memory: 1024 }`), 'stable');
  assert.equal(check(only.replace('{ prod', '{ dev: {}, prod')), 'stable');
});
