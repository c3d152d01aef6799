// @slow
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { deploy } from '../../../../../src/index.ts';
import { createTempDir } from '../../../../support/command.ts';

// Each failed precondition is reported at the property to change, with a fix.

interface Case {
  readonly name: string;
  /** Resources in addition to the role, task definition and service. */
  readonly more: string;
  /** Statements of the execution role. */
  readonly allowed?: readonly string[];
  readonly container?: string;
  readonly task?: string;
  readonly service?: string;
  readonly trusted?: string;
  readonly isSuggested?: true;
  /**
   * `message` matches the title and hint on separate lines. `added` matches the lines that the fix
   * adds.
   */
  readonly expected: readonly [code: string, message: RegExp, line: string, added: RegExp];
}

const ROOT = "AWS: 'arn:aws:iam::000000000000:root'";
const key = (principal: string, more = '') => `
  Key:
    Type: AWS::KMS::Key
    Properties:
      KeyPolicy:
        Statement:
          - { Effect: Allow, Principal: { ${principal} }, Action: 'kms:*', Resource: '*' }
${more}`;
const SECRET = `
  Secret:
    Type: AWS::SecretsManager::Secret
    Properties: { KmsKeyId: !Ref Key, GenerateSecretString: {} }
`;
const PASSWORD = '          Secrets: [{ Name: PASSWORD, ValueFrom: !Ref Secret }]\n';
const LOGS = "{ Effect: Allow, Action: 'logs:*', Resource: '*' }";
const READ = "{ Effect: Allow, Action: 'secretsmanager:GetSecretValue', Resource: '*' }";
const DECRYPT = "{ Effect: Allow, Action: 'kms:Decrypt', Resource: '*' }";

const DECRYPT_GRANT =
  /^- PolicyName: TaskStart .* Action: kms:Decrypt Resource: - !GetAtt Key\.Arn$/;

const INCOMPLETE_KEY = `Secrets: [{ Name: A, ValueFrom: !Sub '\${Secret}:a' }]`;
const DOUBLE_SLASH =
  "Secrets: [{ Name: PASSWORD, ValueFrom: 'arn:aws:ssm:us-east-1:000000000000:parameter//shop/db' }]";
const FILES = `
  Files: { Type: AWS::EFS::FileSystem }
  Target:
    Type: AWS::EFS::MountTarget
    Properties: { FileSystemId: !Ref Files, SubnetId: subnet-0aa10bb2, SecurityGroups: [sg-0aa10bb2] }
`;

const MANAGED = `
  Cluster: { Type: AWS::ECS::Cluster }
  Infrastructure:
    Type: AWS::IAM::Role
    Properties:
      AssumeRolePolicyDocument:
        Statement:
          - { Effect: Allow, Action: 'sts:AssumeRole', Principal: { Service: ecs.amazonaws.com } }
      ManagedPolicyArns: [arn:aws:iam::aws:policy/AmazonECSInfrastructureRolePolicyForManagedInstances]
  Machine:
    Type: AWS::IAM::Role
    Properties:
      AssumeRolePolicyDocument:
        Statement:
          - { Effect: Allow, Action: 'sts:AssumeRole', Principal: { Service: ec2.amazonaws.com } }
      ManagedPolicyArns: [arn:aws:iam::aws:policy/AmazonECSInstanceRolePolicyForManagedInstances]
  Profile: { Type: AWS::IAM::InstanceProfile, Properties: { Roles: [!Ref Machine] } }
  Provider:
    Type: AWS::ECS::CapacityProvider
    Properties:
      ClusterName: !Ref Cluster
      ManagedInstancesProvider:
        InfrastructureRoleArn: !GetAtt Infrastructure.Arn
        InstanceLaunchTemplate:
          Ec2InstanceProfileArn: !GetAtt Profile.Arn
          NetworkConfiguration: { Subnets: [subnet-0aa10bb2], SecurityGroups: [sg-0aa10bb2] }
`;

