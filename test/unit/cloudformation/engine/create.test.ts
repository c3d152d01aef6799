import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { TypeFacts } from '../../../../src/cloudformation/schemas/index.ts';
import {
  createEngineRun,
  secondsAt,
  summarizeEvents,
  type TestResource,
} from '../../../support/engine-run.ts';

type Resources = { readonly [logicalId: string]: TestResource };

const ROLLBACK = 'Rollback requested by user.';

function runCreate(
  resources: Resources,
  request: Parameters<ReturnType<typeof createEngineRun>['create']>[0] = {},
) {
  const run = createEngineRun({ resources });
  const stack = run.create(request);
  run.run();
  return { run, stack, lines: summarizeEvents(run.events()) };
}

function filterLines(lines: readonly string[], ...names: readonly string[]): readonly string[] {
  return lines.filter((line) => names.includes(line.split(' ')[2] ?? ''));
}

test('L14: a resource emits CREATE_IN_PROGRESS without and then with its ID, then CREATE_COMPLETE', () => {
  const { run, lines } = runCreate({ A: { createTakes: 5 } });
  assert.deepEqual(filterLines(lines, 'A'), [
    '0 CREATE_IN_PROGRESS A',
    '0 CREATE_IN_PROGRESS A Resource creation Initiated',
    '5 CREATE_COMPLETE A',
  ]);
  const ids = run.events().flatMap((event) => ('physicalId' in event ? [event.physicalId] : []));
  assert.deepEqual(ids, ['', 'a-1', 'a-1']);
});

test('L10: simultaneous events have unique IDs', () => {
  const { run } = runCreate({ A: { createTakes: 0, configurationComplete: true }, B: {} });
  const ids = run.events().flatMap((event) => ('eventId' in event ? [event.eventId] : []));
  assert.equal(new Set(ids).size, ids.length);
  assert.equal(ids[1], 'A-CREATE_IN_PROGRESS-2000-01-01T00:00:00.000Z');
  assert.equal(ids[2], 'A-CREATE_IN_PROGRESS-2000-01-01T00:00:00.001Z');
});

test('0.6: a handler rejection fails the resource after its first event', () => {
  const { lines } = runCreate({ A: { createFails: 'before-id' } });
  assert.equal(filterLines(lines, 'A')[0], '0 CREATE_IN_PROGRESS A');
  assert.match(
    filterLines(lines, 'A')[1] ?? '',
    /^0 CREATE_FAILED A Resource handler returned message/,
  );
});

test('L16: a dependent starts at CONFIGURATION_COMPLETE, not at CREATE_COMPLETE', () => {
  const { lines } = runCreate({
    Service: { createTakes: 100, configurationComplete: true },
    Alarm: { dependsOn: ['Service'] },
  });
  assert.deepEqual(filterLines(lines, 'Alarm', 'demo'), [
    '0 CREATE_IN_PROGRESS demo User Initiated',
    '0 CREATE_IN_PROGRESS Alarm',
    '0 CREATE_IN_PROGRESS Alarm Resource creation Initiated',
    '0 CREATE_COMPLETE Alarm',
    '0 CREATE_IN_PROGRESS demo Eventual consistency check initiated',
    '100 CREATE_COMPLETE demo',
  ]);
});

test('L16: without CONFIGURATION_COMPLETE, a dependent starts at CREATE_COMPLETE', () => {
  const { lines } = runCreate({ Service: { createTakes: 100 }, Alarm: { dependsOn: ['Service'] } });
  assert.deepEqual(filterLines(lines, 'Alarm', 'demo'), [
    '0 CREATE_IN_PROGRESS demo User Initiated',
    '100 CREATE_IN_PROGRESS Alarm',
    '100 CREATE_IN_PROGRESS Alarm Resource creation Initiated',
    '100 CREATE_COMPLETE Alarm',
    '100 CREATE_COMPLETE demo',
  ]);
});

test('L16: a failed dependent cancels a stabilizing service', () => {
  const { lines } = runCreate({
    Service: { createTakes: 'never', configurationComplete: true },
    Alarm: { dependsOn: ['Service'], createTakes: 2, createFails: 'before-id' },
  });
  assert.equal(
    filterLines(lines, 'Service')[3],
    '2 CREATE_FAILED Service Resource creation cancelled',
  );
  assert.equal(lines.at(-1), '2 ROLLBACK_COMPLETE demo');
});

test('L16: a dependent waits for all of its dependencies', () => {
  const { lines } = runCreate({
    A: { createTakes: 5, configurationComplete: true },
    B: { createTakes: 9 },
    C: { dependsOn: ['A', 'B'] },
  });
  assert.equal(filterLines(lines, 'C')[0], '9 CREATE_IN_PROGRESS C');
});

