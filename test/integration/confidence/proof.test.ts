import assert from 'node:assert/strict';
import { test } from 'node:test';
import { mergeAssumptions } from '../../../src/deploy/documents/assumptions.ts';
import { mergeProofs } from '../../../src/deploy/documents/proof.ts';
import { renderHtmlReport } from '../../../src/output/render/reports/html.ts';
import { renderMarkdownReport } from '../../../src/output/render/reports/markdown.ts';
import type { ResultDocument } from '../../../src/output/result/index.ts';
import { overcastJson } from '../../support/command.ts';
import { createServiceResources, createStackFolder } from '../../support/stack-folder.ts';

const PRIVATE_IMAGE = '111122223333.dkr.ecr.us-east-1.amazonaws.com/api:1';
const EXTERNAL_ROLE = { ExecutionRoleArn: 'arn:aws:iam::000000000000:role/shared' };
const HEALTH_CHECK = { HealthCheck: { Command: ['CMD', '/healthy'] } };
const SETUP = {
  Type: 'Custom::LogRetention',
  Properties: { ServiceToken: 'arn:aws:lambda:us-east-1:000000000000:function:setup' },
};

const service = (overrides?: Parameters<typeof createServiceResources>[0]) => ({
  Resources: createServiceResources(overrides),
});

/** The status of requests, permissions, network, capacity, container start and health. */
function summarize({ verdict, proof }: ResultDocument): string | undefined {
  assert.equal(verdict, 'stable');
  return proof?.areas.map(({ status }) => status).join(' ');
}

for (const [title, template, expected] of [
  [
    'a stack without a service',
    { Resources: { Queue: { Type: 'AWS::SQS::Queue' } } },
    'checked unchecked unchecked unchecked unchecked unchecked',
  ],
  [
    'a type that has only a schema check',
    { Resources: { Jobs: { Type: 'AWS::Athena::WorkGroup', Properties: { Name: 'jobs' } } } },
    'partial unchecked unchecked unchecked unchecked unchecked',
  ],
  ['external subnets', service(), 'checked checked unchecked checked unchecked unchecked'],
  [
    'an external role',
    service({ task: EXTERNAL_ROLE }),
    'checked unchecked unchecked checked unchecked unchecked',
  ],
  [
    'a desired count of 0',
    service({ service: { DesiredCount: 0 } }),
    'checked partial unchecked unchecked unchecked unchecked',
  ],
  [
    'the instances of an external cluster',
    service({
      task: { RequiresCompatibilities: ['EC2'] },
      service: { Cluster: 'shared', LaunchType: 'EC2' },
    }),
    'checked unchecked unchecked unchecked unchecked unchecked',
  ],
  [
    'an external task definition',
    service({ service: { TaskDefinition: 'shared:3' } }),
    'checked unchecked unchecked unchecked unchecked unchecked',
  ],
] as const) {
  test(`the proof claims no more than was checked for ${title}`, async (t) => {
    assert.equal(summarize(await createStackFolder(t).deploy(template)), expected);
  });
}

test('a scenario counts in part for the start and the health of a container', async (t) => {
  const { deploy, write } = createStackFolder(t);
  const scenario = write('scenario.yml', {
    images: { 'example.com/api:1': { healthcheck: 'pass' } },
  });
  const result = await deploy(service({ container: HEALTH_CHECK }), { scenario });
  assert.match(summarize(result) ?? '', / partial partial$/);
  assert.deepEqual(result.proof?.next, undefined);
});

test('a deployment without changes checks nothing again, and a failure has no proof', async (t) => {
  const { deploy } = createStackFolder(t);
  await deploy(service());
  assert.equal(summarize(await deploy(service())), Array(6).fill('unchecked').join(' '));
  assert.equal((await deploy(service({ task: { Cpu: '3' } }))).proof, undefined);
});

test('images come before the custom resources of the CDK, also across accounts', async (t) => {
  const { deploy } = createStackFolder(t);
  const both = await deploy({ Resources: { Setup: SETUP, ...service().Resources } });
  const setup = await deploy({ Resources: { Setup: SETUP } }, { ephemeral: true });
  for (const { assumptions } of [both, mergeAssumptions([setup, both])]) {
    assert.match(assumptions[0] ?? '', /^Image /);
    assert.match(assumptions.at(-1) ?? '', /^Custom resource /);
  }
  assert.deepEqual(mergeProofs([setup, both]).proof?.next, both.proof?.next);
});

test('the next command is quoted, replaces the runtime and keeps the state directory', async (t) => {
  const command = ['deploy', '--runtime=simulation', '--state-dir', 's', '--', "it's.yml"];
  const result = await createStackFolder(t).deploy(service(), { command });
  const expected = "overcast-cfn deploy --state-dir s --runtime docker -- 'it'\\''s.yml'";
  assert.equal(result.proof?.next?.command, expected);
  assert.ok(renderMarkdownReport(result).includes(`\n${expected}\n`));
  assert.match(
    renderHtmlReport(result),
    /What this proves.*Checked<\/dt><dd>requests.*--runtime docker/s,
  );
});

test('a command with a NoEcho value is not printed', async (t) => {
  const { deploy } = createStackFolder(t);
  const template = { Parameters: { Key: { Type: 'String', NoEcho: true } }, ...service() };
  const command = ['deploy', 'web.yml', '--parameter-overrides', 'Key=hunter2'];
  const result = await deploy(template, { command, parameterOverrides: { Key: 'hunter2' } });
  assert.deepEqual(result.proof?.next?.options, ['--runtime', 'docker']);
  assert.doesNotMatch(JSON.stringify(result), /hunter2/);
  const updated = await deploy({ ...template, ...service({ task: { Memory: '1024' } }) });
  assert.equal(updated.verdict, 'stable');
  assert.deepEqual(updated.proof?.next?.options, ['--runtime', 'docker']);
});

test('a private image leads to its Dockerfile, and that command works on the saved state', (t) => {
  const { folder, write } = createStackFolder(t);
  write('web.json', service({ task: EXTERNAL_ROLE, container: { Image: PRIVATE_IMAGE } }));
  write('Dockerfile', 'FROM node:22\nCMD ["node", "server.js"]\n');
  const { result } = overcastJson(['deploy', 'web.json'], folder);
  const [, ...argv] = result.proof?.next?.command?.split(' ') ?? [];
  assert.ok(argv.includes(`${PRIVATE_IMAGE}=Dockerfile`));
  const inferred = overcastJson(argv, folder).result;
  assert.match(summarize(inferred) ?? '', / partial unchecked$/);
  assert.deepEqual(inferred.proof?.next?.options, ['--from-aws']);
});
