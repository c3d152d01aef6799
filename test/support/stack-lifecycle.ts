import assert from 'node:assert/strict';
import {
  assertDefined,
  type EpochMs,
  type JsonObject,
  nextInt,
  type RandomState,
  SIMULATION_START_MS,
  seedRandom,
} from '../../src/base/common/index.ts';
import { createRecord, type EventRecord, type StackStatus } from '../../src/base/events/index.ts';
import {
  canRollBack,
  createEngineState,
  createStack,
  deleteStack,
  type EngineContext,
  type EngineState,
  getEngineDueMs,
  interrupt,
  type OnFailure,
  rollBackUpdate,
  type Stack,
  stepEngine,
  updateStack,
} from '../../src/cloudformation/engine/index.ts';
import type {
  HandlerRequest,
  ProgressEvent,
  ResourceProvider,
} from '../../src/cloudformation/schemas/index.ts';
import type { StackModel } from '../../src/input/language/index.ts';
import { buildStackModel, createTestRegistry, type TestResource } from './engine-run.ts';
import { TEST_ENV } from './world.ts';

/** The state that survives a crash. */
interface SavedState {
  state: EngineState;
  /** Properties of the created resources, by physical ID. */
  account: { [physicalId: string]: JsonObject };
  record: EventRecord;
  random: RandomState;
  made: number;
  nowMs: EpochMs;
}

const LOGICAL_IDS = ['A', 'B', 'C', 'D', 'E', 'F'];
const UPDATABLE = /^(CREATE|UPDATE|UPDATE_ROLLBACK)_COMPLETE$/;

/**
 * Runs random operations on one stack, with failures, interrupts and crashes between engine steps.
 * Throws if an invariant is violated.
 *
 * @returns the final status of each operation
 */
export function runStackLifecycle(seed: number): readonly StackStatus[] {
  const draw = seedRandom(`stack life ${seed}`);
  const lifecycle = createLifecycle(draw);
  lifecycle.create(drawModel(draw), nextInt(draw, 3) === 0 ? 'DO_NOTHING' : 'ROLLBACK');
  const endings = [lifecycle.stack().status];
  for (let turn = nextInt(draw, 6); turn > 0 && lifecycle.stack().deletedAtMs === null; turn -= 1) {
    const { status } = lifecycle.stack();
    if (UPDATABLE.test(status)) lifecycle.update(drawModel(draw), nextInt(draw, 4) === 0);
    else if (!canRollBack(lifecycle.stack())) lifecycle.update(drawModel(draw), true);
    else if (status === 'UPDATE_FAILED' && nextInt(draw, 2) === 0) lifecycle.rollBack();
    else if (status === 'UPDATE_FAILED')
      lifecycle.update(drawRetryModel(draw, lifecycle.stack()), true);
    else if (status === 'UPDATE_ROLLBACK_FAILED') lifecycle.rollBack();
    else break;
    endings.push(lifecycle.stack().status);
  }
  lifecycle.delete();
  return endings;
}

/** After a failed update, users often redeploy the previous template. */
function drawRetryModel(draw: RandomState, { update }: Stack): StackModel {
  return nextInt(draw, 2) === 0 && update !== null ? update.before.model : drawModel(draw);
}

function drawModel(draw: RandomState): StackModel {
  const ids = LOGICAL_IDS.filter(() => nextInt(draw, 3) > 0);
  const resources: { [logicalId: string]: TestResource } = {};
  for (const id of ids.length === 0 ? ['A'] : ids) {
    const earlier = Object.keys(resources).filter(() => nextInt(draw, 3) === 0);
    const names = earlier.map((dependency) => [`Of${dependency}`, { Ref: dependency }]);
    resources[id] = {
      dependsOn: earlier,
      properties: {
        Fixed: nextInt(draw, 3),
        Free: nextInt(draw, 3),
        ...Object.fromEntries(names),
      },
    };
  }
  return buildStackModel(resources, {});
}

