import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, request as forward } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { AppRunner } from '@aws-sdk/client-apprunner';
import { CloudFormation } from '@aws-sdk/client-cloudformation';
import { S3 } from '@aws-sdk/client-s3';
import type { ResultDocument } from '../../../src/index.ts';
import { explainEvidence, explainFromAws } from '../../support/evidence-alone.ts';
import { createExpressRole, createExpressTemplate } from '../../support/express.ts';
import { sampleCases } from '../../support/seeds.ts';
import { startTestServer } from '../../support/serve.ts';
import { createStackFolder } from '../../support/stack-folder.ts';
import { isolateAwsEnvironment } from '../../support/stub-account.ts';

const REPOSITORY = 'public.ecr.aws/acme/web';
const TOKEN = 'tok-5f1c0e77ab';
const SCENARIO = `images:
  ${REPOSITORY}:crash: {exits: {after: 2s, code: 1}, output: "fatal: ${TOKEN} was refused"}
  ${REPOSITORY}:404: {listens: {port: 8080}, paths: {/health: 404, /ready: 200}}
  ${REPOSITORY}:3000: {listens: {port: 3000}}
  ${REPOSITORY}:gone: {pull: not-found}
`;

interface Version {
  readonly tag?: string;
  readonly isPrivate?: boolean;
  readonly hasSecret?: boolean;
}

const Secret = { Type: 'AWS::SecretsManager::Secret', Properties: { SecretString: 'value' } };
const toImage = ({ tag = '1', isPrivate }: Version) =>
  isPrivate
    ? { 'Fn::Sub': `\${AWS::AccountId}.dkr.ecr.\${AWS::Region}.amazonaws.com/web:1` }
    : `${REPOSITORY}:${tag}`;
const toVariables = ({ tag }: Version) => [
  { Name: 'TOKEN', Value: tag === 'crash' ? TOKEN : 'earlier-token' },
];

function createExpress(version: Version) {
  const PrimaryContainer = {
    Image: toImage(version),
    ContainerPort: 8080,
    Environment: toVariables(version),
    ...(version.hasSecret && { Secrets: [{ Name: 'KEY', ValueFrom: { Ref: 'Secret' } }] }),
  };
  const role = { ExecutionRoleArn: { 'Fn::GetAtt': ['Bare', 'Arn'] } };
  return createExpressTemplate(
    { PrimaryContainer, ...(version.isPrivate && role) },
    { Secret, Bare: createExpressRole('ecs-tasks') },
  );
}

function createAppRunner(version: Version, others: object = {}) {
  const ImageConfiguration = {
    RuntimeEnvironmentVariables: toVariables(version),
    ...(version.hasSecret && {
      RuntimeEnvironmentSecrets: [{ Name: 'KEY', Value: { Ref: 'Secret' } }],
    }),
  };
  const AuthenticationConfiguration = { AccessRoleArn: { 'Fn::GetAtt': ['Access', 'Arn'] } };
  const Properties = {
    SourceConfiguration: {
      AutoDeploymentsEnabled: false,
      ...(version.isPrivate && { AuthenticationConfiguration }),
      ImageRepository: {
        ImageRepositoryType: version.isPrivate ? 'ECR' : 'ECR_PUBLIC',
        ImageIdentifier: toImage(version),
        ImageConfiguration,
      },
    },
    InstanceConfiguration: { InstanceRoleArn: { 'Fn::GetAtt': ['Instance', 'Arn'] } },
    HealthCheckConfiguration: { Protocol: 'HTTP', Path: '/health' },
  };
  return {
    Resources: {
      Secret,
      Access: createExpressRole('build.apprunner'),
      Instance: createExpressRole('tasks.apprunner'),
      Web: { Type: 'AWS::AppRunner::Service', Properties },
      ...others,
    },
  };
}

const TYPES = { Express: createExpress, 'App Runner': createAppRunner };
const FAILURES: readonly (readonly [name: string, Version, code: string])[] = [
  ['a crash', { tag: 'crash' }, 'CONTAINER-EXITED'],
  ['a failed health check', { tag: '404' }, 'TARGET-UNHEALTHY'],
  ['a wrong port', { tag: '3000' }, 'TARGET-UNHEALTHY'],
  ['a missing image', { tag: 'gone' }, 'IMAGE-NOT-PULLED'],
  ['a denied pull', { isPrivate: true }, 'TASK-NOT-ALLOWED'],
  ['a denied secret', { hasSecret: true }, 'TASK-NOT-ALLOWED'],
];

