import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { parse } from 'yaml';
import type { JsonObject } from '../../../src/base/common/index.ts';
import { ReadError } from '../../../src/base/sdk/index.ts';
import type { DeployRequest, WorkspaceRequest } from '../../../src/deploy/requests/index.ts';
import { createWorkspace } from '../../../src/deploy/workspace/workspace.ts';
import { runDeploy } from '../../../src/features/stacks/deploy.ts';
import type { ResultDocument } from '../../../src/output/result/index.ts';
import {
  ACCOUNT,
  createDependentStack,
  IMAGE,
  REGION,
  TRUST,
  toPolicy,
} from '../../support/account-facts.ts';
import { matchesScenarioSchema } from '../../support/scenario-schema.ts';
import { createStackFolder } from '../../support/stack-folder.ts';
import { createStubReader } from '../../support/stub-reader.ts';

/** A response, or the name of an error. */
type Answer = JsonObject | string;
type Answers = { readonly [operation: string]: Answer | ((input: JsonObject) => Answer) };
type Options = Partial<WorkspaceRequest<DeployRequest>>;

const STACK = createDependentStack('sg-01');
const withRoutes = (...Routes: JsonObject[]) => ({
  RouteTables: [
    { RouteTableId: 'rtb-01', VpcId: 'vpc-01', Associations: [{ Main: true }], Routes },
  ],
});
const NAT = { DestinationCidrBlock: '0.0.0.0/0', NatGatewayId: 'nat-01', State: 'active' };
const ANYWHERE = { IpProtocol: '-1', IpRanges: [{ CidrIp: '0.0.0.0/0' }] };
const withGroup = (rules: JsonObject) => ({
  SecurityGroups: [{ GroupId: 'sg-01', VpcId: 'vpc-01', ...rules }],
});
const allow = (Action: string, Resource = '*') =>
  encodeURIComponent(toPolicy({ Effect: 'Allow', Action, Resource }));

const HEALTHY: Answers = {
  GetCallerIdentity: { Account: ACCOUNT },
  DescribeStacks: 'ValidationError',
  ListExports: {
    Exports: [
      { Name: 'subnet', Value: 'subnet-01' },
      { Name: 'unrelated', Value: 'x' },
    ],
  },
  DescribeParameters: {
    Parameters: [
      { Name: '/shop/tag', Type: 'String' },
      { Name: '/shop/key', Type: 'SecureString' },
    ],
  },
  GetParameter: { Parameter: { Value: '2' } },
  DescribeSecret: { Name: 'shop/db' },
  GetResourcePolicy: {},
  DescribeLogGroups: { logGroups: [{ logGroupName: '/shop/web' }] },
  DescribeImages: { imageDetails: [{}] },
  GetRepositoryPolicy: 'RepositoryPolicyNotFoundException',
  DescribeClusters: { clusters: [{ status: 'ACTIVE' }] },
  DescribeSubnets: {
    Subnets: [{ SubnetId: 'subnet-01', VpcId: 'vpc-01', CidrBlock: '10.0.0.0/24' }],
  },
  DescribeRouteTables: withRoutes(NAT),
  DescribeNatGateways: {},
  DescribeVpcAttribute: {},
  DescribeVpcEndpoints: {},
  DescribeSecurityGroups: withGroup({ IpPermissionsEgress: [ANYWHERE] }),
  GetRole: {
    Role: {
      Arn: `arn:aws:iam::${ACCOUNT}:role/execution`,
      AssumeRolePolicyDocument: encodeURIComponent(TRUST),
    },
  },
  ListRolePolicies: { PolicyNames: ['all'] },
  GetRolePolicy: { PolicyDocument: allow('*') },
  ListAttachedRolePolicies: {},
};

