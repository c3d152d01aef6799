// Lets resources exist although their creation fails: in a deployed base, and for further diagnosis.

import { type AssumedResources, findResource, putResource } from '../../aws/resources/index.ts';
import {
  getAtPath,
  isContainerServiceType,
  isObject,
  type JsonObject,
  type Path,
  STACK_TYPE,
  toObject,
} from '../../base/common/index.ts';
import { append, createAssumptionEvent } from '../../base/events/index.ts';
import {
  getPrimaryIdentifier,
  type HandlerRequest,
  type ProgressEvent,
  type ResourceProvider,
  type TypeFacts,
} from '../schemas/index.ts';
import type { AccountContext } from './context.ts';
import { ECS_PROVIDERS } from './ecs/providers.ts';
import { pollAfter } from './generic/handlers.ts';
import { buildModel, buildUpdatedModel } from './generic/provider.ts';
import { omitRequestDetails } from './generic/request-details.ts';

type FailedEvent = Extract<ProgressEvent, { status: 'FAILED' }>;

/**
 * While the base is deployed, a creation that fails counts as complete. In the update, a change in
 * place is not refused for the same reason, because the resource already has that value. A
 * replacement repeats the creation, and a service that did not stabilize starts its tasks again.
 */
export function withAssumedResources(
  provider: ResourceProvider,
  facts: TypeFacts,
  context: AccountContext,
  base: AssumedResources,
): ResourceProvider {
  const { typeName } = facts;
  const isService = isContainerServiceType(typeName);
  const toKey = ({ stackId, logicalId }: HandlerRequest): string => `${stackId} ${logicalId}`;

  function assume(request: HandlerRequest, failure: FailedEvent): ProgressEvent {
    const { message, model } = failure;
    // The update of a base must find the service with all its settings.
    const waived =
      isService && !base.isCreationOnly
        ? failure
        : waiveCreationFaults(provider, 'create', request, failure);
    if (waived.status === 'FAILED' && base.isCreationOnly) return waived;
    // Only a service that runs shows what the update does to its tasks.
    const reduced =
      waived.status !== 'FAILED'
        ? waived
        : model === undefined && repeatReduced(provider, 'create', request);
    const isAbsent = !reduced && (isService || (model === undefined && hasOwnState(typeName)));
    const label = `${request.logicalId} of stack ${request.stackName}`;
    const reason = base.resources[toKey(request)]?.message ?? toReason(message);
    base.resources[toKey(request)] = { label, message: reason, isAbsent };
    base.hasFaults = true;
    if (reduced) return reduced;
    // Failing tasks would be reported against the update.
    if (model !== undefined)
      return isService ? pollAfter(1, { removing: model }) : { status: 'SUCCESS', model };
    return { status: 'SUCCESS', model: createAssumedModel(facts, context, request) };
  }

  function remove(
    { callbackContext, ...request }: HandlerRequest,
    model: JsonObject,
  ): ProgressEvent {
    const state = callbackContext?.['state'];
    const previous = { previous: model, ...(isObject(state) && { callbackContext: state }) };
    const event = provider.delete?.({ ...request, ...previous });
    return event?.status === 'IN_PROGRESS'
      ? pollAfter(event.callbackDelaySeconds, { removing: model, state: event.callbackContext })
      : { status: 'SUCCESS', model };
  }

  function create(request: HandlerRequest): ProgressEvent {
    const removing = request.callbackContext?.['removing'];
    if (isObject(removing)) return remove(request, removing);
    const event = provider.create(request);
    return base.isDeploying && event.status === 'FAILED' ? assume(request, event) : event;
  }

  function update(request: HandlerRequest, next: () => ProgressEvent): ProgressEvent {
    if (base.isAbsentOnAws) return waiveCreationFaults(provider, 'update', request, next());
    const assumed = base.resources[toKey(request)];
    if (assumed === undefined) return next();
    const { previous = {}, desired, isRollback, nowMs } = request;
    const keep = (): ProgressEvent => ({
      status: 'SUCCESS',
      model: buildUpdatedModel(facts, previous, desired),
    });
    if (assumed.isAbsent && isRollback) return keep();
    const event = assumed.isAbsent ? provider.create({ ...request, previous: {} }) : next();
    const isRefused = event.status === 'FAILED' && event.model === undefined;
    if (!isRefused || toReason(event.message) !== assumed.message) return event;
    if (base.isCreationOnly) return waiveCreationFaults(provider, 'update', request, event);
    const text = `AWS accepts the update of ${assumed.label}, which was not simulated`;
    append(context.ecs.record, createAssumptionEvent(nowMs, text, 'dependency'));
    return assumed.isAbsent ? keep() : (repeatReduced(provider, 'update', request) ?? keep());
  }

  const handler = provider.update?.bind(provider);
  return {
    ...provider,
    create,
    ...(handler && { update: (request) => update(request, () => handler(request)) }),
  };
}

