import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { AgentAccess } from '../../../../src/aws/ecs/placement/index.ts';
import { registerTaskDefinition } from '../../../../src/aws/ecs/task-definition-registration.ts';
import { checkTaskPreconditions } from '../../../../src/aws/ecs/task-start/index.ts';
import { putResource } from '../../../../src/aws/resources/index.ts';
import type { JsonObject } from '../../../../src/base/common/index.ts';
import { createEcsWorld, getEcsContext } from '../../../support/ecs-world.ts';

// 6.17: the network access and permissions that a task needs in order to start. Routing and policy
// evaluation have their own tests. These check which calls ECS makes, and with which role.

type Account = ReturnType<typeof getEcsContext>['account'];
type Arrange = (account: Account) => void;

const ROLE = 'arn:aws:iam::000000000000:role/run';
const ECR = '000000000000.dkr.ecr.us-east-1.amazonaws.com/shop/web:1';
const SECRET = 'arn:aws:secretsmanager:us-east-1:000000000000:secret:shop/db-AbCdEf';

/** Creates the role `run` with the given permissions. */
function role(actions: readonly string[], trusted = 'ecs-tasks.amazonaws.com'): Arrange {
  const statement = (more: JsonObject) => ({ Statement: [{ Effect: 'Allow', ...more }] });
  return ({ other }) => {
    putResource(other, 'AWS::IAM::Role', 'run', {
      RoleName: 'run',
      Arn: ROLE,
      AssumeRolePolicyDocument: statement({
        Action: 'sts:AssumeRole',
        Principal: { Service: trusted },
      }),
      Policies: [
        { PolicyName: 'own', PolicyDocument: statement({ Action: [...actions], Resource: '*' }) },
      ],
    });
  };
}

const subnet =
  (kind: 'public' | 'nat' | 'isolated'): Arrange =>
  ({ ec2 }) => {
    ec2.subnets['subnet-1'] = kind;
  };

/** Creates a file system, with a mount target in `zone` if one is given. */
function fileSystem(zone?: string): Arrange {
  return ({ other }) => {
    putResource(other, 'AWS::EFS::FileSystem', 'fs-1', { FileSystemId: 'fs-1' });
    for (const [id, AvailabilityZone] of [
      ['subnet-1', 'a'],
      ['subnet-2', 'b'],
    ] as const) {
      putResource(other, 'AWS::EC2::Subnet', id, {
        SubnetId: id,
        AvailabilityZone,
        VpcId: 'vpc-1',
      });
    }
    if (zone === undefined) return;
    const SubnetId = zone === 'a' ? 'subnet-1' : 'subnet-2';
    const target = { FileSystemId: 'fs-1', SubnetId, SecurityGroups: ['sg-outside'] };
    putResource(other, 'AWS::EFS::MountTarget', 'fsmt-1', target);
  };
}

/** Creates a KMS key. Its default key policy delegates access to the account's IAM policies. */
const key =
  (more: JsonObject = {}): Arrange =>
  ({ other }) => {
    const Arn = KEY;
    putResource(other, 'AWS::KMS::Key', 'key-1', { KeyId: 'key-1', Arn, ...more });
    putResource(other, 'AWS::KMS::Alias', 'alias/shop', { TargetKeyId: 'key-1' });
  };
const allowing = (principal: string): JsonObject => ({
  Statement: [{ Effect: 'Allow', Principal: { AWS: principal }, Action: 'kms:*', Resource: '*' }],
});
const KEY = 'arn:aws:kms:us-east-1:000000000000:key/key-1';

/** Creates a secret with the given JSON keys. */
const secret =
  (keys: readonly string[], KmsKeyId?: string): Arrange =>
  ({ other }) => {
    const SecretString = JSON.stringify(Object.fromEntries(keys.map((one) => [one, 'x'])));
    const properties = { Id: SECRET, Name: 'shop/db', SecretString };
    putResource(other, 'AWS::SecretsManager::Secret', SECRET, {
      ...properties,
      ...(KmsKeyId !== undefined && { KmsKeyId }),
    });
  };

