// Finds the values around a finding's resource that its rule compared.

import { isDeferredValue } from '../../aws/resources/index.ts';
import {
  filterObjects,
  getMemberInAnyCase,
  isEcsServiceType,
  isObject,
  type JsonObject,
  type JsonValue,
  type Path,
} from '../../base/common/index.ts';
import {
  findLateReferences,
  getModelValue,
  type StackModels,
  startsWithPath,
  type TracedResource,
} from '../../input/language/index.ts';

/** A value in the model of a stack. */
export interface ValueLocation {
  readonly stackName: string;
  readonly path: Path;
}

export interface StackResource extends TracedResource {
  readonly stackName: string;
}

/** The resources that take part in running the tasks of a finding. */
export interface Surroundings {
  readonly services: readonly StackResource[];
  readonly tasks: readonly StackResource[];
  readonly targetGroups: readonly StackResource[];
}

const TASK_DEFINITION = 'AWS::ECS::TaskDefinition';

/** @param logicalIds - The resource of the finding, and the one that it points to */
export function findSurroundings(
  models: StackModels,
  stackName: string,
  logicalIds: readonly unknown[],
  remoteParts: readonly Pick<StackResource, 'stackName' | 'logicalId'>[] = [],
): Surroundings {
  const all = listResources(models, stackName);
  const named = all.filter(({ logicalId }) => logicalIds.includes(logicalId));
  const everyService = all.filter(
    ({ type }) => isEcsServiceType(type) || type === 'AWS::AppRunner::Service',
  );
  const isUser = (one: StackResource): boolean => named.some((other) => uses(one, other));
  const definitions = all.filter((one) => one.type === TASK_DEFINITION && isUser(one));
  const services =
    [
      everyService.filter((service) => named.includes(service)),
      everyService.filter(
        (service) => isUser(service) || definitions.some((one) => uses(service, one)),
      ),
    ].find(({ length }) => length > 0) ??
    // A rule or a policy can concern any service, but an unused task definition concerns none.
    (named.some(({ type }) => type === TASK_DEFINITION) ? [] : everyService);
  const remote = remoteParts.flatMap((part) =>
    listResources(models, part.stackName).filter(({ logicalId }) => logicalId === part.logicalId),
  );
  const listUsed = (type: string): readonly StackResource[] =>
    [...all, ...remote].filter(
      (one) =>
        one.type === type &&
        (named.includes(one) ||
          remote.includes(one) ||
          services.some((service) => uses(service, one))),
    );
  // An Express or App Runner service describes its own container.
  const inline = services.filter(({ type }) => type !== 'AWS::ECS::Service');
  return {
    services,
    tasks: [...listUsed(TASK_DEFINITION), ...inline],
    targetGroups: listUsed('AWS::ElasticLoadBalancingV2::TargetGroup'),
  };
}

export function listResources(models: StackModels, stackName: string): readonly StackResource[] {
  return Object.values(models.get(stackName)?.resources ?? {}).map((resource) => ({
    ...resource,
    stackName,
  }));
}

/** Lists what launches container instances in any stack, as opposed to other servers. */
export function listCapacity(models: StackModels): readonly StackResource[] {
  return [...models.keys()].flatMap((stackName) => {
    const all = listResources(models, stackName);
    const joining = all.filter(
      (resource) =>
        resource.type === 'AWS::ECS::CapacityProvider' ||
        (/^AWS::(EC2|AutoScaling)::/.test(resource.type) &&
          /ECS_CLUSTER|ecs\.config|settings\.ecs|Initialize-ECSAgent/.test(
            JSON.stringify(resource),
          )),
    );
    const groups = all.filter(
      (group) =>
        group.type === 'AWS::AutoScaling::AutoScalingGroup' &&
        joining.some((one) => uses(group, one) || uses(one, group)),
    );
    const launched = all.filter(
      (one) =>
        /::Launch(Template|Configuration)$/.test(one.type) &&
        groups.some((group) => uses(group, one)),
    );
    return [...new Set([...joining, ...groups, ...launched])];
  });
}

/** Lists the properties with a matching name, at any depth. Variables decide nothing. */
export function findValues(
  resources: readonly StackResource[],
  names: RegExp,
): readonly ValueLocation[] {
  const search = (value: JsonValue, path: Path): readonly Path[] => {
    if (Array.isArray(value)) return value.flatMap((item, index) => search(item, [...path, index]));
    if (!isObject(value) || isDeferredValue(value)) return [];
    return Object.entries(value).flatMap(([key, item]) => {
      if (key === 'Environment' || key === 'Tags') return [];
      return names.test(`${path.findLast((step) => typeof step === 'string')}.${key}`)
        ? [[...path, key]]
        : search(item, [...path, key]);
    });
  };
  return resources.flatMap(({ stackName, logicalId, properties }) =>
    search(properties, ['Resources', logicalId, 'Properties']).map((path) => ({ stackName, path })),
  );
}

/** A function call or a list of values, as opposed to a structure with properties of its own. */
export function isPlainValue(value: JsonValue | undefined): boolean {
  return Array.isArray(value)
    ? value.every(isPlainValue)
    : !isObject(value) || isDeferredValue(value);
}

export interface ContainerImage extends ValueLocation {
  /** The container, or the service that describes it. */
  readonly name: string;
}

/** Lists the image of the container at a path, or else of those that get traffic, or else all. */
export function findImages(
  models: StackModels,
  { services, tasks }: Surroundings,
  at: Path,
): readonly ContainerImage[] {
  const all = findValues(tasks, /\.Image(Identifier)?$/i).map(({ stackName, path }) => {
    const model = models.get(stackName);
    const name = getMemberInAnyCase(model && getModelValue(model, path.slice(0, -1)), 'Name');
    return { stackName, path, name: String(name ?? path[1]) };
  });
  const targets = services.flatMap(({ properties }) => filterObjects(properties['LoadBalancers']));
  const candidates = [
    all.filter(({ path }) => startsWithPath(at, path.slice(0, -1))),
    all.filter(({ name }) => targets.some(({ ContainerName }) => ContainerName === name)),
  ];
  return candidates.find(({ length }) => length > 0) ?? all;
}

/** Every finding looks at every resource, and the properties of a model never change. */
const references = new WeakMap<JsonObject, ReadonlySet<string>>();

function uses({ properties }: StackResource, other: StackResource): boolean {
  const ids =
    references.get(properties) ??
    new Set(findLateReferences(properties).map(({ logicalId }) => logicalId));
  references.set(properties, ids);
  return ids.has(other.logicalId);
}
