import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { createTempDir, overcastJson } from '../support/command.ts';
import { restoreFixture } from './state-fixtures.ts';

// Code scanning identifies an alert by this value. Another value would reopen a dismissed alert.
test('a finding has the SARIF fingerprint that release 0.3.0 gave it', (t) => {
  const project = createTempDir(t);
  restoreFixture('format-12/warnings', project);
  overcastJson('deploy --stack-name app --change-set next --report sarif=out'.split(' '), project);
  const { results } = JSON.parse(readFileSync(join(project, 'out'), 'utf8')).runs[0];
  const found = results.find(({ ruleId }: { ruleId: string }) => ruleId === 'DATA-LOSS');
  assert.deepEqual(found.partialFingerprints, { primaryLocationLineHash: '93569993aa7554f1:1' });
});