/** Creates a bucket that is encrypted with a KMS key. */
const bucket =
  (KMSMasterKeyID: string): Arrange =>
  ({ other }) => {
    const encryption = {
      ServerSideEncryptionByDefault: { SSEAlgorithm: 'aws:kms', KMSMasterKeyID },
    };
    const BucketEncryption = { ServerSideEncryptionConfiguration: [encryption] };
    putResource(other, 'AWS::S3::Bucket', 'shop', { BucketName: 'shop', BucketEncryption });
  };

const noBuckets: Arrange = ({ s3 }) => {
  s3.assumesOthers = false;
};
const READ = ['secretsmanager:GetSecretValue'];
const FILE = ['s3:GetBucketLocation', 's3:GetObject'];
const PASSWORD = { secrets: [{ name: 'PASSWORD', valueFrom: SECRET }] };
const LOGIN = { repositoryCredentials: { credentialsParameter: SECRET } };
const ENVIRONMENT = { environmentFiles: [{ type: 's3', value: 'arn:aws:s3:::shop/web.env' }] };
const ROUTER = {
  logConfiguration: { logDriver: 'awsfirelens' },
  firelensConfiguration: {
    type: 'fluentbit',
    options: { 'config-file-type': 's3', 'config-file-value': 'arn:aws:s3:::shop/extra.conf' },
  },
};

/** Gives the file system `fs-1` a policy with one Allow statement. */
const fileSystemPolicy =
  (statement: JsonObject): Arrange =>
  ({ other }) => {
    putResource(other, 'AWS::EFS::FileSystem', 'fs-1', {
      FileSystemId: 'fs-1',
      Arn: FILE_SYSTEM_ARN,
      FileSystemPolicy: { Statement: [{ Effect: 'Allow', Resource: '*', ...statement }] },
    });
  };
const FILE_SYSTEM_ARN = 'arn:aws:elasticfilesystem:us-east-1:000000000000:file-system/fs-1';
const MOUNT = 'elasticfilesystem:ClientMount';

/** An EFS volume, mounted with the task role if `iam` is ENABLED and anonymously otherwise. */
const efsVolume = (iam: 'ENABLED' | 'DISABLED', accessPointId?: string): JsonObject => ({
  taskRoleArn: ROLE,
  volumes: [
    {
      name: 'data',
      efsVolumeConfiguration: {
        filesystemId: 'fs-1',
        transitEncryption: 'ENABLED',
        authorizationConfig: { iam, ...(accessPointId !== undefined && { accessPointId }) },
      },
    },
  ],
});

const anonymousEfsVolume = {
  volumes: [{ name: 'data', efsVolumeConfiguration: { filesystemId: 'fs-1' } }],
};
const PULL = ['ecr:GetAuthorizationToken', 'ecr:BatchGetImage', 'ecr:GetDownloadUrlForLayer'];

const logs = (more: JsonObject) => ({
  logConfiguration: {
    logDriver: 'awslogs',
    options: {
      'awslogs-group': '/shop',
      'awslogs-region': 'us-east-1',
      'awslogs-stream-prefix': 'app',
      ...more,
    },
  },
});
const LOGS = logs({});
const AUTO_CREATED_LOGS = logs({ 'awslogs-create-group': 'true' });
const logGroup: Arrange = ({ other }) => {
  putResource(other, 'AWS::Logs::LogGroup', '/shop', { LogGroupName: '/shop' });
};

/** Creates a pull-through cache rule for the ECR prefix `hub/`. */
const cache =
  (UpstreamRegistryUrl: string): Arrange =>
  ({ other }) => {
    const rule = { EcrRepositoryPrefix: 'hub', UpstreamRegistryUrl };
    putResource(other, 'AWS::ECR::PullThroughCacheRule', 'hub', rule);
  };
const CACHED = ECR.replace('shop/web', 'hub/library/nginx');
const IMPORT_UPSTREAM = ['ecr:BatchImportUpstreamImage', 'ecr:CreateRepository'];

/** Creates an isolated subnet with the VPC endpoints needed to pull from ECR. */
const endpoints: Arrange = (account) => {
  subnet('isolated')(account);
  for (const name of ['ecr.api', 'ecr.dkr', 's3']) {
    putResource(account.other, 'AWS::EC2::VPCEndpoint', name, {
      VpcId: 'vpc-1',
      ServiceName: `com.amazonaws.us-east-1.${name}`,
      VpcEndpointType: 'Interface',
      PrivateDnsEnabled: true,
      SubnetIds: ['subnet-1'],
    });
  }
};

