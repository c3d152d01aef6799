import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { deploy, diff } from '../../../../src/features/index.ts';
import { createTempDir } from '../../../support/command.ts';

const LOGS = 'Logs: { Type: AWS::Logs::LogGroup, Properties: { LogGroupName: /shop/web } }';
const shop = (resources: string) => `
Resources:
  ${resources}
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      Cpu: 256
      Memory: 512
      NetworkMode: awsvpc
      RequiresCompatibilities: [FARGATE]
      ExecutionRoleArn: arn:aws:iam::000000000000:role/ecsTaskExecutionRole
      ContainerDefinitions:
        - Name: app
          Image: side
          LogConfiguration:
            LogDriver: awslogs
            Options: { awslogs-group: /shop/web, awslogs-region: us-east-1, awslogs-stream-prefix: web }
  Web:
    Type: AWS::ECS::Service
    Properties:
      TaskDefinition: !Ref Task
      LaunchType: FARGATE
      NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-1] } }
`;

const updates: readonly (readonly [what: string, beside: string, expected: RegExp])[] = [
  ['keeps what its tasks need', `${LOGS}\n  Topic: { Type: AWS::SNS::Topic }`, /^$/],
  [
    'removes the log group that they name',
    '',
    /^warning: Web may fail to start its next task: Log group \/shop\/web .* does not exist/,
  ],
  ['retains the log group', LOGS.replace('{', '{ DeletionPolicy: Retain,'), /^$/],
];

test('diff warns if an update removes a log group that an unchanged service needs for its next task', async (t) => {
  const folder = createTempDir(t);
  const stateDir = join(folder, 'state');
  const target = join(folder, 'shop.yml');
  writeFileSync(target, shop(LOGS));
  await deploy({ target, stateDir, predict: false });
  for (const [what, resources, expected] of updates) {
    writeFileSync(target, shop(resources));
    const notes: string[] = [];
    await diff({ target, stateDir, note: (text) => notes.push(text) });
    assert.match(notes.join('\n'), expected, what);
  }
});

const network = (zone: string, block = '10.0.1.0/24') => `
Resources:
  Vpc: { Type: AWS::EC2::VPC, Properties: { CidrBlock: 10.0.0.0/16 } }
  One: { Type: AWS::EC2::Subnet, Properties: { VpcId: !Ref Vpc, AvailabilityZone: ${zone}, CidrBlock: ${block} } }
`;

test('diff gives the reason that an update will fail, also in a nested stack', async (t) => {
  const folder = createTempDir(t);
  const stateDir = join(folder, 'state');
  const [target, above] = [join(folder, 'network.yml'), join(folder, 'all.yml')];
  const nesting =
    'Resources: { Net: { Type: AWS::CloudFormation::Stack, Properties: { TemplateURL: network.yml } } }';
  writeFileSync(target, network('us-east-1a'));
  writeFileSync(above, nesting);
  await deploy({ target, stateDir, predict: false });
  await deploy({ target: above, stateDir, predict: false });
  const noted = async (file: string) => {
    const notes: string[] = [];
    await diff({ target: file, stateDir, note: (text) => notes.push(text) });
    return notes.join('\n');
  };
  writeFileSync(target, network('us-east-1b'));
  assert.match(
    await noted(target),
    /^error: The update will fail: One: The CIDR '10.0.1.0\/24' conflicts/,
  );
  assert.match(await noted(above), /^error: The update will fail: all-Net-\w+\/One: The CIDR /);
  writeFileSync(target, network('us-east-1b', '10.0.2.0/24'));
  assert.deepEqual([await noted(target), await noted(above)], ['', '']);
});
