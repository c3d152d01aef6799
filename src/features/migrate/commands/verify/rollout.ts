import { extractName } from '../../../../base/common/index.ts';
import type { Aws } from '../../../../base/sdk/index.ts';
import { keepsFailing, loadExplainResponses, readTasks } from '../../../internal/index.ts';
import { readTargetHealth } from './live.ts';
import {
  blockUnless,
  describeGaps,
  markPending,
  type StepBlocker,
  type StepContext,
  type StepResult,
} from './step.ts';

const WAIT = 'If no task is failing, wait for the service with --wait.';

/** Checks that only one revision runs, in a completed deployment, with at least `minSize` healthy tasks. */
export async function checkRollout(
  context: StepContext,
  service: Aws.Service,
  minSize: number,
): Promise<StepResult> {
  const { reader, migration, nowMs } = context;
  const { names } = migration;
  const { cluster } = migration.service;
  const { runningCount, desiredCount, taskDefinition = '' } = service;
  const primary = service.deployments?.find(({ status }) => status === 'PRIMARY');
  const state = primary?.rolloutState ?? 'in an unknown state';
  const gaps: string[] = [];
  const reference = { name: names.service, cluster, sinceMs: 0, isAwaited: true, isDeleted: false };
  const [tasks, health] = await Promise.all([
    readTasks({ reader, gaps }, reference, []),
    readTargetHealth(context),
  ]);
  const healthy = health.filter(({ State }) => State === 'healthy').length;
  const reasons = new Set(health.flatMap(({ Description, Reason }) => Description ?? Reason ?? []));
  const old = tasks.filter(
    (task) => task.lastStatus !== 'STOPPED' && task.taskDefinitionArn !== taskDefinition,
  );
  const pending = markPending([
    ...blockUnless(
      Number(runningCount) >= minSize && runningCount === desiredCount,
      'task_count',
      `The service runs ${runningCount} of ${desiredCount} desired tasks, and needs at least ${minSize}.`,
      WAIT,
    ),
    ...blockUnless(
      state === 'COMPLETED' || state === 'FAILED',
      'deployment_incomplete',
      `The primary deployment is ${state}, not COMPLETED.`,
      WAIT,
    ),
    ...blockUnless(
      healthy >= minSize,
      'targets_unhealthy',
      `Target group ${names.targetGroup} has ${healthy} healthy targets, and needs at least ${minSize}.${[...reasons].map((reason) => ` ${reason}.`).join('')}`,
      WAIT,
    ),
    // A deployment completes while its predecessor's tasks still drain and can run jobs.
    ...blockUnless(
      old.length === 0,
      'old_tasks_running',
      `Tasks of an earlier revision have not stopped: ${old.map(({ taskArn = '' }) => extractName(taskArn)).join(', ')}.`,
      WAIT,
    ),
  ]);
  const logs = `Correct the cause. The output of the tasks is in log group ${names.logGroup}.`;
  const stopped = tasks.find(
    ({ stoppedReason, stopCode }) =>
      stoppedReason && stopCode !== 'UserInitiated' && !/^Scaling activity/.test(stoppedReason),
  );
  const cause = stopped ? ` The last task stopped with: ${stopped.stoppedReason}` : '';
  const failures: StepBlocker[] = [
    ...blockUnless(
      state !== 'FAILED',
      'deployment_failed',
      `The primary deployment is FAILED (${primary?.rolloutStateReason ?? 'no reason given'}).${cause}`,
      logs,
    ),
    ...blockUnless(
      state === 'FAILED' || !keepsFailing({ ...reference, description: service, tasks }, nowMs),
      'tasks_failing',
      `Tasks keep failing, and none has stayed up.${cause}`,
      logs,
    ),
  ];
  const summary = [
    `ECS service ${names.service} runs ${extractName(taskDefinition)}: ${runningCount} of ${desiredCount} tasks, ${healthy} healthy targets, deployment ${state}.`,
    ...(stopped && pending.length + failures.length > 0 ? await diagnoseTasks(service, tasks) : []),
  ];
  return { blockers: [...failures, ...pending, ...describeGaps(gaps)], summary };
}

/** Omits container output, which can hold environment values. */
async function diagnoseTasks(service: Aws.Service, tasks: readonly Aws.Task[]): Promise<string[]> {
  const explainResponses = await loadExplainResponses();
  const { result } = await explainResponses(
    { responses: [{ services: [service] }, { tasks: [...tasks] }] },
    {},
  );
  return result.diagnosis.flatMap(({ code, title, hint }) => [
    `${code}: ${title}`,
    ...(hint ? [`  hint: ${hint}`] : []),
  ]);
}
