// @slow
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { applyTextEdits, parseTemplate } from '../../../src/input/template/index.ts';
import { writeFiles } from '../../integration/check/sample-project.ts';
import { createRepository } from '../../integration/check/sample-repository.ts';
import { createTempDir, overcast, overcastJson } from '../../support/command.ts';
import { createChooser, type Files } from '../../support/generated-project.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';

const CHECK = ['check', '--base', 'HEAD', '--only-new'];

const toJson = (text: string, indent?: number) =>
  `${JSON.stringify(parseTemplate(text, 'app.yml').body, null, indent)}\n`;
const FORMATS: readonly ((text: string) => string)[] = [
  (text) => text,
  (text) => `\uFEFF${text.replaceAll('\n', '\r\n')}`,
  (text) => toJson(text, 2),
  (text) => toJson(text),
];

const deploy = (name: string, file: string, values = '') =>
  `aws cloudformation deploy --template-file ${file} --stack-name ${name} --capabilities CAPABILITY_IAM ${values}\n`;
const LAYOUTS: readonly Files[] = [
  {},
  { 'deploy.sh': deploy('first', 'app.yml') + deploy('mail', 'mail.yml') },
  {
    'deploy-prod.sh': deploy('app-prod', 'app.yml'),
    'deploy-dev.sh': deploy('app-dev', 'app.yml'),
  },
  {
    'root.yml':
      'Resources:\n  App:\n    Type: AWS::CloudFormation::Stack\n    Properties: { TemplateURL: ./app.yml }\n',
  },
];
const MAIL = { 'mail.yml': 'Resources:\n  Outbox:\n    Type: AWS::SQS::Queue\n' };

const ON_INSTANCE = `Resources:
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      ContainerDefinitions:
        - Name: api
          Image: billing/api:41
          Memory: 300
          Environment:
            - { Name: MODE, Value: classic }
          PortMappings:
            - { ContainerPort: 7000, HostPort: 7000 }
  Api:
    Type: AWS::ECS::Service
    Properties:
      Cluster: fleet
      LaunchType: EC2
      DesiredCount: 1
      TaskDefinition: !Ref Task
`;
const ON_FARGATE = `Resources:
  Audit:
    Type: AWS::Logs::LogGroup
  Output:
    Type: AWS::Logs::LogGroup
  Starter:
    Type: AWS::IAM::Role
    Properties:
      AssumeRolePolicyDocument:
        Statement:
          - { Effect: Allow, Principal: { Service: ecs-tasks.amazonaws.com }, Action: 'sts:AssumeRole' }
      Policies:
        - PolicyName: write
          PolicyDocument:
            Statement:
              - { Effect: Allow, Action: 'logs:*', Resource: !GetAtt Output.Arn }
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      NetworkMode: awsvpc
      RequiresCompatibilities: [FARGATE]
      Cpu: 256
      Memory: 512
      ExecutionRoleArn: !GetAtt Starter.Arn
      ContainerDefinitions:
        - Name: api
          Image: billing/api:41
          LogConfiguration:
            LogDriver: awslogs
            Options:
              awslogs-group: !Ref Output
              awslogs-stream-prefix: api
              awslogs-region: !Ref AWS::Region
  Api:
    Type: AWS::ECS::Service
    Properties:
      LaunchType: FARGATE
      DesiredCount: 1
      TaskDefinition: !Ref Task
      NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-0a1b2c3d] } }
`;
const SCENARIO =
  'world:\n  instances:\n    - { cluster: fleet, count: 1, cpu: 1024, memory: 2000 }\n';

/** Each is intended, and fails because of a line that it does not touch. */
const RELEASES = [
  [ON_INSTANCE, 'api:41', 'api:42'],
  [ON_INSTANCE, 'classic', 'modern'],
  [ON_INSTANCE, 'Memory: 300', 'Memory: 400'],
  [ON_FARGATE, 'group: !Ref Output', 'group: !Ref Audit'],
] as const;

describe('a change for which deploy has a fix', () => {
  for (const seed of listSeeds(Math.ceil(SEEDS / 50))) {
    it(`is still there after check --apply (SEED=${seed})`, (t) => {
      const { one } = createChooser(seed);
      const [[source, from, to], format, layout] = [one(RELEASES), one(FORMATS), one(LAYOUTS)];
      const [before, after] = [format(source), format(source.replace(from, to))];
      const outside = writeFiles(createTempDir(t), {
        'before.yml': before,
        'app.yml': after,
        'world.yml': SCENARIO,
      });
      const world = ['--scenario', join(outside, 'world.yml')];
      const update = overcastJson(['deploy', 'app.yml', '--base', 'before.yml', ...world], outside);
      const isVerified = update.result.diagnosis.some(({ fix }) => fix);
      assert.ok(isVerified || update.result.diagnosis.some(({ suggestedFix }) => suggestedFix));
      const base = { ...MAIL, ...layout, 'app.yml': before };
      const directory = createRepository(t, base, { 'app.yml': after });

      const { diagnosis } = overcastJson([...CHECK, ...world], directory).result;
      const errors = diagnosis.filter(({ severity }) => severity === 'error');
      for (const code of new Set(errors.map(({ code }) => code)))
        overcast([...CHECK, ...world, '--apply', code], directory);

      const read = (text: string) => parseTemplate(text, 'app.yml').body['Resources'] as Files;
      const applied = read(readFileSync(join(directory, 'app.yml'), 'utf8'));
      assert.deepEqual(applied['Task'], read(after)['Task']);
      const { verdict } = overcastJson([...CHECK, ...world], directory).result;
      assert.equal(verdict === 'stable', isVerified);
    });
  }
});

