// An update discards the earlier properties and task definitions, so its plan keeps what rules need of them.

import type { LintInput } from '../../analysis/lint/index.ts';
import {
  filterObjects,
  getAtPath,
  type JsonObject,
  type ServiceArn,
  toEnvironmentKey,
} from '../../base/common/index.ts';
import { listStackTree, type Stack } from '../../cloudformation/engine/index.ts';
import type { World } from '../../runtime/world/index.ts';

export interface EarlierState extends Pick<LintInput, 'earlierLogs'> {
  /** The properties in nested stacks, which have no change set, by `<stack>/<logical ID>`. */
  readonly earlierProperties?: ReadonlyMap<string, JsonObject>;
}

export function readEarlierState(world: World, stack: Stack | undefined): EarlierState {
  if (stack === undefined) return {};
  const tree = listStackTree(world.engine, stack);
  const nested = tree.slice(1).flatMap(({ stackName, resources, model }) =>
    Object.values(resources).map(({ logicalId, properties }) => {
      // A change set compares what the templates have written, and not what a handler has read.
      const written = model.resources[logicalId]?.properties ?? {};
      const own = Object.entries(properties).filter(([name]) => Object.hasOwn(written, name));
      return [`${stackName}/${logicalId}`, Object.fromEntries(own)] as const;
    }),
  );
  return { earlierLogs: listLogs(world, stack, tree), earlierProperties: new Map(nested) };
}

/** Lists the log group of each container that the services of a stack and its nested stacks run. */
function listLogs(
  { accounts }: World,
  { place }: Stack,
  tree: readonly Stack[],
): LintInput['earlierLogs'] {
  const ecs = accounts[toEnvironmentKey(place)]?.ecs;
  if (ecs === undefined) return undefined;
  return tree
    .flatMap(({ resources }) => Object.values(resources))
    .flatMap(({ physicalId }) => ecs.services[physicalId as ServiceArn]?.deployments ?? [])
    .map(({ revision }) => ecs.taskDefinitions[revision.taskDefinition]?.request)
    .flatMap((request) => filterObjects(request?.['containerDefinitions']))
    .flatMap((container) => {
      const group = getAtPath(container, ['logConfiguration', 'options', 'awslogs-group']);
      return typeof group === 'string' ? { container: String(container['name']), group } : [];
    });
}
