import {
  assertDefined,
  extractName,
  formatArn,
  formatChoices,
  type JsonObject,
  withDetail,
} from '../../../base/common/index.ts';
import { wasDeleted } from '../../resources/index.ts';
import { type EcsContext, recordEcsAssumption } from '../context.ts';
import { invalidParameter, throwIfInvalid } from '../exception.ts';
import { ecsFailures } from '../failures.ts';
import type { CapacityProvider, Cluster, EcsState, StrategyItem } from '../model.ts';
import { asStringList, isUnresolved } from '../requests/request-values.ts';
import { validateCapacityStrategy, validatePublicIp } from '../requests/service-rules-capacity.ts';
import {
  FARGATE_PROVIDERS,
  getRequestLaunchType,
  parseStrategyItems,
} from '../requests/strategy-items.ts';

export const PROVIDER_TYPE = 'AWS::ECS::CapacityProvider';

/**
 * Validates a cluster request's providers and default strategy. The cluster's Managed Instances
 * providers always stay associated.
 *
 * @see https://github.com/aws/aws-cdk/issues/35699
 * @see https://github.com/hashicorp/terraform-provider-aws/issues/44783
 */
export function parseClusterCapacity(
  context: EcsContext,
  request: JsonObject,
  cluster?: string,
): Pick<Cluster, 'capacityProviders' | 'defaultStrategy'> {
  const requested = asStringList(request['capacityProviders']).map(extractName);
  for (const name of requested) assumeProviderExists(context, name);
  const owned = Object.values(context.state.capacityProviders).filter(
    (provider) => cluster !== undefined && provider.cluster === cluster,
  );
  const managed = owned.filter(({ status }) => status === 'ACTIVE').map(({ name }) => name);
  const names = [...new Set([...managed, ...requested])];
  const strategy = parseValidStrategy(request, 'defaultCapacityProviderStrategy');
  assertProvidersAssociated(
    { assumed: false, capacityProviders: names },
    strategy,
    'DefaultCapacityProviderStrategy',
  );
  return { capacityProviders: names, defaultStrategy: strategy };
}

/** An unknown provider is assumed to exist, unless it was deleted (decisions.md#assumptions). */
export function assumeProviderExists(context: EcsContext, name: string): void {
  const { state } = context;

  const existing = findActiveProvider(context, name);
  if (existing !== undefined && !existing.assumed) return;
  if (wasDeleted(context.account.other, PROVIDER_TYPE, (deleted) => deleted === name)) {
    const hint = `Capacity provider ${name} was deleted. Create it again, or remove it from the list.`;
    throw invalidParameter(withDetail(ecsFailures.capacityProviderNotFound.create(), { hint }));
  }
  recordEcsAssumption(
    context,
    `Capacity provider ${name} exists (defined outside the template)`,
    'capacity',
  );
  state.capacityProviders[name] = existing ?? createProviderState(context, name, true);
}

/** The two Fargate providers are always active. */
export function findActiveProvider(
  { state, env }: Pick<EcsContext, 'state' | 'env'>,
  name: string,
): CapacityProvider | undefined {
  if (FARGATE_PROVIDERS.includes(name)) return createProviderState({ env }, name);
  const found = state.capacityProviders[name];
  return found?.status === 'ACTIVE' ? found : undefined;
}

export function createProviderState(
  context: Pick<EcsContext, 'env'>,
  name: string,
  assumed = false,
): CapacityProvider {
  const arn = formatCapacityProviderArn(context, name);
  return { name, arn, assumed, status: 'ACTIVE', updateStatus: 'CREATE_COMPLETE' };
}

export function formatCapacityProviderArn({ env }: Pick<EcsContext, 'env'>, name: string): string {
  return formatArn('ecs', env, `capacity-provider/${name}`);
}

export function findExistingCluster({ existingClusters = {} }: EcsState, name: string) {
  return Object.hasOwn(existingClusters, name) ? existingClusters[name] : undefined;
}

