import { filterObjects, type JsonObject } from '../../base/common/index.ts';
import {
  deleteAccountSetting,
  listAccountSettings,
  putAccountSetting,
  putAccountSettingDefault,
} from './account-settings.ts';
import {
  createCluster,
  deleteCluster,
  describeClusters,
  listClusters,
  putClusterCapacityProviders,
  updateCluster,
  updateClusterSettings,
} from './cluster-operations.ts';
import {
  assertClusterNotDeleted,
  getReadableClusterName,
  getRequestClusterName,
} from './clusters.ts';
import type { EcsContext } from './context.ts';
import { DAEMON_OPERATIONS } from './daemons/api.ts';
import {
  continueServiceDeployment,
  stopServiceDeployment,
} from './deployments/deployment-operations.ts';
import { getTaskProtection, updateTaskProtection } from './deployments/task-protection.ts';
import type { TaskSet } from './deployments/task-set.ts';
import {
  createTaskSet,
  deleteTaskSet,
  updatePrimaryTaskSet,
  updateTaskSet,
} from './deployments/task-set-operations.ts';
import {
  createExpressService,
  deleteExpressService,
  requireExpressService,
  updateExpressService,
} from './express/operations.ts';
import { describeExpressService } from './express/views.ts';
import {
  createCapacityProvider,
  deleteCapacityProvider,
  describeCapacityProviders,
  updateCapacityProvider,
} from './instances/capacity-providers.ts';
import {
  deleteAttributes,
  listAttributes,
  putAttributes,
} from './instances/instance-attributes.ts';
import {
  describeContainerInstances,
  listContainerInstances,
} from './instances/instance-operations.ts';
import { registerContainerInstance } from './instances/instance-registration.ts';
import {
  deregisterContainerInstance,
  updateContainerInstancesState,
} from './instances/instance-states.ts';
import type { ServiceState } from './model.ts';
import { listServicesByNamespace } from './service-namespaces.ts';
import { updateService } from './service-updates.ts';
import { createService, deleteService, requireService } from './services.ts';
import { listTagsForResource, parseValidTags, tagResource, untagResource } from './tags.ts';
import {
  deleteTaskDefinitions,
  deregisterTaskDefinition,
  describeTaskDefinition,
  listTaskDefinitionFamilies,
  listTaskDefinitions,
  registerTaskDefinition,
} from './task-definition-operations.ts';
import { runTask, startTask, stopTask } from './tasks/task-operations.ts';
import { describeService, describeServices, listServices } from './views/describe-services.ts';
import { describeTasks, listTasks } from './views/describe-tasks.ts';
import { type EcsReadContext, isIncluded } from './views/responses.ts';
import {
  describeServiceDeployments,
  describeServiceRevisions,
  listServiceDeployments,
} from './views/service-deployment-views.ts';
import { describeTaskSet, describeTaskSets } from './views/task-set-views.ts';

/**
 * An API operation. Requests and responses use the API's member names, with timestamps in epoch
 * seconds.
 *
 * @throws EcsException if AWS would reject the request
 */
export type EcsOperation = (request: JsonObject) => JsonObject;

/** The ECS API, with operations named as in the AWS SDK. */
export type EcsApi = { readonly [Name in keyof typeof ECS_OPERATIONS]: EcsOperation };

export const ECS_OPERATIONS = {
  createCluster,
  updateCluster,
  updateClusterSettings,
  putClusterCapacityProviders,
  describeClusters,
  listClusters,
  deleteCluster,
  createCapacityProvider,
  updateCapacityProvider,
  describeCapacityProviders,
  deleteCapacityProvider,
  registerTaskDefinition,
  describeTaskDefinition,
  registerContainerInstance,
  deregisterContainerInstance,
  updateContainerInstancesState,
  describeContainerInstances,
  listContainerInstances,
  putAttributes,
  deleteAttributes,
  listAttributes,
  listTaskDefinitions,
  listTaskDefinitionFamilies,
  deregisterTaskDefinition,
  deleteTaskDefinitions,
  createService(context, request) {
    assertClusterNotDeleted(context, String(request['cluster'] ?? 'default'));
    getRequestClusterName(context, request);
    parseValidTags(request);
    return toServiceResponse(context, createService(context, request));
  },
  updateService(context, request) {
    getRequestClusterName(context, request);
    return toServiceResponse(context, updateService(context, request));
  },
  deleteService(context, request) {
    getRequestClusterName(context, request);
    return toServiceResponse(context, deleteService(context, request));
  },
  createExpressGatewayService(context, request) {
    if ((request['cluster'] ?? 'default') !== 'default') getRequestClusterName(context, request);
    return { service: describeExpressService(context, createExpressService(context, request)) };
  },
  updateExpressGatewayService(context, request) {
    const service = describeExpressService(context, updateExpressService(context, request));
    const [targetConfiguration = {}] = filterObjects(service['activeConfigurations']);
    return { service: { ...service, targetConfiguration } };
  },
  deleteExpressGatewayService: (context, request) => ({
    service: describeExpressService(context, deleteExpressService(context, request)),
  }),
  describeExpressGatewayService(context, request) {
    const service = requireExpressService(context, request);
    return { service: describeExpressService(context, service, isIncluded(request, 'TAGS')) };
  },
  describeServices,
  listServices,
  listServicesByNamespace,
  updateTaskProtection,
  getTaskProtection,
  describeServiceDeployments,
  listServiceDeployments,
  describeServiceRevisions,
  stopServiceDeployment: (context, request) => ({
    serviceDeploymentArn: stopServiceDeployment(context, request),
  }),
  continueServiceDeployment: (context, request) => ({
    serviceDeploymentArn: continueServiceDeployment(context, request),
  }),
  createTaskSet: toTaskSetOperation(createTaskSet),
  updateTaskSet: toTaskSetOperation(updateTaskSet),
  deleteTaskSet: toTaskSetOperation(deleteTaskSet),
  updateServicePrimaryTaskSet: toTaskSetOperation(updatePrimaryTaskSet),
  describeTaskSets(context, request) {
    getReadableClusterName(context, request);
    return describeTaskSets(context, request);
  },
  ...DAEMON_OPERATIONS,
  runTask,
  startTask,
  stopTask,
  describeTasks,
  listTasks,
  tagResource,
  untagResource,
  listTagsForResource,
  putAccountSetting,
  putAccountSettingDefault,
  deleteAccountSetting,
  listAccountSettings,
} satisfies Record<string, (context: EcsContext, request: JsonObject) => JsonObject>;

/** Binds the operations to the live state of one account and region. */
export function createEcsApi(context: EcsContext): EcsApi {
  const bound = Object.entries(ECS_OPERATIONS).map(([name, call]) => [
    name,
    (request: JsonObject) => call(context, request),
  ]);
  return Object.fromEntries(bound) as EcsApi;
}

function toTaskSetOperation(change: (context: EcsContext, request: JsonObject) => TaskSet) {
  return (context: EcsContext, request: JsonObject): JsonObject => {
    getRequestClusterName(context, request);
    const set = change(context, request);
    return { taskSet: describeTaskSet(requireService(context, request), set, context.env) };
  };
}

function toServiceResponse(reader: EcsReadContext, service: ServiceState): JsonObject {
  return { service: describeService(reader, service, { withTags: true }) };
}
