// @slow
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import type { ResultDocument } from '../../../src/output/result/index.ts';
import { overcast, overcastJson } from '../../support/command.ts';
import { writeProjectFolder } from '../../support/project-folder.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';

const IMAGE = '111122223333.dkr.ecr.eu-west-1.amazonaws.com/web:1';
const TEMPLATE = `Parameters:
  Memory: { Type: String, Default: '512' }
Resources:
  Role:
    Type: AWS::IAM::Role
    Properties:
      AssumeRolePolicyDocument:
        Statement:
          - { Effect: Allow, Action: sts:AssumeRole, Principal: { Service: ecs-tasks.amazonaws.com } }
      ManagedPolicyArns: [arn:aws:iam::aws:policy/service-role/AmazonECSTaskExecutionRolePolicy]
  Cluster:
    Type: AWS::ECS::Cluster
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties:
      RequiresCompatibilities: [FARGATE]
      NetworkMode: awsvpc
      ExecutionRoleArn: !GetAtt Role.Arn
      Cpu: '256'
      Memory: !Ref Memory
      ContainerDefinitions:
        - Name: web
          Image: ${IMAGE}
          HealthCheck:
            Command: [CMD-SHELL, 'curl -f http://localhost:3000/ || exit 1']
  Service:
    Type: AWS::ECS::Service
    Properties:
      Cluster: !Ref Cluster
      TaskDefinition: !Ref Task
      LaunchType: FARGATE
      DesiredCount: 1
      NetworkConfiguration:
        AwsvpcConfiguration: { Subnets: [subnet-0aa1, subnet-0bb2] }
Outputs:
  Memory: { Value: !Ref Memory }
`;
const DOCKERFILE = 'FROM node:22-alpine\nCMD ["node", "server.js"]\n';
const BUILD = `docker build -t ${IMAGE} app\n`;
const FILES = { 'infra/web.yml': TEMPLATE, 'app/Dockerfile': DOCKERFILE };
const CONFIG = `defaultEnvironment: dev
environments:
  dev:
    region: eu-west-1
    stacks:
      shop: { template: infra/web.yml, parameters: { Memory: 1024 } }
`;
const IMAGES = 'images: [{ image: web, stack: shop, dockerfile: app/Dockerfile }]\n';
const DEPLOY = ['deploy', 'infra/web.yml', '--ephemeral'];

const summarize = ({ verdict, stacks, diagnosis }: ResultDocument) => ({
  verdict,
  stacks: stacks.map(({ stackName, stackId }) => [stackName, stackId?.split(':')[3]]),
  findings: diagnosis
    .map(({ code, severity, logicalId }) => `${code} ${severity} ${logicalId}`)
    .sort(),
});

for (const seed of listSeeds(Math.ceil(SEEDS / 25))) {
  test(`check and deploy --environment agree on a project with one template (SEED=${seed})`, (t) => {
    let state = Math.imul(seed, 0x9e3779b1);
    const pick = <T>(...items: readonly T[]) => {
      state = Math.imul(state ^ (state >>> 15), 0x2c1b3c6d) + 1;
      return items[(state >>> 8) % items.length] as T;
    };
    const memory = pick('512', '1024', '1024', '300');
    const source = pick('configured', 'built', 'guessed');
    const values = pick(
      { parameters: { Memory: memory } },
      { parametersFile: 'infra/values.json' },
    );
    const prod = {
      region: pick('eu-west-1', 'us-west-2'),
      stacks: { [pick('web', 'shop')]: { template: 'infra/web.yml', ...values } },
      ...pick({}, {}, { scenario: 'scenario.yml' }),
      ...pick({}, { ignore: ['VALUE-INVENTED'] }),
      ...(source === 'configured' && { images: [{ image: 'web', dockerfile: 'app/Dockerfile' }] }),
    };
    const directory = writeProjectFolder(t, {
      ...FILES,
      'app/Dockerfile': DOCKERFILE + pick('', '', 'RUN apk add curl\n'),
      'infra/values.json': JSON.stringify({ Memory: memory }),
      'scenario.yml': `images:\n  '${IMAGE}': { exits: { after: 1s, code: 1 } }\n`,
      ...(source === 'built' && { 'build.sh': BUILD }),
      'overcast-cfn.yml': JSON.stringify({ environments: { dev: {}, prod } }),
    });
    const checked = overcastJson(['check', '--environment', 'prod'], directory);
    const deployed = overcastJson([...DEPLOY, '--environment', 'prod'], directory);
    assert.deepEqual(checked.result.inventions, []);
    assert.deepEqual(summarize(deployed.result), summarize(checked.result));
    assert.equal(deployed.code, checked.code);
  });
}

