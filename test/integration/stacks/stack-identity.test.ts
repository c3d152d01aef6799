import assert from 'node:assert/strict';
import { mkdirSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { overcast, overcastJson } from '../../support/command.ts';
import { writeProjectFolder } from '../../support/project-folder.ts';
import { commitProject } from '../check/sample-repository.ts';

const toQueues = (...ids) =>
  `Resources:\n${ids.map((id) => `  ${id}: { Type: AWS::SQS::Queue }\n`).join('')}Outputs: { Url: { Value: !Ref ${ids[0]} } }\n`;
const FILES = {
  'orders/template.yml': toQueues('Orders', 'Returns'),
  'billing/template.yml': toQueues('Invoices', 'Payments'),
};

function open(t, files = {}) {
  const directory = writeProjectFolder(t, { ...FILES, ...files });
  const run = (line, folder = '.') => overcast(line.split(' '), join(directory, folder));
  const list = (line) => JSON.parse(run(`${line} --output json`).stdout).items;
  return { directory, run, list };
}

test('another template with the same file name is refused, also from its own directory', (t) => {
  const { run, list } = open(t);
  run('deploy template.yml --state-dir ../.overcast-cfn', 'orders');
  const { code, stderr } = run('deploy template.yml --state-dir ../.overcast-cfn', 'billing');
  assert.equal(code, 2);
  assert.equal(run('deploy billing/template.yml --no-execute').code, 2);
  assert.match(stderr, /would replace it[\s\S]*--stack-name billing\n.*--stack-name template\n/);
  assert.deepEqual(
    list('resources').map(({ LogicalResourceId }) => LogicalResourceId),
    ['Orders', 'Returns'],
  );
});

test('a moved file updates its stack whatever it removes, and so does a link to the file', (t) => {
  const { directory, run } = open(t);
  run('deploy orders/template.yml');
  symlinkSync(join(directory, 'orders'), join(directory, 'link'), 'junction');
  assert.doesNotMatch(run('deploy link/template.yml').stderr, /was deployed/);
  mkdirSync(join(directory, 'infra'));
  renameSync(join(directory, 'orders/template.yml'), join(directory, 'infra/template.yml'));
  writeFileSync(join(directory, 'infra/template.yml'), toQueues('Other'));
  const { code, stderr } = run('deploy infra/template.yml');
  assert.equal(code, 0);
  assert.match(stderr, /was deployed from orders.template.yml. The update is from infra/);
});

test('a stack still belongs to its file after the update of another one rolls back', (t) => {
  const failing = `${toQueues('Invoices').replace('Queue }', 'Queue, Properties: { QueueName: taken } }')}`;
  const { run } = open(t, { 'billing/template.yml': failing });
  run('deploy billing/template.yml --stack-name owner');
  run('deploy orders/template.yml');
  assert.equal(run('deploy billing/template.yml --stack-name template').code, 1);
  assert.equal(run('deploy billing/template.yml').code, 2);
  assert.doesNotMatch(run('deploy orders/template.yml').stderr, /was deployed/);
});

test('a refusal repeats no command that has a secret', (t) => {
  const secret = `Parameters: { Key: { Type: String, NoEcho: true } }\n${toQueues('Invoices')}`;
  const { run } = open(t, { 'billing/template.yml': secret });
  run('deploy orders/template.yml');
  const { stderr } = run('deploy billing/template.yml --parameter-overrides Key=tr0ub4dor-3');
  assert.match(
    stderr,
    /add your other options to: .* deploy billing.template.yml --stack-name billing/,
  );
  assert.doesNotMatch(stderr, /tr0ub4dor/);
});

test('an update from another environment says so, and a plain deploy names the command of the first stack', (t) => {
  const stacks = 'stacks: { shop: { template: orders/template.yml } }';
  const { run, list } = open(t, {
    'overcast-cfn.yml': `${stacks}\nenvironments: { dev: {}, prod: {} }`,
  });
  run('deploy orders/template.yml --environment dev');
  assert.match(
    run('deploy orders/template.yml --environment prod').stderr,
    /shop was deployed with --environment dev. The update is with --environment prod/,
  );
  const [, command] = /also has stack shop.* run: .*? (deploy .*)/.exec(
    run('deploy orders/template.yml').stderr,
  );
  assert.equal(command, 'deploy orders/template.yml --environment prod');
  assert.doesNotMatch(run(command).stderr, /was deployed|also has/);
  assert.equal(list('list').length, 2);
});

test('listings name the Region only if the state has several', (t) => {
  const { run, list } = open(t);
  run('deploy orders/template.yml');
  assert.doesNotMatch(run('list').stdout, /Region/);
  run('deploy orders/template.yml --region eu-west-1');
  for (const command of ['list', 'outputs']) {
    assert.deepEqual(
      list(command).map(({ Region }) => Region),
      ['us-east-1', 'eu-west-1'],
    );
    assert.match(run(command).stdout, /template +us-east-1 .*\ntemplate +eu-west-1 /);
  }
  assert.match(
    run('outputs template').stderr,
    /in us-east-1. For the one in eu-west-1, add --region eu-west-1/,
  );
  assert.match(run('delete template').stderr, /template in eu-west-1 remains/);
  assert.match(run('delete template').stderr, /uses stack template in eu-west-1/);
});

const SERVICE = `Parameters: { Stage: { Type: String }, Memory: { Type: String } }
Resources:
  Cluster: { Type: AWS::ECS::Cluster }
  Task:
    Type: AWS::ECS::TaskDefinition
    Properties: { Family: !Sub 'shop-\${Stage}', RequiresCompatibilities: [FARGATE], NetworkMode: awsvpc, Cpu: '256',
      Memory: !Ref Memory, ContainerDefinitions: [{ Name: shop, Image: 'example/web:1' }] }
  Service:
    Type: AWS::ECS::Service
    Properties: { Cluster: !Ref Cluster, TaskDefinition: !Ref Task, LaunchType: FARGATE,
      NetworkConfiguration: { AwsvpcConfiguration: { Subnets: [subnet-0aa1] } } }
`;
const toScript = (memories) =>
  Object.entries(memories)
    .map(
      ([stage, memory]) =>
        `aws cloudformation deploy --template-file shop.yml --stack-name shop-${stage} --parameter-overrides Stage=${stage} Memory=${memory}\n`,
    )
    .join('');

for (const entries of ['', 'environments: { dev: {}, prod: {} }'])
  test(`defaultEnvironment selects the commands of its environment ${entries ? 'with' : 'without'} entries`, (t) => {
    const sound = { prod: 512, dev: 512 };
    const directory = writeProjectFolder(t, {
      'shop.yml': SERVICE,
      'deploy.sh': toScript(sound),
      'overcast-cfn.yml': `defaultEnvironment: dev\n${entries}`,
    });
    commitProject(directory);
    const run = (line) => {
      const { code, result } = overcastJson(line.split(' '), directory);
      return [code, result.stacks[0]?.stackName];
    };
    assert.deepEqual(run('check'), [0, 'shop-dev']);
    assert.deepEqual(
      run('deploy shop.yml --ephemeral --runtime simulation --config overcast-cfn.yml'),
      [0, 'shop-dev'],
    );
    assert.deepEqual(run('deploy shop.yml --ephemeral --runtime simulation --invent'), [0, 'shop']);
    assert.equal(run('check --base HEAD --strict')[0], 0);
    for (const stage of ['dev', 'prod']) {
      writeFileSync(join(directory, 'deploy.sh'), toScript({ ...sound, [stage]: 300 }));
      assert.equal(run('check')[0], stage === 'dev' ? 1 : 0);
      assert.equal(run('check --base HEAD --only-new')[0], 1, stage);
    }
  });

test('a default environment that the project lacks gets a note, and changes nothing', (t) => {
  const directory = writeProjectFolder(t, {
    'shop.yml': SERVICE,
    'deploy.sh': toScript({ prod: 512, dev: 300 }),
    'overcast-cfn.yml': 'defaultEnvironment: dve',
  });
  const { code, stdout, stderr } = overcast(['check'], directory);
  assert.equal(code, 0);
  assert.match(stdout, /shop-prod/);
  assert.match(stderr, /no environment "dve". It has prod, dev/);
});

test('a check of several environments keeps the one that the entries omit', (t) => {
  const sound = { prod: 512, dev: 512 };
  const directory = writeProjectFolder(t, {
    'shop.yml': SERVICE,
    'deploy.sh': toScript(sound),
    'overcast-cfn.yml': 'defaultEnvironment: dev\nenvironments: { dev: {} }',
  });
  commitProject(directory);
  assert.equal(overcast(['check', '--base', 'HEAD', '--strict'], directory).code, 0);
  for (const stage of ['dev', 'prod']) {
    writeFileSync(join(directory, 'deploy.sh'), toScript({ ...sound, [stage]: 300 }));
    for (const options of [['--base', 'HEAD', '--only-new'], ['--all-environments']])
      assert.equal(overcast(['check', ...options], directory).code, 1, `${stage} ${options}`);
  }
});

test('--config finds a template that only another environment deploys', (t) => {
  const directory = writeProjectFolder(t, {
    'shop.yml': SERVICE,
    'jobs.yml': SERVICE,
    'deploy.sh':
      toScript({ prod: 512, dev: 512 }) + toScript({ prod: 512 }).replaceAll('shop', 'jobs'),
    'overcast-cfn.yml': 'defaultEnvironment: dev',
  });
  const argv = 'deploy jobs.yml --runtime simulation --config overcast-cfn.yml'.split(' ');
  assert.equal(overcastJson(argv, directory).result.stacks[0].stackName, 'jobs-prod');
});
