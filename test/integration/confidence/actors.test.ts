import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { deploy } from '../../../src/features/index.ts';
import { createTempDir } from '../../support/command.ts';

const ref = (Ref: string) => ({ Ref });
const arn = (id: string) => ({ 'Fn::GetAtt': [id, 'Arn'] });
const sub = (text: string) => ({ 'Fn::Sub': text.replaceAll('<', '${').replaceAll('>', '}') });
const aws = (type: string, Properties = {}, DependsOn: string[] = []) => ({
  Type: `AWS::${type}`,
  Properties,
  DependsOn,
});
const custom = (properties: object, DependsOn: string[] = [], Type = 'Custom::Setup') => ({
  Type,
  DependsOn,
  Properties: {
    ServiceToken: 'arn:aws:lambda:us-east-1:000000000000:function:setup',
    ...properties,
  },
});
const role = (service: string, Action: string, Resource: unknown) =>
  aws('IAM::Role', {
    AssumeRolePolicyDocument: {
      Statement: [
        {
          Effect: 'Allow',
          Action: 'sts:AssumeRole',
          Principal: { Service: `${service}.amazonaws.com` },
        },
      ],
    },
    Policies: [
      { PolicyName: 'own', PolicyDocument: { Statement: [{ Effect: 'Allow', Action, Resource }] } },
    ],
  });
/** A custom resource whose function and role are in the template. */
const handler = (action: string, resource: unknown, input = {}, settings = {}) => ({
  SetupRole: role('lambda', action, resource),
  SetupFunction: aws('Lambda::Function', {
    Role: arn('SetupRole'),
    Runtime: 'python3.13',
    Handler: 'index.run',
    Code: { ZipFile: 'pass' },
    ...settings,
  }),
  Setup: custom({ ServiceToken: arn('SetupFunction'), ...input }),
});

interface Stack {
  readonly resources: { readonly [id: string]: { readonly DependsOn: readonly string[] } };
  readonly container?: object;
  readonly task?: object;
  readonly service?: object;
  readonly child?: object;
  /** The resources of another stack, which is deployed first. */
  readonly earlier?: object;
}

/** Deploys a service that waits for every resource which does not wait for it. */
async function run(
  t: TestContext,
  { resources, container = {}, task = {}, service = {}, child = {}, earlier }: Stack,
) {
  const Resources = {
    Cluster: aws('ECS::Cluster'),
    Run: role('ecs-tasks', '*', '*'),
    Task: aws('ECS::TaskDefinition', {
      NetworkMode: 'awsvpc',
      Cpu: '256',
      Memory: '512',
      ExecutionRoleArn: arn('Run'),
      ContainerDefinitions: [{ Name: 'app', Image: 'app:1', ...container }],
      ...task,
    }),
    Web: aws(
      'ECS::Service',
      {
        Cluster: ref('Cluster'),
        TaskDefinition: ref('Task'),
        LaunchType: 'FARGATE',
        NetworkConfiguration: { AwsvpcConfiguration: { Subnets: ['subnet-0aa1'] } },
        ...service,
      },
      Object.keys(resources).filter((id) => !resources[id]?.DependsOn.includes('Web')),
    ),
    ...resources,
  };
  const folder = createTempDir(t);
  const target = join(folder, 'web.json');
  const Parameters = {
    Ami: {
      Type: 'AWS::SSM::Parameter::Value<AWS::EC2::Image::Id>',
      Default: '/aws/service/ecs/optimized-ami/amazon-linux-2023/recommended/image_id',
    },
  };
  writeFileSync(target, JSON.stringify({ Parameters, Resources }));
  writeFileSync(join(folder, 'child.json'), JSON.stringify(child));
  const options = {
    stateDir: join(folder, 'state'),
    runtime: 'simulation',
    capabilities: ['CAPABILITY_NAMED_IAM'],
    predict: false,
  } as const;
  if (earlier !== undefined) {
    const first = join(folder, 'setup.json');
    writeFileSync(first, JSON.stringify({ Resources: earlier }));
    await deploy({ ...options, target: first });
  }
  const { result } = await deploy({ ...options, target });
  const codes = result.diagnosis
    .filter(({ severity }) => severity !== 'note')
    .map(({ code }) => code);
  return {
    outcome: [result.verdict, ...new Set(codes)].join(' '),
    assumed: JSON.stringify(result.assumptions),
  };
}

