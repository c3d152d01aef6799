import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import {
  FINDING_CHECKS,
  type RecordedCheck,
  readAlerts,
  SARIF_FILE,
  writePullRequest,
} from '../../test/compatibility/finding-identity.ts';
import type { Recording } from './recording.ts';

/** Records the result documents and SARIF fingerprints of the sample pull request. */
export async function recordFindings({ project, start, saveJson }: Recording): Promise<void> {
  for (const [name, args] of Object.entries(FINDING_CHECKS)) {
    for (const entry of readdirSync(project)) rmSync(join(project, entry), { recursive: true });
    writePullRequest(project);
    const { child, ended } = start(`${args} --output json --report sarif=${SARIF_FILE}`);
    const result = JSON.parse((await text(child.stdout)).replaceAll(project, '/project'));
    await ended;
    const alerts = readAlerts(project);
    saveJson(`${name}.json`, {
      args,
      exitCode: child.exitCode,
      alerts,
      result,
    } satisfies RecordedCheck);
  }
}
