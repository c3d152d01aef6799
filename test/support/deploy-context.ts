import { findStack } from '../../src/cloudformation/engine/index.ts';
import type { DeployContext } from '../../src/deploy/planning/plan-stacks.ts';
import { DEFAULTS, type DeployRequest } from '../../src/deploy/requests/index.ts';
import { seedWorld } from '../../src/deploy/seeding/seed-world.ts';
import type { StackTarget } from '../../src/deploy/targets/targets.ts';
import type { Session, Transaction } from '../../src/deploy/workspace/transaction.ts';
import { parseTemplate } from '../../src/input/template/index.ts';
import { createTestTransaction, ENV_KEY, TEST_ENV } from './world.ts';

/**
 * Creates an in-memory deployment context over the session's world, seeded with the test
 * environment.
 */
export function createTestDeployContext(
  session: Session,
  request: Partial<DeployRequest> = {},
): DeployContext {
  seedWorld(session.world, ENV_KEY, undefined);
  const { engine, kind } = session.world;
  const findSession: Transaction['findSession'] = (env, stackName) =>
    findStack(engine, env, stackName) === undefined ? undefined : session;
  return {
    tx: { ...createTestTransaction(session), findSession },
    request: { ...DEFAULTS.deploy, target: 't.yml', ...request },
    scenario: undefined,
    known: { hidden: {}, secrets: {} },
    defaultRuntime: kind,
  };
}

export function createStackTarget(
  stackName: string,
  text: string,
  parameters: StackTarget['parameters'] = {},
): StackTarget {
  const template = parseTemplate(text, `${stackName}.yml`);
  const files = { folder: '.', assets: {}, world: {} };
  return { stackName, place: TEST_ENV, template, files, parameters, tags: {}, fromAssembly: false };
}