async function deploy(template: object, changes: Answers = {}, options: Options = {}) {
  const calls: string[] = [];
  const read = async (service: string, operation: string, input: JsonObject = {}) => {
    calls.push(`${operation} ${JSON.stringify(input)}`);
    const given =
      changes[operation] ?? HEALTHY[operation] ?? assert.fail(`Unexpected ${operation}`);
    const answer = typeof given === 'function' ? given(input) : given;
    if (typeof answer !== 'string') return answer;
    const message = answer === 'ValidationError' ? 'Stack with id web does not exist' : 'Refused';
    const cause = Object.assign(new Error(message), {
      name: answer,
      $metadata: { httpStatusCode: 400 },
    });
    throw new ReadError(`${service}:${operation}`, cause);
  };
  const reader = createStubReader(REGION, read);
  const { result } = await runDeploy(
    createWorkspace({ openAccountReader: async () => reader, pollIntervalMs: 1 }),
    {
      target: 'web',
      templateBody: JSON.stringify(template),
      fromAws: true,
      predict: false,
      ...options,
    },
  );
  return { result, calls, text: JSON.stringify(result.diagnosis) };
}

/** Also checks that the saved scenario gives the same result without the account. */
async function deployAndReplay(
  t: TestContext,
  template: object,
  changes: Answers,
  options: Options = {},
) {
  const file = join(createStackFolder(t).folder, 'account.yml');
  const first = await deploy(template, changes, { ...options, saveScenario: file });
  const second = await deploy(template, {}, { ...options, fromAws: false, scenario: file });
  const summarize = ({ verdict, stacks, diagnosis }: ResultDocument) => [
    verdict,
    stacks.map(({ operation, status }) => [operation, status]),
    diagnosis.map(({ title }) => title),
  ];
  assert.deepEqual(summarize(second.result), summarize(first.result));
  assert.deepEqual(second.calls, []);
  const saved = parse(readFileSync(file, 'utf8'));
  assert.equal(matchesScenarioSchema(saved), true, JSON.stringify(matchesScenarioSchema.errors));
  return { ...first, saved };
}

function toDeployed(
  template: object,
  stack: JsonObject = {},
  resources: JsonObject[] = [],
): Answers {
  return {
    DescribeStacks: { Stacks: [{ StackId: 'web-id', StackStatus: 'UPDATE_COMPLETE', ...stack }] },
    ListStackResources: { StackResourceSummaries: resources },
    GetTemplate: { TemplateBody: JSON.stringify(template) },
  };
}
const OLD_TAG = { ParameterKey: 'Tag', ParameterValue: '/shop/tag', ResolvedValue: '1' };

test('facts replace assumptions, and only what the template refers to is kept', async (t) => {
  const { result, calls, saved, text } = await deployAndReplay(t, STACK, {});
  assert.equal(result.verdict, 'stable', text);
  assert.deepEqual(result.decisiveAssumptions, [
    { text: 'Secret shop/db exists and has the required contents', kind: 'stored-value' },
  ]);
  assert.match(result.assumptions[1] ?? '', /local and changed nothing on AWS/);
  assert.doesNotMatch(result.assumptions.join('\n'), /Subnet|Security group|Role|Log group|SSM/);
  assert.deepEqual(saved.world.exports, { subnet: 'subnet-01' });
  assert.deepEqual(
    calls.filter((call) => call.startsWith('GetParameter')),
    ['GetParameter {"Name":"/shop/tag"}'],
  );
  assert(calls.includes('DescribeImages {"repositoryName":"shop","imageIds":[{"imageTag":"2"}]}'));
});

