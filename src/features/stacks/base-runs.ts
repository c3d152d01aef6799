// The runs from which a change is compared with its base.

import type { EnvironmentKey, SecretStep } from '../../base/common/index.ts';
import { addCached, findCached, reuseWork } from '../../base/host/index.ts';
import { forkMemoryStore } from '../../base/store/index.ts';
import type { ReusedReports } from '../../deploy/documents/reused-reports.ts';
import {
  applyBaseInputs,
  type BaseInput,
  completeBaseInputs,
  listBaseInputs,
} from '../../deploy/origins/base-values.ts';
import { identifyService } from '../../deploy/outcomes/stack-services.ts';
import type { InvalidBase } from '../../deploy/pipeline/base-failure.ts';
import type { BaseRun } from '../../deploy/pipeline/new-findings.ts';
import type { CommandValues } from '../../deploy/pipeline/refused-values.ts';
import type { PlaceholderMemory } from '../../deploy/planning/plan-stacks.ts';
import {
  formatServiceId,
  type Outcome,
  omitProgress,
  type Progress,
  type ResolvedDeploy,
} from '../../deploy/requests/index.ts';
import { toBasePurpose } from '../../deploy/requests/purpose.ts';
import { applyDrift } from '../../deploy/seeding/apply-drift.ts';
import { fillDeferredReferences } from '../../deploy/seeding/deferred-references.ts';
import { listRefutedFaults } from '../../deploy/seeding/running-tasks.ts';
import { omitGivenImages } from '../../deploy/targets/base-images.ts';
import { isSameStack, omitBaseParameters } from '../../deploy/targets/base-targets.ts';
import { readsFiles } from '../../deploy/targets/nested-template.ts';
import type { LocalProject } from '../../deploy/targets/open-app.ts';
import type { StackTarget, Targets } from '../../deploy/targets/targets.ts';
import { runTransaction } from '../../deploy/workspace/transaction.ts';
import { createWorkspace, type Workspace } from '../../deploy/workspace/workspace.ts';
import type { AgreementCheck } from '../../input/discovery/index.ts';
import type { Scenario } from '../../input/scenario/index.ts';
import type { FindingResult } from '../../output/result/index.ts';
import { isRealTime } from '../../runtime/backends/backends.ts';
import { createEcsContext, listBaseSecrets, listTaskFaults } from '../../runtime/world/index.ts';
import { type BaseAccount, deployBase, type omitInvalid } from './deploy-base.ts';
import { deployEachStack } from './deploy-each-stack.ts';
import { identifySimulation } from './reuse-key.ts';
import { type DeploySome, deployOnShared, getDeployedBases } from './shared-stacks.ts';

/** Inputs of a deployment that were already read. */
export interface OpenedInputs extends Targets {
  readonly scenario: Scenario | undefined;
  /** Replaces the reason in the note that names the runtime. */
  readonly runtimeReason?: string;
  readonly reused?: ReusedReports | undefined;
  readonly search?: PlaceholderMemory | undefined;
  /** Set if `check` runs the stacks in containers. */
  readonly local?: LocalProject | undefined;
  /** Called if a plan cannot keep a placeholder of the deployed stack. */
  onChangedValue?(): void;
}

export type Deploy = (
  workspace: Workspace,
  request: ResolvedDeploy,
  inputs?: OpenedInputs,
) => Promise<Outcome>;

export interface Versions {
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
  /** @default - those of the request */
  readonly commandValues?: CommandValues;
  /** Options that apply to the base only. */
  readonly baseOptions?: Partial<ResolvedDeploy>;
  /** Receives the deployed base. Returns an outcome if the update must not be tried. */
  reviewBase?(deployed: Outcome, unstarted: readonly string[]): Outcome | undefined;
  readonly assumptions: readonly string[];
  /** Updates with the same owner share their simulations of a base, whose files must not change meanwhile. */
  readonly cacheOwner?: object;
  /** The base that `target` names, if `base` has earlier versions of stacks that it did not deploy. */
  readonly undeployed?: {
    readonly stacks: OpenedInputs['stacks'];
    readonly unreadable: readonly InvalidBase[];
    readonly warnings: readonly FindingResult[];
    /** Returns what the update from `base` to these stacks has found. */
    listUpdates(): Promise<readonly BaseRun[]>;
  };
  /** By root stack, how the project fills in secrets before the update. */
  readonly secretSteps?: { readonly [stackName: string]: readonly SecretStep[] };
  /** Stops at an invalid base, even if `onlyNew` allows the creation of its stacks. */
  readonly needsValid?: boolean;
  /** Set if the findings of the update matter only if a stack fails. */
  readonly isReplay?: boolean;
}

