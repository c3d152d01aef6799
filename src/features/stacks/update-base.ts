// Deploys the base of an update in a throwaway account, and then the new version on top of it.

import type { EnvironmentKey } from '../../base/common/index.ts';
import type { ReusedReports } from '../../deploy/documents/reused-reports.ts';
import {
  buildBaseFailure,
  createBaseWarning,
  type InvalidBase,
} from '../../deploy/pipeline/base-failure.ts';
import { type BaseRun, listBaseNotes, markResult } from '../../deploy/pipeline/new-findings.ts';
import {
  type Outcome,
  omitProgress,
  type Progress,
  type ResolvedDeploy,
} from '../../deploy/requests/index.ts';
import { omitBaseParameters } from '../../deploy/targets/base-targets.ts';
import type { Targets } from '../../deploy/targets/targets.ts';
import { runTransaction } from '../../deploy/workspace/transaction.ts';
import { createWorkspace, type Workspace } from '../../deploy/workspace/workspace.ts';
import type { Scenario } from '../../input/scenario/index.ts';
import type { ResultDocument } from '../../output/result/index.ts';
import { applyFailurePolicy } from '../../output/result/index.ts';
import { isRealTime } from '../../runtime/backends/backends.ts';
import { createEcsContext, listTaskFaults } from '../../runtime/world/index.ts';
import {
  type BaseAccount,
  deployBase,
  listNames,
  omitInvalid,
  replaceInvalid,
} from './deploy-base.ts';
import { deployEachStack, joinResults, omitStacks } from './deploy-each-stack.ts';

/** Inputs of a deployment that were already read. */
export interface OpenedInputs extends Targets {
  readonly scenario: Scenario | undefined;
  /** Replaces the reason in the note that names the runtime. */
  readonly runtimeReason?: string;
  readonly reused?: ReusedReports | undefined;
}

export type Deploy = (
  workspace: Workspace,
  request: ResolvedDeploy,
  inputs?: OpenedInputs,
) => Promise<Outcome>;

interface Versions {
  readonly head: OpenedInputs;
  /** The name of the base in the result. */
  readonly target: string;
  /** What to do if the base does not deploy. */
  readonly instruction?: string;
  readonly base: Pick<OpenedInputs, 'stacks' | 'scenario'>;
  /** The stacks of the base that could not be opened. */
  readonly unreadable?: readonly InvalidBase[];
  /** Where the versions are, in addition to the directories of their templates. */
  readonly directories?: readonly string[];
  /** Options that apply to the base only. */
  readonly baseOptions?: Partial<ResolvedDeploy>;
  readonly assumptions: readonly string[];
}

interface Comparison extends Required<Omit<Versions, 'instruction' | 'baseOptions'>> {
  readonly request: ResolvedDeploy;
  readonly baseRequest: ResolvedDeploy;
  readonly deploy: Deploy;
}

/**
 * Takes the base as deployed, updates it, and says which findings the update introduces. With
 * `onlyNew`, a stack whose base is invalid is created instead, so that a change can repair it.
 */
export async function updateBase(
  workspace: Workspace,
  request: ResolvedDeploy,
  versions: Versions,
  deploy: Deploy,
): Promise<Outcome> {
  const { head, base, target, instruction, unreadable = [] } = versions;
  const folders = [...base.stacks, ...head.stacks].map(({ files }) => files.folder);
  const directories = [...(versions.directories ?? []), ...folders];
  const baseRequest = { ...toBaseRequest(request), ...versions.baseOptions };
  const comparison = { ...versions, unreadable, directories, request, baseRequest, deploy };
  const mayCreate = request.onlyNew && !isSlow(request);
  if (unreadable[0] && !mayCreate)
    return buildBaseFailure({ ...unreadable[0], interrupted: false }, target, instruction);
  const account = await prepareAccount(workspace, comparison, mayCreate ? omitInvalid : undefined);
  const { outcome, invalid } = account;
  if (outcome && (outcome.interrupted || (invalid.length > 0 && !mayCreate)))
    return buildBaseFailure(outcome, target, instruction);
  const first = await updateAccount(account, comparison);
  const before: BaseRun[] = [...unreadable, ...(outcome ? [outcome] : [])].map((one) => one.result);
  const mark = (result: ResultDocument) => markResult(result, before, directories);
  const { diagnosis, suppressed = [] } = mark(first.result);
  // The first run neither predicts nor shows what it waived. Most updates need no more than that.
  const isInDoubt =
    first.hasFaults ||
    invalid.length > 0 ||
    [...diagnosis, ...suppressed].some((one) => one.introduced);
  if (isInDoubt && !first.interrupted) before.push(await examineBase(workspace, comparison));
  const marked = { ...first, result: mark(first.result) };
  const { result, interrupted, created } = await updateDependents(marked, account, comparison);
  const updated = omitStacks(
    result,
    result.stacks.filter(({ stackName }) => created.includes(stackName)),
  );
  const final = mark(result);
  const compared: ResultDocument = {
    ...final,
    assumptions: [...result.assumptions, ...versions.assumptions],
    diagnosis: [
      ...final.diagnosis,
      ...before.slice(-1).flatMap((run) => listBaseNotes(updated, run)),
      ...created.map((stackName) => createBaseWarning(stackName, invalid, target)),
    ],
    base: {
      target,
      deployed: created.length === 0,
      ...(created.length > 0 && { createdInstead: true }),
    },
  };
  return { interrupted, result: applyFailurePolicy(compared, request) };
}