const cases: readonly Case[] = [
  {
    name: '6.132: a role that can read a secret but not use its key',
    more: key(ROOT) + SECRET,
    allowed: [READ],
    container: PASSWORD,
    expected: [
      'TASK-NOT-ALLOWED',
      /Secret for PASSWORD in container app, but role Role has no policy that allows kms:Decrypt on Key\./,
      'Properties:',
      DECRYPT_GRANT,
    ],
  },
  {
    name: '6.132: a role that can use only another key',
    more: key(ROOT) + SECRET,
    allowed: [READ, DECRYPT.replace("'*'", "'arn:aws:kms:*:*:key/other'")],
    container: PASSWORD,
    expected: [
      'TASK-NOT-ALLOWED',
      /policy own of role Role allows kms:Decrypt only on other resources, not on Key\./,
      "- { Effect: Allow, Action: 'kms:Decrypt', Resource: 'arn:aws:kms:*:*:key/other' }",
      DECRYPT_GRANT,
    ],
  },
  {
    name: '6.132: a key policy that does not delegate to the account',
    isSuggested: true,
    more: key("AWS: 'arn:aws:iam::000000000000:role/admin'") + SECRET,
    allowed: [READ, DECRYPT],
    container: PASSWORD,
    expected: [
      'TASK-NOT-ALLOWED',
      /the KeyPolicy of Key does not grant kms:Decrypt to role Role or its account, /,
      'KeyPolicy:',
      /^- Effect: Allow Principal: AWS: .+:root' Action: kms:\* Resource: '\*'$/,
    ],
  },
  {
    name: 'a log group whose key CloudWatch Logs may not use',
    isSuggested: true,
    more: `${key(ROOT)}
  Log:
    Type: AWS::Logs::LogGroup
    Properties: { KmsKeyId: !GetAtt Key.Arn }
`,
    expected: [
      'RESOURCE-FAILED',
      /^Log \(AWS::Logs::LogGroup\) failed: The specified KMS key .*\n/,
      'Log:',
      /Service: !Sub 'logs\..+ Action: - kms:Encrypt\* .+:log-group:\*'$/,
    ],
  },
  {
    name: 'a secret whose key is disabled',
    more: key(ROOT, '      Enabled: false\n') + SECRET,
    expected: [
      'RESOURCE-FAILED',
      /^Secret \(AWS::SecretsManager::Secret\) failed: Secrets Manager can't encrypt .*\n/,
      'Secret:',
      /^Enabled: true$/,
    ],
  },
  {
    name: '6.137: an environment file that the role may not read',
    more: '  Files: { Type: AWS::S3::Bucket }\n',
    container:
      '          EnvironmentFiles: [{ Type: s3, Value: !Join [/, [!GetAtt Files.Arn, web.env]] }]\n',
    expected: [
      'TASK-NOT-ALLOWED',
      /the environment file Files\/web\.env, but role Role has no policy that allows s3:Get/,
      'Properties:',
      /- !Sub '.+\/web\.env' .+ Action: s3:GetBucketLocation Resource: - !GetAtt Files\.Arn$/,
    ],
  },
  {
    name: '6.138: a file system that requires IAM authorization',
    more: `
  Files:
    Type: AWS::EFS::FileSystem
    Properties:
      FileSystemPolicy: { Statement: [{ Effect: Allow, Principal: { AWS: !GetAtt Role.Arn }, Action: 'elasticfilesystem:Client*' }] }
  Target:
    Type: AWS::EFS::MountTarget
    Properties: { FileSystemId: !Ref Files, SubnetId: subnet-0aa10bb2, SecurityGroups: [sg-0aa10bb2] }
`,
    task: `      TaskRoleArn: !GetAtt Role.Arn
      Volumes:
        - Name: files
          EFSVolumeConfiguration: { FilesystemId: !Ref Files }
`,
    expected: [
      'TASK-NOT-ALLOWED',
      /^The policy of file system Files does not allow anonymous, unencrypted mounts/,
      'EFSVolumeConfiguration: { FilesystemId: !Ref Files }',
      /TransitEncryption: ENABLED, AuthorizationConfig: \{ IAM: ENABLED \}/,
    ],
  },
  {
    name: '6.138: a directory in a new file system',
    isSuggested: true,
    more: FILES,
    task: `      Volumes:
        - Name: files
          EFSVolumeConfiguration: { FilesystemId: !Ref Files, RootDirectory: /shop }
`,
    expected: [
      'TASK-LACKS',
      /^Directory \/shop does not exist in file system Files\nA new file system is empty\./,
      'EFSVolumeConfiguration: { FilesystemId: !Ref Files, RootDirectory: /shop }',
      /RootDirectory: \/ \}/,
    ],
  },
  {
    name: '6.138: an access point without CreationInfo',
    more: `${FILES}
  Point:
    Type: AWS::EFS::AccessPoint
    Properties:
      FileSystemId: !Ref Files
      PosixUser: { Uid: '1000', Gid: '1000' }
      RootDirectory: { Path: /shop }
`,
    task: `      Volumes:
        - Name: files
          EFSVolumeConfiguration:
            FilesystemId: !Ref Files
            TransitEncryption: ENABLED
            AuthorizationConfig: { AccessPointId: !Ref Point }
`,
    expected: [
      'TASK-LACKS',
      /^Directory \/shop does not exist in file system Files\nA new file system is empty\./,
      'RootDirectory: { Path: /shop }',
      /CreationInfo: \{ OwnerUid: '1000', OwnerGid: '1000', Permissions: '0755' \}/,
    ],
  },
  {
    name: "6.132: a secret's JSON key without trailing colons",
    more: '  Secret: { Type: AWS::SecretsManager::Secret, Properties: { SecretString: \'{"a":"b"}\' } }\n',
    allowed: [READ],
    container: `          ${INCOMPLETE_KEY}\n`,
    expected: [
      'TASK-LACKS',
      /^Incomplete secret ARN for A in container app\nThe JSON key in .+:a must be followed by /,
      INCOMPLETE_KEY,
      /ValueFrom: !Sub '?\$\{Secret\}:a::'?/,
    ],
  },
  {
    name: '6.113: a security group that allows only outbound database traffic gets no fix',
    isSuggested: true,
    more: `
  Group:
    Type: AWS::EC2::SecurityGroup
    Properties:
      GroupDescription: tasks
      VpcId: vpc-0aa10bb2
      SecurityGroupEgress:
        - { IpProtocol: tcp, FromPort: 5432, ToPort: 5432, CidrIp: 10.0.0.0/16 }
`,
    task: `      Cpu: 256
      Memory: 512
      NetworkMode: awsvpc
      RequiresCompatibilities: [FARGATE]
`,
    service: `      LaunchType: FARGATE
      NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-0aa10bb2], SecurityGroups: [!Ref Group] } }
`,
    expected: [
      'TASK-CANNOT-REACH',
      /^The task cannot reach the internet\n.+ to pull image .+ Group does not allow outbound TCP 443/,
      'SecurityGroupEgress:',
      /^$/,
    ],
  },
  {
    name: 'a service that does not wait for the attachment that adds a key to its secret',
    more: `
  Secret:
    Type: AWS::SecretsManager::Secret
    Properties: { GenerateSecretString: { SecretStringTemplate: '{"username":"app"}', GenerateStringKey: password } }
  Database:
    Type: AWS::RDS::DBInstance
    Properties: { DBInstanceClass: db.t4g.micro, Engine: postgres, AllocatedStorage: '20', MasterUsername: app, MasterUserPassword: !Sub '{{resolve:secretsmanager:\${Secret}:SecretString:password}}' }
  Attached:
    Type: AWS::SecretsManager::SecretTargetAttachment
    Properties: { SecretId: !Ref Secret, TargetId: !Ref Database, TargetType: AWS::RDS::DBInstance }
`,
    allowed: [READ],
    container: `          Secrets: [{ Name: HOST, ValueFrom: !Sub '\${Secret}:host::' }]\n`,
    service: `      DeploymentConfiguration: { DeploymentCircuitBreaker: { Enable: true, Rollback: true } }\n`,
    expected: [
      'CREATED-TOO-EARLY',
      /^Web may be created before Attached\nSecret has no host key until then/,
      `Secrets: [{ Name: HOST, ValueFrom: !Sub '\${Secret}:host::' }]`,
      /^DependsOn: - Attached$/,
    ],
  },
  {
    name: '6.130: a parameter ARN with an extra slash',
    more: '',
    allowed: [
      "{ Effect: Allow, Action: 'ssm:GetParameters', Resource: 'arn:aws:ssm:*:*:parameter/shop/*' }",
    ],
    container: `          ${DOUBLE_SLASH}\n`,
    expected: [
      'TASK-LACKS',
      /^Invalid parameter ARN for PASSWORD in container app\n.+ starts with two slashes/,
      DOUBLE_SLASH,
      /ValueFrom: !Sub '.+:parameter\/shop\/db'/,
    ],
  },
  {
    name: '4.64: a lifecycle hook whose role may not call its function',
    more: `
  Smoke:
    Type: AWS::Lambda::Function
    Properties:
      Role: arn:aws:iam::000000000000:role/smoke
      Runtime: nodejs20.x
      Handler: index.handler
      Code: { ZipFile: '' }
  Hooks:
    Type: AWS::IAM::Role
    Properties:
      AssumeRolePolicyDocument: { Statement: { Effect: Allow, Principal: { Service: ecs.amazonaws.com }, Action: 'sts:AssumeRole' } }
`,
    service: `      DeploymentConfiguration:
        LifecycleHooks: [{ HookTargetArn: !GetAtt Smoke.Arn, RoleArn: !GetAtt Hooks.Arn, LifecycleStages: [PRE_SCALE_UP] }]
`,
    expected: [
      'TASK-NOT-ALLOWED',
      /hook at PRE_SCALE_UP\n.*but role Hooks has no policy that allows lambda:InvokeFunction\./,
      'Properties:',
      /- PolicyName: LifecycleHooks .* Action: lambda:InvokeFunction Resource: - !GetAtt Smoke\.Arn/,
    ],
  },
  {
    name: '5.21: a role that trusts only EC2',
    more: '',
    trusted: 'ec2.amazonaws.com',
    expected: [
      'TASK-NOT-ALLOWED',
      /role Role does not trust ecs-tasks\.amazonaws\.com \(it trusts ec2\.amazonaws\.com\)/,
      'AssumeRolePolicyDocument:',
      /^- Effect: Allow Principal: Service: ecs-tasks\.amazonaws\.com Action: sts:AssumeRole$/,
    ],
  },
  {
    name: '7.38: a managed instance role whose name the AWS managed policy does not cover',
    more: MANAGED,
    service:
      '      Cluster: !Ref Cluster\n      CapacityProviderStrategy: [{ CapacityProvider: !Ref Provider, Weight: 1 }]\n',
    expected: [
      'TASK-NOT-ALLOWED',
      /to launch managed instances, but policy AmazonECSInfrastructureRolePolicyForManagedInstances of role Infrastructure allows iam:PassRole only on other resources, not on Machine\./,
      'Properties:',
      /Action: iam:PassRole Resource: - !GetAtt Machine\.Arn$/,
    ],
  },
];

