import type { EpochMs, JsonObject, LogicalId } from '../../src/base/common/index.ts';
import type {
  HandlerErrorCode,
  HandlerRequest,
  ProgressEvent,
  ResourceProvider,
} from '../../src/cloudformation/schemas/index.ts';

/** Controls one resource's handlers. By default, they succeed immediately. */
export interface HandlerScript {
  /** Durations are in seconds. */
  readonly createTakes?: number | 'never';
  readonly deleteTakes?: number | 'never';
  /** Whether create fails before or after it assigns an identifier. */
  readonly createFails?: 'before-id' | 'after-id';
  readonly deleteFails?: true;
  /** Applies only to the first update. */
  readonly updateTakes?: number | 'never';
  readonly updateFails?: 'first' | 'later';
  /** Every update creates a new physical resource (CloudFormation rule C24). */
  readonly updateReplaces?: true;
  /** Failures default to `GeneralServiceException` and `it went wrong`. */
  readonly errorCode?: HandlerErrorCode;
  readonly message?: string;
  /** The first response reports CONFIGURATION_COMPLETE (CloudFormation rule L16). */
  readonly configurationComplete?: true;
  /** Attributes in addition to `Id`. */
  readonly attributes?: JsonObject;
}

export interface HandlerCall {
  readonly handler: 'create' | 'update' | 'delete';
  readonly logicalId: LogicalId;
  readonly atMs: EpochMs;
  readonly token: string;
  readonly callbackContext: JsonObject | undefined;
  readonly desired: JsonObject;
}

const POLL_SECONDS = 60;

/** Creates scripted handlers for any type and records their calls. */
export function createTestProvider(scripts: { readonly [logicalId: LogicalId]: HandlerScript }) {
  const calls: HandlerCall[] = [];
  let createCount = 0;
  const recordCall = (handler: HandlerCall['handler'], request: HandlerRequest): HandlerScript => {
    const { logicalId, nowMs: atMs, clientRequestToken: token, callbackContext, desired } = request;
    calls.push({ handler, logicalId, atMs, token, callbackContext, desired });
    return scripts[logicalId] ?? {};
  };
  const provider: ResourceProvider = {
    typeName: 'Test',
    create(request) {
      const script = recordCall('create', request);
      createCount += request.callbackContext === undefined ? 1 : 0;
      const id =
        request.callbackContext?.['id'] ?? `${request.logicalId.toLowerCase()}-${createCount}`;
      const model = { ...request.desired, ...script.attributes, Id: id };
      return respondToCreate(script, request, model);
    },
    read: ({ previous }) => ({ status: 'SUCCESS', model: previous ?? {} }),
    update(request) {
      const script = recordCall('update', request);
      const first = calls.find(
        ({ handler, logicalId }) => handler === 'update' && logicalId === request.logicalId,
      );
      const which = first?.token === request.clientRequestToken ? 'first' : 'later';
      const model = {
        ...request.desired,
        ...script.attributes,
        Id: request.previous?.['Id'] ?? '',
      };
      const waiting = which === 'first' ? wait(script.updateTakes, request) : undefined;
      if (waiting !== undefined) return { ...waiting, model, callbackContext: { waits: true } };
      if (script.updateFails === which) return createFailure(script);
      if (script.updateReplaces !== true) return { status: 'SUCCESS', model };
      return { status: 'SUCCESS', model: { ...model, Id: `${model.Id}+` }, replaced: true };
    },
    delete(request) {
      const script = recordCall('delete', request);
      const waiting = wait(script.deleteTakes, request);
      if (waiting !== undefined) return { ...waiting, callbackContext: { waits: true } };
      return script.deleteFails === true ? createFailure(script) : { status: 'SUCCESS' };
    },
    list: () => [],
  };
  return { provider, calls };
}

function respondToCreate(
  script: HandlerScript,
  request: HandlerRequest,
  model: JsonObject,
): ProgressEvent {
  const named = script.createFails === 'before-id' ? {} : { model };
  const waiting = wait(script.createTakes, request);
  if (waiting !== undefined) {
    const callbackContext = { id: model['Id'] ?? null };
    const early = script.configurationComplete === true;
    return {
      ...waiting,
      ...named,
      callbackContext,
      ...(early && { configurationComplete: early }),
    };
  }
  return script.createFails === undefined
    ? { status: 'SUCCESS', model }
    : { ...createFailure(script), ...named };
}

/** Returns IN_PROGRESS until the duration has elapsed. */
function wait(takes: HandlerScript['createTakes'], { startedAtMs, nowMs }: HandlerRequest) {
  const leftSeconds =
    takes === 'never' ? POLL_SECONDS : (takes ?? 0) - (nowMs - startedAtMs) / 1000;
  if (leftSeconds <= 0) return undefined;
  return { status: 'IN_PROGRESS' as const, callbackDelaySeconds: leftSeconds };
}

function createFailure({ errorCode, message }: HandlerScript) {
  return {
    status: 'FAILED' as const,
    errorCode: errorCode ?? 'GeneralServiceException',
    message: message ?? 'it went wrong',
  };
}
