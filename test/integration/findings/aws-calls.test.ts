import assert from 'node:assert/strict';
import { test } from 'node:test';
import { App, aws_dynamodb, aws_ec2, aws_ecr, aws_ecs, aws_s3, aws_sqs, Stack } from 'aws-cdk-lib';
import type { ResultDocument } from '../../../src/output/result/index.ts';
import { deployCallers, type ScriptedRequest } from '../../support/calling-containers.ts';
import { createTempDir } from '../../support/command.ts';

interface Options {
  /** A statement of the role, without its `Effect` if that is `Allow`. */
  readonly statements?: readonly string[];
  readonly role?: string;
  readonly resources?: string;
  readonly table?: string;
  readonly subnet?: string;
  readonly variables?: string;
}

const PASSWORD = 'correct-horse';

function buildTemplate(options: Options): string {
  const { role = '', resources = '', table = '', subnet = 'subnet-0aa1', variables = '' } = options;
  const statements = [
    "Action: 'xray:PutTraceSegments', Resource: '*'",
    ...(options.statements ?? []),
  ];
  return `
Resources:
  Queue: { Type: AWS::SQS::Queue }
  Topic: { Type: AWS::SNS::Topic }
  Files: { Type: AWS::S3::Bucket }
  Token: { Type: AWS::SecretsManager::Secret, Properties: { Name: token, SecretString: '{"password":"${PASSWORD}"}' } }
  Mode: { Type: AWS::SSM::Parameter, Properties: { Name: /app/mode, Type: String, Value: live } }
  Table:
    Type: AWS::DynamoDB::Table
    Properties: { BillingMode: PAY_PER_REQUEST, AttributeDefinitions: [{ AttributeName: id, AttributeType: S }],
      KeySchema: [{ AttributeName: id, KeyType: HASH }], ${table} }
  Role:
    Type: AWS::IAM::Role
    Properties:
      ${role}
      AssumeRolePolicyDocument:
        Statement: [{ Effect: Allow, Action: 'sts:AssumeRole', Principal: { Service: ecs-tasks.amazonaws.com } }]
      Policies:
        - PolicyName: own
          PolicyDocument:
            Statement: [${statements.map((one) => `{ ${one.includes('Effect') ? '' : 'Effect: Allow, '}${one} }`)}]
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties: { RequiresCompatibilities: [FARGATE], NetworkMode: awsvpc, Cpu: '256', Memory: '512', TaskRoleArn: !GetAtt Role.Arn,
      ExecutionRoleArn: 'arn:aws:iam::000000000000:role/shared',
      ContainerDefinitions: [{ Name: app, Image: 000000000000.dkr.ecr.us-east-1.amazonaws.com/web:1, Environment: [${variables}] }] }
  Web:
    Type: AWS::ECS::Service
    Properties: { TaskDefinition: !Ref Task, LaunchType: FARGATE,
      NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [${subnet}] } } }
  ${resources}`;
}

const call = (service: string, operation: string, name = '', part = '', ...query: string[]) => ({
  service,
  operation,
  name,
  part,
  query,
});
const SEND = call('sqs', 'SendMessageBatch', '@queue');
const SCAN = call('dynamodb', 'Scan', '@table');
const INDEX = call('dynamodb', 'Query', '@table', 'index/byDate');
const PATH = call('ssm', 'GetParametersByPath', '/app');
const HEAD = call('s3', 'HEAD', '@bucket', 'in/a.txt');

function summarize({ diagnosis }: ResultDocument): string {
  return diagnosis
    .filter(({ code }) => code.startsWith('AWS-CALL'))
    .map(({ title, fix, suggestedFix }) => {
      const outcome = fix ? 'verified' : suggestedFix ? 'suggested' : 'no fix';
      return `${title.replace('The task role of Web does not allow ', '')} (${outcome})`;
    })
    .join('; ');
}

const allow = (action: string, resource: string, more = '') => ({
  statements: [`Action: '${action}', Resource: ${resource}, ${more}`],
});
const objects = (keys: string) => `!Sub '\${Files.Arn}/${keys}'`;
const parameterArn = (path: string) => `'arn:aws:ssm:us-east-1:000000000000:parameter${path}'`;
const admit = (action: string) =>
  `PolicyDocument: { Statement: [{ Effect: Allow, Principal: { AWS: !GetAtt Role.Arn }, Action: '${action}', Resource: '*' }] }`;

