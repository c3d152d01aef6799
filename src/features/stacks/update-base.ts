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
import { applyDrift } from '../../deploy/seeding/apply-drift.ts';
import { listRefutedFaults } from '../../deploy/seeding/running-tasks.ts';
import { omitGivenImages } from '../../deploy/targets/base-images.ts';
import { omitBaseParameters } from '../../deploy/targets/base-targets.ts';
import type { Targets } from '../../deploy/targets/targets.ts';
import { runTransaction } from '../../deploy/workspace/transaction.ts';
import { createWorkspace, type Workspace } from '../../deploy/workspace/workspace.ts';
import type { Scenario } from '../../input/scenario/index.ts';
import type { FindingResult, ResultDocument } from '../../output/result/index.ts';
import { applyFailurePolicy, findOwningStack, isUpdateCost } from '../../output/result/index.ts';
import { isRealTime } from '../../runtime/backends/backends.ts';
import { createEcsContext, listTaskFaults } from '../../runtime/world/index.ts';
import { type BaseMemory, recallBase } from './base-memory.ts';
import {
  type BaseAccount,
  deployBase,
  listNames,
  omitInvalid,
  replaceInvalid,
} from './deploy-base.ts';
import { deployEachStack, joinResults, omitStacks } from './deploy-each-stack.ts';
import { fitRevisions } from './deploy-placeholders.ts';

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
  readonly memory?: BaseMemory | undefined;
  /** Set if the placeholders of the base were already fitted to the new version. */
  readonly isFitted?: boolean;
  /** The base that `target` names, if `base` has earlier versions of stacks that it did not deploy. */
  readonly undeployed?: {
    readonly stacks: OpenedInputs['stacks'];
    readonly unreadable: readonly InvalidBase[];
    readonly warnings: readonly FindingResult[];
  };
  /** Says whether to go on and create the invalid stacks of the base, if `onlyNew` allows that. */
  acceptInvalid?(invalid: readonly InvalidBase[]): boolean;
}

interface Comparison extends Versions {
  readonly unreadable: readonly InvalidBase[];
  readonly request: ResolvedDeploy;
  readonly baseRequest: ResolvedDeploy;
  readonly deploy: Deploy;
}

/** The findings of template validation, which the first run of a base already reports. */
const VALIDATION_CODES: readonly string[] = ['TEMPLATE-REFUSED', 'PROPERTY-UNKNOWN'];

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
  const { head, base, target, instruction, undeployed, unreadable = [] } = versions;
  const folders = [...base.stacks, ...head.stacks, ...(undeployed?.stacks ?? [])].map(
    ({ files }) => files.folder,
  );
  const directories = [...(versions.directories ?? []), ...folders];
  const baseRequest = {
    ...toBaseRequest(omitGivenImages(request, head.stacks)),
    ...versions.baseOptions,
  };
  const memory = isSlow(request) ? undefined : versions.memory;
  const known = memory?.size;
  const comparison = { ...versions, unreadable, memory, request, baseRequest, deploy };
  const mayCreate = request.onlyNew && !isSlow(request);
  if (unreadable[0] && !mayCreate)
    return buildBaseFailure({ ...unreadable[0], interrupted: false }, target, instruction);
  const account = await prepareAccount(workspace, comparison, mayCreate ? omitInvalid : undefined);
  const { outcome, invalid } = account;
  if (outcome?.interrupted) return buildBaseFailure(outcome, target, instruction);
  const failure = invalid.at(-1);
  if (failure && !(mayCreate && (versions.acceptInvalid?.(invalid) ?? true)))
    return buildBaseFailure({ result: failure.result, interrupted: false }, target, instruction);
  const first = await updateAccount(account, comparison);
  const fitted =
    !(first.interrupted || versions.isFitted || isSlow(request)) &&
    first.changesValue &&
    (await fitRevisions(workspace, { request, scenario: head.scenario }, base.stacks, head.stacks));
  if (fitted && !fitted.base.every((one) => base.stacks.includes(one))) {
    const repeated = { ...versions, base: { ...base, stacks: fitted.base }, isFitted: true };
    const quiet = omitProgress(request, 'interruptible');
    return updateBase(createWorkspace({ clock: workspace.clock }), quiet, repeated, deploy);
  }
  const before: BaseRun[] = [...unreadable, ...(outcome ? [outcome] : [])].map((one) => one.result);
  const mark = (result: ResultDocument) => markResult(result, before, directories);
  const listNew = () => {
    const { diagnosis, suppressed = [] } = mark(first.result);
    return [...diagnosis, ...suppressed].filter((one) => one.introduced);
  };
  // The first run neither predicts nor shows what it waived. Most updates need no more than that.
  const found = listNew();
  const hasSameInputs = !first.changesValue && !base.stacks.some((one) => one.renamedTo);
  const isNew = (one: (typeof found)[number]): boolean =>
    (hasSameInputs && VALIDATION_CODES.includes(one.code)) || isSurelyNew(one, first.result);
  const isInDoubt = first.hasFaults || invalid.length > 0 || !found.every(isNew);
  // A fault of a template stays old in a stack with a new name.
  const renamed = base.stacks.map((one) =>
    one.renamedTo ? { ...one, stackName: one.renamedTo } : one,
  );
  if (isInDoubt && !first.interrupted)
    before.push(await examineBase(workspace, renamed, comparison));
  // What the named base has stays old, even if it was not deployed.
  if (undeployed && !first.interrupted && !listNew().every(isUpdateCost)) {
    const run = await examineBase(workspace, undeployed.stacks, comparison);
    before.unshift(run, ...undeployed.unreadable.map((one) => one.result));
  }
  // An update that passes is rarely repeated, and an account can be large.
  if (!isInDoubt && found.length === 0)
    for (const key of [...(memory?.keys() ?? [])].slice(known)) memory?.delete(key);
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
      ...(undeployed?.warnings ?? []),
    ],
    base: {
      target,
      deployed: created.length === 0,
      ...(created.length > 0 && { createdInstead: true }),
    },
  };
  return { interrupted, result: applyFailurePolicy(compared, request) };
}