const Login = aws('SecretsManager::Secret', { Name: 'shop/login', SecretString: '{"user":"a"}' });
const secret = (resources: Stack['resources'], more = {}) => ({
  resources: { Login, ...resources },
  container: { Secrets: [{ Name: 'URL', ValueFrom: sub('<Login>:url::') }] },
  ...more,
});
const PUT = 'secretsmanager:PutSecretValue';
const SECRET = { Secret: ref('Login') };
const sdkCall = (action: string) => ({
  Setup: custom(
    {
      Create: {
        'Fn::Join': ['', [`{"action":"${action}","parameters":{"SecretId":"`, ref('Login'), '"}}']],
      },
    },
    [],
    'Custom::AWS',
  ),
});
const nested = (value: object) => ({
  Child: aws('CloudFormation::Stack', { TemplateURL: 'child.json', Parameters: { Target: value } }),
});
const child = {
  Parameters: { Target: { Type: 'String' } },
  Resources: { Setup: custom({ Target: ref('Target') }) },
};
const topic = (DependsOn: string[]) =>
  aws(
    'SNS::Topic',
    { DisplayName: sub('{{resolve:secretsmanager:<Login>:SecretString:url}}') },
    DependsOn,
  );

const image = (resources: Stack['resources'], name = 'mirror/shop/web') => ({
  resources: { Images: aws('ECR::Repository', { RepositoryName: name }), ...resources },
  container: { Image: `000000000000.dkr.ecr.us-east-1.amazonaws.com/${name}:1` },
});
const CACHE = {
  Setup: aws('ECR::PullThroughCacheRule', {
    EcrRepositoryPrefix: 'mirror',
    UpstreamRegistryUrl: 'public.ecr.aws',
  }),
};

const isolated = (resources: Stack['resources'], container = {}) => ({
  container,
  resources: {
    Vpc: aws('EC2::VPC', { CidrBlock: '10.0.0.0/16', EnableDnsHostnames: true }),
    Subnet: aws('EC2::Subnet', { VpcId: ref('Vpc'), CidrBlock: '10.0.0.0/24' }),
    Table: aws('EC2::RouteTable', { VpcId: ref('Vpc') }),
    Link: aws('EC2::SubnetRouteTableAssociation', {
      SubnetId: ref('Subnet'),
      RouteTableId: ref('Table'),
    }),
    ...resources,
  },
  service: { NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [ref('Subnet')] } } },
});
const ENDPOINTS = Object.fromEntries(
  ['ecr.api', 'ecr.dkr', 's3'].map((name, index) => [
    `Endpoint${index}`,
    aws('EC2::VPCEndpoint', {
      VpcId: ref('Vpc'),
      ServiceName: `com.amazonaws.us-east-1.${name}`,
      VpcEndpointType: 'Interface',
      PrivateDnsEnabled: true,
      SubnetIds: [ref('Subnet')],
    }),
  ]),
);
const route = (DestinationCidrBlock: string, target: object) =>
  aws('EC2::Route', { RouteTableId: ref('Table'), DestinationCidrBlock, ...target });
const HUB = { ToHub: route('10.0.0.0/8', { TransitGatewayId: 'tgw-0aa1' }) };
const closedGroup = (resources: Stack['resources']) => ({
  resources: {
    Group: aws('EC2::SecurityGroup', {
      GroupDescription: 'Tasks',
      VpcId: 'vpc-0aa1',
      SecurityGroupEgress: [{ IpProtocol: 'tcp', FromPort: 1, ToPort: 1, CidrIp: '0.0.0.0/0' }],
    }),
    ...resources,
  },
  service: {
    NetworkConfiguration: {
      AwsvpcConfiguration: { Subnets: ['subnet-0aa1'], SecurityGroups: [ref('Group')] },
    },
  },
});
const weakRole = (resources: Stack['resources']) => ({
  resources: { Run: role('ecs-tasks', 'logs:*', '*'), ...resources },
  container: { Secrets: [{ Name: 'URL', ValueFrom: '/shop/url' }] },
});

