// By default, a third of the samples are tried in one form each. SEEDS=200 tries all.
import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { sampleCases } from '../../support/seeds.ts';
import { buildProject, CASES, TEMPLATE } from './cases.ts';
import { runCase } from './run-case.ts';
import { FORMS } from './template-forms.ts';

const listSeverities = ({ diagnosis }, code) =>
  [...new Set(diagnosis.filter((one) => one.code === code).map((one) => one.severity))].sort();

const EXCEPTIONS = {
  'TEMPLATE-REFUSED with loops':
    'After a transform, the same error fails the stack as STACK-FAILED',
  'INPUT-UNUSABLE with branches': 'The argument of Fn::Transform is no property',
};

describe('a fault survives each form of its template', () => {
  const all = Object.entries(CASES)
    .filter(([, { reason }]) => !reason)
    .flatMap(([code, sample]) => Object.keys(FORMS).map((form) => ({ code, sample, form })))
    .filter(({ code, form }) => !EXCEPTIONS[`${code} with ${form}`]);
  for (const { code, sample, form } of sampleCases(all, (_, index) => index % 13 === 0))
    test(`${code} with ${form}`, async (t) => {
      const build = (one, version) => {
        const files = buildProject(one, version);
        return { ...files, [TEMPLATE]: JSON.stringify(FORMS[form](JSON.parse(files[TEMPLATE]))) };
      };
      const rewritten = await runCase(t, sample, 'failing', { build });
      assert.deepEqual(
        listSeverities(rewritten, code),
        listSeverities(await runCase(t, sample, 'failing'), code),
        rewritten.diagnosis.map((one) => `${one.code}: ${one.title}`).join('; '),
      );
    });
});
