import { UserError } from '../../base/common/index.ts';
import { findStack } from '../../cloudformation/engine/index.ts';
import { concludeChecklist } from '../../deploy/documents/checklist.ts';
import { buildRejectedOutcome } from '../../deploy/documents/rejection.ts';
import { createRunner } from '../../deploy/execution/run-operation.ts';
import { validateWarningOptions } from '../../deploy/pipeline/warning-policy.ts';
import { validateFailedStack } from '../../deploy/planning/plan-deploy.ts';
import type { DeployContext } from '../../deploy/planning/plan-stacks.ts';
import { restorePlan, restoreRequest } from '../../deploy/planning/restore-plan.ts';
import { type ChangeSetKey, matchesKey } from '../../deploy/planning/store-change-set.ts';
import {
  DEFAULTS,
  type ExecuteRequest,
  type Outcome,
  type ResolvedExecute,
  type WorkspaceRequest,
} from '../../deploy/requests/index.ts';
import { findStackEnvironment } from '../../deploy/workspace/stack-environment.ts';
import { saveResults } from '../../deploy/workspace/stored-results.ts';
import { runTransaction, type Transaction } from '../../deploy/workspace/transaction.ts';
import type { Workspace } from '../../deploy/workspace/workspace.ts';
import { formatCluster } from '../../runtime/backends/cluster-options.ts';
import { type ChangeSet, isChangeSetCurrent } from '../../runtime/world/index.ts';
import { resumePending, runPlans } from './run-plans.ts';

export async function runChangeSet(
  workspace: Workspace,
  input: WorkspaceRequest<ExecuteRequest>,
): Promise<Outcome> {
  const request: ResolvedExecute = { ...DEFAULTS.execute, ...input };
  validateWarningOptions(request);
  const { changeSet: name, stackName } = request;
  try {
    return await runTransaction(workspace, request, `deploy --change-set ${name}`, async (tx) => {
      const env = findStackEnvironment(tx.worlds, stackName, request);
      const outcome = await execute(tx, request, { name, stackName, place: env });
      return concludeChecklist(saveResults(tx, outcome), request);
    });
  } catch (error) {
    return buildRejectedOutcome(error, stackName, 0);
  }
}

async function execute(
  tx: Transaction,
  request: ResolvedExecute,
  key: ChangeSetKey,
): Promise<Outcome> {
  const matches = (candidate: ChangeSet) => matchesKey(candidate, key);
  const world = tx.worlds.find(({ changeSets }) => changeSets.some(matches));
  const changeSet = world?.changeSets.find(matches);
  if (world === undefined || changeSet === undefined || !isChangeSetCurrent(world, changeSet)) {
    throw new UserError('ValidationError', `ChangeSet [${key.name}] does not exist`, {
      hint: 'Any operation on a stack invalidates its change sets. Create one with "overcast-cfn deploy <target> --no-execute".',
    });
  }
  if (changeSet.failure !== undefined) {
    const message = `ChangeSet [${key.name}] cannot be executed in its current status of [FAILED]`;
    throw new UserError('ValidationError', message, { hint: changeSet.failure });
  }
  const { place, stackName, protection, timeoutInMinutes } = changeSet;
  const onFailure = request.disableRollback ? 'DO_NOTHING' : changeSet.onFailure;
  const existing = findStack(world.engine, place, stackName);
  if (existing !== undefined) validateFailedStack(existing, onFailure === 'DO_NOTHING');
  if (world.cluster !== undefined) request.note?.(`cluster: ${formatCluster(world.cluster)}`);
  const context: DeployContext = {
    tx,
    request: {
      ...restoreRequest(changeSet),
      ...request,
      onFailure,
      ...(timeoutInMinutes !== undefined && { timeoutInMinutes }),
    },
    scenario: undefined,
    known: { hidden: {}, secrets: {} },
    defaultRuntime: world.kind,
  };
  const runner = createRunner(tx, request, context.known, request);
  try {
    const aborted = await resumePending(context, tx.session(world.kind), runner);
    if (aborted !== undefined) return aborted;
    const plan = { ...restorePlan(world, changeSet, existing), protection };
    // The change set brings its own scenario.
    return await runPlans(context, [plan.target], [plan], runner, ['earlier-scenario']);
  } finally {
    await runner.close();
  }
}