/** Like `updateBase`, but goes on to the stacks that an excused failure stopped. */
export async function updateEachStack(
  workspace: Workspace,
  request: ResolvedDeploy,
  versions: Versions,
  deploy: Deploy,
): Promise<Outcome> {
  const first = await updateBase(workspace, request, versions, deploy);
  if (!first.result.failsLikeBase || isSlow(request)) return first;
  const { head, base } = versions;
  const outcomes = await deployEachStack(head.stacks, async (stacks) => {
    if (stacks === head.stacks) return first;
    const omitted = listNames(head.stacks.filter((stack) => !stacks.includes(stack)));
    const old = base.stacks.filter(({ stackName }) => !omitted.includes(stackName));
    const rest = { ...versions, head: { ...head, stacks }, base: { ...base, stacks: old } };
    const account = createWorkspace({ clock: workspace.clock });
    return updateBase(account, { ...request, invent: true }, rest, deploy);
  });
  const result = applyFailurePolicy(outcomes.map((one) => one.result).reduce(joinResults), request);
  return { result, interrupted: outcomes.some(({ interrupted }) => interrupted) };
}

function prepareAccount(
  workspace: Workspace,
  { base, head, unreadable, baseRequest, deploy }: Comparison,
  revise: typeof omitInvalid | undefined,
): Promise<BaseAccount> {
  const request = { ...baseRequest, baseRole: 'deployed', predict: false } as const;
  const unread = unreadable.flatMap(({ stackNames }) => stackNames);
  const readable = revise?.(base.stacks, unread, head.stacks) ?? base.stacks;
  return deployBase(
    { workspace, stacks: readable, invalid: unreadable },
    (account, stacks) => deploy(account, request, { ...base, stacks, notes: [] }),
    revise && ((stacks, names) => revise(stacks, names, head.stacks)),
  );
}

async function updateAccount(
  { workspace }: BaseAccount,
  { head, base, request, deploy }: Comparison,
): Promise<Outcome & { readonly hasFaults: boolean }> {
  const waived = await finishBase(workspace, request, base.scenario !== undefined);
  const { result, interrupted } = await deploy(workspace, request, {
    ...head,
    stacks: head.stacks.map((stack) => omitBaseParameters(stack, base.stacks)),
  });
  const assumptions = [...waived.assumptions, ...result.assumptions];
  return { result: { ...result, assumptions }, interrupted, hasFaults: waived.hasFaults };
}

/** Collects the findings that `check` reports for the base alone. */
async function examineBase(
  { clock }: Workspace,
  { base, baseRequest, deploy }: Comparison,
): Promise<BaseRun> {
  const quiet = omitProgress(baseRequest, 'interruptible');
  const outcomes = await deployEachStack(base.stacks, (stacks) => {
    // The exports of a stack that is left out are not missing in the base.
    const invent = quiet.invent || stacks.length < base.stacks.length;
    const request = { ...quiet, invent, runtime: 'simulation', baseRole: 'examined' } as const;
    return deploy(createWorkspace({ clock }), request, { ...base, stacks, notes: [] });
  });
  return {
    stacks: outcomes.flatMap(({ result }) => result.stacks),
    diagnosis: outcomes.flatMap(({ result }) => result.diagnosis),
    suppressed: outcomes.flatMap(({ result }) => result.suppressed ?? []),
  };
}

