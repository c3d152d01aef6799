import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SIMULATION_START_MS } from '../../../../src/base/common/index.ts';
import { buildStackResult } from '../../../../src/output/result/index.ts';
import { createEngineRun, type TestResource } from '../../../support/engine-run.ts';

/** The result of a create, or of the delete that follows it. */
function resultOf(
  kind: 'CREATE' | 'DELETE',
  resources: { readonly [logicalId: string]: TestResource },
  cutOff = false,
) {
  const run = createEngineRun({ resources });
  const stack = run.create();
  run.run();
  if (kind === 'DELETE') {
    run.delete(stack);
    run.run();
  }
  return buildStackResult({
    stack,
    kind,
    record: run.turn.record,
    changes: 2,
    currentServices: [],
    startedAtMs: SIMULATION_START_MS,
    finishedAtMs: run.turn.nowMs,
    undetermined: false,
    runtime: 'simulation' as const,
    cutOff,
    paths: new Map([[stack.stackId, '']]),
  });
}

test('a failed rollback keeps the first failure and reports its own reason in `then`', () => {
  const { failure, status } = resultOf('CREATE', {
    A: { deleteFails: true },
    B: { dependsOn: ['A'], createFails: 'after-id', message: 'no room' },
  });
  assert.equal(status, 'ROLLBACK_FAILED');
  assert.deepEqual(
    [failure?.logicalId, failure?.reason, failure?.then],
    ['B', 'no room', 'it went wrong'],
  );
});

test('an operation that loses its runtime is undetermined, even after a resource has failed', () => {
  const resources = { A: { createFails: 'after-id' } } as const;
  const verdicts = [false, true].map((cutOff) => resultOf('CREATE', resources, cutOff).verdict);
  assert.deepEqual(verdicts, ['failed', 'undetermined']);
});

test('a delete has no rollback, so a second failure does not set `then`', () => {
  const { failure, status } = resultOf('DELETE', {
    A: { deleteFails: true },
    B: { deleteFails: true },
  });
  assert.equal(status, 'DELETE_FAILED');
  assert.equal(failure?.reason, 'it went wrong');
  assert.equal(failure?.then, null);
});
