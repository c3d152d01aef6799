import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createWorkspace } from '../../../src/deploy/workspace/workspace.ts';
import { validate } from '../../../src/features/index.ts';
import { runDeploy } from '../../../src/features/stacks/deploy.ts';
import type { ResultDocument } from '../../../src/output/result/index.ts';
import { createRoutes } from '../../support/routes.ts';
import { createFolder } from '../../unit/input/assembly/support.ts';

const toParent = (path: string, parameters: object = { Name: 'jobs' }) => ({
  Parameters: { Prefix: { Type: 'String' }, Name: { Type: 'String', Default: '' } },
  Resources: {
    Child: {
      Type: 'AWS::CloudFormation::Stack',
      Properties: {
        TemplateURL: { 'Fn::Sub': `https://releases.s3.amazonaws.com/\${Prefix}${path}` },
        Parameters: parameters,
      },
    },
  },
});
const toChild = (properties: object = {}) => ({
  Parameters: { Name: { Type: 'String' } },
  Resources: { Queue: { Type: 'AWS::SQS::Queue', Properties: properties } },
});
const PREFIX = { Prefix: { Ref: 'Prefix' } };
const SOUND = toChild();
const FAULTY = toChild({ DelaySeconds: 'soon' });

/** Returns a function that deploys `repo/stacks/root.json`. */
function createProject(t: TestContext, files: Record<string, unknown>) {
  const folder = join(createFolder(t, { 'repo/.git/HEAD': '', ...files }), 'repo');
  const workspace = createWorkspace();
  const target = join(folder, 'stacks/root.json');
  return async (invent = true) => {
    const values = invent ? {} : { parameterOverrides: { Prefix: 'v1/' } };
    const request = { target, invent, runtime: 'simulation', ...values } as const;
    return (await runDeploy(workspace, request)).result;
  };
}

const getHint = ({ diagnosis }: ResultDocument) =>
  diagnosis.find(({ code }) => code === 'NOT-SIMULATED')?.hint ?? '';

test('--invent uses local nested templates at any depth and on every route', async (t) => {
  for (const [leaf, verdict] of [
    [SOUND, 'stable'],
    [FAULTY, 'failed'],
  ] as const) {
    const files = Object.entries({
      'template.yml': toParent('parts/app.json', PREFIX),
      'parts/app.json': toParent('queue.json'),
      'queue.json': leaf,
    }).map(([name, body]) => [name, JSON.stringify(body)] as const);
    const routes = createRoutes(t, new Map(files), { invent: true });
    for (const result of [await routes.deploy(), await routes.changeSet()]) {
      assert.equal(result.verdict, verdict);
      assert.match(
        result.assumptions.join('\n'),
        /nested template .*app\.json is the one uploaded/,
      );
    }
    assert.equal((await routes.simulate()).verdict, verdict);
    const target = join(createFolder(t, Object.fromEntries(files)), 'template.yml');
    const { result } = await validate({ target, invent: true });
    assert.deepEqual([result.stacks.length, result.verdict], [3, verdict]);
  }
});

test('the file that shares the longest path with the URL is used', async (t) => {
  const deploy = createProject(t, {
    'repo/stacks/root.json': toParent('prod/queue.json'),
    'repo/stacks/queue.json': FAULTY,
    'repo/prod/queue.json': SOUND,
    'repo/node_modules/prod/queue.json': FAULTY,
    'outside/prod/queue.json': FAULTY,
  });
  assert.equal((await deploy()).verdict, 'stable');
});

test('an invented prefix can be all of the URL but the file name', async (t) => {
  for (const [name, verdict] of [
    ['queue.json', 'stable'],
    ['dead-letter-queue.json', 'undetermined'],
  ]) {
    const root = toParent('');
    root.Resources.Child.Properties.TemplateURL = { 'Fn::Sub': `\${Prefix}${name}` };
    const files = { 'repo/stacks/root.json': root, 'repo/stacks/queue.json': SOUND };
    assert.equal((await createProject(t, files)()).verdict, verdict);
  }
});

