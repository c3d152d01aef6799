import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assertDefined } from '../../../../src/base/common/index.ts';
import { renderResult } from '../../../../src/output/render/index.ts';
import { FAILING, FAILING_SERVICE, STABLE } from './documents.ts';

function renderWithReplacement(uptimeMs: number, result = FAILING): string {
  const exited = assertDefined(FAILING_SERVICE.tasks[0], 'the service has tasks');
  const replacement = {
    ...exited,
    lastStatus: 'RUNNING',
    stopCode: null,
    startedAt: new Date(Date.parse(FAILING_SERVICE.at) - uptimeMs).toISOString(),
    stoppingAt: null,
    stoppedAt: null,
  };
  const services = [{ ...FAILING_SERVICE, runningCount: 1, tasks: [replacement, exited, exited] }];
  const stacks = result.stacks.map((stack) => ({ ...stack, services }));
  return renderResult({ ...result, stacks }, { color: 0, verbose: false, width: undefined });
}

test('a task in a crash loop counts as running only after it outlives those that exited', () => {
  assert.match(renderWithReplacement(500), /0 of 1 running, 1 restarting after repeated exits/);
  assert.match(renderWithReplacement(10_000), /1 of 1 running\n/);
  assert.match(renderWithReplacement(500, STABLE), /1 of 1 running\n/);
});
