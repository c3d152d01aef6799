/** Describes services, for the API and for reports. */
import {
  type EpochMs,
  isObject,
  type JsonObject,
  jsonEquals,
  SECOND_MS,
} from '../../base/common/index.ts';
import type { AppRunnerServiceView } from '../../base/events/index.ts';
import type { AppRunnerContext } from './context.ts';
import { parseRevisionArn } from './identifiers.ts';
import type { AppRunnerService } from './model.ts';
import { pinScalingRevision } from './references.ts';
import { mergeSettings, readHealthCheck, readImage, readPort, readSize } from './settings.ts';
import { toContainerDefinition } from './workload.ts';

export function summarizeService(service: AppRunnerService): JsonObject {
  const [operation] = service.operations;
  return {
    ServiceName: service.name,
    ServiceId: service.id,
    ServiceArn: service.arn,
    ServiceUrl: service.url,
    CreatedAt: service.createdAtMs / SECOND_MS,
    UpdatedAt: (operation?.startedAtMs ?? service.createdAtMs) / SECOND_MS,
    Status: service.status,
  };
}

/** Returns the API's `Service`. It has the requested settings while they are being deployed. */
export function describeService(context: AppRunnerContext, service: AppRunnerService): JsonObject {
  const [operation] = service.operations;
  const isDeploying = operation?.status === 'IN_PROGRESS' && operation.id === service.latest.id;
  const { settings } = isDeploying ? service.latest : service.active;
  const { AutoScalingConfigurationArn: scaling, ...blocks } = structuredClone(settings);
  const { InstanceConfiguration: instance, SourceConfiguration: source } = blocks;
  const { cpuUnits, memoryMebibytes } = readSize(settings);
  const { name, revision = 1 } = parseRevisionArn(String(scaling));
  const image = readImage(settings);
  return {
    ...summarizeService(service),
    ...(service.status === 'DELETED' && { DeletedAt: (operation?.endedAtMs ?? 0) / SECOND_MS }),
    ...blocks,
    SourceConfiguration: {
      AutoDeploymentsEnabled: image?.startsWith(`${context.env.accountId}.`) ?? true,
      ...(isObject(source) && source),
    },
    InstanceConfiguration: {
      ...(isObject(instance) && instance),
      Cpu: String(cpuUnits),
      Memory: String(memoryMebibytes),
    },
    AutoScalingConfigurationSummary: {
      AutoScalingConfigurationArn: String(scaling),
      AutoScalingConfigurationName: name,
      AutoScalingConfigurationRevision: revision,
    },
  };
}

export function listOperations({ operations, arn }: AppRunnerService): readonly JsonObject[] {
  return operations.map(({ id, type, status, startedAtMs, endedAtMs }) => ({
    Id: id,
    Type: type,
    Status: status,
    TargetArn: arn,
    StartedAt: startedAtMs / SECOND_MS,
    UpdatedAt: (endedAtMs ?? startedAtMs) / SECOND_MS,
    ...(endedAtMs !== null && { EndedAt: endedAtMs / SECOND_MS }),
  }));
}

export function toServiceView(service: AppRunnerService, atMs: EpochMs): AppRunnerServiceView {
  const { settings } = service.latest;
  const { name, image, command } = toContainerDefinition(settings);
  const { memoryMebibytes } = readSize(settings);
  const container = {
    name,
    image,
    command,
    essential: true,
    memoryMebibytes,
    ports: [readPort(settings)],
  };
  const hasDeployed =
    service.status !== 'CREATE_FAILED' && service.progress?.fallback !== 'CREATE_FAILED';
  return structuredClone({
    serviceArn: service.arn,
    serviceName: service.name,
    serviceUrl: service.url,
    atMs,
    status: service.status,
    operations: service.operations.slice(0, 5),
    container: image === '' ? null : container,
    healthCheck: readHealthCheck(settings),
    activeImage: (hasDeployed && readImage(service.active.settings)) || null,
    instances: service.instances.map(({ id, status, container }) => ({ id, status, container })),
    failures: service.failures,
  });
}

/** Whether App Runner rolled back the stack's last update and still has different settings. */
export function differsFromStack(context: AppRunnerContext, service: AppRunnerService): boolean {
  const { stackUpdate, operations, active } = service;
  const operation = operations.find(({ id }) => id === stackUpdate?.operation);
  if (stackUpdate === undefined || operation?.status !== 'ROLLBACK_SUCCEEDED') return false;
  const requested = mergeSettings(
    active.settings,
    pinScalingRevision(context, stackUpdate.request),
  );
  return !jsonEquals(requested, active.settings);
}
