import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEngineRun, type RunOptions, summarizeEvents } from '../../../support/engine-run.ts';

const OUT = { Name: { value: 'a', exportName: 'name' } };
const QUEUE = { Queue: { Id: 'q-1' } };

function setUp(resources: RunOptions['resources']) {
  const engine = createEngineRun({ resources: { Topic: {}, ...resources }, outputs: OUT });
  const stack = engine.create({}, 'demo', { Topic: {} });
  engine.run();
  const before = engine.events().length;
  const getLines = () => summarizeEvents(engine.events().slice(before));
  return { engine, stack, getLines };
}

test('C11: imports a resource and updates it to match the template', () => {
  const { engine, stack, getLines } = setUp({ Queue: { updateTakes: 3 } });
  engine.importResources('demo', QUEUE, { Topic: {}, Queue: { properties: { Delay: 1 } } });
  engine.run();
  assert.deepEqual(getLines(), [
    '0 IMPORT_IN_PROGRESS demo User Initiated',
    '0 IMPORT_IN_PROGRESS Queue Resource import started.',
    '0 IMPORT_IN_PROGRESS Queue',
    '0 IMPORT_COMPLETE Queue Resource import completed.',
    '0 UPDATE_IN_PROGRESS Queue Apply stack-level tags to imported resource if applicable.',
    '3 UPDATE_COMPLETE Queue',
    '3 IMPORT_COMPLETE demo',
  ]);
  const ids = Object.values(stack.resources).map(({ physicalId }) => physicalId);
  assert.deepEqual(ids, ['topic-1', 'q-1']);
  assert.deepEqual(stack.exports, { name: 'a' });
  assert.deepEqual(
    engine.calls.map(({ handler, logicalId }) => `${handler} ${logicalId}`),
    ['create Topic', 'update Queue', 'update Queue'], // The second update is the callback.
  );
});

test('C11: imports resources in dependency order', () => {
  const { engine, getLines } = setUp({});
  const imports = { ...QUEUE, Rule: { Id: 'r-1' } };
  engine.importResources('demo', imports, { Topic: {}, Rule: { dependsOn: ['Queue'] }, Queue: {} });
  engine.run();
  const complete = getLines().filter((line) => line.includes(' UPDATE_COMPLETE '));
  assert.deepEqual(complete, ['0 UPDATE_COMPLETE Queue', '0 UPDATE_COMPLETE Rule']);
});

test('C11: an import that fails leaves the resource in the account, and the stack as it was', () => {
  const { engine, stack, getLines } = setUp({ Queue: { updateFails: 'first' } });
  engine.importResources('demo', QUEUE, { Topic: {}, Queue: {} });
  engine.run();
  assert.deepEqual(getLines().slice(-2), [
    '0 IMPORT_ROLLBACK_IN_PROGRESS demo The following resource(s) failed to import: [Queue].',
    '0 IMPORT_ROLLBACK_COMPLETE demo',
  ]);
  assert.deepEqual(Object.keys(stack.resources), ['Topic']);
  assert.deepEqual(Object.keys(stack.model.resources), ['Topic']);
  assert.deepEqual(stack.exports, { name: 'a' });
  assert(engine.calls.every(({ handler }) => handler !== 'delete'));
});

test('C11: an interrupted import rolls back', () => {
  const { engine, stack, getLines } = setUp({ Queue: { updateTakes: 'never' } });
  engine.importResources('demo', QUEUE, { Topic: {}, Queue: {} });
  engine.run(5);
  engine.interrupt();
  engine.run();
  assert.deepEqual(getLines().slice(-3), [
    '5 UPDATE_FAILED Queue Resource update cancelled',
    '5 IMPORT_ROLLBACK_IN_PROGRESS demo Stack import cancelled',
    '5 IMPORT_ROLLBACK_COMPLETE demo',
  ]);
  assert.deepEqual(Object.keys(stack.resources), ['Topic']);
});

test('C11: an import can create the stack, which then owns the resource', () => {
  const engine = createEngineRun({ resources: {} });
  const stack = engine.importResources('new', QUEUE, { Queue: {} });
  engine.run();
  assert.equal(stack.status, 'IMPORT_COMPLETE');
  engine.delete(stack);
  engine.run();
  assert.equal(stack.status, 'DELETE_COMPLETE');
  assert.deepEqual(engine.calls.at(-1)?.handler, 'delete');
});
