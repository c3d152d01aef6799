import { UserError } from '../../base/common/index.ts';
import { existsSync, join } from '../../base/host/index.ts';
import type { Stack } from '../../cloudformation/engine/index.ts';
import { buildRejectedOutcome } from '../../deploy/documents/rejection.ts';
import {
  buildResultDocument,
  type StackReport,
  summarizeRuns,
} from '../../deploy/documents/result-document.ts';
import { isAborted, type OperationRunner } from '../../deploy/execution/run-operation.ts';
import type { OperationOutcome } from '../../deploy/outcomes/stack-outcome.ts';
import { completeFindings } from '../../deploy/pipeline/pipeline.ts';
import {
  findDeleteBlocker,
  validateDeletable,
  validateRetainedResources,
} from '../../deploy/planning/stack-guards.ts';
import { computeDeleteOrder, type DeletionStep } from '../../deploy/planning/stack-order.ts';
import {
  DEFAULTS,
  type DeleteOutcome,
  type DeleteRequest,
  type Outcome,
  type ResolvedDelete,
  type WorkspaceRequest,
} from '../../deploy/requests/index.ts';
import { readScenario, resolveStackName } from '../../deploy/targets/targets.ts';
import {
  DEFAULT_PLACE,
  formatPlace,
  formatPlaceOptions,
  isSamePlace,
  locateNamedStack,
  type StackLocation,
} from '../../deploy/workspace/locate-stack.ts';
import { deleteReviewStack } from '../../deploy/workspace/review-stacks.ts';
import { saveResults } from '../../deploy/workspace/stored-results.ts';
import { replaceScenario } from '../../deploy/workspace/stored-scenario.ts';
import {
  getRegistry,
  runTransaction,
  type Session,
  type Transaction,
} from '../../deploy/workspace/transaction.ts';
import type { Workspace } from '../../deploy/workspace/workspace.ts';
import { maskNoEcho } from '../../input/language/index.ts';
import type { Scenario } from '../../input/scenario/index.ts';
import type { SkippedStack, StackResult } from '../../output/result/index.ts';
import { listAllStacks } from '../../runtime/world/index.ts';
import { protectObjects, reportKeptObjects } from './kept-objects.ts';
import { runAndPredict } from './run-and-predict.ts';

export async function runDelete(
  workspace: Workspace,
  input: WorkspaceRequest<DeleteRequest>,
): Promise<DeleteOutcome> {
  const request: ResolvedDelete = { ...DEFAULTS.delete, ...input };
  if (request.dryRun) {
    const { previewDelete } = await import('./delete-dry-run.ts');
    return previewDelete(workspace, request, deleteNamed);
  }
  try {
    const scenario = readScenario(request.scenario);

    if (request.stabilizeTimeoutMs !== undefined) {
      request.note?.('--stabilize-timeout has no effect on delete');
    }
    const command = `delete ${request.stackNames.join(' ')}`;
    return await runTransaction(workspace, request, command, async (tx) => {
      const volumes = request.volumes ? await import('./delete-volumes.ts') : undefined;
      const owners = volumes?.locateOwners(tx.worlds, request, scenario) ?? [];
      const outcome = saveResults(tx, await deleteNamed(tx, request, scenario));
      if (volumes === undefined || outcome.interrupted) return outcome;
      return { ...outcome, removedVolumes: await volumes.removeKeptVolumes(tx, owners, request) };
    });
  } catch (error) {
    return buildRejectedOutcome(error, request.stackNames.join(' '), 0);
  }
}

interface DeleteTarget {
  readonly stack: Stack;
  readonly session: Session;
}

