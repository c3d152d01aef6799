// @slow
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { FAULTS, TIERS } from '../../support/generated-application.ts';
import {
  checkProject,
  generateProject,
  type Layout,
  LINKS,
  listNewCodes,
  ONE_TEMPLATE,
} from '../../support/generated-project.ts';

const LAYOUTS: readonly Omit<Layout, 'cuts'>[] = [
  ...LINKS.map((link) => ({ link })),
  { link: 'exports', source: 'nothing' },
  { link: 'parameters', source: 'script' },
  { link: 'nesting', source: 'script', nesting: 'deep' },
  { link: 'nesting', source: 'nothing', nesting: 'sam' },
];

describe('a generated project', () => {
  for (const layout of LAYOUTS) {
    test(`is stable without warnings in the layout ${Object.values(layout).join(', ')}`, (t) => {
      const { result } = checkProject(
        t,
        generateProject({ name: 'shop', layout: { ...layout, cuts: TIERS } }),
      );
      assert.deepEqual(
        [result.verdict, listNewCodes(result), result.inventions],
        ['stable', [], []],
      );
      const parents = Number(layout.link === 'nesting') + Number(layout.nesting === 'deep');
      assert.equal(result.stacks.length, TIERS.length + parents);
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
