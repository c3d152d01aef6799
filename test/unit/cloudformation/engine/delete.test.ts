import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { StackId } from '../../../../src/base/common/index.ts';
import { listActiveStacks } from '../../../../src/cloudformation/engine/index.ts';
import type { ResourceModel } from '../../../../src/input/language/index.ts';
import {
  createEngineRun,
  summarizeEvents,
  type TestResource,
} from '../../../support/engine-run.ts';

type Resources = { readonly [logicalId: string]: TestResource };

/** Creates and deletes a stack, and returns the delete events. */
function runDelete(
  resources: Resources,
  options: { readonly handlerTimeoutMinutes?: number } = {},
) {
  const run = createEngineRun({ resources, ...options });
  const stack = run.create();
  run.run();
  const eventCount = run.events().length;
  run.delete(stack);
  run.run();
  return { run, stack, lines: summarizeEvents(run.events().slice(eventCount)) };
}

test('L44: deletes in reverse dependency order, in parallel where possible', () => {
  const { lines, stack } = runDelete({
    A: { deleteTakes: 1 },
    B: { dependsOn: ['A'], deleteTakes: 2 },
    C: { dependsOn: ['A'], deleteTakes: 3 },
  });
  assert.deepEqual(lines, [
    '0 DELETE_IN_PROGRESS demo User Initiated',
    '0 DELETE_IN_PROGRESS C',
    '0 DELETE_IN_PROGRESS B',
    '2 DELETE_COMPLETE B',
    '3 DELETE_COMPLETE C',
    '3 DELETE_IN_PROGRESS A',
    '4 DELETE_COMPLETE A',
    '4 DELETE_COMPLETE demo',
  ]);
  assert.notEqual(stack.deletedAtMs, null);
});

test('L45: a failed deletion blocks only its dependencies', () => {
  const { run, lines } = runDelete({
    Cluster: {},
    Service: { dependsOn: ['Cluster'], deleteTakes: 5, deleteFails: true },
    Other: { deleteTakes: 9 },
    AlsoBad: { deleteFails: true },
  });
  assert(!lines.some((line) => line.includes(' Cluster')));
  assert(lines.includes('9 DELETE_COMPLETE Other'));
  assert.equal(run.events().at(-1)?.status, 'DELETE_FAILED');
  const reason = 'The following resource(s) failed to delete: [AlsoBad, Service]. ';
  assert.equal(run.events().at(-1)?.statusReason, reason);
});

test('L45: a retry deletes only the remaining resources', () => {
  const { run, stack } = runDelete({ A: { deleteFails: true }, B: {} });
  const calls = run.calls.length;
  run.delete(stack);
  run.run();
  assert.deepEqual(
    run.calls.slice(calls).map(({ logicalId }) => logicalId),
    ['A'],
  );
  assert.equal(stack.status, 'DELETE_FAILED');
});

test('L46: RetainResources skips the resource that cannot be deleted', () => {
  const { run, stack } = runDelete({ A: { deleteFails: true }, B: { dependsOn: ['A'] } });
  const eventCount = run.events().length;
  run.delete(stack, ['A']);
  run.run();
  assert.deepEqual(summarizeEvents(run.events().slice(eventCount)), [
    '0 DELETE_IN_PROGRESS demo User Initiated',
    '0 DELETE_SKIPPED A',
    '0 DELETE_COMPLETE demo',
  ]);
});

test('L47: NotFound on delete is success', () => {
  const { lines, stack } = runDelete({ A: { deleteFails: true, errorCode: 'NotFound' } });
  assert.equal(lines.at(-2), '0 DELETE_COMPLETE A');
  assert.equal(stack.status, 'DELETE_COMPLETE');
});

test('R18: a delete handler times out', () => {
  const { lines } = runDelete({ A: { deleteTakes: 'never' } }, { handlerTimeoutMinutes: 30 });
  assert.match(
    lines.at(-2) ?? '',
    /^1800 DELETE_FAILED A Resource timed out waiting for completion \(RequestToken: [-0-9a-f]{36}\)$/,
  );
});

