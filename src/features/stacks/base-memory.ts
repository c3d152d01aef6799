// Lets the updates of one command share the simulations of a base.

import { computeDigest, isObject } from '../../base/common/index.ts';
import { forkMemoryStore } from '../../base/store/index.ts';
import type { Outcome, ResolvedDeploy } from '../../deploy/requests/index.ts';
import type { StackTarget } from '../../deploy/targets/targets.ts';
import type { Workspace } from '../../deploy/workspace/workspace.ts';
import type { AgreementCheck } from '../../input/discovery/index.ts';
import type { Scenario } from '../../input/scenario/index.ts';

/** The files that a base reads during its deployment must not change while this is in use. */
export type BaseMemory = Map<string, Simulation>;

interface Simulation {
  readonly outcome: Outcome;
  /** Set for a base that is taken as deployed. */
  readonly account?: Pick<Workspace, 'store'> & { readonly containers: Containers | undefined };
}

type Containers = AgreementCheck['deployed'];

interface BaseInputs {
  readonly stacks: readonly StackTarget[];
  readonly scenario: Scenario | undefined;
}

/**
 * Deploys a base in an empty workspace, unless an earlier call did so with the same inputs.
 *
 * @returns the workspace that has the base. Nothing else uses its store.
 */
export async function recallBase(
  memory: BaseMemory | undefined,
  workspace: Workspace,
  request: ResolvedDeploy,
  inputs: BaseInputs,
  deploy: () => Promise<Outcome>,
): Promise<{ readonly workspace: Workspace; readonly outcome: Outcome }> {
  if (memory === undefined) return { workspace, outcome: await deploy() };
  const key = identifyInputs(request, inputs);
  const containers = request.agreements?.deployed;
  const known = memory.get(key);
  if (known !== undefined) {
    const { outcome, account } = known;
    for (const [id, container] of account?.containers ?? []) containers?.set(id, container);
    const store = account ? forkMemoryStore(account.store) : workspace.store;
    return { workspace: { ...workspace, store }, outcome };
  }
  const outcome = await deploy();
  const account = request.baseRole === 'deployed' && {
    store: forkMemoryStore(workspace.store),
    containers: new Map(containers),
  };
  if (!outcome.interrupted) memory.set(key, { outcome, ...(account && { account }) });
  return { workspace, outcome };
}

let opaqueCount = 0;

/** A new field of the request or of a stack becomes part of the key without a change here. */
function identifyInputs(
  { agreements, skipsFixes, interruptible, ...request }: ResolvedDeploy,
  { stacks, scenario }: BaseInputs,
): string {
  const options = Object.entries(request).sort(([a], [b]) => (a < b ? -1 : 1));
  // The exports of the project follow from the revision, which the paths of the templates identify.
  const targets = stacks.map(({ projectExports, ...stack }) => stack);
  const text = JSON.stringify([options, targets, scenario], (_key, value: unknown) => {
    if (typeof value === 'function' || value instanceof Map || value instanceof Set)
      return ++opaqueCount;
    const isTemplate = isObject(value) && typeof value['locate'] === 'function';
    return isTemplate ? [value['file'], value['text']] : value;
  });
  return computeDigest('sha256', text);
}
