import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type EngineContext,
  type Stack,
  stepEngine,
  toDeployedStack,
  type UpdateRequest,
  updateStack,
} from '../../../../src/cloudformation/engine/index.ts';
import type { OutputModel } from '../../../../src/input/language/index.ts';
import {
  buildStackModel,
  createEngineRun,
  summarizeEvents,
  type TestResource,
} from '../../../support/engine-run.ts';

type Resources = { readonly [logicalId: string]: TestResource };

const ONE = { properties: { Free: 1 } };
const TWO = { properties: { Free: 2 } };
const OTHER = { properties: { Fixed: 2 } };
const REF = (logicalId: string) => ({
  properties: { Name: { Ref: logicalId } },
  dependsOn: [logicalId],
});

/** Creates and updates a stack, and returns the update's events and handler calls. */
function runUpdate(
  before: Resources,
  after: Resources,
  request: Partial<Omit<UpdateRequest, 'model'>> = {},
) {
  const run = createEngineRun({ resources: { ...before, ...after } });
  const stack = run.create({}, undefined, before);
  run.run();
  const [eventCount, called] = [run.events().length, run.calls.length];
  run.update(stack, after, request);
  run.run();
  return {
    run,
    stack,
    lines: summarizeEvents(run.events().slice(eventCount)),
    calls: run.calls.slice(called).map(({ handler, logicalId }) => `${handler} ${logicalId}`),
  };
}

const getLogicalId = (call: string) => call.split(' ')[1];

const noOpUpdates: readonly { when: string; before: Resources; after: Resources }[] = [
  { when: 'nothing changed', before: { A: ONE, B: REF('A') }, after: { A: ONE, B: REF('A') } },
  {
    when: 'properties are reordered',
    before: { A: { properties: { a: 1, b: 2 } } },
    after: { A: { properties: { b: 2, a: 1 } } },
  },
  {
    when: 'only UpdateReplacePolicy changed',
    before: { A: ONE },
    after: { A: { ...ONE, updateReplacePolicy: 'Retain' } },
  },
];

for (const { when, before, after } of noOpUpdates) {
  test(`T42: no handler is called when ${when}`, () => {
    const { lines, calls, stack } = runUpdate(before, after);
    assert.deepEqual(calls, []);
    assert.deepEqual(lines, [
      '0 UPDATE_IN_PROGRESS demo User Initiated',
      '0 UPDATE_COMPLETE_CLEANUP_IN_PROGRESS demo',
      '0 UPDATE_COMPLETE demo',
    ]);
    assert.equal(stack.update, null);
  });
}

test('T42: a changed DeletionPolicy emits an event without calling a handler', () => {
  const { lines, calls, stack } = runUpdate(
    { A: ONE },
    { A: { ...ONE, deletionPolicy: 'Retain' } },
  );
  assert.deepEqual([calls, lines[1]], [[], '0 UPDATE_COMPLETE A']);
  assert.equal(stack.model.resources['A']?.deletionPolicy, 'Retain');
});

test('L31: updates dependents before deleting a replaced resource', () => {
  const { calls } = runUpdate(
    { A: {}, B: REF('A'), C: REF('B') },
    { A: OTHER, B: REF('A'), C: REF('B') },
  );
  assert.deepEqual(calls, ['create A', 'update B', 'delete A']);
});

const OTHER_ID = { ...TWO, updateReplaces: true } as const;

test('C24: cleanup deletes a resource that its provider replaced', () => {
  const { calls, lines, stack } = runUpdate({ A: ONE, B: REF('A') }, { A: OTHER_ID, B: REF('A') });
  assert.deepEqual(calls, ['update A', 'update B', 'delete A']);
  assert.deepEqual(
    lines.filter((line) => line.endsWith('A') || line.includes('physical')),
    [
      '0 UPDATE_IN_PROGRESS A',
      '0 UPDATE_IN_PROGRESS A Requested update required the provider to create a new physical resource',
      '0 UPDATE_COMPLETE A',
      '0 DELETE_IN_PROGRESS A',
      '0 DELETE_COMPLETE A',
    ],
  );
  assert.equal(stack.resources['A']?.physicalId, 'a-1+');
});

test("C24, L37: rollback deletes a provider's replacement", () => {
  const bad = { ...REF('A'), createFails: 'after-id' } as const;
  const { run, stack } = runUpdate({ A: ONE }, { A: OTHER_ID, Bad: bad });
  assert.equal(stack.status, 'UPDATE_ROLLBACK_COMPLETE');
  assert.equal(stack.resources['A']?.physicalId, 'a-1');
  const deletions = run.events().filter(({ status }) => status === 'DELETE_COMPLETE');
  assert.deepEqual(
    deletions.map((event) => event.type === 'stack-resource' && event.physicalId),
    ['bad-2', 'a-1+'],
  );
});

