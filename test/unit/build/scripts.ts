import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { pathToFileURL } from 'node:url';
import { ROOT } from '../../support/root.ts';

export const importScript = (name: string) =>
  import(pathToFileURL(join(ROOT, 'scripts', name)).href);

export function enterDirectory(t: TestContext, getDirectory: () => string): void {
  const previous = process.cwd();
  t.after(() => process.chdir(previous));
  process.chdir(getDirectory());
}