/**
 * A valid stack that needs an invalid one was created with it. Unless that shows a new error, it is
 * updated in a second account, where the repaired stack is already deployed.
 *
 * @returns also the stacks that remain created in place of an update
 */
async function updateDependents(
  first: Outcome,
  { workspace: { clock }, stacks, invalid }: BaseAccount,
  comparison: Comparison,
): Promise<Outcome & { readonly created: readonly string[] }> {
  const { base, unreadable } = comparison;
  const request = omitProgress(comparison.request, 'interruptible');
  const { result } = first;
  const known = [...listNames(base.stacks), ...unreadable.flatMap(({ stackNames }) => stackNames)];
  const created = listNames(result.stacks).filter(
    (name) => known.includes(name) && !listNames(stacks).includes(name),
  );
  const hasNewError = (name: string) =>
    keepStacks(result, (one) => one === name).diagnosis.some(
      ({ severity, introduced }) => severity === 'error' && introduced,
    );
  // A later failure can result from the absence of the first invalid stack.
  const candidates = created.filter(
    (name) => !invalid[0]?.stackNames.includes(name) && !hasNewError(name),
  );
  if (candidates.length === 0 || first.interrupted) return { ...first, created };
  const account = await prepareAccount(createWorkspace({ clock }), comparison, replaceInvalid);
  if (account.outcome?.interrupted) return { result, interrupted: true, created };
  const valid = listNames(account.stacks.filter((stack) => base.stacks.includes(stack)));
  if (!candidates.some((name) => valid.includes(name))) return { ...first, created };
  const second = await updateAccount(account, { ...comparison, request });
  const isUpdated = (name: string) =>
    [candidates, valid, listNames(second.result.stacks)].every((names) => names.includes(name));
  return {
    interrupted: second.interrupted,
    created: created.filter((name) => !isUpdated(name)),
    result: joinResults(
      keepStacks(result, (name) => !isUpdated(name)),
      keepStacks(second.result, isUpdated),
    ),
  };
}

function keepStacks(result: ResultDocument, isKept: (root: string) => boolean): ResultDocument {
  const others = result.stacks.filter((one) => one.parent === null && !isKept(one.stackName));
  return omitStacks(result, others);
}

/** Ends the waiving of every fault, and returns what the base could not be deployed without. */
function finishBase(
  workspace: Workspace,
  { lockTimeoutMs }: ResolvedDeploy,
  hasFacts: boolean,
): Promise<{ readonly hasFaults: boolean; readonly assumptions: readonly string[] }> {
  return runTransaction(workspace, { lockTimeoutMs }, 'deploy', async (tx) => {
    for (const world of tx.worlds) {
      const { base, accounts, kind } = world;
      if (base === undefined) continue;
      base.isDeploying = false;
      for (const key of base.hasFaults ? (Object.keys(accounts) as EnvironmentKey[]) : [])
        base.disproved.push(...listTaskFaults(createEcsContext(world, key), hasFacts));
      tx.session(kind).commit();
    }
    const bases = tx.worlds.flatMap(({ base }) => base ?? []);
    return {
      hasFaults: bases.some(({ hasFaults }) => hasFaults),
      assumptions: bases
        .flatMap(({ resources }) => Object.values(resources))
        .map(
          ({ label, message }) =>
            `${label} is deployed and works, although creating it fails: ${message}`,
        ),
    };
  });
}

function isSlow({ runtime }: ResolvedDeploy): boolean {
  return runtime !== 'auto' && isRealTime({ kind: runtime });
}

/** The base reports no events, and only shows progress if it takes real time. */
function toBaseRequest(request: ResolvedDeploy): ResolvedDeploy {
  const { note, view } = request;
  const { failOn, timeoutInMinutes, ...shared } = omitProgress(request, 'interruptible');
  const progress: Progress = { note: (text) => note?.(`base: ${text}`), ...(view && { view }) };
  return {
    ...shared,
    ...(isSlow(request) && progress),
    remove: false,
    follow: false,
    checkImages: false,
    importExistingResources: false,
  };
}
