import assert from 'node:assert/strict';
import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { createTempDir, overcastJson } from '../support/command.ts';
import {
  listFields,
  listFindings,
  type RecordedCheck,
  readAlerts,
  SARIF_FILE,
  writePullRequest,
} from './finding-identity.ts';
import { FIXTURES, listFixtures, readFixtureFile } from './state-fixtures.ts';

/** A later version can report more. */
function assertKeeps(current: readonly string[], released: readonly string[]): void {
  assert.notEqual(released.length, 0);
  assert.deepEqual([...new Set(released.filter((one) => !current.includes(one)))], []);
}

function runCheck(t: TestContext, args: string) {
  const project = createTempDir(t);
  writePullRequest(project);
  const output = overcastJson(`${args} --report sarif=${SARIF_FILE}`.split(' '), project);
  return { ...output, alerts: readAlerts(project) };
}

/** The releases recorded the same commands on the same project, so each command runs once. */
const checks = new Map<string, ReturnType<typeof runCheck>>();

for (const fixture of listFixtures('findings')) {
  for (const file of readdirSync(join(FIXTURES, fixture))) {
    const released: RecordedCheck = readFixtureFile(fixture, file);

    test(`${fixture}: "${released.args}" keeps its findings, JSON fields and SARIF fingerprints`, (t) => {
      const current = checks.get(released.args) ?? runCheck(t, released.args);
      checks.set(released.args, current);
      const { code, result, alerts } = current;
      assert.deepEqual([code, result.verdict], [released.exitCode, released.result.verdict]);
      assertKeeps(listFindings(result), listFindings(released.result));
      assertKeeps(listFields(result), listFields(released.result));
      // Another fingerprint would reopen a dismissed alert.
      assertKeeps(alerts, released.alerts);
    });

    test(`${fixture}: "explain --result" reads the result of "${released.args}"`, (t) => {
      const project = createTempDir(t);
      writeFileSync(join(project, file), JSON.stringify(released.result));
      const { result } = overcastJson(['explain', '--result', file], project);
      assert.equal(result.verdict, released.result.verdict);
      assertKeeps(listFindings(result), listFindings(released.result));
    });
  }
}
