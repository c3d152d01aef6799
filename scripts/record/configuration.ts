import { cpSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { CHECKS, summarizeCheck } from '../../test/compatibility/check-summary.ts';
import { FIXTURES } from '../../test/compatibility/state-fixtures.ts';
import type { Recording } from './recording.ts';

/** Records a project with the file that `check --init` writes, and with one that has every key. */
export async function recordConfiguration(recording: Recording): Promise<void> {
  const { project } = recording;
  for (const name of readdirSync(project)) rmSync(join(project, name));
  cpSync(join(FIXTURES, 'project'), project, { recursive: true });
  await recording.run('check --init');
  recording.save('.', 'project');
  const results: { [args: string]: unknown } = {};
  for (const args of CHECKS) {
    // A failed deployment is a result too, so the exit code does not matter.
    const { stdout } = recording.start(`${args} --output json`).child;
    results[args] = summarizeCheck(JSON.parse(await text(stdout)));
  }
  recording.saveJson('results.json', results);
}
