/** The operations that change a service. Each returns the ID of the operation that it starts. */
import { getAtPath, type JsonObject } from '../../base/common/index.ts';
import type { AppRunnerServiceStatus } from '../../base/events/index.ts';
import { listResourcesOfType } from '../resources/index.ts';
import type { AppRunnerContext } from './context.ts';
import { AppRunnerException, invalidRequest, resourceNotFound } from './exception.ts';
import { apprunnerFailures } from './failures.ts';
import { type AppRunnerService, type ServiceIdentity, TYPES } from './model.ts';
import { beginOperation } from './operations.ts';
import { checkUnused, getDefaultScalingArn, pinScalingRevision } from './references.ts';
import { throwIfInvalid, validateSettings } from './request-rules.ts';
import { DEFAULT_SETTINGS, mergeSettings } from './settings.ts';
import { requireTrustedRoles } from './start-checks.ts';

/** How many deleted services can still be described. */
const MAX_DELETED = 20;

export function requireService(
  { state }: AppRunnerContext,
  { ServiceArn }: JsonObject,
): AppRunnerService {
  if (typeof ServiceArn !== 'string') throw invalidRequest('ServiceArn is required.');
  const service = Object.hasOwn(state.services, ServiceArn)
    ? state.services[ServiceArn]
    : undefined;
  if (service === undefined) throw resourceNotFound(ServiceArn);
  return service;
}

export function requireStatus(
  { arn, status }: AppRunnerService,
  ...allowed: readonly AppRunnerServiceStatus[]
): void {
  if (allowed.includes(status)) return;
  if (status === 'DELETED') throw resourceNotFound(arn);
  const message = `Service ${arn} is ${status}, but must be ${allowed.join(' or ')}.`;
  throw new AppRunnerException('InvalidStateException', message);
}

function getInitialSettings(context: AppRunnerContext, request: JsonObject): JsonObject {
  const defaults = {
    ...DEFAULT_SETTINGS,
    AutoScalingConfigurationArn: getDefaultScalingArn(context),
  };
  return mergeSettings(defaults, pinScalingRevision(context, request));
}

/** Adds a service that has no instances yet, without any checks. */
export function addService(
  context: AppRunnerContext,
  identity: ServiceIdentity,
  request: JsonObject,
  status: AppRunnerServiceStatus,
): AppRunnerService {
  const { state, nowMs, timing, account } = context;
  const revision = { id: identity.id, settings: getInitialSettings(context, request) };
  const service: AppRunnerService = {
    ...identity,
    createdAtMs: nowMs,
    timing,
    status,
    active: revision,
    latest: revision,
    operations: [],
    progress: null,
    instances: [],
    failures: [],
    failureCount: 0,
    startsAtMs: nowMs,
    dueMs: null,
    customDomains: [],
    ...(account.holdsServices && { trial: 'held' }),
  };
  state.services[identity.arn] = service;
  // The log groups outlive the service.
  for (const log of ['service', 'application']) {
    account.logs.groups[`/aws/apprunner/${identity.name}/${identity.id}/${log}`] = true;
  }
  return service;
}

/** @param isComplete - false if the request omits values that are unknown */
export function createService(
  context: AppRunnerContext,
  identity: ServiceIdentity,
  request: JsonObject,
  isComplete = true,
): string {
  const settings = getInitialSettings(context, request);
  if (isComplete) throwIfInvalid(validateSettings(settings));
  requireUnusedName(context, identity);
  requireTrustedRoles(context, settings);
  const service = addService(context, identity, request, 'CREATE_FAILED');
  return beginOperation(context, service, 'CREATE_SERVICE', settings);
}

/** The resource store also has the services that earlier releases created. */
function requireUnusedName(
  { state, account }: AppRunnerContext,
  { arn, name }: ServiceIdentity,
): void {
  const stored = listResourcesOfType(account.other, TYPES.service).map(([id]) => id);
  const isTaken = [...Object.keys(state.services), ...stored].some(
    (other) =>
      other !== arn && other.split('/')[1] === name && state.services[other]?.status !== 'DELETED',
  );
  if (!isTaken) return;
  const { message, detail } = apprunnerFailures.nameTaken.create({ name });
  throw invalidRequest(message, detail);
}

export function updateService(
  context: AppRunnerContext,
  service: AppRunnerService,
  request: JsonObject,
  isComplete = true,
): string {
  requireStatus(service, 'RUNNING', 'CREATE_FAILED');
  const settings = mergeSettings(service.active.settings, pinScalingRevision(context, request));
  if (hasSourceCode(settings) !== hasSourceCode(service.active.settings)) {
    throw invalidRequest(
      'The source of a service cannot change between an image and source code.',
      {
        kind: 'invalid-request',
        path: ['SourceConfiguration'],
        hint: 'Create a new service, for example by changing the logical ID and ServiceName.',
      },
    );
  }
  if (isComplete) throwIfInvalid(validateSettings(settings));
  requireTrustedRoles(context, settings);
  return beginOperation(context, service, 'UPDATE_SERVICE', settings);
}

function hasSourceCode(settings: JsonObject): boolean {
  return getAtPath(settings, ['SourceConfiguration', 'CodeRepository']) !== undefined;
}

export function startDeployment(context: AppRunnerContext, service: AppRunnerService): string {
  requireStatus(service, 'RUNNING', 'CREATE_FAILED');
  return beginOperation(context, service, 'START_DEPLOYMENT', service.active.settings);
}

export function pauseService(context: AppRunnerContext, service: AppRunnerService): string {
  requireStatus(service, 'RUNNING');
  return beginOperation(context, service, 'PAUSE_SERVICE');
}

export function resumeService(context: AppRunnerContext, service: AppRunnerService): string {
  requireStatus(service, 'PAUSED');
  return beginOperation(context, service, 'RESUME_SERVICE', service.active.settings);
}

export function deleteService(context: AppRunnerContext, service: AppRunnerService): string {
  requireStatus(service, 'RUNNING', 'PAUSED', 'CREATE_FAILED');
  const failure = checkUnused(context, service.arn);
  if (failure)
    throw new AppRunnerException('InvalidStateException', failure.message, failure.detail);
  const { services, tags } = context.state;
  const deleted = Object.values(services).filter(({ status }) => status === 'DELETED');
  for (const { arn } of deleted.slice(0, -MAX_DELETED)) {
    delete services[arn];
    delete tags[arn];
  }
  return beginOperation(context, service, 'DELETE_SERVICE');
}
