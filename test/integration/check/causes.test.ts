import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { applyFix } from '../../../src/features/index.ts';
import {
  createTempDir,
  listLastOperations,
  overcast,
  overcastJson,
} from '../../support/command.ts';
import { checkPullRequest, type Files } from '../../support/generated-project.ts';
import { generateLinkedServices } from '../../support/linked-services.ts';
import { check, createApp, createRepository, git } from './sample-repository.ts';

const API = `Parameters:
  Targets: { Type: String }
  Size: { Type: String, Default: '1024' }
  Copies: { Type: Number, Default: 1 }
  Pin: { Type: String, NoEcho: true, Default: unset }
Resources:
  Output:
    Type: AWS::Logs::LogGroup
  Starter:
    Type: AWS::IAM::Role
    Properties:
      AssumeRolePolicyDocument:
        Statement:
          - Effect: Allow
            Principal: { Service: ecs-tasks.amazonaws.com }
            Action: sts:AssumeRole
      Policies:
        - PolicyName: pull
          PolicyDocument:
            Statement:
              - { Effect: Allow, Action: ['logs:*', 'ecr:GetAuthorizationToken'], Resource: '*' }
              - Effect: Allow
                Action: ecr:*
                Resource: !Sub arn:aws:ecr:\${AWS::Region}:\${AWS::AccountId}:repository/billing
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      NetworkMode: awsvpc
      RequiresCompatibilities: [FARGATE]
      Cpu: 512
      Memory: !Ref Size
      ExecutionRoleArn: !GetAtt Starter.Arn
      ContainerDefinitions:
        - Name: api
          Image: !Sub \${AWS::AccountId}.dkr.ecr.\${AWS::Region}.amazonaws.com/billing:7
          PortMappings:
            - ContainerPort: 9100
            - ContainerPort: 5000
          LogConfiguration:
            LogDriver: awslogs
            Options:
              awslogs-group: !Ref Output
              awslogs-stream-prefix: first
              awslogs-region: !Ref AWS::Region
  Api:
    Type: AWS::ECS::Service
    Properties:
      LaunchType: FARGATE
      TaskDefinition: !Ref Task
      DesiredCount: !Ref Copies
      HealthCheckGracePeriodSeconds: 5000
      NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-0a1b2c3d] } }
      LoadBalancers:
        - { ContainerName: api, ContainerPort: 5000, TargetGroupArn: !Ref Targets }
`;
const BASE = { 'api.yml': API };
const SOUND = API.replace('prefix: first', 'prefix: second # Shown in the console');
const CHECK = ['check', '--base', 'HEAD', '--only-new'];

const deploy = (values: string) => ({
  'deploy.sh': `#!/bin/sh\nlogin opensesame\naws cloudformation deploy --template-file api.yml --stack-name api --capabilities CAPABILITY_IAM --parameter-overrides Targets=$1 ${values}\n`,
});

function findError(t: TestContext, base: Files, changes: Files) {
  const { result, stdout } = checkPullRequest(t, base, { ...base, ...changes });
  const error = result.diagnosis.find((one) => one.introduced && one.severity === 'error');
  assert.ok(error);
  return { ...error, stdout };
}

function assertApplied(t: TestContext, code: string, base: Files, changes: Files, expected: Files) {
  const directory = createRepository(t, base, changes);
  const { stderr, stdout } = overcast([...CHECK, '--apply', code], directory);
  assert.doesNotMatch(stderr, /Cannot/);
  for (const [path, text] of Object.entries({ ...base, ...changes, ...expected }))
    assert.equal(readFileSync(join(directory, path), 'utf8'), text);
  return stdout;
}

