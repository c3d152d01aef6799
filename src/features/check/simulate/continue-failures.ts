// Without a base, checks what the failure of a stack kept a deployment in Docker from reaching.

import { formatServiceId, type ServiceId } from '../../../deploy/requests/index.ts';
import type { StackTarget } from '../../../deploy/targets/targets.ts';
import type { ResultDocument, StackResult } from '../../../output/result/index.ts';
import type { OpenedDeployment } from '../open/open-deployment.ts';
import { listAffectedServices } from '../select/affected-services.ts';
import { describeContinued, type ServiceVersion } from '../select/watch-update.ts';
import type { TriedService } from './checked-service.ts';
import { judgeStart } from './judge-start.ts';
import { joinFailedStacks, listFailedStacks } from './results/join-failed-stacks.ts';
import { createGroupDeployer, runGroup } from './run-group.ts';
import { type GroupStarter, observeOnce, prepareSimulation } from './start-services.ts';

/** The statuses and events of the stacks remain those of the deployment. */
export function createFailureStarter(context: OpenedDeployment): GroupStarter {
  const { command, shared, localScenario: scenario } = context;
  return async (_group, { stacks, outcomes }) => {
    const results = outcomes.map(({ result }) => result);
    const isAborted = outcomes.some(({ interrupted }) => interrupted);
    if (isAborted || results.flatMap(listFailedStacks).length === 0) return outcomes;
    const prepared = await prepareSimulation(command.workspace, shared);
    if (prepared === undefined) return outcomes;
    const { skipsFixes, ...request } = prepared;
    const deploy = createGroupDeployer(command.workspace, request, { scenario, runtimeReason: '' });
    const simulated = await runGroup(stacks, deploy);
    const { tried, interrupted } = simulated.some((one) => one.interrupted)
      ? { tried: [], interrupted: true }
      : await startUnreached(stacks, results, context);
    const found = simulated.flatMap(({ result }) => result.diagnosis);
    return results.map((result, index) => ({
      ...joinFailedStacks(result, interrupted ? [] : found, tried),
      interrupted: interrupted && index === results.length - 1,
    }));
  };
}

async function startUnreached(
  head: readonly StackTarget[],
  results: readonly ResultDocument[],
  context: OpenedDeployment,
): Promise<{ readonly tried: readonly TriedService[]; readonly interrupted: boolean }> {
  const { shared: request, localScenario } = context;
  const [created] = await describeContinued(request, [head], localScenario);
  const after = created?.services.filter((one) => results.some((r) => isUnreached(one, r))) ?? [];
  const update = { request, before: [], after, isComplete: true };
  const { affected } = await listAffectedServices(update, { base: [], head });
  // A stock image often holds the place of the real one in a service without tasks.
  const selected = affected.filter(
    ({ service, containers }) =>
      !after.some(({ id, isIdle }) => isIdle && formatServiceId(id) === formatServiceId(service)) ||
      containers.some(({ build }) => build),
  );
  const ids = selected.map(({ service }) => service);
  const { starts, interrupted } = await observeOnce(request, head, ids, context);
  const tried = selected.flatMap((one, index): TriedService | [] => {
    const start = starts[index];
    if (start === undefined || interrupted) return [];
    if (start.outcome === 'healthy')
      request.note?.(`The task of ${formatServiceId(start.service)} became healthy`);
    return { affected: one, start, base: undefined, judgment: judgeStart(start, undefined) };
  });
  return { tried, interrupted };
}

/** A stack that failed on the tasks of a service has watched all the tasks that it started. */
function isUnreached({ id, definedIn, needs }: ServiceVersion, result: ResultDocument): boolean {
  if (!listFailedStacks(result).includes(id.stackName)) return false;
  const isUnbuilt = result.diagnosis.some(
    ({ code, stackName, logicalId }) =>
      ['IMAGE-BUILD-FAILED', 'IMAGE-BUILD-UNAVAILABLE'].includes(code) &&
      stackName === definedIn.stackName &&
      logicalId === definedIn.logicalId,
  );
  const root = result.stacks.find(({ stackName }) => stackName === id.stackName);
  const path = root?.failure?.logicalId.split('/') ?? [];
  const failed = { ...id, nestedPath: path.slice(0, -1), logicalId: path.at(-1) ?? '' };
  const isWatched = path.length === 0 || hasTasks(failed, result);
  return !isUnbuilt && !(isWatched && (hasTasks(id, result) || needs.length > 0));
}

function hasTasks({ stackName, nestedPath, logicalId }: ServiceId, { stacks }: ResultDocument) {
  const findNested = (parent: StackResult | undefined, name: string) =>
    stacks.find(({ stackId }) =>
      parent?.events.some((one) => one.logicalId === name && one.physicalId === stackId),
    );
  const root = stacks.find((one) => one.stackName === stackName);
  const { services = [], appRunnerServices = [] } = nestedPath.reduce(findNested, root) ?? {};
  return [...services.filter(({ tasks }) => tasks.length > 0), ...appRunnerServices].some(
    (one) => one.logicalId === logicalId,
  );
}
