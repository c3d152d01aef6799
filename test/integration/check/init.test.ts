import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, type TestContext, test } from 'node:test';
import { createTempDir, overcast, overcastJson } from '../../support/command.ts';
import { checkPullRequest } from '../../support/generated-project.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';
import { writeFiles } from './sample-project.ts';

type Files = Record<string, string>;

const WEB = `Parameters:
  Memory: { Type: String, Default: '512' }
  Token: { Type: String, NoEcho: true, Default: '' }
Resources:
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties: { RequiresCompatibilities: [FARGATE], NetworkMode: awsvpc, Cpu: 256, Memory: !Ref Memory,
      ContainerDefinitions: [{ Name: web, Image: 'ghcr.io/example/web:1' }] }
  Service:
    Type: AWS::ECS::Service
    Properties: { LaunchType: FARGATE, TaskDefinition: !Ref Task, Cluster: main,
      NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-0123456789abcdef0] } } }
Outputs: { Memory: { Value: !Ref Memory } }
`;
const deploy = (name: string, values: string) =>
  `aws cloudformation deploy --template-file web.yml --stack-name web-${name} --parameter-overrides ${values}\n`;
const toFile = (Memory: string) =>
  JSON.stringify({ Parameters: { Memory, Token: 'hidden-value' } });
const toSection = (name: string, size: string) =>
  `[${name}.deploy.parameters]\ntemplate_file = "web.yml"\nstack_name = "web-${name}"\nregion = "eu-west-1"\nparameter_overrides = "Memory=${size} Token=hidden-value"\n`;
const toScripts = (dev: string, prod: string): Files => ({
  'deploy-dev.sh': deploy('dev', `Memory=${dev} Token=hidden-value`),
  'deploy-prod.sh': deploy('prod', `Memory=${prod}`),
});
const LAYOUTS: readonly ((dev: string, prod: string) => Files)[] = [
  toScripts,
  (dev, prod) => ({ 'web.dev.json': toFile(dev), 'web.prod.json': toFile(prod) }),
  (dev, prod) => ({
    'a.json': toFile(dev),
    'b.json': toFile(prod),
    Makefile: `dev:\n\t${deploy('dev', 'file://a.json')}prod:\n\t${deploy('prod', 'file://b.json')}`,
  }),
  (dev, prod) => ({
    'samconfig.toml': `version = 0.1\n${toSection('dev', dev)}${toSection('prod', prod)}`,
  }),
  (dev, prod) => ({
    'web.yml': `${WEB.replace(/Memory: \{ Type.*/, 'Stage: { Type: String, Default: dev, AllowedValues: [dev, prod] }').replaceAll('!Ref Memory', '!FindInMap [Sizes, !Ref Stage, Memory]')}Mappings: { Sizes: { dev: { Memory: '${dev}' }, prod: { Memory: '${prod}' } } }`,
  }),
  (dev, prod) => ({
    'web.parameters.json': toFile('512'),
    'web.dev.json': toFile(dev),
    'web.prod.json': toFile(prod),
  }),
  (dev, prod) => ({
    'deploy.sh': deploy('$1', 'Memory=$2'),
    Makefile: `dev:\n\t./deploy.sh dev ${dev}\nprod:\n\t./deploy.sh prod ${prod}\n`,
  }),
];
const EXTRAS: readonly Files[] = [
  {},
  {
    'ecs.yml': "Resources: { A: { Type: 'AWS::ECS::Cluster', Properties: { ClusterName: main } } }",
  },
  {
    'app/Dockerfile': 'FROM node:22\nCMD ["node", "a.js"]\n',
    'build.sh': 'docker build --build-arg MODE=hidden-value -t ghcr.io/example/web:1 app\n',
  },
];
const DECOYS: Files = {
  'a-deploy.sh': deploy('dev', 'Memory=3') + deploy('prod', 'Memory=3') + deploy('qa', 'Other=1'),
  'params/web-prod.json': toFile('5'),
  'web.json': toFile('7'),
};