/** An instance in a subnet, with the role `host`. */
function onInstance(name: string): AgentAccess {
  const own = { subnet: name, securityGroups: [], publicIp: false };
  return { interface: own, instanceProfile: 'host' };
}

function instanceRole(actions: readonly string[]): Arrange {
  return ({ other }) => {
    const own = { Statement: [{ Effect: 'Allow', Action: [...actions], Resource: '*' }] };
    putResource(other, 'AWS::IAM::InstanceProfile', 'host', { Roles: ['host'] });
    putResource(other, 'AWS::IAM::Role', 'host', {
      RoleName: 'host',
      Arn: ROLE.replace('run', 'host'),
      Policies: [{ PolicyName: 'own', PolicyDocument: own }],
    });
  };
}

/** A managed EBS volume, which ECS creates with an infrastructure role. */
const VOLUMES = [{ name: 'data', managedEBSVolume: { roleArn: ROLE, sizeInGiB: 20 } }];

interface Case {
  readonly name: string;
  readonly account: readonly Arrange[];
  readonly container?: JsonObject;
  readonly definition?: JsonObject;
  readonly publicIp?: boolean;
  readonly launchType?: 'EC2';
  readonly agentSide?: AgentAccess;
  readonly hasNoExecutionRole?: true;
  readonly platformVersion?: string;
  readonly volumes?: readonly JsonObject[];
  /** Matches the failure's kind, ECS reason and location. Undefined if the task starts. */
  readonly expected: RegExp | undefined;
}