async function deleteNamed(
  tx: Transaction,
  request: ResolvedDelete,
  scenario: Scenario | undefined,
): Promise<Outcome> {
  const reviewed: StackResult[] = [];
  const removals = resolveTargets(tx, request, scenario, reviewed);
  const targets = removals.map((removal) => removal.target);
  for (const { stack, session } of targets) replaceScenario(session.world, stack, scenario);
  const stacks = targets.map(({ stack }) => stack);
  for (const [index, stack] of stacks.entries()) {
    validateDeletable(tx.worlds, stack, stacks.slice(0, index), request.retainResources);
  }
  if (stacks.length > 0) validateRetainedResources(stacks, request.retainResources);
  // A deletion ignores stabilizeTimeoutMs, and its prediction prints no notes.
  const { stabilizeTimeoutMs, ...options } = { ...request, hasManyStacks: stacks.length > 1 };
  const { note, ...quiet } = request;
  const buckets = request.volumes
    ? []
    : targets.flatMap(({ stack, session }) => protectObjects(tx, stack, session.world));
  const { outcomes: deleted, interrupted } = await runAndPredict(tx, options, {
    sessions: [...new Set(targets.map(({ session }) => session))],
    cancel: stacks,
    run: (runner) => deleteAll(tx, request, removals, runner),
    repeat: (forked, runner) =>
      deleteAll(forked, quiet, resolveTargets(forked, quiet, scenario), runner),
  });
  const outcomes = deleted.map((one) => reportKeptObjects(one, buckets));
  const fixed = request.predict ? await addFixes(targets, outcomes) : outcomes;
  const reports = await completeFindings(fixed, {
    targets: [],
    worlds: tx.worlds,
    omit: ['earlier-scenario'],
  });
  return {
    result: buildDocument(targets, reports, reviewed, listSkipped(removals, outcomes)),
    interrupted,
  };
}

function listSkipped(
  removals: readonly DeletionStep<DeleteTarget>[],
  outcomes: readonly OperationOutcome[],
): readonly SkippedStack[] {
  return removals.flatMap(({ target: { stack }, after }): SkippedStack | [] => {
    const { stackName, stackId, deletedAtMs, exports } = stack;
    if (deletedAtMs !== null || outcomes.some(({ result }) => result.stackId === stackId))
      return [];
    const blockedBy = after.find(
      ({ stack: other }) =>
        other.deletedAtMs === null && other.model.imports.some((name) => name in exports),
    )?.stack.stackName;
    return blockedBy === undefined
      ? { stackName, reason: 'aborted' }
      : { stackName, reason: 'importer', blockedBy };
  });
}

async function addFixes(
  [only, ...others]: readonly DeleteTarget[],
  [outcome, ...more]: readonly OperationOutcome[],
): Promise<readonly OperationOutcome[]> {
  if (outcome === undefined) return [];
  const isSingle = others.length === 0 && more.length === 0;
  if (only === undefined || !isSingle || outcome.result.verdict !== 'failed')
    return [outcome, ...more];
  const { addDeleteFixes } = await import('../../deploy/fixes/delete-fixes.ts'); // Only needed after a failure.
  return [await addDeleteFixes(only.session.world, outcome)];
}

/**
 * Returns the requested stacks in deletion order.
 *
 * @param reviewed - Receives the results of stacks that only existed as change sets
 */
function resolveTargets(
  tx: Transaction,
  request: ResolvedDelete,
  scenario: Scenario | undefined,
  reviewed: StackResult[] = [],
): readonly DeletionStep<DeleteTarget>[] {
  const { stackNames, note, account, region } = request;
  const found = new Map<Stack, Session>();
  for (const name of stackNames) {
    const location = locateNamedStack(tx.worlds, name, { account, region }, { scenario });
    const { place: env, stack } = location;
    const session = tx.findSession(env, name);
    for (const text of describeLocation(name, location)) note?.(text);
    if (session === undefined || stack === undefined) {
      // Deleting an unknown stack succeeds (CloudFormation rule T41).
      const planned = deleteReviewStack(tx, env, name);
      if (planned !== undefined) reviewed.push(planned);
      else if (isTemplatePath(name)) throw createPathError(name, tx);
      else note?.(`Stack ${name} does not exist${request.volumes ? '' : '; nothing to delete'}`);
    } else found.set(stack, session);
  }
  const creationOrder = tx.worlds.flatMap(({ engine }) => Object.keys(engine.stacks));
  const targets = [...found].map(([stack, session]) => ({ stack, session }));
  targets.sort(
    (a, b) => creationOrder.indexOf(b.stack.stackId) - creationOrder.indexOf(a.stack.stackId),
  );
  return computeDeleteOrder(targets, getRegistry());
}

