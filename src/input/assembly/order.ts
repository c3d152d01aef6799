import { assertDefined, suggestName, UserError } from '../../base/common/index.ts';
import { createAssemblyError } from './document.ts';
import type { AssemblyManifest, ManifestArtifact } from './manifest.ts';

/** A stack artifact with its manifest and direct stack dependencies. */
export interface ManifestStack {
  readonly id: string;
  readonly manifest: AssemblyManifest;
  readonly dependencies: readonly string[];
}

const STACK = 'aws:cloudformation:stack';

/**
 * Sorts all stacks by dependency, then by file order (CloudFormation rule K4). A dependency on a
 * nested assembly includes all of its stacks. Other artifacts pass on their own dependencies.
 */
export function sortAssemblyStacks(root: AssemblyManifest): readonly ManifestStack[] {
  const stacks = collectStacks(root, []);
  const byId = new Map<string, ManifestStack>();
  for (const stack of stacks) {
    if (byId.has(stack.id)) {
      const { document } = stack.manifest;
      throw createAssemblyError(
        document,
        ['artifacts', stack.id],
        'has the same ID as another stack',
      );
    }
    byId.set(stack.id, stack);
  }
  const ordered = new Set<ManifestStack>();
  for (const stack of stacks) visit(stack, [], byId, ordered);
  return [...ordered];
}

function visit(
  stack: ManifestStack,
  ancestors: readonly string[],
  byId: ReadonlyMap<string, ManifestStack>,
  ordered: Set<ManifestStack>,
): void {
  if (ordered.has(stack)) return;
  const from = ancestors.indexOf(stack.id);
  if (from !== -1) throw createCycleError(stack, ancestors.slice(from));
  for (const id of stack.dependencies) {
    const dependency = assertDefined(byId.get(id), 'Every dependency must be a known stack');
    visit(dependency, [...ancestors, stack.id], byId, ordered);
  }
  ordered.add(stack);
}

function createCycleError(
  { id, manifest: { document } }: ManifestStack,
  ids: readonly string[],
): UserError {
  const path = ['artifacts', id, 'dependencies'];
  return new UserError(
    'InvalidAssembly',
    `Circular dependency between stacks: ${[...ids, id].join(' → ')}`,
    { hint: 'Remove one of these dependencies from the app.', span: document.locate(path) },
  );
}

/** @param inherited - the dependencies of the enclosing assembly */
function collectStacks(
  manifest: AssemblyManifest,
  inherited: readonly string[],
): readonly ManifestStack[] {
  return manifest.artifacts.flatMap((artifact) => {
    const own = findStackDependencies(artifact, manifest, new Set([artifact.id]));
    const dependencies = [...new Set([...inherited, ...own])];
    if (artifact.nested !== undefined) return collectStacks(artifact.nested, dependencies);
    return artifact.type === STACK ? [{ id: artifact.id, manifest, dependencies }] : [];
  });
}

/** Follows dependencies through artifacts that are not stacks. */
function findStackDependencies(
  artifact: ManifestArtifact,
  manifest: AssemblyManifest,
  seen: Set<string>,
): string[] {
  return artifact.dependencies.flatMap((id, index) => {
    const target = manifest.artifacts.find((other) => other.id === id);
    if (target === undefined) throw createUnknownArtifactError(artifact, index, id, manifest);
    if (target.type === STACK) return [id];
    if (seen.has(id)) return [];
    seen.add(id);
    const transitive = findStackDependencies(target, manifest, seen);
    return target.nested === undefined
      ? transitive
      : [...transitive, ...listStackIds(target.nested)];
  });
}

function listStackIds({ artifacts }: AssemblyManifest): readonly string[] {
  return artifacts.flatMap(({ id, type, nested }) => {
    if (nested !== undefined) return listStackIds(nested);
    return type === STACK ? [id] : [];
  });
}

function createUnknownArtifactError(
  { id: dependentId }: ManifestArtifact,
  index: number,
  id: string,
  manifest: AssemblyManifest,
) {
  const { document, artifacts } = manifest;
  const suggestion = suggestName(
    id,
    artifacts.map((artifact) => artifact.id),
  );
  return createAssemblyError(
    document,
    ['artifacts', dependentId, 'dependencies', index],
    `refers to unknown artifact "${id}"`,
    suggestion === undefined ? undefined : `Did you mean "${suggestion}"?`,
  );
}
