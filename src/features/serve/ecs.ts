import {
  assertDirectRequest,
  ECS_OPERATIONS,
  type EcsApi,
  type EcsContext,
  EcsException,
  type EcsState,
  ecsFailures,
  findTaskDefinition,
} from '../../aws/ecs/index.ts';
import {
  type EpochMs,
  isObject,
  type JsonObject,
  SECOND_MS,
  toEnvironmentKey,
} from '../../base/common/index.ts';
import { inspect } from '../../base/store/index.ts';
import { MAX_TASKS } from '../../deploy/planning/task-limit.ts';
import { addScenarioInstances } from '../../deploy/seeding/cluster-controller.ts';
import { maskNoEcho } from '../../input/language/index.ts';
import { createEcsContext, type World } from '../../runtime/world/index.ts';
import { toClientOutput } from './client-output.ts';
import type { LiveAccount } from './live-account.ts';
import { parsePageSize } from './page-size.ts';
import { ApiError, type OperationHandler, type ServiceHandlers } from './protocol/index.ts';
import { assertMatchesModel } from './request-models.ts';

const INVALID = 'InvalidParameterException';
const DEPLOYING: readonly (keyof EcsApi)[] = [
  'createService',
  'updateService',
  'createTaskSet',
  'createExpressGatewayService',
  'updateExpressGatewayService',
];
const MAX_PAGE_SIZE = 100;
/** A simulated hour can pass between two polls, so stopped tasks are shown until they are pruned. */
const BEFORE_EXPIRY = { nowMs: 0 as EpochMs };

export function createEcsHandlers(live: LiveAccount): ServiceHandlers {
  const names = Object.keys(ECS_OPERATIONS) as (keyof EcsApi)[];
  return Object.fromEntries(
    names.map((name) => [name.charAt(0).toUpperCase() + name.slice(1), createHandler(live, name)]),
  );
}

function createHandler(live: LiveAccount, name: keyof EcsApi): OperationHandler {
  const isRead = /^(describe|get|list)/.test(name);
  const listsTasks = name === 'describeTasks' || name === 'listTasks';
  return (input, request) => {
    const key = toEnvironmentKey(live.getEnvironment(request));
    const call = (world: World): JsonObject => {
      const context = { ...createEcsContext(world, key), ...(listsTasks && BEFORE_EXPIRY) };
      try {
        assertDirectRequest(context, name, input);
        parsePageSize(input['maxResults'], MAX_PAGE_SIZE, INVALID);
        if (DEPLOYING.includes(name)) assertDefinitionExists(context, input);
        const output = ECS_OPERATIONS[name](context, toWorldInput(live, input, world.nowMs));
        // The operation's own errors are more specific. A write that throws is discarded.
        assertMatchesModel('ecs', name, input);
        if ('desiredCount' in input || 'scalingTarget' in input)
          assertWithinTaskLimit(context.state);
        if (name === 'createCluster') addScenarioInstances(context, live.scenario, output);
        return toClientOutput(live, output);
      } catch (error) {
        if (!(error instanceof EcsException)) throw error;
        throw new ApiError(error.code, maskNoEcho(error.message));
      }
    };
    if (!Number.isInteger(input['desiredCount'] ?? 0)) {
      throw new ApiError(INVALID, 'desiredCount must be an integer.');
    }
    if (isRead) return live.read(({ world }) => call(world));
    return live.write(({ world }) => {
      if (live.scenario !== undefined) world.stacklessImages = live.scenario.images;
      return call(world);
    });
  };
}

/** Only a template may refer to a task definition that is assumed to exist. */
function assertDefinitionExists(context: EcsContext, input: JsonObject): void {
  const name = input['taskDefinition'] ?? input['taskDefinitionArn'];
  if (typeof name !== 'string' || name === '' || findTaskDefinition(context, name)) return;
  throw new EcsException('ClientException', ecsFailures.taskDefinitionNotFound.create());
}

/** Applies the limit of `deploy`, so that a request cannot exhaust the server's memory. */
function assertWithinTaskLimit({ services }: EcsState): void {
  const total = inspect(() =>
    Object.values(services).reduce((sum, { desiredCount }) => sum + desiredCount, 0),
  );
  if (total <= MAX_TASKS) return;
  throw new ApiError(
    INVALID,
    `Cannot run ${total} tasks: the limit of overcast-cfn is ${MAX_TASKS}. Reduce desiredCount.`,
  );
}

/** The `createdAt` filter of ListServiceDeployments has the only timestamps in a request. */
function toWorldInput(live: LiveAccount, input: JsonObject, nowMs: EpochMs): JsonObject {
  if (!isObject(input['createdAt'])) return input;
  const { after, before } = input['createdAt'];
  const findFirstMs = (isReached: (wallSeconds: number) => boolean): number => {
    let [low, high] = [0, Math.ceil(nowMs) + 1];
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      if (isReached(live.toWallMs(middle as EpochMs) / SECOND_MS)) high = middle;
      else low = middle + 1;
    }
    return low;
  };
  const createdAt = {
    ...(typeof after === 'number' && { after: findFirstMs((at) => at >= after) / SECOND_MS }),
    ...(typeof before === 'number' && {
      before: (findFirstMs((at) => at > before) - 1) / SECOND_MS,
    }),
  };
  return { ...input, createdAt };
}
