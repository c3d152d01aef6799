import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ResultDocument } from '../../src/index.ts';
import { createTempDir, overcastJson } from '../support/command.ts';
import { summarizeResult } from '../support/stack-folder.ts';
import { copyFixture, listFixtures, readFixtureFile } from './state-fixtures.ts';

const CASES = [
  ['explain --result check.json', 'check.json'],
  ['explain --result explain.json', 'explain.json'],
  ['explain --evidence evidence', 'explain.json'],
] as const;

for (const fixture of listFixtures('documents')) {
  for (const [args, file] of CASES) {
    test(`${fixture}: "${args}" has the verdict and the findings of the release`, (t) => {
      const project = createTempDir(t);
      copyFixture(fixture, project);
      const expected: ResultDocument = readFixtureFile(fixture, file);
      const { result } = overcastJson(args.split(' '), project);
      assert.deepEqual(summarizeResult(result), summarizeResult(expected));
    });
  }
}
