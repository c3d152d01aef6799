import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import type { ChangesDocument } from '../../src/output/result/index.ts';
import { createTempDir, overcast, overcastJson } from '../support/command.ts';

const TEMPLATE = `Parameters:
  Secret: { Type: String, Default: hunter2, NoEcho: true }
Resources:
  Topic:
    Type: AWS::SNS::Topic
    Properties: { DisplayName: !Ref Secret }
  Queue:
    Type: AWS::SQS::Queue
    Properties:
      DelaySeconds: 5
      Tags:
        - { Key: topic, Value: !Sub 'of \${Topic}' }
`;

function parseChanges(stdout: string): ChangesDocument {
  return JSON.parse(stdout) as ChangesDocument;
}

test('C1, C5, C9: diff lists every resource of a new stack as added', (t) => {
  const folder = createTempDir(t);
  writeFileSync(join(folder, 'stack.yml'), TEMPLATE);
  const { code, stdout } = overcast(['diff', 'stack.yml', '--output', 'json'], folder);
  assert.equal(code, 0);
  const [stack] = parseChanges(stdout).stacks;
  assert.deepEqual(
    [stack?.stackName, stack?.changeSet.status, stack?.changeSet.statusReason],
    ['stack', 'CREATE_COMPLETE', null],
  );
  const properties = {
    DelaySeconds: '5',
    Tags: [{ Key: 'topic', Value: '{{changeSet:KNOWN_AFTER_APPLY}}' }],
  };
  assert.deepEqual(stack?.changeSet.changes[1], {
    Type: 'Resource',
    ResourceChange: {
      Action: 'Add',
      LogicalResourceId: 'Queue',
      ResourceType: 'AWS::SQS::Queue',
      Scope: [],
      Details: [],
      AfterContext: JSON.stringify({ Properties: properties }),
    },
  });
  assert.doesNotMatch(stdout, /hunter2/);
  assert.deepEqual(readdirSync(folder), ['stack.yml'], 'nothing is written');
});

test('diff prints one line per resource, and its properties with --verbose', (t) => {
  const folder = createTempDir(t);
  writeFileSync(join(folder, 'stack.yml'), TEMPLATE);
  const brief = `stack  New stack, 2 to add
+ Topic  AWS::SNS::Topic
+ Queue  AWS::SQS::Queue
`;
  assert.equal(overcast(['diff', 'stack.yml'], folder).stdout, brief);
  assert.equal(
    overcast(['diff', 'stack.yml', '--verbose'], folder).stdout,
    `stack  New stack, 2 to add
+ Topic  AWS::SNS::Topic
    DisplayName: ****
+ Queue  AWS::SQS::Queue
    DelaySeconds: 5
    Tags:
      - Key: topic
        Value: (known after deploy)
`,
  );
});

