import { isDaemonDefinition } from '../../../aws/ecs/index.ts';
import { findResource } from '../../../aws/resources/index.ts';
import {
  type JsonObject,
  type ServiceArn,
  toObject,
  toRfc3339,
} from '../../../base/common/index.ts';
import type { HandlerRequest, ProgressEvent, ResourceProvider } from '../../schemas/index.ts';
import type { HandlerContext } from '../context.ts';
import { notFound } from '../generic/errors.ts';
import { pollAfter } from '../generic/handlers.ts';
import { generatePhysicalName } from '../generic/physical-name.ts';
import { restoreUnknownValues } from '../generic/unknown-values.ts';
import { catchEcsException } from './exceptions.ts';
import { toEcsRequest } from './property-names.ts';
import { createServiceProvider, parseWatchedRollout, startWaiting } from './service.ts';
import { syncEcsTags } from './tags.ts';

/** A property that the template no longer sets returns to its default. */
const DEFAULTS = { critical: true, deploymentConfiguration: {} };

/** Calls the daemon operations, and then waits for the deployment as for a service. */
export function createDaemonProvider(
  generic: ResourceProvider,
  context: HandlerContext,
): ResourceProvider {
  const { typeName } = generic;
  const { connectEcs, stabilizing } = context;
  const { random, state } = context.ecs;
  const ecs = connectEcs();
  const waiter = createServiceProvider(ecs, random, stabilizing);
  const getArn = ({ previous }: HandlerRequest) => String(previous?.['DaemonArn']) as ServiceArn;
  const toModel = (properties: JsonObject, daemonArn: ServiceArn): JsonObject => {
    const daemon = state.services[daemonArn];
    if (daemon === undefined || !ecs.isListed(daemonArn))
      return { ...properties, DaemonArn: daemonArn };
    const { status = '', deploymentArn = '' } = toObject(
      ecs.api.describeDaemon({ daemonArn })['daemon'],
    );
    return {
      DaemonName: daemon.name,
      ...properties,
      DaemonArn: daemonArn,
      DaemonStatus: status,
      DeploymentArn: deploymentArn,
      CreatedAt: toRfc3339(daemon.createdAtMs),
      UpdatedAt: toRfc3339(daemon.deployments[0]?.createdAtMs ?? daemon.createdAtMs),
    };
  };
  const deploy = (request: HandlerRequest, operation: string, start: () => ProgressEvent) => {
    const isWaiting = parseWatchedRollout(request.callbackContext ?? null) !== undefined;
    const event = isWaiting ? waiter.create(request) : catchEcsException(operation, start);
    if (event.model === undefined) return event;
    return { ...event, model: toModel(request.desired, event.model['ServiceArn'] as ServiceArn) };
  };
  return keepStoredResources(generic, context, getArn, {
    typeName,
    create: (request) =>
      deploy(request, 'Create Daemon', () => {
        const { desired, clientRequestToken: clientToken } = request;
        const daemonName = desired['DaemonName'] ?? generatePhysicalName(request, random, 255);
        const rollout =
          ecs.getCurrentRollout(ecs.findByClientToken(clientToken) as ServiceArn) ??
          ecs.createDaemon({ ...toRequest(request), daemonName, clientToken });
        return startWaiting(desired, rollout, stabilizing);
      }),
    read: (request) =>
      ecs.isListed(getArn(request))
        ? { status: 'SUCCESS', model: toModel(request.previous ?? {}, getArn(request)) }
        : notFound(typeName, getArn(request)),
    update(request) {
      const daemonArn = getArn(request);
      if (!ecs.isListed(daemonArn)) return notFound(typeName, daemonArn);
      return deploy(request, 'Update Daemon', () => {
        const rollout = ecs.updateDaemon({ ...DEFAULTS, ...toRequest(request), daemonArn });
        syncEcsTags(ecs, daemonArn, request.desired);
        return startWaiting(request.desired, rollout, stabilizing);
      });
    },
    delete(request) {
      const daemonArn = getArn(request);
      if (request.callbackContext !== undefined)
        return waiter.delete({ ...request, previous: { ServiceArn: daemonArn } });
      if (!ecs.isListed(daemonArn)) return notFound(typeName, daemonArn);
      ecs.recordEnd(daemonArn);
      return catchEcsException('Delete Daemon', () => {
        ecs.api.deleteDaemon({ daemonArn });
        return pollAfter(stabilizing.pollIntervalSeconds, { draining: true });
      });
    },
    list: () => (state.daemons ?? []).filter((arn) => ecs.isListed(arn)),
  });
}

