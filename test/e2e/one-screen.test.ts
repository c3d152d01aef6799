import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { renderResult } from '../../src/output/render/index.ts';
import type { ResultDocument } from '../../src/output/result/index.ts';
import { createTempDir, overcastJson } from '../support/command.ts';

const CRASH = '--scenario templates/crash-loop.scenario.yml';
/** The last deployment of each sample has one fault. */
const SAMPLES = [
  [`crash-loop.yml ${CRASH}`],
  [`crash-loop-no-breaker.yml ${CRASH}`],
  ['migration.yml --scenario templates/migration.scenario.yml'],
  ['tutorial/web.yml --invent'],
  ['host-port-rollout-before.yml', 'host-port-rollout-after.yml'],
];

const UNREADABLE_SECRET = `Resources:
  Db:
    Type: AWS::RDS::DBInstance
    Properties: { Engine: postgres, DBInstanceClass: db.t3.micro, AllocatedStorage: '20', MasterUsername: app, ManageMasterUserPassword: true }
  ExecRole:
    Type: AWS::IAM::Role
    Properties:
      AssumeRolePolicyDocument:
        Statement: [{ Effect: Allow, Principal: { Service: ecs-tasks.amazonaws.com }, Action: sts:AssumeRole }]
  Cluster: { Type: AWS::ECS::Cluster }
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      RequiresCompatibilities: [FARGATE]
      NetworkMode: awsvpc
      Cpu: '256'
      Memory: '512'
      ExecutionRoleArn: !GetAtt ExecRole.Arn
      ContainerDefinitions:
        - Name: web
          Image: nginx:1.27
          Secrets: [{ Name: DB_PASSWORD, ValueFrom: !Sub '\${Db.MasterUserSecret.SecretArn}:password::' }]
  Service:
    Type: AWS::ECS::Service
    Properties:
      Cluster: !Ref Cluster
      LaunchType: FARGATE
      TaskDefinition: !Ref Task
      NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-0aa1], AssignPublicIp: ENABLED } }
`;

for (const steps of SAMPLES) {
  test(`the fault of ${steps.at(-1)} takes at most 25 lines of 80 columns`, (t) => {
    const folder = createTempDir(t);
    const common = ['--stack-name', 'web', '--state-dir', join(folder, 'state')];
    const result = steps
      .map((step) => overcastJson(['deploy', ...`templates/${step}`.split(' '), ...common]).result)
      .at(-1);
    assert.ok(result);
    assertOneScreen(result);
  });
}

test('a fault with a long message of AWS and a long fix takes at most 25 lines', (t) => {
  const folder = createTempDir(t);
  writeFileSync(join(folder, 'stack.yml'), UNREADABLE_SECRET);
  const { result } = overcastJson(
    ['deploy', 'stack.yml', '--capabilities', 'CAPABILITY_IAM'],
    folder,
  );
  assert.match(assertOneScreen(result), /read Db\.MasterUserSecret\.SecretArn .*Verified fix/s);
});

function assertOneScreen(result: ResultDocument): string {
  const text = renderResult(result, { color: 0, verbose: false, width: 80 });
  const lines = text.trimEnd().split('\n');
  assert.ok(lines.length <= 25, text);
  assert.ok(
    lines.every((line) => line.length <= 80),
    text,
  );
  assert.match(
    text,
    /^error\[[A-Z-]+\]: .*^ {2}--> \S+\.yml:.*^ {2}help: .*_FAILED at .*\n {2}\S/ms,
  );
  assert.doesNotMatch(text, /arn:aws|ecs-svc\/|[\da-f]{32}/);
  return text;
}