function summarize(directory: string, ...args: string[]) {
  const { result, code } = overcastJson(['check', ...args], directory);
  const stacks = result.stacks.map(({ stackId, outputs }) => [stackId, outputs]);
  return {
    code,
    stacks,
    findings: result.diagnosis.map(({ title }) => title),
    assumptions: result.assumptions,
  };
}

function initialize(directory: string): string {
  assert.equal(overcast(['check', '--init'], directory).code, 0);
  return readFileSync(join(directory, 'overcast-cfn.yml'), 'utf8');
}

const create = (t: TestContext, files: Files) =>
  writeFiles(createTempDir(t), { 'web.yml': WEB, ...files });

describe('the configuration that --init writes', () => {
  for (const seed of listSeeds(Math.ceil(SEEDS / 30))) {
    test(`keeps the result of each environment, also among decoys (SEED=${seed})`, (t) => {
      const layout = LAYOUTS[seed % LAYOUTS.length]?.(
        seed % 5 ? '1024' : '4096',
        seed % 4 ? '2048' : '8192',
      );
      const directory = create(t, { ...layout, ...EXTRAS[seed % EXTRAS.length] });
      const run = () => [
        summarize(directory),
        ...['dev', 'prod'].map((name) => summarize(directory, '--environment', name)),
      ];
      const before = run();
      assert.doesNotMatch(initialize(directory), /hidden-value|\d{4}/);
      assert.deepEqual(run(), before);
      writeFiles(directory, DECOYS);
      assert.deepEqual(run(), before);
    });
  }

  test('follows an edit of a script, and rejects one that no longer deploys', (t) => {
    const files = { 'web.yml': WEB, ...toScripts('1024', '2048') };
    const directory = create(t, files);
    const base = { ...files, 'overcast-cfn.yml': initialize(directory) };
    assert.equal(checkPullRequest(t, files, base).code, 0);
    assert.equal(checkPullRequest(t, base, { ...base, ...toScripts('4096', '2048') }).code, 1);
    writeFiles(directory, { 'deploy-prod.sh': 'Memory=512\nruby release.rb\n' });
    assert.match(
      overcast(['check'], directory).stderr,
      /no values or deploy command for web.yml in deploy-prod.sh/,
    );
  });

  for (const [file, text] of Object.entries({
    Makefile: `one:\n\t${deploy('dev', 'Memory=1024')}two:\n\t${deploy('prod', 'Memory=2048')}`,
    'ship.sh': deploy('dev', 'Memory=1024') + deploy('prod', 'Memory=2048'),
  })) {
    test(`selects a command of ${file} whatever the environment is called`, (t) => {
      const directory = create(t, { [file]: text });
      writeFiles(directory, {
        'overcast-cfn.yml': initialize(directory).replace(/ dev\b/g, ' blue'),
      });
      assert.deepEqual(summarize(directory, '--environment', 'blue').stacks[0]?.[1], {
        Memory: '1024',
      });
    });
  }

  test('can be edited to use any file in any environment', (t) => {
    const directory = create(t, {
      'web.dev.json': toFile('1024'),
      'other/sizes.json': toFile('2048'),
      'overcast-cfn.yml':
        'defaultEnvironment: blue\nenvironments: { blue: { stacks: { a: { template: web.yml, valuesFrom: [web.dev.json] }, b: { template: web.yml, valuesFrom: [other/sizes.json] } } } }',
    });
    assert.deepEqual(
      summarize(directory).stacks.map(([, outputs]) => outputs),
      [{ Memory: '1024' }, { Memory: '2048' }],
    );
  });
});

test('check --init names the schema only if the project has installed it', (t) => {
  const schema = 'node_modules/overcast-cfn/data/configuration.schema.json';
  for (const isInstalled of [false, true]) {
    const directory = writeFiles(createTempDir(t), {
      'web.yml': WEB,
      ...(isInstalled && { [schema]: '{}' }),
    });
    assert.equal(overcast(['check', '--init'], directory).code, 0);
    assert.equal(
      readFileSync(join(directory, 'overcast-cfn.yml'), 'utf8').includes(schema),
      isInstalled,
    );
  }
});
