// Checks what a failed or rejected stack kept the deployment from reaching.

import { isErrorFinding } from '../../base/findings/index.ts';
import { listStackTree } from '../../cloudformation/engine/index.ts';
import type { StackReport } from '../../deploy/documents/result-document.ts';
import { addFixes } from '../../deploy/fixes/add-fixes.ts';
import { addValidationFix } from '../../deploy/fixes/validation-fixes.ts';
import { isDeployed, type StackOutcome } from '../../deploy/outcomes/stack-outcome.ts';
import { type DeployContext, planAll } from '../../deploy/planning/plan-stacks.ts';
import {
  addHiddenFindings,
  forkContinued,
  isSameRoot,
  omitConsequences,
} from '../../deploy/prediction/hidden-findings.ts';
import { addPredictions, deployInFork, predictDeploy } from '../../deploy/prediction/predict.ts';
import type { StackTarget } from '../../deploy/targets/targets.ts';
import type { StackModel } from '../../input/language/index.ts';
import { planWithPlaceholders } from './deploy-placeholders.ts';

interface Deployment {
  readonly targets: readonly StackTarget[];
  readonly reports: readonly StackReport[];
}

/**
 * Adds the stacks and the findings that failures hide. The given results stay as they are.
 *
 * @param context - Its transaction is the state before the deployment
 */
export async function continueDeployment(
  context: DeployContext,
  first: Deployment,
): Promise<Deployment> {
  const { targets, reports } = context.request.retriesSkipped
    ? await deploySkipped(context, first)
    : first;
  return { targets, reports: await addHiddenFindings(context, targets, reports) };
}

/**
 * Deploys the stacks without a report in a fork where the failed stacks are taken as deployed. A stack
 * remains without a report if its failure there could follow from theirs.
 */
async function deploySkipped(context: DeployContext, earlier: Deployment): Promise<Deployment> {
  const { reports } = earlier;
  const { timing = 'local', baseRole, onlyNew } = context.request;
  if (reports.length === earlier.targets.length) return earlier;
  const failed = reports.filter(({ result }) => !isDeployed(result));
  const stackNames = failed.map(({ result }) => result.stackName);
  // The dependents of a stack whose base is invalid are not deployed here, so this would miss their updates.
  const lacksBase = ({ place, stackName }: StackTarget): boolean =>
    stackNames.includes(stackName) && context.tx.findSession(place, stackName) === undefined;
  if (onlyNew && !baseRole && earlier.targets.some(lacksBase)) return earlier;
  const start = forkContinued(context.tx, { stackNames });
  const continued = { ...context, tx: start };
  const { targets, plan, prediction } = await planWithPlaceholders(
    continued,
    earlier.targets,
    (stacks) => planAll(continued, stacks),
  );
  const isNew = ({ result }: StackReport): boolean =>
    !reports.some((one) => isSameRoot(one.result, result));
  if ('rejection' in plan) {
    if (!isNew(plan.rejection)) return earlier;
    const rejected = baseRole
      ? plan.rejection
      : await addValidationFix(continued, targets, plan.rejection);
    return deploySkipped(context, { targets, reports: [...reports, rejected] });
  }
  const { tx, done } = await deployInFork(continued, start, targets, timing, plan.all);
  const expected = prediction ?? (await predictDeploy(continued, start, targets, 'aws', plan.all));
  const predicted = addPredictions(done.filter(isNew), expected);
  const independent = omitConsequences({ ...context, tx }, predicted).filter(
    ({ findings }, index) =>
      findings.some(isErrorFinding) || !predicted[index]?.findings.some(isErrorFinding),
  );
  if (independent.length === 0) return earlier;
  const fixed = baseRole ? independent : await addFixes(continued, start, targets, independent);
  const assumed = stackNames.map((name) => `Stack ${name} provides what other stacks need from it`);
  const added = fixed.map((outcome) => ({
    ...outcome,
    assumptions: [...outcome.assumptions, ...assumed],
    nestedModels: listNestedModels(outcome),
  }));
  const next = { targets, reports: [...reports, ...added] };
  return added.every(({ result }) => isDeployed(result)) ? next : deploySkipped(context, next);
}

/** The command's own world does not have these stacks. */
function listNestedModels({ world, ended }: StackOutcome): ReadonlyMap<string, StackModel> {
  const [, ...nested] = ended ? listStackTree(world.engine, ended.stack) : [];
  return new Map(nested.map(({ stackName, model }) => [stackName, model]));
}