const FAILURES: readonly (readonly [name: string, changes: Answers, expected: RegExp])[] = [
  ['a missing export', { ListExports: {} }, /No export named subnet/],
  ['a missing SSM parameter', { DescribeParameters: {} }, /\/shop\/tag/],
  ['a missing secret', { DescribeSecret: 'ResourceNotFoundException' }, /shop\/db does not exist/],
  [
    'a secret that awaits deletion',
    { DescribeSecret: { DeletedDate: '2026' } },
    /shop\/db does not exist/,
  ],
  [
    'a missing log group',
    { DescribeLogGroups: { logGroups: [{ logGroupName: '/shop/web2' }] } },
    /Log group/,
  ],
  ['a missing tag', { DescribeImages: 'ImageNotFoundException' }, /IMAGE-NOT-PULLED/],
  ['a missing role', { GetRole: 'NoSuchEntityException' }, /role\/execution does not exist/],
  [
    'a role without a permission',
    { GetRolePolicy: { PolicyDocument: allow('logs:*') } },
    /TASK-NOT-ALLOWED/,
  ],
  [
    'a missing cluster',
    { DescribeClusters: { failures: [{ reason: 'MISSING' }] } },
    /Cluster not found/,
  ],
  ['a missing subnet', { DescribeSubnets: {} }, /subnet ID 'subnet-01' does not exist/],
  ['a missing group', { DescribeSecurityGroups: {} }, /'sg-01' does not exist/],
  [
    'a blackhole route',
    { DescribeRouteTables: withRoutes({ ...NAT, State: 'blackhole' }) },
    /rtb-01.+is a blackhole/,
  ],
  [
    'a group without egress',
    { DescribeSecurityGroups: withGroup({}) },
    /sg-01 does not allow outbound/,
  ],
  [
    'a group in another VPC',
    {
      DescribeSecurityGroups: withGroup({ VpcId: 'vpc-02' }),
      DescribeSecurityGroupVpcAssociations: 'UnauthorizedOperation',
    },
    /sg-01.+VPC/,
  ],
];
for (const [name, changes, expected] of FAILURES) {
  test(`${name} fails the deployment, also from the saved scenario`, async (t) => {
    const { result, text } = await deployAndReplay(t, STACK, changes);
    assert.match(result.verdict, /failed|invalid/);
    assert.match(text, expected);
  });
}

test('access through a repository or secret policy is enough', async (t) => {
  const Principal = { AWS: `arn:aws:iam::${ACCOUNT}:role/execution` };
  const grant = (Action: string) => toPolicy({ Effect: 'Allow', Principal, Action, Resource: '*' });
  const Action = ['ecr:GetAuthorizationToken', 'logs:*', 'ssm:*'];
  const role = {
    GetRolePolicy: { PolicyDocument: toPolicy({ Effect: 'Allow', Action, Resource: '*' }) },
  };
  const repository = {
    GetRepositoryPolicy: { policyText: toPolicy({ Effect: 'Allow', Principal, Action: 'ecr:*' }) },
  };
  const secret = { GetResourcePolicy: { ResourcePolicy: grant('secretsmanager:GetSecretValue') } };

  const both = await deployAndReplay(t, STACK, { ...role, ...repository, ...secret });
  assert.equal(both.result.verdict, 'stable', both.text);
  assert.match((await deploy(STACK, { ...role, ...repository })).text, /GetSecretValue/);
  assert.match((await deploy(STACK, { ...role, ...secret })).text, /ecr:BatchGetImage/);
});

test('a denied or throttled read is named, and a required one leaves the verdict open', async (t) => {
  const optional = await deploy(STACK, { DescribeNatGateways: 'AccessDenied' });
  assert.equal(optional.result.verdict, 'stable');
  assert.equal(
    optional.result.uncheckedFacts?.some(({ action }) => action === 'ec2:DescribeNatGateways'),
    true,
  );
  const others = ['GetCallerIdentity', 'DescribeNatGateways', 'DescribeVpcAttribute'];
  for (const operation of Object.keys(HEALTHY).filter((one) => !others.includes(one))) {
    const { result, text } = await deploy(STACK, { [operation]: 'AccessDenied' });
    assert.equal(result.verdict, 'undetermined', `${operation} ${text}`);
    assert.match(text, new RegExp(`:${operation} was denied`));
  }
  const { text } = await deployAndReplay(t, STACK, { ListExports: 'Throttling' });
  assert.match(text, /FACTS-UNREAD.+ListExports was throttled/);
});

