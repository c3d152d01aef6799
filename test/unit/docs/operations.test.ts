import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { createHandlers } from '../../../src/features/serve/handlers.ts';
import type { LiveAccount } from '../../../src/features/serve/live-account.ts';
import { findModel } from '../../../src/features/serve/protocol/model.ts';
import { assertGoldenFile } from '../../support/golden.ts';
import { ROOT } from '../../support/root.ts';
import { readPage } from './pages.ts';

test('the list of API operations is generated from the handlers', () => {
  const page = 'docs/reference/api-operations.md';
  const items = Object.entries(createHandlers({} as LiveAccount)).map(([service, handlers]) => {
    const names = Object.keys(handlers).sort();
    for (const name of names)
      assert(findModel(service)?.operations.has(name), `AWS has no ${name}`);
    return `- **\`${service}\`:** ${names.join(', ')}\n`;
  });
  const { text } = readPage(page);
  const list = /^(?:- .*\n)+/m;
  assert.match(text, list);
  assertGoldenFile(join(ROOT, page), text, text.replace(list, items.join('')));
});
