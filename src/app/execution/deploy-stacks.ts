import { isObject, type LogicalId, UserError } from '../../base/index.ts';
import { listStackTree } from '../../engine/index.ts';
import type { StackModel } from '../../language/index.ts';
import { NESTED_STACK } from '../../resources/index.ts';
import { buildUnchangedResult, buildUndeployedResult, type Finding } from '../../result/index.ts';
import type { StackSettings } from '../../world/index.ts';
import { isRealTime } from '../backends/backends.ts';
import { describeRejection } from '../documents/rejection.ts';
import { applyProtection, readProtection } from '../inputs/protection.ts';
import type { StackTarget } from '../inputs/targets.ts';
import { createPendingOutputs } from '../planning/pending-outputs.ts';
import { type StackPlan, toCreateRequest, toUpdateRequest } from '../planning/plan-deploy.ts';
import {
  type DeployContext,
  expandNestedRejections,
  getSession,
  listDeployedNested,
  listPlannedTree,
  planTarget,
  resolveSettings,
} from '../planning/plan-stacks.ts';
import { findDeleteBlocker } from '../planning/stack-guards.ts';
import { computeDeployOrder } from '../planning/stack-order.ts';
import { addStaleImageWarnings } from '../reporting/build-findings.ts';
import { addConnectionWarnings } from '../reporting/connections.ts';
import { createUntriedScenarioFinding, isScenarioUntried } from '../reporting/earlier-scenario.ts';
import { enrichFindings } from '../reporting/failure-locations.ts';
import {
  collectPlanWarnings,
  collectStandingWarnings,
  lintAcrossStacks,
  mergePlanWarnings,
  runPlanRules,
} from '../reporting/plan-warnings.ts';
import {
  addConnectionLoss,
  getLiveStack,
  hasServices,
  isDeployed,
  mergeRejectedRemoval,
  mergeRemoval,
  type OperationOutcome,
  type StackOutcome,
} from '../reporting/stack-outcome.ts';
import { reviewUnchangedStack } from '../reporting/unchanged-stack.ts';
import { SERVICE_TOKEN_TYPES } from '../scenario/functions.ts';
import { toStoredScenario } from '../workspace/stored-scenario.ts';
import { getRegistry, type Session } from '../workspace/transaction.ts';
import { isAborted, type OperationRunner } from './run-operation.ts';

/**
 * Deploys independent stacks in parallel. A failed stack blocks only its dependents.
 *
 * @param planned - The plans made before the first stack started
 */
export async function deployStacks(
  context: DeployContext,
  targets: readonly StackTarget[],
  planned: readonly StackPlan[],
  runner: OperationRunner,
): Promise<readonly StackOutcome[]> {
  const order = computeDeployOrder(planned, getRegistry());
  const pending: PendingStack[] = [];
  for (const [index, target] of targets.entries()) {
    const before = (order[index] ?? []).flatMap((at) => pending[at] ?? []);
    // Deploying a dependency can change the plan.
    const plan = before.length === 0 ? planned[index] : undefined;
    pending.push({ target, done: deployAfter(context, target, before, plan, runner) });
  }
  const settled = await Promise.allSettled(pending.map(({ done }) => done));
  const finished = settled.flatMap((end, index) => {
    if (end.status === 'rejected') throw end.reason;
    const [done, target] = [end.value, targets[index]];
    return done && target ? [{ done, target }] : [];
  });
  const all = finished.map(({ done }) => done);
  const linted = finished.map((entry): StackOutcome => {
    const findings = [...entry.done.findings, ...lintAcrossStacks(all, entry)];
    return addStaleImageWarnings({ ...entry.done, findings }, entry.target);
  });
  const done = addConnectionWarnings(linted);
  await followAll(context, done, runner);
  if (context.request.remove) context.beforeRemoval?.();
  const outcomes = context.request.remove ? await removeAll(context, done, runner) : done;
  for (const { world } of outcomes) context.tx.session(world.kind).commit();
  const kind = outcomes.find(({ world }) => isRealTime(world))?.world.kind;
  return addConnectionLoss(outcomes, runner.lost, kind);
}

interface PendingStack {
  readonly target: StackTarget;
  readonly done: Promise<StackOutcome | undefined>;
}

/** Returns undefined if the stack is skipped. */
async function deployAfter(
  context: DeployContext,
  target: StackTarget,
  before: readonly PendingStack[],
  planned: StackPlan | undefined,
  runner: OperationRunner,
): Promise<StackOutcome | undefined> {
  const { note } = context.request;
  for (const earlier of before) {
    const done = await earlier.done;
    if (done !== undefined && isDeployed(done.result)) continue;
    const why = `it depends on ${earlier.target.stackName}, which did not deploy successfully`;
    note?.(`Skipping stack ${target.stackName}: ${why}`);
    return undefined;
  }
  if (!isAborted(runner)) return deployOne(context, target, planned, runner);
  note?.(`Skipping stack ${target.stackName}: the command was aborted`);
  return undefined;
}