const cases: readonly Case[] = [
  {
    name: '5.21: fails if the role does not trust ecs-tasks.amazonaws.com',
    account: [role([], 'ec2.amazonaws.com')],
    expected:
      /^permission ECS was unable to assume the role '.+\/run'.* AWS::IAM::Role run AssumeRolePolicyDocument$/,
  },
  {
    name: '6.131: fails if the role lacks ecr:GetAuthorizationToken',
    account: [role(['logs:*'])],
    container: { image: ECR },
    expected:
      /^permission ResourceInitializationError: .+ecr:GetAuthorizationToken.+ AWS::IAM::Role run $/,
  },
  {
    name: '6.131: starts if the role can pull from ECR',
    account: [role(PULL)],
    container: { image: ECR },
    expected: undefined,
  },
  {
    name: '6.112: fails if the role can authenticate to ECR but not read the image',
    account: [role(['ecr:GetAuthorizationToken'])],
    container: { image: ECR },
    expected: /^permission CannotPullContainerError: .+denied: .+ecr:BatchGetImage/,
  },
  {
    name: 'a registry at a private address needs no internet egress',
    account: [subnet('isolated')],
    container: { image: '10.0.0.77:5000/shop:1' },
    expected: undefined,
  },
  {
    name: '6.112: a public image needs no permission',
    account: [role([])],
    expected: undefined,
  },
  {
    name: '6.113: fails in a public subnet without a public IP',
    account: [subnet('public')],
    expected:
      /^network CannotPullContainerError: .+i\/o timeout AWS::ECS::Service web NetworkConfiguration,AwsvpcConfiguration,AssignPublicIp$/,
  },
  {
    name: '6.113: starts in a public subnet with a public IP',
    account: [subnet('public')],
    publicIp: true,
    expected: undefined,
  },
  {
    name: '6.113: starts in a subnet with a NAT gateway',
    account: [subnet('nat')],
    expected: undefined,
  },
  {
    name: '6.131: fails in an isolated subnet that cannot reach ECR',
    account: [subnet('isolated')],
    container: { image: ECR },
    expected: /^network ResourceInitializationError: .+ecr registry auth/,
  },
  {
    name: '6.133: fails in an isolated subnet that cannot reach Parameter Store',
    account: [subnet('isolated')],
    container: { secrets: [{ name: 'PASSWORD', valueFrom: '/shop/db' }] },
    expected: /^network ResourceInitializationError: .+unable to retrieve secrets from ssm/,
  },
  {
    name: '6.135: on EC2, a missing log group fails the log driver',
    account: [
      ({ logs }) => {
        logs.assumesOthers = false;
      },
    ],
    launchType: 'EC2',
    container: LOGS,
    expected: /^missing CannotStartContainerError: .+failed to initialize logging driver/,
  },
  {
    name: "on EC2, the image pull does not use the task's subnet",
    account: [subnet('isolated')],
    launchType: 'EC2',
    expected: undefined,
  },
  {
    name: "6.113: on EC2, the pull fails if the instance's subnet is isolated",
    account: [subnet('isolated')],
    launchType: 'EC2',
    agentSide: onInstance('subnet-1'),
    expected: /^network CannotPullContainerError: .+i\/o timeout AWS::EC2::Subnet subnet-1 $/,
  },
  {
    name: "on EC2, the pull succeeds if only the task's subnet is isolated",
    account: [subnet('isolated')],
    launchType: 'EC2',
    agentSide: onInstance('subnet-2'),
    expected: undefined,
  },
  {
    name: '6.131: without an execution role, fails if the instance role cannot pull from ECR',
    account: [instanceRole(['logs:*'])],
    hasNoExecutionRole: true,
    container: { image: ECR },
    launchType: 'EC2',
    agentSide: onInstance('subnet-2'),
    expected: /^permission .+ecr:GetAuthorizationToken.+ AWS::IAM::Role host $/,
  },
  {
    name: '6.131: without an execution role, starts if the instance role can pull from ECR',
    account: [instanceRole(PULL)],
    hasNoExecutionRole: true,
    container: { image: ECR },
    launchType: 'EC2',
    agentSide: onInstance('subnet-2'),
    expected: undefined,
  },
  {
    name: '6.134: on EC2, starts if only the instance role can write logs',
    account: [role([]), instanceRole(['logs:*'])],
    container: LOGS,
    launchType: 'EC2',
    agentSide: onInstance('subnet-2'),
    expected: undefined,
  },
  {
    name: '6.134: on EC2, fails if neither role can write logs',
    account: [role([]), instanceRole(PULL)],
    container: LOGS,
    launchType: 'EC2',
    agentSide: onInstance('subnet-2'),
    expected: /^permission CannotStartContainerError: .+logs:CreateLogStream/,
  },
  {
    name: '6.132: fails if the role cannot read the secret',
    account: [role(PULL)],
    container: { secrets: [{ name: 'PASSWORD', valueFrom: SECRET }] },
    expected:
      /^permission ResourceInitializationError: .+unable to retrieve secret from asm.+secretsmanager:GetSecretValue/,
  },
  {
    name: '6.134: fails if the role lacks logs:CreateLogStream',
    account: [role(PULL)],
    container: LOGS,
    expected:
      /^permission ResourceInitializationError: failed to validate logger args: .+logs:CreateLogStream/,
  },
  {
    name: '6.134: awslogs-create-group fails if the role lacks logs:CreateLogGroup',
    account: [role(['logs:CreateLogStream'])],
    container: AUTO_CREATED_LOGS,
    expected: /^permission .+ failed to create Cloudwatch log group: .+logs:CreateLogGroup/,
  },
  {
    name: '6.134: awslogs-create-group needs no logs:CreateLogGroup if the group exists',
    account: [role(['logs:CreateLogStream']), logGroup],
    container: AUTO_CREATED_LOGS,
    expected: undefined,
  },
  {
    name: '6.110: a pull-through cache fails if the role cannot import upstream images',
    account: [role(PULL), cache('registry-1.docker.io')],
    container: { image: CACHED },
    expected: /^permission CannotPullContainerError: .+: not found AWS::IAM::Role run $/,
  },
  {
    name: '6.110: a pull-through cache works if the role can import upstream images',
    account: [role([...PULL, ...IMPORT_UPSTREAM]), cache('registry-1.docker.io')],
    container: { image: CACHED },
    expected: undefined,
  },
  {
    name: '6.110: a pull-through cache fails for a Docker Hub image without library/',
    account: [role([...PULL, ...IMPORT_UPSTREAM]), cache('registry-1.docker.io')],
    container: { image: CACHED.replace('library/', '') },
    expected: /^missing CannotPullContainerError: .+ ContainerDefinitions,0,Image$/,
  },
  {
    name: '6.110: a pull-through cache of Docker Hub is assumed to work with only VPC endpoints',
    account: [role([...PULL, ...IMPORT_UPSTREAM]), cache('registry-1.docker.io'), endpoints],
    container: { image: CACHED },
    expected: undefined,
  },
  {
    name: '6.110: a pull-through cache of another ECR region works with only VPC endpoints',
    account: [
      role([...PULL, ...IMPORT_UPSTREAM]),
      cache('000000000000.dkr.ecr.eu-west-1.amazonaws.com'),
      endpoints,
    ],
    container: { image: CACHED },
    expected: undefined,
  },
  {
    name: 'fails if the role cannot read the environment file',
    account: [role(PULL)],
    container: { environmentFiles: [{ type: 's3', value: 'arn:aws:s3:::shop/web.env' }] },
    expected: /^permission ResourceInitializationError: failed to download env files: /,
  },
  {
    name: 'fails if the file system has no mount target',
    account: [fileSystem()],
    definition: anonymousEfsVolume,
    expected: /^missing ResourceInitializationError: .+Failed to resolve "fs-1\.efs/,
  },
  {
    name: 'fails if the mount target is in another zone',
    account: [fileSystem('b')],
    definition: anonymousEfsVolume,
    expected: /^missing ResourceInitializationError: .+Failed to resolve "fs-1\.efs/,
  },
  {
    name: "starts if the mount target is in the task's zone",
    account: [fileSystem('a')],
    definition: anonymousEfsVolume,
    publicIp: true,
    expected: undefined,
  },
  {
    name: "6.132: fails if the role cannot use the secret's KMS key",
    account: [key(), secret(['a'], KEY), role(READ)],
    container: PASSWORD,
    expected:
      /^permission ResourceInitializationError: .+AccessDeniedException: Access to KMS is not allowed AWS::IAM::Role run $/,
  },
  {
    name: "6.132: starts if the role can use the secret's KMS key",
    account: [key(), secret(['a'], 'alias/shop'), role([...READ, 'kms:Decrypt'])],
    container: PASSWORD,
    publicIp: true,
    expected: undefined,
  },
  {
    name: '6.132: fails if the key policy allows neither the role nor its account',
    account: [
      key({ KeyPolicy: allowing('arn:aws:iam::000000000000:role/admin') }),
      ...[secret(['a'], KEY), role([...READ, 'kms:Decrypt'])],
    ],
    container: PASSWORD,
    expected: /^permission .+Access to KMS is not allowed AWS::KMS::Key key-1 KeyPolicy$/,
  },
  {
    name: '6.132: a key policy that allows the role is sufficient',
    account: [key({ KeyPolicy: allowing(ROLE) }), secret(['a'], KEY), role(READ)],
    container: PASSWORD,
    expected: undefined,
  },
  {
    name: '6.132: an AWS managed key needs no KMS permission',
    account: [secret(['a'], 'alias/aws/secretsmanager'), role(READ)],
    container: PASSWORD,
    expected: undefined,
  },
  {
    name: '6.132: a key outside the template is assumed to allow the role',
    account: [secret(['a'], 'alias/elsewhere'), role(READ)],
    container: PASSWORD,
    expected: undefined,
  },
  {
    name: "6.132: fails if the secret's KMS key is disabled",
    account: [key({ Enabled: false }), secret(['a'], KEY), role([...READ, 'kms:*'])],
    container: PASSWORD,
    expected: /^missing .+DecryptionFailure: .+ AWS::KMS::Key key-1 Enabled$/,
  },
  {
    name: '6.136: fails if the role cannot read the repository credentials',
    account: [secret(['username', 'password']), role([])],
    container: LOGIN,
    expected:
      /^permission ResourceInitializationError: .+unable to get registry auth from asm.+secretsmanager:GetSecretValue/,
  },
  {
    name: '6.136: starts if the role can read the repository credentials',
    account: [secret(['username', 'password']), role(READ)],
    container: LOGIN,
    expected: undefined,
  },
  {
    name: '6.136: fails if the repository credentials have no password',
    account: [secret(['username', 'token']), role(READ)],
    container: LOGIN,
    expected:
      /^missing .+AuthorizationData is malformed, empty field AWS::ECS::TaskDefinition \S+ ContainerDefinitions,0,RepositoryCredentials,CredentialsParameter$/,
  },
  {
    name: "6.137: fails if the role cannot use the environment file's KMS key",
    account: [key(), bucket(KEY), role(FILE)],
    container: ENVIRONMENT,
    expected:
      /^permission ResourceInitializationError: failed to download env files: .+kms:Decrypt on resource: \S+key-1/,
  },
  {
    name: "6.137: starts if the role can use the environment file's KMS key",
    account: [key(), bucket(KEY), role([...FILE, 'kms:Decrypt'])],
    container: ENVIRONMENT,
    expected: undefined,
  },
  {
    name: '6.137: on Fargate, an environment file needs no s3:GetBucketLocation',
    account: [role(['s3:GetObject'])],
    container: ENVIRONMENT,
    expected: undefined,
  },
  {
    name: '6.137: on EC2, an environment file needs no s3:GetBucketLocation',
    account: [role(['s3:GetObject'])],
    container: ENVIRONMENT,
    launchType: 'EC2',
    expected: undefined,
  },
  {
    name: "6.137: fails if the environment file's bucket does not exist",
    account: [noBuckets, role(FILE)],
    container: ENVIRONMENT,
    expected: /^missing .+NoSuchBucket.+ ContainerDefinitions,0,EnvironmentFiles,0,Value$/,
  },
  {
    name: '6.137: fails if the role cannot read the FireLens configuration file',
    account: [role([])],
    container: ROUTER,
    launchType: 'EC2',
    expected:
      /^permission ResourceInitializationError: unable to download firelens s3 config file: .+s3:GetObject/,
  },
  {
    name: '6.138: fails if the file system policy does not allow the task role',
    account: [
      fileSystem('a'),
      fileSystemPolicy({
        Principal: { AWS: 'arn:aws:iam::000000000000:role/other' },
        Action: MOUNT,
      }),
      role([]),
    ],
    definition: efsVolume('ENABLED'),
    publicIp: true,
    expected: /^permission .+access denied by server while mounting.+ AWS::IAM::Role run $/,
  },
  {
    name: '6.138: starts if the file system policy allows the task role',
    account: [
      fileSystem('a'),
      fileSystemPolicy({ Principal: { AWS: ROLE }, Action: MOUNT }),
      role([]),
    ],
    definition: efsVolume('ENABLED'),
    publicIp: true,
    expected: undefined,
  },
  {
    name: '6.138: fails if the file system policy requires a role and IAM authorization is disabled',
    account: [
      fileSystem('a'),
      fileSystemPolicy({ Principal: { AWS: ROLE }, Action: MOUNT }),
      role([MOUNT]),
    ],
    definition: efsVolume('DISABLED'),
    publicIp: true,
    expected: /^permission .+access denied by server.+ Volumes,0,EFSVolumeConfiguration$/,
  },
  {
    name: '6.138: a file system without a policy allows every client',
    account: [fileSystem('a'), role([])],
    definition: efsVolume('ENABLED'),
    publicIp: true,
    expected: undefined,
  },
  {
    name: '6.139: fails if the infrastructure role does not trust ecs.amazonaws.com',
    account: [role(['ec2:*'])],
    hasNoExecutionRole: true,
    volumes: VOLUMES,
    expected:
      /^permission ECS was unable to assume the configured ECS Infrastructure Role .+ AssumeRolePolicyDocument$/,
  },
  {
    name: '6.139: fails if the infrastructure role cannot create volumes',
    account: [role(['logs:*'], 'ecs.amazonaws.com')],
    hasNoExecutionRole: true,
    volumes: VOLUMES,
    expected: /^permission ECS was unable to assume the configured .+ AWS::IAM::Role run $/,
  },
  {
    name: '6.139: starts if the infrastructure role can create volumes',
    account: [role(['ec2:*'], 'ecs.amazonaws.com')],
    hasNoExecutionRole: true,
    volumes: VOLUMES,
    expected: undefined,
  },
  {
    name: "6.139: starts if the infrastructure role has the managed policy's aws:RequestTag condition",
    account: [
      ({ other }) => {
        const allows = { Effect: 'Allow', Resource: 'arn:aws:ec2:*:*:volume/*' };
        const tagged = { StringEquals: { 'aws:RequestTag/AmazonECSManaged': 'true' } };
        const Statement = [{ ...allows, Action: 'ec2:CreateVolume', Condition: tagged }];
        const trust = { Action: 'sts:AssumeRole', Principal: { Service: 'ecs.amazonaws.com' } };
        putResource(other, 'AWS::IAM::Role', 'run', {
          RoleName: 'run',
          Arn: ROLE,
          AssumeRolePolicyDocument: { Statement: [{ Effect: 'Allow', ...trust }] },
          Policies: [{ PolicyName: 'own', PolicyDocument: { Statement } }],
        });
      },
    ],
    hasNoExecutionRole: true,
    volumes: VOLUMES,
    expected: undefined,
  },
  {
    name: '6.138: fails if the access point belongs to another file system',
    account: [
      ...[fileSystem('a'), role([MOUNT])],
      ({ other }) => {
        putResource(other, 'AWS::EFS::AccessPoint', 'fsap-1', { FileSystemId: 'fs-2' });
      },
    ],
    definition: efsVolume('ENABLED', 'fsap-1'),
    publicIp: true,
    expected: /^missing .+access denied by server.+,AuthorizationConfig,AccessPointId$/,
  },
];

