// @slow
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BREAKING_CHANGES, type Change } from '../../support/generated-changes.ts';
import {
  checkProject,
  checkPullRequest,
  createChooser,
  generateProject,
  listNewCodes,
} from '../../support/generated-project.ts';
import { listSeeds, SEEDS } from '../../support/seeds.ts';

for (const seed of listSeeds(Math.ceil(SEEDS / 200) * BREAKING_CHANGES.length)) {
  const { name, setup = [], apply } = BREAKING_CHANGES[seed % BREAKING_CHANGES.length] as Change;
  test(`check --base reports what check reports for ${name} (SEED=${seed})`, (t) => {
    const part = { name: 'shop', layout: createChooser(seed).layout() };
    const base = generateProject({ ...part, edits: setup });
    const head = generateProject({ ...part, edits: [...setup, apply] });
    const plain = checkProject(t, head);
    // A key that the secret of an earlier stack lacks is only a warning, because somebody can add it.
    const faults = plain.result.diagnosis.filter(
      ({ severity, code }) =>
        severity === 'error' || (severity === 'warning' && code === 'TASK-LACKS'),
    );
    assert.notDeepEqual(faults, []);
    const { result, code } = checkPullRequest(t, base, head);
    const reported = listNewCodes(result);
    // A lint rule names the rejection of a new service more precisely.
    const isReported = (fault: (typeof faults)[number]): boolean =>
      reported.includes(fault.code === 'SERVICE-BEFORE-LISTENER' ? 'RESOURCE-FAILED' : fault.code);
    assert.ok(faults.some(isReported), `${listNewCodes(plain.result)} is not in [${reported}]`);
    assert.notEqual(code, 0);
    const files = result.diagnosis.flatMap(({ where }) => where?.file ?? []);
    assert.deepEqual(
      files.filter((file) => !(file in head)),
      [],
    );
  });
}
