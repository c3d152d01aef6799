import { findExitedContainer, type ResourceSnapshot } from '../../analysis/diagnosis/index.ts';
import { readObjects, readStringField } from '../../analysis/evidence/index.ts';
import { getAtPath, type JsonValue, toStrings } from '../../base/common/index.ts';
import type { ContainerDefinitionSummary, PreconditionFailure } from '../../base/events/index.ts';
import { expandExpressServices } from '../../cloudformation/resources/index.ts';
import {
  inferImages,
  type ObservedDeployment,
  observeHealthCheck,
  selectRepresentativeTasks,
} from '../../deploy/outcomes/observed-images.ts';
import {
  findImageBehavior,
  type ImageBehavior,
  type Scenario,
} from '../../input/scenario/index.ts';
import type { MatchedService } from './observed-stack.ts';

/**
 * Builds a scenario that reproduces what happened on AWS: images behave as observed, and missing
 * resources are absent. After a network failure, external subnets are assumed to be public.
 * @param base - The user's scenario, which supplies everything that was not observed.
 */
export function inferAwsScenario(
  base: Scenario | undefined,
  services: readonly MatchedService[],
  {
    parts,
    refusals,
  }: {
    readonly parts: readonly ResourceSnapshot[];
    readonly refusals: readonly PreconditionFailure[];
  },
): Scenario {
  const expanded = expandExpressServices(parts);
  const images = inferImages(services.map((service) => toObservedDeployment(service, expanded)));
  const hasNetworkFailure = refusals.some(({ kind }) => kind === 'network');
  const subnets = hasNetworkFailure ? services.flatMap(({ resource }) => getSubnets(resource)) : [];
  const outside = subnets.filter((id) => !parts.some(({ physicalId }) => physicalId === id));
  const lacksLogs = refusals.some(({ at }) => at?.path.at(-1) === 'awslogs-group');
  return {
    parameters: base?.parameters ?? {},
    notFollowed: [],
    images: {
      ...base?.images,
      ...Object.fromEntries(
        Object.entries(images).map(([image, observed]) => [
          image,
          addListener(observed, findImageBehavior(base, image).behavior),
        ]),
      ),
    },
    world: {
      ...base?.world,
      ...(outside.length > 0 && {
        subnets: Object.fromEntries(outside.map((id) => [id, 'public'])),
      }),
      ...(lacksLogs && { log_groups: [] }),
    },
  };
}

/** A failed health check shows neither when the port opens nor which other paths respond. */
function addListener(observed: ImageBehavior, { listens, paths }: ImageBehavior): ImageBehavior {
  return {
    ...observed,
    ...(listens && { listens }),
    ...(paths && { paths: { ...paths, ...observed.paths } }),
  };
}

function toObservedDeployment(
  { resource, definition, observed: { view, events } }: MatchedService,
  parts: readonly ResourceSnapshot[],
): ObservedDeployment {
  const containers = readContainers(definition);
  return {
    path: resource.logicalId,
    containers,
    tasks: selectRepresentativeTasks(view.tasks, view.deployments[0], view.atMs),
    findEssentialExit: (task) => findExitedContainer(task, definition, undefined)?.name,
    healthCheck: observeHealthCheck(events, containers, parts),
  };
}

function readContainers(
  definition: ResourceSnapshot | undefined,
): readonly ContainerDefinitionSummary[] {
  const { properties = {} } = definition ?? {};
  return readObjects(properties, 'ContainerDefinitions').map((container) => ({
    name: readStringField(container, 'Name'),
    image: readStringField(container, 'Image'),
    command: [...toStrings(container['EntryPoint']), ...toStrings(container['Command'])],
    essential: container['Essential'] !== false,
    memoryMebibytes: toNumber(container['Memory'] ?? properties['Memory']),
    ports: readObjects(container, 'PortMappings').map((mapping) =>
      Number(mapping['ContainerPort']),
    ),
  }));
}

function toNumber(value: JsonValue | undefined): number | null {
  const number = Number(value ?? Number.NaN);
  return Number.isNaN(number) ? null : number;
}

function getSubnets({ properties }: ResourceSnapshot): readonly string[] {
  return toStrings(
    getAtPath(properties, ['NetworkConfiguration', 'AwsvpcConfiguration', 'Subnets']),
  );
}
