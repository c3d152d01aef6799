// Lets a command look at its tasks between their scheduled health checks.

import { probeInstance } from '../../../aws/apprunner/index.ts';
import { probeTargets, type TargetCheck } from '../../../aws/elbv2/index.ts';
import { type EnvironmentKey, SECOND_MS } from '../../../base/common/index.ts';
import {
  type ContainerDriver,
  type ContainerStepContext,
  createContainerProbe,
  findPublishedAddress,
  type TaskFailure,
} from '../../containers/index.ts';
import { createLoadBalancerContext, type World } from '../../world/index.ts';
import type { TaskObserver } from '../backend.ts';

/** A command can follow a crash loop for hours. */
const KEPT_FAILURES = 1_000;

type ContextFactory = (
  world: World,
  key: EnvironmentKey,
  request: ContainerStepContext['request'],
) => ContainerStepContext;

export function createTaskObserver(
  driver: ContainerDriver,
  createContext: ContextFactory,
): TaskObserver & { addFailure(failure: TaskFailure): void } {
  const failures: TaskFailure[] = [];
  return {
    failures,
    addFailure(failure) {
      if (failures.push(failure) > KEPT_FAILURES) failures.shift();
    },
    async probe(world, key, task) {
      const context = createContext(world, key, (effect) => driver.perform(key, effect, task));
      const probe = createContainerProbe(context);
      probeTargets(createLoadBalancerContext(world, key, { probe }), task.spec.task);
      probeInstance(world.accounts[key]?.apprunner, probe, task.spec.task);
      await driver.probe?.(key, task);
    },
    async isListening(task, container, port) {
      const check: TargetCheck = {
        task: task.spec.task,
        targetGroup: '',
        container,
        port,
        request: { protocol: 'TCP', path: '', codes: '' },
        timeoutMs: SECOND_MS,
      };
      const at = findPublishedAddress(task, check);
      const answer = at && (await driver.send?.(check, at));
      return answer === undefined || answer.type === 'answers';
    },
  };
}
