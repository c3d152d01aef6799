import type { Ecs } from '../../../aws/ecs/index.ts';
import { getMember, type JsonObject } from '../../../base/common/index.ts';
import type { ProgressEvent, ResourceProvider } from '../../schemas/index.ts';
import { putCapacityProviders } from './cluster.ts';
import { catchEcsException } from './exceptions.ts';
import { toEcsRequest } from './property-names.ts';
import { syncEcsTags } from './tags.ts';

export function createCapacityProviderHandlers(
  generic: ResourceProvider,
  ecs: Ecs,
): ResourceProvider {
  return mirrorToEcs(generic, {
    name: 'CapacityProvider',
    createOperation: 'CreateCapacityProvider error',
    create(model) {
      const { ClusterName: cluster } = model;
      const request = { ...toEcsRequest(model), name: getName(model) };
      ecs.api.createCapacityProvider({ ...request, ...(cluster !== undefined && { cluster }) });
    },
    update(model) {
      const request = { ...toEcsRequest(model), name: getName(model) };
      const { capacityProvider } = ecs.api.updateCapacityProvider(request);
      syncEcsTags(ecs, String(getMember(capacityProvider, 'capacityProviderArn')), model);
    },
    delete: (model) => ecs.api.deleteCapacityProvider({ capacityProvider: getName(model) }),
  });
}

function getName(model: JsonObject): string {
  return String(model['Name']);
}

interface EcsCalls extends Record<'create' | 'update' | 'delete', (model: JsonObject) => void> {
  /** The resource's name in error messages. */
  readonly name: string;
  /** Null if the message of a failed creation has no prefix. */
  readonly createOperation: string | null;
}

/** Applies each change to both the generic provider, which stores the properties, and ECS. */
function mirrorToEcs(generic: ResourceProvider, calls: EcsCalls): ResourceProvider {
  const { name, createOperation } = calls;
  const apply = (
    operation: string | null,
    call: EcsCalls['create'],
    event: ProgressEvent,
  ): ProgressEvent => {
    if (event.status !== 'SUCCESS' || event.model === undefined) return event;
    const { model } = event;
    return catchEcsException(operation, () => {
      call(model);
      return { status: 'SUCCESS', model };
    });
  };
  return {
    ...generic,
    create(request) {
      const stored = generic.create(request);
      const result = apply(createOperation, calls.create, stored);
      if (stored.status === 'SUCCESS' && stored.model && result.status === 'FAILED') {
        generic.delete({ ...request, previous: stored.model });
      }
      return result;
    },
    update: (request) =>
      apply(`Update ${name}`, calls.update, generic.update?.(request) ?? generic.read(request)),
    delete(request) {
      const result = apply(`Delete ${name}`, calls.delete, generic.read(request));
      return result.status === 'SUCCESS' ? generic.delete(request) : result;
    },
  };
}

/** Deletion fails while a service uses one of the capacity providers. */
export function createAssociationsProvider(generic: ResourceProvider, ecs: Ecs): ResourceProvider {
  const associate = (model: JsonObject): void =>
    putCapacityProviders(ecs, ecs.resolveCluster(String(model['Cluster'])).name, model);
  return mirrorToEcs(generic, {
    name: 'ClusterCapacityProviderAssociations',
    createOperation: null,
    create: associate,
    update: associate,
    delete(model) {
      const cluster = String(model['Cluster']);
      if (ecs.describeCluster(cluster) !== undefined) putCapacityProviders(ecs, cluster, {});
    },
  });
}