test('L35: removed resources are deleted last, in reverse dependency order', () => {
  const { calls } = runUpdate({ A: {}, B: REF('A'), C: ONE }, { C: TWO, D: {} });
  assert.deepEqual(calls, ['update C', 'create D', 'delete B', 'delete A']);
});

test('A3, A10: Retain policies keep removed and replaced resources', () => {
  const keep = { deletionPolicy: 'Retain', updateReplacePolicy: 'Retain' } as const;
  const { calls, lines } = runUpdate({ A: keep, B: keep }, { B: { ...keep, ...OTHER } });
  assert.deepEqual(calls, ['create B']);
  assert.deepEqual(
    lines.filter((line) => line.includes('SKIPPED')),
    ['0 DELETE_SKIPPED A', '0 DELETE_SKIPPED B'],
  );
});

test('L37: rollback restores properties, IDs, outputs and the model', () => {
  const before = { A: ONE, B: {}, C: REF('B') };
  const run = createEngineRun({ resources: { ...before, Bad: { createFails: 'after-id' } } });
  const stack = run.create({}, undefined, before);
  run.run();
  const original = contents(stack);
  run.update(stack, { A: TWO, B: OTHER, C: REF('B'), Bad: { dependsOn: ['C'] } });
  run.run();
  assert.equal(stack.status, 'UPDATE_ROLLBACK_COMPLETE');
  assert.deepEqual(contents(stack), original);
  assert.equal(stack.update, null);
});

/** Snapshots a stack without its status fields. */
function contents({ resources, model, outputs, exports, tags }: Stack) {
  const own = Object.values(resources).map((resource) => [
    ...[resource.logicalId, resource.physicalId],
    ...[resource.properties, resource.model],
  ]);
  return structuredClone({ own, model, outputs, exports, tags });
}

test('L38, L39: a failed rollback can be continued', () => {
  const bad = { createFails: 'before-id', dependsOn: ['A'] } as const;
  const { stack, run } = runUpdate(
    { A: { ...ONE, updateFails: 'later' } },
    { A: { ...TWO, updateFails: 'later' }, Bad: bad },
  );
  assert.equal(stack.status, 'UPDATE_ROLLBACK_FAILED');
  assert.equal(stack.statusReason, 'The following resource(s) failed to update: [A]. ');
  run.rollBack(stack, ['A']);
  run.run();
  assert.equal(stack.status, 'UPDATE_ROLLBACK_COMPLETE');
  assert.deepEqual(stack.resources['A']?.properties, ONE.properties);
});

test('L39: a continued rollback skips restored resources', () => {
  const failing = { updateFails: 'later', dependsOn: ['A'] } as const;
  const { stack, run } = runUpdate(
    { A: ONE, B: { ...ONE, ...failing } },
    { A: TWO, B: { ...TWO, ...failing }, Bad: { createFails: 'before-id', dependsOn: ['B'] } },
  );
  assert.equal(stack.status, 'UPDATE_ROLLBACK_FAILED');
  const calls = run.calls.length;
  run.rollBack(stack, ['B']);
  run.run();
  assert.equal(stack.status, 'UPDATE_ROLLBACK_COMPLETE');
  assert.deepEqual(run.calls.slice(calls), []);
  assert.deepEqual(stack.resources['A']?.properties, ONE.properties);
});

test('L44: deletes all resources after a failed rollback', () => {
  const bad = { createFails: 'before-id', dependsOn: ['A', 'B', 'New'] } as const;
  const failing = { updateFails: 'later' } as const;
  const { stack, run } = runUpdate(
    { A: { ...ONE, ...failing }, B: { dependsOn: ['A'] } },
    { A: { ...TWO, ...failing }, B: { ...OTHER, dependsOn: ['A'] }, New: {}, Bad: bad },
  );
  assert.equal(stack.status, 'UPDATE_ROLLBACK_FAILED');
  const created = run.calls.filter(({ handler }) => handler === 'create').length;
  run.delete(stack);
  run.run();
  assert.equal(stack.status, 'DELETE_COMPLETE');
  const deleted = run.calls.filter(({ handler }) => handler === 'delete').length;
  assert.equal(deleted, created - 1, 'deletes every resource that was created');
});

const BAD = { updateFails: 'first', ...TWO } as const;

