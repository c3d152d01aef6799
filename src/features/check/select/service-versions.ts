// Describes what each service consists of, in the base and in the change.

import { CONTAINER_NAME as APP_RUNNER_CONTAINER } from '../../../aws/apprunner/index.ts';
import { getTaskDefinition } from '../../../aws/ecs/index.ts';
import {
  filterObjects,
  getAtPath,
  getMember,
  isEcsServiceType,
  type JsonValue,
  type SourceSpan,
  toEnvironmentKey,
} from '../../../base/common/index.ts';
import { hasFixedPorts } from '../../../deploy/containers/start-signs.ts';
import { findActiveService } from '../../../deploy/outcomes/stack-services.ts';
import { createUseLookup, type UsedResource } from '../../../deploy/outcomes/used-resources.ts';
import type { ResolvedDeploy } from '../../../deploy/requests/index.ts';
import {
  findPipelineDefinition,
  type PipelineDefinition,
} from '../../../deploy/targets/pipeline-definition.ts';
import type { StackTarget } from '../../../deploy/targets/targets.ts';
import { APP_RUNNER_PATHS } from '../../../input/images/index.ts';
import type { Scenario } from '../../../input/scenario/index.ts';
import type { StackResult } from '../../../output/result/index.ts';
import type { World } from '../../../runtime/world/index.ts';
import {
  findStatedDefinition,
  type LinkedService,
  listLinkedServices,
  simulateContinued,
} from '../../stacks/index.ts';

export interface ContainerVersion {
  readonly name: string;
  readonly image: string;
  /** The names of its variables and secrets. */
  readonly variables: readonly string[];
  /** The values of its variables, which can be secret and are only compared. */
  readonly values: ReadonlyMap<string, string>;
  readonly hasEnvironmentFiles: boolean;
  /** Its whole definition, which is only compared. */
  readonly text?: string;
}

/** One version of a service. The texts can hold secrets, and are only compared. */
export interface ServiceVersion extends Pick<LinkedService, 'id' | 'calls' | 'needs'> {
  /** The task definition that its next task would have. Empty for App Runner. */
  readonly definitionText: string;
  /** The resource that defines the containers, and its root stack. */
  readonly definedIn: Pick<UsedResource, 'stackName' | 'logicalId'> & { source?: SourceSpan };
  readonly containers: readonly ContainerVersion[];
  /** Set if a pipeline deploys the containers. */
  readonly file?: PipelineDefinition;
  /** How a deployment ends on AWS if its tasks do not start. */
  readonly failsAs: 'failed' | 'would-hang' | 'reverted';
  /** Whether its desired count is 0. */
  readonly isIdle: boolean;
  /** Whether two of its tasks cannot run on one machine. */
  readonly hasFixedPorts: boolean;
  /** The service itself comes first. */
  readonly uses: readonly UsedResource[];
}

export interface ServiceVersions {
  readonly before: readonly ServiceVersion[];
  readonly after: readonly ServiceVersion[];
  /** If false, `after` can lack a part of the change. */
  readonly isComplete: boolean;
}

/** Describes the services as if no resource failed, so that no fault hides one. */
export async function describeServiceVersions(
  request: ResolvedDeploy,
  { base, head }: Record<'base' | 'head', readonly StackTarget[]>,
  scenario: Scenario | undefined,
): Promise<ServiceVersions> {
  const versions = base.length > 0 ? [base, head] : [head];
  const described = await simulateContinued(request, versions, scenario, (world, { done }) => ({
    services: describeServices(world),
    applied: done.filter(({ result }) => isApplied(result)).length,
  }));
  const [next, old] = described.toReversed();
  return {
    before: old?.services ?? [],
    after: next?.services ?? [],
    isComplete: next?.applied === head.length,
  };
}

function isApplied({ operation, status }: StackResult): boolean {
  return operation !== null && /^(CREATE|UPDATE)_COMPLETE$/.test(status ?? '');
}