test('L18: a stack without resources completes immediately', () => {
  assert.deepEqual(runCreate({}).lines, [
    '0 CREATE_IN_PROGRESS demo User Initiated',
    '0 CREATE_COMPLETE demo',
  ]);
});

test('L20: cancels siblings in flight and emits nothing for unstarted resources', () => {
  const { lines, run } = runCreate({
    Bad: { createTakes: 3, createFails: 'after-id' },
    Slow: { createTakes: 60 },
    Done: { createTakes: 1 },
    Later: { dependsOn: ['Slow'] },
  });
  assert.deepEqual(filterLines(lines, 'Later'), []);
  assert(lines.includes('3 CREATE_FAILED Slow Resource creation cancelled'));
  const reason = `The following resource(s) failed to create: [Bad, Slow]. ${ROLLBACK}`;
  assert(lines.includes(`3 ROLLBACK_IN_PROGRESS demo ${reason}`));
  assert.equal(run.calls.filter(({ logicalId }) => logicalId === 'Later').length, 0);
});

test('L21: only the first failure has a cause, not the canceled resources', () => {
  const { run } = runCreate({
    Bad: { createTakes: 3, createFails: 'after-id' },
    Slow: { createTakes: 60 },
  });
  const causes = run.events().flatMap((event) => (event.cause === undefined ? [] : [event]));
  assert.equal(causes.length, 1);
  assert.deepEqual(causes[0]?.cause, { reason: 'it went wrong', source: 'handler' });
  assert(causes[0]?.type === 'stack-resource' && causes[0].logicalId === 'Bad');
});

test('L22: rollback deletes in reverse order; a resource without an ID emits only DELETE_COMPLETE', () => {
  const { lines } = runCreate({
    A: { deleteTakes: 1 },
    B: { dependsOn: ['A'], deleteTakes: 1 },
    C: { dependsOn: ['B'], createFails: 'before-id' },
  });
  assert.deepEqual(lines.slice(-7), [
    `0 ROLLBACK_IN_PROGRESS demo The following resource(s) failed to create: [C]. ${ROLLBACK}`,
    '0 DELETE_COMPLETE C',
    '0 DELETE_IN_PROGRESS B',
    '1 DELETE_COMPLETE B',
    '1 DELETE_IN_PROGRESS A',
    '2 DELETE_COMPLETE A',
    '2 ROLLBACK_COMPLETE demo',
  ]);
});

test('L23: rollback fails if a partially created resource cannot be deleted', () => {
  const { run, lines } = runCreate({
    A: { createFails: 'after-id', deleteFails: true },
    B: { dependsOn: ['A'] },
  });
  assert.equal(filterLines(lines, 'A').filter((line) => line.includes('DELETE_FAILED')).length, 1);
  const last = run.events().at(-1);
  assert.equal(last?.status, 'ROLLBACK_FAILED');
  assert.equal(last?.statusReason, 'The following resource(s) failed to delete: [A]. ');
});

test('L24: with DO_NOTHING, independent resources complete and dependents of a failed one do not start', () => {
  const { run, lines } = runCreate(
    {
      Bad: { createTakes: 1, createFails: 'before-id' },
      Worse: { createTakes: 7, createFails: 'before-id' },
      Slow: { createTakes: 30 },
      AfterSlow: { dependsOn: ['Slow'] },
      AfterBad: { dependsOn: ['Bad'] },
    },
    { onFailure: 'DO_NOTHING' },
  );
  assert.equal(filterLines(lines, 'AfterSlow').at(-1), '30 CREATE_COMPLETE AfterSlow');
  assert.deepEqual(filterLines(lines, 'AfterBad'), []);
  assert.equal(run.events().at(-1)?.status, 'CREATE_FAILED');
  const reason = 'The following resource(s) failed to create: [Bad, Worse]. ';
  assert.equal(run.events().at(-1)?.statusReason, reason);
});

test('L25: with DELETE the stack is deleted', () => {
  const { lines, stack } = runCreate(
    { A: {}, Bad: { dependsOn: ['A'], createFails: 'before-id' } },
    { onFailure: 'DELETE' },
  );
  const reason = 'The following resource(s) failed to create: [Bad]. Delete requested by user.';
  assert(lines.includes(`0 DELETE_IN_PROGRESS demo ${reason}`));
  assert.equal(lines.at(-1), '0 DELETE_COMPLETE demo');
  assert.notEqual(stack.deletedAtMs, null);
});

