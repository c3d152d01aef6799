/** Plans stack operations: dependency order, change sets and imports. */
export {
  computeChanges,
  hasSameImports,
  hasSameOutputs,
  isDefiniteChange,
  type StackBaseline,
} from './changes.ts';
export { countChanges } from './count-changes.ts';
export { buildDependencyGraph, type DependencyGraph, type GraphNode } from './graph.ts';
export { type ImportPlan, type ResourceToImport, validateImportPlan } from './imports.ts';
export { findReplacementCauses } from './replacement.ts';
export type { ChangeDetail, ResourceChange } from './resource-change.ts';
