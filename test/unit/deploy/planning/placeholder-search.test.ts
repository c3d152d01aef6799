import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Finding } from '../../../../src/base/findings/index.ts';
import { searchPlaceholders } from '../../../../src/deploy/planning/placeholder-search.ts';
import { createSurveyor } from '../../../../src/deploy/planning/placeholder-survey.ts';
import type { StackTarget } from '../../../../src/deploy/targets/targets.ts';
import { forkTransaction } from '../../../../src/deploy/workspace/transaction.ts';
import { parseTemplate } from '../../../../src/input/template/index.ts';
import { CLUSTER_STACK, createImporter, withModes } from '../../../support/guessed-stacks.ts';

/** Lists the stacks of each trial, in a project whose stack `web` always fails. */
async function listTrials(body: object): Promise<readonly string[]> {
  const { world, registry } = forkTransaction({ worlds: [] }).session('simulation');
  const targets = Object.entries({ cluster: CLUSTER_STACK, mail: body, web: body }).map(
    ([stackName, one]): StackTarget => ({
      stackName,
      place: { accountId: '000000000000', region: 'us-east-1' },
      template: parseTemplate(JSON.stringify(one), `${stackName}.json`),
      files: { folder: '.', assets: {}, world: {} },
      parameters: {},
      tags: {},
      fromAssembly: false,
    }),
  );
  const findings: Finding[] = [
    {
      code: 'STACK-FAILED',
      severity: 'error',
      stackName: 'web',
      logicalId: null,
      where: null,
      title: 'It failed',
      hint: '',
      evidence: [],
    },
  ];
  const trials: string[] = [];
  const survey = createSurveyor((target) => [
    world,
    registry,
    target,
    { invent: true, capabilities: [] },
  ]);
  const run = (stacks: readonly StackTarget[]) => {
    trials.push(stacks.map(({ stackName }) => stackName).join());
    return Promise.resolve({ targets: stacks, findings });
  };
  await searchPlaceholders({ targets, findings }, { survey, run });
  return trials;
}

test('an import that an earlier stack provides is not retried', async () => {
  assert.deepEqual(await listTrials(createImporter({ Default: 'blue' })), []);
});

test('each value is tried once, with only the stacks that the failed one needs', async () => {
  assert.deepEqual(await listTrials(withModes('bridge', 'host')), ['cluster,web', 'cluster,web']);
});
