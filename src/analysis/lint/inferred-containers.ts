import { FARGATE_PROVIDERS } from '../../aws/ecs/index.ts';
import {
  filterObjects,
  type JsonObject,
  listContainerDefinitions,
  memoize,
  type Path,
} from '../../base/common/index.ts';
import { toFaultData } from '../../base/findings/index.ts';
import {
  type ContainerInference,
  createVariableReader,
  findNonRootUser,
  type InferredFault,
  inferTaskDefinition,
  type NonRootUser,
} from '../../input/images/index.ts';
import {
  findInventedContainerValues,
  type InventedContainerValues,
} from '../../input/language/index.ts';
import type { LintResource } from './check-resources.ts';
import { toPropertyPath } from './problems.ts';
import { findServiceTaskDefinition, getReferencedId, OPAQUE_TYPE, refersTo } from './references.ts';
import type { LintContext, LintModel, LintProblem } from './rule.ts';

/** A container of a service, with what its definition and image imply. */
export interface InferredContainer extends ContainerInference {
  /** The path of the container definition from the template root. */
  readonly path: Path;
  readonly definition: JsonObject;
  /** Whether the task needs it: it is essential, or another container waits for its success. */
  readonly isRequired: boolean;
}

/** By the resources of a lint pass, whose rules all ask about the same task definitions. */
const inferrers = new WeakMap<
  LintContext['resources'],
  (definition: LintResource) => readonly InferredContainer[]
>();

/** Leaves out containers whose behavior is known from a scenario or from running them. */
export function listInferredContainers(
  definition: LintResource,
  context: LintContext,
): readonly InferredContainer[] {
  const infer =
    inferrers.get(context.resources) ??
    memoize((one: LintResource) => inferDefinition(one, context));
  inferrers.set(context.resources, infer);
  return infer(definition);
}

function inferDefinition(
  definition: LintResource,
  context: LintContext,
): readonly InferredContainer[] {
  const { runsContainers, model, resources } = context;
  const { profiles, isImageDescribed } = definition.remote ?? context;
  if (runsContainers) return [];
  const { logicalId, properties } = definition;
  const readVariable = createVariableReader(definition, resources, (holder) =>
    resources.some((other) => OPAQUE_TYPE.test(other.type) && refersTo(other, holder.logicalId)),
  );
  const definitions = listContainerDefinitions({ properties });
  const awaited = definitions
    .flatMap(({ DependsOn }) => filterObjects(DependsOn))
    .filter(({ Condition }) => Condition === 'SUCCESS' || Condition === 'HEALTHY')
    .map(({ ContainerName }) => ContainerName);
  return inferTaskDefinition(properties, {
    profiles,
    ...findInventedValues(model, logicalId),
    readVariable,
  }).flatMap((inference, index) => {
    if (isImageDescribed?.(definitions[index]?.['Image'])) return [];
    const { name, isEssential } = inference.spec;
    const path = toPropertyPath(logicalId, 'ContainerDefinitions', index);
    const isRequired = isEssential || awaited.includes(name);
    return { ...inference, path, definition: definitions[index] ?? {}, isRequired };
  });
}

export function findInventedValues(model: LintModel, logicalId: string): InventedContainerValues {
  const home = model.resources[logicalId]?.remote ?? { model, logicalId };
  return findInventedContainerValues(new Map([['', home.model]]), '', home.logicalId);
}

/** Lists the containers of all services, once for each task definition. */
export function listServiceContainers(context: LintContext): readonly InferredContainer[] {
  const definitions = new Set(
    context.targets.flatMap(
      (service) => findServiceTaskDefinition(service, context.resources) ?? [],
    ),
  );
  return [...definitions].flatMap((definition) => listInferredContainers(definition, context));
}

/** Returns undefined for root and for an unknown user. */
export function findContainerUser(
  { spec, path, definition: { User: user } }: InferredContainer,
  { model }: LintContext,
): NonRootUser | undefined {
  const { invented } = findInventedValues(model, String(path[1]));
  if (typeof user === 'object' || invented.includes(String(user))) return undefined;
  return findNonRootUser(spec, user === undefined || user === '' ? undefined : String(user));
}

/** A task definition that a service runs. */
export interface ServiceTask {
  readonly definition: LintResource;
  readonly containers: readonly InferredContainer[];
  readonly onFargate: boolean;
}

export function listServiceTasks(context: LintContext): readonly ServiceTask[] {
  const services = context.targets.flatMap((service) => {
    const definition = findServiceTaskDefinition(service, context.resources);
    return definition === undefined ? [] : { service, definition };
  });
  return [...new Set(services.map(({ definition }) => definition))].map((definition) => ({
    definition,
    containers: listInferredContainers(definition, context),
    onFargate: services.some((one) => one.definition === definition && runsOnFargate(one)),
  }));
}

/** A cluster's default strategy must fit the compatibilities of the task definition. */
function runsOnFargate({ service, definition }: Pick<TargetContainer, 'service' | 'definition'>) {
  const { LaunchType, CapacityProviderStrategy } = service.properties;
  const strategy = filterObjects(CapacityProviderStrategy);
  if (strategy.length > 0) {
    return strategy.some(({ CapacityProvider }) =>
      FARGATE_PROVIDERS.includes(String(CapacityProvider)),
    );
  }
  return String(LaunchType ?? definition.properties['RequiresCompatibilities']) === 'FARGATE';
}

/** A container that a load balancer sends requests to. */
export interface TargetContainer {
  readonly service: LintResource;
  readonly definition: LintResource;
  readonly container: InferredContainer;
  readonly port: number;
  readonly group: LintResource | undefined;
  /** The position in the service's `LoadBalancers`. */
  readonly index: number;
}

export function listTargetContainers(context: LintContext): readonly TargetContainer[] {
  const { targets, resources, model } = context;
  const services = targets.filter(({ properties }) => 'LoadBalancers' in properties);
  return services.flatMap((service) => {
    const definition = findServiceTaskDefinition(service, resources);
    if (definition === undefined) return [];
    const containers = listInferredContainers(definition, context);
    return filterObjects(service.properties['LoadBalancers']).flatMap((entry, index) => {
      const container = containers.find(({ spec }) => spec.name === entry['ContainerName']);
      const port = Number(entry['ContainerPort']);
      const group = model.resources[getReferencedId(entry['TargetGroupArn']) ?? ''];
      return container && Number.isInteger(port)
        ? [{ service, definition, container, port, group, index }]
        : [];
    });
  });
}

export function toInferredProblem(fault: InferredFault, container: Path): LintProblem {
  const { title, hint, evidence, property } = fault;
  return {
    ...(fault.key !== undefined && { key: fault.key }),
    ...(fault.symptom && { symptom: fault.symptom }),
    ...toFaultData(fault),
    ...(fault.hasDockerfile && { harm: 'image' }),
    ...(fault.hasDockerfile &&
      fault.isFromExpose && { excuse: 'only EXPOSE shows the port, and it is often out of date' }),
    path: [...container, ...property],
    title,
    hint,
    evidence: [{ source: 'inference', atMs: null, text: evidence }],
  };
}
