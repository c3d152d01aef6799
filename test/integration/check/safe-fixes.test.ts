import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { stringify } from 'yaml';
import { applyFix } from '../../../src/features/stacks/apply-fix.ts';
import { check } from '../../../src/index.ts';
import { writeProjectFolder } from '../../support/project-folder.ts';
import { createServiceResources } from '../../support/stack-folder.ts';

type Templates = { readonly [file: string]: object };

const ref = (Ref: string) => ({ Ref });
const sub = (text: string) => ({ 'Fn::Sub': text.replace(/<(.*?)>/g, (_, name) => `\${${name}}`) });
const declare = (type: string, Properties = {}) => ({ Type: `AWS::${type}`, Properties });
const VpcId = ref('Vpc');

async function checkTemplates(t: TestContext, templates: Templates) {
  const files = Object.entries(templates).map(([file, body]) => [
    file,
    file.endsWith('.json')
      ? JSON.stringify(body)
      : stringify(body, { aliasDuplicateObjects: false }),
  ]);
  const directory = writeProjectFolder(t, Object.fromEntries(files));
  const input = 'manifest.json' in templates && { assembly: directory };
  return { directory, ...(await check({ directory, ...input })) };
}

function createNetwork(subnets: readonly string[], hasRoutes: boolean) {
  const parts = ['Edge', ...subnets].flatMap((name, index) => {
    const RouteTableId = ref(`${name}Table`);
    const route = declare('EC2::Route', {
      RouteTableId,
      DestinationCidrBlock: '0.0.0.0/0',
      GatewayId: ref('Igw'),
    });
    return Object.entries({
      [name]: declare('EC2::Subnet', { VpcId, CidrBlock: `10.1.${index}.0/24` }),
      [`${name}Table`]: declare('EC2::RouteTable', { VpcId }),
      [`${name}Use`]: declare('EC2::SubnetRouteTableAssociation', {
        RouteTableId,
        SubnetId: ref(name),
      }),
      ...((index === 0 || hasRoutes) && { [`${name}Route`]: { ...route, DependsOn: 'Link' } }),
    });
  });
  return {
    Vpc: declare('EC2::VPC', { CidrBlock: '10.1.0.0/16' }),
    Igw: declare('EC2::InternetGateway'),
    Link: declare('EC2::VPCGatewayAttachment', { VpcId, InternetGatewayId: ref('Igw') }),
    Ip: { ...declare('EC2::EIP'), DependsOn: 'Link' },
    Nat: declare('EC2::NatGateway', {
      SubnetId: ref('Edge'),
      AllocationId: sub('<Ip.AllocationId>'),
    }),
    ...Object.fromEntries(parts),
  };
}

const runIn = (Subnets: readonly unknown[]) =>
  createServiceResources({
    service: { NetworkConfiguration: { AwsvpcConfiguration: { Subnets } } },
  });
const inOneStack = (subnets: readonly string[], hasRoutes: boolean): Templates => ({
  'web.yml': { Resources: { ...createNetwork(subnets, hasRoutes), ...runIn(subnets.map(ref)) } },
});
const NETWORK = {
  Resources: createNetwork(['Private'], true),
  Outputs: { Id: { Value: ref('Private'), Export: { Name: 'subnet' } } },
};
const IMPORTER = { Resources: runIn([{ 'Fn::ImportValue': 'subnet' }]) };

function createWithRole(container: object, Action: string, Resource: unknown, others = {}) {
  const trust = {
    Effect: 'Allow',
    Action: 'sts:AssumeRole',
    Principal: { Service: 'ecs-tasks.amazonaws.com' },
  };
  const Statement = [
    { Effect: 'Allow', Action, Resource },
    { Effect: 'Allow', Action: 'ecr:GetAuthorizationToken', Resource: '*' },
  ];
  const Role = declare('IAM::Role', {
    AssumeRolePolicyDocument: { Statement: [trust] },
    Policies: [{ PolicyName: 'own', PolicyDocument: { Statement } }],
  });
  const task = { Family: 'orders', ExecutionRoleArn: { 'Fn::GetAtt': ['Role', 'Arn'] } };
  return { Resources: { Role, ...others, ...createServiceResources({ container, task }) } };
}

