import type { Ecs } from '../../../aws/ecs/index.ts';
import type { JsonObject, RandomState } from '../../../base/common/index.ts';
import type { HandlerRequest, ProgressEvent, ResourceProvider } from '../../schemas/index.ts';
import { alreadyExists, hasPropertyChange, notFound, notUpdatable } from '../generic/errors.ts';
import { generatePhysicalName } from '../generic/physical-name.ts';
import { catchEcsException } from './exceptions.ts';
import { toEcsRequest } from './property-names.ts';
import { syncEcsTags } from './tags.ts';

const TYPE = 'AWS::ECS::Cluster';

export function createClusterProvider(ecs: Ecs, random: RandomState): ResourceProvider {
  return {
    typeName: TYPE,
    create: (request) => create(ecs, random, request),
    read: (request) => read(ecs, request),
    /** Everything but the name changes in place. */
    update(request) {
      const { desired, previous = {} } = request;
      const name = getName(request);
      const arn = ecs.describeCluster(name)?.arn;
      if (arn === undefined) return notFound(TYPE, name);
      if (hasPropertyChange(['ClusterName'], desired, previous)) return notUpdatable(TYPE, name);
      return catchEcsException('Update Cluster', () => {
        updateCluster(ecs, name, request);
        syncEcsTags(ecs, arn, desired);
        return { status: 'SUCCESS', model: toModel(desired, name, arn) };
      });
    },
    delete(request) {
      return catchEcsException('Delete Cluster', () => {
        ecs.deleteCluster(getName(request));
        return { status: 'SUCCESS' };
      });
    },
    list: () => ecs.listClusters().map(({ name }) => name),
  };
}

function create(ecs: Ecs, random: RandomState, request: HandlerRequest): ProgressEvent {
  const { desired, clientRequestToken: clientToken } = request;
  const created = ecs.describeCluster(ecs.findByClientToken(clientToken) ?? '');
  if (created !== undefined)
    return { status: 'SUCCESS', model: toModel(desired, created.name, created.arn) };
  const input = desired['ClusterName'];
  const name = typeof input === 'string' ? input : generatePhysicalName(request, random, 255);
  const existing = ecs.describeCluster(name);
  if (existing !== undefined && !existing.assumed) return alreadyExists(TYPE, name);
  return catchEcsException('CreateCluster Invalid Request', () => {
    const { arn } = ecs.createCluster({ ...toEcsRequest(desired), clusterName: name, clientToken });
    return { status: 'SUCCESS', model: toModel(desired, name, arn) };
  });
}

/** Leaves capacity providers alone unless the resource sets them; an association may own them. */
function updateCluster(
  ecs: Ecs,
  cluster: string,
  { desired, previous = {} }: HandlerRequest,
): void {
  const { clusterSettings: settings = [], configuration = {}, ...rest } = toEcsRequest(desired);
  const { serviceConnectDefaults } = rest;
  ecs.api.updateCluster({
    cluster,
    settings,
    configuration,
    ...(serviceConnectDefaults && { serviceConnectDefaults }),
  });
  const managesProviders = ['CapacityProviders', 'DefaultCapacityProviderStrategy'].some(
    (property) => desired[property] !== undefined || previous[property] !== undefined,
  );
  if (managesProviders) putCapacityProviders(ecs, cluster, desired);
}

export function putCapacityProviders(ecs: Ecs, cluster: string, properties: JsonObject): void {
  const { capacityProviders = [], defaultCapacityProviderStrategy = [] } = toEcsRequest(properties);
  ecs.api.putClusterCapacityProviders({
    cluster,
    capacityProviders,
    defaultCapacityProviderStrategy,
  });
}

function read(ecs: Ecs, request: HandlerRequest): ProgressEvent {
  const name = getName(request);
  const cluster = ecs.describeCluster(name);
  if (cluster === undefined) return notFound(TYPE, name);
  return { status: 'SUCCESS', model: toModel(request.previous ?? {}, name, cluster.arn) };
}

function toModel(properties: JsonObject, name: string, arn: string): JsonObject {
  return { ...properties, ClusterName: name, Arn: arn };
}

function getName({ previous }: HandlerRequest): string {
  return String(previous?.['ClusterName'] ?? '');
}
