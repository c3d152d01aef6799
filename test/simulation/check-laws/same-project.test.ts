// @slow
// Laws: every command opens a project in the same way, and a guessed name is only a label.

import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { resolveRequest } from '../../../src/features/project/resolve-request.ts';
import { runDeploy } from '../../../src/features/stacks/deploy.ts';
import { writeFiles } from '../../integration/check/sample-project.ts';
import { createRepository } from '../../integration/check/sample-repository.ts';
import { createTempDir, overcast, overcastJson } from '../../support/command.ts';
import { CLUSTER, toFargateService } from '../../support/deployed-text.ts';
import { createChooser, type Files } from '../../support/generated-project.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';
import { createVirtualEngine } from '../../support/virtual-engine.ts';

const GATE = ['check', '--base', 'HEAD', '--only-new'];
const SERVICE =
  CLUSTER.replace('ClusterName: storefront', '') +
  toFargateService({ container: 'Image: public.ecr.aws/shop/web:1' });
const withQueue = (name: string) =>
  `Parameters: { Delay: { Type: Number, Default: 0 }, Stage: { Type: String, Default: dev } }\n${SERVICE}
  Jobs: { Type: AWS::SQS::Queue, Properties: { DelaySeconds: !Ref Delay, QueueName: !Sub '${name}' } }
Outputs: { Delay: { Value: !Ref Delay }, Stage: { Value: !Ref Stage } }\n`;
const write = (t: TestContext, files: Files) => writeFiles(createTempDir(t), files);
const listCodes = ({ diagnosis }, severity = 'error') =>
  diagnosis.filter((one) => one.severity === severity).map(({ code }) => code);
const deploy = (directory: string, ...args: string[]) =>
  overcastJson(['deploy', 'orders/template.yml', '--runtime', 'simulation', ...args], directory);

const STATEMENTS = [
  (value) => ({ 'overcast-cfn.yml': `parameters: { Delay: '${value}' }` }),
  (value) => ({
    'overcast-cfn.yml': `stacks: { shop: { template: orders/template.yml, parameters: { Delay: '${value}' } } }`,
  }),
  (value) => ({
    'overcast-cfn.yml': 'stacks: { orders: { parametersFile: values.json } }',
    'values.json': JSON.stringify([{ ParameterKey: 'Delay', ParameterValue: value }]),
  }),
  (value) => ({
    'overcast-cfn.yml': `defaultEnvironment: qa\nenvironments: { qa: { parameters: { Delay: '${value}' } }, prod: { parameters: { Delay: '1' } } }`,
  }),
  (value) => ({
    'overcast-cfn.yml': `stacks: { template: { parameters: { Delay: '${value}' } } }`,
  }),
  (value) => ({
    'overcast-cfn.yml': 'stacks: { shop: { template: orders/template.yml, valuesFrom: [up.sh] } }',
    'up.sh': `#!/bin/sh\naws cloudformation deploy --stack-name shop --template-file orders/template.yml --parameter-overrides Delay=${value}\n`,
  }),
];

for (const seed of listSeeds(Math.max(STATEMENTS.length, Math.ceil(SEEDS / 25))))
  test(`with stated values, check and a first deploy have the same errors (SEED=${seed})`, (t) => {
    const value = createChooser(seed).one(['5', '901', '-1']);
    const files = STATEMENTS[seed % STATEMENTS.length](value);
    const directory = write(t, { ...files, 'orders/template.yml': withQueue('jobs') });
    const errors = listCodes(overcastJson(['check'], directory).result);
    assert.equal(errors.length, value === '5' ? 0 : 1);
    const { result } = deploy(directory);
    assert.deepEqual(listCodes(result), errors);
    if (value === '5') assert.equal(result.stacks[0].outputs.Delay, '5');
  });