test('without --environment, deploy takes the images and the parameters, and names the other values', (t) => {
  const directory = writeProjectFolder(t, {
    ...FILES,
    '.git/HEAD': '',
    'overcast-cfn.yml': CONFIG + IMAGES,
  });
  const { code, result } = overcastJson(DEPLOY, directory);
  assert.equal(code, 3);
  assert.deepEqual(summarize(result).stacks, [['web', 'us-east-1']]);
  assert.equal(result.runtime.kind, 'simulation');
  assert.match(
    overcast(['deploy', 'web.yml', '--ephemeral'], join(directory, 'infra')).stderr,
    /other values for the stack name, the Region\. To use them, add --environment dev\nThat option deploys separate stacks.*\nStack web takes Memory/,
  );
});

test('parameter values need no option, and name no separate stacks', (t) => {
  const directory = writeProjectFolder(t, {
    ...FILES,
    'overcast-cfn.yml':
      'stacks:\n  web: { template: infra/web.yml, parameters: { Memory: 1024 } }\n',
  });
  const { stderr } = overcast([...DEPLOY, '--region', 'eu-west-1'], directory);
  assert.match(stderr, /Stack web takes Memory from overcast-cfn\.yml/);
  assert.doesNotMatch(stderr, /separate stacks|add --config/);
});

test('settings that a step prints add no advice to use another option', (t) => {
  const script =
    'aws cloudformation deploy --template-file infra/web.yml --stack-name shop --region eu-west-1 --parameter-overrides Memory=1024\n';
  const blocks = [
    'containers:\n  web:\n    environment: { MODE: test }\n',
    'images: [{ image: web, dockerfile: app/Dockerfile }]\n',
    'serverImages: { "postgres:16": "pgvector/pgvector:pg16" }\n',
  ];
  const print = (config: string) =>
    overcast(
      DEPLOY,
      writeProjectFolder(t, { ...FILES, 'deploy.sh': script, 'overcast-cfn.yml': config }),
    ).stderr;
  for (const block of blocks) assert.doesNotMatch(print(block), /--config|were not read/, block);
  assert.match(print('region: us-west-2\n'), /add --config/);
  const environments = 'environments: { dev: {}, prod: { region: us-west-2 } }\n';
  assert.match(print(blocks[0] + environments), /has values for .*prod\. .* --environment <name>/);
});

test('advice that leads to another stack says that its data is separate', (t) => {
  const script =
    'aws cloudformation deploy --template-file infra/web.yml --stack-name shop --parameter-overrides Memory=1024\n';
  const local = '{ containers: { web: { environment: { MODE: test } } } }';
  const configs = [
    `environments: { dev: ${local} }\n`,
    `defaultEnvironment: dev\nenvironments: { dev: ${local} }\n`,
    'environments: { dev: { region: us-west-2 }, prod: {} }\n',
  ];
  for (const config of configs) {
    const files = { ...FILES, 'deploy.sh': script, 'overcast-cfn.yml': config };
    const directory = writeProjectFolder(t, files);
    const { stderr } = overcast(DEPLOY, directory);
    assert.match(stderr, /add --environment \S+\n.*separate stacks/, config);
    const { result } = overcastJson([...DEPLOY, '--environment', 'dev'], directory);
    assert.equal(result.stacks[0]?.stackName, 'shop', config);
  }
});

