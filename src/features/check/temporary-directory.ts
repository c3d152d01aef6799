import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { forgetInputs } from '../../base/common/index.ts';

/** Runs an action with a private directory, which is removed afterward. */
export async function withTemporaryDirectory<T>(
  action: (directory: string) => Promise<T>,
): Promise<T> {
  const directory = mkdtempSync(join(tmpdir(), 'overcast-cfn-'));
  try {
    return await action(directory);
  } finally {
    rmSync(directory, { recursive: true, force: true });
    forgetInputs(directory);
  }
}
