import assert from 'node:assert/strict';
import { test } from 'node:test';
import { compiled } from '../../../../input/language/compiled.ts';
import { lintWith } from '../../lint-with.ts';

const template = (group: string, more = '') => `
Parameters: { Name: { Type: String, Default: /web } }
Resources:
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      ContainerDefinitions:
        - Name: web
          Image: web:1
          LogConfiguration: { LogDriver: awslogs, Options: { awslogs-region: us-east-1, awslogs-group: ${group} } }
  Service: { Type: AWS::ECS::Service, Properties: { TaskDefinition: !Ref Task } }
  ${more}
`;

const other = (option: string) =>
  `Job: { Type: AWS::ECS::TaskDefinition, Properties: { ContainerDefinitions: [{ LogConfiguration: { Options: { awslogs-group: /web, ${option} } } }] } }`;

const CASES: readonly (readonly [when: string, text: string, says: boolean])[] = [
  ['has a literal name and is never created', template('/web'), true],
  ['is named after the stack and is never created', template(`!Sub '/\${AWS::StackName}'`), true],
  ['comes from a parameter', template('!Ref Name'), false],
  ['comes partly from a parameter', template(`!Sub '\${Name}/\${AWS::StackName}'`), false],
  ['the log driver creates', template("/web, awslogs-create-group: 'True'"), false],
  [
    'the stack creates',
    template('/web', 'Log: { Type: AWS::Logs::LogGroup, Properties: { LogGroupName: !Ref Name } }'),
    false,
  ],
  ['another task definition also only names', template('/web', other('')), true],
  [
    'the log driver of another task definition creates',
    template('/web', other("awslogs-create-group: 'true'")),
    false,
  ],
  ['exists in the account', template('/known'), false],
  [
    'belongs to a task definition that no service runs',
    template('/web').replace('!Ref Task', 'other'),
    false,
  ],
];

for (const [when, text, warns] of CASES) {
  test(`6.134: ${warns ? 'warns about' : 'accepts'} a log group that ${when}`, () => {
    const stack = compiled(text);
    const found = lintWith('logs/missing-log-group', {
      ...stack,
      isLogGroupKnown: (name) => name === '/known',
    });
    const actual = found.map(({ code, severity, where }) => [code, severity, where?.line]);
    assert.deepEqual(actual, warns ? [['TASK-LACKS', 'warning', 10]] : []);
  });
}

test('6.134: reports each log group once and lists its other containers', () => {
  const worker = (group: string) => `Job:
    Type: AWS::ECS::TaskDefinition
    Properties: { ContainerDefinitions: [{ Name: job, LogConfiguration: { Options: { awslogs-group: ${group} } } }] }
  Worker: { Type: AWS::ECS::Service, Properties: { TaskDefinition: !Ref Job } }`;
  const listEvidence = (group: string) =>
    lintWith('logs/missing-log-group', compiled(template('/web', worker(group)))).map(
      ({ evidence }) => evidence.map(({ text }) => text),
    );
  assert.deepEqual(listEvidence('/web'), [['Also applies to Job (container job)']]);
  assert.deepEqual(listEvidence('/job'), [[], []]);
});
