import type { JsonObject } from '../../../base/common/index.ts';
import { asText } from '../../../base/common/index.ts';
import { createRecord, type PreconditionFailure } from '../../../base/events/index.ts';
import type { EcsContext } from '../context.ts';
import { getDeploymentLaunchType } from '../deployments/task-set.ts';
import type { ServiceState } from '../model.ts';
import type { AgentAccess } from '../placement/index.ts';
import { asStringList, getMember } from '../requests/request-values.ts';
import { parseStrategyItems } from '../requests/strategy-items.ts';
import { getTaskDefinition } from '../state.ts';
import type { TaskStartRequest } from './task-preconditions.ts';
import { checkTaskPreconditions } from './task-preconditions.ts';

/**
 * Finds the failures that prevent a service's tasks from starting in any of its subnets.
 *
 * @param deployment - may be a failed deployment that the service no longer lists
 */
export function checkServicePreconditions(
  context: EcsContext,
  service: ServiceState,
  deployment = service.deployments[0],
  appliesDisputedRules = false,
): readonly PreconditionFailure[] {
  if (deployment === undefined || service.desiredCount === 0) return [];
  const { taskDefinition, settings } = deployment.revision;
  const [first] = parseStrategyItems(service.request['capacityProviderStrategy']);
  return checkEveryPlace(context, service.cluster, settings, {
    definition: getTaskDefinition(context.state, taskDefinition),
    launchType: getDeploymentLaunchType(service, deployment),
    service: service.arn,
    capacityProvider: first?.capacityProvider ?? null,
    appliesDisputedRules,
  });
}

/** Checks a task in each of its subnets, and on each kind of instance. */
export function checkEveryPlace(
  context: EcsContext,
  cluster: string,
  settings: JsonObject,
  start: Omit<TaskStartRequest, 'network' | 'subnet' | 'platformVersion' | 'agentSide'>,
): readonly PreconditionFailure[] {
  const { networkConfiguration: network, volumeConfigurations: volumes } = settings;
  const platformVersion = asText(settings['platformVersion']) ?? 'LATEST';
  const subnets = asStringList(getMember(getMember(network, 'awsvpcConfiguration'), 'subnets'));
  const agents = start.launchType === 'FARGATE' ? [null] : listDistinctAgents(context, cluster);
  const failures = agents.flatMap((agentSide) =>
    (subnets.length === 0 ? [null] : subnets).flatMap((subnet) =>
      checkTaskPreconditions(context, {
        ...start,
        network,
        subnet,
        platformVersion,
        agentSide,
        volumes,
      }),
    ),
  );
  const byText = new Map(failures.map((failure) => [failure.text, failure]));
  return [...byText.values()].map(({ before, timesOut, contents, ...failure }) => failure);
}

/** Finds what may stop the tasks of a service that is stable unless disputed rules hold. */
export function findDisputedFailures(
  context: EcsContext,
  service: ServiceState,
): readonly PreconditionFailure[] {
  // The assumptions of these checks are already in the operation's record.
  const scratch = { ...context, record: createRecord() };
  return checkServicePreconditions(scratch, service, undefined, true).filter(
    ({ text }) => !checkServicePreconditions(scratch, service).some((other) => other.text === text),
  );
}

/**
 * Finds what stops the tasks of a service unless somebody fills in the secret.
 *
 * @param fillable - The secrets that somebody can fill in. The others of them count as filled
 */
export function findUnfilledSecrets(
  context: EcsContext,
  service: ServiceState,
  secret: string,
  fillable: readonly string[],
): readonly PreconditionFailure[] {
  const { waiveTaskFault, ...strict } = context.account;
  const check = (canBeFilled: (arn: string) => boolean) =>
    checkServicePreconditions(
      { ...context, account: { ...strict, canBeFilled }, record: createRecord() },
      { ...service, desiredCount: 1 },
    );
  const failures = check((arn) => arn !== secret && fillable.includes(arn));
  const others = failures.length === 0 ? [] : check((arn) => fillable.includes(arn));
  return failures.filter(({ text }) => !others.some((other) => other.text === text));
}

function listDistinctAgents(
  { state }: EcsContext,
  cluster: string,
): readonly (AgentAccess | null)[] {
  const agents = (state.instances[cluster] ?? []).map(({ agentSide }) => agentSide);
  const distinct = new Map(agents.map((side) => [JSON.stringify(side), side]));
  return distinct.size === 0 ? [null] : [...distinct.values()];
}
