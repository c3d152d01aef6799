import {
  type ContainerDefinition,
  type HealthCheck,
  reportAssumption,
} from '../../aws/task-runtime/index.ts';
import { addMs, pushDue } from '../../base/common/index.ts';
import type { ImageBehavior } from '../../input/scenario/index.ts';
import type { SimulatedRuntimeContext } from './context.ts';
import { resolveBehavior } from './images.ts';
import type { RuntimeTimer, SimulatedContainer, SimulatedTask } from './state.ts';

/**
 * Checks run once per interval. The first success makes a container HEALTHY, even in the start
 * period. After that period, `retries` consecutive failures make it UNHEALTHY (ECS rule 6.31).
 */
export function scheduleHealth(
  context: SimulatedRuntimeContext,
  task: SimulatedTask,
  container: ContainerDefinition,
  { starts: start }: SimulatedContainer,
): void {
  const { name, healthCheck } = container;
  if (healthCheck === undefined) return;
  const { healthcheck: result } = getHealthCheckBehavior(context, task, container);
  if (result === undefined && !context.isObserved) {
    reportAssumption(
      context.state,
      `The health check of container ${name} passes (not specified in a scenario)`,
      'health',
    );
  }
  const status = result === 'fail' ? 'UNHEALTHY' : 'HEALTHY';
  const afterMs = status === 'HEALTHY' ? healthCheck.intervalMs : getTimeToUnhealthyMs(healthCheck);
  const due = { type: 'health' as const, task: task.id, container: name, start, status };
  pushDue(context.state.due, addMs(context.nowMs, afterMs), due as RuntimeTimer);
}

/** CMD treats a command line as one executable name, so the check fails (ECS rule 6.30). */
export function getHealthCheckBehavior(
  context: SimulatedRuntimeContext,
  task: SimulatedTask,
  container: ContainerDefinition,
): Pick<ImageBehavior, 'healthcheck' | 'healthcheckOutput'> {
  const behavior = resolveBehavior(context, task, container);
  const [prefix, program = ''] = container.healthCheck?.command ?? [];
  if (behavior.healthcheck !== undefined || prefix !== 'CMD' || !/\s/.test(program))
    return behavior;
  const healthcheckOutput = `exec: ${JSON.stringify(program)}: executable file not found in $PATH`;
  return { healthcheck: 'fail', healthcheckOutput };
}

function getTimeToUnhealthyMs({ intervalMs, retries, startPeriodMs }: HealthCheck): number {
  const inStartPeriod = Math.floor(startPeriodMs / intervalMs);
  return (inStartPeriod + retries) * intervalMs;
}
