// The CDK passes a value to another Region through an SSM parameter there.
// Source: aws-cdk-lib, cross-region-ssm-writer-handler and cross-region-ssm-reader-handler.

import type { CustomResourceRequest } from '../../aws/lambda/index.ts';
import { type Environment, getAtPath, isObject, type JsonObject } from '../../base/common/index.ts';
import {
  listPhysicalResources,
  listResourcePlaceholders,
} from '../../cloudformation/engine/index.ts';
import { isUndeleted, type World } from '../../runtime/world/index.ts';

export const EXPORT_PREFIX = '/cdk/exports/';

/** Returns the value that a deployed writer gives a parameter, unless it has a placeholder. */
export function findCrossRegionExport(
  { engine }: World,
  { accountId, region }: Environment,
  name: string,
): string | undefined {
  if (!name.startsWith(EXPORT_PREFIX)) return undefined;
  return Object.values(engine.stacks)
    .filter((stack) => isUndeleted(stack) && stack.place.accountId === accountId)
    .flatMap((stack) =>
      listPhysicalResources(stack).flatMap((writer) => {
        if (writer.type !== 'Custom::CrossRegionExportWriter') return [];
        const read = (...path: string[]) => getAtPath(writer.properties, ['WriterProps', ...path]);
        const value = read('exports', name);
        if (read('region') !== region || value === undefined) return [];
        const text = String(value);
        return listResourcePlaceholders(stack, writer).some((one) => text.includes(one))
          ? []
          : text;
      }),
    )[0];
}

/** Returns the attributes of a reader if all its parameters are known. */
export function readCrossRegionImports(request: CustomResourceRequest): JsonObject | undefined {
  if (request.ResourceType !== 'Custom::CrossRegionExportReader') return undefined;
  const imports = getAtPath(request.ResourceProperties, ['ReaderProps', 'imports']);
  return isObject(imports) && !JSON.stringify(imports).includes('{{resolve:') ? imports : undefined;
}
