import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';

/** Writes files into a directory that is removed when the test ends. */
export function writeProjectFolder(
  t: TestContext,
  files: { readonly [path: string]: string | Uint8Array },
): string {
  const directory = mkdtempSync(join(tmpdir(), 'overcast-project-'));
  t.after(() => rmSync(directory, { recursive: true, force: true }));
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    writeFileSync(join(directory, path), content);
  }
  return directory;
}
