import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { assertDefined } from '../../src/base/common/index.ts';
import { findStack, type Stack } from '../../src/cloudformation/engine/index.ts';
import { deployStacks } from '../../src/deploy/execution/deploy-stacks.ts';
import { createRunner, type OperationRunner } from '../../src/deploy/execution/run-operation.ts';
import type { StackOutcome } from '../../src/deploy/outcomes/stack-outcome.ts';
import type { DeployRequest } from '../../src/deploy/requests/index.ts';
import { toDisplayPath } from '../../src/deploy/targets/targets.ts';
import type { Session } from '../../src/deploy/workspace/transaction.ts';
import type { Scenario } from '../../src/input/scenario/index.ts';
import { parseTemplate } from '../../src/input/template/index.ts';
import { createTempDir } from './command.ts';
import { createStackTarget, createTestDeployContext } from './deploy-context.ts';
import { createSession, createTestTransaction, TEST_ENV } from './world.ts';

/** Templates by file name. `root.yml` is deployed as the stack `root`. */
export interface Templates {
  readonly [file: string]: string;
}

export interface NestedRun {
  readonly session: Session;
  readonly runner: OperationRunner;
  /** Writes or overwrites the templates, then deploys. */
  deploy(
    templates: Templates,
    request?: Partial<DeployRequest>,
    scenario?: Scenario,
  ): Promise<StackOutcome>;
  stack(name: string): Stack;
  /** The stack and resource events of the last operation, without generated names and IDs. */
  listEvents(): readonly string[];
}

/** Deploys in memory, from templates in a temporary directory. */
export function createNestedRun(t: { after(fn: () => void): void }): NestedRun {
  const folder = createTempDir(t);
  const session = createSession();
  const runner = createRunner(createTestTransaction(session), {}, { hidden: {}, secrets: {} }, {});
  return {
    session,
    runner,
    async deploy(templates, request = {}, scenario = undefined) {
      for (const [name, text] of Object.entries(templates)) writeFileSync(join(folder, name), text);
      const file = join(folder, 'root.yml');
      const plain = createStackTarget('root', templates['root.yml'] ?? '');
      const template = parseTemplate(templates['root.yml'] ?? '', toDisplayPath(file));
      const target = { ...plain, template, files: { ...plain.files, folder } };
      const deploying = { ...createTestDeployContext(session, request), scenario };
      const [done] = await deployStacks(deploying, [target], [], runner);
      return assertDefined(done, 'a stack was deployed');
    },
    stack: (name) =>
      assertDefined(findStack(session.world.engine, TEST_ENV, name), `${name} exists`),
    listEvents: () =>
      session.world.record.entries.flatMap((event) => {
        if (event.type !== 'stack' && event.type !== 'stack-resource') return [];
        const name = event.type === 'stack' ? `[${event.stackName}]` : event.logicalId;
        return [
          stripGeneratedNames([event.status, name, event.statusReason ?? ''].join(' ').trimEnd()),
        ];
      }),
  };
}

/** Shortens `root-Child-1a2B3c4D5e6F` to `root-Child`, and stack ARNs to names. */
export function stripGeneratedNames(text: string): string {
  return text
    .replace(/arn:aws:cloudformation:[^ ]+:stack\/([^/ ]+)\/[-0-9a-f]+/g, '$1')
    .replace(/-(?=[A-Za-z0-9]{12}\b)(?=[A-Za-z0-9]*\d)[A-Za-z0-9]{12}\b/g, '')
    .replace(/\(RequestToken: .*\)/, '(…)');
}