const endpoint = (id: string, service: string) => `
  ${id}:
    Type: AWS::EC2::VPCEndpoint
    Properties: { VpcId: !Ref Vpc, ServiceName: com.amazonaws.us-east-1.${service}, ${
      service === 's3'
        ? 'RouteTableIds: [!Ref Routes]'
        : 'VpcEndpointType: Interface, PrivateDnsEnabled: true, SubnetIds: [!Ref Subnet]'
    } }`;
const ISOLATED: Options = {
  ...allow('*', "'*'"),
  subnet: '!Ref Subnet',
  resources: `Vpc: { Type: AWS::EC2::VPC, Properties: { CidrBlock: 10.0.0.0/16, EnableDnsHostnames: true } }
  Subnet: { Type: AWS::EC2::Subnet, Properties: { VpcId: !Ref Vpc, CidrBlock: 10.0.0.0/24 } }
  Routes: { Type: AWS::EC2::RouteTable, Properties: { VpcId: !Ref Vpc } }
  Association: { Type: AWS::EC2::SubnetRouteTableAssociation, Properties: { SubnetId: !Ref Subnet, RouteTableId: !Ref Routes } }
  ${endpoint('Api', 'ecr.api')}${endpoint('Registry', 'ecr.dkr')}${endpoint('Layers', 's3')}`,
};

const CASES: readonly [when: string, Options, readonly ScriptedRequest[], expected: string][] = [
  ['a batch without its grant', {}, [SEND], 'sqs:SendMessage on Queue (verified)'],
  ['a batch with its grant', allow('sqs:SendMessage', '!GetAtt Queue.Arn'), [SEND], ''],
  [
    'an index of a granted table',
    allow('dynamodb:*', '!GetAtt Table.Arn'),
    [SCAN, INDEX],
    'dynamodb:Query on Table/index/byDate (verified)',
  ],
  [
    'an object of a granted bucket',
    allow('s3:*', '!GetAtt Files.Arn'),
    [HEAD],
    's3:GetObject on Files/in/a.txt (verified)',
  ],
  ['an object under a granted prefix', allow('s3:GetObject', objects('in/*')), [HEAD], ''],
  [
    'a listing with a grant on objects',
    allow('s3:*', objects('*')),
    [call('s3', 'GET', '@bucket', '', 'list-type', 'prefix')],
    's3:ListBucket on Files (verified)',
  ],
  [
    'a generated key',
    {},
    [call('s3', 'POST', '@bucket', 'users/17/a', 'uploads')],
    's3:PutObject on Files/users/17/a (suggested)',
  ],
  ['a subresource of a version', {}, [call('s3', 'GET', '@bucket', 'a', 'acl', 'versionId')], ''],
  [
    'a secret by name',
    allow('secretsmanager:GetSecretValue', '!Ref Token'),
    [call('secretsmanager', 'GetSecretValue', 'token')],
    '',
  ],
  [
    'a partial ARN',
    {},
    [
      call(
        'secretsmanager',
        'GetSecretValue',
        'arn:aws:secretsmanager:us-east-1:000000000000:secret:token',
      ),
    ],
    'secretsmanager:GetSecretValue on Token (verified)',
  ],
  [
    'a version of a parameter',
    {},
    [call('ssm', 'GetParameter', '/app/mode:1'), call('sns', 'PublishBatch', '@topic')],
    'ssm:GetParameter on Mode and 1 more (verified)',
  ],
  [
    'a path with a grant on its children',
    allow('ssm:*', parameterArn('/app/*')),
    [PATH],
    `ssm:GetParametersByPath on ${parameterArn('/app').slice(1, -1)} (verified)`,
  ],
  [
    'a path with a final slash',
    allow('ssm:*', parameterArn('/app')),
    [{ ...PATH, name: '/app/' }],
    '',
  ],
  ['an action without a resource', {}, [call('sqs', 'ListQueues')], 'sqs:ListQueues (no fix)'],
  [
    'operations without a known action',
    {},
    [call('sts', 'GetCallerIdentity'), call('dynamodb', 'ExecuteStatement')],
    '',
  ],
  ['an external queue', {}, [call('sqs', 'SendMessage', 'other')], ''],
  [
    'a condition on the request',
    allow('dynamodb:Scan', "'*'", "Condition: { StringEquals: { 'dynamodb:Select': COUNT } }"),
    [SCAN],
    '',
  ],
  [
    'an unknown managed policy',
    { role: "ManagedPolicyArns: ['arn:aws:iam::000000000000:policy/team']" },
    [SCAN],
    '',
  ],
  [
    'a queue policy',
    {
      resources: `Policy: { Type: AWS::SQS::QueuePolicy, Properties: { Queues: [!Ref Queue], ${admit('SQS:SendMessage')} } }`,
    },
    [SEND, SCAN],
    'dynamodb:Scan on Table (verified)',
  ],
  [
    'a topic policy',
    {
      resources: `Policy: { Type: AWS::SNS::TopicPolicy, Properties: { Topics: [!Ref Topic], ${admit('sns:Publish')} } }`,
    },
    [call('sns', 'Publish', '@topic')],
    '',
  ],
  ['a table policy', { table: `ResourcePolicy: { ${admit('dynamodb:Query')} }` }, [INDEX], ''],
  [
    'an explicit deny',
    { statements: ["Effect: Deny, Action: 'sqs:*', Resource: '*'"] },
    [SEND, SCAN],
    'sqs:SendMessage on Queue (no fix); dynamodb:Scan on Table (verified)',
  ],
  [
    'an isolated subnet',
    ISOLATED,
    [HEAD, SCAN, SEND],
    'Web calls dynamodb:Scan on Table, but cannot reach dynamodb (verified); Web calls sqs:SendMessage on Queue, but cannot reach sqs (verified)',
  ],
  [
    'an isolated subnet and a proxy',
    { ...ISOLATED, variables: '{ Name: HTTPS_PROXY, Value: proxy }' },
    [SEND],
    '',
  ],
];

