// The earlier versions of a base start from one account with the stacks that they leave unchanged.

import { reuseWork } from '../../base/host/index.ts';
import { forkMemoryStore } from '../../base/store/index.ts';
import { selectAffectedStacks } from '../../deploy/planning/affected-stacks.ts';
import type { PlaceholderMemory } from '../../deploy/planning/plan-stacks.ts';
import type { Outcome } from '../../deploy/requests/index.ts';
import { readsFiles } from '../../deploy/targets/nested-template.ts';
import { identifyContent } from '../../deploy/targets/stack-content.ts';
import type { StackTarget } from '../../deploy/targets/targets.ts';
import { createWorkspace, type Workspace } from '../../deploy/workspace/workspace.ts';
import { listNames } from './deploy-base.ts';
import { joinResults } from './deploy-each-stack.ts';

type Stacks = readonly StackTarget[];

export type DeploySome = (
  workspace: Workspace,
  stacks: Stacks,
  search: PlaceholderMemory,
) => Promise<Outcome>;

interface Base {
  readonly stacks: Stacks;
  readonly search: PlaceholderMemory;
}

interface SharedStacks {
  /** With their placeholders. */
  readonly stacks: Stacks;
  readonly store: Workspace['store'];
  readonly outcome: Outcome;
}

export interface DeployedBases {
  /** Those that were deployed whole, with the placeholders that suit all their stacks. */
  readonly whole: Base[];
  /** By the contents of the stacks. Undefined if they have a fault. */
  readonly shared: Map<string, SharedStacks | undefined>;
}

/** @param key - Identifies the options of the deployments */
export function getDeployedBases(key: string, owner: object): DeployedBases {
  return reuseWork(`bases ${key}`, (): DeployedBases => ({ whole: [], shared: new Map() }), owner);
}

/** Returns undefined if the base has to be deployed whole. */
export async function deployOnShared(
  empty: Workspace,
  { stacks, search }: Base,
  bases: DeployedBases,
  deploy: DeploySome,
): Promise<{ readonly workspace: Workspace; readonly outcome: Outcome } | undefined> {
  const shared = await findSharedStacks(empty, stacks, bases, deploy);
  if (shared === undefined) return undefined;
  const workspace = { ...empty, store: forkMemoryStore(shared.store) };
  const rest = stacks.filter(({ stackName }) => !listNames(shared.stacks).includes(stackName));
  if (rest.length === 0) return { workspace, outcome: shared.outcome };
  const own: PlaceholderMemory = {};
  const { result, interrupted } = await deploy(workspace, rest, own);
  const chosen = [...shared.stacks, ...(own.targets ?? rest)];
  search.targets = stacks.flatMap((one) =>
    chosen.filter(({ stackName }) => stackName === one.stackName),
  );
  return {
    workspace,
    outcome: { result: joinResults(shared.outcome.result, result), interrupted },
  };
}

/** Returns an account with the stacks that an earlier base has too, and that no other stack affects. */
async function findSharedStacks(
  { clock }: Workspace,
  stacks: Stacks,
  { whole, shared }: DeployedBases,
  deploy: DeploySome,
): Promise<SharedStacks | undefined> {
  const [best] = whole
    .map((base) => ({ base, same: selectUnchanged(stacks, base.stacks) }))
    .sort((a, b) => b.same.length - a.same.length);
  if (best === undefined || best.same.length === 0) return undefined;
  const names = listNames(best.same);
  const key = best.same.map(identifyContent).join();
  if (shared.has(key)) return shared.get(key);
  const workspace = createWorkspace({ clock });
  const chosen = (best.base.search.targets ?? best.same).filter(({ stackName }) =>
    names.includes(stackName),
  );
  const outcome = await deploy(workspace, chosen, { targets: chosen });
  const { verdict, diagnosis } = outcome.result;
  const isSound =
    !outcome.interrupted &&
    verdict === 'stable' &&
    diagnosis.every(({ severity }) => severity !== 'error');
  shared.set(key, isSound ? { stacks: chosen, store: workspace.store, outcome } : undefined);
  return shared.get(key);
}

function selectUnchanged(stacks: Stacks, others: Stacks): Stacks {
  const known = new Set(others.map(identifyContent));
  const changed = stacks.filter(
    (one) => readsFiles(one.template.text) || !known.has(identifyContent(one)),
  );
  const { affected } = selectAffectedStacks(stacks, listNames(changed));
  return stacks.filter(({ stackName }) => !affected.has(stackName));
}
