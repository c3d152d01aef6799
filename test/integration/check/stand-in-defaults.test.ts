import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { check } from '../../../src/index.ts';
import { createTempDir } from '../../support/command.ts';
import { createServiceResources } from '../../support/stack-folder.ts';
import { writeFiles } from './sample-project.ts';

const Parameters = { Image: { Type: 'String', Default: 'nginx' } };
const DOCKERFILE = { Dockerfile: 'FROM node:22\nCMD ["node", "server.js"]\n' };

function createTemplate(port: number, name = 'shop'): string {
  const container = {
    Name: name,
    Image: { Ref: 'Image' },
    PortMappings: [{ ContainerPort: port }],
  };
  const Resources = createServiceResources({ task: { ContainerDefinitions: [container] } });
  return JSON.stringify({ Parameters, Resources });
}

async function checkFiles(t: TestContext, files: Record<string, string>, parameterOverrides = {}) {
  const directory = writeFiles(createTempDir(t), files);
  const { result } = await check({ directory, parameterOverrides });
  const choices = result.project?.choices ?? [];
  const reason = choices.find(({ subject }) => subject === 'web/Image')?.reason;
  return { verdict: result.verdict, reason, choices, inventions: result.inventions };
}

test('a sample default is replaced if the container has another port', async (t) => {
  const { verdict, reason, inventions } = await checkFiles(t, { 'web.json': createTemplate(3000) });
  assert.equal(verdict, 'stable');
  assert.match(reason ?? '', /another port/);
  assert.ok(inventions.some(({ name }) => name === 'Image'));
});

test('a sample default gives way to the Dockerfile of the project', async (t) => {
  const files = { 'web.json': createTemplate(80), ...DOCKERFILE };
  const { reason, choices } = await checkFiles(t, files);
  assert.match(reason ?? '', /has a Dockerfile/);
  assert.equal(choices.find(({ kind }) => kind === 'dockerfile')?.chosen, 'Dockerfile');
});

test('a sample image stays if it fits, is a proxy, or was specified', async (t) => {
  for (const [files, overrides] of [
    [{ 'web.json': createTemplate(80) }, {}],
    [{ 'web.json': createTemplate(3000, 'proxy'), ...DOCKERFILE }, {}],
    [{ 'web.json': createTemplate(3000) }, { Image: 'nginx' }],
  ] as const)
    assert.equal((await checkFiles(t, files, overrides)).reason, undefined);
});

test('a rule priority of 0 is replaced, unless a condition reads it', async (t) => {
  const Rule = {
    Type: 'AWS::ElasticLoadBalancingV2::ListenerRule',
    Properties: {
      ListenerArn: { 'Fn::ImportValue': 'ListenerArn' },
      Priority: { Ref: 'Rank' },
      Conditions: [{ Field: 'path-pattern', Values: ['/old'] }],
      Actions: [{ Type: 'fixed-response', FixedResponseConfig: { StatusCode: '410' } }],
    },
  };
  const template = {
    Parameters: { Rank: { Type: 'Number', Default: 0, MaxValue: 100 } },
    Resources: { ...createServiceResources({}), Rule },
  };
  const run = (body: object, overrides = {}) =>
    checkFiles(t, { 'web.json': JSON.stringify(body) }, overrides);
  const replaced = await run(template);
  assert.equal(replaced.verdict, 'stable');
  assert.ok(replaced.choices.some(({ subject }) => subject === 'web/Rank'));
  assert.equal((await run(template, { Rank: '0' })).verdict, 'failed');
  const Conditions = { IsOff: { 'Fn::Equals': [{ Ref: 'Rank' }, 0] } };
  assert.equal((await run({ ...template, Conditions })).verdict, 'failed');
});

test('an empty tag in a parameter file is left for the pipeline, unless it is an option', async (t) => {
  const container = { Image: { 'Fn::Join': [':', ['example.com/api', { Ref: 'Tag' }]] } };
  const files = {
    'web.json': JSON.stringify({
      Parameters: { Tag: { Type: 'String', Default: '' } },
      Resources: createServiceResources({ container }),
    }),
    'params/web.json': '{"Parameters": {"Tag": ""}}',
  };
  assert.equal((await checkFiles(t, files)).verdict, 'stable');
  assert.equal((await checkFiles(t, files, { Tag: '' })).verdict, 'would-hang');
});