test('two files that fit equally well are named, and neither is used', async (t) => {
  const result = await createProject(t, {
    'repo/stacks/root.json': toParent('vpc.json'),
    'repo/a/vpc.json': SOUND,
    'repo/b/vpc.json': SOUND,
  })();
  assert.equal(result.verdict, 'undetermined');
  assert.match(getHint(result), /Several files fit: .*a.vpc\.json, .*b.vpc\.json/);
});

test('a file that lacks a passed parameter is not replaced by a worse fit', async (t) => {
  const result = await createProject(t, {
    'repo/stacks/root.json': toParent('prod/queue.json'),
    'repo/prod/queue.json': { Resources: SOUND.Resources },
    'repo/old/queue.json': SOUND,
  })();
  assert.equal(result.verdict, 'undetermined');
  assert.match(getHint(result), /prod.queue\.json fits the URL, but does not declare Name/);
});

test('a file that requires another parameter is not used', async (t) => {
  const result = await createProject(t, {
    'repo/stacks/root.json': toParent('queue.json', {}),
    'repo/queue.json': SOUND,
  })();
  assert.match(getHint(result), /queue\.json fits the URL, but also requires Name/);
});

test('a template does not stand for its own nested stack', async (t) => {
  const result = await createProject(t, {
    'repo/stacks/root.json': toParent('app.json', PREFIX),
    'repo/app.json': toParent('vendor/app.json', PREFIX),
  })();
  assert.deepEqual([result.verdict, result.stacks.length], ['undetermined', 2]);
});

test('without --invent the file is only named, and a later update cannot run it', async (t) => {
  const deploy = createProject(t, {
    'repo/stacks/root.json': toParent('queue.json'),
    'repo/stacks/queue.json': FAULTY,
  });
  const result = await deploy(false);
  assert.equal(result.verdict, 'undetermined');
  assert.match(getHint(result), /To use .*queue\.json, add --invent/);
  const updated = await deploy();
  assert.equal(updated.verdict, 'undetermined');
  assert.match(getHint(updated), /created without its template/);
});

test('--invent assumes that an unavailable template deploys only if it is named as infrastructure', async (t) => {
  const run = (name: string, parameters?: object, invent?: boolean) =>
    createProject(t, { 'repo/stacks/root.json': toParent(name, parameters) })(invent);
  const assumed = await run('net/aws-vpc.template.yaml');
  assert.equal(assumed.verdict, 'stable');
  assert.match(assumed.assumptions.join('\n'), /Child .* assumed to deploy/);
  for (const result of [
    await run('net/vpc.yaml', {}, false),
    await run('net/vpc-and-app.yaml'),
    await run('net/template.yaml'),
    await run('net/vpc.yaml', { ProxyImage: 'nginx' }),
  ]) {
    assert.equal(result.verdict, 'undetermined');
  }
});

test('--invent does not take an enclosing template for a nested one', async (t) => {
  const deploy = createProject(t, {
    'repo/stacks/root.json': toParent('app.json', PREFIX),
    'repo/stacks/app.json': toParent('data.json', PREFIX),
    'repo/stacks/data.json': toParent('vendor/app.json', PREFIX),
  });
  const { verdict, stacks } = await deploy();
  assert.deepEqual([verdict, stacks.length], ['undetermined', 3]);
});

test('nothing is inferred from an invented image that is passed to a nested stack', async (t) => {
  const container = {
    Name: 'web',
    Image: { Ref: 'Name' },
    PortMappings: [{ ContainerPort: 8080 }],
  };
  const child = {
    Parameters: { Name: { Type: 'String' }, TargetGroupArn: { Type: 'String' } },
    Resources: {
      Cluster: { Type: 'AWS::ECS::Cluster' },
      Task: {
        Type: 'AWS::ECS::TaskDefinition',
        Properties: {
          NetworkMode: 'awsvpc',
          Cpu: '256',
          Memory: '512',
          ContainerDefinitions: [container],
        },
      },
      Web: {
        Type: 'AWS::ECS::Service',
        Properties: {
          Cluster: { Ref: 'Cluster' },
          TaskDefinition: { Ref: 'Task' },
          LaunchType: 'FARGATE',
          NetworkConfiguration: { AwsvpcConfiguration: { Subnets: ['subnet-0aa1'] } },
          LoadBalancers: [
            {
              ContainerName: 'web',
              ContainerPort: 8080,
              TargetGroupArn: { Ref: 'TargetGroupArn' },
            },
          ],
        },
      },
    },
  };
  const TargetGroupArn = { 'Fn::ImportValue': 'TargetGroupArn' };
  for (const [Name, isReported] of [
    [{ 'Fn::ImportValue': 'WebImageUri' }, false],
    ['nginx:1.27', true],
  ]) {
    const { diagnosis } = await createProject(t, {
      'repo/stacks/root.json': toParent('web.json', { Name, TargetGroupArn }),
      'repo/stacks/web.json': child,
    })();
    const titles = diagnosis.map(({ title }) => title).join('\n');
    assert.equal(/port 8080, but listens on 80/.test(titles), isReported, titles);
  }
});