function createLifecycle(draw: RandomState) {
  let saved: SavedState = {
    state: createEngineState(),
    account: {},
    record: createRecord(),
    random: seedRandom('engine'),
    made: 0,
    nowMs: SIMULATION_START_MS,
  };
  let odds = 0; // failures per 20 calls
  const provider = createFlakyProvider(
    () => saved,
    () => nextInt(draw, 20) < odds,
    draw,
  );
  const registry = createTestRegistry({ resources: {} });
  const turn: EngineContext = {
    get state() {
      return saved.state;
    },
    get record() {
      return saved.record;
    },
    get random() {
      return saved.random;
    },
    get nowMs() {
      return saved.nowMs;
    },
    registry,
    getProvider: () => provider,
    resolveReference: () => ({ type: 'kept' }),
    hasResource: () => false,
    formatImporters: () => undefined,
  };
  const stack = () => assertDefined(Object.values(saved.state.stacks)[0], 'the stack was created');

  /** Runs the operation to completion, randomly reloading the saved state. */
  const run = (failing: number) => {
    odds = failing;
    const interruptAt = nextInt(draw, 8) === 0 ? nextInt(draw, 12) : undefined;
    for (let round = 0; saved.state.active.length > 0; round += 1) {
      assert(round < 2_000, 'the operation terminates');
      if (round === interruptAt) interrupt(saved.state);
      saved.nowMs = assertDefined(
        getEngineDueMs(saved.state, saved.nowMs),
        'an active operation has a due time',
      );
      stepEngine(turn);
      if (nextInt(draw, 5) === 0) saved = JSON.parse(JSON.stringify(saved)) as SavedState;
    }
    checkStatuses(saved.record);
    checkResources(saved, stack());
  };
  return {
    stack,
    create(model: StackModel, onFailure: OnFailure) {
      const stackId = 'arn:aws:cloudformation:us-east-1:000000000000:stack/demo/1';
      const named = { stackId: stackId as Stack['stackId'], stackName: 'demo', place: TEST_ENV };
      createStack(turn, { ...named, tags: {}, model, onFailure });
      run(nextInt(draw, 2));
    },
    update(model: StackModel, keepsFailed: boolean) {
      const was = UPDATABLE.test(stack().status) ? snapshotStack(stack()) : undefined;
      const onFailure = keepsFailed ? 'DO_NOTHING' : 'ROLLBACK';
      updateStack(turn, stack(), { tags: {}, model, onFailure });
      run(nextInt(draw, 3));
      const isBack = stack().status === 'UPDATE_ROLLBACK_COMPLETE' && was !== undefined;
      if (isBack) assert.deepEqual(snapshotStack(stack()), was, 'the stack is restored');
    },
    rollBack() {
      rollBackUpdate(turn, stack(), { skip: [] });
      run(nextInt(draw, 2));
    },
    delete() {
      if (stack().deletedAtMs !== null) return;
      deleteStack(turn, stack(), []);
      run(0);
      assert.equal(stack().status, 'DELETE_COMPLETE');
    },
  };
}

function snapshotStack({ resources, model }: Stack) {
  const own = Object.values(resources).map(({ logicalId, physicalId, properties }) => [
    logicalId,
    physicalId,
    properties,
  ]);
  own.sort(([a], [b]) => String(a).localeCompare(String(b)));
  return structuredClone({ own, model });
}

/** Valid status transitions after CreateStack (CloudFormation rule L1). */
const MAY_FOLLOW: { readonly [status: string]: readonly StackStatus[] } = {
  CREATE_IN_PROGRESS: ['CREATE_COMPLETE', 'CREATE_FAILED', 'ROLLBACK_IN_PROGRESS'],
  ROLLBACK_IN_PROGRESS: ['ROLLBACK_COMPLETE', 'ROLLBACK_FAILED'],
  UPDATE_IN_PROGRESS: [
    'UPDATE_COMPLETE_CLEANUP_IN_PROGRESS',
    'UPDATE_FAILED',
    'UPDATE_ROLLBACK_IN_PROGRESS',
  ],
  UPDATE_COMPLETE_CLEANUP_IN_PROGRESS: ['UPDATE_COMPLETE'],
  UPDATE_ROLLBACK_IN_PROGRESS: [
    'UPDATE_ROLLBACK_COMPLETE_CLEANUP_IN_PROGRESS',
    'UPDATE_ROLLBACK_FAILED',
  ],
  UPDATE_ROLLBACK_COMPLETE_CLEANUP_IN_PROGRESS: ['UPDATE_ROLLBACK_COMPLETE'],
  UPDATE_ROLLBACK_FAILED: ['UPDATE_ROLLBACK_IN_PROGRESS', 'DELETE_IN_PROGRESS'],
  UPDATE_FAILED: ['UPDATE_IN_PROGRESS', 'UPDATE_ROLLBACK_IN_PROGRESS', 'DELETE_IN_PROGRESS'],
  CREATE_FAILED: ['UPDATE_IN_PROGRESS', 'DELETE_IN_PROGRESS'],
  DELETE_IN_PROGRESS: ['DELETE_COMPLETE', 'DELETE_FAILED'],
};

