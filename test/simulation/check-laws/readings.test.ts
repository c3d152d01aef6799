// @slow
// Renaming files, so that their order changes, changes no exit code. What the project states stays decisive.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  createResources,
  deployInOrder,
  ref,
  resource,
  rule,
  splitIntoStacks,
} from '../../support/attached-project.ts';
import {
  checkProject,
  checkPullRequest,
  createChooser,
  listNewCodes,
} from '../../support/generated-project.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';

const CLAIMS = {
  priority: (value: number) => rule(value),
  name: (value: number) => resource('Logs::LogGroup', { LogGroupName: `shop-${value}` }),
  range: (value: number) =>
    resource('EC2::Subnet', { VpcId: ref('Vpc'), CidrBlock: `10.0.${value}.0/24` }),
};
const BEFORE = [10, 20, 30];
const CHANGES = { handover: [20, 40, 30], chain: [20, 30, 40], swap: [20, 10, 30] };

function build(names: readonly string[], values: readonly number[], claim = CLAIMS.priority) {
  const { Task, Service, ...resources } = createResources();
  const { LoadBalancers, HealthCheckGracePeriodSeconds, ...worker } = Service.Properties;
  const places = {};
  for (const [index, name] of names.entries()) {
    const own = {
      [`Task${index}`]: Task,
      [`Service${index}`]: resource('ECS::Service', {
        ...worker,
        TaskDefinition: ref(`Task${index}`),
      }),
      [`Claim${index}`]: claim(values[index]),
    };
    Object.assign(resources, own);
    for (const id of Object.keys(own)) places[id] = name;
  }
  return splitIntoStacks(resources, places);
}

for (const seed of listSeeds(SEEDS / 22)) {
  const [change, claim] = [
    Object.keys(CHANGES)[seed % 3],
    Object.keys(CLAIMS)[Math.floor(seed / 3) % 3],
  ];
  const names = createChooser(seed).one([
    ['api', 'jobs', 'site'],
    ['jobs', 'api', 'site'],
    ['api', 'site', 'jobs'],
  ]);
  test(`a ${change} of a ${claim} ends alike in each order of the files, seed ${seed}`, async (t) => {
    for (const order of [names, names.toReversed()]) {
      const { code, result } = await checkPullRequest(
        t,
        build(order, BEFORE, CLAIMS[claim]),
        build(order, CHANGES[change], CLAIMS[claim]),
      );
      assert.equal(code, change === 'swap' ? 1 : 6, order.join());
      assert.equal(
        listNewCodes(result).includes('MAY-BE-REJECTED'),
        change !== 'swap',
        order.join(),
      );
    }
  });
}

test('a stated order decides, and a fault beside a handover blocks', async (t) => {
  const [base, head] = [BEFORE, CHANGES.handover].map((values) => build(['api', 'site'], values));
  const run = async (stated) => {
    const { code, result } = await checkPullRequest(
      t,
      { ...base, ...stated },
      { ...head, ...stated },
    );
    return [code, listNewCodes(result).includes('MAY-BE-REJECTED')];
  };
  assert.deepEqual(await run(deployInOrder('platform', 'api', 'site')), [1, false]);
  assert.deepEqual(await run(deployInOrder('platform', 'site', 'api')), [0, false]);
  assert.deepEqual(await run({ 'overcast-cfn.yml': 'stacks: { site: { dependsOn: [api] } }' }), [
    1,
    false,
  ]);
  assert.deepEqual(await run({ 'overcast-cfn.yml': 'stacks: { api: { dependsOn: [site] } }' }), [
    0,
    false,
  ]);
  const broken = { ...head, 'api.json': head['api.json'].replace('"ENABLED"', '"DISABLED"') };
  assert.equal((await checkPullRequest(t, base, broken)).code, 1);
});

test('a template that becomes nested conflicts with itself only if a command deploys it', async (t) => {
  const resources = createResources();
  resources.Service.Properties.ServiceName = 'web';
  const files = splitIntoStacks(resources);
  const root = (comment: string) => ({
    'root.yml': `Resources:
  Platform: { Type: AWS::CloudFormation::Stack, Properties: { TemplateURL: ./platform.json } }
  ${comment}Web: { Type: AWS::CloudFormation::Stack, DependsOn: Platform, Properties: { TemplateURL: ./web.json } }`,
  });
  const run = async (both, edit = {}) =>
    (
      await checkPullRequest(
        t,
        { ...files, ...both, ...root('# ') },
        { ...files, ...both, ...root(''), ...edit },
      )
    ).code;
  assert.equal(await run({}), 6);
  assert.equal(await run(deployInOrder('web')), 1);
  assert.notEqual(await run({}, { 'web.json': files['web.json'].replace('"512"', '"100"') }), 0);
});