describe('the cause of a new finding', () => {
  for (const [name, code, from, to] of [
    ['a port that the container lacks', 'ECS-LOAD-BALANCER', '5000,', '5001,'],
    ['a mistyped repository', 'TASK-NOT-ALLOWED', 'billing:7', 'biling:7'],
    ['an ARN as the log group', 'TASK-LACKS', '!Ref Output', '!GetAtt Output.Arn'],
    ['a removed line', 'ECS-TASK-SIZE', '      Cpu: 512\n', ''],
  ] as const) {
    it(`is undone alone for ${name}`, (t) => {
      assertApplied(t, code, BASE, { 'api.yml': SOUND.replace(from, to) }, { 'api.yml': SOUND });
    });
  }

  it('is undone at both ends of a port range, although one end would do', (t) => {
    const base = generateLinkedServices(1);
    const moved = base['shared.json'].replace(
      /80(,\s+"ToPort": )80(,\s+"SourceSecurityGroupId")/,
      (_, between, after) => `8080${between}8080${after}`,
    );
    assertApplied(t, 'TASK-CANNOT-REACH', base, { 'shared.json': moved }, base);
  });

  it('is undone for a logical ID, and the new properties of the resource stay', (t) => {
    const addQueue = (text: string) => ({
      'api.yml': API.replace('Resources:\n', `$&  ${text}\n`),
    });
    const properties = ':\n    Type: AWS::SQS::Queue\n    Properties: { VisibilityTimeout: 60 }';
    const base = addQueue('Jobs:\n    Type: AWS::SQS::Queue');
    assertApplied(
      t,
      'DATA-LOSS',
      base,
      addQueue(`Work${properties}`),
      addQueue(`Jobs${properties}`),
    );
  });

  it('stays if a verified fix keeps it', (t) => {
    const changed = SOUND.replace('            - ContainerPort: 5000\n', '');
    const expected = { 'api.yml': changed.replace('5000,', '9100,') };
    const stdout = assertApplied(t, 'ECS-LOAD-BALANCER', BASE, { 'api.yml': changed }, expected);
    assert.doesNotMatch(stdout, /drops/);
  });

  it('is said to be dropped by its undo, in every format and by --apply', (t) => {
    const directory = createRepository(t, BASE, { 'api.yml': SOUND.replace('5000,', '5001,') });
    const reports = ['markdown', 'html', 'sarif', 'junit'].map((name) =>
      join(createTempDir(t), name),
    );
    const options = reports.flatMap((file) => ['--report', `${basename(file)}=${file}`]);
    const { result } = overcastJson([...CHECK, ...options], directory);
    assert.equal(result.diagnosis.find(({ fix }) => fix)?.fix?.dropsChange, true);
    for (const text of [
      ...reports.map((file) => readFileSync(file, 'utf8')),
      overcast(CHECK, directory).stdout,
      overcast([...CHECK, '--output', 'brief'], directory).stdout,
      overcast([...CHECK, '--apply', 'ECS-LOAD-BALANCER'], directory).stdout,
    ])
      assert.match(text, /This\s+drops\s+your\s+change/);
  });

  it('is undone with the line endings and the byte order mark of the work tree', (t) => {
    const sound = `\uFEFF${SOUND.replaceAll('\n', '\r\n')}`;
    assertApplied(
      t,
      'ECS-TASK-SIZE',
      BASE,
      { 'api.yml': sound.replace('512', '500') },
      { 'api.yml': sound },
    );
  });

  it('is undone in a script, whose other values stay and whose other lines are not shown', (t) => {
    const base = { ...BASE, ...deploy('Size=2048 Copies=1') };
    const stdout = assertApplied(
      t,
      'ECS-TASK-SIZE',
      base,
      deploy('Size=2000 Copies=2'),
      deploy('Size=2048 Copies=2'),
    );
    assert.doesNotMatch(stdout, /opensesame/);
  });

  it('is undone in the parameter file of a further environment', (t) => {
    const write = (ParameterValue: string) =>
      JSON.stringify([{ ParameterKey: 'Size', ParameterValue }], null, 2);
    const base = {
      ...BASE,
      'parameters/prod.json': write('4096'),
      'parameters/staging.json': write('2048'),
    };
    const changes = {
      'parameters/prod.json': write('3072'),
      'parameters/staging.json': write('2000'),
    };
    assertApplied(t, 'ECS-TASK-SIZE', base, changes, { 'parameters/staging.json': write('2048') });
  });

  it('is only named if its line has a NoEcho value', (t) => {
    const directory = createRepository(
      t,
      { ...BASE, ...deploy('Size=2048 Pin=zebra77') },
      deploy('Size=2000 Pin=zebra77'),
    );
    const { stdout } = overcast(CHECK, directory);
    assert.match(stdout, /Caused by the change at deploy.sh:3/);
    assert.doesNotMatch(stdout, /zebra77/);
  });

  it('is completed where needed if the application has the same change', (t) => {
    const partial = API.replace('- ContainerPort: 5000', '- ContainerPort: 6000');
    const base = { ...BASE, 'src/main.js': 'listen(5000);\n' };
    const changes = { 'api.yml': partial, 'src/main.js': 'listen(6000);\n' };
    assertApplied(t, 'ECS-LOAD-BALANCER', base, changes, {
      'api.yml': partial.replace('5000,', '6000,'),
    });
  });

  it('is completed only by a suggestion if the update then replaces a resource', (t) => {
    const named = API.replace('::LogGroup\n', '$&    Properties: { LogGroupName: Copies }\n');
    const renamed = named.replace('Copies:', 'Replicas:').replace('Copies }', 'Replicas }');
    const { fix, suggestedFix } = findError(t, { 'api.yml': named }, { 'api.yml': renamed });
    assert.equal(fix, undefined);
    assert.equal(suggestedFix?.reason, 'the update then replaces Output');
  });

  it('is not undone by a verified fix that restores a wildcard', (t) => {
    const { causedBy, fix } = findError(t, BASE, {
      'api.yml': SOUND.replace('ecr:*', 'ecr:ListImages'),
    });
    assert.equal(causedBy?.[0]?.line, 23);
    assert.equal(fix?.textEdits, undefined);
  });

  it('is not undone by a verified fix that restores an example account', (t) => {
    const withImage = (account: string, name: string) => ({
      'api.yml': API.replace(
        /Image: .*/,
        `Image: ${account}.dkr.ecr.us-east-1.amazonaws.com/${name}`,
      ).replace(/!Sub arn:aws:ecr.*/, 'arn:aws:ecr:*:*:repository/billing'),
    });
    const { suggestedFix } = findError(
      t,
      withImage('123456789012', 'billing'),
      withImage('481516234200', 'biling'),
    );
    assert.equal(suggestedFix?.reason, 'it restores an example account');
  });

  it('is not removed by a verified fix if the change adds it', (t) => {
    const added = `${API}  Jobs:\n    Type: AWS::SQS::Queue\n    Properties: { QueueName: !Ref Gone }\n`;
    const { fix, suggestedFix } = findError(t, BASE, { 'api.yml': added });
    assert.equal(fix, undefined);
    assert.equal(suggestedFix?.reason, 'it removes what the change adds');
  });

  it('is undone without the cause of another finding', (t) => {
    const other = API.replace('5000,', '5001,');
    assertApplied(
      t,
      'ECS-TASK-SIZE',
      BASE,
      { 'api.yml': other.replace('512', '500') },
      { 'api.yml': other },
    );
  });

  it('leaves nothing to update if it is the whole change', (t) => {
    const directory = createRepository(t, BASE, { 'api.yml': API.replace('512', '500') });
    assert.match(overcast(CHECK, directory).stdout, /nothing\s+to\s+update/);
  });

  it('is a line of a renamed template', (t) => {
    const changes = { 'api.yml': null, 'infra/api.yml': SOUND.replace('512', '500') };
    const directory = createRepository(t, BASE, changes);
    overcast([...CHECK, '--apply', 'ECS-TASK-SIZE'], directory);
    assert.equal(readFileSync(join(directory, 'infra/api.yml'), 'utf8'), SOUND);
  });

  it('is an added file, which no fix deletes', (t) => {
    const { causedBy, suggestedUndo } = findError(t, BASE, deploy('Size=2000'));
    assert.deepEqual(causedBy, [{ file: 'deploy.sh', line: 1, column: 1, status: 'added' }]);
    assert.equal(suggestedUndo, undefined);
  });

  it('is a deleted file, which the command restores', (t) => {
    const base = {
      'api.yml': API.replace("Default: '1024'", "Default: '1000'"),
      ...deploy('Size=2048'),
    };
    const directory = createRepository(t, base, { 'deploy.sh': null });
    const finding = check(directory).diagnosis.find(({ causedBy }) => causedBy);
    assert.equal(finding?.causedBy?.[0]?.status, 'deleted');
    git(directory, ...(finding?.suggestedUndo?.command?.split(' ').slice(1) ?? []));
    assert.equal(readFileSync(join(directory, 'deploy.sh'), 'utf8'), base['deploy.sh']);
  });

  it('is the only changed place of an app, and never one of several', (t) => {
    const base = { ...createApp("require('./name.js')"), 'name.js': "module.exports = 'id';\n" };
    const find = (others: Files) =>
      check(
        createRepository(t, base, { 'name.js': "module.exports = 'sku';\n", ...others }),
      ).diagnosis.find(({ causedBy }) => causedBy);
    const finding = find({ 'README.md': 'Orders' });
    assert.deepEqual(finding?.causedBy, [{ file: 'name.js', line: 1, column: 1 }]);
    assert.match(finding?.suggestedUndo?.diff ?? '', /^\+module.exports = 'id'/m);
    assert.equal(find({ 'other.js': 'run();' }), undefined);
  });

  it('is not undone in a file that changed after the check', async (t) => {
    const text = API.replace('      Cpu: 512\n', '');
    const directory = createRepository(t, BASE, { 'api.yml': text });
    const { result } = overcastJson([...CHECK, directory], process.cwd());
    writeFileSync(join(directory, 'api.yml'), `# Billing\n${text}`);
    const code = result.diagnosis.find(({ fix }) => fix?.textEdits)?.code ?? '';
    await assert.rejects(applyFix(result, code), /have changed/);
  });
});

