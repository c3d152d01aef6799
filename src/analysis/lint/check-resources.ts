import type { JsonObject, JsonValue } from '../../base/common/index.ts';
import { checkStatic, type SchemaViolation } from '../../cloudformation/properties/index.ts';
import type { Registry, TypeFacts } from '../../cloudformation/schemas/index.ts';
import type { ImageProfiles } from '../../input/images/index.ts';
import type { ResourceModel, StackModel } from '../../input/language/index.ts';
import { isSynthesized } from '../../input/language/index.ts';
import type { Template } from '../../input/template/index.ts';

export interface LintResource
  extends Pick<
    ResourceModel,
    'logicalId' | 'type' | 'properties' | 'dependsOn' | 'constructPath' | 'isFromCdk'
  > {
  /** Set for a resource of another stack, whose `logicalId` is `<stack>/<logical ID>`. */
  readonly remote?: RemoteDeclaration;
}

export interface ImageKnowledge {
  /** What Dockerfiles and registries say about images. */
  readonly profiles?: ImageProfiles | undefined;
  /** Whether a scenario describes an `Image`. */
  readonly isImageDescribed?: (image: JsonValue | undefined) => boolean;
}

/** A resource as its own stack knows it. */
interface RemoteDeclaration extends ImageKnowledge {
  readonly logicalId: string;
  readonly model: StackModel;
  /** Undefined if that stack is not part of the command. */
  readonly template: Template | undefined;
  /** The resource of the checked stack that leads to it. */
  readonly usedBy: string;
}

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
    const checked = checkStatic(facts, resource.properties, placeholders, isSynthesized(resource));
    return [{ resource, facts, ...checked }];
  });
}
