// A stack that exists on AWS has never failed its creation, so nothing that such a failure left is in its way.

import { type JsonObject, toEnvironmentKey } from '../../base/common/index.ts';
import type { ResourceToImport } from '../../cloudformation/change-sets/index.ts';
import type { Stack, StackResource } from '../../cloudformation/engine/index.ts';
import type { Registry } from '../../cloudformation/schemas/index.ts';
import type { StackModel } from '../../input/language/index.ts';
import type { World } from '../../runtime/world/index.ts';
import type { StackTarget } from '../targets/targets.ts';

/** Lists the resources that a rolled back creation of the same stack has retained, and whose names the template repeats. */
export function listLeftovers(
  { engine }: World,
  registry: Registry,
  { place, stackName }: StackTarget,
  { resources }: StackModel,
): readonly ResourceToImport[] {
  const retained = Object.values(engine.stacks)
    .filter((one) => one.stackName === stackName)
    .filter((one) => toEnvironmentKey(one.place) === toEnvironmentKey(place))
    .flatMap(listRetainedByRollback);
  return Object.values(resources).flatMap(({ logicalId, type, properties }) => {
    const old = retained.findLast((one) => one.logicalId === logicalId && one.type === type);
    if (old === undefined || !hasSameName(old, properties)) return [];
    const parts = registry.facts(type)?.primaryIdentifier ?? [];
    const identifier = Object.fromEntries(
      parts.map((part) => [part, String(old.model[part] ?? old.physicalId)]),
    );
    return { logicalId, type, identifier };
  });
}

/** What a deletion has retained can hold data, so only the user may adopt it. */
function listRetainedByRollback({
  resources,
  operations: [first, next],
}: Stack): readonly StackResource[] {
  return Object.values(resources).filter(
    ({ status, statusSinceMs }) =>
      status === 'DELETE_SKIPPED' &&
      first?.kind === 'CREATE' &&
      statusSinceMs < (next?.startedAtMs ?? Number.POSITIVE_INFINITY),
  );
}

function hasSameName({ physicalId, properties: old }: StackResource, desired: JsonObject): boolean {
  return Object.entries(desired).some(
    ([key, value]) =>
      /(Name|Identifier)$/.test(key) &&
      typeof value === 'string' &&
      value === old[key] &&
      physicalId?.toLowerCase().includes(value.toLowerCase()),
  );
}
