import type { Ecs } from '../../../aws/ecs/index.ts';
import {
  type DeploymentId,
  type Environment,
  extractName,
  filterObjects,
  formatArn,
  isObject,
  type JsonObject,
  type JsonValue,
  SECOND_MS,
  type ServiceArn,
  toObject,
} from '../../../base/common/index.ts';
import type { HandlerRequest, ProgressEvent, ResourceProvider } from '../../schemas/index.ts';
import { hasPropertyChange, notFound, notUpdatable } from '../generic/errors.ts';
import { pollAfter } from '../generic/handlers.ts';
import { catchEcsException } from './exceptions.ts';
import { toEcsRequest } from './property-names.ts';
import {
  describeWaitEnd,
  findTerminalHang,
  getWaitLimitMs,
  type StabilizationOptions,
} from './stabilization.ts';
import { syncEcsTags } from './tags.ts';

const TYPE = 'AWS::ECS::TaskSet';
const CREATE_ONLY = [
  'Cluster',
  'Service',
  'TaskDefinition',
  'ExternalId',
  'LaunchType',
  'PlatformVersion',
  'CapacityProviderStrategy',
  'NetworkConfiguration',
  'LoadBalancers',
  'ServiceRegistries',
];

/** Create and update wait until the task set is steady or times out (ECS rule 8.33). */
export function createTaskSetProvider(
  ecs: Ecs,
  env: Environment,
  options: StabilizationOptions,
): ResourceProvider {
  return {
    typeName: TYPE,
    create(request) {
      if (request.callbackContext !== undefined) return stabilize(ecs, env, request, options);
      const { desired, clientRequestToken: clientToken } = request;
      return catchEcsException('Create TaskSet', () => {
        const { taskSet } = ecs.api.createTaskSet({ ...toRequest(desired), clientToken });
        const id = isObject(taskSet) ? taskSet['id'] : undefined;
        return startWaiting({ ...desired, Id: String(id) }, env, options);
      });
    },
    read(request) {
      const model = request.previous ?? {};
      return taskSetExists(ecs, model)
        ? { status: 'SUCCESS', model }
        : notFound(TYPE, formatIdentifier(model));
    },
    update(request) {
      if (request.callbackContext !== undefined) return stabilize(ecs, env, request, options);
      const { desired, previous = {} } = request;
      if (!taskSetExists(ecs, previous)) return notFound(TYPE, formatIdentifier(previous));
      if (hasPropertyChange(CREATE_ONLY, desired, previous))
        return notUpdatable(TYPE, formatIdentifier(previous));
      const model = { ...desired, Id: previous['Id'] ?? '' };
      return catchEcsException('Update TaskSet', () => {
        const scale = desired['Scale'] ?? { Value: 0 };
        ecs.api.updateTaskSet({ ...toKey(model), scale: toEcsRequest(toObject(scale)) });
        syncEcsTags(ecs, String(findTaskSet(ecs, model)?.['taskSetArn']), desired);
        return startWaiting(model, env, options);
      });
    },
    delete(request) {
      const model = request.previous ?? {};
      if (!taskSetExists(ecs, model)) {
        const wasDeleted = request.callbackContext !== undefined;
        return wasDeleted ? { status: 'SUCCESS' } : notFound(TYPE, formatIdentifier(model));
      }
      return catchEcsException('Delete TaskSet', () => {
        ecs.api.deleteTaskSet({ ...toKey(model), force: true });
        return pollAfter(options.pollIntervalSeconds, { draining: true });
      });
    },
    list: () =>
      ecs.listServices().flatMap((service) => {
        const { taskSets } = ecs.api.describeTaskSets({ service });
        const cluster = service.split('/').at(-2);
        return getIds(taskSets).map((id) => `${cluster}|${extractName(service)}|${id}`);
      }),
  };
}

/** This type's `AwsVpcConfiguration` is `awsvpcConfiguration` in the API. */
function toRequest(desired: JsonObject): JsonObject {
  const request = toEcsRequest(desired);
  const network = request['networkConfiguration'];
  if (!isObject(network)) return request;
  const { awsVpcConfiguration, ...others } = network;
  const renamed =
    awsVpcConfiguration === undefined ? {} : { awsvpcConfiguration: awsVpcConfiguration };
  return { ...request, networkConfiguration: { ...others, ...renamed } };
}

function startWaiting(
  model: JsonObject,
  env: Environment,
  { pollIntervalSeconds }: StabilizationOptions,
): ProgressEvent {
  const watched = { service: getTaskSetServiceArn(model, env), taskSet: model['Id'] ?? '' };
  return { ...pollAfter(pollIntervalSeconds, watched), model };
}

function stabilize(
  ecs: Ecs,
  env: Environment,
  { desired, callbackContext, startedAtMs, nowMs }: HandlerRequest,
  options: StabilizationOptions,
): ProgressEvent {
  const id = String(callbackContext?.['taskSet'] ?? '') as DeploymentId;
  const model = { ...desired, Id: id };
  const service = getTaskSetServiceArn(model, env);
  const status = ecs.getTaskSetStatus(service, id);
  if (status.state === 'steady') return { status: 'SUCCESS', model };
  const remainingMs =
    startedAtMs + getWaitLimitMs(options, desired) + ecs.getDelayMs(service) - nowMs;
  const isPending = status.state === 'in-progress';
  const hang = isPending ? findTerminalHang(status, options) : undefined;
  if (isPending && remainingMs > 0 && hang === undefined) {
    const seconds = Math.min(options.pollIntervalSeconds, remainingMs / SECOND_MS);
    return pollAfter(seconds, { service, taskSet: id });
  }
  ecs.recordEnd(service);
  const { reason, source, detail } = status.reason();
  const message = `task set ${id} of service ${extractName(service)} did not stabilize: ${reason}`;
  return {
    status: 'FAILED',
    errorCode: 'NotStabilized',
    message: options.reportsServiceReason ? message : 'Exceeded attempts to wait', // ECS rule 8.21
    model,
    ...(detail && { detail }),
    cause: { reason, source, ...(isPending ? describeWaitEnd(options, hang, status) : {}) },
  };
}

/** The model may refer to the service and cluster by name or ARN. */
export function getTaskSetServiceArn(model: JsonObject, env: Environment): ServiceArn {
  const service = String(model['Service'] ?? '');
  if (service.startsWith('arn:')) return service as ServiceArn;
  const cluster = extractName(String(model['Cluster'] ?? ''));
  return formatArn('ecs', env, `service/${cluster}/${service}`) as ServiceArn;
}

function taskSetExists(ecs: Ecs, model: JsonObject): boolean {
  return findTaskSet(ecs, model) !== undefined;
}

function findTaskSet(ecs: Ecs, model: JsonObject): JsonObject | undefined {
  if (ecs.describeCluster(String(model['Cluster'])) === undefined) return undefined;
  const { taskSets } = ecs.api.describeTaskSets({ ...toKey(model), taskSets: [model['Id'] ?? ''] });
  return filterObjects(taskSets)[0];
}

function toKey({ Cluster, Service, Id }: JsonObject): JsonObject {
  return { cluster: Cluster ?? '', service: Service ?? '', taskSet: Id ?? '' };
}

function getIds(taskSets: JsonValue | undefined): readonly string[] {
  return filterObjects(taskSets).map(({ id }) => String(id));
}

function formatIdentifier({ Cluster, Service, Id }: JsonObject): string {
  return [Cluster, Service, Id].map(String).join('|');
}
