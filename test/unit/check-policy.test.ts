import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { formatCheckPolicy } from '../support/check-policy.ts';
import { assertGoldenFile } from '../support/golden.ts';
import { ROOT } from '../support/root.ts';

test('the guide has the policy that the readers declare', () => {
  const file = join(ROOT, 'docs/reference/account.md');
  const guide = readFileSync(file, 'utf8');
  const start = guide.indexOf('```json\n', guide.indexOf('## Permissions')) + '```json\n'.length;
  const end = guide.indexOf('\n```', start);
  assertGoldenFile(file, guide, guide.slice(0, start) + formatCheckPolicy() + guide.slice(end));
});