for (const [when, options, requests, expected] of CASES) {
  test(`evaluates the AWS calls of a container with ${when}`, async (t) => {
    const result = await deployCallers(t, buildTemplate(options), requests);
    const risks = result.stacks[0]?.onAws?.risks ?? [];
    assert.deepEqual(
      [result.verdict, summarize(result), risks.some((code) => code.startsWith('AWS-CALL'))],
      ['stable', expected, expected !== ''],
    );
  });
}

test('calls are evaluated for the instance roles of EC2 and App Runner', async (t) => {
  const role = (id: string, service: string, more = '') => `
  ${id}:
    Type: AWS::IAM::Role
    Properties: { ${more}
      AssumeRolePolicyDocument: { Statement: [{ Effect: Allow, Action: 'sts:AssumeRole', Principal: { Service: ${service}.amazonaws.com } }] } }`;
  const agent = 'arn:aws:iam::aws:policy/service-role/AmazonEC2ContainerServiceforEC2Role';
  const template = `
Resources:
  Queue: { Type: AWS::SQS::Queue }
  ${role('RunnerRole', 'tasks.apprunner')}${role('HostRole', 'ec2', `ManagedPolicyArns: ['${agent}'],`)}
  Runner:
    Type: AWS::AppRunner::Service
    Properties:
      InstanceConfiguration: { InstanceRoleArn: !GetAtt RunnerRole.Arn }
      SourceConfiguration:
        AutoDeploymentsEnabled: false
        ImageRepository: { ImageIdentifier: 'public.ecr.aws/a/web:1', ImageRepositoryType: ECR_PUBLIC }
  Cluster: { Type: AWS::ECS::Cluster, Properties: { ClusterName: main } }
  Profile: { Type: AWS::IAM::InstanceProfile, Properties: { Roles: [!Ref HostRole] } }
  Launch:
    Type: AWS::AutoScaling::LaunchConfiguration
    Properties: { InstanceType: t3.medium, IamInstanceProfile: !Ref Profile,
      UserData: { 'Fn::Base64': "#!/bin/bash\\necho ECS_CLUSTER=main >> /etc/ecs/ecs.config" },
      ImageId: '{{resolve:ssm:/aws/service/ecs/optimized-ami/amazon-linux-2023/recommended/image_id}}' }
  Hosts:
    Type: AWS::AutoScaling::AutoScalingGroup
    Properties: { MinSize: '1', MaxSize: '1', VPCZoneIdentifier: [subnet-0aa1], LaunchConfigurationName: !Ref Launch }
  Task: { Type: AWS::ECS::TaskDefinition, Properties: { ContainerDefinitions: [{ Name: app, Memory: 256, Image: 'web:1' }] } }
  Web: { Type: AWS::ECS::Service, DependsOn: Hosts, Properties: { Cluster: !Ref Cluster, TaskDefinition: !Ref Task, LaunchType: EC2 } }`;
  assert.deepEqual(
    summarize(await deployCallers(t, template, [SEND])).split('; '),
    ['Runner', 'Web'].map(
      (id) => `The instance role of ${id} does not allow sqs:SendMessage on Queue (verified)`,
    ),
  );
});

