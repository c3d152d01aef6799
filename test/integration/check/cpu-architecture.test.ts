import assert from 'node:assert/strict';
import { test } from 'node:test';
import { check } from '../../../src/index.ts';
import { createTempDir } from '../../support/command.ts';
import { createServiceResources } from '../../support/stack-folder.ts';
import { writeFiles } from './sample-project.ts';

test('an undocumented CPU architecture causes a warning', async (t) => {
  for (const [CpuArchitecture, codes] of [
    ['X86_64,', ['MAY-BE-REJECTED']],
    ['ARM64', []],
  ] as const) {
    const Resources = createServiceResources({ task: { RuntimePlatform: { CpuArchitecture } } });
    const directory = writeFiles(createTempDir(t), { 'web.json': JSON.stringify({ Resources }) });
    const { result } = await check({ directory });
    const found = result.diagnosis.filter(({ title }) => title.includes('CpuArchitecture'));
    assert.equal(result.verdict, 'stable');
    assert.deepEqual(
      found.map(({ code }) => code),
      codes,
    );
  }
});