test('invalid credentials and conflicting options are errors', async () => {
  await assert.rejects(deploy(STACK, { GetCallerIdentity: 'ExpiredToken' }), /credentials/);
  await assert.rejects(deploy(STACK, {}, { base: 'old.yml' }), /--base with --from-aws/);
  await assert.rejects(deploy(STACK, {}, { account: '111122223333' }), /reads account 1234/);
  await assert.rejects(deploy(STACK, {}, { fromAws: false, profile: 'a' }), /require --from-aws/);
  await assert.rejects(deploy(STACK, {}, { saveScenario: 'no/such/file.yml' }), /cannot write/);
});

test('a scenario overrides the account, and what it describes is not read', async () => {
  const scenario = {
    world: {
      subnets: { 'subnet-01': 'nat' },
      ssm: { '/shop/tag': '7' },
      log_groups: ['/shop/web'],
    },
  };
  const denied = { DescribeSubnets: 'AccessDenied', DescribeLogGroups: 'AccessDenied' };
  const { result, calls, text } = await deploy(STACK, denied, { scenario });
  assert.equal(result.verdict, 'stable', text);
  assert.match(calls.join(), /"imageTag":"7"/);
});

test('VPC endpoints and their security groups decide for an isolated subnet', async () => {
  const VpcEndpoints = ['ecr.api', 'ecr.dkr', 'logs', 'ssm', 'secretsmanager', 's3'].map(
    (service, index) => ({
      VpcEndpointId: `vpce-0${index}`,
      VpcId: 'vpc-01',
      State: 'available',
      ServiceName: `com.amazonaws.${REGION}.${service}`,
      ...(service === 's3'
        ? { VpcEndpointType: 'Gateway', RouteTableIds: ['rtb-01'] }
        : {
            VpcEndpointType: 'Interface',
            PrivateDnsEnabled: true,
            SubnetIds: ['subnet-01'],
            Groups: [{ GroupId: 'sg-01' }],
          }),
    }),
  );
  const isolated = { DescribeRouteTables: withRoutes(), DescribeVpcEndpoints: { VpcEndpoints } };
  assert.match((await deploy(STACK, isolated)).text, /sg-01 does not allow inbound TCP 443/);
  const IpPermissions = [
    { IpProtocol: 'tcp', FromPort: 443, ToPort: 443, UserIdGroupPairs: [{ GroupId: 'sg-01' }] },
  ];
  const open = withGroup({ IpPermissions, IpPermissionsEgress: [ANYWHERE] });
  const { result, text } = await deploy(STACK, { ...isolated, DescribeSecurityGroups: open });
  assert.equal(result.verdict, 'stable', text);
});

test('the deployed stack is the base, with its parameters and earlier SSM values', async (t) => {
  const Parameters = [OLD_TAG, { ParameterKey: 'Count', ParameterValue: '3' }];
  const { result, text } = await deployAndReplay(t, STACK, toDeployed(STACK, { Parameters }));
  const [stack] = result.stacks;
  assert.deepEqual(
    [stack?.status, stack?.changes, result.base?.deployed],
    ['UPDATE_COMPLETE', 2, true],
    text,
  );
  assert.match(result.assumptions.join(), /Count keeps its previous value "3"/);
});

test('an unchanged stack has no findings', async () => {
  const Parameters = [{ ...OLD_TAG, ResolvedValue: '2' }];
  const { result } = await deploy(STACK, toDeployed(STACK, { Parameters }));
  assert.deepEqual(
    [result.verdict, result.stacks[0]?.changes, result.diagnosis],
    ['stable', 0, []],
  );
});

test('a grant for the full ARN of a secret covers a reference without the suffix', async () => {
  const Resource = `arn:aws:secretsmanager:${REGION}:${ACCOUNT}:secret:shop/db-Ab12Cd`;
  const PolicyDocument = toPolicy(
    { Effect: 'Allow', Action: ['ecr:*', 'logs:*', 'ssm:*'], Resource: '*' },
    { Effect: 'Allow', Action: 'secretsmanager:GetSecretValue', Resource },
  );
  const { result, text } = await deploy(STACK, { GetRolePolicy: { PolicyDocument } });
  assert.equal(result.verdict, 'stable', text);
});

