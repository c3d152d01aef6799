import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { stringify } from 'yaml';
import type { DeployRequest } from '../../../src/deploy/requests/index.ts';
import { checkOfferedFixes } from '../../support/fixes.ts';
import { checkFixesElsewhere, deployFiles } from '../../support/portable-fixes.ts';
import { createServiceResources } from '../../support/stack-folder.ts';

type Files = { readonly [name: string]: string };

const toYaml = (template: object) => stringify(template, { aliasDuplicateObjects: false });
const sub = (text: string) => ({ 'Fn::Sub': text.replaceAll(/<([\w:.]+)>/g, '$${$1}') });
const declare = (Default: string | number) => ({ Type: 'String', Default });
const TOKEN = { 'Fn::ImportValue': 'token' };
const SECRET = {
  Type: 'AWS::SecretsManager::Secret',
  Properties: { SecretString: '{"key":"value"}' },
};
const SHARED = toYaml({
  Resources: { Token: SECRET },
  Outputs: { Token: { Value: { Ref: 'Token' }, Export: { Name: 'token' } } },
});
const ROLE = {
  Type: 'AWS::IAM::Role',
  Properties: {
    AssumeRolePolicyDocument: {
      Statement: [
        {
          Effect: 'Allow',
          Principal: { Service: 'ecs-tasks.amazonaws.com' },
          Action: 'sts:AssumeRole',
        },
      ],
    },
    ManagedPolicyArns: ['arn:aws:iam::aws:policy/service-role/AmazonECSTaskExecutionRolePolicy'],
  },
};

/** A service whose execution role can only pull images and write logs. */
function createTemplate(container: object, sections: object = {}, others: object = {}): string {
  const task = { ExecutionRoleArn: { 'Fn::GetAtt': ['Role', 'Arn'] } };
  const Resources = { Role: ROLE, ...others, ...createServiceResources({ task, container }) };
  return toYaml({ ...sections, Resources });
}

const readSecret = (ValueFrom: unknown) => ({ Secrets: [{ Name: 'TOKEN', ValueFrom }] });

/** Returns the values of the only verified fix, after checking that it works elsewhere. */
async function getVerified(t: TestContext, files: Files, options: Partial<DeployRequest> = {}) {
  assert.equal((await checkFixesElsewhere(t, files, [1], options)).length, 1);
  const { diagnosis } = await deployFiles(t, files, options);
  return diagnosis.flatMap(({ fix }) => fix?.patch ?? []).map(({ value }) => value);
}

async function getReason(t: TestContext, files: Files, options: Partial<DeployRequest> = {}) {
  const { diagnosis } = await deployFiles(t, files, options);
  assert.deepEqual(
    diagnosis.flatMap(({ fix }) => fix ?? []),
    [],
  );
  return diagnosis.flatMap(({ suggestedFix }) => suggestedFix?.reason ?? []).join();
}

const PARAMETER_ARN = 'arn:<AWS::Partition>:ssm:<AWS::Region>:<AWS::AccountId>:parameter';
const GRANTS: { readonly [source: string]: readonly [valueFrom: unknown, resource: unknown] } = {
  'an import': [TOKEN, TOKEN],
  'an import and a JSON key in Fn::Join': [{ 'Fn::Join': ['', [TOKEN, ':key::']] }, TOKEN],
  'an import and a JSON key in Fn::Sub': [
    { 'Fn::Sub': [sub('<Arn>:key::')['Fn::Sub'], { Arn: TOKEN }] },
    TOKEN,
  ],
  'the output of a nested stack': [
    { 'Fn::GetAtt': ['Data', 'Outputs.Token'] },
    { 'Fn::GetAtt': ['Data', 'Outputs.Token'] },
  ],
  'a name with a parameter': [sub('/<Stage>/token'), sub(`${PARAMETER_ARN}/<Stage>/token`)],
  "a name with the stack's name": [
    sub('/<AWS::StackName>/token'),
    sub(`${PARAMETER_ARN}/<AWS::StackName>/token`),
  ],
  "a constant name that contains a parameter's value": [
    '/prod/token',
    sub(`${PARAMETER_ARN}/prod/token`),
  ],
};

for (const [source, [valueFrom, resource]] of Object.entries(GRANTS)) {
  test(`a grant for a secret from ${source} names it as the template does`, async (t) => {
    const Data = { Type: 'AWS::CloudFormation::Stack', Properties: { TemplateURL: 'data.yml' } };
    const sections = { Parameters: { Stage: declare('prod') } };
    const [policy] = await getVerified(t, {
      'shared.yml': SHARED,
      'data.yml': SHARED.replace(/ +Export:\n.*\n/, ''),
      'template.yml': createTemplate(readSecret(valueFrom), sections, { Data }),
    });
    const { PolicyDocument } = policy as { PolicyDocument: { Statement: { Resource: unknown }[] } };
    assert.deepEqual(PolicyDocument.Statement[0]?.Resource, [resource]);
  });
}

