import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEcs } from '../../../src/aws/ecs/index.ts';
import { createEcsContext } from '../../../src/runtime/world/index.ts';
import { createSession, deployText, ENV_KEY } from '../../support/world.ts';

const TEMPLATE = `
Resources:
  Cluster: { Type: AWS::ECS::Cluster }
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
      Cluster: !Ref Cluster
      TaskDefinition: !Ref Task
      ServiceName: web
      LaunchType: FARGATE
      DeploymentConfiguration: { MaximumPercent: 200, MinimumHealthyPercent: 100 }
      NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-0aa1] } }
`;
const SCENARIO = "images: { 'bad:1': { pull: not-found } }";

test('L41: a rollback quickly reuses the deployment whose tasks are still running', async () => {
  const session = createSession();
  await deployText(session, TEMPLATE, { scenario: SCENARIO });
  const ecs = createEcs(createEcsContext(session.world, ENV_KEY));
  const view = () => ecs.listServices().map((arn) => ecs.describeService(arn))[0];
  const [before] = view()?.deployments ?? [];
  const { result } = await deployText(session, TEMPLATE.replace('web:1', 'bad:1'), {
    scenario: SCENARIO,
  });
  assert.deepEqual([result.verdict, result.status], ['would-hang', 'UPDATE_ROLLBACK_COMPLETE']);
  const [after, ...others] = view()?.deployments ?? [];
  assert.deepEqual([after?.id, after?.status, others.length], [before?.id, 'PRIMARY', 0]);
  const laterEvents = result.events.filter(({ at }) => at > (result.events[0]?.at ?? ''));
  const failed = laterEvents.find(({ status }) => status === 'UPDATE_FAILED');
  const minutes = (Date.parse(result.finishedAt ?? '') - Date.parse(failed?.at ?? '')) / 60_000;
  assert(minutes < 5, `${minutes} minutes`);
});