test('a template that refers to an SSM parameter version reads that version', async () => {
  const template = JSON.parse(
    JSON.stringify(STACK).replace('{"Ref":"Tag"}', '"{{resolve:ssm:/shop/tag:3}}"'),
  );
  const GetParameter = ({ Name }: JsonObject) => ({
    Parameter: { Value: Name === '/shop/tag:3' ? 'old' : 'new' },
  });
  const { result, calls, text } = await deploy(template, { GetParameter });
  assert.equal(result.verdict, 'stable', text);
  assert.match(calls.join(), /"imageTag":"old"/);
});

test('a missing subnet also fails a resource other than a service', async () => {
  const Properties = { Subnets: ['subnet-01', 'subnet-02'] };
  const Balancer = { Type: 'AWS::ElasticLoadBalancingV2::LoadBalancer', Properties };
  assert.match((await deploy({ Resources: { Balancer } })).text, /'subnet-02' does not exist/);
});

test('a fact that breaks new tasks fails the update, not the base', async (t) => {
  const changes = {
    ...toDeployed(STACK, { Parameters: [OLD_TAG] }),
    DescribeSecret: 'ResourceNotFoundException',
  };
  const { result, text } = await deployAndReplay(t, STACK, changes, { predict: true });
  assert.deepEqual(
    [result.verdict, result.stacks[0]?.operation, result.base?.deployed],
    ['failed', 'UPDATE', true],
    text,
  );
});

test('a required NoEcho parameter keeps its unknown value, and a busy stack is rejected', async () => {
  const template = {
    ...STACK,
    Parameters: { ...STACK.Parameters, Token: { Type: 'String', NoEcho: true } },
  };
  const Parameters = [OLD_TAG, { ParameterKey: 'Token', ParameterValue: '****' }];
  const { result, text } = await deploy(template, toDeployed(template, { Parameters }));
  assert.equal(result.verdict, 'stable', text);
  const busy = await deploy(STACK, toDeployed(STACK, { StackStatus: 'UPDATE_IN_PROGRESS' }));
  assert.equal(busy.result.verdict, 'invalid');
  assert.match(busy.text, /UPDATE_IN_PROGRESS state and can not be updated/);
});

test('what a template creates need not exist, and removing it from the stack fails', async () => {
  const Logs = { Type: 'AWS::Logs::LogGroup', Properties: { LogGroupName: '/shop/web' } };
  const withLogs = createDependentStack('sg-01', {}, { Logs });
  const created = await deploy(withLogs, { DescribeLogGroups: {} });
  assert.equal(created.result.verdict, 'stable', created.text);
  const owned = [{ ResourceType: Logs.Type, PhysicalResourceId: '/shop/web' }];
  const removed = await deploy(STACK, toDeployed(withLogs, { Parameters: [OLD_TAG] }, owned));
  assert.match(removed.text, /TASK-LACKS/);
  assert.match(removed.text, /\/shop\/web/);
});

test('nested stacks are part of the base, and their references are read', async (t) => {
  const TemplateURL = 'https://templates.s3.amazonaws.com/service.json';
  const withCount = (Count: string) => ({
    Resources: {
      Child: {
        Type: 'AWS::CloudFormation::Stack',
        Properties: { TemplateURL, Parameters: { Count } },
      },
    },
  });
  const child = {
    LogicalResourceId: 'Child',
    ResourceType: 'AWS::CloudFormation::Stack',
    PhysicalResourceId: 'child',
  };
  const changes: Answers = {
    ...toDeployed({}),
    ListStackResources: ({ StackName }) => ({
      StackResourceSummaries: StackName === 'child' ? [] : [child],
    }),
    GetTemplate: ({ StackName }) => ({
      TemplateBody: JSON.stringify(StackName === 'child' ? STACK : withCount('1')),
    }),
  };
  const { result, text } = await deployAndReplay(t, withCount('2'), changes);
  assert.deepEqual(
    result.stacks.map(({ status }) => status),
    ['UPDATE_COMPLETE', 'UPDATE_COMPLETE'],
    text,
  );
  const broken = await deploy(
    withCount('2'),
    { ...changes, DescribeLogGroups: {} },
    { predict: true },
  );
  assert.match(broken.text, /Log group \/shop\/web/);
});