test('placeholders for secrets fit the policy of an imported role, but grant nothing', async (t) => {
  const names = ['MailSecretArn', 'MapSecretArn'];
  const Secrets = names.map((Name) => ({ Name, ValueFrom: { 'Fn::Sub': `\${${Name}}:key::` } }));
  const task = { ExecutionRoleArn: { 'Fn::ImportValue': 'shop-role' } };
  const Principal = { Service: 'ecs-tasks.amazonaws.com' };
  const run = (Action: string, declaration: object) => {
    const Statement = [
      { Effect: 'Allow', Action, Resource: 'arn:aws:secretsmanager:*:*:secret:shop/*' },
    ];
    const Properties = {
      AssumeRolePolicyDocument: {
        Statement: [{ Effect: 'Allow', Principal, Action: 'sts:AssumeRole' }],
      },
      Policies: [{ PolicyName: 'read', PolicyDocument: { Statement } }],
    };
    return checkFiles(t, {
      'roles.json': JSON.stringify({
        Resources: { Role: { Type: 'AWS::IAM::Role', Properties } },
        Outputs: {
          Arn: { Value: { 'Fn::GetAtt': ['Role', 'Arn'] }, Export: { Name: 'shop-role' } },
        },
      }),
      'web.json': JSON.stringify({
        Parameters: Object.fromEntries(
          names.map((name) => [name, { Type: 'String', ...declaration }]),
        ),
        Resources: createServiceResources({ task, container: { Secrets } }),
      }),
    });
  };
  assert.equal((await run('secretsmanager:GetSecretValue', { Default: '' })).verdict, 'stable');
  assert.equal((await run('secretsmanager:GetSecretValue', {})).verdict, 'stable');
  assert.equal((await run('secretsmanager:DescribeSecret', { Default: '' })).verdict, 'would-hang');
});

test('a default that App Runner cannot pull is replaced only if a script computes it', async (t) => {
  const ImageRepository = { ImageIdentifier: { Ref: 'Image' }, ImageRepositoryType: 'ECR' };
  const template = JSON.stringify({
    Parameters: { Image: { Type: 'String', Default: 'ghcr.io/example/shop:1' } },
    Resources: {
      Web: {
        Type: 'AWS::AppRunner::Service',
        Properties: { SourceConfiguration: { ImageRepository } },
      },
    },
  });
  const script =
    'aws cloudformation deploy --template-file web.json --parameter-overrides Image=$1\n';
  const { reason } = await checkFiles(t, { 'web.json': template, 'deploy.sh': script });
  assert.match(reason ?? '', /a deploy command replaces its default/);
  assert.equal((await checkFiles(t, { 'web.json': template })).reason, undefined);
});

test('two image parameters get different placeholders, and each keeps what its Dockerfile shows', async (t) => {
  const ContainerDefinitions = ['Api', 'Jobs'].map((name) => ({
    Name: name.toLowerCase(),
    Image: { Ref: `${name}Image` },
  }));
  const template = {
    Parameters: { ApiImage: { Type: 'String' }, JobsImage: { Type: 'String' } },
    Resources: createServiceResources({ task: { ContainerDefinitions } }),
  };
  const directory = writeFiles(createTempDir(t), {
    'web.json': JSON.stringify(template),
    'api/Dockerfile': DOCKERFILE.Dockerfile,
    'jobs/Dockerfile': 'FROM python:3.13\n',
  });
  const { result } = await check({ directory });
  assert.deepEqual(
    result.inventions.map(({ value }) => value.replace(/^.*\//, '')),
    ['api-image:latest', 'jobs-image:latest'],
  );
  const warnings = result.diagnosis.filter(({ severity }) => severity === 'warning');
  assert.deepEqual(
    warnings.map(({ code }) => code),
    ['IMAGE-ENDS'],
  );
  const start = result.proof?.areas.find(({ area }) => area === 'container-start');
  assert.deepEqual(start?.reasons, ['inferred from a Dockerfile']);
});
