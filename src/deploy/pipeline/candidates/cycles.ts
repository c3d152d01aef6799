import type { LogicalId } from '../../../base/common/index.ts';
import { findLateReferences, type StackModel } from '../../../input/language/index.ts';
import type { TemplateEdit } from '../../../input/template/index.ts';

/** Returns the names on which an edit makes its resource depend. */
export function listAddedDependencies({ path, value }: TemplateEdit): readonly string[] {
  if (path[2] === 'DependsOn') return [value].flat().map(String);
  return findLateReferences(value).map(({ logicalId }) => logicalId);
}

/** Whether the edits make a resource depend on itself, through any others. */
export function createsCycle({ resources }: StackModel, edits: readonly TemplateEdit[]): boolean {
  const listDependencies = (id: string): readonly string[] => [
    ...(resources[id as LogicalId]?.dependsOn ?? []),
    ...edits.filter(({ path }) => path[1] === id).flatMap(listAddedDependencies),
  ];
  return edits.some((edit) => {
    const reached = new Set(listAddedDependencies(edit));
    for (const id of reached) for (const next of listDependencies(id)) reached.add(next);
    return reached.has(String(edit.path[1]));
  });
}