test('deploy takes from a source only the values that its environments share', (t) => {
  const job = (name: string) =>
    `  ${name}:\n    environment: ${name}\n    steps:\n      - run: aws cloudformation deploy --stack-name shop-${name} --template-file orders/template.yml --parameter-overrides Stage=${name} Delay=5\n`;
  const directory = write(t, {
    'orders/template.yml': withQueue('jobs'),
    '.github/workflows/up.yml': `on: push\njobs:\n${job('staging')}${job('prod')}`,
    'overcast-cfn.yml':
      'stacks: { shop: { template: orders/template.yml, valuesFrom: [.github/workflows/up.yml] } }',
  });
  assert.deepEqual(deploy(directory).result.stacks[0].outputs, { Delay: '5', Stage: 'dev' });
});

test('an entry under stacks that fits several templates is refused with the choices', (t) => {
  const directory = write(t, {
    'orders/template.yml': SERVICE,
    'billing/template.yml': SERVICE,
    'overcast-cfn.yml': 'stacks: { template: { region: eu-west-1 } }',
  });
  const { code, stderr } = overcast(['check'], directory);
  assert.equal(code, 2);
  assert.match(stderr, /fits several templates.*billing, orders/s);
});

test('a waiver can use the name of either command', (t) => {
  const check = (label: string) => {
    const directory = write(t, {
      'orders/template.yml': `Resources:\n  Web: { Type: AWS::ECS::Service, Properties: { Cluster: shop, TaskDefinition: 'web:1' } }`,
      'overcast-cfn.yml': `waivers: { ${label}: reviewed }`,
    });
    const { result } = overcastJson(['check', '--strict'], directory);
    return result.checklist.filter(({ waiver }) => waiver).length;
  };
  assert.deepEqual(['orders', 'template', 'odrers'].map(check), [1, 1, 0]);
});

test('deploy guesses no environment, options win, and a saved stack keeps its values', (t) => {
  const configure = (Delay: number) => ({
    'overcast-cfn.yml': `environments:
  qa: { parameters: { Delay: '${Delay}', Stage: qa } }
  prod: { parameters: { Delay: '${Delay}', Stage: prod } }`,
  });
  const files = { ...configure(5), 'orders/template.yml': withQueue('jobs') };
  const read = ({ result }) => result.stacks[0].outputs;
  const directory = write(t, files);
  const first = deploy(directory);
  assert.deepEqual(read(first), { Delay: '5', Stage: 'dev' });
  assert.match(first.stderr, /takes Delay from overcast-cfn.yml/);
  const second = deploy(writeFiles(directory, configure(6)));
  assert.equal(read(second).Delay, '5');
  assert.match(second.result.assumptions.join(), /keeps its values for Delay/);
  assert.equal(read(deploy(write(t, files), '--parameter-overrides', 'Delay=7')).Delay, '7');
});

for (const seed of listSeeds(Math.ceil(SEEDS / 50)))
  test(`the name of a file changes no cause that explain names (SEED=${seed})`, (t) => {
    const paths = [
      'template.yaml',
      'infra/ecs.yaml',
      'deploy/cloudformation.yaml',
      'orders/stack.yml',
    ];
    const explain = (path: string) => {
      const directory = write(t, {
        [path]: SERVICE.replace(
          'Image:',
          'HealthCheck: { Command: [CMD, "CMD-SHELL true"] }, Image:',
        ),
        'paste.txt': `shop-prod | CREATE_FAILED | AWS::ECS::Service | Web\nResource handler returned message: "Resource of type 'AWS::ECS::Service' with identifier 'arn:aws:ecs:us-east-1:111122223333:service/shop/shop-prod-Web-Ab12Cd34Ef56' did not stabilize."`,
      });
      const { result } = overcastJson(
        ['explain', 'paste.txt', '--stack-name', 'shop-prod'],
        directory,
      );
      assert.equal(result.investigation.unusedReason, undefined);
      return result.diagnosis.map(({ code, support }) => `${code} ${support}`);
    };
    assert.deepEqual(explain(paths[seed % paths.length]), explain('web.yml'));
  });

