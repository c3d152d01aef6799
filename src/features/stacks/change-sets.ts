import { UserError } from '../../base/common/index.ts';
import { findStack } from '../../cloudformation/engine/index.ts';
import { concludeChecklist } from '../../deploy/documents/checklist.ts';
import { buildRejectedOutcome } from '../../deploy/documents/rejection.ts';
import type { StackReport } from '../../deploy/documents/result-document.ts';
import { createRunner } from '../../deploy/execution/run-operation.ts';
import { validateWarningOptions } from '../../deploy/pipeline/warning-policy.ts';
import type { StackPlan } from '../../deploy/planning/plan-deploy.ts';
import { validateFailedStack } from '../../deploy/planning/plan-deploy.ts';
import type { DeployContext } from '../../deploy/planning/plan-stacks.ts';
import { getSession, resolveSettings } from '../../deploy/planning/plan-stacks.ts';
import { restorePlan, restoreRequest } from '../../deploy/planning/restore-plan.ts';
import {
  buildChangeSet,
  type ChangeSetKey,
  matchesKey,
  storeChangeSet,
} from '../../deploy/planning/store-change-set.ts';
import { previewUpdate } from '../../deploy/prediction/update-preview.ts';
import {
  DEFAULTS,
  type ExecuteRequest,
  type Outcome,
  type ResolvedExecute,
  type WorkspaceRequest,
} from '../../deploy/requests/index.ts';
import type { StackTarget } from '../../deploy/targets/targets.ts';
import { locateNamedStack } from '../../deploy/workspace/locate-stack.ts';
import { saveResults } from '../../deploy/workspace/stored-results.ts';
import { runTransaction, type Transaction } from '../../deploy/workspace/transaction.ts';
import type { Workspace } from '../../deploy/workspace/workspace.ts';
import { buildUndeployedResult } from '../../output/result/index.ts';
import { formatCluster } from '../../runtime/backends/cluster-options.ts';
import { type ChangeSet, isChangeSetCurrent } from '../../runtime/world/index.ts';
import { reviseAwsVersions } from './plan-deployment.ts';
import { buildDeployResult, concludeRun, resumePending, runStacks } from './run-plans.ts';

export async function runChangeSet(
  workspace: Workspace,
  input: WorkspaceRequest<ExecuteRequest>,
): Promise<Outcome> {
  const request: ResolvedExecute = { ...DEFAULTS.execute, ...input };
  validateWarningOptions(request);
  const { changeSet: name, stackName } = request;
  try {
    return await runTransaction(workspace, request, `deploy --change-set ${name}`, async (tx) => {
      const { place } = locateNamedStack(tx.worlds, stackName, request);
      const outcome = await execute(tx, request, { name, stackName, place });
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
    await reviseAwsVersions(context, []);
    const plan = { ...restorePlan(world, changeSet, existing), protection };
    const run = await runStacks(context, [plan.target], [plan], runner);
    // The change set brings its own scenario.
    return await concludeRun(context, run, runner, ['earlier-scenario']);
  } finally {
    await runner.close();
  }
}

/** Implements `--no-execute`. */
export async function createChangeSets(
  context: DeployContext,
  targets: readonly StackTarget[],
  planned: readonly StackPlan[],
): Promise<Outcome> {
  const reports: StackReport[] = [];
  for (const plan of planned) reports.push(await createChangeSet(context, plan));
  const settings = planned[0] && resolveSettings(context, planned[0].target);
  const worlds = context.tx.worlds.filter(({ kind }) => kind === context.defaultRuntime);
  const result = await buildDeployResult(context, targets, reports, { worlds, settings });
  // Nothing ran outside the process.
  const runtime = { ...result.runtime, deterministic: true };
  return { result: { ...result, runtime }, interrupted: false };
}

async function createChangeSet(context: DeployContext, planned: StackPlan): Promise<StackReport> {
  const { request, scenario } = context;
  const { target, compiled, changes, warnings, assumptions } = planned;
  const result = { ...buildUndeployedResult(target.stackName, null), changes };
  const report = { result, findings: warnings, assumptions, compiled };
  if (planned.step === 'nothing') {
    request.note?.(`Stack ${target.stackName} has no changes, so no change set was created`);
    return report;
  }
  const session = getSession(context, target);
  const { world, registry } = session;
  const { costs } = await previewUpdate(world, registry, planned, scenario);
  const changeSet = buildChangeSet(session, planned, resolveSettings(context, target), request);
  const { name, stackName } = storeChangeSet(world, changeSet);
  session.commit();
  const command = `overcast-cfn deploy --change-set ${name} --stack-name ${stackName}`;
  request.note?.(
    `Created change set ${name} for stack ${stackName}. To execute it, run: ${command}`,
  );
  return { ...report, findings: [...costs, ...warnings] };
}
