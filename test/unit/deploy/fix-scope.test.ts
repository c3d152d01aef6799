import assert from 'node:assert/strict';
import { test } from 'node:test';
import { limitFixClaims } from '../../../src/deploy/pipeline/policy/fix-scope.ts';
import { formatFix } from '../../../src/output/render/fix-text.ts';

test('a fix promises a stable stack only if no container has failed here', () => {
  const tried = { verdict: 'stable', status: 'CREATE_COMPLETE' };
  const fixed = {
    code: 'CHECK-FAILS',
    severity: 'warning',
    fix: { summary: 'Use wget', diff: '', tried },
  };
  const describe = (...others) =>
    formatFix(limitFixClaims({ findings: [fixed, ...others] }).findings[0]).text;
  assert.match(describe(), /then stable/);
  assert.match(describe({ code: 'ONLY-HERE', severity: 'error' }), /no longer has this finding/);
});