describe('a search runs only if it can change what is shown', () => {
  const run = (directory: string, ...options: string[]) => {
    const { stdout } = overcast([...CHECK, ...options], directory);
    return { stdout, count: listLastOperations().length };
  };

  it('the text needs one cause for a repeated mistake, and JSON has each', (t) => {
    const queue = (name: string) =>
      `  ${name}:\n    Type: AWS::SQS::Queue\n    Properties:\n      QueueName: ${name}-one\n`;
    const base = API + ['A', 'B', 'C'].map(queue).join('');
    const changed = { 'api.yml': base.replaceAll('-one', '-two') };
    const directory = createRepository(t, { 'api.yml': base }, changed);
    const [text, json] = [run(directory), run(directory, '--output', 'json')];
    assert.match(text.stdout, /Also in api.yml:\d+, api.yml:\d+\n/);
    assert.ok(text.count < json.count, `${text.count} of ${json.count} operations`);
    assert.equal(JSON.parse(json.stdout).diagnosis.filter((one) => one.causedBy).length, 3);
  });

  it('the history of a repair is replayed only if it edits a resource that holds data', (t) => {
    const write = (queue: string, node: number, topic = 'news') =>
      `${API}  Jobs: { Type: AWS::SQS::Queue, Properties: { QueueName: ${queue} } }
  News: { Type: AWS::SNS::Topic, Properties: { DisplayName: ${topic} } }
  Hook:
    Type: AWS::Lambda::Function
    Properties: { Runtime: nodejs${node}.x, Handler: a.b, Role: !GetAtt Starter.Arn, Code: { ZipFile: x } }
`;
    const count = (first: string) => {
      const directory = createRepository(t, { 'api.yml': first }, { 'api.yml': write('b', 12) });
      git(directory, 'commit', '-qam', 'Edit the stack');
      writeFileSync(join(directory, 'api.yml'), write('b', 22));
      return run(directory).count;
    };
    const [harmless, replacing] = [count(write('b', 12, 'old')), count(write('a', 12))];
    assert.ok(harmless < replacing, `${harmless} and ${replacing} operations`);
  });
});
