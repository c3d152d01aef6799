// A provisional stack runs in containers although AWS would not create it. Every deployment of it is
// judged as a creation, until that creation would succeed or the user states that the stack exists.

import { removeResource } from '../../../aws/resources/index.ts';
import { toEnvironmentKey } from '../../../base/common/index.ts';
import { type Finding, getPolicy, isErrorFinding } from '../../../base/findings/index.ts';
import { findStack, listStackTree, type Stack } from '../../../cloudformation/engine/index.ts';
import { getPrimaryIdentifier } from '../../../cloudformation/schemas/index.ts';
import { createRunner } from '../../../deploy/execution/run-operation.ts';
import { getLiveStack, type StackOutcome } from '../../../deploy/outcomes/stack-outcome.ts';
import { canWaive } from '../../../deploy/pipeline/policy/first-creation.ts';
import { isGeneratedValue } from '../../../deploy/planning/parameter-sources.ts';
import { addSavedValues, type DeployContext } from '../../../deploy/planning/plan-stacks.ts';
import { addPredictions, type PredictedRun } from '../../../deploy/prediction/predict.ts';
import type { StackTarget } from '../../../deploy/targets/targets.ts';
import type { Session, Transaction } from '../../../deploy/workspace/transaction.ts';
import { markLocalFailure } from '../../../output/result/index.ts';
import { getAccount, listRootStacks } from '../../../runtime/world/index.ts';

const UPDATE_REFUSALS: readonly Finding['code'][] = [
  'RESOURCE-FAILED',
  'SERVICE-REQUEST',
  'NAME-TAKEN',
  'STACK-FAILED',
  'ECS-REQUEST',
];

/**
 * Removes the provisional stacks from the simulated copy in which a prediction starts.
 *
 * @returns the stacks to deploy there, with the values that the removed ones had saved
 */
export async function undoProvisionalStacks(
  context: DeployContext,
  start: Transaction,
  targets: readonly StackTarget[],
): Promise<readonly StackTarget[]> {
  const session = start.session('simulation');
  const { world } = session;
  const stacks = targets.map(({ place, stackName }) => findStack(world.engine, place, stackName));
  const removed: Stack[] = [];
  for (const stack of listRootStacks(world)) {
    const isProvisional = stacks.includes(stack) && world.settings[stack.stackId]?.provisional;
    if (isProvisional || removed.some((other) => usesOutputs(stack, other))) removed.unshift(stack);
  }
  const created = targets.map((target, index): StackTarget => {
    const stack = stacks[index];
    const settings = stack && removed.includes(stack) && world.settings[stack.stackId];
    if (!settings) return { ...target, isProvisional: false };
    const resolved = addSavedValues({ ...context, tx: start }, target);
    return { ...resolved, settings, formerOutputs: stack.outputs, isProvisional: false };
  });
  const runner = createRunner(start, {}, { hidden: {}, secrets: {} }, {});
  for (const stack of removed) {
    const tree = listStackTree(world.engine, stack);
    await runner.run(session, { type: 'delete', stack }, 0);
    for (const member of tree) eraseRemains(session, member);
  }
  return created;
}

function usesOutputs({ model }: Stack, { outputs, exports }: Stack): boolean {
  const text = JSON.stringify(model.resources);
  return (
    model.imports.some((name) => Object.hasOwn(exports, name)) ||
    Object.values(outputs).some((value) => isGeneratedValue(value) && text.includes(value))
  );
}

/** A stack that never existed has retained and protected nothing. */
function eraseRemains({ world, registry }: Session, stack: Stack): void {
  const { other: store } = getAccount(world, toEnvironmentKey(stack.place));
  for (const { type, model, status, physicalId } of Object.values(stack.resources)) {
    const facts = physicalId !== null && status !== 'DELETE_COMPLETE' && registry.facts(type);
    if (facts && !type.startsWith('Custom::'))
      removeResource(store, type, getPrimaryIdentifier(facts, model));
  }
  delete world.engine.stacks[stack.stackId];
}

/** Gives each provisional stack the findings of its creation on AWS, in place of those of its local update. */
export function judgeAsCreations(
  done: readonly StackOutcome[],
  expected: PredictedRun,
): readonly StackOutcome[] {
  const roots = expected.results.filter(({ parent }) => parent === null);
  const local = done.map((outcome) => {
    if (!outcome.settings.provisional) return outcome;
    const onAws = roots.find(({ stackName }) => stackName === outcome.result.stackName);
    const findings = outcome.findings.filter(
      (one) => getPolicy(one).warning !== 'update-cost' && !(onAws && isCreationError(one)),
    );
    return onAws?.verdict === 'stable'
      ? excuseUpdate({ ...outcome, findings })
      : { ...outcome, findings };
  });
  return addPredictions(local, expected, isCreationError);
}

/** A request that the creation has passed was refused only because it is an update. */
function excuseUpdate(outcome: StackOutcome): StackOutcome {
  const { result, nested = [], findings } = outcome;
  const errors = findings.filter(isErrorFinding);
  const isRefused = errors.length > 0 && errors.every(({ code }) => UPDATE_REFUSALS.includes(code));
  if (result.operation !== 'UPDATE' || !isRefused) return outcome;
  const hint =
    'AWS would create this template, but the stack that runs here cannot be updated to it. To try the template without the data of that stack, run "deploy --state-dir <another directory>".';
  return {
    ...outcome,
    result: markLocalFailure(result),
    nested: nested.map(markLocalFailure),
    findings: findings.map((one) =>
      isErrorFinding(one) ? { ...one, code: 'ONLY-HERE', hint, remedies: [] } : one,
    ),
  };
}

/** From now on, a stack that AWS would create is updated like any other. */
export function confirmCreatedStacks({ tx }: DeployContext, done: readonly StackOutcome[]): void {
  for (const outcome of done) {
    const { world, result } = outcome;
    const stack = getLiveStack(outcome);
    const saved = stack && world.settings[stack.stackId];
    if (!saved?.provisional || result.verdict !== 'stable' || result.onAws?.verdict !== 'stable')
      continue;
    const { provisional, ...settings } = saved;
    if (stack) world.settings[stack.stackId] = settings;
    tx.session(world.kind).commit();
  }
}

export function isCreationError(finding: Finding): boolean {
  return isErrorFinding(finding) && canWaive(finding);
}
