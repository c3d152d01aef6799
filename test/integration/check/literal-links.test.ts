import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { checkProject, checkPullRequest, listNewCodes } from '../../support/generated-project.ts';

const formatTask = (container = 'web', more = '') => `  Task:
    Type: AWS::ECS::TaskDefinition
    Properties: { Family: blog, RequiresCompatibilities: [FARGATE], NetworkMode: awsvpc, Cpu: 256, Memory: 512, ${more}
      ContainerDefinitions: [{ Name: ${container}, Image: 'example/blog:1', PortMappings: [{ ContainerPort: 80 }] }] }
`;
const formatService = (task: string, more = '') => `Resources:
  Service:
    Type: AWS::ECS::Service
    Properties: { LaunchType: FARGATE, TaskDefinition: ${task}, ${more}
      NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-0123456789abcdef0] } },
      LoadBalancers: [{ ContainerName: web, ContainerPort: 80, TargetGroupArn: 'arn:aws:elasticloadbalancing:us-east-1:000000000000:targetgroup/blog/0123456789abcdef' }] }
`;
const formatOne = (type: string, properties: string) =>
  `Resources:\n  One: { Type: 'AWS::${type}', Properties: { ${properties} } }\n`;
const TASK = `Resources:\n${formatTask()}`;
const RENAMED = `Resources:\n${formatTask('other')}`;
const SERVICE = formatService('blog');
const WHOLE = formatService('!Ref Task') + formatTask();
const CLUSTER = formatOne('ECS::Cluster', 'ClusterName: main');
const WITH_ROLE = {
  'web.yml':
    formatService('!Ref Task') +
    formatTask('web', `TaskRoleArn: !Sub 'arn:aws:iam::\${AWS::AccountId}:role/app',`),
  'role.yml': formatOne(
    'IAM::Role',
    "RoleName: app, AssumeRolePolicyDocument: { Statement: [{ Effect: Allow, Action: 'sts:AssumeRole', Principal: { Service: ecs-tasks.amazonaws.com } }] }",
  ),
};

describe('links by literal names', () => {
  const cases: readonly [string, Record<string, string>, number][] = [
    ['a family', { 'web.yml': SERVICE, 'task.yml': TASK }, 2],
    ['a family of two templates', { 'web.yml': SERVICE, 'a.yml': RENAMED, 'b.yml': TASK }, 1],
    ['a fixed revision', { 'web.yml': formatService("'blog:7'"), 'task.yml': RENAMED }, 1],
    [
      'a family in two environments',
      { 'prod/web.yml': SERVICE, 'prod/task.yml': TASK, 'dev/task.yml': RENAMED },
      2,
    ],
    ['a cluster', { 'web.yml': formatService('blog', 'Cluster: main,'), 'ecs.yml': CLUSTER }, 2],
    ['a role', WITH_ROLE, 2],
    [
      'a role that a third template extends',
      {
        ...WITH_ROLE,
        'more.yml': formatOne(
          'IAM::Policy',
          "PolicyName: more, Roles: [app], PolicyDocument: { Statement: [{ Effect: Allow, Action: 'xray:*', Resource: '*' }] }",
        ),
      },
      3,
    ],
    [
      'a role that a broken template extends, which no command deploys',
      {
        ...WITH_ROLE,
        'more.yml': formatOne('IAM::Policy', 'Roles: [app]'),
        'deploy.sh': 'aws cloudformation deploy --template-file web.yml --stack-name web',
      },
      2,
    ],
  ];
  for (const [title, files, count] of cases) {
    test(`${title} gives ${count} stable stacks`, (t) => {
      const { result } = checkProject(t, files);
      assert.deepEqual([result.verdict, result.stacks.length], ['stable', count]);
    });
  }

  test('a new revision that breaks the service is reported, unless the base is broken too', (t) => {
    const run = (base: string, head: string) =>
      listNewCodes(
        checkPullRequest(
          t,
          { 'web.yml': SERVICE, 'task.yml': base },
          { 'web.yml': SERVICE, 'task.yml': head },
        ).result,
      );
    assert.deepEqual(run(TASK, RENAMED), ['ECS-LOAD-BALANCER']);
    assert.deepEqual(run(TASK, TASK.replace('512', '1024')), []);
    assert.deepEqual(run(RENAMED, RENAMED.replace('512', '1024')), []);
  });

  test('a missing import is reported only if a linked stack owns its prefix', (t) => {
    const run = (provided: string, missing: string) =>
      listNewCodes(
        checkProject(t, {
          'web.yml': formatService(
            'blog',
            `Cluster: !ImportValue ${provided}, ServiceName: !ImportValue ${missing},`,
          ),
          'ecs.yml': `${CLUSTER}Outputs: { A: { Value: !Ref One, Export: { Name: ${provided} } } }`,
        }).result,
      );
    assert.deepEqual(run('blog-cluster', 'blog-title'), ['IMPORT-UNMATCHED']);
    assert.deepEqual(run('blog-cluster', 'wiki-title'), []);
    assert.deepEqual(run('blog-ecs-cluster', 'blog-site-title'), []);
  });

  test('a token inside names is replaced, but a missing Fn::Sub is not', (t) => {
    const run = (token: string) =>
      checkProject(t, {
        'web.yml': `${WHOLE.replace('Family: blog', `Family: 'b-${token}'`)}  A: { Type: 'AWS::Logs::LogGroup', Properties: { LogGroupName: 'b-${token}' } }`,
      }).result.verdict;
    assert.deepEqual(['<UNIT>', '%UNIT%', `\${Stage}`].map(run), ['stable', 'stable', 'failed']);
  });
});

describe('a template in an installed package', () => {
  const nest = (path: string) => formatOne('CloudFormation::Stack', `TemplateURL: ${path}`);
  const files = {
    '.gitignore': 'node_modules',
    'main.yml': nest('./node_modules/@a/outer/stack.yml'),
    'node_modules/@a/outer/stack.yml': nest('../../inner/stack.yml'),
    'node_modules/inner/stack.yml': WHOLE,
  };

  test('is followed in both revisions', (t) => {
    const { result, code } = checkPullRequest(t, files, {
      ...files,
      'main.yml': `${files['main.yml']}  Topic: { Type: 'AWS::SNS::Topic' }`,
    });
    assert.deepEqual([code, result.base?.deployed], [0, true]);
  });

  test('leaves the verdict open until its package is installed', (t) => {
    const { result } = checkProject(t, { 'main.yml': files['main.yml'] });
    assert.equal(result.verdict, 'undetermined');
    assert.match(result.diagnosis[0]?.hint ?? '', /Install its package/);
  });

  test('fails the check, and gets no diff that Git would apply', (t) => {
    const { result } = checkProject(t, {
      ...files,
      'node_modules/inner/stack.yml': WHOLE.replace('{ Name: web', '{ Name: other'),
    });
    assert.equal(result.verdict, 'failed');
    assert.deepEqual(
      result.diagnosis.flatMap(({ fix }) => fix?.diff?.match(/^diff .*/) ?? []),
      [],
    );
  });
});
