import {
  type AppRunnerContext,
  AppRunnerException,
  type AppRunnerService,
  addService,
  addStackTags,
  apprunnerFailures,
  checkInstanceStart,
  createAppRunnerContext,
  createService,
  deleteService,
  findBlockedConnections,
  toServiceRequest,
  toServiceView,
  updateService,
} from '../../../aws/apprunner/index.ts';
import type { EcsContext } from '../../../aws/ecs/index.ts';
import { putResource, removeResource } from '../../../aws/resources/index.ts';
import type { JsonObject, ServiceArn } from '../../../base/common/index.ts';
import { append } from '../../../base/events/index.ts';
import type { HandlerRequest, ProgressEvent } from '../../schemas/index.ts';
import type { ProviderDecorator } from '../definition.ts';
import { pollAfter, toFailedEvent } from '../generic/handlers.ts';

const TYPE = 'AWS::AppRunner::Service';
const AWS_POLL_SECONDS = 10;

/**
 * Starts an App Runner operation and polls until it ends. The generic provider validates the
 * properties and keeps them in the resource store, where they can differ from the service.
 */
export const withAppRunnerService: ProviderDecorator = (base, { account, ecs, stabilizing }) => {
  const context = createAppRunnerContext(account, ecs);
  const store = account.other;
  const pollSeconds = ecs.timing === 'aws' ? AWS_POLL_SECONDS : stabilizing.pollIntervalSeconds;
  const wait = (model: JsonObject, isStarted = true): ProgressEvent => ({
    ...pollAfter(pollSeconds, { isStarted }),
    model,
  });

  /** Calls `start` once no other operation is in progress, and `finish` when its own has ended. */
  function run(
    { previous = {}, callbackContext }: HandlerRequest,
    start: (service: AppRunnerService | undefined) => ProgressEvent,
    finish: (service: AppRunnerService) => ProgressEvent,
  ): ProgressEvent {
    const isStarted = callbackContext?.['isStarted'] === true;
    const service = account.apprunner?.services[String(previous['ServiceArn'])];
    if (service?.status === 'OPERATION_IN_PROGRESS') return wait(previous, isStarted);
    if (isStarted && service !== undefined) return finish(service);
    try {
      return start(service);
    } catch (error) {
      if (!(error instanceof AppRunnerException)) throw error;
      const { message, detail, code } = error;
      const errorCode = code === 'ResourceNotFoundException' ? 'NotFound' : 'InvalidRequest';
      return toFailedEvent({ message, ...(detail && { detail }) }, errorCode);
    }
  }

  /** As on AWS, a service that is RUNNING after a rollback counts as a success. */
  function requireRunning(
    service: AppRunnerService,
    { previous = {} }: HandlerRequest,
  ): ProgressEvent {
    recordEnd(context, ecs, service);
    const { arn, status } = service;
    if (status === 'RUNNING') return { status: 'SUCCESS', model: previous };
    return toFailedEvent(
      apprunnerFailures.createFailed.create({ service: arn, status }),
      'NotStabilized',
    );
  }

  return {
    ...base,
    create(request) {
      const start = (): ProgressEvent => {
        const event = base.create(request);
        if (event.status !== 'SUCCESS' || event.model === undefined) return event;
        const { model } = event;
        const identity = toIdentity(model);
        if (context.state.services[identity.arn] !== undefined) return wait(model);
        undoOnError(
          () =>
            createService(
              context,
              identity,
              toServiceRequest(request.desired),
              isComplete(request),
            ),
          () => removeResource(store, TYPE, identity.arn),
        );
        addStackTags(context, identity.arn, request.stackTags);
        return wait(model);
      };
      return run(request, start, (service) => requireRunning(service, request));
    },
    update(request) {
      const start = (existing: AppRunnerService | undefined): ProgressEvent => {
        const before = store.resources[TYPE]?.[String(request.previous?.['ServiceArn'])] ?? {};
        const event = base.update?.(request) ?? base.read(request);
        if (event.status !== 'SUCCESS' || event.model === undefined) return event;
        // An earlier release stored only the properties.
        const service =
          existing ?? addService(context, toIdentity(before), toServiceRequest(before), 'RUNNING');
        const update = toServiceRequest(request.desired);
        const operation = undoOnError(
          () => updateService(context, service, update, isComplete(request)),
          () => putResource(store, TYPE, service.arn, before),
        );
        service.stackUpdate = { operation, request: update };
        return wait(event.model);
      };
      return run(request, start, (service) => requireRunning(service, request));
    },
    delete(request) {
      const start = (service: AppRunnerService | undefined): ProgressEvent => {
        if (service === undefined || service.status === 'DELETED') return base.delete(request);
        deleteService(context, service);
        return wait(request.previous ?? {});
      };
      return run(request, start, () => base.delete(request));
    },
  };
};

function undoOnError(call: () => string, undo: () => void): string {
  try {
    return call();
  } catch (error) {
    undo();
    throw error;
  }
}

function isComplete({ unknownPaths = [] }: HandlerRequest): boolean {
  return unknownPaths.length === 0;
}

function toIdentity({ ServiceArn, ServiceUrl }: JsonObject) {
  const arn = String(ServiceArn) as ServiceArn;
  const [, name = '', id = ''] = arn.split('/');
  return { arn, name, id, url: String(ServiceUrl) };
}

function recordEnd(context: AppRunnerContext, ecs: EcsContext, service: AppRunnerService): void {
  const { record, nowMs } = context;
  const { arn, latest, operations } = service;
  const hasSucceeded = operations[0]?.status === 'SUCCEEDED';
  append(record, {
    type: 'apprunner-service-ended',
    atMs: nowMs,
    service: arn,
    view: toServiceView(service, nowMs),
    obstacles: hasSucceeded ? [] : checkInstanceStart(context, arn, latest.settings),
    ...(!hasSucceeded && { connections: findBlockedConnections(ecs, service) }),
  });
}
