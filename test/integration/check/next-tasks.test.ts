import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { type Edit, getFault, ref, set } from '../../support/generated-application.ts';
import {
  add,
  LISTENS,
  LISTENS_ELSEWHERE,
  ON_APP_RUNNER,
  ON_INSTANCES,
  remove,
  run,
} from '../../support/generated-changes.ts';
import {
  checkProject,
  checkPullRequest,
  generateProject,
  type Layout,
  listNewCodes,
  ONE_TEMPLATE,
} from '../../support/generated-project.ts';

const STACKS: Layout = { link: 'exports', cuts: ['access', 'balancer', 'task'] };

type Edits = readonly Edit[];

function checkChange(t: TestContext, setup: Edits, change: Edits, layout = STACKS) {
  const generate = (edits: Edits) => generateProject({ name: 'shop', layout, edits });
  return checkPullRequest(t, generate(setup), generate([...setup, ...change]));
}

function allow(Action: string[], Resource: string) {
  return {
    PolicyName: 'start',
    PolicyDocument: { Statement: [{ Effect: 'Allow', Action, Resource }] },
  };
}

const KEEP_LOGS = set({ 'Logs/RetentionInDays': 30 });
const PLACEHOLDER = set({ 'Task/ContainerDefinitions/0/Image': 'IMAGE-PLACEHOLDER' });
const NO_PULL = set({
  'Role/ManagedPolicyArns': [],
  'Role/Policies/1': allow(['logs:*', 'ecr:GetAuthorizationToken'], '*'),
});
const PULL_ONE = set({
  'Role/Policies/2': {
    ...allow(['ecr:*'], 'arn:aws:ecr:*:*:repository/team/*'),
    PolicyName: 'pull',
  },
});
const BREAKER = set({
  'Service/DeploymentConfiguration': { DeploymentCircuitBreaker: { Enable: true, Rollback: true } },
});

const HARMLESS: readonly (readonly [string, Edits, Edits, Layout?])[] = [
  [
    'a permission moves to a stack after that of the service',
    [
      ({ resources }) => Object.assign(resources['Service'] ?? {}, { tier: 'task' }),
      add('Alerts', 'service', 'SNS::Topic', {}),
    ],
    [
      set({ 'Role/Policies': [] }),
      add('Grant', 'service', 'IAM::Policy', {
        ...allow(['secretsmanager:*'], '*'),
        Roles: [ref('Role')],
      }),
    ],
    { link: 'exports', cuts: ['service'] },
  ],
  [
    'a route moves to another stack',
    [],
    [({ resources }) => Object.assign(resources['NatRoute'] ?? {}, { tier: 'balancer' })],
  ],
  ['the service already failed', [LISTENS_ELSEWHERE], [KEEP_LOGS]],
  ['the service already had no route', [remove('NatRoute')], [KEEP_LOGS]],
  ['the task fills its instance', ON_INSTANCES, [KEEP_LOGS]],
  [
    'the instances grow',
    ON_INSTANCES,
    [set({ 'Launch/LaunchTemplateData/InstanceType': 'm5.xlarge' })],
  ],
  ['App Runner keeps what it needs', ON_APP_RUNNER, [KEEP_LOGS]],
  ['the Dockerfile keeps its port', [LISTENS], [run('gunicorn --bind :8080 main:app')]],
  ['the role of a placeholder image never could pull', [PLACEHOLDER, NO_PULL], [KEEP_LOGS]],
  ['the role of a placeholder image keeps one repository', [PLACEHOLDER], [NO_PULL, PULL_ONE]],
  [
    'a new load balancer does not wait for an attached gateway',
    [],
    [
      add('Second', 'balancer', 'ElasticLoadBalancingV2::LoadBalancer', {
        Type: 'network',
        Subnets: [ref('PublicA')],
      }),
    ],
    ONE_TEMPLATE,
  ],
  [
    'a new service does not wait for a deployed listener and route',
    [BREAKER],
    [
      set({ 'Vpc/Tags': [{ Key: 'team', Value: 'shop' }] }),
      (application) =>
        add(
          'Second',
          'service',
          'ECS::Service',
          application.resources['Service']?.Properties ?? {},
        )(application),
    ],
    ONE_TEMPLATE,
  ],
];