async function open(t: TestContext) {
  isolateAwsEnvironment(t);
  const folder = createStackFolder(t);
  const scenario = folder.write('scenario.yml', SCENARIO);
  const { url, config } = await startTestServer(t, { runtime: 'simulation', scenario });
  const client = new CloudFormation(config);
  t.after(() => client.destroy());
  let exists = false;
  const send = async (template: object) => {
    const input = {
      StackName: 'web',
      TemplateBody: JSON.stringify(template),
      Capabilities: ['CAPABILITY_IAM' as const],
    };
    await (exists ? client.updateStack(input) : client.createStack(input));
    exists = true;
    for (;;) {
      const { Stacks: [stack] = [] } = await client.describeStacks({ StackName: 'web' });
      if (!stack?.StackStatus?.endsWith('_IN_PROGRESS')) return;
      await sleep(20);
    }
  };
  const request = { stack: 'web', region: config.region, endpointUrl: url, pollIntervalMs: 20 };
  return { folder, scenario, config, send, request };
}

function findCause({ diagnosis }: ResultDocument) {
  return diagnosis.find(({ severity }) => severity === 'error');
}

describe('explain --from-aws and a local deployment', () => {
  for (const [type, create] of Object.entries(TYPES)) {
    for (const [index, [name, version, code]] of FAILURES.entries()) {
      // Each failure occurs in the creation of one type, and in the update of the other.
      const usual = (index + Number(type === 'Express')) % 2;
      for (const operation of sampleCases(['update', 'create'], (_, at) => at === usual)) {
        it(`agree on ${name} in the ${operation} of an ${type} service`, async (t) => {
          const { folder, scenario, send, request } = await open(t);
          if (operation === 'update') {
            await send(create({}));
            await folder.deploy(create({}), { scenario, predict: false });
          }
          await send(create(version));
          const local = await folder.deploy(create(version), { scenario, predict: false });
          const save = join(folder.folder, 'evidence');
          const { result, succeeded } = await explainFromAws({ ...request, watch: true, save });
          const verdict = type === 'App Runner' && operation === 'update' ? 'reverted' : 'failed';
          for (const document of [local, result])
            assert.deepEqual([document.verdict, findCause(document)?.code], [verdict, code]);
          assert.equal(findCause(result)?.logicalId, findCause(local)?.logicalId);
          assert.equal(succeeded, false);
          const { result: replayed } = await explainEvidence({ evidence: [save] });
          assert.deepEqual([replayed.verdict, replayed.diagnosis], [verdict, result.diagnosis]);
          const saved = readdirSync(save).map((file) => readFileSync(join(save, file), 'utf8'));
          assert.doesNotMatch(saved.join() + JSON.stringify(result), /tok-5f1c|earlier-token/);
          if (version.tag === 'crash')
            assert.match(JSON.stringify(findCause(result)), /fatal: \*{4} was refused/);
        });
      }
    }

    it(`agree that a healthy ${type} service is stable`, async (t) => {
      const { send, request } = await open(t);
      await send(create({}));
      const { result, succeeded } = await explainFromAws(request);
      assert.deepEqual([result.verdict, succeeded], ['stable', true]);
    });

    it(`verify the same fix for the health check of an ${type} service, given a scenario`, async (t) => {
      const { folder, scenario, send, request } = await open(t);
      await send(create({ tag: '404' }));
      const local = findCause(await folder.deploy(create({ tag: '404' }), { scenario }));
      const remote = findCause((await explainFromAws({ ...request, scenario })).result);
      assert.match(remote?.fix?.summary ?? '', /\/ready/);
      assert.deepEqual([remote?.title, remote?.fix?.summary], [local?.title, local?.fix?.summary]);
    });

    it(`agree on a crash in the update of an ${type} service in a nested stack`, async (t) => {
      const { config, send, request } = await open(t);
      const s3 = new S3({ ...config, forcePathStyle: true });
      t.after(() => s3.destroy());
      await s3.createBucket({ Bucket: 'templates' });
      for (const Key of ['1', 'crash']) {
        await s3.putObject({
          Bucket: 'templates',
          Key,
          Body: JSON.stringify(create({ tag: Key })),
        });
        const Properties = { TemplateURL: `https://templates.s3.amazonaws.com/${Key}` };
        await send({ Resources: { App: { Type: 'AWS::CloudFormation::Stack', Properties } } });
      }
      const { result } = await explainFromAws(request);
      assert.deepEqual(
        [result.verdict, findCause(result)?.code],
        [type === 'Express' ? 'failed' : 'reverted', 'CONTAINER-EXITED'],
      );
      assert.match(findCause(result)?.stackName ?? '', /^web-App-/);
    });
  }
});