function checkStatuses({ entries }: EventRecord): void {
  let before: StackStatus | undefined;
  for (const event of entries) {
    if (event.type !== 'stack' || event.detailedStatus !== undefined) continue;
    const allowed = before && MAY_FOLLOW[before];
    assert(allowed?.includes(event.status) !== false, `${event.status} follows ${before}`);
    before = event.status;
  }
}

/** In a completed status, the account contains exactly the stack's resources. */
function checkResources({ account, record }: SavedState, stack: Stack): void {
  const isOver = UPDATABLE.test(stack.status) || /^(ROLLBACK|DELETE)_COMPLETE$/.test(stack.status);
  if (!isOver) return;
  assert.equal(stack.update, null);
  const existing = Object.values(stack.resources).filter(
    ({ status }) => status !== 'DELETE_COMPLETE',
  );
  const leftBehind = findAbandoned(record);
  const held = Object.keys(account).filter((id) => !leftBehind.has(id));
  const own = existing.map(({ physicalId }) => String(physicalId));
  assert.deepEqual(new Set(held), new Set(own), 'one physical resource for each');
  for (const { physicalId, properties, logicalId } of existing) {
    assert.deepEqual(account[String(physicalId)], properties, `${logicalId} matches the stack`);
    const { Fixed, Free } = stack.model.resources[logicalId]?.properties ?? {};
    const { Fixed: fixed, Free: free } = properties;
    assert.deepEqual([fixed, free], [Fixed, Free], `${logicalId} matches the template`);
    for (const [name, value] of Object.entries(properties)) {
      if (!name.startsWith('Of')) continue;
      assert.equal(value, stack.resources[name.slice(2)]?.physicalId, `${logicalId} refers to it`);
    }
  }
}

/** Cleanup abandons a resource after three failed deletes (CloudFormation rule L35). */
function findAbandoned({ entries }: EventRecord): ReadonlySet<string> {
  const failures = new Map<string, number>();
  for (const event of entries) {
    if (event.type !== 'stack-resource' || event.status !== 'DELETE_FAILED') continue;
    if (event.cause === undefined) {
      failures.set(event.physicalId, (failures.get(event.physicalId) ?? 0) + 1);
    }
  }
  return new Set([...failures].filter(([, count]) => count >= 3).map(([id]) => id));
}

/** Handlers with random delays and failures. Their account is saved with the stack. */
function createFlakyProvider(
  getSaved: () => SavedState,
  fails: () => boolean,
  draw: RandomState,
): ResourceProvider {
  const failed: ProgressEvent = {
    status: 'FAILED',
    errorCode: 'GeneralServiceException',
    message: 'it went wrong',
  };
  const respond = ({ callbackContext }: HandlerRequest, model: JsonObject): ProgressEvent => {
    if (callbackContext === undefined && nextInt(draw, 2) === 0) {
      return {
        status: 'IN_PROGRESS',
        model,
        callbackContext: { id: model['Id'] ?? null },
        callbackDelaySeconds: nextInt(draw, 30),
      };
    }
    return fails() ? { ...failed, model } : { status: 'SUCCESS', model };
  };
  return {
    typeName: 'Test',
    create(request) {
      const { desired, logicalId, callbackContext } = request;
      const saved = getSaved();
      if (callbackContext === undefined && fails()) return failed;
      const id = String(callbackContext?.['id'] ?? `${logicalId}-${saved.made++}`);
      saved.account[id] = desired;
      return respond(request, { ...desired, Id: id });
    },
    read: ({ previous }) => ({ status: 'SUCCESS', model: previous ?? {} }),
    update(request) {
      const { desired, previous, callbackContext } = request;
      const id = String(previous?.['Id']);
      const { account } = getSaved();
      assert(account[id] !== undefined, 'the resource to update exists');
      if (callbackContext === undefined && fails()) return failed;
      account[id] = desired;
      return respond(request, { ...desired, Id: id });
    },
    delete({ previous }) {
      if (fails()) return failed;
      const id = String(previous?.['Id']);
      const { account } = getSaved();
      assert(account[id] !== undefined, 'the resource to delete exists');
      delete account[id];
      return { status: 'SUCCESS' };
    },
    list: () => [],
  };
}
