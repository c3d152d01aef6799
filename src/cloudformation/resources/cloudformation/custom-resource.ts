import type {
  CustomResourceRequest,
  CustomResourceResponse,
  FunctionRuntime,
  InvocationResult,
} from '../../../aws/lambda/index.ts';
import {
  addMs,
  isObject,
  type JsonObject,
  type JsonValue,
  type RandomState,
  SECOND_MS,
  toObject,
} from '../../../base/common/index.ts';
import type { HandlerRequest, ProgressEvent, ResourceProvider } from '../../schemas/index.ts';
import type { ResourceFailure } from '../definition.ts';
import {
  CUSTOM_RESOURCE_FAILED,
  CUSTOM_RESOURCE_TIMEOUT,
  parseResourceFailure,
} from '../failures.ts';
import { failValidation, pollAfter, toFailedEvent } from '../generic/handlers.ts';
import { generatePhysicalName } from '../generic/physical-name.ts';
import { validateServiceTimeout } from './service-timeout.ts';

interface CustomResourceOptions {
  readonly functions: FunctionRuntime;
  readonly random: RandomState;
  /** Response time of a function that the scenario does not describe. */
  getTypicalSeconds(type: RequestType, request: HandlerRequest): number;
  /** Whether to fail before the timeout when no response can arrive in time. */
  readonly failsEarly: boolean;
}

type AcceptedInvocation = Exclude<InvocationResult, { type: 'refused' }>;

type RequestType = CustomResourceRequest['RequestType'];

/** Default `ServiceTimeout` (CloudFormation rule C25). */
const TIMEOUT_SECONDS = 3_600;
const POLL_SECONDS = 1;

/**
 * Each handler sends a request to the resource's function and waits for the response. A function
 * that fails or never responds does so during rollback too (CloudFormation rules C22 to C26).
 */
export function createCustomResourceProvider(
  typeName: string,
  options: CustomResourceOptions,
): ResourceProvider {
  const handler = (type: RequestType) => (request: HandlerRequest) => {
    const [violation] = type === 'Delete' ? [] : validateServiceTimeout(request.desired);
    if (violation !== undefined)
      return { ...failValidation(violation), statusReason: violation.message };
    return invoke(buildRequest(type, typeName, request), request, options);
  };
  return {
    typeName,
    create: handler('Create'),
    read: ({ previous }) => ({ status: 'SUCCESS', ...(previous && { model: previous }) }),
    update: handler('Update'),
    delete: handler('Delete'),
    list: () => [], // Custom resources cannot be listed.
  };
}

function buildRequest(
  type: RequestType,
  typeName: string,
  { stackId, logicalId, clientRequestToken, desired, previous = {} }: HandlerRequest,
): CustomResourceRequest {
  const { PhysicalResourceId: id, ResourceProperties: old } = previous;
  return {
    RequestType: type,
    RequestId: clientRequestToken,
    StackId: stackId,
    ResourceType: typeName,
    LogicalResourceId: logicalId,
    ...(type !== 'Create' && { PhysicalResourceId: String(id) }),
    ResourceProperties: stringifyProperties(desired),
    ...(type === 'Update' && { OldResourceProperties: stringifyProperties(toObject(old)) }),
  };
}

function stringifyProperties(properties: JsonObject): JsonObject {
  const members = Object.entries(properties).map(([key, value]) => [key, stringifyValue(value)]);
  return Object.fromEntries(members) as JsonObject;
}

function stringifyValue(value: JsonValue): JsonValue {
  if (Array.isArray(value)) return value.map(stringifyValue);
  return isObject(value) ? stringifyProperties(value) : String(value);
}