test('a secret in the name of a called resource is not reported', async (t) => {
  const result = await deployCallers(t, buildTemplate({}), [
    call('s3', 'PUT', '@bucket', `keys/${PASSWORD}`),
    call('secretsmanager', 'CreateSecret', PASSWORD),
  ]);
  assert.equal(summarize(result), 's3:PutObject on Files/keys/* and 1 more (no fix)');
  assert.ok(!JSON.stringify(result).includes(PASSWORD));
});

test('a CDK app gets grants and endpoints, also for the resources of another stack', async (t) => {
  const app = new App({ outdir: createTempDir(t) });
  const partitionKey = { name: 'id', type: aws_dynamodb.AttributeType.STRING };
  const table = new aws_dynamodb.TableV2(new Stack(app, 'Data'), 'Orders', { partitionKey });
  const stack = new Stack(app, 'Web');
  const subnetConfiguration = [{ name: 'own', subnetType: aws_ec2.SubnetType.PRIVATE_ISOLATED }];
  const vpc = new aws_ec2.Vpc(stack, 'Vpc', { subnetConfiguration });
  for (const name of ['ecr.api', 'ecr.dkr', 'sqs'])
    vpc.addInterfaceEndpoint(name, { service: new aws_ec2.InterfaceVpcEndpointAwsService(name) });
  vpc.addGatewayEndpoint('S3', { service: aws_ec2.GatewayVpcEndpointAwsService.S3 });
  const taskDefinition = new aws_ecs.FargateTaskDefinition(stack, 'Task');
  const repository = aws_ecr.Repository.fromRepositoryName(stack, 'Repository', 'web');
  const image = aws_ecs.ContainerImage.fromEcrRepository(repository);
  taskDefinition.addContainer('app', { image, environment: { TABLE: table.tableName } });
  new aws_s3.Bucket(stack, 'Files').grantRead(taskDefinition.taskRole);
  new aws_sqs.Queue(stack, 'Jobs').grantSendMessages(taskDefinition.taskRole);
  table.grantWriteData(taskDefinition.taskRole);
  const cluster = new aws_ecs.Cluster(stack, 'Cluster', {
    vpc: vpc as aws_ec2.IVpc,
  }) as aws_ecs.ICluster;
  new aws_ecs.FargateService(stack, 'Api', { cluster, taskDefinition, minHealthyPercent: 100 });
  const requests = [
    HEAD,
    SEND,
    SCAN,
    call('dynamodb', 'PutItem', '@table'),
    call('sqs', 'TagQueue', '@queue'),
  ];
  const result = await deployCallers(t, { target: app.synth().directory }, requests);
  const findings = result.diagnosis.filter(({ code }) => code.startsWith('AWS-CALL'));
  assert.deepEqual(
    findings.map(({ fix, cdkFix = [] }) => [fix?.tried.verdict, ...cdkFix.map(({ code }) => code)]),
    [
      [
        'stable',
        'orders.grantReadData(task.taskRole);',
        "task.taskRole.addToPrincipalPolicy(new iam.PolicyStatement({ actions: ['sqs:TagQueue'], resources: [jobs.queueArn] }));",
      ],
      [
        'stable',
        "vpc.addGatewayEndpoint('dynamodb', { service: ec2.GatewayVpcEndpointAwsService.DYNAMODB });",
      ],
    ],
  );
});
