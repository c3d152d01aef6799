import type { LoadedProject } from '../../../deploy/project/load-project.ts';
import { listNeeded } from '../../../deploy/project/stack-order.ts';
import type { CheckRequest } from '../../../deploy/requests/index.ts';
import {
  listsStacks,
  mapReportedNames,
  readProjectConfig,
} from '../../../input/discovery/index.ts';
import { findOwningStack, type ResultDocument } from '../../../output/result/index.ts';
import { listStackNames, renameStacks } from '../conclude/merge-results.ts';

/** Gives discovered stacks their reported names and order. They were simulated under their real names. */
export function labelStacks(
  result: ResultDocument,
  loaded: LoadedProject,
  { config: file, environment }: CheckRequest,
): ResultDocument {
  const labels = mapReportedNames(loaded, environment);
  if (labels.size === 0) return result;
  const config = readProjectConfig(loaded.files.directory, { file, environment });
  if (config && listsStacks(config)) return result;
  const byName = new Map(loaded.project.stacks.map((one) => [one.name, one]));
  const roots = result.stacks.filter(({ parent }) => !parent);
  const findRoot = (stackName: string): string =>
    byName.has(stackName) ? stackName : findOwningStack({ stackName }, roots);
  const taken = listStackNames(result);
  const rename = (name: string): string => {
    const root = findRoot(name);
    const label = labels.get(root) ?? root;
    return taken.has(label) ? name : `${label}${name.slice(root.length)}`;
  };
  const order = listNeeded([...labels.keys(), ...byName.keys()], byName).map(({ name }) => name);
  const rank = ({ stackName }: { readonly stackName: string }) =>
    order.indexOf(findRoot(stackName));
  // The stacks of apps and of further environments, and unusable templates, keep their places.
  const movable = result.stacks.filter((one) => rank(one) >= 0 && one.verdict !== 'invalid');
  const sorted = movable.toSorted((a, b) => rank(a) - rank(b));
  const stacks = result.stacks
    .map((one) => sorted[movable.indexOf(one)] ?? one)
    .map((one) =>
      rename(one.stackName) === one.stackName ? one : { ...one, deployedName: one.stackName },
    );
  return renameStacks({ ...result, stacks }, rename);
}
