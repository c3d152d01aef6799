import { asText } from '../../../base/common/index.ts';
import { createRecord, type PreconditionFailure } from '../../../base/events/index.ts';
import type { EcsContext } from '../context.ts';
import { getDeploymentLaunchType } from '../deployments/task-set.ts';
import type { ServiceState } from '../model.ts';
import type { AgentAccess } from '../placement/index.ts';
import { asStringList, getMember } from '../requests/request-values.ts';
import { parseStrategyItems } from '../requests/strategy-items.ts';
import { getTaskDefinition } from '../state.ts';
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
  const network = settings['networkConfiguration'];
  const platformVersion = asText(settings['platformVersion']) ?? 'LATEST';
  const definition = getTaskDefinition(context.state, taskDefinition);
  const launchType = getDeploymentLaunchType(service, deployment);
  const subnets = asStringList(getMember(getMember(network, 'awsvpcConfiguration'), 'subnets'));
  const [first] = parseStrategyItems(service.request['capacityProviderStrategy']);
  const capacityProvider = first?.capacityProvider ?? null;
  const agents = launchType === 'FARGATE' ? [null] : listDistinctAgents(context, service.cluster);
  const failures = agents.flatMap((agentSide) =>
    (subnets.length === 0 ? [null] : subnets).flatMap((subnet) =>
      checkTaskPreconditions(context, {
        definition,
        launchType,
        network,
        subnet,
        platformVersion,
        agentSide,
        service: service.arn,
        volumes: settings['volumeConfigurations'],
        capacityProvider,
        appliesDisputedRules,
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

/** Finds what stops the tasks of a service unless somebody fills in a secret of an earlier stack. */
export function findUnfilledSecrets(
  context: EcsContext,
  service: ServiceState,
): readonly PreconditionFailure[] {
  const { canBeFilled, waiveTaskFault, ...strict } = context.account;
  const check = (account: EcsContext['account']) =>
    checkServicePreconditions(
      { ...context, account, record: createRecord() },
      { ...service, desiredCount: 1 },
    );
  const failures = check(strict);
  if (failures.length === 0 || canBeFilled === undefined) return [];
  const others = check({ ...strict, canBeFilled });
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
