import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isSameFailure } from '../../../../../src/features/check/simulate/starts/same-failure.ts';
import { createChooser } from '../../../../support/generated-project.ts';
import { listSeeds } from '../../../../support/seeds.ts';

const FORMATS = [
  '[ID] Error: TEXT',
  'Error: TEXT (request ID)',
  'level=error worker=ID msg="TEXT"',
];

test('what differs between two tasks of one version is no difference between versions', () => {
  for (const seed of listSeeds(30)) {
    const { one: pick } = createChooser(seed);
    const format = pick(FORMATS);
    const print = (text: string) => {
      const id = Array.from({ length: 7 }, () => pick([...'ghjkmnpqrstvwxyz'])).join('');
      return [format.replace('ID', id).replace('TEXT', text)];
    };
    const fail = (text: string) => ({
      kind: 'exit',
      container: 'web',
      exitCode: 1,
      reason: '',
      output: print(text),
      repeatedOutput: print(text),
    });
    const base = fail('the license is missing');
    assert(isSameFailure(fail('the license is missing'), base), `SEED=${seed}`);
    assert(!isSameFailure(fail('the module is missing'), base), `SEED=${seed}`);
  }
});