/** Any change other than tags replaces the resource. */
export function createDaemonDefinitionProvider(
  generic: ResourceProvider,
  context: HandlerContext,
): ResourceProvider {
  const { typeName } = generic;
  const { random, state } = context.ecs;
  const ecs = context.connectEcs();
  const getArn = ({ previous }: HandlerRequest) => String(previous?.['DaemonTaskDefinitionArn']);
  const describe = (properties: JsonObject, arn: string): ProgressEvent => {
    const definition = ecs.describeTaskDefinition(arn);
    if (definition?.status !== 'ACTIVE') return notFound(typeName, arn);
    const model = { ...properties, Family: definition.family, DaemonTaskDefinitionArn: arn };
    return { status: 'SUCCESS', model };
  };
  const change = (request: HandlerRequest, operation: string, apply: (arn: string) => void) => {
    const event = describe(request.desired, getArn(request));
    if (event.status !== 'SUCCESS') return event;
    return catchEcsException(operation, () => {
      apply(getArn(request));
      return event;
    });
  };
  return keepStoredResources(generic, context, getArn, {
    typeName,
    create: (request) =>
      catchEcsException('Create DaemonTaskDefinition', () => {
        const { desired, clientRequestToken: clientToken } = request;
        const family = desired['Family'] ?? generatePhysicalName(request, random, 255);
        const input = { ...toRequest(request), family, clientToken };
        const arn =
          ecs.findByClientToken(clientToken) ??
          ecs.api.registerDaemonTaskDefinition(input)['daemonTaskDefinitionArn'];
        return describe(desired, String(arn));
      }),
    read: (request) => describe(request.previous ?? {}, getArn(request)),
    update: (request) =>
      change(request, 'Update DaemonTaskDefinition', (arn) =>
        syncEcsTags(ecs, arn, request.desired),
      ),
    delete(request) {
      const event = change(request, 'Delete DaemonTaskDefinition', (daemonTaskDefinition) =>
        ecs.api.deleteDaemonTaskDefinition({ daemonTaskDefinition }),
      );
      return event.status === 'SUCCESS' ? { status: 'SUCCESS' } : event;
    },
    list: () =>
      Object.values(state.taskDefinitions)
        .filter((one) => isDaemonDefinition(one) && one.status === 'ACTIVE' && !one.assumed)
        .map(({ arn }) => arn),
  });
}

/** Leaves the resources that an earlier release stored without running them to `generic`. */
function keepStoredResources(
  generic: ResourceProvider,
  { account }: HandlerContext,
  getArn: (request: HandlerRequest) => string,
  own: ResourceProvider,
): ResourceProvider {
  const select = (request: HandlerRequest) =>
    findResource(account.other, own.typeName, getArn(request)) === undefined ? own : generic;
  return {
    ...own,
    read: (request) => select(request).read(request),
    update: (request) => select(request).update?.(request) ?? select(request).read(request),
    delete: (request) => select(request).delete(request),
  };
}

/** An unknown reference or image must not be treated as omitted. */
function toRequest({ desired, unknownPaths = [] }: HandlerRequest): JsonObject {
  const isNeeded = (name: unknown) => /^Image$|Arns?$/.test(String(name));
  const needed = unknownPaths.filter((path) => path.some(isNeeded));
  return toEcsRequest(restoreUnknownValues(desired, needed));
}
