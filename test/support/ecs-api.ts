/** Calls the ECS API of `serve` and compares its answers with those that were verified on AWS. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pruneInactive } from '../../src/aws/ecs/index.ts';
import { isObject, type JsonObject, MINUTE_MS } from '../../src/base/common/index.ts';
import { ApiError } from '../../src/features/serve/protocol/index.ts';
import type { Scenario } from '../../src/input/scenario/index.ts';
import { openSteppedAccount } from './stepped-account.ts';

export const ARN = 'arn:aws:ecs:us-east-1:123456789012';
export const UNKNOWN_ID = 'f'.repeat(32);
export const INVALID = 'InvalidParameterException';
export const CLIENT = 'ClientException';
export const NO_CLUSTER = 'ClusterNotFoundException: Cluster not found.';
export const APP = { name: 'app', image: 'web:1', memory: 128 };
export const FARGATE_SIZE = {
  requiresCompatibilities: ['FARGATE'],
  networkMode: 'awsvpc',
  cpu: '256',
  memory: '512',
};
export const NETWORK = {
  networkConfiguration: { awsvpcConfiguration: { subnets: ['subnet-0aa1'] } },
};
export const ON_FARGATE = { launchType: 'FARGATE', ...NETWORK };

const WITHOUT_CLUSTER =
  /Definition|Account|Resource|Clusters|^CreateCluster|^(?!Put).*CapacityProvider/;

const SCENARIO: Scenario = {
  parameters: {},
  world: {},
  notFollowed: [],
  images: {
    'web:1': { output: [] },
    'done:1': { output: [], exits: { afterMs: 5000, code: 0 } },
    'fails:1': { output: [], exits: { afterMs: 5000, code: 7 } },
    'tool:1': {
      output: [],
      commands: { check: { output: [], exits: { afterMs: 5000, code: 9 } } },
    },
    'absent:1': { output: [], pull: ['not-found'] },
    'sick:1': { output: [], healthcheck: 'fail' },
  },
};

/** Objects may have more members than expected. `undefined` means that a member is absent. */
function assertShape(actual: unknown, expected: unknown, at = 'response'): void {
  if (expected instanceof RegExp) return assert.match(String(actual), expected, at);
  if (typeof expected !== 'object' || expected === null) {
    return assert.equal(actual, expected, `${at} is ${JSON.stringify(actual)}, not ${expected}`);
  }
  const message = `${at} is ${JSON.stringify(actual)}`;
  if (Array.isArray(expected)) {
    assert(Array.isArray(actual) && actual.length === expected.length, message);
  } else assert(isObject(actual as JsonObject), message);
  for (const [key, value] of Object.entries(expected)) {
    assertShape((actual as JsonObject)[key], value, `${at}.${key}`);
  }
}

/** Opens an account with the cluster `main`, which requests use unless they name another. */
export async function openEcs() {
  const account = openSteppedAccount(SCENARIO);
  const call = async (operation: string, input: object = {}, expected: object = {}) => {
    const cluster = WITHOUT_CLUSTER.test(operation) ? {} : { cluster: 'main' };
    const request = JSON.parse(JSON.stringify({ ...cluster, ...input }));
    const output = await account.call('ecs', operation, request);
    // Saving the state prunes it.
    for (const { ecs } of Object.values(account.world.accounts)) pruneInactive(ecs, 20);
    assertShape(output, expected, operation);
    return output;
  };
  const describeTask = async (arn: string, expected: object = {}) =>
    (await call('DescribeTasks', { tasks: [arn] }, { tasks: [expected] })).tasks[0];
  await call('CreateCluster', { clusterName: 'main' });
  return {
    account,
    call,
    describeTask,
    /** @param error - `<code>: <message>` */
    async rejects(operation: string, input: object, error: string | RegExp) {
      const actual = await call(operation, input).then(
        () => 'accepted',
        (thrown) => {
          assert(thrown instanceof ApiError, thrown);
          return `${thrown.code}: ${thrown.message}`;
        },
      );
      assertShape(actual, error, operation);
    },
    /** Registers the next revision of the family `web`. */
    async register(task: object = {}, ...containers: object[]) {
      const containerDefinitions = (containers.length > 0 ? containers : [{}]).map((container) => ({
        ...APP,
        ...container,
      }));
      const input = { family: 'web', containerDefinitions, ...task };
      return (await call('RegisterTaskDefinition', input)).taskDefinition;
    },
    /** Runs one task of the family `web`, and returns its ARN. */
    async run(input: object = ON_FARGATE, expected: object = {}): Promise<string> {
      const request = { taskDefinition: 'web', ...input };
      return (await call('RunTask', request, { tasks: [expected], failures: [] })).tasks[0].taskArn;
    },
    /** Registers a container instance, and returns its ARN. */
    async addInstance(instanceId = 'i-0aa1'): Promise<string> {
      const { containerInstance } = await call('RegisterContainerInstance', {
        instanceIdentityDocument: JSON.stringify({ instanceId }),
        totalResources: ['CPU', 'MEMORY'].map((name) => ({ name, integerValue: 2048 })),
      });
      return containerInstance.containerInstanceArn;
    },
    wait: (ms = 3 * MINUTE_MS) => account.advance(ms),
  };
}

export type EcsClient = Awaited<ReturnType<typeof openEcs>>;

/** @param sources - The tests of aws/aws-emulator-evaluation-suite that verified the behavior */
export function verified(
  title: string,
  sources: readonly string[],
  check: (ecs: EcsClient) => Promise<unknown>,
): void {
  test(`${title} (${sources.join(', ')})`, async () => {
    await check(await openEcs());
  });
}
