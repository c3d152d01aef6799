import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createNestedRun } from '../../support/nested-run.ts';

const createTemplate = (variable: string) => `
Transform: AWS::Serverless-2016-10-31
Globals:
  Function: { Runtime: python3.13, Handler: app.handle, AutoPublishAlias: live }
Resources:
  Layer: { Type: AWS::Serverless::LayerVersion, Properties: { ContentUri: layer/ } }
  Queue: { Type: AWS::SQS::Queue }
  Topic: { Type: AWS::SNS::Topic }
  Bucket: { Type: AWS::S3::Bucket }
  Worker:
    Type: AWS::Serverless::Function
    Properties:
      CodeUri: src/
      Layers: [!Ref Layer]
      Environment: { Variables: { ${variable}: a } }
      DeploymentPreference: { Type: AllAtOnce }
      DeadLetterQueue: { Type: SNS, TargetArn: !Ref Topic }
      FunctionUrlConfig: { AuthType: NONE }
      Events:
        Jobs: { Type: SQS, Properties: { Queue: !GetAtt Queue.Arn } }
        Upload: { Type: S3, Properties: { Bucket: !Ref Bucket, Events: 's3:ObjectCreated:*' } }
        Rest: { Type: Api, Properties: { Path: /, Method: get } }
        Http: { Type: HttpApi }
        Nightly: { Type: ScheduleV2, Properties: { ScheduleExpression: rate(1 day) } }
  Image:
    Type: AWS::Serverless::Function
    IgnoreGlobals: '*'
    Metadata: { Dockerfile: Dockerfile }
    Properties: { PackageType: Image }
  Flow: { Type: AWS::Serverless::StateMachine, Properties: { DefinitionUri: flow.json } }
  Child: { Type: AWS::Serverless::Application, Properties: { Location: child.yml } }
Outputs:
  Table: { Value: !GetAtt Child.Outputs.Table }
`;
const CHILD = `
Transform: AWS::Serverless-2016-10-31
Resources: { Table: { Type: AWS::Serverless::SimpleTable } }
Outputs: { Table: { Value: !Ref Table } }
`;

test('F43 a template with local paths is created, and an update publishes a version', async (t) => {
  const run = createNestedRun(t);
  const created = await run.deploy({ 'root.yml': createTemplate('A'), 'child.yml': CHILD });
  assert.equal(created.result.status, 'CREATE_COMPLETE', created.result.failure?.reason);
  assert.match(
    created.assumptions.join('\n'),
    /Worker, Image, Flow, Layer: there is no fault in local files/,
  );
  const updated = await run.deploy({ 'root.yml': createTemplate('B') });
  assert.equal(updated.result.status, 'UPDATE_COMPLETE', updated.result.failure?.reason);
  assert.match(run.listEvents().join('\n'), /CREATE_COMPLETE WorkerVersion[0-9a-f]{10}/);
});
