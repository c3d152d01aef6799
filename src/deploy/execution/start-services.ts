// Starts one task of each service in containers, after the services that it needs.

import { createEcs } from '../../aws/ecs/index.ts';
import { addMs, type EpochMs, toEnvironmentKey } from '../../base/common/index.ts';
import { listEventsOfType } from '../../base/events/index.ts';
import { getWaitLimitMs } from '../../cloudformation/resources/providers.ts';
import { getTraits } from '../../runtime/backends/backends.ts';
import { createEcsContext, type World } from '../../runtime/world/index.ts';
import { diagnoseLocalProblems } from '../outcomes/findings.ts';
import type { StackService } from '../outcomes/stack-services.ts';
import type { ResolvedDeploy, ServiceStart, StartObstacle } from '../requests/index.ts';
import type { Session } from '../workspace/transaction.ts';
import { type OperationRunner, resolveStabilization } from './run-operation.ts';
import type { TaskStart } from './task-start.ts';
import { describeBusyTasks, listUnprovenTasks } from './unproven-tasks.ts';

export interface PlannedStart {
  readonly service: StackService;
  readonly task: TaskStart;
  /** If false, the task runs only for as long as the others need it. */
  readonly isSelected: boolean;
  /** The services that it needs, also through others. */
  readonly needs: readonly StackService[];
}

export type StartResult = Pick<ServiceStart, 'outcome' | 'obstacle' | 'failure'> &
  Partial<Pick<ServiceStart, 'findings' | 'doubts' | 'assumptions'>>;

interface Progress extends PlannedStart {
  /** Set once the task has been requested. */
  deadlineMs?: EpochMs;
  result?: StartResult;
}

/** The age of a task changes without an event. */
const POLL_MS = 250;
const DAEMON_REFUSAL = /Cannot(Create|Start)ContainerError: Error response from daemon/;
/** A daemon that refuses a task's limits, ports or links can still run other tasks. */
const REFUSED_SETTING = /rlimit|\bports?\b|\bbind:|link is not supported/i;

/** Returns a result for each start. The healthy tasks keep running. */
export async function startServices(
  session: Session,
  planned: readonly PlannedStart[],
  request: ResolvedDeploy,
  runner: OperationRunner,
): Promise<readonly StartResult[]> {
  const { world } = session;
  const all: readonly Progress[] = planned.map((one) => ({ ...one }));
  const stabilizing = resolveStabilization(getTraits(world), request);
  const watchMs = request.predict ? request.watchMs : 0;
  const isProven = ({ service: { stack, arn }, isSelected }: Progress): boolean =>
    isSelected &&
    (watchMs === 0 || listUnprovenTasks(world, stack, watchMs, world.nowMs, arn).length === 0);
  const isDue = (one: Progress): boolean => {
    const { task, deadlineMs, result } = one;
    if (result !== undefined) return false;
    // Services that need each other start together.
    if (deadlineMs === undefined)
      return all.every((other) => !needs(one, other) || needs(other, one) || isSettled(other));
    const isLate = world.nowMs >= deadlineMs && world.nowMs >= deadlineMs + getDelayMs(world, one);
    return task.keepsFailing() || isLate || (task.isReady() && isProven(one));
  };
  const begin = (one: Progress): void => {
    const { stack, logicalId } = one.service;
    const limitMs = getWaitLimitMs(stabilizing, stack.resources[logicalId]?.properties ?? {});
    request.note?.(`Starting one task of ${logicalId} in stack ${stack.stackName}`);
    one.deadlineMs = addMs(world.nowMs, Math.max(limitMs, watchMs));
    one.task.begin();
  };
  while (all.some(({ isSelected, result }) => isSelected && result === undefined)) {
    await runner.advance(
      session,
      () => all.some(isDue),
      () => addMs(world.nowMs, POLL_MS),
    );
    const obstacle = findAbort(runner);
    if (obstacle !== undefined)
      return all.map(({ result }) => result ?? { outcome: 'not-started', obstacle });
    for (const one of all.filter(isDue)) {
      if (one.deadlineMs === undefined) begin(one);
      else one.result = noteBusyTask(world, one, watchMs, conclude(world, one));
    }
  }
  return all.map((one) => one.result ?? conclude(world, one));
}

export function findAbort({ interrupted, lost }: OperationRunner): StartObstacle | undefined {
  if (interrupted) return { kind: 'interrupted', reason: 'the command was interrupted' };
  if (lost === undefined) return undefined;
  return { kind: 'engine', reason: `the container engine stopped responding: ${lost}` };
}

/** Returns the time that the service's tasks have waited for this machine. */
function getDelayMs(world: World, { service: { stack, arn } }: PlannedStart): number {
  return createEcs(createEcsContext(world, toEnvironmentKey(stack.place))).getDelayMs(arn);
}

function noteBusyTask(
  world: World,
  { service: { stack, arn } }: PlannedStart,
  watchMs: number,
  result: StartResult,
): StartResult {
  if (result.outcome !== 'healthy' || watchMs === 0) return result;
  return { ...result, assumptions: describeBusyTasks(world, stack, watchMs, arn) };
}

function needs(one: PlannedStart, other: PlannedStart): boolean {
  return one.needs.some(({ arn }) => arn === other.service.arn);
}

function isSettled({ task, deadlineMs, result }: Progress): boolean {
  return result !== undefined || (deadlineMs !== undefined && task.isReady());
}

function conclude(world: World, { service, task, deadlineMs }: Progress): StartResult {
  const hasBegun = deadlineMs !== undefined;
  if (hasBegun && task.isReady() && !task.keepsFailing())
    return { outcome: 'healthy', findings: task.listWarnings() };
  const failed = hasBegun ? task.end() : undefined;
  const problems = listEventsOfType(world.record, 'only-here').filter(
    (event) => event.service === service.arn,
  );
  const local = diagnoseLocalProblems(world, service.stack).filter(
    ({ logicalId }) => logicalId === service.logicalId,
  );
  const certain = problems.find(({ isDoubt }) => !isDoubt);
  if (failed !== undefined && certain === undefined)
    return { outcome: 'failed', ...failed, doubts: local };
  const reason = certain?.text ?? 'no task ran before the wait ended';
  const kind = classifyObstacle(certain?.reason ?? '');
  const obstacle = { kind, reason, ...(failed && { failure: failed.failure }) };
  return { outcome: 'not-started', obstacle, findings: local };
}

/** @param reason - Why ECS or App Runner stopped a task that had a local problem */
function classifyObstacle(reason: string): StartObstacle['kind'] {
  if (reason.includes('CannotPullContainerError')) return 'image';
  return DAEMON_REFUSAL.test(reason) && !REFUSED_SETTING.test(reason) ? 'engine' : 'machine';
}
