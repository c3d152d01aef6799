import assert from 'node:assert/strict';
import { describe, type TestContext, test } from 'node:test';
import { main } from '../../../src/cli/main.ts';
import { describeMainReason } from '../../../src/output/render/check/main-reason.ts';
import {
  formatBrief,
  renderCheck,
  renderGithubAnnotations,
  renderMarkdownReport,
} from '../../../src/output/render/index.ts';
import { overcast } from '../../support/command.ts';
import { createChooser, type Files } from '../../support/generated-project.ts';
import { writeProjectFolder } from '../../support/project-folder.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';
import { fakeTerminal } from '../../unit/cli/fakes.ts';
import { FAILING } from '../../unit/output/render/documents.ts';
import { createRepository } from './sample-repository.ts';

const SHARED = `Resources:
  Cluster: { Type: AWS::ECS::Cluster }
  Vpc: { Type: AWS::EC2::VPC, Properties: { CidrBlock: 10.0.0.0/16 } }
  Closed: { Type: AWS::EC2::Subnet, Properties: { VpcId: !Ref Vpc, CidrBlock: 10.0.0.0/24 } }
  Images: { Type: AWS::ECR::Repository }
  Login: { Type: AWS::SecretsManager::Secret }
Outputs:
  Cluster: { Value: !Ref Cluster, Export: { Name: cluster } }
  Closed: { Value: !Ref Closed, Export: { Name: closed } }
  Images: { Value: !GetAtt Images.RepositoryUri, Export: { Name: images } }
  Login: { Value: !Ref Login, Export: { Name: login } }
`;
const SOUND = `Resources:
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      RequiresCompatibilities: [FARGATE]
      NetworkMode: awsvpc
      ExecutionRoleArn: !Sub arn:aws:iam::\${AWS::AccountId}:role/execution
      Cpu: 256
      Memory: 512
      ContainerDefinitions:
        - Name: web
          Image: nginx:1.27
  Service:
    Type: "AWS::ECS::Service"
    Properties:
      Cluster: !ImportValue cluster
      TaskDefinition: !Ref Task
      LaunchType: FARGATE
      NetworkConfiguration:
        AwsvpcConfiguration:
          Subnets: [subnet-0aa1]
`;
const HANGING = SOUND.replace('subnet-0aa1', '!ImportValue closed');
const FAULTY = SOUND.replace('512', '500');
const CERTIFICATE =
  '  Site: { Type: AWS::CertificateManager::Certificate, Properties: { DomainName: shop.test } }\n';
const PULL_REQUEST = ['--base', 'HEAD', '--only-new'];

/** Returns all that a terminal of 80 columns shows of a check that takes no time. */
async function show(directory: string, ...args: string[]): Promise<string> {
  const terminal = { ...fakeTerminal({ isTTY: true, env: { NO_COLOR: '1' } }), nowMs: () => 0 };
  const previous = process.cwd();
  process.chdir(directory);
  await main(['check', ...args], terminal).finally(() => process.chdir(previous));
  return terminal.written.stderr + terminal.written.stdout;
}

function write(t: TestContext, files: Files): string {
  return writeProjectFolder(t, { 'shared.yml': SHARED, ...files });
}

