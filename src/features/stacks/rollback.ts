import { assertDefined, UserError } from '../../base/common/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import { addStartWarnings } from '../../deploy/checks/next-tasks/running-services.ts';
import { buildRejectedOutcome } from '../../deploy/documents/rejection.ts';
import { buildResultDocument, summarizeRuns } from '../../deploy/documents/result-document.ts';
import type { OperationRunner } from '../../deploy/execution/run-operation.ts';
import type { OperationOutcome } from '../../deploy/outcomes/stack-outcome.ts';
import { completeFindings } from '../../deploy/pipeline/pipeline.ts';
import { chooseRollback, validateContinueRollback } from '../../deploy/planning/rollback-guards.ts';
import {
  DEFAULTS,
  type Outcome,
  type ResolvedRollback,
  type RollbackRequest,
  type WorkspaceRequest,
} from '../../deploy/requests/index.ts';
import { readScenario } from '../../deploy/targets/targets.ts';
import { locateNamedStack } from '../../deploy/workspace/locate-stack.ts';
import { saveResults } from '../../deploy/workspace/stored-results.ts';
import { replaceScenario } from '../../deploy/workspace/stored-scenario.ts';
import {
  runTransaction,
  type Session,
  type Transaction,
} from '../../deploy/workspace/transaction.ts';
import type { Workspace } from '../../deploy/workspace/workspace.ts';
import { runAndPredict } from './run-and-predict.ts';

export async function runRollback(
  workspace: Workspace,
  input: WorkspaceRequest<RollbackRequest>,
): Promise<Outcome> {
  return run(workspace, { ...DEFAULTS.rollback, ...input }, async (session, stack, runner, seed) =>
    runner.run(session, { type: chooseRollback(stack), stack }, seed),
  );
}

export async function runContinueRollback(
  workspace: Workspace,
  input: WorkspaceRequest<RollbackRequest>,
): Promise<Outcome> {
  const request: ResolvedRollback = { ...DEFAULTS.rollback, ...input };
  return run(workspace, request, async (session, stack, runner, seed) => {
    validateContinueRollback(session.world, stack, request.resourcesToSkip);
    return runner.run(session, { type: 'rollback', stack, skip: request.resourcesToSkip }, seed);
  });
}

type RollbackAction = (
  session: Session,
  stack: Stack,
  runner: OperationRunner,
  seed: number,
) => Promise<OperationOutcome>;

async function run(
  workspace: Workspace,
  request: ResolvedRollback,
  action: RollbackAction,
): Promise<Outcome> {
  try {
    return await runTransaction(workspace, request, `rollback ${request.stackName}`, async (tx) =>
      saveResults(tx, await runOnStack(tx, request, action)),
    );
  } catch (error) {
    return buildRejectedOutcome(error, request.stackName, 0);
  }
}

async function runOnStack(
  tx: Transaction,
  request: ResolvedRollback,
  action: RollbackAction,
): Promise<Outcome> {
  const scenario = readScenario(request.scenario);
  const { place, stack } = locateNamedStack(tx.worlds, request.stackName, request, { scenario });
  const session = tx.findSession(place, request.stackName);
  if (session === undefined || stack === undefined) {
    throw new UserError('ValidationError', `Stack [${request.stackName}] does not exist`, {
      hint: 'Run "overcast-cfn list" to list the stacks.',
    });
  }
  replaceScenario(session.world, stack, scenario);
  const { seed = 0, timing = 'local' } = session.world.settings[stack.stackId] ?? {};
  const { stackId } = stack;
  const runIn = async (own: Session, runner: OperationRunner): Promise<OperationOutcome[]> => {
    const copy = assertDefined(
      own.world.engine.stacks[stackId],
      'the forked world contains the stack',
    );
    return [await addStartWarnings(own.world, copy, await action(own, copy, runner, seed))];
  };
  const { outcomes, interrupted } = await runAndPredict(tx, request, {
    sessions: [session],
    run: (runner) => runIn(session, runner),
    repeat: (forked, runner) => runIn(forked.session('simulation'), runner),
  });
  const options = { targets: [], worlds: tx.worlds, omit: ['earlier-scenario'] } as const;
  const summary = summarizeRuns([session.world], await completeFindings(outcomes, options));
  return { result: buildResultDocument({ ...summary, seed, timing }), interrupted };
}