/** Names the Region of a stack unless it is the default, and the stacks of that name that remain. */
function describeLocation(name: string, { place, stack, namesakes }: StackLocation): string[] {
  const all = [place, ...namesakes];
  const isPlain = namesakes.length === 0 && isSamePlace(place, DEFAULT_PLACE);
  const own = formatPlace(place, namesakes[0] ? all : [DEFAULT_PLACE]);
  return [
    ...(stack && !isPlain ? [`This command uses stack ${name} in ${own}`] : []),
    ...namesakes.map(
      (one) =>
        `Stack ${name} in ${formatPlace(one, all)} remains. To delete it, repeat this command with ${formatPlaceOptions(one, all)}`,
    ),
  ];
}

/** No stack name has a dot or a slash. A directory can have the name of a stack that is already deleted. */
function isTemplatePath(name: string): boolean {
  return (/[./\\]/.test(name) && !name.startsWith('arn:')) || existsSync(join(name, 'tree.json'));
}

function createPathError(path: string, { worlds }: Transaction): UserError {
  const names = listAllStacks(worlds)
    .filter(({ deletedAtMs, parentId }) => deletedAtMs === null && parentId === undefined)
    .map(({ stackName }) => stackName);
  const own = names.find((name) => name === resolveStackName({ target: path }));
  const others =
    names.length === 0 ? 'There are no local stacks.' : `Local stacks: ${names.join(', ')}.`;
  return new UserError('InvalidOption', `delete takes the name of a stack, but ${path} is a path`, {
    hint: own ? `To delete its stack, run "overcast-cfn delete ${own}".` : others,
  });
}

async function deleteAll(
  tx: Transaction,
  request: ResolvedDelete,
  removals: readonly DeletionStep<DeleteTarget>[],
  runner: OperationRunner,
): Promise<readonly OperationOutcome[]> {
  const deletions = new Map<DeleteTarget, Promise<OperationOutcome | undefined>>();
  for (const { target, after } of removals) {
    const before = after.map((target) => deletions.get(target));
    deletions.set(target, deleteAfter(tx, request, target, before, runner));
  }
  const settled = await Promise.allSettled(deletions.values());
  return settled.flatMap((end) => {
    if (end.status === 'rejected') throw end.reason;
    return end.value ?? [];
  });
}

/** Returns undefined if the stack is skipped. */
async function deleteAfter(
  tx: Transaction,
  { note, retainResources }: ResolvedDelete,
  target: DeleteTarget,
  before: readonly (Promise<OperationOutcome | undefined> | undefined)[],
  runner: OperationRunner,
): Promise<OperationOutcome | undefined> {
  const { stack, session } = target;
  await Promise.allSettled(before);
  // A resumed operation may already have deleted the stack.
  if (isAborted(runner) || stack.deletedAtMs !== null) return undefined;
  const blocker = findDeleteBlocker(tx.worlds, stack);
  const seed = session.world.settings[stack.stackId]?.seed ?? 0;
  if (blocker === undefined)
    return runner.run(session, { type: 'delete', stack, retain: retainResources }, seed);
  // An importing stack failed to delete.
  note?.(`Stack ${stack.stackName} was not deleted: ${maskNoEcho(blocker.message)}`);
  return undefined;
}

function buildDocument(
  targets: readonly DeleteTarget[],
  done: readonly StackReport[],
  reviewed: readonly StackResult[],
  skippedStacks: readonly SkippedStack[],
) {
  const worlds = targets.map(({ session }) => session.world);
  const [first] = targets;
  const { seed = 0, timing = 'local' } = first?.session.world.settings[first.stack.stackId] ?? {};
  const summary = summarizeRuns(worlds, done);
  const stacks = [...summary.stacks, ...reviewed];
  return buildResultDocument({ ...summary, seed, timing, stacks, skippedStacks });
}