const toArn = (service: string, name: string) =>
  sub(`arn:aws:${service}:<AWS::Region>:<AWS::AccountId>:${name}`);
const pull = (name: string): Templates => ({
  'web.yml': createWithRole(
    { Image: sub(`<AWS::AccountId>.dkr.ecr.<AWS::Region>.amazonaws.com/${name}:1`) },
    'ecr:*',
    toArn('ecr', 'repository/orders'),
  ),
});

function logTo(group: unknown): Templates {
  const Options = {
    'awslogs-group': group,
    'awslogs-region': ref('AWS::Region'),
    'awslogs-stream-prefix': 'api',
  };
  const groups = { Audit: declare('Logs::LogGroup'), Output: declare('Logs::LogGroup') };
  return {
    'web.yml': createWithRole(
      { LogConfiguration: { LogDriver: 'awslogs', Options } },
      'logs:*',
      '*',
      groups,
    ),
  };
}

function balance(ports: readonly number[]): Templates {
  const container = { PortMappings: ports.map((ContainerPort) => ({ ContainerPort })) };
  const service = {
    LoadBalancers: [
      { ContainerName: 'api', ContainerPort: 81, TargetGroupArn: ref('TargetGroupArn') },
    ],
  };
  return {
    'web.yml': {
      Parameters: { TargetGroupArn: { Type: 'String' } },
      Resources: createServiceResources({ container, service }),
    },
  };
}

function connectToCache(): Templates {
  const Parameters = { Stage: { Type: 'String', Default: 'live' } };
  const Group = declare('EC2::SecurityGroup', { GroupDescription: 'Group', VpcId: 'vpc-0123abcd' });
  const Name = sub('<Stage>-clients');
  const AwsvpcConfiguration = {
    Subnets: ['subnet-0123abcd'],
    SecurityGroups: [{ 'Fn::ImportValue': Name }],
  };
  const Cache = declare('ElastiCache::ServerlessCache', {
    Engine: 'valkey',
    ServerlessCacheName: 'cache',
    SubnetIds: ['subnet-0123abcd', 'subnet-0123abce'],
    SecurityGroupIds: [ref('Group')],
  });
  const container = {
    Environment: [{ Name: 'REDIS_HOST', Value: sub('<Cache.Endpoint.Address>') }],
  };
  return {
    'base.yml': {
      Parameters,
      Resources: { Group },
      Outputs: { Id: { Value: ref('Group'), Export: { Name } } },
    },
    'web.yml': {
      Parameters,
      Resources: {
        Group,
        Cache,
        ...createServiceResources({
          container,
          service: { NetworkConfiguration: { AwsvpcConfiguration } },
        }),
      },
    },
  };
}

const ROUTED = /^verified: Route PrivateTable through NAT gateway Nat/;
const CASES: readonly (readonly [string, Templates, RegExp])[] = [
  ['a private subnet without a route gets the NAT gateway', inOneStack(['Private'], false), ROUTED],
  [
    'a route in another stack moves to the NAT gateway',
    { 'net.yml': NETWORK, 'web.yml': IMPORTER },
    ROUTED,
  ],
  [
    'a route in a nested stack moves to the NAT gateway',
    {
      'net.yml': NETWORK,
      'web.yml': {
        Resources: {
          Net: declare('CloudFormation::Stack', { TemplateURL: 'net.yml' }),
          ...runIn([sub('<Net.Outputs.Id>')]),
        },
      },
    },
    ROUTED,
  ],
  [
    'two subnets both get a route',
    inOneStack(['PrivateA', 'PrivateB'], true),
    /^it changes .*: Route PrivateATable and PrivateBTable/,
  ],
  [
    'a route for a subnet of unknown purpose is suggested',
    inOneStack(['App'], true),
    /^it changes the internet access of everything in App: /,
  ],
  [
    'a public subnet keeps its route, and a public IP is suggested',
    inOneStack(['Public'], true),
    /^it adds a public IP address: /,
  ],
  [
    'a misspelled repository is corrected instead of granted',
    pull('odrers'),
    /misspelled name: Change odrers to orders.*\+.*AWS::Region.*\/orders:1/s,
  ],
  [
    'a misspelled parameter is corrected instead of granted',
    {
      'web.yml': createWithRole(
        { Secrets: [{ Name: 'MODE', ValueFrom: '/app/mdoe' }] },
        'ssm:*',
        toArn('ssm', 'parameter/app/mode'),
      ),
    },
    /misspelled name: .*\+ +ValueFrom: \/app\/mode/s,
  ],
  [
    'a managed policy for a restricted role is suggested',
    pull('billing'),
    /^the managed policy adds wildcards/,
  ],
  [
    'the ARN of a log group becomes a reference to it',
    logTo(sub('<Output.Arn>')),
    /^verified: Use log group Output/,
  ],
  [
    'one of two unused log groups is suggested',
    logTo('my logs'),
    /^it is one of several .*: Use log group/,
  ],
  ['the only mapped port is verified', balance([8000]), /^verified: Set ContainerPort to 8000/],
  [
    'one of several ports is suggested',
    balance([22, 8000]),
    /^it is one of several .*: Set ContainerPort to 8000/,
  ],
  [
    "an import keeps the template's expression",
    connectToCache(),
    /^verified: .*\+.*Stage\}-clients/s,
  ],
];