test('L27: the timeout cancels what is in flight and rolls back', () => {
  const { lines, run } = runCreate(
    { Slow: { createTakes: 'never' }, Done: {} },
    { timeoutInMinutes: 10 },
  );
  const reason = `Stack creation time exceeded the specified timeout. ${ROLLBACK}`;
  assert(lines.includes('600 CREATE_FAILED Slow Resource creation cancelled'));
  assert(lines.includes(`600 ROLLBACK_IN_PROGRESS demo ${reason}`));
  const { cause } = run.events().find(({ status }) => status === 'ROLLBACK_IN_PROGRESS') ?? {};
  assert.equal(cause?.limit, 'set');
});

test('L27: with rollback disabled the timeout leaves the stack as it is', () => {
  const request = { timeoutInMinutes: 1, onFailure: 'DO_NOTHING' } as const;
  const { lines } = runCreate({ Slow: { createTakes: 'never' } }, request);
  const reason = 'Stack creation time exceeded the specified timeout.';
  assert.equal(lines.at(-1), `60 CREATE_FAILED demo ${reason}`);
});

test('L27: a create that finishes exactly at its timeout completes', () => {
  const { lines } = runCreate({ A: { createTakes: 60 } }, { timeoutInMinutes: 1 });
  assert.equal(lines.at(-1), '60 CREATE_COMPLETE demo');
});

test('L43: an interrupted create cancels resources in progress and rolls back, even with DO_NOTHING', () => {
  for (const onFailure of ['ROLLBACK', 'DO_NOTHING'] as const) {
    const run = createEngineRun({
      resources: { Done: {}, Slow: { createTakes: 100, deleteTakes: 5 } },
    });
    run.create({ onFailure });
    run.run(7);
    run.interrupt();
    run.run();
    const lines = summarizeEvents(run.events());
    assert(lines.includes('7 CREATE_FAILED Slow Resource creation cancelled'));
    assert(
      lines.includes(`7 ROLLBACK_IN_PROGRESS demo Stack creation was interrupted. ${ROLLBACK}`),
    );
    assert.equal(lines.at(-1), '12 ROLLBACK_COMPLETE demo');
  }
});

test('R5: a handler is called again after its callback delay, with its context and the same token', () => {
  const { run } = runCreate({ A: { createTakes: 150 } });
  const [first, second, ...more] = run.calls;
  assert.equal(more.length, 0);
  assert.equal(first?.callbackContext, undefined);
  assert.deepEqual(second?.callbackContext, { id: 'a-1' });
  assert.equal(secondsAt(second?.atMs ?? first?.atMs ?? run.turn.nowMs), 150);
  assert.equal(first?.token, second?.token);
});

test('R5, R18: the handler timeout counts from the first call', () => {
  const resources = {
    Early: { createTakes: 30 },
    A: { createTakes: 'never', dependsOn: ['Early'] },
  } as const;
  const run = createEngineRun({ resources, handlerTimeoutMinutes: 20 });
  run.create();
  run.run();
  const failed = run.events().find(({ status }) => status === 'CREATE_FAILED');
  const token = run.calls.find(({ logicalId }) => logicalId === 'A')?.token;
  assert.equal(
    failed?.statusReason,
    `Resource timed out waiting for completion (RequestToken: ${token})`,
  );
  assert.equal(secondsAt(failed?.atMs ?? run.turn.nowMs), 30 + 20 * 60);
  assert.equal(failed?.cause?.limit, 'default');
});

test('R6: an immediate failure without a model leaves no physical ID', () => {
  const { run } = runCreate({ A: { createFails: 'before-id' } });
  const ids = run.events().flatMap((event) => ('physicalId' in event ? [event.physicalId] : []));
  assert.deepEqual(ids, ['', '', '']);
  assert.deepEqual(
    run.calls.map(({ handler }) => handler),
    ['create'],
  );
});

test('R6: an immediate failure with a model is followed by a delete', () => {
  const { run, lines } = runCreate({ A: { createFails: 'after-id' } });
  assert.equal(filterLines(lines, 'A')[1], '0 CREATE_IN_PROGRESS A Resource creation Initiated');
  assert.deepEqual(
    run.calls.map(({ handler }) => handler),
    ['create', 'delete'],
  );
});

test("R16: the status reason of a failed handler has CloudFormation's exact format", () => {
  const { run } = runCreate({
    A: { createFails: 'after-id', errorCode: 'AlreadyExists', message: 'it exists' },
  });
  const failed = run.events().find(({ status }) => status === 'CREATE_FAILED');
  const token = run.calls[0]?.token;
  assert.equal(
    failed?.statusReason,
    `Resource handler returned message: "it exists" (RequestToken: ${token}, HandlerErrorCode: AlreadyExists)`,
  );
});

