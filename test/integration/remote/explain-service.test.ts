import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { ECS } from '@aws-sdk/client-ecs';
import { type AwsOutcome, explainService } from '../../../src/index.ts';
import { renderResult } from '../../../src/output/render/index.ts';
import { explainEvidence, explainFromAws } from '../../support/evidence-alone.ts';
import { poll } from '../../support/poll.ts';
import { callCloudFormation, startTestServer } from '../../support/serve.ts';
import {
  BREAKER,
  CRASH_LINE,
  SERVICE_SCENARIO,
  toDefinition,
} from '../../support/served-service.ts';
import { createServiceResources, createStackFolder } from '../../support/stack-folder.ts';
import { isolateAwsEnvironment } from '../../support/stub-account.ts';
import { createWebTemplate } from '../../support/web-stack.ts';
import { type Call, type Reply, startRouter } from '../../terraform/router.ts';

const STACK_TERMS = /CloudFormation|[sS]tack|template|\b36? h|AWS::|(CREATE|UPDATE)_|\bM\w+Percent/;

function answer(body: object, status = 200): Reply {
  return {
    status,
    headers: { 'content-type': 'application/x-amz-json-1.1' },
    body: JSON.stringify(body),
  };
}
const BAKING = { deploymentConfiguration: { strategy: 'BLUE_GREEN', bakeTimeInMinutes: 1440 } };
const deny = () => answer({ __type: 'AccessDeniedException', message: 'No' }, 400);

/** Serves a service whose first deployment has completed. `intercept` stands between it and the command. */
async function open(t: TestContext, settings: object = {}) {
  isolateAwsEnvironment(t);
  const folder = createStackFolder(t);
  const scenario = folder.write('scenario.yml', SERVICE_SCENARIO);
  const { url, config } = await startTestServer(t, { runtime: 'simulation', scenario, speed: 300 });
  const hooks: { before?(call: Call): Promise<void>; intercept?(call: Call): Reply | undefined } =
    {};
  const router = await startRouter(async (call) => {
    await hooks.before?.(call);
    return hooks.intercept?.(call) ?? call.forward(url);
  });
  const ecs = new ECS(config);
  t.after(() => {
    ecs.destroy();
    router.close();
  });
  const register = async (tag: string) =>
    (await ecs.registerTaskDefinition(toDefinition(tag))).taskDefinition?.taskDefinitionArn;
  const request = { service: 'shop/web', region: config.region, endpointUrl: router.url };
  const watch = (options: object = {}) =>
    explainService({ ...request, watch: true, pollIntervalMs: 20, ...options });
  await ecs.createCluster({ clusterName: 'shop' });
  const { service } = await ecs.createService({
    cluster: 'shop',
    serviceName: 'web',
    taskDefinition: await register('good'),
    desiredCount: 1,
    ...settings,
  });
  const first = await watch();
  const update = async (tag: string, changes: object = {}) =>
    ecs.updateService({
      cluster: 'shop',
      service: 'web',
      taskDefinition: await register(tag),
      ...changes,
    });
  const awaitRollback = () =>
    poll(async () => getState(await explainService(request)) === 'rolled-back' || undefined);
  return {
    url,
    ecs,
    folder,
    hooks,
    request,
    first,
    update,
    watch,
    awaitRollback,
    arn: service?.serviceArn ?? '',
  };
}

function getState({ result }: AwsOutcome) {
  return result.stacks[0]?.serviceDeployment?.state;
}

function render({ result }: AwsOutcome): string {
  const text = renderResult(result, { color: 0, verbose: false, width: undefined });
  assert.doesNotMatch(text, STACK_TERMS);
  return text;
}