/** Implements `--follow`: keeps scheduling and reporting until Ctrl-C. */
async function followAll(
  { tx, request }: DeployContext,
  done: readonly StackOutcome[],
  runner: OperationRunner,
): Promise<void> {
  const running = done.find((outcome) => {
    const stack = getLiveStack(outcome);
    const family = stack === undefined ? [] : listStackTree(outcome.world.engine, stack);
    return isRealTime(outcome.world) && family.some(hasServices);
  });
  if (!request.follow || !running || isAborted(runner)) return;
  for (const { result } of done) request.note?.(`Stack ${result.stackName} is in ${result.status}`);
  const action = request.ephemeral ? 'remove the containers' : 'leave the containers running';
  request.note?.(`Following services. Press Ctrl-C to exit and ${action}`);
  const effect = request.ephemeral ? 'removing the containers' : 'leaving the containers running';
  await runner.follow(tx.session(running.world.kind), effect);
}

async function deployOne(
  context: DeployContext,
  target: StackTarget,
  planned: StackPlan | undefined,
  runner: OperationRunner,
): Promise<StackOutcome> {
  const settings = resolveSettings(context, target);
  const session = getSession(context, target);
  try {
    const plan = planned ?? planTarget(context, target);
    const isUntried = isScenarioUntried(
      plan,
      settings.scenario,
      session.world.settings[plan.stackId],
    );
    const marked: StackSettings = isUntried ? { ...settings, isScenarioUntried: true } : settings;
    const done = await executePlan(context, session, marked, plan, runner);
    applyProtection(getLiveStack(done), readProtection(context.request));
    const findings = [
      ...done.findings,
      ...(isUntried ? [createUntriedScenarioFinding(target.stackName)] : []),
    ];
    return { ...done, findings };
  } catch (error) {
    // The rejection only surfaced once the dependencies were deployed. They are kept.
    if (!(error instanceof UserError)) throw error;
    const { failure, findings } = describeRejection(error, target.stackName, target.template);
    const result = buildUndeployedResult(target.stackName, failure);
    const { world } = session;
    const common = { findings, assumptions: target.template.warnings, inventions: [] };
    const { seed, timing } = settings;
    return { result, seed, timing, world, ...common };
  }
}

async function executePlan(
  context: DeployContext,
  session: Session,
  settings: StackSettings,
  planned: StackPlan,
  runner: OperationRunner,
): Promise<StackOutcome> {
  const { request } = context;
  const { compiled, existing, warnings, step, stackId } = planned;
  const { seed, timing, scenario } = settings;
  const assumptions = [...planned.assumptions, ...listIgnoredFunctions(context, scenario, planned)];
  const { world } = session;
  const { inventions } = compiled;
  const common = { seed, timing, world, inventions, findings: warnings, assumptions };
  const toOutcome = (outcome: OperationOutcome): StackOutcome => ({
    ...common,
    ended: outcome,
    result: outcome.result,
    nested: outcome.nested,
    findings: mergePlanWarnings(
      addLocations(context, session, planned, outcome.findings),
      compiled.model,
      [
        ...collectPlanWarnings(planned, { ...session, scenario }),
        ...lintNestedStacks(context, planned, session, scenario),
      ],
    ),
    assumptions: outcome.assumptions,
  });
  if (step === 'create-anew' && existing !== undefined) {
    const { stackName, status } = existing;
    request.note?.(`Stack ${stackName} is in ${status}; deleting it before creating it again`);
    const removed = await runner.remove(session, existing, seed, []);
    const isDeleted = existing.deletedAtMs !== null; // Otherwise the name is still taken.
    if (!isDeleted || isAborted(runner)) return toOutcome(removed);
  }
  world.settings[stackId] = toStoredSettings(settings, compiled.model);
  if (step === 'nothing' && existing !== undefined) {
    const unchanged = existing;
    const { body } = compiled.model; // Earlier releases did not save it.
    if (body && !existing.model.body) existing.model = { ...existing.model, body };
    const settled = isRealTime(world) ? await runner.settle(session, existing, seed) : undefined;
    const review = reviewUnchangedStack(
      world,
      existing,
      settled?.result ?? buildUnchangedResult(existing),
    );
    return {
      ...common,
      unchanged,
      result: review.result,
      ...(settled && { nested: settled.nested }),
      findings: mergePlanWarnings(
        [...(settled?.findings ?? []), ...addLocations(context, session, planned, review.findings)],
        compiled.model,
        collectStandingWarnings(planned, { ...session, scenario }),
      ),
      assumptions: [...assumptions, ...(settled?.assumptions ?? []), ...review.assumptions],
    };
  }
  if (step === 'import') {
    const { imports = {} } = planned;
    const stackRequest = { ...toCreateRequest(planned, request), imports };
    return toOutcome(await runner.importResources(session, stackRequest, seed, assumptions));
  }
  if (step === 'update' && existing !== undefined) {
    const stackRequest = {
      ...toUpdateRequest(planned, request),
      changes: planned.changes,
      source: compiled,
    };
    return toOutcome(await runner.update(session, existing, stackRequest, seed, assumptions));
  }
  const stackRequest = toCreateRequest(planned, request);
  return toOutcome(await runner.create(session, stackRequest, seed, assumptions));
}