test('CDK assets and images of a pull through cache are not missing', async () => {
  const withRepository = (name: string) =>
    JSON.parse(JSON.stringify(STACK).replace(IMAGE, IMAGE.replace('shop', name)));
  const changes = {
    DescribeImages: 'RepositoryNotFoundException',
    DescribePullThroughCacheRules: { pullThroughCacheRules: [{ ecrRepositoryPrefix: 'hub' }] },
    GetRegistryPolicy: 'AccessDeniedException',
  };
  for (const name of [`cdk-hnb659fds-container-assets-${ACCOUNT}-${REGION}`, 'hub/nginx']) {
    assert.equal((await deploy(withRepository(name), changes)).result.verdict, 'stable', name);
  }
  assert.equal((await deploy(withRepository('team/api'), changes)).result.verdict, 'failed');
});

test('instances offer their free capacity and that of the deployed service, unless they scale', async (t) => {
  const withMemory = (Memory: number) => ({
    Resources: {
      Task: {
        Type: 'AWS::ECS::TaskDefinition',
        Properties: { ContainerDefinitions: [{ Name: 'web', Image: 'web:1', Memory }] },
      },
      Web: {
        Type: 'AWS::ECS::Service',
        Properties: {
          Cluster: 'shared',
          DesiredCount: 1,
          TaskDefinition: { Ref: 'Task' },
          PlacementConstraints: [{ Type: 'memberOf', Expression: 'attribute:tier == web' }],
        },
      },
    },
  });
  const remainingResources = [
    { name: 'CPU', integerValue: 1024 },
    { name: 'MEMORY', integerValue: 600 },
  ];
  const instance = {
    containerInstanceArn: 'i',
    remainingResources,
    attributes: [{ name: 'tier', value: 'web' }],
  };
  const service = {
    ResourceType: 'AWS::ECS::Service',
    PhysicalResourceId: 'arn:aws:ecs:::service/shared/web',
  };
  const changes = {
    ...toDeployed(withMemory(1000), {}, [service]),
    ListContainerInstances: { containerInstanceArns: ['i'] },
    DescribeContainerInstances: { containerInstances: [instance] },
    DescribeServices: { services: [{ serviceName: 'web', status: 'ACTIVE', desiredCount: 1 }] },
    ListTasks: { taskArns: ['t'] },
    DescribeTasks: { tasks: [{ containerInstanceArn: 'i', cpu: '0', memory: '1000' }] },
  };
  const getVerdict = async (memory: number, more: Answers = {}) =>
    (await deployAndReplay(t, withMemory(memory), { ...changes, ...more })).result.verdict;
  assert.equal(await getVerdict(600), 'stable');
  assert.equal(await getVerdict(601), 'would-hang');
  assert.equal(
    await getVerdict(601, { DescribeClusters: { clusters: [{ capacityProviders: ['group'] }] } }),
    'stable',
  );
  assert.equal(
    await getVerdict(601, { DescribeTasks: { failures: [{ arn: 't', reason: 'INTERNAL' }] } }),
    'undetermined',
  );
});

test('a saved scenario omits the declared values of NoEcho parameters', async (t) => {
  const Token = { Type: 'String', NoEcho: 'True', Default: 'hunter2', AllowedValues: ['hunter2'] };
  const Queue = { Type: 'AWS::SQS::Queue', Properties: { QueueName: { Ref: 'Token' } } };
  const template = { Parameters: { Token }, Resources: { Queue } };
  const Parameters = [{ ParameterKey: 'Token', ParameterValue: '****' }];
  const { result, saved } = await deployAndReplay(
    t,
    template,
    toDeployed(template, { Parameters }),
  );
  assert.equal(result.verdict, 'stable');
  assert.doesNotMatch(JSON.stringify(saved), /hunter2/);
});