describe('explain --evidence of an Express service', () => {
  it('finds the health check path, whatever ECS named the target groups', async (t) => {
    const { folder, send, request } = await open(t);
    await send(createExpress({ tag: '404' }));
    const save = join(folder.folder, 'evidence');
    await explainFromAws({ ...request, save });
    for (const file of readdirSync(save).map((name) => join(save, name)))
      writeFileSync(file, readFileSync(file, 'utf8').replaceAll('ecs-gateway-tg-', 'other-'));
    const cause = findCause((await explainEvidence({ evidence: [save] })).result);
    assert.equal(cause?.title, 'Web health checks fail: /health on port 8080 returns 404');
    assert.match(`${cause?.where?.path}`, /HealthCheckPath$/);
  });
});

describe('explain --from-aws after App Runner rolled back an update', () => {
  async function revert(t: TestContext) {
    const opened = await open(t);
    await opened.send(createAppRunner({}));
    await opened.send(createAppRunner({ tag: 'crash' }));
    return opened;
  }

  it('stays reverted while updates leave the service alone, and ends with one that succeeds', async (t) => {
    const { send, request } = await revert(t);
    await send(createAppRunner({ tag: 'crash' }, { Queue: { Type: 'AWS::SQS::Queue' } }));
    const { result: before } = await explainFromAws(request);
    assert.deepEqual([before.verdict, findCause(before)?.code], ['reverted', 'CONTAINER-EXITED']);
    assert.doesNotMatch(JSON.stringify(before), /tok-5f1c/);
    await send(createAppRunner({ tag: '2' }));
    const { result, succeeded } = await explainFromAws(request);
    assert.deepEqual([result.verdict, findCause(result), succeeded], ['stable', undefined, true]);
  });

  it('does not blame the stack for an update that was made outside it', async (t) => {
    const { config, send, request } = await open(t);
    await send(createAppRunner({}));
    const client = new AppRunner(config);
    t.after(() => client.destroy());
    const ServiceArn = (await client.listServices({})).ServiceSummaryList?.[0]?.ServiceArn;
    const ImageIdentifier = `${REPOSITORY}:crash`;
    await client.updateService({
      ServiceArn,
      SourceConfiguration: {
        ImageRepository: { ImageIdentifier, ImageRepositoryType: 'ECR_PUBLIC' },
      },
    });
    while ((await client.describeService({ ServiceArn })).Service?.Status !== 'RUNNING')
      await sleep(20);
    const { result } = await explainFromAws(request);
    assert.deepEqual([result.verdict, findCause(result)], ['undetermined', undefined]);
    assert.match(result.assumptions.join(), /UPDATE_SERVICE, is ROLLBACK_SUCCEEDED/);
  });

  for (const [action, verdict] of [
    ['apprunner:ListOperations', 'undetermined'],
    ['apprunner:DescribeService', 'reverted'],
    ['logs:DescribeLogStreams', 'reverted'],
    ['logs:GetLogEvents', 'reverted'],
  ] as const) {
    it(`names a denied ${action}, and is ${verdict}`, async (t) => {
      const { request } = await revert(t);
      const endpointUrl = await startDenyingProxy(t, request.endpointUrl, action);
      const { result, succeeded } = await explainFromAws({ ...request, endpointUrl, watch: true });
      assert.deepEqual([result.verdict, succeeded], [verdict, false]);
      assert.match(result.assumptions.join(), new RegExp(`${action} was denied`));
    });
  }
});

async function startDenyingProxy(t: TestContext, url: string, action: string): Promise<string> {
  const server = createServer((request, response) => {
    const { method, headers } = request;
    if (`${headers['x-amz-target']}`.endsWith(`.${action.split(':')[1]}`)) {
      response.writeHead(400).end('{"__type": "AccessDeniedException", "message": "Denied"}');
      return;
    }
    const forwarded = forward(url, { method, headers, agent: false }, (answer) =>
      answer.pipe(response.writeHead(answer.statusCode ?? 500, answer.headers)),
    );
    request.pipe(forwarded);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  t.after(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}