function lintNestedStacks(
  context: DeployContext,
  planned: StackPlan,
  session: Session,
  scenario: StackSettings['scenario'],
): readonly Finding[] {
  if (planned.step !== 'create' && planned.step !== 'create-anew') return [];
  const { builds, profiles } = planned.target;
  return listDeployedNested(context, planned).flatMap(({ compiled, target }) =>
    runPlanRules(
      { compiled, target: { ...target, ...(builds && { builds }), ...(profiles && { profiles }) } },
      { ...session, scenario },
    ),
  );
}

/** Adds details from static checks of the templates, including nested ones. */
function addLocations(
  context: DeployContext,
  { registry }: Session,
  planned: StackPlan,
  findings: readonly Finding[],
): readonly Finding[] {
  const own = expandNestedRejections(context, planned, enrichFindings(findings, planned, registry));
  const { stackName } = planned.target;
  const isNestedError = (finding: Finding) =>
    finding.stackName !== stackName && finding.severity === 'error';
  if (!own.some(isNestedError)) return own;
  return listDeployedNested(context, planned).reduce(
    (located, nested) => enrichFindings(located, { ...nested, changeSet: [] }, registry),
    own,
  );
}

function listIgnoredFunctions(
  context: DeployContext,
  scenario: StackSettings['scenario'],
  planned: StackPlan,
): readonly string[] {
  const functions = scenario?.world['functions'];
  const named = Object.keys(isObject(functions) ? functions : {});
  // The logical ID can belong to a nested stack.
  const family =
    named.length === 0 ? [] : listPlannedTree(context, planned, createPendingOutputs());
  const others = named.filter((id) => {
    const types = family.flatMap(
      ({ compiled }) => compiled.model.resources[id as LogicalId]?.type ?? [],
    );
    return types.length > 0 && !types.some((type) => SERVICE_TOKEN_TYPES.has(type));
  });
  return others.map(
    (id) =>
      `Scenario key world.functions.${id} is ignored because that resource is not a function or topic`,
  );
}

export function toStoredSettings(settings: StackSettings, model: StackModel): StackSettings {
  const { scenario, assets, changedTemplates, invents, ...rest } = settings;
  const hasNested = Object.values(model.resources).some(({ type }) => type === NESTED_STACK);
  return {
    ...rest,
    scenario: scenario === null ? null : toStoredScenario(scenario, model),
    ...(hasNested && assets && { assets }),
    ...(hasNested && changedTemplates && { changedTemplates }),
    ...(hasNested && invents && { invents }),
  };
}

/** Implements `--rm`: deletes the stacks in reverse order, whatever their outcome. */
async function removeAll(
  context: DeployContext,
  done: readonly StackOutcome[],
  runner: OperationRunner,
): Promise<readonly StackOutcome[]> {
  const outcomes: StackOutcome[] = [];
  for (const outcome of done.toReversed())
    outcomes.unshift(await removeOne(context, outcome, runner));
  return outcomes;
}

/** Leaves an unfinished operation for the next command to resume. */
async function removeOne(
  { tx }: DeployContext,
  done: StackOutcome,
  runner: OperationRunner,
): Promise<StackOutcome> {
  const stack = getLiveStack(done);
  if (runner.isBlocked && stack?.operation)
    await runner.resume(tx.session(done.world.kind), (active) => active === stack);
  if (stack === undefined || stack.operation !== null || runner.lost !== undefined) return done;
  const blocker = findDeleteBlocker(tx.worlds, stack);
  if (blocker !== undefined) return mergeRejectedRemoval(done, blocker);
  const { seed, world } = done;
  return mergeRemoval(done, await runner.remove(tx.session(world.kind), stack, seed, []));
}
