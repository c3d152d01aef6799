import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assertDefined } from '../../src/base/common/index.ts';
import type { RecordedEvent } from '../../src/base/events/index.ts';
import { compareSequence, readSequences } from '../support/event-sequences.ts';
import { createNestedRun } from '../support/nested-run.ts';
import { createSession, deployText } from '../support/world.ts';

// test/unit/cloudformation/engine compares the sequences with scripted handlers. These tests deploy real templates
// for the sequences that need no injected failure.
const TEMPLATES: { readonly [id: string]: string } = {
  'create-success-change-set': `
Resources:
  Bucket: { Type: AWS::S3::Bucket }
  Policy:
    Type: AWS::S3::BucketPolicy
    Properties: { Bucket: !Ref Bucket, PolicyDocument: { Statement: [] } }
`,
  'create-success-no-resources': `
Conditions: { Never: !Equals [a, b] }
Resources:
  Bucket: { Type: AWS::S3::Bucket, Condition: Never }
`,
  'create-success-ecs': `
Resources:
  Logs: { Type: AWS::Logs::LogGroup }
  Cluster: { Type: AWS::ECS::Cluster }
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      RequiresCompatibilities: [FARGATE]
      NetworkMode: awsvpc
      Cpu: '256'
      Memory: '512'
      ExecutionRoleArn: arn:aws:iam::000000000000:role/run
      ContainerDefinitions:
        - Name: app
          Image: web:1
          LogConfiguration:
            LogDriver: awslogs
            Options: { awslogs-group: !Ref Logs, awslogs-region: us-east-1, awslogs-stream-prefix: a }
  Service:
    Type: AWS::ECS::Service
    Properties:
      Cluster: !Ref Cluster
      TaskDefinition: !Ref Task
      LaunchType: FARGATE
      NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-0aa1] } }
`,
  'create-preflight-failure': `
Resources:
  P: { Type: AWS::SSM::Parameter, Properties: { Type: String, Value: v } }
Outputs:
  InvalidOutput: { Value: !GetAtt P.Invalid }
`,
};

for (const sequence of readSequences().filter(({ id }) => TEMPLATES[id] !== undefined)) {
  test(`a deployment emits the event sequence ${sequence.id} (${sequence.evidence})`, async () => {
    const session = createSession();
    const text = assertDefined(TEMPLATES[sequence.id], 'the sequence has a template');
    const { result } = await deployText(session, text);
    const events = session.world.record.entries.filter(isStackEvent);
    assert.deepEqual(compareSequence(events, sequence), []);
    assert.equal(result.status, sequence.finalStackStatus);
  });
}

const nested = 'nested-create-failure';
test(`a deployment emits the event sequence ${nested} (composed)`, async (t) => {
  const sequence = readSequences().find(({ id }) => id === nested);
  const run = createNestedRun(t);
  const { result } = await run.deploy({
    'root.yml':
      'Resources: { Child: { Type: AWS::CloudFormation::Stack, Properties: { TemplateURL: child.yml } } }',
    'child.yml':
      'Resources: { Inner: { Type: AWS::SSM::Parameter, Properties: { Type: String } } }',
  });
  const events = run.session.world.record.entries.filter(isStackEvent);
  const own = events
    .filter(({ stackId }) => stackId === result.stackId)
    .map(({ statusReason = '', ...event }) => {
      const named = statusReason.replace(/arn:\S+/, '$Child.1');
      return { ...event, ...(statusReason !== '' && { statusReason: named }) };
    });
  assert.deepEqual(compareSequence(own, assertDefined(sequence, 'the sequence is recorded')), []);
});

function isStackEvent(event: RecordedEvent) {
  return event.type === 'stack' || event.type === 'stack-resource';
}
