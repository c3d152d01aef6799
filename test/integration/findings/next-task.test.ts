import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { createTempDir, overcastJson } from '../../support/command.ts';
import { createSession, deployText } from '../../support/world.ts';

// CloudFormation deletes removed resources last and does not check services again, so the update
// succeeds but the next task cannot start (CloudFormation rule L34).

const NETWORK = `
  Vpc: { Type: AWS::EC2::VPC, Properties: { CidrBlock: 10.0.0.0/16 } }
  Gateway: { Type: AWS::EC2::InternetGateway }
  Attachment: { Type: AWS::EC2::VPCGatewayAttachment, Properties: { VpcId: !Ref Vpc, InternetGatewayId: !Ref Gateway } }
  One: { Type: AWS::EC2::Subnet, Properties: { VpcId: !Ref Vpc, CidrBlock: 10.0.1.0/24 } }
  Two: { Type: AWS::EC2::Subnet, Properties: { VpcId: !Ref Vpc, CidrBlock: 10.0.2.0/24 } }
  Table: { Type: AWS::EC2::RouteTable, Properties: { VpcId: !Ref Vpc } }
  OfOne: { Type: AWS::EC2::SubnetRouteTableAssociation, Properties: { SubnetId: !Ref One, RouteTableId: !Ref Table } }
  OfTwo: { Type: AWS::EC2::SubnetRouteTableAssociation, Properties: { SubnetId: !Ref Two, RouteTableId: !Ref Table } }
`;
const ROUTE = `  Route: { Type: AWS::EC2::Route, DependsOn: Attachment, Properties: { RouteTableId: !Ref Table, DestinationCidrBlock: 0.0.0.0/0, GatewayId: !Ref Gateway } }\n`;
const POLICY = `  Policy: { Type: AWS::IAM::Policy, Properties: { PolicyName: pull, Roles: [!Ref Role], PolicyDocument: { Statement: [{ Effect: Allow, Action: 'ecr:*', Resource: '*' }] } } }\n`;
const SERVICE = `
  Role: { Type: AWS::IAM::Role, Properties: { AssumeRolePolicyDocument: { Statement: [{ Effect: Allow, Principal: { Service: ecs-tasks.amazonaws.com }, Action: 'sts:AssumeRole' }] } } }
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      { Cpu: 256, Memory: 512, NetworkMode: awsvpc, RequiresCompatibilities: [FARGATE], ExecutionRoleArn: !GetAtt Role.Arn, ContainerDefinitions: [{ Name: app, Image: 000000000000.dkr.ecr.us-east-1.amazonaws.com/shop }, { Name: side, Image: side }] }
  Web:
    Type: AWS::ECS::Service
    Properties:
      TaskDefinition: !Ref Task
      LaunchType: FARGATE
      NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [!Ref One, !Ref Two], AssignPublicIp: ENABLED } }
`;
const whole = `Resources:${NETWORK}${ROUTE}${POLICY}${SERVICE}`;

test('rollback, and explain without a saved result, warn about the next task', (t) => {
  const folder = createTempDir(t);
  const run = (...args: string[]) => overcastJson([...args, '--state-dir', 'state'], folder).result;
  const deploy = (text: string, ...args: string[]) => {
    writeFileSync(join(folder, 'shop.yml'), text);
    return run('deploy', 'shop.yml', ...args);
  };
  const countWarnings = (command: string) =>
    run(command, 'shop').diagnosis.filter(({ title }) => title.includes('its next task')).length;
  const broken = whole.replace(ROUTE, '');
  deploy(whole);
  deploy(broken);
  rmSync(join(folder, 'state', 'results'), { recursive: true });
  assert.equal(countWarnings('explain'), 1);
  const overlap = `  Three: { Type: AWS::EC2::Subnet, Properties: { VpcId: !Ref Vpc, CidrBlock: 10.0.2.0/24 } }\n`;
  assert.equal(deploy(broken + overlap, '--disable-rollback').stacks[0]?.status, 'UPDATE_FAILED');
  assert.equal(countWarnings('rollback'), 1);
});

const rows = [
  { removed: 'nothing', by: '', expected: /^$/ },
  {
    removed: 'the policy of the role',
    by: POLICY,
    expected:
      /^warning Role Web may fail to start its next task: .+ role Role has no policy that allows ecr:GetAuthorizationToken\. .+$/,
  },
  {
    removed: 'the route of both subnets',
    by: ROUTE,
    expected:
      /^warning Table Web may fail to start its next task: The task cannot reach the ECR API \(ecr\.api\).+$/,
  },
];

