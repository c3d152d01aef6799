import type { Ecs } from '../../../aws/ecs/index.ts';
import { filterObjects, type JsonObject } from '../../../base/common/index.ts';
import type { ProgressEvent, ResourceProvider } from '../../schemas/index.ts';
import { hasPropertyChange, notFound, notUpdatable } from '../generic/errors.ts';
import { catchEcsException } from './exceptions.ts';

const TYPE = 'AWS::ECS::PrimaryTaskSet';

/** This resource only selects the PRIMARY task set, so deleting it changes nothing. */
export function createPrimaryTaskSetProvider(ecs: Ecs): ResourceProvider {
  return {
    typeName: TYPE,
    create: ({ desired }) => setPrimary(ecs, 'Create PrimaryTaskSet', desired),
    read(request) {
      const { Cluster = '', Service = '', ...model } = request.previous ?? {};
      const TaskSetId =
        ecs.describeCluster(String(Cluster)) &&
        findPrimaryId(ecs, { cluster: Cluster, service: Service });
      const name = `${Cluster}|${Service}`;
      if (TaskSetId === undefined) return notFound(TYPE, name);
      return { status: 'SUCCESS', model: { ...model, Cluster, Service, TaskSetId } };
    },
    update({ desired, previous = {} }) {
      const name = `${previous['Cluster']}|${previous['Service']}`;
      if (hasPropertyChange(['Cluster', 'Service'], desired, previous))
        return notUpdatable(TYPE, name);
      return setPrimary(ecs, 'Update PrimaryTaskSet', desired);
    },
    delete: () => ({ status: 'SUCCESS' }),
    list: () =>
      ecs
        .listServices()
        .filter((service) => findPrimaryId(ecs, { service }) !== undefined)
        .map((arn) => `${arn.split('/').at(-2)}|${arn.split('/').at(-1)}`),
  };
}

function setPrimary(ecs: Ecs, operation: string, desired: JsonObject): ProgressEvent {
  return catchEcsException(operation, () => {
    const { Cluster: cluster = '', Service: service = '', TaskSetId = '' } = desired;
    ecs.api.updateServicePrimaryTaskSet({ cluster, service, primaryTaskSet: TaskSetId });
    return { status: 'SUCCESS', model: desired };
  });
}

function findPrimaryId(ecs: Ecs, request: JsonObject): string | undefined {
  const { taskSets } = ecs.api.describeTaskSets(request);
  const sets = filterObjects(taskSets);
  const primary = sets.find(({ status }) => status === 'PRIMARY');
  return primary === undefined ? undefined : String(primary['id']);
}