describe('a release in a stack with another error', () => {
  it('is not undone by a verified fix', (t) => {
    const queue =
      '  Jobs:\n    Type: AWS::SQS::Queue\n    DependsOn: Api\n    Properties: { QueueName: a b }\n';
    const directory = createRepository(
      t,
      { 'app.yml': ON_INSTANCE, 'world.yml': SCENARIO },
      { 'app.yml': ON_INSTANCE.replace('api:41', 'api:42') + queue },
    );
    const { diagnosis } = overcastJson([...CHECK, '--scenario', 'world.yml'], directory).result;
    const { fix, suggestedFix } = diagnosis.find(({ code }) => code === 'PORT-TAKEN') ?? {};
    assert.equal(fix, undefined);
    assert.match(suggestedFix?.reason ?? '', /another problem/);
  });
});

const SERVICE = `  Api:
    Type: AWS::ECS::Service
    Properties: { DeploymentController: { Type: EXTERNAL } }
`;

/** Each writes one value from an intended word and a reference. */
const VALUES: readonly ((word: string, name: string) => string)[] = [
  (word, name) => `!Sub |\n        mode ${word}\n        retry 3\n        queue \${${name}}`,
  (word, name) => `!Sub >-\n        queue \${${name}}\n        # ${word}`,
  (word, name) => `!Sub "run mode=${word} retry=3 queue=\${${name}}"`,
  (word, name) => `!Sub 'start --queue \${${name}} --mode ${word}'`,
  (word, name) => `!Sub "\${${name}} #${word}"`,
  (word, name) => `!Join [' ', [\n        ${word},\n        and,\n        !Ref ${name}]]`,
  (word, name) => `!Sub\n        - \${A} ${word}\n        - { B: x, A: !Ref ${name} }`,
];
const writeSetting = (value: string, delay: number) => `Resources:
${SERVICE}  Jobs:
    Type: AWS::SQS::Queue
    Properties: { DelaySeconds: ${delay} }
  Setting:
    Type: AWS::SSM::Parameter
    Properties:
      Type: String
      Value: ${value}
`;

const LIMITED = `Parameters:
  Flags: { Type: String, AllowedPattern: '[a-z0-9= -]+' }
  Delay: { Type: Number }
Resources:
${SERVICE}  Jobs:
    Type: AWS::SQS::Queue
    Properties: { DelaySeconds: !Ref Delay, Tags: [{ Key: flags, Value: !Ref Flags }] }
`;
const toPairs = (flags: string, delay: number) => [
  { ParameterKey: 'Flags', ParameterValue: flags },
  { ParameterKey: 'Delay', ParameterValue: `${delay}` },
];
const INPUTS: readonly (readonly [string, (flags: string, delay: number) => string])[] = [
  ['app.parameters.json', (...values) => JSON.stringify(toPairs(...values))],
  ['app.parameters.json', (...values) => JSON.stringify(toPairs(...values), null, 2)],
  ['app.parameters.json', (flags, delay) => JSON.stringify([`Flags=${flags}`, `Delay=${delay}`])],
  [
    'deploy.sh',
    (flags, delay) =>
      deploy('app', 'app.yml', `--parameter-overrides Flags="${flags}" Delay=${delay}`),
  ],
];

describe('an undo of a value with an intended part and a mistake', () => {
  for (const seed of listSeeds(Math.ceil(SEEDS / 25))) {
    it(`restores all of that value, and no other (SEED=${seed})`, (t) => {
      const { one } = createChooser(seed);
      const [value, format, [input, write]] = [one(VALUES), one(FORMATS), one(INPUTS)];
      const isTemplate = one([true, true, false]);
      const file = isTemplate ? 'app.yml' : input;
      const version = (word: string, isSound: boolean, delay: number) =>
        isTemplate
          ? format(writeSetting(value(word, isSound ? 'Jobs' : 'Elsewhere'), delay))
          : write(`mode=${word} retry=3 queue=${isSound ? 'jobs' : 'JOBS'}`, delay);
      const [before, after] = [version('classic', true, 1), version('modern', false, 2)];
      const directory = createRepository(
        t,
        { 'app.yml': LIMITED, [file]: before },
        { [file]: after },
      );

      const { diagnosis } = overcastJson(CHECK, directory).result;

      const [undo] = diagnosis.flatMap((finding) => finding.fix ?? finding.suggestedFix ?? []);
      const strip = (text: string) => text.replace('\uFEFF', '');
      const undone = applyTextEdits(strip(after), undo?.textEdits ?? []);
      assert.equal(undone, strip(version('classic', true, 2)));
      assert.equal(undo?.dropsChange, true);
    });
  }
});