test("R16: a failed delete reports the handler's message", () => {
  const { lines } = runDelete({
    A: { deleteFails: true, errorCode: 'ResourceConflict', message: 'in use' },
  });
  assert.match(
    lines.at(-2) ?? '',
    /message: "in use" \(RequestToken: .+, HandlerErrorCode: ResourceConflict\)$/,
  );
});

const GONE = ['DELETE_IN_PROGRESS', 'DELETE_COMPLETE'];
const KEPT = ['DELETE_SKIPPED'];
const policies: readonly {
  readonly policy: ResourceModel['deletionPolicy'];
  readonly whenRolledBack: readonly string[];
  readonly whenDeleted: readonly string[];
}[] = [
  { policy: 'Delete', whenRolledBack: GONE, whenDeleted: GONE },
  { policy: 'Retain', whenRolledBack: KEPT, whenDeleted: KEPT },
  { policy: 'RetainExceptOnCreate', whenRolledBack: GONE, whenDeleted: KEPT },
  { policy: 'Snapshot', whenRolledBack: GONE, whenDeleted: GONE },
];

for (const { policy, whenRolledBack, whenDeleted } of policies) {
  test(`A3, A10: DeletionPolicy ${policy} when a create rolls back: ${whenRolledBack.at(-1)}`, () => {
    const run = createEngineRun({
      resources: {
        A: { deletionPolicy: policy },
        Bad: { dependsOn: ['A'], createFails: 'before-id' },
      },
    });
    const stack = run.create();
    run.run();
    assert.deepEqual(listDeleteStatuses('A', run), whenRolledBack);
    assert.equal(stack.status, 'ROLLBACK_COMPLETE');
  });

  test(`A3, A10: DeletionPolicy ${policy} when the stack is deleted: ${whenDeleted.at(-1)}`, () => {
    const { run, stack } = runDelete({ A: { deletionPolicy: policy } });
    assert.deepEqual(listDeleteStatuses('A', run), whenDeleted);
    assert.equal(stack.status, 'DELETE_COMPLETE');
  });
}

test('A3: a resource without an ID is never retained', () => {
  const resources = { A: { deletionPolicy: 'Retain', createFails: 'before-id' } } as const;
  const run = createEngineRun({ resources });
  run.create();
  run.run();
  assert.deepEqual(listDeleteStatuses('A', run), ['DELETE_COMPLETE']);
});

test('A4: deletes the dependencies of a retained resource', () => {
  const { lines } = runDelete({ A: {}, B: { dependsOn: ['A'], deletionPolicy: 'Retain' } });
  assert.deepEqual(lines.slice(1, 4), [
    '0 DELETE_SKIPPED B',
    '0 DELETE_IN_PROGRESS A',
    '0 DELETE_COMPLETE A',
  ]);
});

function listDeleteStatuses(logicalId: string, run: ReturnType<typeof createEngineRun>) {
  return run.events().flatMap((event) => {
    const isMatch = event.type === 'stack-resource' && event.logicalId === logicalId;
    return isMatch && event.status.startsWith('DELETE') ? [event.status] : [];
  });
}

test('a stack has one operation at a time', () => {
  const run = createEngineRun({ resources: { A: { createTakes: 5 } } });
  const stack = run.create();
  assert.throws(
    () => run.delete(stack),
    /Assertion failed: The stack must not have an operation in progress/,
  );
  assert.deepEqual(run.turn.state.active, [stack.stackId]);
});

test('removes stale and duplicate entries from the active stacks', () => {
  const run = createEngineRun({ resources: { A: { createTakes: 5 } } });
  const done = run.create({}, 'done');
  run.run();
  const stack = run.create();
  const { state } = run.turn;
  state.active.push(done.stackId, stack.stackId, 'gone' as StackId);
  assert.deepEqual(listActiveStacks(state), [stack]);
  assert.deepEqual(state.active, [stack.stackId]);
});