test('a grant for a key that only another stack can name is suggested', async (t) => {
  const shared = toYaml({
    Resources: {
      Key: { Type: 'AWS::KMS::Key' },
      Token: { ...SECRET, Properties: { ...SECRET.Properties, KmsKeyId: { Ref: 'Key' } } },
    },
    Outputs: { Token: { Value: { Ref: 'Token' }, Export: { Name: 'token' } } },
  });
  const files = { 'shared.yml': shared, 'template.yml': createTemplate(readSecret(TOKEN)) };
  assert.match(await getReason(t, files), /^it contains the ID that Key has only in this/);
});

test('a grant for a secret that depends on a condition is suggested', async (t) => {
  const sections = {
    Parameters: { Path: declare('/shop/token') },
    Conditions: { HasToken: { 'Fn::Not': [{ 'Fn::Equals': [{ Ref: 'Path' }, ''] }] } },
  };
  const secret = { Name: 'TOKEN', ValueFrom: { Ref: 'Path' } };
  const Secrets = [{ 'Fn::If': ['HasToken', secret, { Ref: 'AWS::NoValue' }] }];
  assert.equal(
    await getReason(t, { 'template.yml': createTemplate({ Secrets }, sections) }),
    'it uses a value that depends on condition HasToken',
  );
});

test('a grant for a secret that only exists under a condition is suggested', async (t) => {
  const sections = { Conditions: { IsOwn: { 'Fn::Equals': [{ Ref: 'AWS::Partition' }, 'aws'] } } };
  const container = readSecret({ 'Fn::If': ['IsOwn', { Ref: 'Token' }, '/shared/token'] });
  const template = createTemplate(container, sections, {
    Token: { ...SECRET, Condition: 'IsOwn' },
  });
  assert.equal(
    await getReason(t, { 'template.yml': template }),
    'it refers to Token, which exists only under condition IsOwn',
  );
});

test('a missing log group keeps a name that varies, and otherwise gets a generated one', async (t) => {
  const addGroup = async (name: unknown) => {
    const Options = { 'awslogs-group': name, 'awslogs-region': { Ref: 'AWS::Region' } };
    const LogConfiguration = {
      LogDriver: 'awslogs',
      Options: { ...Options, 'awslogs-stream-prefix': 'web' },
    };
    const [group] = await getVerified(t, {
      'template.yml': createTemplate({ LogConfiguration }),
      'scenario.yml': 'world: { log_groups: [] }',
    });
    return (group as { Properties: object }).Properties;
  };
  const LogGroupName = sub('/ecs/<AWS::StackName>');
  assert.deepEqual(await addGroup(LogGroupName), { LogGroupName, RetentionInDays: 30 });
  assert.deepEqual(await addGroup('/ecs/web'), { RetentionInDays: 30 });
});

test('a new name for a replaced resource extends the expression of the old one', async (t) => {
  const createRole = (Path: string) =>
    toYaml({
      Resources: {
        Role: {
          ...ROLE,
          Properties: { ...ROLE.Properties, Path, RoleName: sub('<AWS::StackName>-tasks') },
        },
      },
    });
  const files = { 'template.yml': createRole('/'), 'update.yml': createRole('/web/') };
  const [offered] = await checkOfferedFixes(t, new Map(Object.entries(files)));
  const { patch, reason } = offered?.finding.suggestedFix ?? assert.fail();
  assert.deepEqual(patch[0]?.value, sub('<AWS::StackName>-tasks-2'));
  assert.equal(reason, 'the update then replaces the deployed resource Role');
});

test('a fix that can only replace an expression with a literal is suggested', async (t) => {
  const Memory = { 'Fn::Select': [0, { 'Fn::Split': [',', { Ref: 'Sizes' }] }] };
  const template = toYaml({
    Parameters: { Sizes: declare('300,600') },
    Resources: createServiceResources({ task: { Memory } }),
  });
  assert.equal(
    await getReason(t, { 'template.yml': template }),
    'it replaces the expression of Memory with a literal',
  );
});

test('a health check keeps its expression when it moves to CMD-SHELL', async (t) => {
  const line = sub('curl -f http://localhost/<Stage> || exit 1');
  const template = createTemplate(
    { HealthCheck: { Command: ['CMD', line] } },
    { Parameters: { Stage: declare('prod') } },
  );
  assert.deepEqual(await getVerified(t, { 'template.yml': template }), [['CMD-SHELL', line]]);
});

