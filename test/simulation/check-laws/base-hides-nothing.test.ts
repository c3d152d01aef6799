// @slow
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TIERS } from '../../support/generated-application.ts';
import { BREAKING_CHANGES, type Change, remove, rename } from '../../support/generated-changes.ts';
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
    const { one, anyLayout } = createChooser(seed);
    const part = { name: 'shop', layout: anyLayout() };
    const tier = one([TIERS[0], ...part.layout.cuts]);
    const names = one([
      {},
      { paths: { [tier]: `stacks/${tier}-stack.json`, root: 'main.json' } },
      { stackNames: part.layout.link === 'nesting' ? {} : { [tier]: `store-${tier}` } },
    ]);
    // Another stack can import the task definition, and its export could then not be renamed.
    const id = part.layout.cuts.includes('service') ? 'Orders' : 'Task';
    const tidy = one([[], [rename(id, `Web${id}`)], [remove('Orders')]]);
    const base = generateProject({ ...part, edits: setup });
    const head = generateProject({ ...part, ...names, edits: [...setup, apply, ...tidy] });
    const label = `${JSON.stringify([part.layout, names])}, ${tidy.length} more edits`;
    const plain = checkProject(t, head);
    // A key that the secret of an earlier stack lacks is only a warning, because somebody can add it.
    const faults = plain.result.diagnosis.filter(
      ({ severity, code }) =>
        severity === 'error' || (severity === 'warning' && code === 'TASK-LACKS'),
    );
    assert.notDeepEqual(faults, [], label);
    const { result, code } = checkPullRequest(t, base, head);
    const reported = listNewCodes(result);
    // A lint rule names the rejection of a new service more precisely.
    const isReported = (fault: (typeof faults)[number]): boolean =>
      reported.includes(fault.code === 'SERVICE-BEFORE-LISTENER' ? 'RESOURCE-FAILED' : fault.code);
    assert.ok(
      faults.some(isReported),
      `${listNewCodes(plain.result)} is not in [${reported}]: ${label}`,
    );
    assert.notEqual(code, 0);
    const files = result.diagnosis.flatMap(({ where }) => where?.file ?? []);
    assert.deepEqual(
      files.filter((file) => !(file in head)),
      [],
    );
  });
}