describe('explain --service against serve', () => {
  it('succeeds for a good image, by name or by ARN', async (t) => {
    const { first, update, watch, arn } = await open(t);
    assert.match(render(first), /^STABLE +shop\/web +The deployment of web:1 completed/m);
    await update('good');
    const outcome = await watch({ service: arn, region: undefined });
    assert.match(render(outcome), /web:2 completed/);
    assert.deepEqual([outcome.succeeded, outcome.result.assumptions], [true, []]);
  });

  it('ends a crash loop without a circuit breaker, and its command keeps the working task', async (t) => {
    const { ecs, update, watch, awaitRollback } = await open(t);
    const running = async () => (await ecs.listTasks({ cluster: 'shop' })).taskArns;
    const before = await running();
    await update('crash');
    const outcome = await watch();
    assert.equal(outcome.result.verdict, 'would-hang');
    assert.ok(render(outcome).includes(CRASH_LINE));
    const command = outcome.result.diagnosis.find((finding) => finding.command)?.command ?? '';
    assert.match(command, /^aws ecs stop-service-deployment --stop-type ROLLBACK /);
    const serviceDeploymentArn = /arn:\S+/.exec(command)?.[0];
    await ecs.stopServiceDeployment({ serviceDeploymentArn, stopType: 'ROLLBACK' });
    assert.equal((await watch()).result.verdict, 'reverted');
    await awaitRollback();
    assert.deepEqual(await running(), before);
  });

  it('reports a rollback while it runs and after it, also without the optional permissions', async (t) => {
    const { update, watch, hooks, awaitRollback } = await open(t, BREAKER);
    await update('crash');
    const during = await watch();
    await awaitRollback();
    const after = await watch();
    hooks.intercept = ({ action }) => (/ServiceDeployments/.test(action) ? deny() : undefined);
    const denied = await watch();
    for (const outcome of [during, after, denied]) {
      assert.deepEqual([outcome.result.verdict, outcome.succeeded], ['reverted', false]);
      assert.match(render(outcome), /deployment of web:2 .*rolled back/);
      assert.ok(render(outcome).includes(CRASH_LINE));
      assert.ok(outcome.result.diagnosis.every(({ command }) => command === undefined));
    }
    assert.match(denied.result.assumptions.join(), /ListServiceDeployments was denied/);
    await update('good');
    assert.equal((await watch()).succeeded, true);
  });

  it('names the fix as the API does, and replays saved evidence without environment values', async (t) => {
    const { update, watch, folder } = await open(t);
    await update('big');
    const save = join(folder.folder, 'evidence');
    const outcome = await watch({ save });
    assert.match(
      render(outcome),
      /set containerDefinitions\[0\]\.memory to \d+ in a new revision of web/,
    );
    const replay = await explainEvidence({ evidence: [save] });
    assert.deepEqual({ ...replay.result, wallSeconds: 0 }, { ...outcome.result, wallSeconds: 0 });
    const saved = readdirSync(save).map((name) => readFileSync(join(save, name), 'utf8'));
    assert.doesNotMatch(saved.join(), /hunter2/);
  });

  it('finds the log line and the Action Log of a failure whose stopped tasks are gone', async (t) => {
    const { update, watch, hooks, awaitRollback, arn, folder } = await open(t, BREAKER);
    await update('crash');
    await awaitRollback();
    const hideStopped = ({ input }: Call) =>
      input['desiredStatus'] === 'STOPPED' ? answer({ taskArns: [] }) : undefined;
    hooks.intercept = (call) =>
      hideStopped(call) ?? (/Deliver/.test(call.action) ? deny() : undefined);
    const plain = await watch();
    assert.equal(plain.result.verdict, 'reverted');
    assert.ok(render(plain).includes(CRASH_LINE));

    const detail = {
      eventName: 'TASK_FAILED_TO_START',
      taskArn: arn.replace(/service\/.*/, 'task/shop/0a1b'),
      stopCode: 'TaskFailedToStart',
      statusReason:
        'CannotPullContainerError: failed to resolve ref example.com/web:crash: not found',
    };
    const messages = ['not JSON', JSON.stringify({ logLevel: 'ERROR', detail })];
    const resourceArns = [arn.replace(/service\/.*/, 'cluster/shop')];
    const destinationResourceArn = 'arn:aws:logs:us-east-1:000000000000:log-group:actions:*';
    const replies: Record<string, object> = {
      'logs:DescribeDeliverySources': {
        deliverySources: [{ name: 's', logType: 'ACTION_LOGS', resourceArns }],
      },
      'logs:DescribeDeliveries': {
        deliveries: [{ deliverySourceName: 's', deliveryDestinationArn: 'd' }],
      },
      'logs:DescribeDeliveryDestinations': {
        deliveryDestinations: [
          { arn: 'd', deliveryDestinationConfiguration: { destinationResourceArn } },
        ],
      },
    };
    hooks.intercept = (call) => {
      const { logGroupName, logStreamName, startTime } = call.input;
      if (logGroupName === 'actions' && logStreamName === 'service/shop/web')
        return answer({ events: messages.map((message) => ({ message, timestamp: startTime })) });
      const reply = replies[call.action];
      return reply ? answer(reply) : hideStopped(call);
    };
    const save = join(folder.folder, 'evidence');
    const logged = await watch({ save });
    render(logged);
    assert.equal(logged.result.diagnosis[0]?.code, 'IMAGE-NOT-PULLED');
    const replay = await explainEvidence({ evidence: [save] });
    assert.deepEqual(replay.result.diagnosis, logged.result.diagnosis);
  });

  it('does not take a newer deployment for the one that it watches', async (t) => {
    const { update, watch, hooks } = await open(t);
    await update('good', BAKING);
    let reads = 0;
    hooks.before = async ({ action }) => {
      if (action === 'ecs:ListServiceDeployments' && ++reads === 2) await update('good');
    };
    const outcome = await watch();
    assert.deepEqual([outcome.result.verdict, getState(outcome)], ['undetermined', 'superseded']);
    assert.match(render(outcome), /web:2 was replaced by a newer one/);
  });

  it('fails when the percentages block the deployment', async (t) => {
    const deploymentConfiguration = { minimumHealthyPercent: 100, maximumPercent: 100 };
    const { update, watch } = await open(t, { deploymentConfiguration });
    await update('good');
    const outcome = await watch();
    assert.equal(outcome.result.verdict, 'would-hang');
    assert.match(render(outcome), /Increase maximumPercent/);
  });

  it('succeeds without tasks at a desired count of 0, and says so', async (t) => {
    const { first } = await open(t, { desiredCount: 0 });
    assert.equal(first.succeeded, true);
    assert.match(render(first), /desired count is 0/);
  });

  it('follows a daemon service', async (t) => {
    const settings = { schedulingStrategy: 'DAEMON', desiredCount: undefined };
    const { first, update, watch } = await open(t, settings);
    assert.equal(first.succeeded, true);
    await update('crash');
    assert.ok(render(await watch()).includes(CRASH_LINE));
  });

  it('keeps watching through a bake time and throttled reads, until the service is deleted', async (t) => {
    const { ecs, update, watch, hooks } = await open(t);
    await update('good', BAKING);
    let reads = 0;
    hooks.before = async ({ action }) => {
      if (action === 'ecs:DescribeServices' && ++reads === 12)
        await ecs.deleteService({ cluster: 'shop', service: 'web', force: true });
    };
    hooks.intercept = ({ action }) =>
      action === 'ecs:DescribeServices' && reads > 2 && reads < 6
        ? answer({ __type: 'ThrottlingException', message: 'Rate exceeded' }, 400)
        : undefined;
    const notes: string[] = [];
    const outcome = await watch({ note: (text: string) => notes.push(text) });
    assert.deepEqual([outcome.result.verdict, getState(outcome)], ['failed', 'deleted']);
    assert.match(notes.join(), /was throttled/);
  });

  it('gives a stack the log line of a failure whose stopped tasks are gone', async (t) => {
    const { hooks, request, url } = await open(t);
    const [{ logConfiguration } = assert.fail()] = toDefinition('').containerDefinitions;
    const LogConfiguration = { LogDriver: 'awslogs', Options: logConfiguration.options };
    const DeploymentConfiguration = { DeploymentCircuitBreaker: { Enable: true, Rollback: true } };
    const stack = { ...request, stack: 'app', pollIntervalMs: 20 };
    for (const [action, tag] of [
      ['CreateStack', 'good'],
      ['UpdateStack', 'crash'],
    ] as const) {
      const container = { Image: `example.com/web:${tag}`, LogConfiguration };
      const Resources = createServiceResources({
        container,
        service: { DeploymentConfiguration },
        task: { ExecutionRoleArn: 'arn:aws:iam::000000000000:role/run' },
      });
      await callCloudFormation(url, action, {
        StackName: 'app',
        TemplateBody: JSON.stringify({ Resources }),
      });
      await explainFromAws({ ...stack, watch: true });
    }
    hooks.intercept = ({ input }) =>
      input['desiredStatus'] === 'STOPPED' ? answer({ taskArns: [] }) : undefined;
    const { result } = await explainFromAws(stack);
    assert.equal(result.verdict, 'failed');
    assert.ok(
      result.diagnosis[0]?.evidence.some(({ text }) => text === CRASH_LINE),
      JSON.stringify(result.diagnosis),
    );
  });

  it('lists the valid choices for a missing service or cluster', async (t) => {
    const { watch, ecs } = await open(t);
    const code = 'UnknownService';
    await assert.rejects(watch({ service: 'shop/api' }), {
      code,
      hint: /services of shop are: web\./,
    });
    await assert.rejects(watch({ service: 'shp/web' }), { code, hint: /clusters are: .*shop/ });
    await assert.rejects(watch({ service: 'web' }), { code: 'InvalidOption' });
    await ecs.deleteService({ cluster: 'shop', service: 'web', force: true });
    await assert.rejects(watch(), { code, message: /was deleted/ });
  });
});