/** Repeats a request without the checks that only a new resource fails. Its other faults remain. */
function waiveCreationFaults(
  provider: ResourceProvider,
  handler: 'create' | 'update',
  request: HandlerRequest,
  event: ProgressEvent,
): ProgressEvent {
  const { desired, unknownPaths = [] } = request;
  const path = event.status === 'FAILED' && event.detail?.isCreationOnly && event.detail.path;
  if (!path || unknownPaths.some((known) => known.join() === path.join())) return event;
  const unchecked = {
    ...request,
    unknownPaths: [...unknownPaths, path],
    // ECS validates every value that it receives.
    ...(hasOwnState(provider.typeName) && { desired: omitPaths(desired, [path]) }),
  };
  return waiveCreationFaults(provider, handler, unchecked, provider[handler]?.(unchecked) ?? event);
}

type PropertyGroups = readonly (readonly string[])[];

/**
 * The groups of properties without which a refused resource still shows whether its tasks can run.
 * `List/Key` stands for a key of each item.
 */
const DISPENSABLE: { readonly [typeName: string]: PropertyGroups } = {
  'AWS::ECS::Cluster': [['ClusterSettings', 'Configuration', 'Tags']],
  'AWS::ECS::TaskDefinition': [
    ['Cpu', 'Memory', 'EphemeralStorage', 'Tags'],
    ...[
      ['LogConfiguration'],
      ['HealthCheck', 'DependsOn', 'StartTimeout', 'StopTimeout', 'RestartPolicy'],
      ['Cpu', 'Memory', 'MemoryReservation', 'Ulimits', 'LinuxParameters', 'Privileged'],
    ].map((keys) => keys.map((key) => `ContainerDefinitions/${key}`)),
  ],
  'AWS::ECS::Service': [
    ['ServiceRegistries', 'PlacementStrategies', 'PropagateTags', 'Tags'],
    ['LoadBalancers', 'Role'],
  ],
};

/** Lists the sets of paths without which to repeat a request, smallest first. */
function listOmissions(
  typeName: string,
  desired: JsonObject,
  invalid?: Path,
): readonly (readonly Path[])[] {
  // A nested stack can run with a placeholder for a parameter.
  if (typeName === STACK_TYPE)
    return invalid?.[0] === 'Parameters' && isObject(desired['Parameters']) ? [[]] : [];
  const groups = DISPENSABLE[typeName] ?? [];
  const isAffected = (path: Path) => !invalid || path.every((step, at) => invalid[at] === step);
  return (groups.length > 1 ? [...groups, groups.flat()] : groups)
    .map((names) => names.flatMap((name) => listPaths(desired, name)))
    .filter((paths) => paths.some(isAffected));
}

function listPaths(desired: JsonObject, property: string): readonly Path[] {
  const [name = '', key] = property.split('/');
  const items = desired[name];
  if (key === undefined) return items === undefined ? [] : [[name]];
  return Array.isArray(items)
    ? items.flatMap((item, index) => (isObject(item) && key in item ? [[name, index, key]] : []))
    : [];
}

function omitPaths(desired: JsonObject, paths: readonly Path[]): JsonObject {
  const copy = structuredClone(desired);
  for (const path of paths)
    Reflect.deleteProperty(toObject(getAtPath(copy, path.slice(0, -1))), path.at(-1) ?? '');
  return copy;
}

/** Returns the progress of the first request without dispensable properties that is accepted. */
function repeatReduced(
  provider: ResourceProvider,
  handler: 'create' | 'update',
  { callbackContext, ...request }: HandlerRequest,
  invalid?: Path,
): Exclude<ProgressEvent, FailedEvent> | undefined {
  const { desired, unknownPaths = [] } = request;
  for (const omitted of listOmissions(provider.typeName, desired, invalid)) {
    const progress = provider[handler]?.({
      ...request,
      desired: omitPaths(desired, omitted),
      unknownPaths: [...unknownPaths, ...omitted],
    });
    if (progress && progress.status !== 'FAILED' && 'model' in progress) return progress;
  }
  return undefined;
}

/** Omits what differs between two requests that are refused for the same reason. */
function toReason(message: string): string {
  return omitRequestDetails(message).replace('Update Service: ', 'Create Service: ');
}

/** Repeats a refused request without its dispensable properties, or else takes it as complete. */
export function withContinuation(
  provider: ResourceProvider,
  facts: TypeFacts,
  context: AccountContext,
): ResourceProvider {
  return {
    ...provider,
    assume({ callbackContext, ...request }, handler, invalid) {
      const progress = repeatReduced(provider, handler, request, invalid);
      if (progress) return { progress, isAssumed: false };
      const { previous = {} } = request;
      const model = handler === 'create' ? createAssumedModel(facts, context, request) : previous;
      return { progress: { status: 'SUCCESS', model }, isAssumed: true };
    },
  };
}

/** ECS and App Runner keep their own state, which has no place for a resource that they refused. */
function hasOwnState(typeName: string): boolean {
  return isContainerServiceType(typeName) || Object.hasOwn(ECS_PROVIDERS, typeName);
}

/** Also stores the resource, unless another one has its name. */
function createAssumedModel(
  facts: TypeFacts,
  { account: { other: store }, ecs: { env, random, nowMs } }: AccountContext,
  request: HandlerRequest,
): JsonObject {
  const { typeName } = facts;
  const model = buildModel(facts, { env, random, nowMs, store }, request);
  const identifier = getPrimaryIdentifier(facts, model);
  if (!hasOwnState(typeName) && findResource(store, typeName, identifier) === undefined)
    putResource(store, typeName, identifier, model);
  return model;
}
