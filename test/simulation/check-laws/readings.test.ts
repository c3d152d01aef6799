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

/** Each deploys the stacks in their order, in a way that no reader follows. */
const UNREAD_DEPLOYERS = {
  'a Jenkinsfile': (...names: string[]) => ({
    Jenkinsfile: `pipeline { stages {\n${names.map((name) => `stage('${name}') { steps { sh '${deployCommand(name)}' } }\n`).join('')}} }`,
  }),
  'a loop in a Jenkinsfile': (...names: string[]) => ({
    Jenkinsfile: `${JSON.stringify(names)}.each { sh "${deployCommand('$it')}" }`,
  }),
  'a shared workflow': (...names: string[]) => ({
    '.github/workflows/deploy.yml': `on: push\njobs:\n${names.map((name, at) => `  job${at}:\n    uses: example/shared/.github/workflows/stack.yml@v2\n    with:\n      template: ${name}.json\n`).join('')}`,
  }),
  'a program': (...names: string[]) => ({
    'deploy.py': `import boto3\nfor path in ${JSON.stringify(names.map((name) => `${name}.json`))}:\n    boto3.client('cloudformation').update_stack(TemplateBody=open(path).read())\n`,
  }),
};

for (const [title, toFiles] of Object.entries(UNREAD_DEPLOYERS))
  test(`the order of ${title} is not open`, async (t) => {
    const [base, head] = [BEFORE, CHANGES.handover].map((values) => build(['api', 'site'], values));
    const run = async (stated) =>
      (await checkPullRequest(t, { ...base, ...stated }, { ...head, ...stated })).code;
    assert.equal(await run(toFiles('platform', 'api', 'site')), 1);
    assert.equal(await run(toFiles('platform', 'site', 'api')), 6);
  });

/** Each names `site.json`, or matches it. */
const MENTIONS = {
  'a loop over a pattern': [
    true,
    { 'all.sh': `for file in *.json; do\n${deployCommand('$file').replace('.json', '')}\ndone\n` },
  ],
  'another tool': [true, { 'ship.sh': 'ansible-playbook stack.yml -e template=site.json\n' }],
  'a deploy command in the README': [true, { 'README.md': `    ${deployCommand('site')}\n` }],
  'a shared workflow': [true, UNREAD_DEPLOYERS['a shared workflow']('site')],
  'a list in the README': [false, { 'README.md': '- site.json has the site\n' }],
  'a linter': [false, { 'ci.sh': 'cfn-lint \\\n  site.json && yamllint *.json\n' }],
  'an action that lints': [
    false,
    {
      '.github/workflows/pr.yml':
        'on: push\njobs:\n  stacks:\n    steps:\n      - uses: example/cfn-lint-action@v2\n        with:\n          args: site.json\n',
    },
  ],
  'a path filter': [
    false,
    {
      '.github/workflows/pr.yml':
        "name: stacks\non:\n  push:\n    paths:\n    - site.json\n    - '*.json'\njobs: {}\n",
    },
  ],
  'an upload': [false, { 'upload.sh': 'aws s3 cp site.json s3://shop/stacks/\n' }],
  'another directory': [
    false,
    { 'ship.sh': 'ansible-playbook deploy.yml -e values=settings/*.json\n' },
  ],
} as const;

for (const [title, [mayDeploy, mention]] of Object.entries(MENTIONS))
  test(`${title} ${mayDeploy ? 'may deploy' : 'does not deploy'} a template`, async (t) => {
    const { files, head } = removeImportedExport(mention);
    const { code, result } = await checkPullRequest(t, files, head);
    assert.deepEqual(
      [code === 6, listNewCodes(result).includes('MAY-BE-REJECTED')],
      [!mayDeploy, !mayDeploy],
    );
    assert.notEqual(code, 0);
  });

/** Only `site`, which adds a rule to the listener, imports the export that the change removes. */
function removeImportedExport(others: object) {
  const resources = { ...createResources(), Extra: rule(7) };
  const files = { ...splitIntoStacks(resources, { Extra: 'site' }), ...others };
  const platform = JSON.parse(files['platform.json']);
  const used = Object.keys(platform.Outputs).filter((id) =>
    files['web.json'].includes(`shop-${id}"`),
  );
  platform.Outputs = Object.fromEntries(used.map((id) => [id, platform.Outputs[id]]));
  return { files, head: { ...files, 'platform.json': JSON.stringify(platform, null, 2) } };
}

test('an excused conflict hides no other error, and its configuration makes it an error', async (t) => {
  const { files, head } = removeImportedExport({});
  const broken = { ...head, 'web.json': head['web.json'].replace('"ENABLED"', '"DISABLED"') };
  assert.ok(
    listNewCodes((await checkPullRequest(t, files, broken)).result).includes('TASK-CANNOT-REACH'),
  );
  const { result } = await checkPullRequest(t, files, head);
  const { hint } = result.diagnosis.find(({ code }) => code === 'MAY-BE-REJECTED');
  const stated = { 'overcast-cfn.yml': hint.slice(hint.indexOf('stacks: ')) };
  const settled = await checkPullRequest(t, { ...files, ...stated }, { ...head, ...stated });
  assert.ok(settled.result.diagnosis.some((one) => one.introduced && one.severity === 'error'));
});

test('the printed configuration settles an open order', async (t) => {
  const [base, head] = [BEFORE, CHANGES.handover].map((values) => build(['api', 'site'], values));
  const { result } = await checkPullRequest(t, base, head);
  const { hint } = result.diagnosis.find(({ code }) => code === 'MAY-BE-REJECTED');
  const stated = { 'overcast-cfn.yml': hint.slice(hint.indexOf('stacks: ')) };
  assert.equal((await checkPullRequest(t, { ...base, ...stated }, { ...head, ...stated })).code, 0);
});