for (const [title, templates, expected] of CASES) {
  test(title, async (t) => {
    const { directory, result } = await checkTemplates(t, templates);
    const {
      code = '',
      fix,
      suggestedFix,
    } = result.diagnosis.find((one) => one.fix ?? one.suggestedFix) ?? {};
    const { summary, diff } = fix ?? suggestedFix ?? assert.fail(result.diagnosis[0]?.title);
    assert.match(`${suggestedFix?.reason ?? 'verified'}: ${summary}\n${diff}`, expected);
    if (fix === undefined) return assert.rejects(applyFix(result, code), /no verified fix/);
    await applyFix(result, code);
    assert.equal((await check({ directory })).result.verdict, 'stable');
  });
}

test('a fix on a line with a password hides it, and applying the fix keeps it', async (t) => {
  const container = { Environment: [{ Name: 'DB_PASSWORD', Value: 'Tr0ub4dor' }] };
  const create = (Memory: string) => ({
    Resources: createServiceResources({ container, task: { Memory } }),
  });
  const { directory, result } = await checkTemplates(t, { 'web.json': create('500') });
  const applied = await applyFix(result, 'ECS-TASK-SIZE');
  assert.doesNotMatch(JSON.stringify([result, applied]), /Tr0ub4dor/);
  assert.equal(readFileSync(join(directory, 'web.json'), 'utf8'), JSON.stringify(create('512')));
});

test('CDK code refers to the key of another stack by its construct', async (t) => {
  const addPaths = (stack: string, resources: object) => ({
    Resources: Object.fromEntries(
      Object.entries(resources).map(([id, one]) => [
        id,
        { ...one, Metadata: { 'aws:cdk:path': `${stack}/${id}/Resource` } },
      ]),
    ),
  });
  const toArtifact = (name: string, ...dependencies: string[]) => ({
    type: 'aws:cloudformation:stack',
    environment: 'aws://unknown-account/unknown-region',
    properties: { templateFile: `${name}.template.json` },
    dependencies,
  });
  const Secrets = [{ Name: 'LOGIN', ValueFrom: toArn('secretsmanager', 'secret:login') }];
  const { result } = await checkTemplates(t, {
    'manifest.json': {
      version: '36.0.0',
      artifacts: { Vault: toArtifact('Vault'), Api: toArtifact('Api', 'Vault') },
    },
    'Vault.template.json': addPaths('Vault', {
      Key: declare('KMS::Key'),
      Login: declare('SecretsManager::Secret', {
        Name: 'login',
        KmsKeyId: ref('Key'),
        GenerateSecretString: {},
      }),
    }),
    'Api.template.json': addPaths(
      'Api',
      createWithRole({ Secrets }, 'secretsmanager:*', '*').Resources,
    ),
  });
  assert.match(`${result.diagnosis[0]?.cdkFix?.[0]?.code}`, /resources: \[key\.keyArn\]/);
});
