import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { redactTemplate } from '../../../../src/features/account/redact-template.ts';

const createTemplate = (variables: string) => `Parameters:
  Key: {Type: String, Default: hunter2}
  Environment: {Type: String, Default: staging}
Mappings:
  Stages: {staging: {Token: hunter2, Size: '512'}}
Resources:
  Environment:
    Type: AWS::Lambda::Function
    Properties:
      Environment:
        Variables: {A: hunter2, B: !Ref Key}
  Child:
    Type: AWS::CloudFormation::Stack
    Properties:
      Parameters: {Password: hunter2, Tag: v7}
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      Family: !Ref Environment
      ContainerDefinitions:
        - Environment:
            - {Name: PORT, Value: 8080}
            - {Name: STAGE, Value: !Ref Environment}
            - {Name: MAPPED, Value: !FindInMap [Stages, staging, Token]}
${variables}
          Image: example.com/api:1
`;

const VARIABLES = [
  '{Name: A, Value: hunter2}',
  `{Name: A, Value: !Sub 'db://a:hunter2@\${Db.Address}/\${Key}'}`,
  `{Name: A, Value: !Sub ['\${P}', {P: hunter2}]}`,
  `{Name: A, Value: !Join [':', [hunter2, !Ref Key]]}`,
  `{Name: A, Value: !Select [1, !Split [',', 'a,hunter2']]}`,
  '{Name: A, Value: !If [Prod, hunter2, !Base64 hunter2]}',
  '!If [Prod, {Name: A, Value: hunter2}, !Ref AWS::NoValue]',
  '{Name: A, Value: &shared hunter2}\n            - {Name: B, Value: *shared}',
  'Name: A\n              Value: |\n                hunter2\n                hunter2',
];

describe('redactTemplate', () => {
  const redact = (variable: string) =>
    redactTemplate(
      createTemplate(`            - ${variable}`),
      new Map([['Child', new Set(['Password'])]]),
    );

  for (const variable of VARIABLES) {
    it(`removes the value in ${variable.split('\n')[0]}, and keeps what the analysis needs`, async () => {
      const { text = '', parameters = [] } = (await redact(variable)) ?? {};
      assert.doesNotMatch(text, /hunter2/);
      for (const kept of ['8080', '512', 'v7', 'example.com/api:1'])
        assert.ok(text.includes(kept), kept);
      assert.deepEqual([...parameters], ['Key']);
    });
  }

  it('keeps the line numbers of block YAML', async () => {
    const template =
      'Resources:\n  Task:\n    Properties:\n      Environment:\n        - Name: A\n          Value: hunter2\n      Image: x\n';
    const lines = (await redactTemplate(template, new Map()))?.text.split('\n');
    assert.match(lines?.[5] ?? '', /Value: .\*{4}/);
    assert.equal(lines?.[6], '      Image: x');
  });

  it('returns nothing for a template that it cannot parse', async () => {
    assert.equal(await redactTemplate('{"a": hunter2', new Map()), undefined);
  });
});
