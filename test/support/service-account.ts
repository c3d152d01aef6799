/** Shorthands for tests that use the ECS and CloudFormation APIs of a stepped account. */
import assert from 'node:assert/strict';
import { switchToAwsTiming } from '../../src/aws/ecs/index.ts';
import { type JsonObject, MINUTE_MS } from '../../src/base/common/index.ts';
import { ApiError } from '../../src/features/serve/protocol/index.ts';
import { parseScenario } from '../../src/input/scenario/index.ts';
import { openSteppedAccount } from './stepped-account.ts';

export const INVALID = 'InvalidParameterException';
export const NO_CLUSTER = ['ClusterNotFoundException', 'Cluster not found.'];
export const ECS_ARN = 'arn:aws:ecs:us-east-1:123456789012';
export const ON_FARGATE = {
  launchType: 'FARGATE',
  networkConfiguration: { awsvpcConfiguration: { subnets: ['subnet-0a1b2c3d'] } },
};

const IMAGES = {
  'web:crash': { exits: { after: '1s', code: 1 } },
  'web:gone': { pull: 'not-found' },
};

/**
 * The account has the cluster `shop`, which has no instances, and these task definitions: `web:1`
 * and `web:2` run on Fargate, `crash` exits, `gone` cannot be pulled, and `host` uses `bridge`.
 */
export async function openServiceAccount() {
  const source = JSON.stringify({ images: IMAGES });
  const account = openSteppedAccount(parseScenario(source, 'scenario.json'));
  const ecs = (operation: string, input: JsonObject = {}) =>
    account.call('ecs', operation, { cluster: 'shop', ...input });
  const cfn = (operation: string, input: JsonObject = {}) =>
    account.call('cloudformation', operation, { StackName: 'app', ...input });
  await account.call('ecs', 'CreateCluster', { clusterName: 'shop' });
  const states = Object.values(account.world.accounts).map((entry) => entry.ecs);
  for (const state of states) state.instances['shop'] = [];
  const register = (family: string, image: string, more: JsonObject) =>
    account.call('ecs', 'RegisterTaskDefinition', {
      family,
      containerDefinitions: [{ name: 'app', image, portMappings: [{ containerPort: 80 }] }],
      cpu: '256',
      memory: '512',
      ...more,
    });
  const awsvpc = { networkMode: 'awsvpc', requiresCompatibilities: ['FARGATE'] };
  for (const tag of ['1', '2']) await register('web', `web:${tag}`, awsvpc);
  for (const family of ['crash', 'gone']) await register(family, `web:${family}`, awsvpc);
  await register('host', 'web:1', {});

  const describe = async (service = 'web', cluster = 'shop') =>
    (await ecs('DescribeServices', { cluster, services: [service], include: ['TAGS'] }))
      .services[0];
  const listDeployments = async () =>
    (await ecs('ListServiceDeployments', { service: 'web' })).serviceDeployments;
  /** Samples every `stepMs` for up to an hour, and returns all samples. */
  type Sample = Awaited<ReturnType<typeof ecs>>;
  const sampleUntil = async (
    read: () => Promise<Sample>,
    isDone: (sample: Sample) => unknown,
    stepMs = 5000,
  ) => {
    const samples = [await read()];
    while (!isDone(samples.at(-1))) {
      assert(samples.length * stepMs < 60 * MINUTE_MS, JSON.stringify(samples.at(-1)));
      await account.advance(stepMs);
      samples.push(await read());
    }
    return samples;
  };
  const settleStack = async (StackName: string) => {
    const read = async () => (await cfn('DescribeStacks', { StackName })).Stacks[0];
    const isDone = (stack: JsonObject) => !String(stack['StackStatus']).endsWith('_IN_PROGRESS');
    const stack = (await sampleUntil(read, isDone, 30_000)).at(-1);
    const { StackEvents: events } = await cfn('DescribeStackEvents', { StackName });
    const outputs = (stack.Outputs ?? []).map((o: JsonObject) => [
      o['OutputKey'],
      o['OutputValue'],
    ]);
    const failed = events.find((e: JsonObject) => String(e['ResourceStatus']).endsWith('_FAILED'));
    return {
      status: stack.StackStatus,
      outputs: Object.fromEntries(outputs),
      events,
      reason: String(failed?.ResourceStatusReason ?? '').replace(/[0-9a-f-]{36}/g, '<id>'),
    };
  };
  const submit =
    (operation: string) =>
    async (template: object, more: JsonObject = {}) => {
      const input = { TemplateBody: JSON.stringify(template), Capabilities: ['CAPABILITY_IAM'] };
      return settleStack((await cfn(operation, { ...input, ...more })).StackId);
    };
  return {
    ...account,
    ecs,
    cfn,
    describe,
    listDeployments,
    sampleUntil,
    wait: (minutes = 10) => account.advance(minutes * MINUTE_MS),
    /** Creates the service `web` with one task of `web:1` on Fargate, under the `aws` preset. */
    async create(input: JsonObject = {}) {
      const response = await ecs('CreateService', {
        serviceName: 'web',
        desiredCount: 1,
        ...('taskDefinition' in input || 'deploymentController' in input
          ? {}
          : { taskDefinition: 'web:1', ...ON_FARGATE }),
        ...input,
      });
      for (const state of states) switchToAwsTiming(state);
      return response;
    },
    update: (input: JsonObject) => ecs('UpdateService', { service: 'web', ...input }),
    /** Describes the newest service deployment of `web`. */
    async describeDeployment() {
      const [{ serviceDeploymentArn }] = await listDeployments();
      const input = { serviceDeploymentArns: [serviceDeploymentArn] };
      return (await account.call('ecs', 'DescribeServiceDeployments', input)).serviceDeployments[0];
    },
    async listTasks(input: JsonObject = {}) {
      const { taskArns: tasks } = await ecs('ListTasks', input);
      const cluster = input['cluster'] ?? 'shop';
      return tasks.length === 0 ? [] : (await ecs('DescribeTasks', { cluster, tasks })).tasks;
    },
    createStack: submit('CreateStack'),
    updateStack: submit('UpdateStack'),
    async deleteStack(StackName = 'app') {
      const [{ StackId }] = (await cfn('DescribeStacks', { StackName })).Stacks;
      await cfn('DeleteStack', { StackName });
      assert.equal((await settleStack(StackId)).status, 'DELETE_COMPLETE');
    },
  };
}

export type ServiceAccount = Awaited<ReturnType<typeof openServiceAccount>>;

export async function assertApiError(call: Promise<unknown>, expected: readonly string[]) {
  await assert.rejects(call, (error) => {
    assert(error instanceof ApiError, String(error));
    assert.deepEqual([error.code, error.message], expected);
    return true;
  });
}

/** Compares only the members that `expected` has. */
export function assertMembers(actual: JsonObject, expected: object) {
  const members = Object.keys(expected).map((name) => [name, actual[name]]);
  assert.deepEqual(Object.fromEntries(members), expected);
}

export function pluck(items: readonly JsonObject[], member: string) {
  return items.map((item) => item[member]);
}