test('a fix is verified in a template that is bound to one account', async (t) => {
  const account = '111122223333';
  const template = toYaml({
    Mappings: { Accounts: { [account]: { Stage: 'prod' } } },
    Resources: createServiceResources({
      task: {
        Memory: '300',
        Family: { 'Fn::FindInMap': ['Accounts', { Ref: 'AWS::AccountId' }, 'Stage'] },
      },
    }),
  });
  const { diagnosis } = await deployFiles(t, { 'template.yml': template }, { account });
  assert.equal(diagnosis[0]?.fix?.summary, 'Set Memory to 512');
});

test('a service is not advised to wait for one that already depends on it', async (t) => {
  const createService = (name: string, peer: string) => {
    const { Task, Service } = createServiceResources({
      container: {
        PortMappings: [{ Name: name, ContainerPort: 80 }],
        Environment: [{ Name: 'PEER_URL', Value: `http://${peer}:80` }],
      },
      service: {
        TaskDefinition: { Ref: `${name}Task` },
        ServiceConnectConfiguration: {
          Enabled: true,
          Namespace: { 'Fn::GetAtt': ['Names', 'Arn'] },
          Services: [{ PortName: name, ClientAliases: [{ DnsName: name, Port: 80 }] }],
        },
      },
    });
    return [Task, Service];
  };
  const [ordersTask, Orders] = createService('orders', 'billing');
  const [billingTask, Billing] = createService('billing', 'orders');
  const Resources = {
    Cluster: { Type: 'AWS::ECS::Cluster' },
    Names: { Type: 'AWS::ServiceDiscovery::HttpNamespace', Properties: { Name: 'shop' } },
    ordersTask,
    billingTask,
    Orders,
    Billing: { ...Billing, DependsOn: 'Orders' },
  };
  const { diagnosis } = await deployFiles(t, { 'template.yml': toYaml({ Resources }) });
  const [{ hint = '', fix, suggestedFix } = {}] = diagnosis.filter(
    ({ code }) => code === 'CONNECTION-BLOCKED',
  );
  assert.match(hint, /Billing depends on Orders, so Orders cannot wait for it. Redeploy Orders/);
  assert.equal(fix ?? suggestedFix, undefined);
});

test('a target group that must be replaced is not given a name', async (t) => {
  const declare = (type: string, Properties: object) => ({
    Type: `AWS::ElasticLoadBalancingV2::${type}`,
    Properties,
  });
  const createVersion = (Scheme: string) =>
    toYaml({
      Resources: {
        Balancer: declare('LoadBalancer', { Scheme, Subnets: ['subnet-0aa1', 'subnet-0bb2'] }),
        Group: declare('TargetGroup', { Port: 80, Protocol: 'HTTP', VpcId: 'vpc-0aa1' }),
        Listener: declare('Listener', {
          LoadBalancerArn: { Ref: 'Balancer' },
          Port: 80,
          Protocol: 'HTTP',
          DefaultActions: [{ Type: 'forward', TargetGroupArn: { Ref: 'Group' } }],
        }),
      },
    });
  const files = {
    'template.yml': createVersion('internet-facing'),
    'update.yml': createVersion('internal'),
  };
  const { diagnosis } = await deployFiles(t, files);
  const { hint = '', fix, suggestedFix } = diagnosis[0] ?? {};
  assert.match(hint, /changing its logical ID/);
  assert.equal(fix ?? suggestedFix, undefined);
});

test('a fix that works only in this account is suggested', async (t) => {
  const arn = 'arn:aws:secretsmanager:<AWS::Region>:<AWS::AccountId>:secret:db/<AWS::AccountId>';
  const template = createTemplate(readSecret(sub(`${arn}:<Key>::`)), {
    Parameters: { Key: declare('password') },
  });
  assert.match(
    await getReason(t, { 'template.yml': template }),
    /^with another stack name and account, the changed stack has the error/,
  );
});

test("a variable with the wrong port takes the database's parameter", async (t) => {
  const Database = {
    Type: 'AWS::RDS::DBInstance',
    DeletionPolicy: 'Delete',
    Properties: {
      Engine: 'postgres',
      DBInstanceClass: 'db.t4g.micro',
      AllocatedStorage: '20',
      MasterUsername: 'app',
      ManageMasterUserPassword: true,
      Port: { Ref: 'Port' },
    },
  };
  const Environment = [
    { Name: 'DB_HOST', Value: { 'Fn::GetAtt': ['Database', 'Endpoint.Address'] } },
    { Name: 'DB_PORT', Value: '5432' },
  ];
  const template = createTemplate(
    { Environment },
    { Parameters: { Port: declare(6543) } },
    { Database },
  );
  assert.deepEqual(await getVerified(t, { 'template.yml': template }), [{ Ref: 'Port' }]);
});
