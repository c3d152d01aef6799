// @slow
// Law: `check` has every error and warning that `validate` has for a changed template.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { overcastJson } from '../../support/command.ts';
import { sampleCases } from '../../support/seeds.ts';
import { createRepository } from '../check/sample-repository.ts';
import { buildProject, CASES, isUpdate, TEMPLATE } from './cases.ts';

const SAMPLES = Object.entries(CASES).filter(
  ([, one]) => !(one.reason || one.calls || one.files || one.hiddenFiles || isUpdate(one)),
);

for (const [name, sample] of sampleCases(
  SAMPLES,
  ([code], index) => index % 6 === 0 || code === 'ECS-ROLLOUT-HOLDS',
))
  test(`${name}: check has the findings of validate`, (t) => {
    const head = buildProject(sample, 'failing');
    const directory = createRepository(t, buildProject(sample, 'corrected'), head);
    const list = (...command: string[]) => overcastJson(command, directory).result.diagnosis;
    const expected = list('validate', TEMPLATE, '--invent').filter(
      ({ severity }) => severity !== 'note',
    );
    // An update has no fault of a first creation.
    const found = [...list('check'), ...list('check', '--base', 'HEAD')];
    const missing = expected.filter((one) => !found.some(({ code }) => code === one.code));
    assert.deepEqual(
      missing.map(({ code, title }) => `${code} ${title}`),
      [],
    );
  });
