import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createSession, deployText } from '../../support/world.ts';

const TEMPLATE = `
Resources:
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties: { ContainerDefinitions: [{ Name: app, Image: 'app:1', Memory: 64 }] }
  Broker: { Type: AWS::ECS::Service, Properties: { TaskDefinition: !Ref Task } }
  Explicit: { Type: AWS::SNS::Topic, DependsOn: Broker }
  Implicit: { Type: AWS::SNS::Topic, Properties: { DisplayName: !GetAtt Broker.Name } }
  Both: { Type: AWS::SNS::Topic, DependsOn: Broker, Properties: { DisplayName: !GetAtt Broker.Name } }
`;
const QUEUE = 'Resources: { Queue: { Type: AWS::SQS::Queue } }';

/** Returns the topics that were created before the service ended, and those after it. */
async function listTopics(options = {}, base?: string) {
  const session = createSession();
  if (base !== undefined) await deployText(session, base);
  const { result } = await deployText(session, TEMPLATE, options);
  const end = result.events.findIndex(
    ({ logicalId, status }) => logicalId === 'Broker' && /^CREATE_(COMPLETE|FAILED)$/.test(status),
  );
  return [result.events.slice(0, end), result.events.slice(end)].map((events) =>
    events
      .filter(({ type, status }) => type === 'AWS::SNS::Topic' && status === 'CREATE_COMPLETE')
      .map(({ logicalId }) => logicalId),
  );
}

test('L16: DependsOn waits for CREATE_COMPLETE, and a reference alone does not (cloudformation/depends_on_ordering)', async () => {
  assert.deepEqual(await listTopics(), [['Implicit'], ['Explicit', 'Both']]);
});

test('L16: DependsOn also waits for a service that an update adds', async () => {
  assert.deepEqual(await listTopics({}, QUEUE), [['Implicit'], ['Explicit', 'Both']]);
});

test('L16: a resource with DependsOn never starts if the service fails', async () => {
  const scenario = "images: { 'app:1': { pull: [not-found] } }";
  assert.deepEqual(await listTopics({ scenario }), [['Implicit'], []]);
});
