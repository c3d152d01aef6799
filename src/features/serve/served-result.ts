import { findSpelling } from '../../base/findings/index.ts';
import {
  buildResultDocument,
  type StackReport,
  summarizeRuns,
} from '../../deploy/documents/result-document.ts';
import { tryTasks } from '../../deploy/execution/try-tasks.ts';
import { addFixes } from '../../deploy/fixes/add-fixes.ts';
import type { OperationOutcome } from '../../deploy/outcomes/stack-outcome.ts';
import { completeFindings, inspectStacks } from '../../deploy/pipeline/pipeline.ts';
import type { DeployContext } from '../../deploy/planning/plan-stacks.ts';
import { restorePlan, restoreRequest } from '../../deploy/planning/restore-plan.ts';
import { predictDeploy } from '../../deploy/prediction/predict.ts';
import type { StackTarget } from '../../deploy/targets/targets.ts';
import type { ResultDocument } from '../../output/result/index.ts';
import { isRealTime } from '../../runtime/backends/backends.ts';
import { getStackSettings, type ServedOperation, type World } from '../../runtime/world/index.ts';

export type ServeContext = Pick<DeployContext, 'tx' | 'known'>;

/** Reports an operation as `deploy` does, but without an AWS prediction, which needs the earlier state. */
export async function buildServedResult(
  context: ServeContext,
  world: World,
  request: ServedOperation,
  ended: OperationOutcome,
): Promise<ResultDocument> {
  const { reports, targets } = await inspectOperation(context, world, request, ended);
  // The server's scenario applies to all operations.
  const omit = ['earlier-scenario'] as const;
  const completed = await completeFindings(reports, { targets, worlds: [world], omit });
  const { seed = 0, timing = 'local' } = getStackSettings(world, ended.stack) ?? {};
  return buildResultDocument({ ...summarizeRuns([world], completed), seed, timing });
}

/** Fixes are tried as the next deployment of the stack, and only in a simulation. */
async function inspectOperation(
  { tx, known }: ServeContext,
  world: World,
  request: ServedOperation,
  ended: OperationOutcome,
): Promise<{ readonly reports: readonly StackReport[]; readonly targets: readonly StackTarget[] }> {
  const { stack, result } = ended;
  const [{ places }, { operation: type }] = [request, result];
  const settings = getStackSettings(world, stack);
  if (!places || !settings || type === null || type === 'DELETE')
    return { reports: [ended], targets: [] };
  const { stackId, stackName, place, tags } = stack;
  const stored = { ...request, stackId, stackName, place, tags, type, settings, places };
  const plan = restorePlan(world, stored, type === 'CREATE' ? undefined : stack);
  const disableRollback = stack.status.endsWith('_FAILED');
  const context: DeployContext = {
    tx,
    known: { ...known },
    request: { ...restoreRequest(stored), disableRollback },
    scenario: undefined,
    defaultRuntime: world.kind,
  };
  const done = await inspectStacks(
    [{ ...ended, settings, world, plan, compiled: plan.compiled, ended }],
    { ...context, tryTasks },
  );
  const targets = [plan.target];
  const hasCandidates = done.some(({ findings }) =>
    findings.some((one) => one.remedies?.length || findSpelling(one)),
  );
  if (isRealTime(world) || !hasCandidates) return { reports: done, targets };
  const repeat = () => predictDeploy(context, tx, targets, settings.timing);
  return { reports: await addFixes(context, tx, targets, done, repeat), targets };
}