test('a template does not get the name of the stack whose export it passes on', async (t) => {
  const files = splitIntoStacks(createResources());
  const web = JSON.parse(files['web.json']);
  web.Resources.Group = resource('EC2::SecurityGroup', {
    GroupDescription: 'web',
    VpcId: { 'Fn::ImportValue': 'company-Network' },
  });
  const relay = {
    Resources: { Queue: resource('SQS::Queue') },
    Outputs: {
      Network: {
        Value: { 'Fn::ImportValue': 'company-Network' },
        Export: { Name: { 'Fn::Sub': `\${AWS::StackName}-Network` } },
      },
    },
  };
  const { result } = await checkProject(t, {
    ...files,
    'web.json': JSON.stringify(web),
    'relay.json': JSON.stringify(relay),
  });
  assert.deepEqual(
    result.stacks.map(({ stackName }) => stackName),
    ['platform', 'web'],
  );
});

const deployCommand = (name: string) => deployInOrder(name)['deploy.sh'].trim();
/** Each deploys the platform, and then two stacks in their order. Where it can, it lists them the other way round. */
const PIPELINES = {
  'a conditional block': (...names: string[]) => ({
    'deploy.sh': `if [ -n "$CI" ]; then\n${deployInOrder('platform', ...names)['deploy.sh']}fi\n`,
  }),
  'the steps of a conditional job': (...names: string[]) => ({
    '.github/workflows/deploy.yml': JSON.stringify({
      on: 'push',
      jobs: {
        all: {
          if: "github.ref == 'refs/heads/main'",
          steps: ['platform', ...names].map((name) => ({ run: deployCommand(name) })),
        },
      },
    }),
  }),
  'jobs that need each other': (first: string, second: string) => ({
    '.github/workflows/deploy.yml': JSON.stringify({
      on: 'push',
      jobs: {
        [second]: { needs: first, steps: [{ run: deployCommand(second) }] },
        [first]: { steps: ['platform', first].map((name) => ({ run: deployCommand(name) })) },
      },
    }),
  }),
  'the stages of GitLab': (first: string, second: string) => ({
    '.gitlab-ci.yml': JSON.stringify({
      stages: ['platform', first, second],
      ...Object.fromEntries(
        [second, first, 'platform'].map((stage) => [
          stage,
          { stage, script: [deployCommand(stage)] },
        ]),
      ),
    }),
  }),
  'the run order of CodePipeline': (first: string, second: string) => {
    const Actions = [second, first, 'platform'].map((Name, at) => ({
      Name,
      RunOrder: 3 - at,
      ActionTypeId: { Category: 'Deploy', Owner: 'AWS', Provider: 'CloudFormation', Version: '1' },
      Configuration: {
        ActionMode: 'CREATE_UPDATE',
        StackName: Name,
        TemplatePath: `Source::${Name}.json`,
      },
    }));
    const Pipeline = resource('CodePipeline::Pipeline', { Stages: [{ Name: 'Deploy', Actions }] });
    return { 'pipeline.json': JSON.stringify({ Resources: { Pipeline } }) };
  },
  'the dependencies of Sceptre': (first: string, second: string) => ({
    'config/config.yaml': 'project_code: shop',
    ...Object.fromEntries(
      ['platform', first, second].map((name, at, all) => [
        `config/all/${name}.yaml`,
        JSON.stringify({
          stack_name: name,
          template: { path: `${name}.json` },
          dependencies: all.slice(0, at).map((one) => `all/${one}.yaml`),
        }),
      ]),
    ),
  }),
};

for (const [title, toFiles] of Object.entries(PIPELINES))
  test(`no reading contradicts ${title}`, async (t) => {
    const [base, head] = [BEFORE, CHANGES.handover].map((values) => build(['api', 'site'], values));
    const run = async (stated) =>
      (await checkPullRequest(t, { ...base, ...stated }, { ...head, ...stated })).code;
    assert.equal(await run(toFiles('api', 'site')), 1);
    assert.ok([0, 6].includes(await run(toFiles('site', 'api'))));
  });