describe('the text of check', () => {
  test('starts with the one fault of 50 stacks, and fits 40 lines of 80 columns', async (t) => {
    const files = Array.from({ length: 49 }, (_, at) => [
      `w${at}.yml`,
      at === 30 ? HANGING : SOUND,
    ]);
    const text = await show(write(t, Object.fromEntries(files)));
    const lines = text.trimEnd().split('\n');
    assert.ok(lines.length <= 40 && lines.every((line) => line.length <= 80), text);
    assert.match(text, /^error\[TASK-CANNOT-REACH\]: .*\n {2}--> \w+\.yml:.*\n +\d+ \| /);
    assert.match(text, /help: .*^Not checked .*^WOULD HANG {2}w30 .*^WOULD HANG .* 49 stable/ms);
    assert.match(lines.at(-1) ?? '', /^WOULD HANG {2}50 stacks: 1 would hang, 49 stable/);
    assert.doesNotMatch(text, /w30-Service-|ecs-svc| at \d\d:\d\d/);
  });

  test('has progress, choices and deployments with --verbose', async (t) => {
    const text = await show(write(t, { 'web.yml': HANGING }), '--verbose');
    assert.match(
      text,
      /^runtime: .*^error\[.*^Project$.*web-Service-.*^Resources$.*^WOULD HANG {2}2 stacks/ms,
    );
  });

  test('prints equal findings once, with each place', async (t) => {
    const text = await show(
      write(t, {
        'a.yml': FAULTY,
        'b.yml': FAULTY,
        'c.yml': FAULTY,
        'd.yml': SOUND.replace('512', '400'),
      }),
    );
    assert.equal(text.match(/^error\[/gm)?.length, 1, text);
    assert.match(
      text,
      /Also in b\.yml:9, c\.yml:9$.*Also in d\.yml:9: .*400 memory.*^FAILED {2}a, b, c, d /ms,
    );
    assert.doesNotMatch(text, /Request ID/);
  });

  test('does not say that a stack may fail if only its next task may', async (t) => {
    const logs = '  Logs: { Type: AWS::Logs::LogGroup, Properties: { LogGroupName: web } }\n';
    const options = '{ awslogs-group: web, awslogs-region: us-east-1, awslogs-stream-prefix: web }';
    const web = SOUND.replace(
      /^( +)Image: .*\n/m,
      `$&$1LogConfiguration: { LogDriver: awslogs, Options: ${options} }\n`,
    ).replace('Cluster: !ImportValue cluster', 'DesiredCount: 1');
    const directory = createRepository(t, { 'web.yml': web + logs }, { 'web.yml': web });
    const text = (await show(directory, ...PULL_REQUEST)).replaceAll('\n  ', ' ');
    assert.match(text, /^On AWS: completes in .*the stack completes, but .*^SERVICE AT RISK/ms);
  });

  test('says why a check passes although its verdict is a failure', () => {
    const result = { ...FAILING, failsLikeBase: true, diagnosis: [] };
    assert.match(describeMainReason(result), /^The base fails in the same way/);
  });

  test('says that the update of an invalid stack was simulated', async (t) => {
    const invalid = `${SOUND}  Queue: { Type: AWS::SQS::Queue, Properties: { QueueName: !Ref Gone } }\n`;
    const directory = createRepository(
      t,
      { 'shared.yml': SHARED, 'a.yml': invalid },
      { 'a.yml': invalid.replace('1.27', '1.28') },
    );
    const text = (await show(directory, ...PULL_REQUEST)).replace(/\n +/g, ' ');
    assert.match(
      text,
      /warning\[BASE-FAILED\]: .* the update was simulated without the rejected parts/,
    );
    assert.doesNotMatch(text, /as a new stack/);
  });

  test('shrinks an old error to a line, and says whether the check passes', async (t) => {
    const base = { 'a.yml': FAULTY, 'b.yml': SOUND };
    const directory = createRepository(t, base, {
      'a.yml': FAULTY.replace('1.27', '1.28'),
      'b.yml': SOUND + CERTIFICATE,
    });
    const text = await show(directory, ...PULL_REQUEST);
    assert.match(text, /^warning\[CERTIFICATE-WAITS\]/);
    assert.match(text, /^Also in the base\n {2}error\[ECS-TASK-SIZE\] a\.yml:9: .*\n\n/m);
    assert.match(
      text.replaceAll('\n  ', ' '),
      /\nSummary {2}2 stacks: .*1 warning.*\nNOT CHECKED \(verdict FAILED\) {2}1 stack not checked\. The check passes\n$/,
    );
    assert.match(
      await show(directory, ...PULL_REQUEST, '--fail-on=warning'),
      /does\s+not\s+pass\n$/,
    );
  });

  test('prints an old error in full if it is what fails the check', () => {
    const diagnosis = FAILING.diagnosis.map((one) => ({ ...one, introduced: false }));
    const base = { target: 'HEAD', deployed: true, onlyNew: true } as const;
    const text = renderCheck({ ...FAILING, diagnosis, base }, { color: 0, verbose: false });
    assert.match(text, /^error\[.*also in the base.*help: .*does not pass\n$/s);
  });

  test('quotes the changed line that causes a finding elsewhere', async (t) => {
    const web = `Parameters:\n  Size:\n    Type: Number\n${SOUND.replace('512', '!Ref Size')}`;
    const set = (size: number) => ({ 'overcast-cfn.yml': `parameters:\n  Size: ${size}\n` });
    const text = await show(
      createRepository(t, { 'web.yml': web, ...set(512) }, set(500)),
      ...PULL_REQUEST,
    );
    assert.match(
      text,
      /--> overcast-cfn\.yml:2:3 .*\n {2}2 \| {3}Size: 500\n.*\n {2}This change affects web\.yml:12\n/,
    );
  });

  for (const [line, isQuoted] of [
    ['const task = { memory: 500 };', true],
    ["const task = { password: 'plum42' };", false],
  ] as const) {
    test(`never quotes a synthesized template, and ${isQuoted ? 'quotes' : 'only locates'} ${line}`, async (t) => {
      const directory = writeProjectFolder(t, {
        'cdk.json': '{ "app": "node app.js" }',
        'web.in':
          FAULTY.replace('  Task:\n', '$&    Metadata: { "aws:cdk:path": Web/Task/Resource }\n') +
          CERTIFICATE,
        'app.js': `${line}
          const fs = require('fs');
          const trace = ['Object.<anonymous> (' + __filename + ':1:14)'];
          const metadata = { '/Web/Task/Resource': [{ type: 'aws:cdk:logicalId', data: 'Task', trace }] };
          const Web = { type: 'aws:cloudformation:stack', properties: { templateFile: 'web.yml' }, metadata };
          fs.writeFileSync(process.env.CDK_OUTDIR + '/manifest.json', JSON.stringify({ version: '36.0.0', artifacts: { Web } }));
          fs.copyFileSync('web.in', process.env.CDK_OUTDIR + '/web.yml');`,
      });
      const text = await show(directory, ...(isQuoted ? [] : ['--verbose']));
      assert.match(text, /--> app\.js:1:14/);
      assert.equal(text.includes(line), isQuoted, text);
      assert.equal(text.includes('Running the CDK app'), !isQuoted);
      assert.doesNotMatch(text, /cdk\.out|web\.yml|@@/);
    });
  }

  for (const seed of listSeeds(SEEDS / 20)) {
    test(`has every new finding before the old ones, as do the other formats (SEED=${seed})`, () => {
      const { one } = createChooser(seed);
      const diagnosis = Array.from({ length: 40 }, (_, at) => {
        const introduced = one([true, false]);
        const title = `${introduced ? 'Added' : 'Kept'}${at}x`;
        return {
          ...(FAILING.diagnosis[0] ?? assert.fail()),
          severity: one(['error', 'warning'] as const),
          title,
          introduced,
        };
      });
      const result = {
        ...FAILING,
        diagnosis,
        base: { target: 'HEAD', deployed: true, onlyNew: true as const },
      };
      for (const text of [
        renderCheck(result, { color: 0, verbose: false }),
        formatBrief(result),
        renderMarkdownReport(result),
        renderGithubAnnotations(result, { folder: '.' }),
      ]) {
        const [start = ''] = text.split('Kept');
        for (const { title, introduced } of diagnosis)
          assert.equal(start.includes(title), introduced, text);
      }
    });
  }
});

describe('a stable headline', () => {
  for (const [step, web] of Object.entries({
    'push an image': SOUND.replace('nginx:1.27', '!ImportValue images'),
    'fill in a secret': SOUND.replace(
      'nginx:1.27',
      '$&\n          Secrets: [{ Name: LOGIN, ValueFrom: !ImportValue login }]',
    ),
    'validate a certificate': SOUND + CERTIFICATE,
  })) {
    test(`says that somebody must ${step}`, (t) => {
      const { stdout } = overcast(['check'], write(t, { 'web.yml': web }));
      assert.match(stdout, new RegExp(`\\nMANUAL STEP .*needs a manual step \\(${step}\\).*\\n$`));
    });
  }

  test('of deploy names a manual step only if there is one', (t) => {
    const directory = write(t, { 'site.yml': SOUND + CERTIFICATE, 'web.yml': SOUND });
    const deploy = (file: string): string =>
      overcast(['deploy', file, '--ephemeral', '--invent', '--runtime=simulation'], directory)
        .stdout;
    assert.match(
      deploy('site.yml'),
      /^MANUAL STEP .*needs a manual step \(validate a certificate\)/m,
    );
    assert.match(deploy('web.yml'), /^STABLE (?!.*manual)/m);
  });
});

test('a slow check names its current step in a terminal', async (t) => {
  let nowMs = 0;
  const terminal = { ...fakeTerminal({ isTTY: true }), nowMs: () => (nowMs += 3_000) };
  await main(['check', writeProjectFolder(t, { 'web.yml': SOUND })], terminal);
  assert.match(terminal.written.stderr, /Simulating web/);
});

for (const seed of listSeeds(4))
  test(`the last line fits 100 columns, and says what the exit code says (SEED=${seed})`, (t) => {
    const { one } = createChooser(seed);
    const base = { 'shared.yml': SHARED, 'a.yml': FAULTY, 'b.yml': SOUND, 'c.yml': HANGING };
    const directory = createRepository(t, base, {
      'a.yml': FAULTY.replace('1.27', one(['1.27', '1.28'])),
      'b.yml': one([SOUND + CERTIFICATE, FAULTY, SOUND.replace('1.27', '1.28')]),
      'c.yml': HANGING.replace('1.27', '1.28'),
    });
    const options = one([[], ['--strict'], ['--fail-on=warning']]);
    const { code, stdout } = overcast(['check', ...PULL_REQUEST, ...options], directory);
    const last = stdout.replaceAll('\n  ', ' ').trimEnd().split('\n').at(-1);
    assert(last.replace(/ \([A-Z-]+\)/, '').length <= 100, last);
    assert.match(last, code === 0 ? /The check passes/ : /The check does not pass$/);
    assert.match(stdout, /\d stacks?\b/);
  });
