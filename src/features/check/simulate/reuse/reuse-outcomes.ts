// Skips a deployment whose inputs and files are those of one in the previous check.
//
// With a cache, this module skips a deployment if its request and
// stacks have the same key as before, and if each read that it made still gives the same answer.
// Nothing is invalidated by name, so two rules keep the result correct:
//
// - During a deployment, read the project's files only through `base/host`, and do not keep their
//   contents for another deployment.
// - Never change a `Template`. Calls share it, and its digest is computed only once.
//
// The library reuses only whole accounts, because their stacks share one sequence of generated IDs.
// The editor and the MCP server also use `reuse-stacks.ts`, which deploys the affected stacks, and
// adds the earlier reports on the others in the pipeline's `reused` stage. It deploys all stacks if
// a nested template changes, a dependency ends differently or a fix reaches further stacks. An
// assumption that names nothing of its stack can remain until then.

import {
  computeDigest,
  copyJson,
  type JsonValue,
  type Note,
} from '../../../../base/common/index.ts';
import {
  addCached,
  countSimulated,
  findCached,
  hasCache,
  listChangedReads,
  measureWork,
  type ReadLog,
  recordReads,
  throwIfAborted,
} from '../../../../base/host/index.ts';
import { getWallSeconds } from '../../../../deploy/documents/result-document.ts';
import type { CheckRequest, Outcome, ResolvedDeploy } from '../../../../deploy/requests/index.ts';
import type { StackTarget } from '../../../../deploy/targets/targets.ts';
import type { Scenario } from '../../../../input/scenario/index.ts';
import { identifySimulation } from '../../../stacks/index.ts';

export type ReusingRequest = ResolvedDeploy & Pick<CheckRequest, 'reusesStacks'>;

/** Apart from files, all that a simulated deployment in a new account depends on. */
export interface SimulationInputs {
  readonly request: ReusingRequest;
  readonly scenario: Scenario | undefined;
  readonly runtimeReason?: string;
  /** The stacks to create, followed by any version to which they are updated. */
  readonly versions: readonly (readonly StackTarget[])[];
}

interface Entry {
  readonly outcomes: readonly Outcome[];
  readonly notes: readonly string[];
  readonly reads: ReadLog;
  /** A reused deployment counts again, so that the cache does not change the budget. */
  readonly resources: number;
}

/**
 * Returns the outcomes of a deployment from the call's cache, or else runs it. A reused deployment
 * repeats its notes, but reports no events.
 *
 * @param deploy - Takes everything from its argument, or from the files of `base/host`
 */
export async function reuseOutcomes(
  inputs: SimulationInputs,
  deploy: (inputs: SimulationInputs) => Promise<readonly Outcome[]>,
): Promise<readonly Outcome[]> {
  const { request, versions } = inputs;
  if (!isReusable(request)) return deploy(inputs);
  const keys = createKeys(inputs);
  const isCurrent = ({ reads }: Entry) => listChangedReads(reads).length === 0;
  const found = findCached(keys.own, isCurrent) ?? findCached(keys.withExports(), isCurrent);
  if (found !== undefined) return replay(found, request);

  const notes: string[] = [];
  const note: Note = (text, kind) => {
    notes.push(text);
    request.note?.(text, kind);
  };
  let readsExports = false;
  const watch = (stack: StackTarget) =>
    watchExports(stack, () => {
      readsExports = true;
    });
  const watched = versions.map((stacks) => stacks.map(watch));
  const { value, reads } = await recordReads(() =>
    measureWork(() => deploy({ ...inputs, request: { ...request, note }, versions: watched })),
  );
  const { value: outcomes, resources } = value;
  throwIfAborted();
  if (outcomes.every(({ interrupted, result }) => !interrupted && result.runtime.deterministic)) {
    const entry: Entry = { outcomes: copyOutcomes(outcomes, request), notes, reads, resources };
    addCached(readsExports ? keys.withExports() : keys.own, entry);
  }
  return outcomes;
}

/** Containers, accounts, registries and functions can answer differently each time. */
export function isReusable({
  runtime,
  fromAws,
  checkImages,
  runFunctions,
}: ResolvedDeploy): boolean {
  return hasCache() && runtime === 'simulation' && !fromAws && !checkImages && !runFunctions;
}

/** Unlike a server, a user of the library may change a result. `structuredClone` would be much slower. */
function copyOutcomes(outcomes: readonly Outcome[], request: ReusingRequest): readonly Outcome[] {
  if (request.reusesStacks) return outcomes;
  return copyJson(outcomes as readonly Outcome[] & JsonValue);
}

function replay(
  { outcomes, notes, resources }: Entry,
  request: ReusingRequest,
): readonly Outcome[] {
  countSimulated(resources);
  for (const text of notes) request.note?.(text);
  return copyOutcomes(outcomes, request).map((outcome) => ({
    ...outcome,
    result: { ...outcome.result, wallSeconds: getWallSeconds() },
  }));
}

/** Every stack receives the exports of the whole project, but only one with an unmatched import reads them. */
function watchExports(stack: StackTarget, onRead: () => void): StackTarget {
  if (stack.projectExports === undefined) return stack;
  const get = (target: object, key: PropertyKey) => {
    onRead();
    return Reflect.get(target, key);
  };
  return {
    ...stack,
    projectExports: new Proxy<typeof stack.projectExports>(stack.projectExports, { get }),
  };
}

function createKeys({ request, versions, ...others }: SimulationInputs) {
  const own = `outcomes ${identifySimulation(request, versions, others)}`;
  const exports = new Set(versions.flat().map(({ projectExports }) => projectExports));
  return {
    own,
    withExports: () => `${own} ${computeDigest('sha256', JSON.stringify([...exports]))}`,
  };
}

/** Identifies each stack with the options, whichever stacks share its account. */
export function listStackKeys({
  request,
  versions,
  ...others
}: SimulationInputs): readonly string[] {
  const alone = { ...request, stacks: [], stackName: '' };
  return versions.flat().map((stack) => `stack ${identifySimulation(alone, [[stack]], others)}`);
}
