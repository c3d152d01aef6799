/** The rollback that stops the ECS tasks, instead of deploying a revision with the work off. */

import { extractName } from '../../../../base/common/index.ts';
import type { Aws } from '../../../../base/sdk/index.ts';
import { readTasks } from '../../../internal/index.ts';
import { type LiveMigration, readEcsService, readScalableTarget } from './live.ts';
import { blockUnless, describeGaps, markPending, type StepResult } from './step.ts';

/** Whether the service is gone, or wants no task and cannot scale out. Tasks can still be draining. */
export async function isEcsStopped(
  live: LiveMigration,
  service: Aws.Service | undefined,
): Promise<boolean> {
  if (service === undefined) return true;
  return service.desiredCount === 0 && ((await readScalableTarget(live))?.MaxCapacity ?? 0) === 0;
}

/** A task that drains is no longer counted by its service, but can still run a job. */
export async function checkNoTasks(live: LiveMigration): Promise<StepResult> {
  const { reader, migration } = live;
  const { names, service } = migration;
  const isDeleted = (await readEcsService(live)) === undefined;
  const gaps: string[] = [];
  const reference = { name: names.service, cluster: service.cluster, sinceMs: 0 };
  const tasks = await readTasks({ reader, gaps }, { ...reference, isAwaited: true, isDeleted }, []);
  const running = tasks.filter(({ lastStatus }) => lastStatus !== 'STOPPED');
  const pending = blockUnless(
    running.length === 0,
    'old_tasks_running',
    `Tasks have not stopped: ${running.map(({ taskArn = '' }) => extractName(taskArn)).join(', ')}.`,
    'Wait for them with --wait.',
  );
  return {
    blockers: [...markPending(pending), ...describeGaps(gaps)],
    summary: [`ECS service ${names.service} is ${isDeleted ? 'deleted' : 'scaled to zero'}.`],
  };
}
