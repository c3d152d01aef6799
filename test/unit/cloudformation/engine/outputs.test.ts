import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createEngineRun, summarizeEvents } from '../../../support/engine-run.ts';

const resources = { A: { attributes: { List: ['x', 'y'], Port: 80, Nested: { Name: 'n' } } } };

function attribute(name: string) {
  return { value: { 'Fn::GetAtt': ['A', name] } };
}

test('resolves outputs after all resources exist', () => {
  const outputs = {
    Id: { value: { Ref: 'A' } },
    Port: attribute('Port'),
    Name: attribute('Nested.Name'),
  };
  const run = createEngineRun({ resources, outputs });
  const stack = run.create();
  assert.deepEqual(stack.outputs, {});
  run.run();
  assert.deepEqual(stack.outputs, { Id: 'a-1', Port: '80', Name: 'n' });
});

test('F30: rejects a list attribute as an output', () => {
  const run = createEngineRun({ resources, outputs: { List: attribute('List') } });
  const stack = run.create();
  run.run();
  const event = run.events().find(({ status }) => status === 'ROLLBACK_IN_PROGRESS');
  assert.match(
    event?.statusReason ?? '',
    /^Template format error: Every Value member must be a string/,
  );
  assert.equal(stack.status, 'ROLLBACK_COMPLETE');
});

test('C13: an export of another stack cannot be exported again', () => {
  const outputs = { Url: { value: { Ref: 'A' }, exportName: 'url' } };
  const run = createEngineRun({ resources, outputs });
  const first = run.create({}, 'first');
  run.run();
  assert.deepEqual(first.exports, { url: 'a-1' });
  const second = run.create({}, 'second');
  run.run();
  const reason =
    'Export with name url is already exported by stack first. Rollback requested by user.';
  const event = run.events().find(({ status }) => status === 'ROLLBACK_IN_PROGRESS');
  assert.equal(event?.statusReason, reason);
  assert.equal(event?.cause?.source, 'engine');
  assert.equal(second.status, 'ROLLBACK_COMPLETE');
  assert.deepEqual([second.outputs, second.exports], [{}, {}]);
});

test('C13: a stack exports a name once', () => {
  const output = { value: { Ref: 'A' }, exportName: 'url' };
  const run = createEngineRun({ resources, outputs: { Url: output, Again: output } });
  const stack = run.create({}, 'first');
  run.run();
  const event = run.events().find(({ status }) => status === 'ROLLBACK_IN_PROGRESS');
  assert.match(
    event?.statusReason ?? '',
    /^Export with name url is already exported by stack first/,
  );
  assert.equal(stack.status, 'ROLLBACK_COMPLETE');
});

test('C13: an export is free again once its stack is deleted', () => {
  const outputs = { Url: { value: { Ref: 'A' }, exportName: 'url' } };
  const run = createEngineRun({ resources, outputs });
  const first = run.create({}, 'first');
  run.run();
  run.delete(first);
  run.run();
  const second = run.create({}, 'second');
  run.run();
  assert.equal(second.status, 'CREATE_COMPLETE');
});

const endings = [
  { onFailure: 'ROLLBACK', last: '0 ROLLBACK_COMPLETE demo' },
  { onFailure: 'DELETE', last: '0 DELETE_COMPLETE demo' },
  { onFailure: 'DO_NOTHING', last: "0 CREATE_FAILED demo Attribute 'Nothing' does not exist." },
] as const;

for (const { onFailure, last } of endings) {
  test(`an output that cannot be resolved fails the stack, with ${onFailure}`, () => {
    const run = createEngineRun({ resources, outputs: { Url: attribute('Nothing') } });
    const stack = run.create({ onFailure });
    run.run();
    assert.equal(summarizeEvents(run.events()).at(-1), last);
    assert.deepEqual(stack.outputs, {});
  });
}