const hosts = (
  commands: string[],
  needs: object,
  resources = {},
  ImageId: object | string = ref('Ami'),
) => ({
  resources: {
    Host: aws('EC2::Instance', {
      ImageId,
      InstanceType: 't3.medium',
      IamInstanceProfile: 'host',
      UserData: {
        'Fn::Base64': {
          'Fn::Sub': [
            '#cloud-config',
            'runcmd:',
            `echo ECS_CLUSTER=\${Cluster} >> /etc/ecs/ecs.config`,
            ...commands,
          ]
            .map((line, index) => (index < 2 ? line : `  - ${line}`))
            .join('\n'),
        },
      },
    }),
    ...resources,
  },
  task: needs,
  service: { LaunchType: 'EC2' },
});
const DRIVER = { Volumes: [{ Name: 'data', DockerVolumeConfiguration: { Driver: 'acme/disks' } }] };
const TIER = { PlacementConstraints: [{ Type: 'memberOf', Expression: 'attribute:tier == web' }] };

const namedSecret = (Name: string, input: object) =>
  secret({
    Login: aws('SecretsManager::Secret', { Name, SecretString: '{"user":"a"}' }),
    Setup: custom(input),
  });
const pipeline = (Category: string) => ({
  Setup: aws('CodePipeline::Pipeline', {
    RoleArn: 'arn:aws:iam::000000000000:role/release',
    ArtifactStore: { Type: 'S3', Location: 'shop-artifacts' },
    Stages: [
      ['Source', 'S3', { S3Bucket: 'shop-artifacts' }],
      [Category, 'ECR', { RepositoryName: ref('Images') }],
    ].map(([category, Provider, Configuration], index) => ({
      Name: `Stage${index}`,
      Actions: [
        {
          Name: `Action${index}`,
          ActionTypeId: { Category: category, Owner: 'AWS', Provider, Version: '1' },
          Configuration,
        },
      ],
    })),
  }),
});
const uses = (container: object, input: object) => ({
  resources: { Setup: custom(input) },
  container,
});
const PARAMETER = { Secrets: [{ Name: 'URL', ValueFrom: '/shop/url' }] };
const FILE = { EnvironmentFiles: [{ Type: 's3', Value: 'arn:aws:s3:::shop-settings/web.env' }] };
const LOGS = {
  LogConfiguration: {
    LogDriver: 'awslogs',
    Options: {
      'awslogs-group': '/shop/web',
      'awslogs-region': 'us-east-1',
      'awslogs-stream-prefix': 'web',
    },
  },
};
const weakHost = (resources: object) => {
  const stack = hosts(
    [],
    {},
    {
      HostRole: role('ec2', 'logs:*', '*'),
      Profile: aws('IAM::InstanceProfile', {
        InstanceProfileName: 'host',
        Roles: [ref('HostRole')],
      }),
      ...resources,
    },
  );
  stack.resources.Host.DependsOn.push('Profile');
  return stack;
};
const closedDatabase = (resources: Stack['resources']) => ({
  ...closedGroup({
    Group: aws('EC2::SecurityGroup', { GroupDescription: 'Tasks', VpcId: 'vpc-0aa1' }),
    Closed: aws('EC2::SecurityGroup', { GroupDescription: 'Data', VpcId: 'vpc-0aa1' }),
    Data: aws('RDS::DBInstance', {
      Engine: 'postgres',
      DBInstanceClass: 'db.t4g.micro',
      AllocatedStorage: '20',
      MasterUsername: 'shop',
      ManageMasterUserPassword: true,
      VPCSecurityGroups: [ref('Closed')],
    }),
    ...resources,
  }),
  container: { Environment: [{ Name: 'DB_HOST', Value: sub('<Data.Endpoint.Address>') }] },
});

