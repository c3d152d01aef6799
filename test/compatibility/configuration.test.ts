import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createTempDir, overcastJson } from '../support/command.ts';
import { summarizeCheck } from './check-summary.ts';
import { copyFixture, listFixtures, readFixtureFile } from './state-fixtures.ts';

for (const fixture of listFixtures('configuration')) {
  for (const [args, expected] of Object.entries(readFixtureFile(fixture, 'results.json'))) {
    test(`${fixture}: "${args}" deploys the same stacks with the same values as the release`, (t) => {
      const project = createTempDir(t);
      copyFixture(`${fixture}/project`, project);
      assert.deepEqual(summarizeCheck(overcastJson(args.split(' '), project).result), expected);
    });
  }
}
