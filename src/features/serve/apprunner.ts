import {
  APP_RUNNER_OPERATIONS,
  AppRunnerException,
  createAppRunnerContext,
} from '../../aws/apprunner/index.ts';
import { type JsonObject, toEnvironmentKey } from '../../base/common/index.ts';
import { maskNoEcho } from '../../input/language/index.ts';
import { createEcsContext, getAccount, type World } from '../../runtime/world/index.ts';
import { toClientOutput } from './client-output.ts';
import type { LiveAccount } from './live-account.ts';
import { ApiError, type OperationHandler, type ServiceHandlers } from './protocol/index.ts';

type OperationName = keyof typeof APP_RUNNER_OPERATIONS;

export function createAppRunnerHandlers(live: LiveAccount): ServiceHandlers {
  const names = Object.keys(APP_RUNNER_OPERATIONS) as OperationName[];
  return Object.fromEntries(
    names.map((name) => [name.charAt(0).toUpperCase() + name.slice(1), createHandler(live, name)]),
  );
}

function createHandler(live: LiveAccount, name: OperationName): OperationHandler {
  const isRead = /^(describe|list)/.test(name);
  return (input, request) => {
    const key = toEnvironmentKey(live.getEnvironment(request));
    const call = (world: World): JsonObject => {
      const account = getAccount(world, key);
      // The first use adds App Runner's state to the account, which a read must not change.
      const holder = isRead ? { ...account } : account;
      const context = createAppRunnerContext(holder, createEcsContext(world, key));
      try {
        return toClientOutput(live, APP_RUNNER_OPERATIONS[name](context, input));
      } catch (error) {
        if (!(error instanceof AppRunnerException)) throw error;
        throw new ApiError(error.code, maskNoEcho(error.message));
      }
    };
    if (isRead) return live.read(({ world }) => call(world));
    return live.write(({ world }) => {
      if (live.scenario !== undefined) world.stacklessImages = live.scenario.images;
      return call(world);
    });
  };
}