function describeServices(world: World): readonly ServiceVersion[] {
  const listUses = createUseLookup(world);
  return listLinkedServices(world).map((service): ServiceVersion => {
    const { id, calls, needs } = service;
    const request = findTaskDefinition(world, service);
    const definitionText = request === undefined ? '' : JSON.stringify(request);
    const uses = listUses(service, definitionText);
    const containers = request
      ? filterObjects(request['containerDefinitions']).map(describeContainer)
      : listAppRunnerContainers(service);
    const definedIn = uses.find(({ type }) => type === 'AWS::ECS::TaskDefinition') ?? uses[0];
    const { properties } = service.stack.resources[service.logicalId] ?? {};
    const failsAs = predictFailure(world, service);
    const task = { definitionText, definedIn: definedIn ?? id, containers };
    const isIdle = String(properties?.['DesiredCount']) === '0';
    const isFixed = hasFixedPorts(world, findStatedDefinition(world, service)?.arn);
    return { id, calls, needs, uses, failsAs, isIdle, hasFixedPorts: isFixed, ...task };
  });
}

/** The ECS service is read instead of the template, because an Express service or a daemon implies a circuit breaker. */
function predictFailure(world: World, service: LinkedService): ServiceVersion['failsAs'] {
  if (!isEcsServiceType(service.stack.resources[service.logicalId]?.type)) return 'reverted';
  const { circuitBreaker } = findActiveService(world, service)?.configuration ?? {};
  return circuitBreaker?.enable ? 'failed' : 'would-hang';
}

/** A stack operation does not deploy a task definition file, so the account does not have it. */
export function applyDefinitionFile(
  service: ServiceVersion,
  stacks: readonly StackTarget[],
): ServiceVersion {
  const { id } = service;
  const file = findPipelineDefinition(
    stacks.find((one) => one.stackName === id.stackName),
    id,
  );
  if (file === undefined) return service;
  return {
    ...service,
    file,
    // The service's own definition gives the values that only the pipeline knows.
    definitionText: JSON.stringify([file.request, file.listener, service.definitionText]),
    definedIn: id,
    containers: filterObjects(file.request['containerDefinitions']).map(describeContainer),
  };
}

function findTaskDefinition(world: World, service: LinkedService) {
  const arn =
    findActiveService(world, service)?.deployments[0]?.revision.taskDefinition ??
    findStatedDefinition(world, service)?.arn;
  const { ecs } = world.accounts[toEnvironmentKey(service.stack.place)] ?? {};
  if (ecs === undefined || arn === undefined) return undefined;
  // The token and a generated family change with each revision.
  const {
    tags: _tags,
    family: _family,
    clientToken: _token,
    ...request
  } = getTaskDefinition(ecs, arn).request;
  return request;
}

function describeContainer(container: JsonValue): ContainerVersion {
  const list = (key: string) => filterObjects(getMember(container, key));
  return {
    text: JSON.stringify(container),
    name: String(getMember(container, 'name')),
    image: String(getMember(container, 'image')),
    variables: [...list('environment'), ...list('secrets')].map(({ name }) => String(name)),
    values: new Map(list('environment').map(({ name, value }) => [String(name), String(value)])),
    hasEnvironmentFiles: list('environmentFiles').length > 0,
  };
}

function listAppRunnerContainers({ stack, logicalId }: LinkedService): readonly ContainerVersion[] {
  const read = (key: keyof typeof APP_RUNNER_PATHS) =>
    getAtPath(stack.resources[logicalId]?.properties, APP_RUNNER_PATHS[key]);
  const image = read('image');
  if (typeof image !== 'string') return [];
  const listed = [read('variables'), read('secrets')].flatMap((list) => filterObjects(list));
  const variables = ['PORT', ...listed.map(({ Name }) => String(Name))];
  const values = new Map(
    filterObjects(read('variables')).map(({ Name, Value }) => [String(Name), String(Value)]),
  );
  return [{ name: APP_RUNNER_CONTAINER, image, variables, values, hasEnvironmentFiles: false }];
}
