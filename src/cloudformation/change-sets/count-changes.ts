import type { LogicalId } from '../../base/common/index.ts';
import { findLateReferences, type StackModel } from '../../input/language/index.ts';
import { isDefiniteChange } from './changes.ts';
import type { ResourceChange } from './resource-change.ts';

/**
 * Counts the resources that a change set definitely adds, modifies or removes. Includes resources
 * that read a property updated in place, although AWS does not list them (CloudFormation rule C8).
 */
export function countChanges(
  changes: readonly ResourceChange[],
  { resources }: Pick<StackModel, 'resources'>,
): number {
  const definite = new Map(
    changes.filter(isDefiniteChange).map((change) => [change.LogicalResourceId, change]),
  );
  const cache = new Map<LogicalId, ReadonlySet<string>>();
  const getChangedProperties = (logicalId: LogicalId): ReadonlySet<string> => {
    const cached = cache.get(logicalId);
    if (cached !== undefined) return cached;
    const details = definite.get(logicalId)?.Details ?? [];
    const affected = Object.entries(resources[logicalId]?.properties ?? {}).filter(([, value]) =>
      findLateReferences(value).some(
        ({ logicalId: source, attribute }) =>
          attribute !== undefined &&
          getChangedProperties(source).has(attribute.split('.')[0] ?? ''),
      ),
    );
    const names = [...details.map(({ Target }) => Target.Name), ...affected.map(([name]) => name)];
    const all = new Set(names.filter((name) => name !== undefined));
    cache.set(logicalId, all);
    return all;
  };
  const dependents = Object.keys(resources).filter(
    (id) => !definite.has(id) && getChangedProperties(id).size > 0,
  );
  return definite.size + dependents.length;
}
