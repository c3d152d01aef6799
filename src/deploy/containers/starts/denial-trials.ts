// Finds out whether a task survives the errors of the calls that its role denies.

import { SECOND_MS, summarizeOutput } from '../../../base/common/index.ts';
import { listRequests, refuseRequests } from '../../../runtime/backing/index.ts';
import { BackingError, type DenialTrial } from '../../../runtime/containers/index.ts';
import { listDeniedCalls } from '../../checks/aws-calls/index.ts';
import { findServiceTask } from '../../outcomes/stack-services.ts';
import type { DeployContext } from '../../planning/plan-stacks.ts';
import { getStartFailure, type ResolvedDeploy } from '../../requests/index.ts';
import type { ContainerRunner } from '../stack-waiter.ts';
import { type PlannedStart, prepareTaskStart } from '../task-start.ts';
import type { StartResult } from './start-result.ts';
import { startServices } from './start-services.ts';

const QUOTED_LINES = 6;
/** The least time by which the control must outlive the refused task. */
const OUTLIVE_MS = 3 * SECOND_MS;

/**
 * Starts a healthy service again, and lets the emulator refuse its denied calls. A second start can
 * fail for other reasons, so the failure counts only if a third one works without the refusal.
 *
 * @returns undefined if nothing was tried
 */
export async function tryDenials(
  context: DeployContext,
  planned: PlannedStart,
  runner: ContainerRunner,
): Promise<DenialTrial | undefined> {
  const { request, tx, defaultRuntime } = context;
  const session = tx.session(defaultRuntime);
  const { world } = session;
  const { service } = planned;
  const calls = listDeniedCalls(context, world, service);
  const task = findServiceTask(world, service);
  const requests = task ? listRequests(task, calls) : [];
  const origin = Object.values(world.emulators ?? {}).find(
    ({ accountId }) => accountId === service.stack.place.accountId,
  )?.urls?.local;
  if (requests.length === 0 || origin === undefined) return undefined;
  const restart = async (options: ResolvedDeploy): Promise<StartResult | undefined> => {
    const next = prepareTaskStart(world, service);
    const starts = next ? [{ ...planned, task: next, needs: [] }] : [];
    const [result] = (await startServices(session, starts, options, runner)).values();
    return result;
  };
  const actions = [...new Set(calls.flatMap(({ action }) => action ?? []))];
  request.note?.(
    `${service.logicalId}: its role denies ${actions.join(', ')}. Trying a task that gets the error`,
  );
  try {
    await refuseRequests(origin, requests);
    const refused = await restart(request);
    await refuseRequests(origin, []);
    const failure = refused && getStartFailure(refused);
    if (refused?.outcome === 'healthy') return { actions };
    if (failure === undefined) return undefined;
    const { uptimeMs = 0, output, reason } = failure;
    const watchMs = Math.max(2 * uptimeMs, uptimeMs + OUTLIVE_MS);
    const control = await restart({ ...request, watchMs, startWatchMs: watchMs });
    const crash = output.length > 0 ? summarizeOutput(output, QUOTED_LINES) : [reason];
    return control?.outcome === 'healthy' ? { actions, crash } : undefined;
  } catch (error) {
    if (!(error instanceof BackingError)) throw error;
    request.note?.(`The denied calls of ${service.logicalId} were not tried: ${error.message}`);
    return undefined;
  }
}