for (const { removed, by, expected } of rows) {
  test(`checks the next task after a stable update that removes ${removed}`, async () => {
    const session = createSession();
    await deployText(session, whole);
    const text = `${whole.replace(by, '')}Outputs: { Table: { Value: !Ref Table } }\n`;
    const { result, findings } = await deployText(session, text);
    assert.equal(result.verdict, 'stable');
    const messages = findings.map(
      ({ severity, logicalId, title, hint }) => `${severity} ${logicalId} ${title}. ${hint}`,
    );
    assert.match(messages.join('\n'), expected);
  });
}

test('changing the logical ID of a policy deletes the inline policy with the same name', async () => {
  const session = createSession();
  await deployText(session, whole);
  const renamed = whole.replace('  Policy: {', '  Pulls: {');
  const { result, findings } = await deployText(session, renamed);
  assert.equal(result.verdict, 'stable');
  const gone =
    /role Role has no policy that allows \S+ \(deleting Policy also removed policy pull, which had the same name/;
  assert.match(findings[0]?.hint ?? '', gone);
  const fixed = renamed.replace('PolicyName: pull', 'PolicyName: pulls');
  assert.deepEqual((await deployText(session, fixed)).findings, []);
});

const EXECUTION = 'ExecutionRoleArn: arn:aws:iam::000000000000:role/ecsTaskExecutionRole,';
const named = (container: string, role = '') => `
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      { Cpu: 256, Memory: 512, NetworkMode: awsvpc, RequiresCompatibilities: [FARGATE], ${EXECUTION} ${role} ContainerDefinitions: [{ Name: app, Image: side, ${container} }] }
  Web:
    Type: AWS::ECS::Service
    Properties: { TaskDefinition: !Ref Task, LaunchType: FARGATE, NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-1] } } }
`;
const secret = (valueFrom: string) => `Secrets: [{ Name: KEY, ValueFrom: '${valueFrom}' }]`;
const SECRET_ARN = 'arn:aws:secretsmanager:us-east-1:000000000000:secret';

// Tasks use these resources by literal name, so there is no template dependency.
const referencedByName = [
  {
    removed: 'AWS::Logs::LogGroup, Properties: { LogGroupName: /shop/web }',
    task: named(
      'LogConfiguration: { LogDriver: awslogs, Options: { awslogs-group: /shop/web, awslogs-region: us-east-1, awslogs-stream-prefix: web } }',
    ),
    expected: /Log group \/shop\/web of container app does not exist/,
  },
  {
    removed: 'AWS::SSM::Parameter, Properties: { Name: /shop/key, Type: String, Value: a }',
    task: named(secret('/shop/key')),
    expected: /SSM parameter \/shop\/key does not exist/,
  },
  {
    removed: 'AWS::SecretsManager::Secret, Properties: { Name: shop/key, SecretString: a }',
    task: named(secret(`${SECRET_ARN}:shop/key`)),
    expected: /Secret shop\/key does not exist/,
  },
  {
    removed: 'AWS::ECR::Repository, Properties: { RepositoryName: shop }',
    task: named('').replace(
      'Image: side',
      "Image: '000000000000.dkr.ecr.us-east-1.amazonaws.com/shop:1'",
    ),
    expected: /Repository shop no longer exists\. .*deleted/,
  },
  {
    removed:
      "AWS::IAM::Role, Properties: { RoleName: shop-web, AssumeRolePolicyDocument: { Statement: [{ Effect: Allow, Principal: { Service: ecs-tasks.amazonaws.com }, Action: 'sts:AssumeRole' }] } }",
    task: named('', "TaskRoleArn: 'arn:aws:iam::000000000000:role/shop-web',"),
    expected: /role in TaskRoleArn.+ role \S+shop-web does not exist/,
  },
];

for (const { removed, task, expected } of referencedByName) {
  const [type] = removed.split(',');
  test(`warns when an update removes an ${type} that a task uses by name`, async () => {
    const session = createSession();
    const before = `Resources:\n  Named: { Type: ${removed} }${task}`;
    const deployed = await deployText(session, before);
    assert.deepEqual([deployed.result.verdict, deployed.findings], ['stable', []]);
    const retained = before.replace('Named: {', 'Named: { DeletionPolicy: Retain,');
    await deployText(session, `${retained}  Other: { Type: AWS::SNS::Topic }\n`);
    const after = await deployText(session, `Resources:${task}`);
    const others = after.findings.filter(({ code }) => code !== 'DATA-LOSS');
    assert.deepEqual(others, [], 'a retained resource still exists');

    const again = createSession();
    await deployText(again, before);
    const { result, findings } = await deployText(again, `Resources:${task}`);
    assert.equal(result.verdict, 'stable');
    assert.match(findings.map(({ title, hint }) => `${title}. ${hint}`).join('\n'), expected);
  });
}