const partialUpdates: readonly {
  what: string;
  before: Resources;
  after: Resources;
  order: string;
}[] = [
  {
    what: 'removed resources',
    before: { Group: {}, Web: { ...REF('Group'), ...BAD, properties: { Free: { Ref: 'Group' } } } },
    after: { Web: BAD },
    order: 'Web Group',
  },
  {
    what: 'resources that the update did not reach',
    before: { Group: {}, Bad: ONE, Web: { ...REF('Group'), dependsOn: ['Group', 'Bad'] } },
    after: { Group: {}, Bad: BAD, Web: { ...TWO, dependsOn: ['Bad'] } },
    order: 'Web Group Bad',
  },
  {
    what: 'updated resources',
    before: { Group: ONE, Web: ONE, Bad: ONE },
    after: { Group: ONE, Web: { ...REF('Group') }, Bad: { ...BAD, dependsOn: ['Web'] } },
    order: 'Bad Web Group',
  },
  {
    what: 'reversed dependencies',
    before: { A: ONE, B: { ...ONE, dependsOn: ['A'] }, Bad: ONE },
    after: { A: REF('B'), B: ONE, Bad: { ...BAD, dependsOn: ['A'] } },
    order: 'Bad A B',
  },
];

for (const { what, before, after, order } of partialUpdates) {
  test(`L44: deleting an UPDATE_FAILED stack keeps the order of ${what}`, () => {
    const slow = Object.entries({ ...before, ...after }).map(([id, resource]) => {
      return [id, { ...resource, deleteTakes: 5 }] as const;
    });
    const run = createEngineRun({ resources: Object.fromEntries(slow) });
    const stack = run.create({}, undefined, before);
    run.run();
    run.update(stack, after, { onFailure: 'DO_NOTHING' });
    run.run();
    assert.equal(stack.status, 'UPDATE_FAILED');
    run.delete(stack);
    run.run();
    assert.equal(stack.status, 'DELETE_COMPLETE');
    const deletions = run.events().filter(({ status }) => status === 'DELETE_COMPLETE');
    const ids = deletions.flatMap((event) =>
      event.type === 'stack-resource' ? event.logicalId : [],
    );
    assert.equal(ids.join(' '), order);
  });
}

test('L40: without rollback, the stack stays UPDATE_FAILED until the next update', () => {
  const { stack, run } = runUpdate(
    { A: ONE },
    { A: TWO, New: { createFails: 'after-id' }, Free: {} },
    { onFailure: 'DO_NOTHING' },
  );
  assert.equal(stack.status, 'UPDATE_FAILED');
  const calls = run.calls.length;
  run.update(stack, { A: TWO, Free: {} }, { onFailure: 'DO_NOTHING' });
  run.run();
  assert.equal(stack.status, 'UPDATE_COMPLETE');
  assert.deepEqual(
    run.calls.slice(calls).map(({ handler, logicalId }) => `${handler} ${logicalId}`),
    ['delete New'],
  );
});

test('L40: the next update can revert the changes of a failed one', () => {
  const { stack, run } = runUpdate(
    { A: ONE },
    { A: TWO, New: { createFails: 'after-id' } },
    { onFailure: 'DO_NOTHING' },
  );
  run.update(stack, { A: ONE }, { onFailure: 'DO_NOTHING' });
  run.run();
  assert.equal(stack.status, 'UPDATE_COMPLETE');
  assert.deepEqual(stack.resources['A']?.properties, ONE.properties);
});

test('L40: an UPDATE_FAILED stack rolls back to its last stable state', () => {
  const { stack, run } = runUpdate(
    { A: ONE },
    { A: TWO, New: { createFails: 'after-id' } },
    { onFailure: 'DO_NOTHING' },
  );
  run.update(stack, { A: { properties: { Free: 3 } }, New: {} }, { onFailure: 'DO_NOTHING' });
  run.run();
  assert.equal(stack.status, 'UPDATE_FAILED');
  run.rollBack(stack);
  run.run();
  assert.equal(stack.status, 'UPDATE_ROLLBACK_COMPLETE');
  assert.deepEqual(Object.keys(stack.resources), ['A']);
  assert.deepEqual(stack.resources['A']?.properties, ONE.properties);
});

test('L40: rejects replacement when rollback is disabled', () => {
  const { lines, calls } = runUpdate({ A: {} }, { A: OTHER }, { onFailure: 'DO_NOTHING' });
  assert.deepEqual(calls, []);
  assert.equal(
    lines.at(-2),
    '0 UPDATE_FAILED A Replacement type updates not supported on stack with disable-rollback.',
  );
});

test('L34: a wait condition cannot be updated or replaced', () => {
  const type = 'AWS::CloudFormation::WaitCondition';
  for (const changed of [TWO, OTHER]) {
    const { lines, calls } = runUpdate({ A: { ...ONE, type } }, { A: { ...changed, type } });
    assert.deepEqual(calls, []);
    assert(lines.includes(`0 UPDATE_FAILED A Update to resource type ${type} is not supported`));
    assert.equal(lines.at(-1), '0 UPDATE_ROLLBACK_COMPLETE demo');
  }
});

const EXPORT: { readonly [name: string]: OutputModel } = {
  O: { value: { Ref: 'A' }, exportName: 'imported' },
};