test('C2, C3: diff finds no changes in an unchanged template, and counts a new output as a change', (t) => {
  const folder = createTempDir(t);
  writeFileSync(join(folder, 'stack.yml'), TEMPLATE);
  assert.equal(overcast(['diff', 'stack.yml', '--fail'], folder).code, 1, 'there are changes');
  assert.equal(overcast(['deploy', 'stack.yml'], folder).code, 0);

  const same = overcast(['diff', 'stack.yml', '--fail', '--output', 'json'], folder);
  assert.equal(same.code, 0);
  const [stack] = parseChanges(same.stdout).stacks;
  assert.equal(stack?.changeSet.status, 'FAILED');
  assert.match(stack?.changeSet.statusReason ?? '', /^The submitted information didn't contain/);
  assert.equal(overcast(['diff', 'stack.yml'], folder).stdout, 'stack  No changes\n');

  writeFileSync(join(folder, 'stack.yml'), `${TEMPLATE}Outputs: { Url: { Value: !Ref Queue } }\n`);
  const { code, stdout } = overcast(['diff', 'stack.yml', '--fail'], folder);
  assert.equal(code, 1);
  assert.equal(stdout, 'stack  Only outputs, imports or stack tags change\n');
});

test('P17: a predicted update failure shows neither a NoEcho value nor its placeholder', (t) => {
  const folder = createTempDir(t);
  const noEchoTemplate = `Parameters: { Secret: { Type: String, NoEcho: true } }
Resources:
  Topic: { Type: AWS::SNS::Topic }
`;
  const named =
    'Type: AWS::SSM::Parameter, Properties: { Name: !Ref Secret, Type: String, Value: a }';
  const given = ['stack.yml', '--parameter-overrides', 'Secret=zebra'];
  writeFileSync(join(folder, 'stack.yml'), noEchoTemplate);
  assert.equal(overcast(['deploy', ...given], folder).code, 0);
  writeFileSync(
    join(folder, 'stack.yml'),
    `${noEchoTemplate}  One: { ${named} }\n  Other: { DependsOn: One, ${named} }\n`,
  );
  const { stderr } = overcast(['diff', ...given], folder);
  assert.match(stderr, /^error: The update will fail: Other: \*\*\*\* already exists in stack/m);
  assert.doesNotMatch(stderr, /zebra|noecho/);
});

const WEB = `Resources:
  Old: { Type: AWS::SNS::Topic, DeletionPolicy: Retain }
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      Family: web
      RequiresCompatibilities: [FARGATE]
      NetworkMode: awsvpc
      Cpu: 256
      Memory: 512
      ContainerDefinitions: [{ Name: app, Image: 'web:1' }]
  Web:
    Type: AWS::ECS::Service
    Properties:
      ServiceName: web
      LaunchType: FARGATE
      TaskDefinition: !Ref Task
      DesiredCount: 1
      NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-0aa1] } }
`;

test('C5 to C9: diff prints an update, and deploy changes the same number of resources', (t) => {
  const folder = createTempDir(t);
  writeFileSync(join(folder, 'web.yml'), WEB);
  assert.equal(overcast(['deploy', 'web.yml', '--runtime', 'simulation'], folder).code, 0);
  const after = WEB.replace('web:1', 'web:2')
    .replace('Cpu: 256', 'Cpu: 512')
    .replace('Memory: 512', 'Memory: 1024')
    .replace(
      'Old: { Type: AWS::SNS::Topic, DeletionPolicy: Retain }',
      'New: { Type: AWS::SNS::Topic }',
    );
  writeFileSync(join(folder, 'web.yml'), after);
  const { code, stdout } = overcast(['diff', 'web.yml'], folder);
  assert.equal(code, 0);
  assert.equal(
    stdout,
    `web  1 to add, 1 to change, 1 to replace, 1 to remove
+   New   AWS::SNS::Topic
-/+ Task  AWS::ECS::TaskDefinition
    ~ Cpu: 256 → 512  (requires replacement)
    ~ Memory: 512 → 1024  (requires replacement)
    ~ ContainerDefinitions.0.Image: web:1 → web:2  (requires replacement)
~   Web   AWS::ECS::Service
    ~ TaskDefinition: arn:aws:ecs:us-east-1:000000000000:task-definition/web:1 → (known after deploy)
    Rollout completes, with 1 to 2 tasks at a time
-   Old   AWS::SNS::Topic           the existing resource is retained
`,
  );
  const { result } = overcastJson(['deploy', 'web.yml', '--runtime', 'simulation'], folder);
  assert.deepEqual([result.verdict, result.stacks[0]?.changes], ['stable', 4]);
});

const ROLLOUTS = [
  { when: 'a new task can start', percents: '', exits: false, ends: 'completed', because: null },
  {
    when: 'the minimum and maximum are both 100%',
    percents:
      'DeploymentConfiguration: { MaximumPercent: 100, MinimumHealthyPercent: 100 }\n      AvailabilityZoneRebalancing: DISABLED',
    exits: false,
    ends: 'holding',
    because: /No task can start or stop/,
  },
  {
    when: 'new tasks exit',
    percents: '',
    exits: true,
    ends: 'unknown',
    because: /consecutive tasks failed in the same way/,
  },
] as const;

for (const { when, percents, exits, ends, because } of ROLLOUTS) {
  test(`3.1, 3.2: the rollout preview is "${ends}" when ${when}`, (t) => {
    const folder = createTempDir(t);
    writeFileSync(join(folder, 'web.yml'), WEB);
    overcast(['deploy', 'web.yml', '--runtime', 'simulation'], folder);
    const state = () => overcast(['services', '--output', 'json'], folder).stdout;
    const before = state();
    const changed = WEB.replace('web:1', 'web:2').replace(
      'DesiredCount: 1',
      `$&\n      ${percents}`,
    );
    writeFileSync(join(folder, 'web.yml'), changed);
    const images = exits ? "{ 'web:2': { exits: { after: 2s, code: 1 } } }" : '{}';
    writeFileSync(join(folder, 'scenario.yml'), `images: ${images}\n`);
    const { stdout } = overcast(
      ['diff', 'web.yml', '--scenario', 'scenario.yml', '--output', 'json'],
      folder,
    );
    const [plan, ...more] = parseChanges(stdout).stacks[0]?.rolloutPlans ?? [];
    assert.deepEqual([plan?.logicalId, plan?.ends, more], ['Web', ends, []]);
    if (because === null) assert.equal(plan?.because, null);
    else assert.match(plan?.because ?? '', because);
    const none = { running: 0, counting: 0, stopping: 0 };
    const one = { running: 1, counting: 1, stopping: 0 };
    assert.deepEqual(plan?.steps[0], { after: 'PT0S', old: one, new: none });
    if (ends === 'completed') {
      const { old, new: now } = plan?.steps.at(-1) ?? {};
      assert.deepEqual([old, now], [none, one]);
    }
    assert.equal(state(), before, 'the preview does not change the state');
  });
}

test('3.1: a service that may change gets a rollout preview if the update changes it', (t) => {
  const folder = createTempDir(t);
  const withTable = (key: string) =>
    `${WEB.replace("'web:1'", "'web:1', Environment: [{ Name: TABLE, Value: !Ref Data }]")}  Data:
    Type: AWS::DynamoDB::Table
    Properties:
      BillingMode: PAY_PER_REQUEST
      AttributeDefinitions: [{ AttributeName: ${key}, AttributeType: S }]
      KeySchema: [{ AttributeName: ${key}, KeyType: HASH }]
`;
  const write = (text: string) => writeFileSync(join(folder, 'web.yml'), text);
  write(withTable('id'));
  assert.equal(overcast(['deploy', 'web.yml', '--runtime', 'simulation'], folder).code, 0);
  write(withTable('day'));
  const replaced = overcast(['diff', 'web.yml'], folder).stdout;
  assert.match(replaced, /~ Web .+ may change\n.+\n {4}Rollout completes/);
});

test('3.1, C16: the rollout of a service in a nested stack is listed under that stack', (t) => {
  const folder = createTempDir(t);
  const tagged = WEB.replace("'web:1'", "!Join [':', [web, !Ref Tag]]");
  const nested = `Parameters: { Tag: { Type: String } }\n${tagged}`;
  writeFileSync(join(folder, 'api.yml'), nested.replaceAll('web', 'api'));
  writeFileSync(join(folder, 'jobs.yml'), nested.replaceAll('web', 'jobs'));
  const shop = `Resources:
  Api:
    Type: AWS::CloudFormation::Stack
    Properties: { TemplateURL: api.yml, Parameters: { Tag: '1' } }
  Jobs:
    Type: AWS::CloudFormation::Stack
    Properties: { TemplateURL: jobs.yml, Parameters: { Tag: '1' } }
`;
  writeFileSync(join(folder, 'shop.yml'), shop);
  assert.equal(overcast(['deploy', 'shop.yml', '--runtime', 'simulation'], folder).code, 0);
  writeFileSync(join(folder, 'shop.yml'), shop.replace("'1'", "'2'"));
  const images = "images: { 'api:2': { pull: not-found } }\n";
  writeFileSync(join(folder, 'scenario.yml'), images);
  assert.equal(
    overcast(['diff', 'shop.yml'], folder).stdout,
    `shop  2 to change
~ Api   AWS::CloudFormation::Stack
    ~ Parameters.Tag: 1 → 2
    Rollout of Api/Web completes, with 1 to 2 tasks at a time
~ Jobs  AWS::CloudFormation::Stack  may change
`,
  );
  const { stdout } = overcast(['diff', 'shop.yml', '--scenario', 'scenario.yml'], folder);
  assert.match(stdout, /Rollout of Api\/Web may not complete: .* failed in the same way/);
});

test('diff reports an invalid template with the same findings as deploy', (t) => {
  const folder = createTempDir(t);
  writeFileSync(join(folder, 'stack.yml'), TEMPLATE.replace('!Ref Secret', '!Ref Nobody'));
  const { code, result } = overcastJson(['diff', 'stack.yml'], folder);
  assert.equal(code, 2);
  assert.equal(result.verdict, 'invalid');
  assert.match(result.diagnosis[0]?.title ?? '', /Unresolved resource dependencies \[Nobody\]/);
  const { result: deployed } = overcastJson(['deploy', 'stack.yml'], folder);
  assert.deepEqual(result.diagnosis, deployed.diagnosis);
});

test('C14: a change set with a missing export is created with a warning', (t) => {
  const folder = createTempDir(t);
  const text = TEMPLATE.replace('DelaySeconds: 5', 'QueueName: !ImportValue nobody');
  writeFileSync(join(folder, 'stack.yml'), text);
  const { code, stdout } = overcast(['diff', 'stack.yml', '--output', 'json'], folder);
  assert.equal(code, 0);
  const [stack] = parseChanges(stdout).stacks;
  assert.match(stack?.changeSet.statusReason ?? '', /^\[WARN\] .*No export named nobody found/);
});

test('F39: diff creates no change set if a transform fails', (t) => {
  const folder = createTempDir(t);
  const loop = 'Fn::ForEach::Topics: [Name, !GetAtt Topic.Names, {}]';
  writeFileSync(
    join(folder, 'stack.yml'),
    `Transform: AWS::LanguageExtensions\n${TEMPLATE}  ${loop}\n`,
  );
  const { code, result } = overcastJson(['diff', 'stack.yml'], folder);
  assert.equal(code, 2);
  assert.match(result.diagnosis[0]?.title ?? '', /^Transform AWS::LanguageExtensions failed with/);
  assert.equal(result.diagnosis[0]?.where?.line, 14);
});

test('diff reports data loss in every format, and fails only with --fail-on', (t) => {
  const folder = createTempDir(t);
  const write = (id: string, more = '') =>
    writeFileSync(
      join(folder, 'stack.yml'),
      `Resources:\n  ${id}: { Type: AWS::SQS::Queue }\n${more}`,
    );
  const read = (file: string) => readFileSync(join(folder, file), 'utf8');
  const run = (...flags: string[]) => overcast(['diff', 'stack.yml', ...flags], folder);
  write('Jobs');
  overcast(['deploy', 'stack.yml'], folder);
  write('Work', "  Topic: { Type: AWS::SNS::Topic, Properties: { DisplayName: '<b>' } }\n");
  const plain = run();
  assert.equal(plain.code, 0);
  assert.match(
    plain.stdout,
    /^stack {2}2 to add, 1 to remove; 1 warning \(DATA-LOSS\)\n.*Work starts empty/s,
  );

  const formats = ['json', 'junit', 'sarif', 'markdown', 'html'];
  const reports = formats.map((format) => `${format}=report.${format}`);
  const strict = run('--fail-on', 'warning', '--report', ...reports, 'github=summary.md');
  assert.equal(strict.code, 6);
  assert.match(strict.stderr, /^::warning file=stack\.yml,line=2,.*title=DATA-LOSS::/m);
  for (const format of formats) assert.match(read(`report.${format}`), /The update removes Jobs/);
  assert.match(read('report.junit'), /<failure type="DATA-LOSS"/);
  assert.match(read('report.markdown'), /^# Changes: /);
  assert.equal(read('summary.md'), read('report.markdown'));
  assert.equal(parseChanges(read('report.json')).failedOnWarnings, true);

  const ignored = run('--fail-on', 'warning', '--ignore', 'DATA-LOSS');
  assert.equal(ignored.code, 0);
  assert.match(ignored.stdout, /; 1 suppressed\n/);
  assert.match(
    overcast(['deploy', 'stack.yml'], folder).stdout,
    /^STABLE .*1 warning \(DATA-LOSS\)/m,
  );

  const named = '{ Type: AWS::SQS::Queue, Properties: { QueueName: same } }';
  write('Work', `  One: ${named}\n  Two: ${named}\n`);
  assert.deepEqual([run().code, run('--fail-on', 'error').code], [0, 1]);
});