test('--invent includes the only project file that fits an S3 location', async (t) => {
  const include = { Name: 'AWS::Include', Parameters: { Location: 's3://releases/v1/delay.json' } };
  const root = {
    Parameters: { Prefix: { Type: 'String' } },
    Resources: { Queue: { Type: 'AWS::SQS::Queue', Properties: { 'Fn::Transform': include } } },
  };
  const run = (files: Record<string, unknown>, invent = true) => {
    const folder = createFolder(t, { '.git/HEAD': '', 'root.json': root, ...files });
    const request = { target: join(folder, 'root.json'), parameterOverrides: { Prefix: 'v1' } };
    return validate({ ...request, invent }).then(({ result }) => result);
  };
  const part = { DelaySeconds: 5 };
  const { verdict, assumptions } = await run({ 'parts/delay.json': part });
  assert.equal(verdict, 'stable');
  assert.match(assumptions.join('\n'), /delay\.json is the one uploaded to s3:/);
  assert.equal((await run({ 'delay.json': { DelaySeconds: 'soon' } })).verdict, 'failed');
  for (const [files, invent] of [
    [{ 'delay.json': part }, false],
    [{ 'long-delay.json': part }, true],
    [{ 'a/delay.json': part, 'b/delay.json': part }, true],
  ] as const) {
    const outcome = await run(files, invent).then(JSON.stringify, String);
    assert.match(outcome, /delay\.json is unknown/);
  }
});

test('a packaged name stands for the fitting template under the directory that the URL names', async (t) => {
  const deploy = (path: string, files: object = {}) =>
    createProject(t, {
      'repo/stacks/root.json': toParent(path),
      'repo/billing/deployment/billing.json': SOUND,
      'repo/billing/deployment/alarms.json': { Resources: FAULTY.Resources },
      'repo/search/template.json': FAULTY,
      ...files,
    })();
  assert.equal((await deploy('billing/v2/template.json')).verdict, 'stable');
  assert.equal((await deploy('billing/v2/queue.json')).verdict, 'undetermined');
  const named = { 'repo/billing/template.json': FAULTY };
  assert.equal((await deploy('billing/v2/template.json', named)).verdict, 'failed');
});

test('--invent fits the output of an unavailable template to the parameter that receives it', async (t) => {
  for (const [value, fails] of [
    [{ 'Fn::GetAtt': ['Vendor', 'Outputs.BotId'] }, false],
    ['Vendor-BotId', true],
  ] as const) {
    const root = toParent('queue.json', { Name: value });
    const Vendor = {
      Type: 'AWS::CloudFormation::Stack',
      Properties: { TemplateURL: 'https://vendor.s3.amazonaws.com/bot.json' },
    };
    const Name = { Type: 'String', AllowedPattern: '[A-Z0-9]{10}' };
    const deploy = createProject(t, {
      'repo/stacks/root.json': { ...root, Resources: { ...root.Resources, Vendor } },
      'repo/stacks/queue.json': { ...SOUND, Parameters: { Name } },
    });
    assert.equal((await deploy()).verdict === 'failed', fails);
  }
});

test('the subnet output of an unavailable template has the format of a subnet ID', async (t) => {
  const root = toParent('network.json');
  const Outputs = { Subnet: { Value: { 'Fn::GetAtt': ['Child', 'Outputs.PublicSubnet1ID'] } } };
  const deploy = createProject(t, { 'repo/stacks/root.json': { ...root, Outputs } });
  assert.match(JSON.stringify((await deploy()).stacks[0]?.outputs), /"subnet-.+-PublicSubnet1ID"/);
});