for (const [condition, setup, change, layout] of HARMLESS) {
  test(`check --base passes a change if ${condition}`, (t) => {
    const { result, code } = checkChange(t, setup, change, layout);
    const added = result.diagnosis
      .filter(({ introduced, severity }) => introduced && severity !== 'note')
      .map(({ title }) => title);
    assert.deepEqual([added, code], [[], 0]);
  });
}

test('check --base warns if the role of a placeholder image loses its pull permission', (t) => {
  const { result, code } = checkChange(t, [PLACEHOLDER], [NO_PULL]);
  assert.deepEqual([listNewCodes(result), code], [['TASK-NOT-ALLOWED'], 6]);
});

test('check --base warns if another stack renames a log group that a task names', (t) => {
  const named = set({
    'Logs/LogGroupName': 'shop',
    'Task/ContainerDefinitions/0/LogConfiguration/Options/awslogs-group': 'shop',
  });
  const { result } = checkChange(t, [named], [set({ 'Logs/LogGroupName': 'store' })]);
  assert.ok(listNewCodes(result).includes('TASK-LACKS'));
});

test('a nested update that rolls back is explained by its new tasks, in the work tree', (t) => {
  const port = set({
    'Targets/Port': 80,
    'TaskGroup/SecurityGroupIngress/0/FromPort': 80,
    'TaskGroup/SecurityGroupIngress/0/ToPort': 80,
    'Task/ContainerDefinitions/0/PortMappings/0/ContainerPort': 80,
    'Service/LoadBalancers/0/ContainerPort': 80,
  });
  const { result } = checkChange(t, [LISTENS, BREAKER], [port], { link: 'nesting', cuts: [] });
  assert.deepEqual(
    result.diagnosis.map(({ code, where }) => `${code} ${where?.file}`),
    ['TARGET-UNHEALTHY shop/network.json', 'DOWNTIME shop/network.json'],
  );
});

test('an idle service is tried although an unrelated stack fails', (t) => {
  const files = generateProject(
    {
      name: 'shop',
      layout: STACKS,
      edits: [set({ 'Service/DesiredCount': 0 }), remove('NatRoute')],
    },
    { name: 'blog', layout: ONE_TEMPLATE, edits: [getFault('lost permission').apply] },
  );
  const { result } = checkProject(t, files);
  assert.deepEqual(listNewCodes(result), ['TASK-CANNOT-REACH', 'TASK-NOT-ALLOWED']);
});

for (const link of ['exports', 'nesting'] as const) {
  test(`a new fault of an unchanged idle service is located in the work tree, with ${link}`, (t) => {
    const idle = set({ 'Service/DesiredCount': 0 });
    const { result } = checkChange(t, [idle], [remove('NatRoute')], { ...STACKS, link });
    assert.deepEqual(listNewCodes(result), ['TASK-CANNOT-REACH']);
    assert.match(result.diagnosis[0]?.where?.file ?? '', /^shop\//);
  });
}

test('an idle service is not blamed for a permission that a failed stack would add', (t) => {
  const edits: Edits = [
    set({ 'Service/DesiredCount': 0, 'Role/Policies': [] }),
    ({ resources }) => Object.assign(resources['Service'] ?? {}, { tier: 'task' }),
    add('Grant', 'service', 'IAM::Policy', {
      ...allow(['secretsmanager:*'], '*'),
      Roles: [ref('Role')],
    }),
    add('Outside', 'service', 'EC2::Subnet', { VpcId: ref('Vpc'), CidrBlock: '10.9.0.0/24' }),
  ];
  const layout: Layout = { link: 'exports', cuts: ['service'] };
  const { result } = checkProject(t, generateProject({ name: 'shop', layout, edits }));
  assert.deepEqual(
    result.diagnosis.map(({ logicalId }) => logicalId),
    ['Outside'],
  );
});
