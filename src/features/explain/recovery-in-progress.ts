/** Chooses the gentlest way to end a stack's wait for a service (stacks-on-aws.md#free-the-stack). */

import { readStringField } from '../../analysis/evidence/index.ts';
import { EXPRESS_SERVICE } from '../../base/common/index.ts';
import {
  type Advice,
  adviseDeletion,
  describeDeletion,
  describeRollback,
  type StackTree,
  toStackAdvice,
} from './recovery-advice.ts';
import type { ServiceWait } from './recovery-waits.ts';

const CHECK_AGAIN = 'If the stack is still waiting in a few minutes, run this command again';
const STAYS_SCALED = 'until you raise the desired count again';

export function adviseOnWait(awaited: ServiceWait, tree: StackTree): Advice {
  const { wait, deployment } = awaited;
  const { progress, isEcsRollback } = deployment;
  const status = tree.root.status ?? '';
  const running = describeRunningTasks(awaited);
  if (status.includes('ROLLBACK') && !wait.isRollback)
    return [`Wait: the rollback has not reached this service yet. ${running}. ${CHECK_AGAIN}`];
  const isRollback = wait.isRollback || isEcsRollback;
  const subject = isRollback ? 'the rollback to the previous version' : 'the deployment';
  switch (progress) {
    case 'progressing':
      return [`Wait: no task of ${subject} has failed. ${running}. ${CHECK_AGAIN}`];
    case 'faltering':
      return [
        `Wait: ${subject} has had failures, but can still succeed. ${running}. ${CHECK_AGAIN}`,
      ];
    case 'failed':
      return [`Wait: ECS has ended ${subject}, and CloudFormation will report that. ${running}`];
    case 'guarded': {
      const sooner =
        status === 'UPDATE_IN_PROGRESS' && !isRollback
          ? ' Canceling the update rolls it back sooner.'
          : '';
      return [
        `Wait: the circuit breaker ends ${subject} if tasks keep failing.${sooner} ${running}. ${CHECK_AGAIN}`,
      ];
    }
    default:
      // Express manages its ECS service, so a change with UpdateService may not last.
      if (wait.type === EXPRESS_SERVICE && (wait.isRollback || status !== 'UPDATE_IN_PROGRESS'))
        return [`Correct the cause while the stack waits, or wait for the timeout. ${running}`];
      if (wait.isRollback) return adviseOnRollback(awaited);
      return status === 'UPDATE_IN_PROGRESS'
        ? toStackAdvice(
            `To return to the previous version now, cancel the update. The rollback ${describeRollback(tree)}`,
            'cancel-update-stack',
            tree,
          )
        : adviseOnCreation(awaited, tree);
  }
}

function describeRunningTasks(awaited: ServiceWait): string {
  const { runningCount, desiredCount } = awaited.service.view;
  return isCounted(awaited)
    ? `Running tasks: ${runningCount} of ${desiredCount}`
    : 'The evidence does not show how many tasks are running';
}

/** Events and stopped tasks alone do not show whether other tasks are healthy. */
function isCounted({ service }: ServiceWait): boolean {
  return service.response['runningCount'] !== undefined;
}

/** Another task definition would replace the deployment, which may fail the creation. */
function adviseOnCreation(awaited: ServiceWait, tree: StackTree): Advice {
  if (isDaemon(awaited)) {
    const instruction = `A daemon service cannot be scaled. To end the wait now, delete the stack. This ${describeDeletion(tree)}`;
    return adviseDeletion(instruction, tree);
  }
  const { lastingTasks, earlierTasks } = awaited.deployment;
  const goal = 'To let the stack complete, so that you can deploy a fix';
  if (lastingTasks + earlierTasks === 0) return adviseScalingToZero(goal, awaited);
  return (
    adviseScalingDown(goal, awaited) ?? [
      `Correct the cause while the stack waits. ${describeRunningTasks(awaited)}. Keep the service scaled, because they may be healthy`,
    ]
  );
}

/** Nothing cancels a rollback, so the service itself has to become stable. */
function adviseOnRollback(awaited: ServiceWait): Advice {
  const { deployment, workingDefinition } = awaited;
  if (deployment.progress === 'blocked') {
    return [
      'The rollback can neither start nor stop a task. Increase the maximum percent in the deployment configuration of the service',
    ];
  }
  const problem = 'The previous version fails too, and a rollback cannot be canceled';
  const goal = `${problem}. To let it complete`;
  const scaled = adviseScalingDown(goal, awaited);
  if (scaled !== undefined) return scaled;
  const isServing = deployment.lastingTasks + deployment.earlierTasks > 0 || !isCounted(awaited);
  if (!isServing && !isDaemon(awaited)) {
    const instead = `${problem}. If you have a task definition that works, update the service to it. Otherwise, to let the rollback complete`;
    return adviseScalingToZero(instead, awaited);
  }
  const keep = isServing
    ? ` ${describeRunningTasks(awaited)}. Do not scale to zero, because ECS may be unable to replace the tasks that still serve.`
    : '';
  const action = workingDefinition
    ? 'Update the service to the task definition of its running tasks'
    : 'Register a task definition that works, and update the service to it';
  return toServiceAdvice(
    `${problem}.${keep} ${action}. The service then differs from the template. If that fails the rollback, run this command again`,
    awaited,
    ['--task-definition', workingDefinition ?? '<task-definition>'],
  );
}

/** If only some tasks could be placed, the service is stable with those. */
function adviseScalingDown(goal: string, awaited: ServiceWait): Advice | undefined {
  const { lastingTasks, earlierTasks, hasFailedTasks } = awaited.deployment;
  if (lastingTasks === 0 || earlierTasks > 0 || hasFailedTasks || isDaemon(awaited))
    return undefined;
  return toServiceAdvice(
    `${goal}, scale the service to the tasks that are running. It keeps that size ${STAYS_SCALED}`,
    awaited,
    ['--desired-count', String(lastingTasks)],
  );
}

function adviseScalingToZero(goal: string, awaited: ServiceWait): Advice {
  const health = isCounted(awaited)
    ? 'No task stays healthy now'
    : 'First check that no task is healthy';
  return toServiceAdvice(
    `${goal}, scale the service to zero. ${health}. This stops all of its tasks, and it serves nothing ${STAYS_SCALED}`,
    awaited,
    ['--desired-count', '0'],
  );
}

function isDaemon({ service }: ServiceWait): boolean {
  return service.response['schedulingStrategy'] === 'DAEMON';
}

function toServiceAdvice(
  instruction: string,
  { service: { view, response } }: ServiceWait,
  options: readonly string[],
): Advice {
  // An ARN in the old format does not name the cluster.
  const [, inArn, name = view.serviceArn] =
    /:service\/(?:([^/]+)\/)?([^/]+)$/.exec(view.serviceArn) ?? [];
  const cluster = inArn ?? (readStringField(response, 'clusterArn') || '<cluster>');
  return [
    instruction,
    'ecs',
    'update-service',
    '--cluster',
    cluster,
    '--service',
    name,
    ...options,
  ];
}
