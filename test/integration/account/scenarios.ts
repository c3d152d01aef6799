// Runs `check --from-aws` on a project with a fault in its account, and on its sound twin.

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { CheckRequest } from '../../../src/deploy/requests/index.ts';
import { createWorkspace } from '../../../src/deploy/workspace/workspace.ts';
import { runCheck } from '../../../src/features/check/run-check.ts';
import type { ResultDocument } from '../../../src/output/result/index.ts';
import { assertConsistentAdvice } from '../../support/advice.ts';
import { assertWithinPolicy } from '../../support/check-policy.ts';
import { createTempDir } from '../../support/command.ts';
import { writeFiles } from '../check/sample-project.ts';
import { createTemplate, type Item } from './account-state.ts';
import { assertExplained } from './explained-faults.ts';
import { createFakeAccount, type FakeAccount } from './fake-account.ts';

export interface Setup {
  readonly account: FakeAccount;
  /** The template of stack `web`, and the properties of its service and container. */
  readonly template: Item;
  readonly service: Item;
  readonly container: Item;
  /** Further files of the project. They can replace `overcast-cfn.yml`. */
  readonly files: Record<string, string>;
  readonly request: Item;
}

export interface Scenario {
  /** Edits the sound project and account. It is called for the twin, and then for the fault. */
  arrange(setup: Setup, isFaulty: boolean): void;
  /** Without it, the scenario has only the sound version. */
  readonly fault?: {
    readonly result: 'fails' | 'warns' | 'undetermined' | 'not checked';
    /** Matches `CODE: title` of a finding or, for `not checked`, any part of the result. */
    readonly says: RegExp;
  };
}

export function createSetup(): Setup {
  const template = createTemplate();
  const { Task, Service } = template.Resources;
  return {
    account: createFakeAccount(),
    template,
    service: Service.Properties,
    container: Task.Properties.ContainerDefinitions[0],
    files: { 'overcast-cfn.yml': 'stacks:\n  web: { template: web.json }\n' },
    request: {},
  };
}

/** Also requires the saved facts to give the same verdict and findings without a call. */
export async function checkSetup(t: TestContext, setup: Setup): Promise<ResultDocument> {
  const { account, template, files, request } = setup;
  const text = JSON.stringify(template, null, 1);
  const directory = writeFiles(createTempDir(t), { 'web.json': text, ...files });
  const saved = join(createTempDir(t), 'facts.yml');
  const check = async (options: Partial<CheckRequest>) => {
    const workspace = createWorkspace({ openAccountReader: account.open, pollIntervalMs: 1 });
    return (await runCheck(workspace, { directory, ...request, ...options })).result;
  };
  const result = await check({ fromAws: true, saveScenario: saved });
  assertWithinPolicy(account.calls);
  assertConsistentAdvice(result);
  const { length } = account.calls;
  const replayed = await check({ scenario: saved });
  assert.equal(account.calls.length, length);
  assert.deepEqual(summarize(replayed), summarize(result), 'the saved facts give the same result');
  return result;
}

export function summarize({ verdict, diagnosis }: ResultDocument) {
  const findings = diagnosis.filter(({ severity }) => severity !== 'note');
  return { verdict, findings: findings.map(({ code, title }) => `${code}: ${title}`) };
}

const VERDICTS = {
  fails: ['failed', 'would-hang', 'invalid'],
  warns: ['stable'],
  undetermined: ['undetermined'],
  'not checked': ['stable'],
};

export function testScenarios(scenarios: Record<string, Scenario>): void {
  for (const [name, { arrange, fault }] of Object.entries(scenarios)) {
    const create = (isFaulty: boolean) => {
      const setup = createSetup();
      arrange(setup, isFaulty);
      return setup;
    };
    const run = (t: TestContext, isFaulty: boolean) => checkSetup(t, create(isFaulty));
    test(`${name}: ${fault ? 'the sound twin passes' : 'passes'}`, async (t) => {
      assert.deepEqual(summarize(await run(t, false)), { verdict: 'stable', findings: [] });
    });
    if (fault === undefined) continue;
    test(`${name}: ${fault.result}`, async (t) => {
      const result = await run(t, true);
      const { verdict, findings } = summarize(result);
      assert.ok(VERDICTS[fault.result].includes(verdict), [verdict, ...findings].join('\n'));
      const isNamed = fault.result === 'not checked';
      assert.match(isNamed ? JSON.stringify(result) : findings.join('\n'), fault.says);
      await assertExplained(t, result, create);
    });
  }
}
