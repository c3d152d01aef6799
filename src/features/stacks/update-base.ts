// Deploys the base of an update in a throwaway account, and then the new version on top of it.

import type { EnvironmentKey } from '../../base/common/index.ts';
import {
  addBaseWarning,
  buildBaseFailure,
  isBaseUsable,
} from '../../deploy/pipeline/base-failure.ts';
import {
  compareWithBase,
  hasNewProblems,
  markFindings,
} from '../../deploy/pipeline/new-findings.ts';
import type { Outcome, Progress, ResolvedDeploy } from '../../deploy/requests/index.ts';
import { omitBaseParameters } from '../../deploy/targets/base-targets.ts';
import type { Targets } from '../../deploy/targets/targets.ts';
import { runTransaction } from '../../deploy/workspace/transaction.ts';
import { createWorkspace, type Workspace } from '../../deploy/workspace/workspace.ts';
import type { Scenario } from '../../input/scenario/index.ts';
import type { ResultDocument } from '../../output/result/index.ts';
import { applyFailurePolicy } from '../../output/result/index.ts';
import { isRealTime } from '../../runtime/backends/backends.ts';
import { createEcsContext, listTaskFaults } from '../../runtime/world/index.ts';

/** Inputs of a deployment that were already read. */
export interface OpenedInputs extends Targets {
  readonly scenario: Scenario | undefined;
  /** Replaces the reason in the note that names the runtime. */
  readonly runtimeReason?: string;
}

export type Deploy = (
  workspace: Workspace,
  request: ResolvedDeploy,
  inputs?: OpenedInputs,
) => Promise<Outcome>;

interface Change {
  readonly head: OpenedInputs;
  /** The name of the base in the result. */
  readonly target: string;
  /** What to do if the base does not deploy. */
  readonly instruction?: string;
}

interface Versions extends Change {
  readonly base: Pick<OpenedInputs, 'stacks' | 'scenario'>;
  /** Options that apply to the base only. */
  readonly baseOptions?: Partial<ResolvedDeploy>;
  readonly assumptions: readonly string[];
}

/** Takes the base as deployed, updates it, and says which findings the update introduces. */
export async function updateBase(
  workspace: Workspace,
  request: ResolvedDeploy,
  versions: Versions,
  deploy: Deploy,
): Promise<Outcome> {
  const { head, base, target, baseOptions } = versions;
  const baseRequest = { ...toBaseRequest(request), ...baseOptions };
  const inputs = { ...base, notes: [] };
  const deployed =
    base.stacks.length === 0
      ? undefined
      : await deploy(workspace, { ...baseRequest, baseRole: 'deployed', predict: false }, inputs);
  if (deployed !== undefined && (deployed.interrupted || !isBaseUsable(deployed.result)))
    return reportBaseFailure(workspace, request, versions, deployed, deploy);
  const waived = await finishBase(workspace, request, base.scenario !== undefined);
  const { result, interrupted } = await deploy(workspace, request, {
    ...head,
    stacks: head.stacks.map((stack) => omitBaseParameters(stack, base.stacks)),
  });
  const before: ResultDocument[] = deployed === undefined ? [] : [deployed.result];
  // The first run neither predicts nor shows what it waived. Most updates need no more than that.
  if (deployed && !interrupted && (waived.hasFaults || hasNewProblems(result, before))) {
    const { note, view, ...quiet } = baseRequest;
    const simulated = { ...quiet, runtime: 'simulation', baseRole: 'examined' } as const;
    const account = createWorkspace({ clock: workspace.clock });
    before.push((await deploy(account, simulated, inputs)).result);
  }
  const compared: ResultDocument = {
    ...result,
    assumptions: [...waived.assumptions, ...result.assumptions, ...versions.assumptions],
    diagnosis: compareWithBase(result, before),
    base: { target, deployed: true },
  };
  return { interrupted, result: applyFailurePolicy(compared, request) };
}

/**
 * Reports a base that cannot be updated. With `onlyNew`, the new version is created instead, so that
 * a change can repair its base.
 */
export async function reportBaseFailure(
  { clock }: Workspace,
  request: ResolvedDeploy,
  { head, target, instruction }: Change,
  failure: Outcome,
  deploy: Deploy,
): Promise<Outcome> {
  if (!request.onlyNew || failure.interrupted || isSlow(request))
    return buildBaseFailure(failure, target, instruction);
  const { result, interrupted } = await deploy(createWorkspace({ clock }), request, head);
  const compared = { ...result, diagnosis: markFindings(result, [failure.result]) };
  const warned = addBaseWarning(compared, failure.result, target);
  return { interrupted, result: applyFailurePolicy(warned, request) };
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
  const { note, recorded, view, output, failOn, timeoutInMinutes, ...shared } = request;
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
