import type { ContainerDefinition } from '../../aws/task-runtime/index.ts';
import { assertDefined } from '../../base/common/index.ts';
import type { ContainerView } from '../../base/events/index.ts';
import type { ImageBehavior } from '../../input/scenario/index.ts';
import { getHealthCheckBehavior } from './container-health.ts';
import { getTaskContainers, type SimulatedRuntimeContext } from './context.ts';
import { isPlatformMismatch, lookUpBehavior } from './images.ts';
import type { SimulatedTask } from './state.ts';

const STATUS = { waiting: 'PENDING', running: 'RUNNING', stopped: 'STOPPED' } as const;

export function toSimulatedContainerViews(
  context: SimulatedRuntimeContext,
  task: SimulatedTask,
): readonly ContainerView[] {
  return getTaskContainers(context, task).map((definition) => {
    const { name, image } = definition;
    const container = assertDefined(task.containers[name], 'every defined container has state');
    return {
      name,
      image,
      lastStatus: STATUS[container.status],
      exitCode: container.exitCode,
      reason: container.reason,
      logTail:
        container.startedAtMs === null
          ? []
          : getOutput(lookUpBehavior(context, task, definition).behavior, task),
      ...(container.connectionError !== undefined && { logTail: [container.connectionError] }),
      ...toHealthView(context, task, definition),
    };
  });
}

/** Health check output is included only after a failure. */
function toHealthView(
  context: SimulatedRuntimeContext,
  task: SimulatedTask,
  definition: ContainerDefinition,
): Pick<ContainerView, 'healthStatus' | 'healthOutput'> {
  const healthStatus = task.containers[definition.name]?.healthStatus;
  if (definition.healthCheck === undefined || healthStatus === undefined) return {};
  if (healthStatus !== 'UNHEALTHY') return { healthStatus };
  const { healthcheckOutput: healthOutput } = getHealthCheckBehavior(context, task, definition);
  return { healthStatus, ...(healthOutput === undefined ? {} : { healthOutput }) };
}

function getOutput(behavior: ImageBehavior, task: SimulatedTask): readonly string[] {
  return isPlatformMismatch(behavior, task) ? ['exec format error'] : behavior.output;
}