test('F1: resolves properties after their dependencies exist', () => {
  const { run } = runCreate({
    A: { createTakes: 3, attributes: { Arn: 'arn:a' } },
    B: { dependsOn: ['A'], properties: { A: { Ref: 'A' }, Arn: { 'Fn::GetAtt': ['A', 'Arn'] } } },
  });
  const call = run.calls.find(({ logicalId }) => logicalId === 'B');
  assert.deepEqual(call?.desired, { A: 'a-1', Arn: 'arn:a' });
});

test('0.5: a property that cannot be resolved fails its resource before the handler is called', () => {
  const { run, lines } = runCreate({
    A: {},
    B: { dependsOn: ['A'], properties: { X: { 'Fn::GetAtt': ['A', 'Nothing'] } } },
  });
  assert.equal(filterLines(lines, 'B')[1], "0 CREATE_FAILED B Attribute 'Nothing' does not exist");
  assert(run.calls.every(({ logicalId }) => logicalId === 'A'));
});

/** A resource type with one property: a string of at least two characters. */
const SIZED: TypeFacts = {
  typeName: 'Test::Sized',
  schema: {
    type: 'object',
    additionalProperties: false,
    required: ['Size'],
    properties: { Size: { type: 'string', minLength: 2 } },
  },
  primaryIdentifier: ['Id'],
  ref: ['Id'],
  attributes: [],
  readOnly: [],
  createOnly: [],
  conditionalCreateOnly: [],
};

test('R20, 0.5: invalid properties fail a resource before it has an ID', () => {
  const run = createEngineRun({
    resources: { A: { properties: { Size: 'x', Other: 1 } } },
    facts: () => SIZED,
  });
  run.create();
  run.run();
  const events = run.events().filter((event) => event.type === 'stack-resource');
  const reason =
    'Properties validation failed for resource A with message:\n' +
    '#: extraneous key [Other] is not permitted\n#/Size: expected minLength: 2, actual: 1';
  assert.deepEqual(
    events.slice(0, 2).map((event) => [event.status, event.statusReason, event.physicalId]),
    [
      ['CREATE_IN_PROGRESS', undefined, ''],
      ['CREATE_FAILED', reason, ''],
    ],
  );
  assert.equal(run.calls.length, 0);
});

test('L3, R23: a lenient type drops an unknown key with a warning', () => {
  const run = createEngineRun({
    resources: { A: { properties: { Size: 'xl', size: 1 } } },
    facts: () => ({ ...SIZED, lenient: true }),
  });
  run.create();
  run.run();
  const event = run.events().find(({ detailedStatus }) => detailedStatus === 'VALIDATION_FAILED');
  assert.match(String(event?.statusReason), /^Resource template validation failed for resource A /);
  assert.equal(event?.status, 'CREATE_IN_PROGRESS');
  assert.deepEqual(run.calls[0]?.desired, { Size: 'xl' });
  assert.equal(run.events().at(-1)?.status, 'CREATE_COMPLETE');
});

test('0.4: a preflight failure rolls back, or fails with DO_NOTHING', () => {
  const preflightFailure = 'No export named vpc found';
  const rolledBack = runCreate({ A: {} }, { preflightFailure });
  assert.deepEqual(rolledBack.lines.slice(1), [
    `0 ROLLBACK_IN_PROGRESS demo ${preflightFailure}. ${ROLLBACK}`,
    '0 ROLLBACK_COMPLETE demo',
  ]);
  const failed = runCreate({ A: {} }, { preflightFailure, onFailure: 'DO_NOTHING' });
  assert.equal(failed.lines.at(-1), `0 CREATE_FAILED demo ${preflightFailure}.`);
  assert.equal(failed.run.calls.length, 0);
});

test('identical runs give identical records', () => {
  const build = () =>
    runCreate({ A: { createTakes: 3 }, B: { dependsOn: ['A'], createFails: 'after-id' } });
  assert.equal(JSON.stringify(build().run.turn.record), JSON.stringify(build().run.turn.record));
});

test('L19: handler calls and steps scale linearly to 500 resources', () => {
  const build = (count: number) =>
    Object.fromEntries(
      Array.from({ length: count }, (_, at) => [`R${at}`, { createTakes: at + 1, deleteTakes: 1 }]),
    );
  for (const count of [250, 500]) {
    const { run, stack } = runCreate(build(count));
    assert.equal(run.calls.length, 2 * count);
    assert(run.rounds() <= count + 5, `${run.rounds()} rounds for ${count} instants`);
    run.delete(stack);
    const before = run.rounds();
    run.run();
    assert.equal(run.calls.length, 4 * count);
    assert(run.rounds() - before <= 5);
  }
});