for (const one of cases) {
  test(`6.96: ${one.name}`, () => {
    const context = getEcsContext(createEcsWorld());
    for (const arrange of one.account) arrange(context.account);
    const definition = registerTaskDefinition(context, {
      family: 'web',
      networkMode: 'awsvpc',
      cpu: '256',
      memory: '512',
      requiresCompatibilities: [one.launchType ?? 'FARGATE'],
      ...(one.hasNoExecutionRole ? {} : { executionRoleArn: ROLE }),
      containerDefinitions: [{ name: 'app', image: 'web:1', ...one.container }],
      ...one.definition,
    });
    const { publicIp = false, launchType = 'FARGATE', platformVersion = 'LATEST' } = one;
    const assignPublicIp = publicIp ? 'ENABLED' : 'DISABLED';
    const [failure] = checkTaskPreconditions(context, {
      definition,
      launchType,
      platformVersion,
      subnet: 'subnet-1',
      service: 'web' as never,
      agentSide: one.agentSide ?? null,
      volumes: [...(one.volumes ?? [])],
      network: { awsvpcConfiguration: { subnets: ['subnet-1'], assignPublicIp } },
    });
    const { type, id, path } = failure?.at ?? {};
    const summary = failure && `${failure.kind} ${failure.reason} ${type} ${id} ${path?.join(',')}`;
    if (one.expected === undefined) assert.equal(summary, undefined);
    else assert.match(summary ?? 'it starts', one.expected);
  });
}