test('a key and a typed name can use the name of either command', async (t) => {
  for (const [label, used, warnings] of [
    ['orders', 'template', []],
    ['template', 'template', []],
    ['odrers', 'odrers', ['SETTING-NOT-USED']],
  ]) {
    const directory = createRepository(t, {
      'orders/template.yml': SERVICE,
      'overcast-cfn.yml': `containers: { ${label}/Web/storefront: { environment: { MODE: local } } }`,
    });
    assert.deepEqual(listCodes(overcastJson(['check'], directory).result, 'warning'), warnings);
    assert.deepEqual(listCodes(deploy(directory).result, 'warning'), warnings);
    const { workspace } = createVirtualEngine(() => ({}));
    const target = `${directory}/orders/template.yml`;
    const request = await resolveRequest({ target, runtime: 'docker', predict: false });
    const { result } = await runDeploy(workspace, request);
    const { containers } = await request.project.openForDocker();
    assert.deepEqual(Object.keys(containers), [`${used}/Web/storefront`]);
    assert.deepEqual(listCodes(result, 'warning'), warnings);
  }
  const directory = write(t, { 'orders/template.yml': SERVICE, 'billing/template.yml': SERVICE });
  deploy(directory);
  assert.equal(overcast(['describe', 'billing'], directory).code, 2);
  assert.equal(overcast(['describe', 'orders'], directory).code, 0);
  writeFiles(directory, {
    'overcast-cfn.yml': 'containers: { template/storefront: { scale: 1 } }',
  });
  assert.match(overcast(['check'], directory).stdout, /template fits several templates/);
});

test('stacks that one script deploys compete for names, and others do not', (t) => {
  const script =
    '#!/bin/sh\nfor name in $(ls stacks); do\n  aws cloudformation deploy --stack-name "$1-$name" --template-file "stacks/$name"\ndone\n';
  const check = (files: Files, name: string) => {
    const base = { ...files, 'stacks/billing.yml': withQueue(`\${Stage}-billing`) };
    const directory = createRepository(t, base, {
      'stacks/refunds.yml': `${withQueue(name)}# Refunds`,
    });
    return listCodes(overcastJson(GATE, directory).result, 'warning');
  };
  assert.deepEqual(check({ 'deploy.sh': script }, `\${Stage}-billing`), ['MAY-BE-REJECTED']);
  assert.deepEqual(check({ 'deploy.sh': script }, `\${Stage}-refunds`), []);
  assert.deepEqual(check({}, `\${Stage}-billing`), []);
});

test('an environment blocks only a stack that has it', (t) => {
  const queues =
    'Parameters: { Environment: { Type: String } }\nResources: { Jobs: { Type: AWS::SQS::Queue } }';
  const admin = `Parameters: { Environment: { Type: String } }\n${SERVICE}
  Targets: { Type: AWS::ElasticLoadBalancingV2::TargetGroup, Properties: { Name: !Sub 'customer-support-console-\${Environment}', TargetType: lambda } }`;
  const job = (name: string) =>
    `  ${name}:\n    environment: ${name}\n    steps:\n      - run: aws cloudformation deploy --stack-name queues-${name} --template-file queues.yml --parameter-overrides Environment=${name}\n`;
  const base = {
    'queues.yml': queues,
    '.github/workflows/queues.yml': `on: push\njobs:\n${['dev', 'integration', 'production'].map(job).join('')}`,
  };
  const directory = createRepository(t, base, { 'admin.yml': admin });
  const { code, stdout } = overcast(GATE, directory);
  assert.equal(code, 0, stdout);
  assert.equal(overcast([...GATE, '--environment', 'integration'], directory).code, 1);
});

test('a nested template is compared with its base as a root is', (t) => {
  const site = SERVICE.replace(
    'LaunchType:',
    'serviceRegistries: [{ RegistryArn: "arn:aws:servicediscovery:us-east-1:000000000000:service/srv-1" }], LaunchType:',
  );
  const root = {
    'root.yml':
      'Resources: { Site: { Type: AWS::CloudFormation::Stack, Properties: { TemplateURL: ./site.yml } } }',
  };
  for (const files of [{}, root]) {
    const base = { ...files, 'site.yml': site };
    const directory = createRepository(t, base, {
      'site.yml': base['site.yml'].replace('web:1', 'web:2'),
    });
    const { result } = overcastJson(GATE, directory);
    assert.deepEqual(
      result.diagnosis.filter((one) => one.introduced && one.severity !== 'note'),
      [],
    );
    assert.equal(result.stacks.filter(({ parent }) => parent === null).length, 1);
  }
});
