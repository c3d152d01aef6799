// Imports nothing of the product, because the index can still name a rule that was deleted.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { assertGoldenFile } from '../../support/golden.ts';
import { ROOT } from '../../support/root.ts';

test('src/rules/all.ts is generated from the homes of the codes', () => {
  const path = join(ROOT, 'src/rules/all.ts');
  const text = readFileSync(path, 'utf8');
  const homes = readdirSync(join(ROOT, 'src/rules')).filter((name) => !name.endsWith('.ts'));
  const lines = homes.sort().map((name) => {
    const identifier = name.replace(/-(\w)/g, (_, letter) => letter.toUpperCase());
    return `export { default as ${identifier} } from './${name}/finding.ts';\n`;
  });
  assertGoldenFile(path, text, text.slice(0, text.indexOf('export')) + lines.join(''));
});
