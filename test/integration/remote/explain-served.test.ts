import assert from 'node:assert/strict';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { CloudFormation } from '@aws-sdk/client-cloudformation';
import { S3 } from '@aws-sdk/client-s3';
import { diff, explain, serve } from '../../../src/index.ts';
import { explainFromAws } from '../../support/evidence-alone.ts';
import { callCloudFormation, startTestServer } from '../../support/serve.ts';
import { createServiceResources, createStackFolder } from '../../support/stack-folder.ts';
import { isolateAwsEnvironment } from '../../support/stub-account.ts';

type Overrides = NonNullable<Parameters<typeof createServiceResources>[0]>;

const SCENARIO = `images:
  example.com/api:big: {memory: 700MiB}
  example.com/api:gone: {pull: not-found}
world:
  instances: [{cluster: Cluster, count: 1, cpu: 2048, memory: 960}]
`;
const breaker = {
  DeploymentConfiguration: { DeploymentCircuitBreaker: { Enable: true, Rollback: false } },
};
const tight = {
  DesiredCount: 2,
  DeploymentConfiguration: { MaximumPercent: 100, MinimumHealthyPercent: 100 },
};
const CASES: { readonly [code: string]: readonly Overrides[] } = {
  'OUT-OF-MEMORY': [{ container: { Image: 'example.com/api:big' }, service: breaker }],
  'IMAGE-NOT-PULLED': [{}, { container: { Image: 'example.com/api:gone' } }],
  'ECS-ROLLOUT-HOLDS': [
    { service: tight },
    { service: tight, container: { Image: 'example.com/api:2' } },
  ],
  'NAME-TAKEN': [
    { service: { ServiceName: 'api' } },
    { service: { ServiceName: 'api', LaunchType: 'EC2' } },
  ],
};

describe('explain --from-aws --watch against serve', () => {
  for (const [code, versions] of Object.entries(CASES)) {
    it(`finds ${code}, as deploy does`, async (t) => {
      isolateAwsEnvironment(t);
      const folder = createStackFolder(t);
      const scenario = folder.write('scenario.yml', SCENARIO);
      const { url, config } = await startTestServer(t, { runtime: 'simulation', scenario });
      const client = new CloudFormation(config);
      t.after(() => client.destroy());
      const request = {
        stack: 'web',
        region: config.region,
        endpointUrl: url,
        watch: true,
        pollIntervalMs: 50,
      };
      for (const [index, overrides] of versions.entries()) {
        const template = { Resources: createServiceResources(overrides) };
        const input = { StackName: 'web', TemplateBody: JSON.stringify(template) };
        await (index === 0 ? client.createStack(input) : client.updateStack(input));
        const { result, succeeded } = await explainFromAws(request);
        const local = await folder.deploy(template, { scenario, predict: false });
        const causes = [result, local].map(
          ({ diagnosis }) => diagnosis.find(({ severity }) => severity === 'error')?.code,
        );
        const expected = index === versions.length - 1 ? code : undefined;
        assert.deepEqual(
          [...causes, result.verdict, succeeded],
          [expected, expected, local.verdict, !expected],
        );
      }
    });
  }
});

describe('explain --from-aws against serve', () => {
  async function open(t: TestContext) {
    isolateAwsEnvironment(t);
    const scenario = createStackFolder(t).write('scenario.yml', SCENARIO);
    const { url, config } = await startTestServer(t, { runtime: 'simulation', scenario });
    const client = new CloudFormation(config);
    t.after(() => client.destroy());
    const deploy = async (operation: 'createStack' | 'updateStack', Resources: object) => {
      const input = { StackName: 'web', TemplateBody: JSON.stringify({ Resources }) };
      await (operation === 'createStack' ? client.createStack(input) : client.updateStack(input));
      for (;;) {
        const { Stacks = [] } = await client.describeStacks({ StackName: 'web' });
        if (!Stacks[0]?.StackStatus?.endsWith('_IN_PROGRESS')) return;
        await sleep(20);
      }
    };
    const request = { stack: 'web', region: config.region, endpointUrl: url };
    return { config, scenario, deploy, request };
  }

  it('tries a fix for a deleted service once a scenario gives the size of the instances', async (t) => {
    const { scenario, deploy, request } = await open(t);
    const task = { RequiresCompatibilities: ['EC2'], NetworkMode: 'bridge', Memory: '640' };
    const service = { LaunchType: 'EC2', DesiredCount: 2, NetworkConfiguration: undefined };
    await deploy('createStack', createServiceResources({ task, service }));
    const { result: alone } = await explainFromAws(request);
    assert.match(alone.assumptions.join(), /No fix for NO-ROOM was verified/);
    const [cause] = (await explainFromAws({ ...request, scenario })).result.diagnosis;
    assert.match(cause?.title ?? '', /1 of 2 tasks can be placed/);
    assert.equal(cause?.suggestedFix?.tried.verdict, 'stable');
  });

  it('leaves local commands usable while an operation is in progress', async (t) => {
    const folder = createStackFolder(t);
    const stateDir = join(folder.folder, 'state');
    const server = await serve({ port: 0, speed: 0.001, stateDir });
    try {
      const TemplateBody = JSON.stringify({ Resources: createServiceResources() });
      await callCloudFormation(server.url, 'CreateStack', { StackName: 'web', TemplateBody });
      const { result } = await explain({ stack: 'web', stateDir });
      assert.equal(result.verdict, 'undetermined');
      assert.doesNotMatch(result.assumptions.join(), /was not saved/);
      const rejected = await diff({ target: folder.write('web.json', TemplateBody), stateDir });
      assert.match(JSON.stringify(rejected), /Wait for the operation to end/);
    } finally {
      await server.close();
    }
  });

  it('tries a fix after the update of a nested stack has rolled back', async (t) => {
    const { config, deploy, request } = await open(t);
    const s3 = new S3({ ...config, forcePathStyle: true });
    t.after(() => s3.destroy());
    await s3.createBucket({ Bucket: 'templates' });
    for (const [operation, Key] of [
      ['createStack', '1'],
      ['updateStack', 'big'],
    ] as const) {
      const container = { Image: `example.com/api:${Key}` };
      const Body = JSON.stringify({
        Resources: createServiceResources({ container, service: breaker }),
      });
      await s3.putObject({ Bucket: 'templates', Key, Body });
      const Properties = { TemplateURL: `https://templates.s3.amazonaws.com/${Key}` };
      await deploy(operation, { App: { Type: 'AWS::CloudFormation::Stack', Properties } });
    }
    const { result } = await explainFromAws(request);
    const [cause] = result.diagnosis;
    assert.deepEqual(
      [result.verdict, result.stacks[0]?.status, cause?.code, cause?.suggestedFix?.tried.verdict],
      ['failed', 'UPDATE_ROLLBACK_COMPLETE', 'OUT-OF-MEMORY', 'stable'],
    );
    assert.match(cause?.where?.file ?? '', /^web-App-\w+\.rebuilt-template$/);
    assert.match(result.assumptions.join(), /changed only/);
  });
});
