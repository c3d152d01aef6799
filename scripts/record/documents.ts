import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { FIXTURES } from '../../test/compatibility/state-fixtures.ts';
import { startStubAccount } from '../../test/support/stub-account.ts';
import type { Recording } from './recording.ts';

/** Records the files that users keep for `explain`: result documents and saved evidence. */
export async function recordDocuments({
  project,
  start,
  save,
  saveJson,
}: Recording): Promise<void> {
  const saveResult = async (name: string, args: string): Promise<void> => {
    const output = await text(start(`${args} --output json`).child.stdout);
    saveJson(name, JSON.parse(output.replaceAll(project, '/project')));
  };
  cpSync(join(FIXTURES, 'project'), project, { recursive: true });
  await saveResult('check.json', 'check --config every-key.yml --environment prod');

  const cleanups: (() => void)[] = [];
  const { request } = await startStubAccount({ after: (fn) => cleanups.push(fn as () => void) });
  try {
    const options = `--region ${request.region} --endpoint-url ${request.endpointUrl}`;
    await saveResult('explain.json', `explain web --from-aws --save evidence ${options}`);
    save('evidence');
  } finally {
    for (const cleanup of cleanups) cleanup();
  }
}