test('the note on other values describes what its option deploys', (t) => {
  const command = (name: string, stage: string) =>
    `aws cloudformation deploy --template-file infra/web.yml --stack-name ${name} --parameter-overrides Stage=${stage}\n`;
  const template = `${TEMPLATE.replace('Parameters:\n', '$&  Stage: { Type: String, Default: dev }\n')}  Stage: { Value: !Ref Stage }\n`;
  const scripts = [
    command('web', 'prod') + command('shop-dev', 'dev'),
    command('shop-prod', 'prod') + command('web', 'dev'),
    command('shop', 'qa'),
    'aws cloudformation deploy --template-file infra/web.yml --stack-name web\n',
  ];
  const ignore = '{ ignore: [DOWNTIME] }';
  const configs = [
    ...['dev', 'prod'].map(
      (name) => `defaultEnvironment: ${name}\nenvironments: { ${name}: ${ignore} }`,
    ),
    'defaultEnvironment: dev\nenvironments: { dev: { scenario: account.yml } }',
    'scenario: region.yml',
  ];
  const seen = new Set<boolean>();
  for (const script of scripts)
    for (const config of configs) {
      const directory = writeProjectFolder(t, {
        // An ECR image would imply another Region in every case.
        'infra/web.yml': template.replace(IMAGE, 'example/web:1'),
        'deploy.sh': script,
        'overcast-cfn.yml': config,
        'region.yml': 'region: eu-west-1\n',
        'account.yml': "account: '444455556666'\n",
      });
      const deploy = (options: readonly string[]) => {
        const [stack] = overcastJson([...DEPLOY, ...options], directory).result.stacks;
        return {
          identity: stack.stackId.replace(/\/[^/]+$/, ''),
          outputs: JSON.stringify(stack.outputs),
        };
      };
      const { stderr } = overcast(DEPLOY, directory);
      const [, option = ''] = /To use them, add (.+)/.exec(stderr) ?? [];
      const [before, after] = [deploy([]), deploy(option.split(' '))];
      assert.deepEqual(
        [/separate stacks/.test(stderr), /parameter Stage/.test(stderr)],
        [before.identity !== after.identity, before.outputs !== after.outputs],
        `${script}${config}\n${stderr}`,
      );
      seen.add(before.identity === after.identity);
    }
  assert.equal(seen.size, 2);
});

test('options take precedence over the environment, in deploy and in diff', (t) => {
  const directory = writeProjectFolder(t, {
    'infra/web.yml': TEMPLATE,
    'overcast-cfn.yml': CONFIG,
    'own.json': '{ "Memory": "2048" }',
  });
  const selected = ['infra/web.yml', '--config', 'overcast-cfn.yml'];
  const own = ['--stack-name', 'mine', '--region', 'us-west-2', '--parameters-file', 'own.json'];
  const { result } = overcastJson(['deploy', ...selected, ...own], directory);
  assert.deepEqual(summarize(result).stacks, [['mine', 'us-west-2']]);
  assert.match(overcast(['outputs', 'mine'], directory).stdout, /2048/);
  assert.equal(overcast(['deploy', ...selected], directory).code, 0);
  assert.match(overcast(['outputs', 'shop'], directory).stdout, /1024/);
  assert.equal(overcast(['diff', ...selected, '--fail'], directory).code, 0);
  assert.equal(
    overcast(['diff', 'infra/web.yml', '--stack-name', 'shop', '--fail'], directory).code,
    0,
  );
});

