import type {
  NestedStack,
  NestedStackRequest,
  StackRunner,
} from '../../../aws/cloudformation/index.ts';
import {
  containsPlaceholder,
  filterObjects,
  formatArn,
  type JsonObject,
  type JsonValue,
  nextUuid,
  type RandomState,
  STACK_TYPE,
  type StackId,
  toObject,
  UserError,
} from '../../../base/common/index.ts';
import type { HandlerRequest, ProgressEvent, ResourceProvider } from '../../schemas/index.ts';
import type { ResourceDefinition } from '../definition.ts';
import { pollAfter, toFailedEvent } from '../generic/handlers.ts';
import { generatePhysicalName } from '../generic/physical-name.ts';

const STACK_NAME_MAX = 128;
/** A fallback: the engine calls the handler as soon as the nested stack changes. */
const POLL_SECONDS = 60;

/**
 * Starts an operation on the nested stack and waits for it (CloudFormation rules C16 to C20).
 * @param fallback - handles stacks whose template is unavailable
 */
function createNestedStackProvider(
  stacks: StackRunner,
  random: RandomState,
  fallback: ResourceProvider,
): ResourceProvider {
  return {
    typeName: STACK_TYPE,
    alwaysUpdate: true,
    create: (request) =>
      catchUserError(() => {
        const progress = request.callbackContext;
        if (progress !== undefined && progress['stackId'] === undefined)
          return fallback.create(request);
        const stackId =
          progress === undefined
            ? stacks.create(
                generatePhysicalName(request, random, STACK_NAME_MAX),
                toNestedStackRequest(request.logicalId, request.desired, request.placeholders),
              )
            : (progress['stackId'] as StackId);
        return stackId === undefined
          ? fallback.create(request)
          : getCreateProgress(stackId, request, stacks.describe(stackId));
      }),
    read(request) {
      const stackId = getStackId(request);
      const stack = stacks.describe(stackId);
      if (stack === undefined) return fallback.read(request);
      if (stack.status === 'DELETE_COMPLETE') return failNotFound(stackId);
      return { status: 'SUCCESS', model: buildModel(stackId, request.previous ?? {}, stack) };
    },
    update(request) {
      const stackId = getStackId(request);
      if (stacks.describe(stackId) === undefined) {
        stacks.noteSkippedUpdate?.(toNestedStackRequest(request.logicalId, request.desired));
        return fallback.update?.(request) ?? failNotFound(stackId);
      }
      return catchUserError(() => {
        const direction =
          request.callbackContext?.['way'] ??
          stacks.update(
            stackId,
            toNestedStackRequest(request.logicalId, request.desired, request.placeholders),
          );
        return getUpdateProgress(stackId, request, String(direction), stacks.describe(stackId));
      });
    },
    delete(request) {
      const stackId = getStackId(request);
      const stack = stacks.describe(stackId);
      if (stack === undefined) return fallback.delete(request);
      if (stack.status === 'DELETE_COMPLETE') {
        return request.callbackContext === undefined
          ? failNotFound(stackId)
          : { status: 'SUCCESS' };
      }
      const isBegun = request.callbackContext?.['isBegun'] === true;
      if (isBegun && stack.status === 'DELETE_FAILED') {
        return failEmbedded(`${stackId} was not successfully deleted: ${stack.statusReason}`);
      }
      return catchUserError(() =>
        pollAfter(POLL_SECONDS, { isBegun: isBegun || stacks.delete(stackId) }),
      );
    },
    list: () => fallback.list(),
  };
}

function getCreateProgress(
  stackId: StackId,
  { desired }: HandlerRequest,
  stack: NestedStack | undefined,
): ProgressEvent {
  const model = buildModel(stackId, desired, stack);
  if (stack?.status === 'CREATE_IN_PROGRESS')
    return { ...pollAfter(POLL_SECONDS, { stackId }), model };
  if (stack?.status === 'CREATE_COMPLETE') return { status: 'SUCCESS', model };
  const reason = stack?.statusReason ?? '';
  return { ...failEmbedded(`${stackId} was not successfully created: ${reason}`), model };
}

