// Starts one task of each service in containers, after the services that it needs.

import { addMs } from '../../base/common/index.ts';
import type { ResolvedDeploy, StartControl, StartObstacle } from '../requests/index.ts';
import type { Session } from '../workspace/transaction.ts';
import type { OperationRunner } from './run-operation.ts';
import { concludeStart, type StartResult } from './start-result.ts';
import { hasFixedPorts } from './start-signs.ts';
import { beginStartWatch, type StartWatch } from './start-watch.ts';
import type { PlannedStart } from './task-start.ts';

/** The age of a task changes without an event. */
const POLL_MS = 250;

/** Returns a result for each start. The healthy tasks keep running. */
export async function startServices(
  session: Session,
  all: readonly PlannedStart[],
  request: ResolvedDeploy,
  runner: OperationRunner,
  control?: StartControl,
): Promise<readonly StartResult[]> {
  const { world } = session;
  const watches = new Map<PlannedStart, StartWatch>();
  const results = new Map<PlannedStart, StartResult>();
  // The versions would share an emulator of the user's, too.
  const runsAlone =
    request.awsEndpoint !== undefined ||
    all.some(({ task }) => hasFixedPorts(world, task.taskDefinition));
  const isSettled = (one: PlannedStart): boolean =>
    results.has(one) || (watches.has(one) && one.task.isReady());
  // Services that need each other start together.
  const canBegin = (one: PlannedStart): boolean =>
    all.every((other) => !needs(one, other) || needs(other, one) || isSettled(other));
  const listDue = () =>
    all.filter((one) => !results.has(one) && (watches.get(one)?.isDue() ?? canBegin(one)));
  while (all.some((one) => one.isSelected && !results.has(one))) {
    await runner.advance(
      session,
      () => listDue().length > 0,
      () => addMs(world.nowMs, POLL_MS),
    );
    const obstacle = findAbort(runner);
    if (obstacle !== undefined)
      return all.map((one) => results.get(one) ?? { outcome: 'not-started', obstacle });
    for (const one of listDue()) {
      const result = watches.get(one)?.advance();
      if (result !== undefined) results.set(one, result);
      const own = one.isSelected && !runsAlone ? control : undefined;
      if (!watches.has(one)) watches.set(one, beginStartWatch(world, one, request, own));
    }
  }
  if (all.length > 0) await runner.flush(session);
  return all.map(
    (one) => results.get(one) ?? watches.get(one)?.conclude() ?? concludeStart(world, one),
  );
}

export function findAbort({ interrupted, lost }: OperationRunner): StartObstacle | undefined {
  if (interrupted) return { kind: 'interrupted', reason: 'the command was interrupted' };
  if (lost === undefined) return undefined;
  return { kind: 'engine', reason: `the container engine stopped responding: ${lost}` };
}

function needs(one: PlannedStart, other: PlannedStart): boolean {
  return one.needs.some(({ arn }) => arn === other.service.arn);
}
