/** `waitsFor` counts unfinished dependencies and is decremented as they complete. */
export interface GraphNode {
  waitsFor: number;
  readonly dependents: readonly string[];
  /** Those of the dependents that name this node in `DependsOn`. */
  readonly explicitDependents?: readonly string[];
}

export interface DependencyGraph {
  readonly [id: string]: GraphNode;
}

/** Ignores dependencies outside `ids`. The `delete` direction reverses every edge. */
export function buildDependencyGraph(
  ids: readonly string[],
  getDependencies: (id: string) => readonly string[],
  direction: 'create' | 'delete',
  isExplicit: (id: string, dependency: string) => boolean,
): DependencyGraph {
  const nodes: {
    [id: string]: { waitsFor: number; dependents: string[]; explicitDependents?: string[] };
  } = {};
  for (const id of ids) nodes[id] = { waitsFor: 0, dependents: [] };
  for (const id of ids) {
    for (const dependency of getDependencies(id)) {
      const [before, after] = direction === 'create' ? [dependency, id] : [id, dependency];
      const [first, second] = [nodes[before], nodes[after]];
      if (first === undefined || second === undefined) continue;
      if (direction === 'create' && isExplicit(id, dependency)) {
        first.explicitDependents ??= [];
        first.explicitDependents.push(after);
      }
      first.dependents.push(after);
      second.waitsFor += 1;
    }
  }
  return nodes;
}