/**
 * Whether a base that needed no waiver cannot have a finding. A creation has no cost of an update,
 * and the error that stops the update locally would have stopped the base.
 */
function isSurelyNew(
  finding: Pick<FindingResult, 'code' | 'stackName' | 'logicalId'> & { readonly severity?: string },
  { stacks }: ResultDocument,
): boolean {
  if (finding.severity !== 'error') return isUpdateCost(finding);
  const owner = findOwningStack(finding, stacks);
  return stacks.some(
    ({ stackName, failure }) =>
      stackName === owner && failure?.logicalId.split('/').at(-1) === finding.logicalId,
  );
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
  comparison: Comparison,
  revise: typeof omitInvalid | undefined,
): Promise<BaseAccount> {
  const { base, head, unreadable, baseRequest } = comparison;
  const request = { ...baseRequest, baseRole: 'deployed', predict: false } as const;
  const unread = unreadable.flatMap(({ stackNames }) => stackNames);
  const readable = revise?.(base.stacks, unread, head.stacks) ?? base.stacks;
  return deployBase(
    { workspace, stacks: readable, invalid: unreadable },
    (account, stacks) => deployVersion(account, request, stacks, comparison),
    revise && ((stacks, names) => revise(stacks, names, head.stacks)),
  );
}

function deployVersion(
  workspace: Workspace,
  request: ResolvedDeploy,
  stacks: OpenedInputs['stacks'],
  { base: { scenario }, head, memory, deploy }: Comparison,
): ReturnType<typeof recallBase> {
  const inputs = { stacks, scenario, notes: [] };
  // A trial edits the files that a new version reads.
  const isOld = !stacks.some((stack) => head.stacks.includes(stack));
  return recallBase(isOld ? memory : undefined, workspace, request, inputs, () =>
    deploy(workspace, request, inputs),
  );
}

async function updateAccount(
  { workspace }: BaseAccount,
  { head, base, request, deploy }: Comparison,
): Promise<Outcome & { readonly hasFaults: boolean; readonly changesValue: boolean }> {
  const waived = await finishBase(workspace, request, base.scenario !== undefined, head.scenario);
  let changesValue = false;
  const onChangedValue = (): void => {
    changesValue = true;
  };
  const watched = { ...request, onChangedValue };
  const { result, interrupted } = await deploy(workspace, watched, {
    ...head,
    stacks: head.stacks.map((stack) => omitBaseParameters(stack, base.stacks)),
  });
  const assumptions = [...waived.assumptions, ...result.assumptions];
  return {
    result: { ...result, assumptions },
    interrupted,
    hasFaults: waived.hasFaults,
    changesValue,
  };
}

/** Collects the findings that `check` reports for the base alone. */
async function examineBase(
  { clock }: Workspace,
  all: OpenedInputs['stacks'],
  comparison: Comparison,
): Promise<BaseRun> {
  const quiet = omitProgress(comparison.baseRequest, 'interruptible');
  const outcomes = await deployEachStack(all, async (stacks) => {
    // The exports of a stack that is left out are not missing in the base.
    const invent = quiet.invent || stacks.length < all.length;
    const request = { ...quiet, invent, runtime: 'simulation', baseRole: 'examined' } as const;
    return (await deployVersion(createWorkspace({ clock }), request, stacks, comparison)).outcome;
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
  scenario: Scenario | undefined,
): Promise<{ readonly hasFaults: boolean; readonly assumptions: readonly string[] }> {
  return runTransaction(workspace, { lockTimeoutMs }, 'deploy', async (tx) => {
    const observations: string[] = [];
    for (const world of tx.worlds) {
      const { base, accounts, kind } = world;
      if (base === undefined) continue;
      base.isDeploying = false;
      applyDrift(world, scenario);
      for (const { faults, observation } of listRefutedFaults(world, scenario)) {
        base.disproved.push(...faults);
        observations.push(observation);
      }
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
        )
        .concat(observations),
    };
  });
}

function isSlow({ runtime }: ResolvedDeploy): boolean {
  return runtime !== 'auto' && isRealTime({ kind: runtime });
}

/** The base reports no events, and only shows progress if it takes real time. */
function toBaseRequest(request: ResolvedDeploy): ResolvedDeploy {
  const { note, view } = request;
  const { failOn, timeoutInMinutes, startedImages, ...shared } = omitProgress(
    request,
    'interruptible',
  );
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