function invoke(
  document: CustomResourceRequest,
  request: HandlerRequest,
  options: CustomResourceOptions,
): ProgressEvent {
  const waitedMs = request.nowMs - request.startedAtMs;
  const state = toObject(request.callbackContext?.['state']);
  const result = options.functions.invoke(document, { state, waitedMs });
  if (result.type === 'refused') {
    const partial = getPartialModel(document.RequestType, {}, request, options.random);
    return { ...failRequest(result), ...partial };
  }
  const waited = waitedMs / SECOND_MS;
  const limit = Number(request.desired['ServiceTimeout'] ?? TIMEOUT_SECONDS);
  // Unless the scenario says otherwise, the response arrives in time.
  const typical = Math.min(options.getTypicalSeconds(document.RequestType, request), limit);
  const expected = getResponseDelay(result, waited, typical);
  if (result.type === 'responds' && expected <= Math.min(waited, limit)) {
    return handleResponse(document, result, request, options);
  }
  const cannotRespond = options.failsEarly && expected > limit && result.type !== 'running';
  if (waited >= limit || cannotRespond) return handleTimeout(document, result, request, options);
  const delay = Math.min(expected, limit) - waited;
  const modeled = result.type === 'running' ? result.modeled : undefined;
  const deadlineMs = addMs(request.startedAtMs, limit * SECOND_MS);
  if (modeled === undefined) return { ...pollAfter(delay, { asked: true }), deadlineMs };
  // The handler has had effects, so a canceled request must be followed by one that undoes them.
  const response = { PhysicalResourceId: modeled.physicalId };
  const partial = getPartialModel(document.RequestType, response, request, options.random);
  return { ...pollAfter(delay, { state: modeled.state }), ...partial, deadlineMs };
}

/** Seconds from the request to the response, or to the next poll of a running function. */
function getResponseDelay(result: AcceptedInvocation, waited: number, typical: number): number {
  if (result.type === 'never') return Number.POSITIVE_INFINITY;
  if (result.type === 'running') return waited + (result.modeled?.pollSeconds ?? POLL_SECONDS);
  return result.afterMs === undefined ? typical : result.afterMs / SECOND_MS;
}

function handleResponse(
  document: CustomResourceRequest,
  { response, hint }: Extract<InvocationResult, { type: 'responds' }>,
  request: HandlerRequest,
  { random }: CustomResourceOptions,
): ProgressEvent {
  const { RequestType: type, RequestId: id, PhysicalResourceId: before } = document;
  if (response.Status === 'FAILED') {
    const failure = CUSTOM_RESOURCE_FAILED.create({ reason: response.Reason ?? '', id });
    // The function's reason may quote an AWS error that has a more specific hint.
    const detail = parseResourceFailure(failure.message) ?? failure.detail;
    return {
      ...failRequest({ ...failure, detail: { ...detail, ...(hint && { hint }) } }),
      ...getPartialModel(type, response, request, random),
    };
  }
  if (type === 'Delete') return { status: 'SUCCESS' };
  const model = buildModel(
    request,
    response,
    before ?? request.deployedId ?? generatePhysicalName(request, random, 255),
  );
  const replaced = type === 'Update' && model['PhysicalResourceId'] !== before;
  return { status: 'SUCCESS', model, ...(replaced && { replaced }) }; // CloudFormation rule C24
}

/** A timeout counts as a hang only if the template does not set it (CloudFormation rule C25). */
function handleTimeout(
  { RequestType: type, RequestId: id }: CustomResourceRequest,
  result: InvocationResult,
  request: HandlerRequest,
  { random }: CustomResourceOptions,
): ProgressEvent {
  const failure = CUSTOM_RESOURCE_TIMEOUT.create({ id });
  const isSet = request.desired['ServiceTimeout'] !== undefined;
  const isHang = result.type === 'never' && !isSet;
  const cause = {
    reason: failure.message,
    source: 'handler' as const,
    limit: isSet ? ('set' as const) : ('default' as const),
    ...(isHang && { hang: { certainty: 'proven' as const, because: result.because } }),
  };
  return { ...failRequest(failure), ...getPartialModel(type, {}, request, random), cause };
}

/** Stack events show the message without the usual handler wrapper (CloudFormation rule C26). */
function failRequest(failure: ResourceFailure) {
  return { ...toFailedEvent(failure, 'GeneralServiceException'), statusReason: failure.message };
}

/** A failed create or update may leave a resource behind, which must receive a Delete request. */
function getPartialModel(
  type: RequestType,
  response: Partial<CustomResourceResponse>,
  request: HandlerRequest,
  random: RandomState,
): { readonly model?: JsonObject } {
  if (type === 'Delete') return {};
  if (type === 'Update') return { model: request.previous ?? {} };
  return {
    model: buildModel(
      request,
      response,
      request.deployedId ?? generatePhysicalName(request, random, 255),
    ),
  };
}

function buildModel(
  { logicalId, desired }: HandlerRequest,
  { PhysicalResourceId = '', Data }: Partial<CustomResourceResponse>,
  defaultId: string,
): JsonObject {
  return {
    PhysicalResourceId: PhysicalResourceId === '' ? defaultId : PhysicalResourceId,
    LogicalResourceId: logicalId,
    ResourceProperties: desired,
    ...(Data && { Data }),
  };
}
