import type { JsonValue, ServiceArn } from '../../../base/common/index.ts';
import {
  countStatusEvents,
  type EventRecord,
  wasCreatedInOperation,
} from '../../../base/events/index.ts';
import { getNetworkTopology } from '../../ec2/index.ts';
import { countStoreChanges } from '../../iam/index.ts';
import { getUsableResources } from '../../resources/index.ts';
import { type EcsContext, recordEcsAssumption } from '../context.ts';
import type { LaunchType } from '../model.ts';
import type { AgentAccess } from '../placement/index.ts';
import type { TaskDefinition } from '../task-definition.ts';
import { ROLE_MEMBERS } from '../tasks/task-overrides.ts';
import { omitWaivedFailures, type TaskStartContext, type TaskStartFailure } from './context.ts';
import { checkS3Files } from './files.ts';
import { checkImageRegistries } from './images.ts';
import { checkAwslogs } from './log-groups.ts';
import {
  checkManagedCapacity,
  checkManagedCompatibility,
  checkManagedNetwork,
} from './managed-capacity.ts';
import { getTaskInterface } from './network.ts';
import { checkManagedInstanceRoles, checkTaskRoleTrust, checkVolumeRoles } from './roles.ts';
import { checkContainerSecrets, checkRegistryCredentials } from './secrets.ts';
import { checkEfsVolumes } from './volumes.ts';

export interface TaskStartRequest {
  readonly definition: TaskDefinition;
  readonly launchType: LaunchType;
  /** The `networkConfiguration` of the service or RunTask request. */
  readonly network: JsonValue | undefined;
  readonly subnet: string | null;
  /** The `volumeConfigurations` of the service or RunTask request. */
  readonly volumes?: JsonValue | undefined;
  /** Null on Fargate or if the container instance is unknown. */
  readonly agentSide: AgentAccess | null;
  readonly service: ServiceArn | null;
  readonly capacityProvider?: string | null; // name
  readonly platformVersion: string;
  readonly appliesDisputedRules?: boolean;
}

/** In AWS's startup order (ECS rule 6.17). */
const CHECKS = [
  checkTaskRoleTrust,
  checkManagedInstanceRoles,
  checkManagedNetwork,
  checkVolumeRoles,
  checkContainerSecrets,
  checkRegistryCredentials,
  checkImageRegistries,
  checkAwslogs,
  checkS3Files,
  checkEfsVolumes,
];

/**
 * Finds every failure that prevents a task from starting, and records any assumptions. AWS reports
 * only the first failure.
 */
export function checkTaskPreconditions(
  context: EcsContext,
  request: TaskStartRequest,
): readonly TaskStartFailure[] {
  const { definition, launchType, subnet, network, service, volumes, platformVersion } = request;
  const agentSide = launchType === 'FARGATE' ? null : request.agentSide;
  const provider = request.capacityProvider ?? '';
  const cache = getCache(context);
  const roles = ROLE_MEMBERS.map((member) => definition.request[member]);
  const key = JSON.stringify({ ...request, definition: definition.arn, roles, agentSide });
  const cached = cache.get(key);
  // An actor that has started since may have removed the cause of a failure.
  const revision = countStatusEvents(context.record);
  if (cached && (cached.failures.length === 0 || cached.revision === revision))
    return cached.failures;
  const { env, record, nowMs } = context;
  const { other, listPlanned } = context.account;
  const usable = getUsableResources(other, nowMs, listPlanned?.() ?? []);
  const account = { ...context.account, other: usable };
  const task: TaskStartContext = {
    account,
    env,
    service,
    volumes,
    platformVersion,
    network: getNetworkTopology(account.other, account.ec2, account),
    appliesDisputedRules: request.appliesDisputedRules === true,
    onFargate: launchType === 'FARGATE',
    // On instances the agent fetches what a task needs, over the instance's own interface.
    interface:
      launchType === 'FARGATE' ? getTaskInterface(network, subnet) : (agentSide?.interface ?? null),
    instanceProfile: agentSide?.instanceProfile ?? null,
    managedInstances: context.state.capacityProviders[provider]?.managedInstances,
    managedCluster: context.state.capacityProviders[provider]?.cluster,
    definition: definition.request,
    definitionArn: definition.arn,
    isNew: (resourceType, physicalId) => wasCreatedInOperation(record, resourceType, physicalId),
    assume: (text, kind = 'dependency') => recordEcsAssumption(context, text, kind),
  };
  const failures = omitWaivedFailures(task, [
    ...checkManagedCompatibility(task, subnet, provider),
    ...checkManagedCapacity(task, definition, provider),
    ...CHECKS.flatMap((check) => check(task)),
  ]);
  cache.set(key, { failures, revision });
  return failures;
}

interface CheckResult {
  readonly failures: readonly TaskStartFailure[];
  readonly revision: number;
}

interface CheckCache {
  readonly changes: number;
  readonly byRequest: Map<string, CheckResult>;
}

/**
 * Thousands of tasks share a result, which is valid within an operation until a resource changes.
 */
const caches = new WeakMap<EventRecord, CheckCache>();

function getCache({ account, record }: EcsContext): CheckCache['byRequest'] {
  // The API can create log groups and parameters outside the resource store.
  const outside = [account.logs.groups, account.ssm.parameters].flatMap(Object.keys).length;
  const changes = countStoreChanges(account) + outside;
  const cache = caches.get(record);
  if (cache?.changes === changes) return cache.byRequest;
  const fresh = { changes, byRequest: new Map<string, CheckResult>() };
  caches.set(record, fresh);
  return fresh.byRequest;
}
