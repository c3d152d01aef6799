import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { FAULTS, TIERS } from '../../support/generated-application.ts';
import {
  checkProject,
  generateProject,
  LINKS,
  listNewCodes,
  ONE_TEMPLATE,
} from '../../support/generated-project.ts';

describe('a generated project', () => {
  for (const link of LINKS) {
    test(`is stable without warnings if its stacks are linked through ${link}`, (t) => {
      const { result } = checkProject(
        t,
        generateProject({ name: 'shop', layout: { link, cuts: TIERS } }),
      );
      assert.deepEqual(
        [result.verdict, listNewCodes(result), result.inventions],
        ['stable', [], []],
      );
      assert.equal(result.stacks.length, link === 'nesting' ? 6 : 5);
    });
  }

  for (const { name, code, severity, apply } of FAULTS) {
    test(`has only ${code} with the fault "${name}"`, (t) => {
      const files = generateProject({ name: 'shop', layout: ONE_TEMPLATE, edits: [apply] });
      const { result } = checkProject(t, files);
      const { severity: actual } = result.diagnosis.find((one) => one.code === code) ?? {};
      assert.deepEqual([listNewCodes(result), actual], [[code], severity]);
    });
  }
});
