import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { isObject, type JsonValue } from '../../../../../src/base/common/index.ts';
import { parseTemplate } from '../../../../../src/input/template/index.ts';
import { INVALID_SAM } from '../../../../support/invalid-sam.ts';
import { ROOT } from '../../../../support/root.ts';
import { compiled, getCompileError, getResource, listErrors } from '../compiled.ts';

const application = (properties: string) => `
Transform: AWS::Serverless-2016-10-31
Globals: { Function: { Timeout: 3 } }
Mappings: { App: { aws: { id: 'arn:aws:serverlessrepo:us-east-1:1:applications/Rotation' } } }
Resources:
  App: { Type: AWS::Serverless::Application, DeletionPolicy: Delete, Properties: ${properties} }
  Topic: { Type: AWS::SNS::Topic, Properties: { TopicName: !GetAtt App.Outputs.Name } }
`;

test('F43 converts an application to a nested stack', () => {
  const result = compiled(
    application(`{ Tags: { team: web }, Parameters: { endpoint: e }, TimeoutInMinutes: 5,
      Location: { ApplicationId: !FindInMap [App, !Ref AWS::Partition, id], SemanticVersion: 1.1.3 } }`),
  );
  const { type, properties } = getResource(result, 'App');
  assert.equal(type, 'AWS::CloudFormation::Stack');
  assert.deepEqual(properties, {
    Parameters: { endpoint: 'e' },
    TimeoutInMinutes: 5,
    TemplateURL: 'https://awsserverlessrepo-changesets.s3.amazonaws.com/App',
    Tags: [
      { Key: 'lambda:createdBy', Value: 'SAM' },
      { Key: 'team', Value: 'web' },
      {
        Key: 'serverlessrepo:applicationId',
        Value: 'arn:aws:serverlessrepo:us-east-1:1:applications/Rotation',
      },
      { Key: 'serverlessrepo:semanticVersion', Value: '1.1.3' },
    ],
  });
});

for (const [properties, missing] of [
  ['{ Location: { SemanticVersion: 1.1.3 } }', 'ApplicationId'],
  ['{ Location: { ApplicationId: a } }', 'SemanticVersion'],
] as const) {
  test(`F43 the transform requires ${missing} for an application`, () => {
    const { preflightFailure } = compiled(application(properties));
    assert.match(
      preflightFailure ?? '',
      new RegExp(
        `^Transform AWS::Serverless-2016-10-31 failed with: .* \\[App\\] is invalid. Resource is missing the required \\[${missing}\\] property\\.$`,
      ),
    );
  });
}

const TRANSFORM = 'Transform: AWS::Serverless-2016-10-31\n';
const CODE = 'Runtime: python3.13, Handler: app.handle';
const compileFixture = (name: string) =>
  compiled(readFileSync(join(ROOT, 'test/fixtures/sam', name), 'utf8'));

test('F43 accepts an unused transform and drops Globals', () => {
  const { model } = compiled(
    `${TRANSFORM}Globals: { Function: { Timeout: 3 } }\nResources: { T: { Type: AWS::SNS::Topic } }`,
  );
  assert.deepEqual(Object.keys(model.resources), ['T']);
});

test('T44 only nested applications require CAPABILITY_AUTO_EXPAND', () => {
  assert.deepEqual(compileFixture('apis.yml').model.capabilities, ['CAPABILITY_IAM']);
  assert.deepEqual(compileFixture('functions.yml').model.capabilities, [
    'CAPABILITY_IAM',
    'CAPABILITY_AUTO_EXPAND',
  ]);
});

test('F43 merges Globals: maps by key, lists in order, and other values from the resource', () => {
  const { properties } = getResource(compileFixture('functions.yml'), 'Worker');
  assert.deepEqual(properties['Environment'], {
    Variables: { LEVEL: 'debug', GREETING: 'grüezi', TABLE: { Ref: 'Table' } },
  });
  assert.deepEqual(properties['Architectures'], ['arm64']);
  assert.match(JSON.stringify(properties['Layers']), /"Shared[0-9a-f]{10}".*"Extra[0-9a-f]{10}"/);
});

test('F43 references to an alias, a stage and a connector name generated resources', () => {
  assert.deepEqual(compileFixture('functions.yml').model.outputs['Alias']?.value, {
    Ref: 'WorkerAliasblueDgreenU1',
  });
  assert.deepEqual(compileFixture('apis.yml').model.outputs['Http']?.value, {
    Ref: 'ServerlessHttpApiApiGatewayDefaultStage',
  });
  assert.deepEqual(
    getResource(compileFixture('connectors.yml'), 'Topic').dependsOn,
    [0, 1, 2].map((index) => `StorePolicyDestination${index}`),
  );
});

test('F43 an API depends only on the functions whose condition is true', () => {
  const result = compileFixture('apis.yml');
  assert.deepEqual(getResource(result, 'ServerlessRestApi').dependsOn, ['Orders']);
  assert.match(result.assumptions.join('\n'), /ServerlessRestApi.*: there is no fault in OpenAPI/m);
});

