import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OPEN_FILES_ASSUMPTION } from '../../../../src/base/common/index.ts';
import { renderLimits } from '../../../../src/output/render/check/limits.ts';

test('a short result names the limit on open files only if a container ran out of them', () => {
  const render = (text: string) =>
    renderLimits(
      {
        runtime: { kind: 'docker' },
        stacks: [],
        inventions: [],
        assumptions: [OPEN_FILES_ASSUMPTION],
        diagnosis: [{ severity: 'error', evidence: [{ source: 'container-log', text }] }],
      },
      { color: 0 },
    ).join();
  assert.match(render('Error: EMFILE: too many open files'), /limit on open files/);
  assert.equal(render('KeyError: QUEUE_URL'), '');
});