test('a parameter takes the output of a stack that was deployed before', (t) => {
  const directory = writeProjectFolder(t, {
    'infra/web.yml': TEMPLATE,
    'size.yml': 'Resources:\n  Q: { Type: AWS::SQS::Queue }\nOutputs:\n  Size: { Value: "2048" }\n',
    'overcast-cfn.yml':
      'stacks:\n  size: { template: size.yml }\n  web: { template: infra/web.yml, parameters: { Memory: { stack: size, output: Size } } }\n',
  });
  const deploy = (file: string) =>
    overcast(['deploy', file, '--config', 'overcast-cfn.yml'], directory);
  assert.match(deploy('infra/web.yml').stderr, /Memory takes an output of stack size/);
  assert.equal(deploy('size.yml').code, 0);
  assert.equal(deploy('infra/web.yml').code, 0);
  assert.match(overcast(['outputs', 'web'], directory).stdout, /2048/);
});

test('a Dockerfile fails a deployment only if the project states that it builds the image', (t) => {
  assert.equal(overcast(DEPLOY, writeProjectFolder(t, { ...FILES, 'build.sh': BUILD })).code, 3);
  const guessed = overcastJson(DEPLOY, writeProjectFolder(t, FILES));
  assert.equal(guessed.code, 0);
  assert.match(JSON.stringify(guessed.result.diagnosis), /app\/Dockerfile/);
});

test('an invalid configuration stops deploy only if an option selects it', (t) => {
  const directory = writeProjectFolder(t, { ...FILES, 'overcast-cfn.yml': 'regoin: x\n' });
  const { code, stderr } = overcast(DEPLOY, directory);
  assert.equal(code, 0);
  assert.match(stderr, /settings were not read: .*regoin/);
  assert.equal(overcast([...DEPLOY, '--config', 'overcast-cfn.yml'], directory).code, 2);
});

test('a key that matches no stack does not hide the stated values', (t) => {
  const run = (config: string) =>
    overcast(DEPLOY, writeProjectFolder(t, { ...FILES, 'overcast-cfn.yml': config }));
  const unknown = 'stacks: { nope: { dependsOn: [] } }\n';
  assert.equal(run(unknown).code, 0);
  const { code, stderr } = run(`parameters: { Cpu: 300 }\n${unknown}`);
  assert.equal(code, 2);
  assert.match(stderr, /no stack named nope/);
});

test('in a large project, deploy searches near the template, and says so', (t) => {
  const many = Array.from({ length: 2001 }, (_, index) => [`src/lib/${index}.txt`, ''] as const);
  const directory = writeProjectFolder(t, {
    ...Object.fromEntries(many),
    'infra/web.yml': TEMPLATE,
    'src/other/web/Dockerfile': DOCKERFILE,
  });
  const { code, stdout, stderr } = overcast(DEPLOY, directory);
  assert.equal(code, 0);
  assert.match(stderr, /searched for only near the template/);
  assert.doesNotMatch(stdout, /src\/other/);
});

test('without a target, deploy uses the only template of the project', (t) => {
  const one = writeProjectFolder(t, { 'infra/web.yml': TEMPLATE });
  for (const target of [[], ['.'], ['infra']])
    assert.equal(overcastJson(['deploy', ...target], one).result.stacks[0]?.stackName, 'web');
  const two = writeProjectFolder(t, { 'a.yml': TEMPLATE, 'b.yml': `${TEMPLATE}Description: b\n` });
  assert.match(overcast(['deploy'], two).stderr, /requires a target\n.*a\.yml, b\.yml/);
  const none = overcast(['diff'], writeProjectFolder(t, {}));
  assert.equal(none.code, 2);
  assert.match(none.stderr, /requires a target\n hint: Specify a template file/);
});

test('deploy --apply writes the fix, and prints the command without the option', (t) => {
  const directory = writeProjectFolder(t, { ...FILES, 'build.sh': BUILD });
  const code = overcastJson(DEPLOY, directory).result.diagnosis.find(({ fix }) => fix)?.code ?? '';
  const { stdout } = overcast([...DEPLOY, '--apply', code], directory);
  assert.match(stdout, /overcast-cfn deploy infra\/web\.yml --ephemeral$/m);
  assert.notEqual(readFileSync(join(directory, 'infra/web.yml'), 'utf8'), TEMPLATE);
  assert.equal(overcast(DEPLOY, directory).code, 0);
});
