import { omitUnspecified } from '../../../aws/ecs/index.ts';
import { findResource } from '../../../aws/resources/index.ts';
import {
  type JsonObject,
  SECOND_MS,
  type ServiceArn,
  toRfc3339,
} from '../../../base/common/index.ts';
import type { HandlerRequest, ProgressEvent, ResourceProvider } from '../../schemas/index.ts';
import type { HandlerContext } from '../context.ts';
import { alreadyExists, notFound } from '../generic/errors.ts';
import { pollAfter } from '../generic/handlers.ts';
import { generatePhysicalName } from '../generic/physical-name.ts';
import { restoreUnknownValues } from '../generic/unknown-values.ts';
import { catchEcsException } from './exceptions.ts';
import { toEcsRequest, toEcsTemplateValue } from './property-names.ts';
import { createServiceProvider, parseWatchedRollout, startWaiting } from './service.ts';

const PROVISIONING_SECONDS = 180;
/** An unknown value for one of these properties must not be treated as omitted. */
const REQUIRED =
  /^(Image|Subnets|PrimaryContainer|(ExecutionRole|InfrastructureRole|TaskDefinition)Arn)$/;

/**
 * Calls the Express operations, and then waits as for any ECS service.
 * @param generic - handles the resources that an earlier release stored without running them
 */
export function createExpressProvider(
  generic: ResourceProvider,
  { connectEcs, ecs: context, account, stabilizing }: HandlerContext,
): ResourceProvider {
  const { typeName } = generic;
  const { random, state } = context;
  const ecs = connectEcs();
  const waiter = createServiceProvider(ecs, random, stabilizing);
  const isStored = (request: HandlerRequest) =>
    findResource(account.other, typeName, getArn(request)) !== undefined;
  const toModel = (properties: JsonObject, serviceArn: ServiceArn): JsonObject => {
    const service = state.services[serviceArn];
    if (service?.express === undefined) return { ...properties, ServiceArn: serviceArn };
    const { createdAtMs, deployments, status } = service;
    const described = ecs.api.describeExpressGatewayService({ serviceArn })['service'];
    const { activeConfigurations = [] } = described as JsonObject;
    return {
      Cluster: service.cluster,
      ServiceName: service.name,
      ...properties,
      ...ecs.getExpressAttributes(serviceArn),
      ActiveConfigurations: toEcsTemplateValue(activeConfigurations),
      Status: { StatusCode: status },
      CreatedAt: toRfc3339(createdAtMs),
      UpdatedAt: toRfc3339(deployments[0]?.createdAtMs ?? createdAtMs),
    };
  };
  /** With AWS timing, the first service of a load balancer also waits for its provisioning. */
  const awaitLoadBalancer = ({ callbackContext = {}, nowMs }: HandlerRequest) => {
    const service = state.services[callbackContext['service'] as ServiceArn];
    if (service?.timing !== 'aws' || service.express?.gateway.priority !== 1) return undefined;
    const seconds = PROVISIONING_SECONDS - (nowMs - service.createdAtMs) / SECOND_MS;
    return service.steady && seconds > 0 ? pollAfter(seconds, callbackContext) : undefined;
  };
  const deploy = (request: HandlerRequest, start: () => ProgressEvent): ProgressEvent => {
    const { callbackContext, stackId, logicalId } = request;
    const isWaiting = parseWatchedRollout(callbackContext ?? null) !== undefined;
    // Concurrent routes and policies win the race here. The race on AWS is reported as a warning.
    const isEarly =
      !isWaiting && (!callbackContext || context.account.awaitsRoutes?.(stackId, logicalId));
    if (isEarly) return pollAfter(1, { again: true });
    const event = isWaiting ? (awaitLoadBalancer(request) ?? waiter.create(request)) : start();
    if (event.model === undefined) return event;
    return { ...event, model: toModel(request.desired, event.model['ServiceArn'] as ServiceArn) };
  };
  return {
    typeName,
    create: (request) =>
      deploy(request, () => {
        const { desired, clientRequestToken: clientToken } = request;
        const serviceName = String(
          desired['ServiceName'] ?? generatePhysicalName(request, random, 255),
        );
        const create = () =>
          ecs.getCurrentRollout(ecs.findByClientToken(clientToken) as ServiceArn) ??
          ecs.createExpressService({ ...toRequest(request), serviceName, clientToken });
        return catchEcsException(
          'Create ExpressGatewayService',
          () => startWaiting(desired, create(), stabilizing),
          alreadyExists(typeName, serviceName),
        );
      }),
    read(request) {
      if (isStored(request)) return generic.read(request);
      const arn = getArn(request);
      if (!ecs.isListed(arn)) return notFound(typeName, arn);
      return { status: 'SUCCESS', model: toModel(request.previous ?? {}, arn) };
    },
    update(request) {
      if (isStored(request) && generic.update) return generic.update(request);
      const { desired, previous = {} } = request;
      // A property that the template no longer sets returns to its default.
      const removed = Object.keys(toEcsRequest(previous)).map((member) => [member, null]);
      const input = { ...Object.fromEntries(removed), ...toRequest(request) };
      return deploy(request, () =>
        catchEcsException('Update ExpressGatewayService', () => {
          const rollout = ecs.updateExpressService({ ...input, serviceArn: getArn(request) });
          return startWaiting(desired, rollout, stabilizing);
        }),
      );
    },
    delete(request) {
      if (isStored(request)) return generic.delete(request);
      const serviceArn = getArn(request);
      if (state.services[serviceArn]?.status !== 'ACTIVE') return waiter.delete(request);
      ecs.recordEnd(serviceArn);
      return catchEcsException('Delete ExpressGatewayService', () => {
        ecs.api.deleteExpressGatewayService({ serviceArn });
        return pollAfter(stabilizing.pollIntervalSeconds, { draining: true });
      });
    },
    list: () => ecs.listServices().filter((arn) => state.services[arn]?.express !== undefined),
  };
}

function toRequest({ desired, unknownPaths = [] }: HandlerRequest): JsonObject {
  const required = unknownPaths.filter((path) => REQUIRED.test(String(path.at(-1))));
  return toEcsRequest(omitUnspecified(restoreUnknownValues(desired, required)));
}

function getArn({ previous }: HandlerRequest): ServiceArn {
  return String(previous?.['ServiceArn'] ?? '') as ServiceArn;
}