const template = (one: Case) => `
Resources:
  Role:
    Type: AWS::IAM::Role
    Properties:
      AssumeRolePolicyDocument:
        Statement:
          - { Effect: Allow, Action: 'sts:AssumeRole', Principal: { Service: ${one.trusted ?? 'ecs-tasks.amazonaws.com'} } }
      Policies:
        - PolicyName: own
          PolicyDocument:
            Statement:
${[LOGS, ...(one.allowed ?? [])].map((text) => `              - ${text}\n`).join('')}  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      ExecutionRoleArn: !GetAtt Role.Arn
${one.task ?? ''}      ContainerDefinitions:
        - Name: app
          Image: 'app:1'
          Memory: 64
${one.container ?? ''}  Web:
    Type: AWS::ECS::Service
    Properties:
      TaskDefinition: !Ref Task
${one.service ?? ''}${one.more}`;

for (const row of cases) {
  test(row.name, async (t) => {
    const folder = createTempDir(t);
    const target = join(folder, 'web.yml');
    writeFileSync(target, template(row));
    const { result } = await deploy({
      target,
      stateDir: join(folder, 'state'),
      runtime: 'simulation',
    });
    const [first] = result.diagnosis.filter(({ severity }) => severity === 'error');
    const [code, message, line, added] = row.expected;
    assert.equal(first?.code, code, first?.title);
    assert.match(`${first?.title}\n${first?.hint}`, message);
    const sourceLine = template(row).split('\n')[(first?.where?.line ?? 0) - 1];
    assert.equal(sourceLine?.trim(), line);
    const fix = row.isSuggested ? first?.suggestedFix : first?.fix;
    const lines = fix?.diff.split('\n').filter((text) => text.startsWith('+')) ?? [];
    assert.match(lines.map((text) => text.slice(1).trim()).join(' '), added);
    assert.equal(fix?.tried.verdict, added.test('') ? undefined : 'stable');
  });
}
