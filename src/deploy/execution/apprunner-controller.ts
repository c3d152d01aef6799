import {
  createAppRunnerContext,
  getAppRunnerDueMs,
  stepAppRunner,
  takeInstanceObservations,
  takeInstanceProbeResults,
} from '../../aws/apprunner/index.ts';
import type { EnvironmentKey } from '../../base/common/index.ts';
import type { TaskHost } from '../../runtime/backends/backend.ts';
import { type Controller, isDue } from '../../runtime/loop/loop.ts';
import {
  createEcsContext,
  createLoadBalancerContext,
  getAccount,
  type World,
} from '../../runtime/world/index.ts';

/** Returns the host as ECS and load balancers see it. Reports about App Runner go to its state. */
export function divertInstanceReports(world: World, key: EnvironmentKey, host: TaskHost): TaskHost {
  const account = getAccount(world, key);
  const { runtime, balancing } = host;
  const { probe, reaches } = balancing;
  return {
    ...host,
    runtime: {
      ...runtime,
      observations: () => takeInstanceObservations(account.apprunner, runtime.observations()),
    },
    balancing: createLoadBalancerContext(world, key, {
      reaches,
      probe: {
        ...probe,
        takeResults: () => takeInstanceProbeResults(account.apprunner, probe.takeResults()),
      },
    }),
  };
}

export function createAppRunnerController(
  world: World,
  key: EnvironmentKey,
  { runtime, balancing }: TaskHost,
): Controller {
  const account = getAccount(world, key);
  const shared = createAppRunnerContext(account, createEcsContext(world, key));
  const context = Object.assign(shared, { runtime, probe: balancing.probe });
  const nextDueMs = () => getAppRunnerDueMs(account.apprunner, world.nowMs);
  return {
    step() {
      if (isDue(nextDueMs(), world)) stepAppRunner(context);
    },
    nextDueMs,
  };
}
