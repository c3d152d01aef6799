import { asNumber, asText, extractName, type JsonObject } from '../../base/common/index.ts';
import { requireCluster } from './clusters.ts';
import type { EcsContext } from './context.ts';
import { EcsException, invalidParameter } from './exception.ts';
import { ecsFailures } from './failures.ts';
import { findActiveProvider } from './instances/capacity-strategy.ts';
import { asStringList } from './requests/request-values.ts';

const ARN_MEMBERS = [
  'cluster',
  'clusters',
  'task',
  'tasks',
  'containerInstance',
  'containerInstances',
];

/**
 * Checks a request that a client sent. Unlike a template, it cannot refer to ECS resources that are
 * assumed to exist elsewhere (ECS rule 6.150).
 */
export function assertDirectRequest(
  context: EcsContext,
  operation: string,
  request: JsonObject,
): void {
  const pageSize = asNumber(request['maxResults']) ?? 1;
  if (pageSize < 1) throw invalidParameter('Max results can not be lesser than 1');
  if (pageSize > 100) throw invalidParameter('Max results can not be greater than 100');
  for (const value of ARN_MEMBERS.flatMap((member) => request[member] ?? [])) {
    assertOwnArn(context, asText(value) ?? '');
  }
  const cluster = asText(request['cluster']);
  if (cluster !== undefined && /^((create|update)CapacityProvider|putCluster)/.test(operation)) {
    const isInactive = context.state.clusters[extractName(cluster)]?.status === 'INACTIVE';
    if (isInactive && operation.startsWith('putCluster')) {
      throw new EcsException('ClientException', 'Cluster was not ACTIVE.');
    }
    requireCluster(context.state, cluster);
  }
  if (!/^(createCluster|putCluster)/.test(operation)) return;
  const providers = asStringList(request['capacityProviders']).map(extractName);
  // ECS reports a repeated name as not found.
  const isRepeated =
    operation.startsWith('putCluster') && new Set(providers).size < providers.length;
  if (isRepeated || providers.some((name) => findActiveProvider(context, name) === undefined)) {
    throw invalidParameter(ecsFailures.capacityProviderNotFound.create());
  }
}

function assertOwnArn({ env }: EcsContext, value: string): void {
  const [, region, account] = /^arn:[^:]+:ecs:([^:]+):([^:]+):/.exec(value) ?? [];
  if (region === undefined) return;
  if (region !== env.region) throw invalidParameter('Invalid Region in ARN');
  if (account !== env.accountId) throw invalidParameter('AccountIDs mismatch');
}
