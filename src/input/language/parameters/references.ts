import { type LogicalId, type Path, toValuePath } from '../../../base/common/index.ts';
import { flattenPath, type LinkedPath } from '../linked-path.ts';

/** A resource value that depends on a parameter. */
export interface ParameterReference {
  readonly parameter: string;
  readonly logicalId: LogicalId;
  /** The path in the evaluated resource. List indexes are those of the source template. */
  readonly path: Path;
}

/** A reference to a parameter encountered during evaluation, in any section. */
export interface ParameterUse {
  readonly parameter: string;
  readonly at: LinkedPath;
}

/** The paths at which each parameter is referenced, by parameter name. */
export type ParameterUses = ReadonlyMap<string, readonly LinkedPath[]>;

/** Selects the uses within resources and removes function steps from their paths. */
export function toParameterReferences(
  uses: readonly ParameterUse[],
): readonly ParameterReference[] {
  return uses.flatMap(({ parameter, at }) => {
    const [section, logicalId, ...path] = flattenPath(at);
    if (section !== 'Resources' || typeof logicalId !== 'string') return [];
    return [{ parameter, logicalId, path: toValuePath(path) }];
  });
}