export interface Comparison extends Versions {
  readonly unreadable: readonly InvalidBase[];
  readonly request: ResolvedDeploy;
  readonly deploy: Deploy;
  /** What the base lacks here, as far as that is known. */
  readonly inputs?: readonly BaseInput[];
}

export interface Update extends Outcome {
  /** Whether the base could be deployed only because a fault was waived. */
  readonly hasFaults: boolean;
  /** Whether a placeholder of the base does not suit the new version. */
  readonly changesValue: boolean;
}

export function prepareAccount(
  workspace: Workspace,
  comparison: Comparison,
  revise: typeof omitInvalid | undefined,
): Promise<BaseAccount> {
  const { base, head, unreadable } = comparison;
  const request = toBasePurpose(toBaseRequest(comparison), 'deployed-base');
  const unread = unreadable.flatMap(({ stackNames }) => stackNames);
  const readable = revise?.(base.stacks, unread, head.stacks) ?? base.stacks;
  return deployBase(
    { workspace, stacks: readable, invalid: unreadable },
    (account, stacks) => deployVersion(account, request, stacks, comparison),
    revise && ((stacks, names) => revise(stacks, names, head.stacks)),
  );
}

interface ReusableBase {
  readonly outcome: Outcome;
  /** Set for a base that is taken as deployed. */
  readonly store: Workspace['store'] | undefined;
  readonly containers: AgreementCheck['deployed'];
}

/** Deploys a base in an empty workspace, or copies the account of an earlier call with the same inputs. */
async function deployVersion(
  workspace: Workspace,
  request: ResolvedDeploy,
  given: OpenedInputs['stacks'],
  { base: { scenario }, head, cacheOwner, deploy, isReplay, inputs = [] }: Comparison,
): Promise<{ readonly workspace: Workspace; readonly outcome: Outcome }> {
  const stacks = given.map((one) => applyBaseInputs(one, inputs));
  const run = (search?: PlaceholderMemory): Promise<Outcome> =>
    deploy(workspace, request, { stacks, scenario, notes: [], search });
  // A trial edits the files that a new version reads.
  const isEditable = (stack: StackTarget) =>
    head.stacks.includes(stack) && (!isReplay || readsFiles(stack.template.text));
  if (!cacheOwner || usesContainers(request) || given.some(isEditable))
    return { workspace, outcome: await run() };
  // The request names the stacks of the new version.
  const options = { ...request, stacks: [], stackName: '' };
  const key = `base ${identifySimulation(options, [stacks], { scenario })}`;
  const isDeployed = request.purpose?.kind === 'deployed-base';
  const containers = isDeployed ? request.agreements?.deployed : undefined;
  const known = findCached<ReusableBase>(key, undefined, cacheOwner);
  if (known !== undefined) {
    for (const [id, container] of known.containers) containers?.set(id, container);
    return {
      workspace: known.store ? { ...workspace, store: forkMemoryStore(known.store) } : workspace,
      outcome: known.outcome,
    };
  }
  // A base has the same placeholders whether it is deployed or examined.
  const { purpose, ...either } = options;
  const inputsKey = identifySimulation({ ...either, predict: true }, [stacks], { scenario });
  const search = reuseWork(`placeholders ${inputsKey}`, (): PlaceholderMemory => ({}), cacheOwner);
  const bases = getDeployedBases(identifySimulation(options, [], { scenario }), cacheOwner);
  const deploySome: DeploySome = (account, some, memory) =>
    deploy(account, request, { stacks: some, scenario, notes: [], search: memory });
  const added = isDeployed
    ? await deployOnShared(workspace, { stacks, search }, bases, deploySome)
    : undefined;
  const { workspace: account, outcome } = added ?? { workspace, outcome: await run(search) };
  if (!added) bases.whole.push({ stacks, search });
  const store = isDeployed ? forkMemoryStore(account.store) : undefined;
  if (!outcome.interrupted)
    addCached<ReusableBase>(key, { outcome, store, containers: new Map(containers) }, cacheOwner);
  return { workspace: account, outcome };
}

export async function updateAccount(
  { workspace, stacks: deployed }: BaseAccount,
  comparison: Comparison,
): Promise<Update> {
  const { head, base, request, deploy } = comparison;
  const waived = await finishBase(workspace, comparison);
  let changesValue = false;
  const onChangedValue = (): void => {
    changesValue = true;
  };

  const { result, interrupted } = await deploy(workspace, request, {
    ...head,
    onChangedValue,
    stacks: head.stacks.map((stack) => ({
      ...omitBaseParameters(stack, base.stacks),
      deployedAs: deployed.find((old) => isSameStack(old, stack)),
    })),
  });
  const assumptions = [...waived.assumptions, ...result.assumptions];
  return {
    result: { ...result, assumptions },
    interrupted,
    hasFaults: waived.hasFaults,
    changesValue,
  };
}