/** A cluster outside the stacks has the providers that a scenario lists, and those that a stack adds. */
export function toClusterProviders(
  state: EcsState,
  cluster: Cluster,
): Pick<Cluster, 'assumed' | 'capacityProviders'> {
  const listed = cluster.assumed && findExistingCluster(state, cluster.name)?.capacityProviders;
  if (!listed) return cluster;
  const capacityProviders = [...new Set([...listed, ...cluster.capacityProviders])];
  return { assumed: false, capacityProviders };
}

/** Ignores unresolved names and assumed clusters, whose providers are unknown. */
export function hasUnassociatedProviders(
  cluster: Pick<Cluster, 'assumed' | 'capacityProviders'>,
  strategy: readonly StrategyItem[],
): boolean {
  return !cluster.assumed && strategy.some((item) => isUnassociated(cluster, item));
}

function isUnassociated(
  { capacityProviders }: Pick<Cluster, 'capacityProviders'>,
  { capacityProvider: name }: StrategyItem,
): boolean {
  return name !== '' && !isUnresolved(name) && !capacityProviders.includes(name);
}

/** A default or RunTask strategy can use only the cluster's capacity providers (ECS rule 1.89). */
export function assertProvidersAssociated(
  cluster: Pick<Cluster, 'assumed' | 'capacityProviders'>,
  strategy: readonly StrategyItem[],
  property = 'CapacityProviderStrategy',
): void {
  if (!hasUnassociatedProviders(cluster, strategy)) return;
  const missing = [...strategy.entries()].filter(([, item]) => isUnassociated(cluster, item));
  const custom = missing.find(([, item]) => !FARGATE_PROVIDERS.includes(item.capacityProvider));
  const [index, { capacityProvider: name }] = assertDefined(custom ?? missing[0], 'one is missing');
  const failure = ecsFailures.capacityProviderNotAssociated.create();
  throw invalidParameter(
    withDetail(failure, {
      summary: `Capacity provider ${name} is not associated with the cluster`,
      hint: `${failure.detail.hint} Associated at this point: ${formatChoices(name, cluster.capacityProviders)}.`,
      path: [property, index, 'CapacityProvider'],
    }),
  );
}

/**
 * A service may also use Fargate providers that its cluster does not list. The API reference says
 * otherwise, but such stacks deploy (ECS rule 1.145).
 */
export function assertServiceProviders(
  context: EcsContext,
  cluster: Cluster,
  request: JsonObject,
): void {
  const strategy = parseStrategyItems(request['capacityProviderStrategy']);
  const isFargate = (item: StrategyItem) => FARGATE_PROVIDERS.includes(item.capacityProvider);
  const providers = toClusterProviders(context.state, cluster);
  if (!strategy.every(isFargate)) assertProvidersAssociated(providers, strategy);
  if (!hasUnassociatedProviders(providers, strategy)) return;
  recordEcsAssumption(
    context,
    `Services can use Fargate capacity providers that cluster ${cluster.name} does not list, although the API reference requires it`,
  );
}

/** Checks the effective launch type, unless the cluster or provider is assumed (ECS rule 1.90). */
export function assertPublicIpSupported(
  { state }: EcsContext,
  cluster: Cluster,
  request: JsonObject,
): void {
  const strategy = parseStrategyItems(request['capacityProviderStrategy']);
  const usesAutoScalingGroup = ({ capacityProvider: name }: StrategyItem) =>
    state.capacityProviders[name]?.group !== undefined;
  if (toClusterProviders(state, cluster).assumed || !strategy.every(usesAutoScalingGroup)) return;
  const { networkConfiguration = null } = request;
  throwIfInvalid(
    validatePublicIp({ launchType: getRequestLaunchType(request), networkConfiguration }),
  );
}

/** Throws the strategy's first validation error (ECS rules 1.61, 1.62, 7.12, 7.14). */
export function parseValidStrategy(
  request: JsonObject,
  field: 'capacityProviderStrategy' | 'defaultCapacityProviderStrategy',
): readonly StrategyItem[] {
  throwIfInvalid(validateCapacityStrategy(request, field));
  return parseStrategyItems(request[field]);
}
