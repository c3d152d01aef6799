import type { Stack } from '../../cloudformation/engine/index.ts';
import { describeUnsimulatedProperties } from '../../cloudformation/resources/index.ts';

/** Lists an assumption for the properties of a stack's ECS resources that are not simulated. */
export function listPropertyAssumptions({ model, resources }: Stack): readonly string[] {
  return Object.values(model.resources).flatMap(({ logicalId, constructPath, type }) =>
    describeUnsimulatedProperties(type, resources[logicalId]?.properties ?? {}).map(
      (clause) => `${constructPath ?? logicalId} (${type}): ${clause}`,
    ),
  );
}