/** Reads the inputs of a base from its account, before or after the update. */
export function readBaseInputs(
  { workspace }: BaseAccount,
  { request: { lockTimeoutMs }, inputs = [], base, head }: Comparison,
): Promise<readonly BaseInput[]> {
  return runTransaction(workspace, { lockTimeoutMs }, 'deploy', async ({ worlds }) => {
    const world = worlds.find((one) => one.base !== undefined);
    if (world === undefined) return inputs;
    return world.base?.isDeploying
      ? listBaseInputs(world, inputs)
      : completeBaseInputs(world, inputs, { base: base.stacks, head: head.stacks });
  });
}

/** Collects the findings that `check` reports for the base alone. */
export async function examineBase(
  { clock }: Workspace,
  all: OpenedInputs['stacks'],
  comparison: Comparison,
): Promise<BaseRun> {
  const quiet = omitProgress(toBaseRequest(comparison), 'interruptible');
  const outcomes = await deployEachStack(all, async (stacks) => {
    // The exports of a stack that is left out are not missing in the base.
    const invent = quiet.invent || stacks.length < all.length;
    const request = toBasePurpose(
      { ...quiet, invent, runtime: 'simulation' } as const,
      'examined-base',
    );
    return (await deployVersion(createWorkspace({ clock }), request, stacks, comparison)).outcome;
  });
  return {
    stacks: outcomes.flatMap(({ result }) => result.stacks),
    diagnosis: outcomes.flatMap(({ result }) => result.diagnosis),
    suppressed: outcomes.flatMap(({ result }) => result.suppressed ?? []),
  };
}

/** Ends the waiving of every fault, and returns what the base could not be deployed without. */
function finishBase(
  workspace: Workspace,
  { request, base, head: { scenario }, secretSteps = {} }: Comparison,
): Promise<{ readonly hasFaults: boolean; readonly assumptions: readonly string[] }> {
  const { lockTimeoutMs, purpose, test, beforeUpdate } = request;
  const started = purpose?.kind === 'rehearsal' ? purpose.started : [];
  const hasFacts = base.scenario !== undefined;
  return runTransaction(workspace, { lockTimeoutMs }, 'deploy', async (tx) => {
    const observations: string[] = [];
    for (const world of tx.worlds) {
      const { base, accounts, kind } = world;
      if (base === undefined) continue;
      base.isDeploying = false;
      delete world.continuation;
      // The update would otherwise report the failures of the base as its own.
      for (const stack of Object.values(world.engine.stacks)) delete stack.waivedFailures;
      fillDeferredReferences(world);
      applyDrift(world, scenario);
      for (const { faults, observation } of listRefutedFaults(world, scenario)) {
        base.disproved.push(...faults);
        observations.push(observation);
      }
      for (const key of base.hasFaults ? (Object.keys(accounts) as EnvironmentKey[]) : [])
        base.disproved.push(...listTaskFaults(createEcsContext(world, key), hasFacts));
      // The update has failed on AWS, and its base can be a copy of it, so that disproves nothing.
      if (purpose?.kind === 'explain') base.disproved.length = 0;
      else base.secrets = listBaseSecrets(world, secretSteps);
      if (kind === 'docker') {
        const { describeBaseServices } = await import('../../deploy/containers/base-services.ts');
        base.services = describeBaseServices(world, {
          followsAccess: test !== undefined || started.length > 0,
          isAlwaysReplaced: (one) => started.includes(formatServiceId(identifyService(world, one))),
        });
        if (beforeUpdate !== undefined) base.isUsed = true;
        if (purpose?.kind === 'rehearsal') base.startsCodeDeploy = true;
      }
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

export function usesContainers({ runtime }: ResolvedDeploy): boolean {
  return runtime !== 'auto' && isRealTime({ kind: runtime });
}

/** The base reports no events, and only shows progress if it takes real time. */
function toBaseRequest({ request, head, baseOptions }: Comparison): ResolvedDeploy {
  const { note, view } = request;
  const { failOn, timeoutInMinutes, test, onTested, outputsFile, ...shared } = omitProgress(
    omitGivenImages(request, head.stacks),
    'interruptible',
  );
  const progress: Progress = {
    note: (text, kind) => note?.(`base: ${text}`, kind),
    ...(view && { view }),
  };
  return {
    ...shared,
    ...(usesContainers(request) && progress),
    remove: false,
    follow: false,
    checkImages: false,
    importExistingResources: false,
    ...baseOptions,
  };
}