const BY_SETUP = /\(Setup is not run/;
const assumed = [
  ['a custom resource is given the secret', secret({ Setup: custom(SECRET) })],
  ['an SDK call writes the secret', secret(sdkCall('putSecretValue'))],
  [
    "the handler's environment has the secret",
    secret(handler(PUT, '*', {}, { Environment: { Variables: SECRET } })),
  ],
  ["only the handler's policy names the secret", secret(handler(PUT, ref('Login')))],
  [
    "the handler's policy has a prefix of the secret",
    secret(handler(PUT, 'arn:aws:secretsmanager:*:*:secret:shop/*')),
  ],
  ['a nested stack fills the secret', secret(nested(ref('Login')), { child })],
  [
    'a dynamic reference follows the custom resource',
    { resources: { Login, Setup: custom(SECRET), Topic: topic(['Setup']) } },
  ],
  ['a custom resource is given a one-word secret name', namedSecret('shop', { SecretId: 'shop' })],
  [
    'another stack fills the secret',
    secret({}, { earlier: { Setup: custom({ Fills: 'shop/login' }) } }),
  ],
  ['a pipeline pushes the image', image(pipeline('Build'))],
  ['a custom resource is given the parameter', uses(PARAMETER, { Name: '/shop/url' })],
  ['a custom resource is given the bucket', uses(FILE, { To: 's3://shop-settings/web.env' })],
  ['a custom resource is given the log group', uses(LOGS, { Group: '/shop/web' })],
  [
    'a custom resource is given the instance role',
    weakHost({ Setup: custom({ Role: ref('HostRole') }) }),
    /ecs:RegisterContainerInstance \(Setup is not run/,
  ],
  [
    "a custom resource is given the database's security group",
    closedDatabase({ Setup: custom({ Group: ref('Closed') }) }),
    /Web can connect to \S+:5432 \(Setup is not run/,
  ],
  ['a cache rule covers the new repository', image(CACHE)],
  ['a nested stack pushes the image', { ...image(nested(ref('Images'))), child }],
  [
    'a custom resource is given the route table',
    isolated({ Setup: custom({ Table: ref('Table') }) }),
  ],
  [
    'a custom resource is given the security group',
    closedGroup({ Setup: custom({ Group: ref('Group') }) }),
  ],
  ['a handler may attach a policy to the role', weakRole(handler('iam:PutRolePolicy', arn('Run')))],
  [
    'the subnet has a route to a hub with a private registry',
    isolated(HUB, { Image: 'images.example.com/app:1' }),
    /on a private network/,
  ],
  [
    'the subnet may use the endpoints of a hub',
    isolated(HUB, image({}).container),
    /resolves to a VPC endpoint/,
  ],
  [
    'a VPN gateway propagates routes',
    isolated({
      Learned: aws('EC2::VPNGatewayRoutePropagation', {
        RouteTableIds: [ref('Table')],
        VpnGatewayId: 'vgw-0aa1',
      }),
    }),
    /propagated/,
  ],
  [
    'cloud-config installs the plugin in list form',
    hosts(['[docker, plugin, install, acme/disks]'], DRIVER),
    /^(?!.*docker-plugin)/,
  ],
  [
    'user data runs a script file',
    hosts(['/opt/shop/prepare.sh'], DRIVER),
    /acme\/disks \(their user data/,
  ],
  [
    'a custom AMI may have the plugin',
    hosts([], DRIVER, {}, 'ami-0aa1'),
    /acme\/disks \(their AMI/,
  ],
  [
    'an association runs commands',
    hosts([], DRIVER, { Setup: aws('SSM::Association', { Name: 'AWS-RunShellScript' }) }),
    /acme\/disks \(Setup/,
  ],
  [
    'user data calls PutAttributes',
    hosts(['aws ecs put-attributes --attributes name=tier,value=web'], TIER),
    /their user data may set/,
  ],
  [
    'a handler may set attributes',
    hosts([], TIER, handler('ecs:PutAttributes', '*', { Cluster: ref('Cluster') })),
    /Setup may set/,
  ],
] as const;

for (const [when, stack, assumption = BY_SETUP] of assumed) {
  test(`the stack is stable if ${when}`, async (t) => {
    const result = await run(t, stack);
    assert.equal(result.outcome, 'stable');
    assert.match(result.assumed, assumption);
  });
}

const LACKS = /^would-hang TASK-LACKS/;
const UNREACHABLE = /^would-hang TASK-CANNOT-REACH/;
const reported = [
  ['the custom resource waits for the service', secret({ Setup: custom(SECRET, ['Web']) }), LACKS],
  [
    "the secret's name is a word in a host name",
    namedSecret('app', { Domain: 'app.example.com' }),
    LACKS,
  ],
  ["the secret's name is an unrelated value", namedSecret('shop', { Project: 'shop' }), LACKS],
  [
    'a custom resource is given a longer name',
    namedSecret('shop/db', { Secret: 'shop/db/admin' }),
    LACKS,
  ],
  [
    'another stack fills another secret',
    secret({}, { earlier: { Setup: custom({ Fills: 'shop/other' }) } }),
    LACKS,
  ],
  [
    'a pipeline only has the repository as a source',
    image(pipeline('Source')),
    /^stable IMAGE-NOT-PULLED$/,
  ],
  [
    'a custom resource is given another log group',
    uses(LOGS, { Group: '/shop/web/audit' }),
    /LOG|TASK-LACKS/,
  ],
  ['nothing changes the instance role', weakHost({}), /^would-hang/],
  ["nothing opens the database's security group", closedDatabase({}), /CONNECTION-BLOCKED/],
  ['an SDK call only reads the secret', secret(sdkCall('getSecretValue')), LACKS],
  [
    'the handler can only read the secret',
    secret(handler('secretsmanager:Get*', '*', SECRET)),
    LACKS,
  ],
  ['the handler can write any secret but is not given this one', secret(handler(PUT, '*')), LACKS],
  [
    'a custom resource is given only a value of the secret',
    secret({
      Setup: custom({ User: sub('{{resolve:secretsmanager:<Login>:SecretString:user}}') }),
    }),
    LACKS,
  ],
  [
    'a dynamic reference does not wait for the custom resource',
    { resources: { Login, Setup: custom(SECRET), Topic: topic([]) } },
    /^failed/,
  ],
  [
    'the repository is outside the cache rule',
    image(CACHE, 'shop/web'),
    /^stable IMAGE-NOT-PULLED$/,
  ],
  [
    'the image is pushed after the service',
    image({ Setup: custom({ To: ref('Images') }, ['Web']) }),
    /^stable IMAGE-NOT-PULLED$/,
  ],
  [
    'a build can only pull the image',
    image(handler('ecr:BatchGetImage', '*', { From: ref('Images') })),
    /^stable IMAGE-NOT-PULLED$/,
  ],
  [
    'a cache is used without internet access',
    isolated({ ...CACHE, ...ENDPOINTS }, image({}).container),
    /^stable TASK-CANNOT-REACH$/,
  ],
  [
    'a custom resource is given only the VPC',
    isolated({ Setup: custom({ Vpc: ref('Vpc') }) }),
    UNREACHABLE,
  ],
  [
    'the route to a hub does not cover a public registry',
    isolated(HUB, { Image: 'ghcr.io/shop/app:1' }),
    UNREACHABLE,
  ],
  [
    'the CDK only restricts the security group',
    closedGroup({ Setup: custom({ Group: ref('Group') }, [], 'Custom::VpcRestrictDefaultSG') }),
    UNREACHABLE,
  ],
  [
    'a handler can only pass the role',
    weakRole(handler('iam:PassRole', '*', { Role: arn('Run') })),
    /^would-hang TASK-NOT-ALLOWED/,
  ],
  [
    'user data installs another plugin',
    hosts(['[docker, plugin, install, acme/tapes]', 'yum install -y jq'], DRIVER),
    /^would-hang/,
  ],
  ['nothing sets the attribute', hosts(['mkdir /data'], TIER), /^would-hang/],
] as const;

for (const [when, stack, outcome] of reported) {
  test(`the problem is reported if ${when}`, async (t) => {
    assert.match((await run(t, stack)).outcome, outcome);
  });
}
