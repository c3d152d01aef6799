import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createSession, deployText, ENV_KEY } from '../../../support/world.ts';

const TEMPLATE = `
Resources:
  Errors:
    Type: AWS::CloudWatch::Alarm
    Properties:
      { ComparisonOperator: GreaterThanThreshold, EvaluationPeriods: 1, Threshold: 1, MetricName: Errors,
        Namespace: Web, Statistic: Sum, Period: 60 }
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      RequiresCompatibilities: [FARGATE]
      NetworkMode: awsvpc
      Cpu: '256'
      Memory: '512'
      ContainerDefinitions: [{ Name: app, Image: 'web:1' }]
  Web:
    Type: AWS::ECS::Service
    Properties:
      TaskDefinition: !Ref Task
      LaunchType: FARGATE
      DeploymentConfiguration:
        Alarms: { AlarmNames: [!Ref Errors], Enable: true, Rollback: false }
      NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-0aa1] } }
`;

const alarms: readonly [when: string, change: string, verdict: string, ignored: boolean][] = [
  ['before the operation', '{ during: before, state: ALARM }', 'stable', true],
  ['before it is created', '{ after: 0s, state: ALARM }', 'stable', true],
  ['while ECS monitors it', '{ after: 30s, state: ALARM }', 'failed', false],
  ['never', '{ after: 30s, state: OK }', 'stable', false],
];
for (const [when, change, verdict, ignored] of alarms) {
  test(`4.41: an alarm of the template that fires ${when}: ${verdict}`, async () => {
    const session = createSession();
    const scenario = `world: { alarms: { Errors: [${change}] } }`;
    const { result } = await deployText(session, TEMPLATE, { scenario, onFailure: 'DO_NOTHING' });
    assert.equal(result.verdict, verdict);
    const [service] = Object.values(session.world.accounts[ENV_KEY]?.ecs.services ?? {});
    assert.equal(service?.deployments[0]?.ignoresAlarms, ignored);
  });
}
