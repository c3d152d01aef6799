import assert from 'node:assert/strict';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { applyPatch } from 'diff';
import type { DeployRequest } from '../../src/deploy/requests/index.ts';
import { createWorkspace } from '../../src/deploy/workspace/workspace.ts';
import { runDeploy } from '../../src/features/stacks/deploy.ts';
import type { ResultDocument } from '../../src/output/result/index.ts';
import { writeProjectFolder } from './project-folder.ts';

type Files = { readonly [name: string]: string };

/** Deploys those of `shared.yml`, `template.yml` and `update.yml` that exist, in a new workspace. */
export async function deployFiles(
  t: TestContext,
  files: Files,
  options: Partial<DeployRequest> = {},
): Promise<ResultDocument> {
  const folder = writeProjectFolder(t, files);
  const workspace = createWorkspace();
  const results = [];
  for (const name of ['shared.yml', 'template.yml', 'update.yml'].filter((one) => one in files)) {
    const { result } = await runDeploy(workspace, {
      stackName: 'demo',
      capabilities: ['CAPABILITY_NAMED_IAM', 'CAPABILITY_AUTO_EXPAND'],
      runtime: 'simulation',
      ...('scenario.yml' in files && { scenario: join(folder, 'scenario.yml') }),
      ...options,
      ...(name === 'shared.yml' && { stackName: 'shared', parameterOverrides: {} }),
      target: join(folder, name),
    });
    results.push(result);
  }
  return results.at(-1) ?? assert.fail('there is a template');
}

/**
 * Applies the diff of each verified fix, and deploys all files again with the seed, stack name and
 * account that each number gives. That deployment tries no fixes, so it does not rely on the trials.
 *
 * @returns the summaries of the verified fixes
 */
export async function checkFixesElsewhere(
  t: TestContext,
  files: Files,
  seeds: readonly number[],
  options: Partial<DeployRequest> = {},
): Promise<readonly string[]> {
  const { diagnosis } = await deployFiles(t, files, options);
  const summaries = [];
  for (const { code, fix, where } of diagnosis) {
    if (fix === undefined) continue;
    const file = fix.file ?? where?.file ?? '';
    const name = Object.keys(files).find((one) => file.endsWith(`/${one}`)) ?? '';
    const text = applyPatch(files[name] ?? assert.fail(`${file} is an input`), `${fix.diff}\n`);
    assert.ok(text !== false, `the diff applies to ${name}`);
    for (const seed of seeds) {
      const result = await deployFiles(
        t,
        { ...files, [name]: text },
        {
          ...options,
          parameterOverrides: { ...options.parameterOverrides, ...fix.parameters },
          seed,
          stackName: `other-${seed}`,
          account: String(seed).padStart(12, '7'),
          predict: false,
          timing: 'aws',
        },
      );
      const left = result.diagnosis.filter((one) => one.code === code).map(({ title }) => title);
      assert.deepEqual([result.verdict, ...left], ['stable'], `SEED=${seed}: ${fix.summary}`);
    }
    summaries.push(fix.summary);
  }
  return summaries;
}