describe('explain --service for a service behind a load balancer', () => {
  const cases = {
    '{paths: {/: 404}}': /shop health checks fail: \/ on port 8080 returns 404/,
    '{listens: {after: 1h}}': /set healthCheckGracePeriodSeconds to 120 on the service/,
    '{memory: 700MiB}': /set memory to "\d+" in a new revision of shop\. On Fargate/,
  };
  for (const [behavior, expected] of Object.entries(cases)) {
    it(`gives the cause and no command for a first deployment with ${behavior}`, async (t) => {
      isolateAwsEnvironment(t);
      const scenario = createStackFolder(t).write('scenario.yml', `images: {"web:1": ${behavior}}`);
      // A task must live longer than one poll takes, or each new task looks like a recovery.
      const { url, config } = await startTestServer(t, { scenario, speed: 200 });
      const ecs = new ECS(config);
      t.after(() => ecs.destroy());
      // The server keeps few stopped tasks. With one task at a time, they still show three failures.
      const service = { HealthCheckGracePeriodSeconds: 60, DesiredCount: 1 };
      const TemplateBody = JSON.stringify(createWebTemplate(service));
      // A rollback would delete the service while it is being watched.
      const stack = { StackName: 'shop', TemplateBody, DisableRollback: 'true' };
      await callCloudFormation(url, 'CreateStack', stack);
      await poll(async () => (await ecs.listClusters()).clusterArns?.[0]);
      await poll(async () => (await ecs.listServices({ cluster: 'shop' })).serviceArns?.[0]);
      const request = { service: 'shop/web', region: config.region, endpointUrl: url };
      const outcome = await explainService({ ...request, watch: true, pollIntervalMs: 20 });
      assert.equal(outcome.result.verdict, 'would-hang');
      assert.match(render(outcome), expected);
      assert.doesNotMatch(render(outcome), /aws ecs/);
    });
  }
});