test('C12: an export that is imported keeps its value', () => {
  const run = createEngineRun({ resources: { A: {} }, outputs: EXPORT });
  const stack = run.create();
  run.run();
  const { exports } = stack;
  run.update(stack, { A: OTHER });
  run.run();
  assert.equal(stack.status, 'UPDATE_ROLLBACK_COMPLETE');
  assert.deepEqual(stack.exports, exports);
  assert(
    run
      .events()
      .some(({ statusReason = '' }) =>
        /Cannot update export imported as it is in/.test(statusReason),
      ),
  );
});

test('L42: an interrupted update rolls back', () => {
  const run = createEngineRun({ resources: { A: { ...ONE, updateTakes: 'never' }, New: {} } });
  const stack = run.create({}, undefined, { A: ONE });
  run.run();
  run.update(stack, { A: TWO, New: {} });
  run.run(5);
  run.interrupt();
  run.run();
  assert.equal(stack.status, 'UPDATE_ROLLBACK_COMPLETE');
  assert.deepEqual(Object.keys(stack.resources), ['A']);
});

/** A create-only reference, like the cluster of a service. */
const movedTo = (logicalId: string) => ({
  properties: { Fixed: { Ref: logicalId } },
  dependsOn: [logicalId],
});

test('L31: deletes a replaced resource before its removed dependency', () => {
  const { calls } = runUpdate({ Old: {}, A: movedTo('Old') }, { New: {}, A: movedTo('New') });
  assert.deepEqual(calls.filter((call) => call.startsWith('delete')).map(getLogicalId), [
    'A',
    'Old',
  ]);
});

test('L37: rollback deletes a replacement before its new dependency', () => {
  const { calls, stack } = runUpdate(
    { Old: {}, A: movedTo('Old') },
    { New: {}, A: movedTo('New'), Bad: { createFails: 'before-id', dependsOn: ['A'] } },
  );
  assert.equal(stack.status, 'UPDATE_ROLLBACK_COMPLETE');
  assert.deepEqual(calls.filter((call) => call.startsWith('delete')).map(getLogicalId), [
    'A',
    'New',
  ]);
});

test('L40: deletion respects dependencies from several failed attempts', () => {
  const bad = { createFails: 'before-id' } as const;
  const run = createEngineRun({ resources: { A: {}, B: REF('A'), C: REF('B'), Bad: bad } });
  const stack = run.create({}, undefined, { First: {} });
  run.run();
  const attempts: readonly Resources[] = [
    { First: {}, A: {}, B: REF('A'), Bad: { ...bad, dependsOn: ['B'] } },
    { First: {}, C: {}, Bad: bad },
    { First: {}, B: REF('C'), C: { dependsOn: ['Bad'] }, Bad: bad },
  ];
  for (const resources of attempts) {
    run.update(stack, resources, { onFailure: 'DO_NOTHING' });
    run.run();
    assert.equal(stack.status, 'UPDATE_FAILED');
  }
  // The baseline for the next attempt.
  const { model } = toDeployedStack(stack, run.turn.registry);
  const deployed = Object.values(model.resources).map(({ logicalId, dependsOn }) => {
    return `${logicalId} ${dependsOn}`;
  });
  assert.deepEqual(deployed.sort(), ['A ', 'B A', 'Bad ', 'C ', 'First ']);
  const called = run.calls.length;
  run.delete(stack);
  run.run();
  assert.equal(stack.status, 'DELETE_COMPLETE');
  const deleted = run.calls.slice(called).map(({ logicalId }) => logicalId);
  assert.ok(deleted.indexOf('B') < deleted.indexOf('A'), deleted.join());
});

test('L13: cleanup does not change the status of the replacement', () => {
  const run = createEngineRun({ resources: { A: { deleteTakes: 60 } } });
  const stack = run.create();
  run.run();
  run.update(stack, { A: OTHER });
  run.run(30);
  assert.equal(run.events().at(-1)?.status, 'DELETE_IN_PROGRESS');
  const [a] = Object.values(stack.resources);
  assert.equal(a?.status, 'UPDATE_COMPLETE');
});

test('R2: a type without an update handler is replaced by every change', () => {
  const run = createEngineRun({ resources: { A: ONE } });
  const stack = run.create();
  run.run();
  const { update: _, ...provider } = run.turn.getProvider(stack, 'AWS::SNS::Topic');
  const turn = Object.create(run.turn, {
    getProvider: { value: () => provider },
  }) as EngineContext;
  updateStack(turn, stack, {
    tags: {},
    onFailure: 'ROLLBACK',
    model: buildStackModel({ A: TWO }, {}),
  });
  const calls = run.calls.length;
  stepEngine(turn);
  assert.deepEqual(
    run.calls.slice(calls).map(({ handler }) => handler),
    ['create'],
  );
});
