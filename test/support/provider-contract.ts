import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import {
  addMs,
  assertDefined,
  type EpochMs,
  type JsonObject,
  SIMULATION_START_MS,
  type StackId,
} from '../../src/base/common/index.ts';
import type {
  HandlerRequest,
  ProgressEvent,
  ResourceProvider,
  TypeFacts,
} from '../../src/cloudformation/schemas/index.ts';
import { getPhysicalId, getPrimaryIdentifier } from '../../src/cloudformation/schemas/index.ts';

/** A provider with an isolated account. */
export interface ProviderSubject {
  readonly facts: TypeFacts;
  readonly provider: ResourceProvider;
  /** Advances time. Omitted if the provider is instantaneous. */
  pass?(ms: number): void;
}

type Handler = 'create' | 'update' | 'delete';

/** Calls handlers as the engine does. */
export interface ProviderDriver extends ProviderSubject {
  request(given?: Partial<HandlerRequest>): HandlerRequest;
  /** Calls a handler until it finishes and returns all its progress events. */
  all(handler: Handler, given?: Partial<HandlerRequest>): readonly ProgressEvent[];
  last(handler: Handler, given?: Partial<HandlerRequest>): ProgressEvent;
}

const CALLS_MAX = 1_000;

export function createProviderDriver(
  subject: ProviderSubject,
  desired: JsonObject,
): ProviderDriver {
  let nowMs: EpochMs = SIMULATION_START_MS;
  const { provider } = subject;
  const request = (given: Partial<HandlerRequest> = {}): HandlerRequest => ({
    logicalId: 'Thing',
    stackId: 'arn:aws:cloudformation:us-east-1:123456789012:stack/demo/0' as StackId,
    stackName: 'demo',
    clientRequestToken: 'first',
    desired,
    startedAtMs: nowMs,
    nowMs,
    ...given,
  });
  const call = (handler: Handler, given: HandlerRequest): ProgressEvent =>
    assertDefined(provider[handler]?.(given), `${provider.typeName} has the handler ${handler}`);
  const all = (handler: Handler, given: Partial<HandlerRequest> = {}): readonly ProgressEvent[] => {
    let next = request(given);
    const events: ProgressEvent[] = [];
    for (let calls = 0; calls < CALLS_MAX; calls += 1) {
      const event = call(handler, next);
      events.push(event);
      if (event.status !== 'IN_PROGRESS') return events;
      const delayMs = event.callbackDelaySeconds * 1_000;
      subject.pass?.(delayMs);
      nowMs = addMs(nowMs, delayMs);
      // The model and callback context must survive serialization.
      const saved = JSON.parse(JSON.stringify(event)) as typeof event;
      const { callbackContext, model } = saved;
      next = {
        ...next,
        nowMs,
        callbackContext,
        ...(model === undefined ? {} : { previous: model }),
      };
    }
    throw new Error(`${handler} of ${provider.typeName} does not finish`);
  };
  const last = (handler: Handler, given?: Partial<HandlerRequest>) =>
    assertDefined(all(handler, given).at(-1), 'the handler returns an event');
  return { ...subject, request, all, last };
}

export function assertSuccess(event: ProgressEvent | undefined): JsonObject {
  assert.equal(event?.status, 'SUCCESS', JSON.stringify(event));
  return assertDefined(
    event?.status === 'SUCCESS' ? event.model : undefined,
    'the handler returns a model',
  );
}

export function errorCode(event: ProgressEvent | undefined): string | undefined {
  return event?.status === 'FAILED' ? event.errorCode : event?.status;
}

/** Tests the contract that every provider must meet (CloudFormation rules R6 to R9). */
export function testProviderContract(
  type: string,
  desired: JsonObject,
  setUp: () => ProviderSubject,
): void {
  const start = () => createProviderDriver(setUp(), desired);

  describe(type, () => {
    test('R6: create returns the identifiers and the requested properties', () => {
      const { facts, provider, all } = start();
      const events = all('create');
      const model = assertSuccess(events.at(-1));
      assert.notEqual(getPhysicalId(facts, model), '');
      assert.deepEqual({ ...model, ...desired }, model);
      const identifier = getPrimaryIdentifier(facts, model);
      assert.deepEqual(provider.list(), [identifier]);
      const firstModel = events.find((event) => 'model' in event)?.model ?? {};
      assert.equal(getPrimaryIdentifier(facts, firstModel), identifier);
    });

    test('R6: create is idempotent per token', () => {
      const { provider, last } = start();
      const model = assertSuccess(last('create'));
      assert.deepEqual(assertSuccess(last('create')), model);
      assert.equal(provider.list().length, 1);
    });

    test('R7: update keeps the identifier and requires an existing resource', () => {
      const { facts, provider, request, last } = start();
      const before = assertSuccess(last('create'));
      if (provider.update === undefined) return; // every change replaces the resource (R2)
      const after = assertSuccess(last('update', { previous: before }));
      assert.equal(getPrimaryIdentifier(facts, after), getPrimaryIdentifier(facts, before));
      assertSuccess(provider.read(request({ previous: after })));
      assert.equal(last('delete', { previous: after }).status, 'SUCCESS');
      assert.equal(errorCode(last('update', { previous: after })), 'NotFound');
    });

    test('R8: delete removes the resource and returns no model', () => {
      const { provider, request, last } = start();
      const previous = assertSuccess(last('create'));
      assert.deepEqual(last('delete', { previous }), { status: 'SUCCESS' });
      assert.equal(errorCode(last('delete', { previous })), 'NotFound');
      assert.equal(errorCode(provider.read(request({ previous }))), 'NotFound');
      assert.deepEqual(provider.list(), []);
      assertSuccess(last('create', { clientRequestToken: 'second' }));
    });

    test('R9: read returns the current model without nulls', () => {
      const { provider, request, last } = start();
      const previous = assertSuccess(last('create'));
      const read = assertSuccess(provider.read(request({ previous })));
      assert.deepEqual(read, previous);
      assert(!JSON.stringify(read).includes(':null'));
    });
  });
}
