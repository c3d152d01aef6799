import { join } from 'node:path';
import type { StackRunner } from '../../src/aws/cloudformation/index.ts';
import type { Timing } from '../../src/aws/ecs/index.ts';
import { toEnvironmentKey } from '../../src/base/common/index.ts';
import type { OnFailure } from '../../src/cloudformation/engine/index.ts';
import { openRegistry } from '../../src/cloudformation/schemas/index.ts';
import { findStackProblems } from '../../src/deploy/checks/next-tasks/running-services.ts';
import { createRunner } from '../../src/deploy/execution/run-operation.ts';
import { tryTasks } from '../../src/deploy/execution/try-tasks.ts';
import type { OperationOutcome } from '../../src/deploy/outcomes/stack-outcome.ts';
import { planDeploy } from '../../src/deploy/planning/plan-deploy.ts';
import type { FunctionFiles } from '../../src/deploy/seeding/run-functions.ts';
import { seedWorld } from '../../src/deploy/seeding/seed-world.ts';
import type { Session, Transaction } from '../../src/deploy/workspace/transaction.ts';
import { createWorkspace } from '../../src/deploy/workspace/workspace.ts';
import { parseScenario, type Scenario } from '../../src/input/scenario/index.ts';
import { parseTemplate } from '../../src/input/template/index.ts';
import { BACKENDS, isRealTime } from '../../src/runtime/backends/backends.ts';
import { createWorld, type World } from '../../src/runtime/world/index.ts';
import { ROOT } from './root.ts';

export const TEST_ENV = { accountId: '000000000000', region: 'us-east-1' };
export const ENV_KEY = toEnvironmentKey(TEST_ENV);
export const REGISTRY = openRegistry(ROOT);

/** For tests without nested stacks. */
export const NO_STACKS: StackRunner = {
  create: () => undefined,
  update: () => 'nothing',
  delete: () => true,
  describe: () => undefined,
};

/** Creates an in-memory session that never touches a state directory. */
export function createSession(world: World = createWorld()): Session {
  return {
    world,
    registry: REGISTRY,
    records: {},
    commit: () => undefined,
    save: () => undefined,
  };
}

/** Returns the same session for every runtime. */
export function createTestTransaction(session: Session, stateDir = '.overcast-cfn'): Transaction {
  return {
    workspace: createWorkspace({ stateDir, backends: BACKENDS }),
    session: () => session,
    findSession: () => session,
    listOtherSessions: () => [],
    worlds: [session.world],
  };
}

export interface DeployOptions {
  readonly scenario?: string;
  readonly onFailure?: OnFailure;
  readonly timeoutInMinutes?: number;
  readonly stackName?: string;
  readonly parameters?: { readonly [name: string]: string };
  readonly tags?: { readonly [key: string]: string };
  readonly seed?: number;
  readonly timing?: Timing;
  readonly invent?: boolean;
  /** Enables custom resource functions and supplies their files. */
  readonly functionFiles?: FunctionFiles;
  /** Image overrides for the Docker runtime. */
  readonly images?: { readonly [from: string]: string };
  /** The directory of nested stack templates. */
  readonly folder?: string;
}

/** Plans a stack operation and stores the stack's settings in the world. */
export function planText({ world, registry }: Session, text: string, options: DeployOptions = {}) {
  const scenario: Scenario | undefined =
    options.scenario === undefined ? undefined : parseScenario(options.scenario, 'scenario.yml');
  seedWorld(world, ENV_KEY, scenario);
  const stackName = options.stackName ?? 'demo';
  const { folder = '.' } = options;
  const template = parseTemplate(text, join(folder, 'template.yml'));
  const parameters = { ...scenario?.parameters, ...options.parameters };
  const files = { folder, assets: {}, world: scenario?.world ?? {} };
  const given = { stackName, place: TEST_ENV, template, files, parameters };
  const target = { ...given, tags: {}, fromAssembly: false };
  const { compiled, stackId, assumptions, existing, changes, step } = planDeploy(
    world,
    registry,
    target,
    {
      invent: options.invent === true,
      capabilities: [],
    },
  );
  const seed = options.seed ?? 1;
  const settings = {
    runtime: world.kind,
    timing: options.timing ?? 'local',
    seed,
    scenario: scenario ?? null,
    ...(options.images && { containers: { publish: '127.0.0.1', images: options.images } }),
  };
  world.settings[stackId] = settings;
  const { model, preflightFailure } = compiled;
  const asked = {
    tags: options.tags ?? {},
    model,
    ...(preflightFailure === undefined ? {} : { preflightFailure }),
  };
  const request = {
    ...asked,
    stackId,
    stackName,
    place: TEST_ENV,
    onFailure: options.onFailure ?? ('ROLLBACK' as const),
    ...(options.timeoutInMinutes === undefined
      ? {}
      : { timeoutInMinutes: options.timeoutInMinutes }),
  };
  return { compiled, assumptions, existing, changes, step, seed, settings, asked, request };
}

/** Creates or updates a stack in memory and waits for the outcome. */
export async function deployText(
  session: Session,
  text: string,
  options: DeployOptions = {},
): Promise<OperationOutcome> {
  const { compiled, assumptions, existing, changes, seed, settings, request } = planText(
    session,
    text,
    options,
  );
  const known = { hidden: compiled.hidden, secrets: {} };
  const { functionFiles } = options;
  const waiting = functionFiles === undefined ? {} : { functionFiles };
  const runner = createRunner(createTestTransaction(session), waiting, known, {});
  try {
    const type = existing === undefined ? 'CREATE' : 'UPDATE';
    const plan = { ...request, type, settings, assumptions, changes } as const;
    const ended = await runner.run(session, { type: 'deploy', plan }, seed);
    if (ended.result.verdict !== 'stable' || isRealTime(session.world)) return ended;
    const warnings = await findStackProblems(session.world, ended.stack, { tryTasks });
    return { ...ended, findings: [...warnings, ...ended.findings] };
  } finally {
    await runner.close();
  }
}