test('6.96: services that share a task definition are checked separately by platform version and name', () => {
  const context = getEcsContext(createEcsWorld());
  role(PULL)(context.account);
  subnet('isolated')(context.account);
  for (const name of ['ecr.dkr', 's3']) {
    putResource(context.account.other, 'AWS::EC2::VPCEndpoint', name, {
      VpcId: 'vpc-1',
      ServiceName: `com.amazonaws.us-east-1.${name}`,
      PrivateDnsEnabled: true,
      ...(name === 's3' ? {} : { VpcEndpointType: 'Interface', SubnetIds: ['subnet-1'] }),
    });
  }
  const definition = registerTaskDefinition(context, {
    family: 'web',
    networkMode: 'awsvpc',
    cpu: '256',
    memory: '512',
    requiresCompatibilities: ['FARGATE'],
    executionRoleArn: ROLE,
    containerDefinitions: [{ name: 'app', image: ECR }],
  });
  const check = (platformVersion: string, service: string) =>
    checkTaskPreconditions(context, {
      definition,
      launchType: 'FARGATE',
      platformVersion,
      subnet: 'subnet-1',
      agentSide: null,
      service: service as never,
      network: { awsvpcConfiguration: { subnets: ['subnet-1'] } },
    });
  const [old] = check('1.3.0', 'old');
  const [current] = check('1.4.0', 'new');
  assert.notEqual(current, undefined);
  assert.notEqual(old?.reason, current?.reason);
  subnet('public')(context.account);
  putResource(context.account.other, 'AWS::EC2::VPC', 'vpc-2', { VpcId: 'vpc-2' }); // invalidates cached results
  const serviceIds = ['one', 'two'].map((name) => check('1.4.0', name)[0]?.at?.id);
  assert.deepEqual(serviceIds, ['one', 'two'], 'each failure is located at its own service');
});