test('F43 an implicit API is absent if all of its more than ten functions are', () => {
  const numbers = [...Array(12).keys()];
  const { model, preflightFailure } =
    compiled(`${TRANSFORM}Conditions: { ${numbers.map((n) => `C${n}: !Equals [a, b]`)} }
Resources:
  T: { Type: AWS::SNS::Topic }
${numbers.map((n) => `  F${n}: { Type: AWS::Serverless::Function, Condition: C${n}, Properties: { ${CODE}, Events: { E: { Type: Api, Properties: { Path: /${n}, Method: get } } } } }`).join('\n')}`);
  assert.equal(preflightFailure, undefined);
  assert.deepEqual(Object.keys(model.resources), ['T']);
});

test('F43 locates generated resources at their resource, event or global', () => {
  const { locate } = compiled(`${TRANSFORM}Globals:
  Function: { ${CODE} }
Resources:
  F:
    Type: AWS::Serverless::Function
    Properties:
      Timeout: 3
      Events:
        E:
          Type: Schedule
          Properties:
            Schedule: rate(1 hour)`);
  const getLine = (...path: string[]) => locate(['Resources', ...path]).line;
  assert.equal(getLine('FRole', 'Properties', 'ManagedPolicyArns'), getLine('F'));
  assert.equal(getLine('F', 'Properties', 'Runtime'), 3);
  assert.equal(getLine('F', 'Properties', 'Timeout'), 8);
  assert.equal(getLine('FEPermission'), 10);
  assert.equal(getLine('FE', 'Properties', 'ScheduleExpression'), 13);
});

test('F43 expands what AWS::LanguageExtensions generates and evaluates', () => {
  const result = compiled(`Transform: [AWS::LanguageExtensions, AWS::Serverless-2016-10-31]
Parameters: { Bucket: { Type: String, Default: code } }
Resources:
  Fn::ForEach::F: [N, [a, b], { "F&{N}": { Type: AWS::Serverless::Function, Properties: { ${CODE}, CodeUri: !Sub "s3://\${Bucket}/\${N}" } } }]`);
  assert.deepEqual(getResource(result, 'Fb').properties['Code'], { S3Bucket: 'code', S3Key: 'b' });
  assert.equal(getResource(result, 'FaRole').type, 'AWS::IAM::Role');
});

test('F43 accepts a local path from a parameter, as sam build does', () => {
  const result = compiled(`${TRANSFORM}Parameters: { Folder: { Type: String, Default: src } }
Resources: { F: { Type: AWS::Serverless::Function, Properties: { ${CODE}, CodeUri: !Ref Folder } } }`);
  assert.match(JSON.stringify(getResource(result, 'F').properties['Code']), /"S3Key":"src"/);
});

test('F43 does not need an included API definition that is in S3', () => {
  const result = compiled(`${TRANSFORM}Resources:
  A:
    Type: AWS::Serverless::Api
    Properties:
      StageName: live
      DefinitionBody: { Fn::Transform: { Name: AWS::Include, Parameters: { Location: 's3://b/api.yml' } } }`);
  assert.equal(getResource(result, 'AliveStage').type, 'AWS::ApiGateway::Stage');
});

for (const { yaml, message } of INVALID_SAM) {
  test(`F43 the transform fails with a location and a hint: ${message}`, () => {
    const error = compiled(yaml).preflightError;
    assert.ok(error?.message.includes(message), error?.message);
    assert.ok((error?.span?.line ?? 0) > 1);
    assert.notEqual(error?.hint, '');
  });
}

test('F43 names an unsupported SAM type, and corrects a misspelled one', () => {
  const declare = (type: string) =>
    `${TRANSFORM}Resources: { A: { Type: AWS::Serverless::${type} } }`;
  assert.equal(getCompileError(declare('WebFunction')).code, 'NotAvailable');
  assert.equal(
    compiled(declare('Funtion')).preflightError?.hint,
    'Did you mean "AWS::Serverless::Function"?',
  );
});

test('F43 any value in any place gives a model or a UserError', async () => {
  const values = fc.constantFrom<JsonValue>(
    null,
    0,
    '',
    '__proto__',
    true,
    [],
    [null],
    {},
    { Ref: 1 },
    { 'Fn::If': [] },
    { toString: 1 },
  );
  const bodies = readdirSync(join(ROOT, 'test/fixtures/sam')).map(
    (name) => parseTemplate(readFileSync(join(ROOT, 'test/fixtures/sam', name), 'utf8'), name).body,
  );
  const property = fc.property(
    fc.constantFrom(...bodies),
    fc.array(fc.nat(), { minLength: 2, maxLength: 7 }),
    values,
    (original, choices, value) => {
      const body = structuredClone(original);
      let [parent, key] = [body, 'Resources'];
      for (const choice of choices) {
        const child = parent[key];
        const keys = isObject(child) ? Object.keys(child) : [];
        if (!isObject(child) || keys.length === 0) break;
        [parent, key] = [
          child,
          'Properties' in child ? 'Properties' : (keys[choice % keys.length] ?? ''),
        ];
      }
      parent[key] = value;
      // Any other exception is rethrown.
      assert.ok(listErrors(body).every((message) => message !== ''));
    },
  );
  await fc.assert(property, { seed: 1, numRuns: Number(process.env['SEEDS'] ?? 60) });
});
