import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { explainFindingCode, FINDING_CODES } from '../../../src/base/findings/index.ts';
import type { ResultDocument } from '../../../src/output/result/index.ts';
import { overcast } from '../../support/command.ts';
import { assertCompleteText } from '../../support/complete-text.ts';
import { buildProject, CASES } from './cases.ts';
import { CHECK, runCase } from './run-case.ts';

/** Wildcards, open ingress, public addresses, root, and settings that delete data. */
const UNSAFE =
  /\*|FullAccess|AdministratorAccess|"CidrIp(v6)?": "[^"]*\/0"|"AssignPublicIp": "ENABLED"|Privileged|user\W+(root|0)\b|chmod|EmptyOnDelete|Policy": "Delete"/i;

const summarize = (findings: ResultDocument['diagnosis']) =>
  findings.map(({ severity, code, title }) => `${severity} ${code}: ${title}`).join('\n');

describe('the samples of findings', () => {
  test('each code has a sample, or the reason why no template causes it', () => {
    assert.deepEqual(Object.keys(CASES).sort(), [...FINDING_CODES].sort());
  });

  test('explain --code prints each code block of a sample unbroken', () => {
    for (const code of ['DOWNTIME', 'HOST-NOT-ALLOWED']) {
      const { stdout } = overcast(['explain', '--code', code]);
      assert.match(stdout, /\n\nFailing:\n\n {2}\S.+\n\nCorrected:\n\n {2}\S[^`]+$/s);
      for (const [, block = ''] of explainFindingCode(code).matchAll(/```\w+\n(.*?)```/gs))
        assert(stdout.replace(/^ {2}/gm, '').includes(block), block);
    }
  });

  for (const [code, sample] of Object.entries(CASES).filter(([, { reason }]) => !reason)) {
    test(`the failing sample of ${code} causes it`, async (t) => {
      const result = await runCase(t, sample, 'failing');
      const { diagnosis } = result;
      assertCompleteText(result);
      assert(
        diagnosis.some((one) => one.code === code),
        summarize(diagnosis),
      );
    });

    test(`the corrected sample of ${code} is stable and safe, without it or a warning`, async (t) => {
      const { diagnosis, suppressed = [], ...result } = await runCase(t, sample, 'corrected');
      const { verdict } = sample.command?.includes('validate')
        ? await runCase(t, { ...sample, command: CHECK }, 'corrected')
        : result;
      const problems = diagnosis.filter((one) => one.code === code || one.severity !== 'note');
      assert.deepEqual([verdict, summarize(problems), suppressed], ['stable', '', []]);
      assert.doesNotMatch(Object.values(buildProject(sample, 'corrected')).join('\n'), UNSAFE);
    });
  }
});