function getUpdateProgress(
  stackId: StackId,
  { desired }: HandlerRequest,
  direction: string,
  stack: NestedStack | undefined,
): ProgressEvent {
  const model = buildModel(stackId, desired, stack);
  const { status = 'DELETE_COMPLETE', statusReason = '' } = stack ?? {};
  const isRollback = direction === 'back';
  const isComplete = isRollback
    ? status.startsWith('UPDATE_ROLLBACK_COMPLETE')
    : status.startsWith('UPDATE_COMPLETE');
  if (direction === 'nothing' || isComplete) return { status: 'SUCCESS', model };
  const isInProgress = isRollback
    ? status.endsWith('_IN_PROGRESS')
    : status === 'UPDATE_IN_PROGRESS';
  if (isInProgress) return { ...pollAfter(POLL_SECONDS, { way: direction }), model };
  const text = `${stackId} was not successfully updated. Currently in ${status} with reason: ${statusReason}`;
  return { ...failEmbedded(text), model };
}

/** The nested stack reports the root cause itself (CloudFormation rule C21). */
function failEmbedded(reason: string) {
  const message = `Embedded stack ${reason}`;
  const event = toFailedEvent({ message }, 'NotStabilized');
  return { ...event, statusReason: message, isConsequence: true } as const;
}

function failNotFound(stackId: StackId): ProgressEvent {
  const message = `Stack with id ${stackId} does not exist`;
  return { status: 'FAILED', errorCode: 'NotFound', message };
}

/** An invalid nested template or parameter fails the resource in the parent stack. */
function catchUserError(handle: () => ProgressEvent): ProgressEvent {
  try {
    return handle();
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
    const { message } = error;
    return { status: 'FAILED', errorCode: 'InvalidRequest', message, statusReason: message };
  }
}

function getStackId({ previous }: HandlerRequest): StackId {
  return String(previous?.['StackId'] ?? '') as StackId;
}

function buildModel(StackId: StackId, properties: JsonObject, stack?: NestedStack): JsonObject {
  return { ...properties, StackId, Outputs: { ...stack?.outputs } };
}

/** Converts the resolved properties of a nested stack to a stack request. */
export function toNestedStackRequest(
  logicalId: string,
  properties: JsonObject,
  placeholders: readonly string[] = [],
): NestedStackRequest {
  const { TemplateURL: url, Parameters: parameters, Tags: tags } = properties;
  const limit = properties['TimeoutInMinutes'];
  const entries = Object.entries(toObject(parameters));
  const texts = entries.flatMap(([, value]) => toParameterValue(value).split(','));
  const pairs = filterObjects(tags);
  return {
    logicalId,
    templateUrl: String(url),
    parameters: Object.fromEntries(entries.map(([name, value]) => [name, toParameterValue(value)])),
    invented: texts.filter((text) => containsPlaceholder(text, placeholders)),
    tags: Object.fromEntries(
      pairs.map(({ Key: key, Value: value }) => [key, toParameterValue(value)]),
    ),
    ...(limit === undefined ? {} : { timeoutInMinutes: Number(limit) }),
  };
}

/** Parameters are strings, so lists are joined (CloudFormation rule C16). */
function toParameterValue(value: JsonValue | undefined): string {
  return Array.isArray(value) ? value.map(String).join(',') : String(value);
}

export const cloudformationStack: ResourceDefinition = {
  type: 'AWS::CloudFormation::Stack',
  attributes: ({ env, name, random }) => ({
    StackId: formatArn('cloudformation', env, `stack/${name}/${nextUuid(random)}`),
  }),
  outerProvider: (base, { stacks, ecs }) => createNestedStackProvider(stacks, ecs.random, base),
  notSimulated: "the nested stack's template is unavailable",
};
