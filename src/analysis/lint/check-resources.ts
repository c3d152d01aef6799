import type { JsonObject } from '../../base/common/index.ts';
import { checkStatic, type SchemaViolation } from '../../cloudformation/properties/index.ts';
import type { Registry, TypeFacts } from '../../cloudformation/schemas/index.ts';
import type { ResourceModel } from '../../input/language/index.ts';

export type LintResource = Pick<ResourceModel, 'logicalId' | 'type' | 'properties' | 'dependsOn'>;

export interface CheckedResource {
  readonly resource: LintResource;
  readonly facts: TypeFacts;
  /** The coerced properties, without those that AWS ignores. */
  readonly properties: JsonObject;
  readonly violations: readonly SchemaViolation[];
}

/**
 * Validates resources against their schemas, skipping unknown types. This dominates the time spent
 * on a large template, so all rules share the result.
 *
 * @param placeholders - generated values, which the user cannot correct
 */
export function checkResources(
  resources: readonly LintResource[],
  registry: Registry,
  placeholders: readonly string[] = [],
): readonly CheckedResource[] {
  return resources.flatMap((resource) => {
    const facts = registry.facts(resource.type);
    if (facts === undefined) return [];
    return [{ resource, facts, ...checkStatic(facts, resource.properties, placeholders) }];
  });
}
