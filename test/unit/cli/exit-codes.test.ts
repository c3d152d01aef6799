import assert from 'node:assert/strict';
import { test } from 'node:test';
import { getExitCode } from '../../../src/cli/exit-codes.ts';
import type { ResultDocument } from '../../../src/output/result/index.ts';

const CASES: [Partial<ResultDocument>, number][] = [
  [{ verdict: 'stable' }, 0],
  [{ verdict: 'failed' }, 1],
  [{ verdict: 'invalid' }, 2],
  [{ verdict: 'would-hang' }, 3],
  [{ verdict: 'reverted' }, 4],
  [{ verdict: 'undetermined' }, 5],
  [{ verdict: 'stable', failedOnUnchecked: true }, 5],
  [{ verdict: 'stable', failedOnWarnings: true }, 6],
  [{ verdict: 'failed', failsLikeBase: true }, 0],
  [{ verdict: 'failed', failsLikeBase: true, failedOnUnchecked: true }, 5],
  [{ verdict: 'failed', failsLikeBase: true, failedOnWarnings: true }, 6],
];

for (const [result, code] of CASES) {
  test(`the exit code of ${JSON.stringify(result)} is ${code}`, () => {
    assert.equal(getExitCode(result as ResultDocument), code);
  });
}
